//! Long runs, limits, costs and bad input.

use super::*;
use crate::by_hand::{Cluster, Process};
use crate::patch::Patch;
use crate::random::Random;
use crate::step::Input;
use crate::time::vector::VectorClock;

fn snapshot<S>(version: &[u64], parts: Vec<S>) -> Snapshot<S> {
    Snapshot { version: version.to_vec().into(), parts: parts.into() }
}

fn message(version: &[u64], body: Body<u8, u8>) -> Message<u8, u8> {
    Message { format: 0, version: version.to_vec().into(), body }
}

/// An application whose state is its version. An update is that of its sender, and a snapshot has a part for each entry.
fn apply(cluster: &mut Cluster<Logged<VectorClock, u64>>, id: usize, has: &mut VectorClock) {
    for told in std::mem::take(&mut cluster.told[id]) {
        match told {
            Indication::Deliver(updates) => {
                for update in updates {
                    assert!(update.payload.at_most(has) && update.payload.get(update.sender) == has.get(update.sender));
                    has.tick(update.sender);
                }
            }
            Indication::Merge(snapshot) => has.merge(&snapshot.parts.to_vec().into()),
            Indication::SnapshotWanted(version) => {
                cluster.request(id, Request::Snapshot(Snapshot { version, parts: Vec::from(has.clone()).into() }))
            }
            Indication::Lacking(count) => assert!(count > 0),
            Indication::Error(error) => panic!("{error}"),
        }
    }
}

#[test]
fn random_runs_keep_causal_order_and_a_short_log_and_end_in_agreement() {
    for seed in 0..30 {
        let mut cluster = Cluster::new(vec![Logged::new(5).period(3).weighing(|_| 1, 2); 5]);
        let (mut random, mut has, mut broadcasts) = (Random::new(seed), vec![VectorClock::default(); 5], 0);
        let mut disk = Log::new(0);
        for _ in 0..1_500 {
            let (id, place) = (random.below(5), random.below(cluster.in_flight.len().max(1)));
            match random.below(40) {
                0 => {
                    cluster.restart(id);
                    has[id] = VectorClock::default();
                }
                1 => cluster.timeout(id, ()),
                2..5 => {
                    cluster.request(id, Request::Broadcast(has[id].clone()));
                    broadcasts += 1;
                }
                5..12 => drop(cluster.in_flight.remove(place)),
                12..15 => cluster.in_flight.extend(cluster.in_flight.get(place).cloned()),
                _ => cluster.deliver(place),
            }
            for (id, has) in has.iter_mut().enumerate() {
                apply(&mut cluster, id, has);
                let Process { state: State { log, .. }, storage, .. } = &cluster.processes[id];
                assert!(log.version == *has && storage.as_ref().is_none_or(|saved| saved == log), "seed {seed}");
                // A period is as long as four full parts, and may end within a message.
                assert!(log.updates.len() <= 2 * (4 * 2 + 1) && log.snapshots.len() <= 1, "seed {seed}");
            }
            let log = &cluster.processes[0].state.log;
            match log.change_since(&disk) {
                Some(change) if seed % 2 == 0 => disk.apply(change),
                Some(change) => disk.follow(log, change),
                None => assert_ne!(std::mem::replace(&mut disk, log.clone()).snapshots, log.snapshots),
            }
            assert_eq!(disk, *log);
        }
        for id in (0..5).cycle().take(15) {
            cluster.timeout(id, ());
            cluster.settle();
            apply(&mut cluster, id, &mut has[id]);
        }
        assert!(has.iter().all(|has| has.events() == broadcasts), "seed {seed}");
        let mut peers = cluster.processes.iter().flat_map(|process| process.state.peers.values());
        assert!(peers.all(|peer| peer.leaving.is_none() && peer.arriving.is_none()), "seed {seed}");
    }
}

#[test]
fn one_question_is_in_flight_and_answers_are_full() {
    let mut cluster = Cluster::new(vec![Logged::<u8>::new(2).weighing(|_| 1, 3); 2]);
    assert_eq!(cluster.told[0], []);
    (0..6).for_each(|update| cluster.request(0, Request::Broadcast(update)));
    cluster.in_flight.pop_front();
    assert_eq!(cluster.settle(), 5 + 2 * 2);
    assert!(cluster.told[1].iter().all(|told| matches!(told, Indication::Deliver(updates) if updates.len() == 3)));
    cluster.request(1, Request::Broadcast(6));
    cluster.timeout(1, ());
    assert_eq!(cluster.settle(), 2, "where nothing is lost, nothing is answered");
    assert!(cluster.processes[0].receive(1, message(&[6, 1], Body::New(6))).is_empty());
    assert!(cluster.processes[0].receive(1, message(&[6, 1], Body::Ask(None))).is_empty());
}

#[test]
fn a_snapshot_of_any_number_of_parts_arrives_without_waiting() {
    for parts in 0..4 {
        let (mut cluster, last) =
            (Cluster::new(vec![Logged::<u8>::new(2); 2]), snapshot(&[2], Vec::from_iter(0..parts)));
        for given in [snapshot(&[1], vec![9]), last.clone()] {
            cluster.request(0, Request::Broadcast(0));
            cluster.request(0, Request::Snapshot(given));
        }
        let of_another = cluster.processes[0].receive(1, message(&[], Body::Ask(Some((vec![1].into(), 1)))));
        assert!(matches!(of_another.sent[0].1.body, Body::Part { number: 0, .. }));
        cluster.in_flight.pop_front();
        assert_eq!(cluster.settle(), 1 + 2 * usize::from(parts.max(1)));
        assert_eq!(cluster.told[1], [Indication::Merge(last)]);
    }
}

#[test]
fn snapshots_are_wanted_after_a_period_or_their_own_weight() {
    let mut process = Process::new(Logged::<u8>::new(1).period(2).weighing(|_| 1, 3), 0, 1);
    let until_wanted = |process: &mut Process<Logged<u8>>| {
        (1..20).find(|_| process.request(Request::Broadcast(0)).indications.len() == 2)
    };
    assert_eq!([until_wanted(&mut process), until_wanted(&mut process)], [Some(2); 2]);
    process.request(Request::Snapshot(snapshot(&[4], vec![0; 3])));
    assert_eq!(until_wanted(&mut process), Some(2 * 3));
    assert!(process.request(Request::Snapshot(snapshot(&[2], vec![]))).is_empty(), "a late one is of no use");
}

#[test]
fn an_update_whose_causes_never_come_is_counted_and_not_kept() {
    let mut process = Process::new(Logged::new(3), 0, 3);
    process.request(Request::Broadcast(0));
    assert_eq!(process.receive(1, message(&[0, 1, 5], Body::New(7))).indications, []);
    assert_eq!(process.step(Input::Timeout(())).indications, [Indication::Lacking(6)]);
    assert_eq!(process.state.log.updates.len(), 1);
}

#[test]
fn bad_input_is_named_and_changes_nothing() {
    let said = |effects: crate::step::Effects<Logged<Bytes>>| match (&effects.indications[..], effects.saved) {
        ([Indication::Error(error)], None) if effects.sent.is_empty() => error.to_string(),
        other => panic!("{other:?}"),
    };
    let [mut old, mut new] = [0, 1].map(|id| Process::new(Logged::bytes(2).format(id as u32 + 7), id, 2));
    let update = |size| Request::Broadcast(Bytes::from(vec![0; size]));
    assert_eq!(said(old.request(update(BYTES + 1))), "an update of weight 1048577 fits into no message");
    assert_eq!(
        said(old.request(Request::Snapshot(snapshot(&[1], vec![])))),
        "the snapshot names updates that were not delivered"
    );
    let (_, sent) = old.request(update(BYTES)).sent.remove(0);
    assert_eq!(said(new.receive(0, sent)), "process 0 has updates of another format, 7");
    new.storage = old.storage;
    assert_eq!(
        [said(new.restart()), said(new.request(update(1)))],
        ["the saved log has updates of another format, 7"; 2]
    );
}
