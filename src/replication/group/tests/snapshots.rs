//! Snapshots and incremental saves.

use super::*;
use crate::consensus::replicated_log::StateMachine;
use crate::patch::Patch;
use crate::size;
use std::sync::Arc;

const VALUE_BYTES: usize = 64 << 10;

fn large() -> Request {
    Request::Keep(vec![7; VALUE_BYTES].into())
}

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

fn machine() -> Machine<Archive> {
    Machine::new(Arc::new(Archive::default()), Id::from(0), 1)
}

/// Later versions must read these bytes.
#[test]
fn the_format_of_snapshots_is_stable() {
    let mut machine = machine();
    machine.apply(&super::super::Command::Request(keep("a")));
    let state = [1, 0, 0, 1, b'a'];
    let (timers, choices, serial, steps, indications) = (0, 0, 0, 1, 1);
    let encoded = [&state[..], &[timers, choices, serial, steps, indications]].concat();
    assert_eq!(machine.snapshot(), [Bytes::from("group 1"), encoded.into()]);
}

#[test]
#[should_panic(expected = "the snapshot does not match the actor's state type (1 bytes are left over)")]
fn the_snapshot_of_another_actor() {
    machine().restore(machine().snapshot().iter().chain([&Bytes::from("x")]));
}

#[test]
#[should_panic(expected = "the snapshot has an unknown format")]
fn the_snapshot_of_a_later_version() {
    machine().restore([Bytes::from("group 2")].iter());
}
