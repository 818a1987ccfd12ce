//! Snapshots and incremental saves.

use super::*;
use crate::patch::Patch;
use crate::size;

fn snapshot_index(nodes: &Nodes, node: usize) -> Option<u64> {
    Some(nodes.processes[node].state.log()?.durable.snapshot.as_ref()?.header.last.index)
}

#[test]
fn a_replica_that_was_cut_off_gets_a_large_state_in_parts() {
    let mut nodes = start(Layout::new().group(3), |group| group);
    elect(&mut nodes, 0);
    for _ in 0..100 {
        nodes.request(0, large());
        nodes.settle_but(|_, to| to == 2);
    }
    nodes.timeout(0, Timer::Log(raft::Timer::Heartbeat));
    while let Some((_, _, message)) = nodes.in_flight.front() {
        assert!(size::of(message) < 1 << 20);
        nodes.deliver(0);
    }
    assert_eq!(nodes.processes[2].state.actor(), nodes.processes[0].state.actor());
    // The default interval is 4 MiB, or 64 values.
    let expected = [Indication::Skipped { next: 64 }].into_iter().chain((64..100).map(replicated));
    assert_eq!(nodes.told[2], Vec::from_iter(expected));
}

#[test]
fn snapshots_become_rarer_as_the_state_grows() {
    let mut nodes = start(Layout::new().group(1), |group| group.configure(|raft| raft.snapshots(1, 0)));
    elect(&mut nodes, 0);
    let mut indices = Vec::new();
    for round in 0..400 {
        nodes.request(0, large());
        indices.extend(snapshot_index(&nodes, 0).filter(|index| indices.last() != Some(index)));
        if round == 200 {
            nodes.restart(0);
            elect(&mut nodes, 0);
        }
    }
    // Each snapshot follows inputs of a quarter to a half of the state's size, so their total size is linear.
    assert!((800..2_400).contains(&indices.iter().sum::<u64>()), "{indices:?}");
}

#[test]
fn a_store_rebuilds_a_replica_from_changes_and_pieces() {
    let mut nodes =
        start(Layout::new().group(1), |group| group.configure(|raft| raft.snapshots(200, 0).snapshots_ahead(99)));
    elect(&mut nodes, 0);
    let (mut stored, mut announced) = (nodes.processes[0].storage.clone().unwrap(), 0);
    for _ in 0..20 {
        nodes.request(0, keep("a"));
        let now = nodes.processes[0].storage.clone().unwrap();
        let change = now.change_since(&stored).unwrap();
        assert!(change.appended.len() <= 1);
        assert_eq!(change.snapshot.is_none(), now.has_pieces_of(&stored));
        let mut applied = stored.clone();
        applied.apply(change.clone());
        stored.follow(&now, change);
        assert_eq!([&applied, &stored], [&now; 2]);
        announced += usize::from(now.coming().is_some());
    }
    let mut rebuilt = stored.without_pieces();
    for piece in (0..).map_while(|number| stored.piece(number)) {
        let text = serde_json::to_string(&piece).unwrap();
        rebuilt.add_piece(&mut serde_json::Deserializer::from_str(&text)).unwrap();
    }
    assert!(announced > 0 && rebuilt == stored && stored.without_pieces() != stored);

    let single = Storage::Actor(Values::default());
    assert!(single.has_pieces_of(&single) && single.change_since(&single).is_none());
    assert!(!single.has_pieces_of(&stored) && !stored.has_pieces_of(&single));
}
