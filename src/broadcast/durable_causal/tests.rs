//! Limits, costs and bad input.

use super::process::PROBE;
use super::*;
use crate::broadcast::Deliver;
use crate::by_hand::{Cluster, Process};
use crate::patch::Patch;
use crate::step::{Change, Effects, Input};
use std::cell::Cell;
use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

fn snapshot<S>(version: &[u64], parts: Vec<S>) -> Snapshot<S> {
    Snapshot { version: version.to_vec().into(), parts: parts.into() }
}

fn message(version: &[u64], body: Body<u8, u8>) -> Message<u8, u8> {
    Message { format: 0, version: version.to_vec().into(), body }
}

#[test]
fn one_catch_up_request_is_in_flight_and_responses_are_full_batches() {
    let mut cluster = Cluster::new(vec![DurableCausal::<u8>::new(2).weighing(|_| 1, 3); 2]);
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
            (Cluster::new(vec![DurableCausal::<u8>::new(2); 2]), snapshot(&[2], Vec::from_iter(0..parts)));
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
fn a_snapshot_is_requested_after_a_period_or_the_weight_of_the_last_one() {
    let mut process = Process::new(DurableCausal::<u8>::new(1).period(2).weighing(|_| 1, 3), 0, 1);
    let until_wanted = |process: &mut Process<DurableCausal<u8>>| {
        (1..20).find(|_| process.request(Request::Broadcast(0)).indications.len() == 2)
    };
    assert_eq!([until_wanted(&mut process), until_wanted(&mut process)], [Some(2); 2]);
    process.request(Request::Snapshot(snapshot(&[4], vec![0; 3])));
    assert_eq!(until_wanted(&mut process), Some(2 * 3));
    assert!(process.request(Request::Snapshot(snapshot(&[2], vec![]))).is_empty(), "a late one is of no use");
}

#[test]
fn an_update_with_missing_dependencies_is_counted_but_not_stored() {
    let mut process = Process::new(DurableCausal::new(3), 0, 3);
    process.request(Request::Broadcast(0));
    assert_eq!(process.receive(1, message(&[0, 1, 5], Body::New(7))).indications, []);
    assert_eq!(process.step(Input::Timeout(())).indications, [Indication::Lacking(6)]);
    assert_eq!(process.state.log.updates.len(), 1);
}

#[test]
fn invalid_input_is_reported_and_changes_nothing() {
    let said = |effects: Effects<DurableCausal<Bytes>>| match (&effects.indications[..], effects.saved) {
        ([Indication::Error(error)], None) if effects.sent.is_empty() => error.to_string(),
        other => panic!("{other:?}"),
    };
    let [mut old, mut new] = [0, 1].map(|id| Process::new(DurableCausal::bytes(2).format(id as u32 + 7), id, 2));
    let update = |size| Request::Broadcast(Bytes::from(vec![0; size]));
    assert_eq!(
        said(old.request(update(BYTES + 1))),
        "update of weight 1048577 exceeds the limit for a message; split it"
    );
    assert_eq!(
        said(old.request(Request::Snapshot(snapshot(&[1], vec![])))),
        "snapshot version includes undelivered updates; use the one from SnapshotWanted"
    );
    let (_, sent) = old.request(update(BYTES)).sent.remove(0);
    assert_eq!(said(new.receive(0, sent)), "process 0 uses update format 7; all processes must use the same format");
    new.storage = old.storage;
    assert_eq!(
        [said(new.restart()), said(new.request(update(1)))],
        ["the saved log has update format 7; the configured format must match it"; 2]
    );
}

/// A payload of this many bytes that takes no memory, and counts its clones.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
struct Ballast(usize);

thread_local!(static CLONES: Cell<u64> = const { Cell::new(0) });

impl Clone for Ballast {
    fn clone(&self) -> Self {
        CLONES.set(CLONES.get() + 1);
        Ballast(self.0)
    }
}

impl Hash for Ballast {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        static ZEROS: [u8; 1 << 16] = [0; 1 << 16];
        (0..self.0).step_by(ZEROS.len()).for_each(|done| hasher.write(&ZEROS[..ZEROS.len().min(self.0 - done)]));
    }
}

/// Three processes, of which the last has missed these updates. With parts, the others have a snapshot instead.
fn one_behind(updates: usize, bytes: usize, parts: usize) -> Cluster<DurableCausal<Ballast>> {
    let mut cluster = Cluster::new(vec![DurableCausal::new(3); 3]);
    (0..updates).for_each(|_| cluster.request(0, Request::Broadcast(Ballast(bytes))));
    cluster.settle_but(|_, to| to == 2);
    for (id, version) in [(0, 1), (1, 1), (0, updates), (1, updates)].into_iter().filter(|_| parts > 0) {
        cluster.request(id, Request::Snapshot(snapshot(&[version as u64], vec![Ballast(BYTES); parts])));
    }
    cluster
}

/// Runs until the last process has caught up. Messages to it share one link, and the others take no time. Returns the
/// milliseconds that have passed, and the bytes that were sent on that link.
fn catch_up(mut cluster: Cluster<DurableCausal<Ballast>>, bytes_per_millisecond: u64) -> (u64, u64) {
    let (mut link, mut due, mut free, mut sent) = (VecDeque::new(), [0, 70, 140], 0, 0);
    for now in 0..1_000_000 {
        let mut inputs = VecDeque::from_iter((0..3).filter(|id| due[*id] == now).map(|id| (id, Input::Timeout(()))));
        let arrived = link.partition_point(|(arrival, _)| *arrival <= now);
        inputs.extend(link.drain(..arrived).map(|(_, input)| (2, input)));
        while let Some((id, input)) = inputs.pop_front() {
            let Effects { sent: messages, changes, .. } = cluster.processes[id].step(input);
            if let Some(Change::SetTimer((), after)) = changes.last() {
                due[id] = now + after.start.as_millis() as u64;
            }
            for (to, message) in messages {
                let (bytes, input) = (size::of(&message), Input::Wire { from: id.into(), message });
                assert!(bytes < BYTES as u64 + 1_000);
                if to == 2.into() {
                    (free, sent) = (free.max(now) + bytes / bytes_per_millisecond, sent + bytes);
                    link.push_back((free + 5, input));
                } else {
                    inputs.push_back((to.into(), input));
                }
            }
        }
        if cluster.processes[2].state.log.version == cluster.processes[0].state.log.version {
            return (now, sent);
        }
    }
    panic!("the process does not catch up");
}

#[test]
fn catching_up_takes_little_more_than_the_link_needs() {
    for bytes_per_millisecond in [100, 1_000, 10_000] {
        for (updates, bytes, parts) in [(300, 64_000, 0), (2, 1, 20)] {
            let needed = (updates * bytes + parts * BYTES) as u64;
            let (time, sent) = catch_up(one_behind(updates, bytes, parts), bytes_per_millisecond);
            let case = format!("{bytes_per_millisecond} B/ms, {parts} parts: {sent} bytes in {time} ms");
            assert!(time < 2 * needed / bytes_per_millisecond, "{case}");
            // On a link that is slower than the extended interval allows for, both peers send.
            assert!(sent < needed * if bytes_per_millisecond < 512 { 21 } else { 12 } / 10, "{case}");
        }
    }
}

#[test]
fn queued_probes_cause_only_one_response() {
    let mut cluster = one_behind(1, 64_000, 0);
    cluster.timeout(0, ());
    assert!(cluster.in_flight.iter().all(|(_, _, message)| size::of(message) < 100));
    cluster.in_flight.clear();
    (0..50).for_each(|_| cluster.timeout(2, ()));
    cluster.in_flight.retain(|(_, to, _)| *to == 0);
    assert_eq!(cluster.settle(), 50 + 50 + 2, "probes, offers, a question and its answer");
    assert_eq!(
        cluster.told[2].last(),
        Some(&Indication::Deliver(vec![Deliver { sender: 0.into(), payload: Ballast(64_000) }]))
    );
}

#[test]
fn a_small_lost_update_takes_one_round_trip_after_a_gap_or_a_probe() {
    let mut cluster = Cluster::new(vec![DurableCausal::<u8>::new(2); 2]);
    (0..3).for_each(|update| cluster.request(0, Request::Broadcast(update)));
    cluster.in_flight.remove(1);
    assert_eq!(cluster.settle(), 2 + 2);
    cluster.request(0, Request::Broadcast(3));
    cluster.in_flight.clear();
    cluster.timeout(1, ());
    assert_eq!((cluster.settle(), cluster.processes[1].state.log.version.events()), (2, 4));
}

#[test]
fn an_accepted_offer_is_forgotten_with_the_next_probe() {
    let mut process = Process::new(DurableCausal::new(2), 0, 2);
    process.receive(1, message(&[0, 5], Body::Part { of: vec![0, 1].into(), number: PROBE, count: 0, part: None }));
    process.step(Input::Timeout(()));
    assert_eq!(process.state.peers[&1.into()].arriving, None);
}

#[test]
fn a_large_answer_postpones_the_probes_by_its_size_and_at_most_two_seconds() {
    for (bytes, pause) in [(BYTES / 4, 512), (4 * BYTES, 2_048)] {
        let body = Body::Updates(vec![Update::last_of(1.into(), &vec![0, 1].into(), Ballast(bytes))]);
        let answer = Message { format: 0, version: vec![0, 1].into(), body };
        let changes = Process::new(DurableCausal::<Ballast>::new(2), 0, 2).receive(1, answer).changes;
        let expected = INTERVAL + Duration::from_millis(pause);
        assert!(matches!(&changes[..], [Change::SetTimer((), after)] if after.start == expected), "{changes:?}");
    }
}

#[test]
fn large_new_updates_do_not_postpone_the_probes() {
    let mut cluster = Cluster::new(vec![DurableCausal::<Ballast>::new(2); 2]);
    let (_, new) = cluster.processes[0].request(Request::Broadcast(Ballast(BYTES))).sent.remove(0);
    assert!(cluster.processes[1].receive(0, new).changes.is_empty());
}

/// An earlier release answers a probe for a snapshot with the part of that number, which it does not have.
#[test]
fn a_snapshot_of_an_earlier_release_is_resumed_after_a_loss() {
    let mut process = Process::new(DurableCausal::new(2), 0, 2);
    let part = |number, part| message(&[0, 5], Body::Part { of: vec![0, 5].into(), number, count: 2, part });
    let question = |parts| vec![(1.into(), message(&[], Body::Ask(Some((vec![0, 5].into(), parts)))))];
    process.receive(1, part(0, Some(7)));
    assert_eq!(process.step(Input::Timeout(())).sent, question(PROBE + 1));
    assert_eq!(process.receive(1, part(PROBE, None)).sent, []);
    assert_eq!([(); 2].map(|()| process.receive(1, part(PROBE + 1, None)).sent), [question(1), vec![]]);
    assert_eq!(process.receive(1, part(1, Some(8))).indications, [Indication::Merge(snapshot(&[0, 5], vec![7, 8]))]);
}

#[test]
fn default_weights_follow_the_size() {
    let mut cluster = Cluster::new(vec![DurableCausal::<Ballast>::new(2); 2]);
    let sizes = [(256 << 20) + 1, 5 << 20, 1, (59 << 20) - 8_192, 0];
    sizes.into_iter().for_each(|bytes| cluster.request(0, Request::Broadcast(Ballast(bytes))));
    assert_eq!(cluster.told[0].len(), 6);
    assert_eq!(cluster.told[0][0], Indication::Error(Error::TooHeavy(HEAVIEST + 1)));
    assert_eq!(cluster.told[0][5], Indication::SnapshotWanted(vec![4].into()), "after 64 MiB");
    cluster.in_flight.clear();
    cluster.timeout(1, ());
    assert_eq!(cluster.settle(), 2 + 2 * 4, "a large update travels alone");
}

#[test]
fn an_update_costs_the_same_however_long_the_log_is() {
    let mut process = Process::new(DurableCausal::<Ballast>::new(3).period(u64::MAX), 0, 3);
    let mut clones_for = |updates| {
        CLONES.set(0);
        for _ in 0..updates {
            let before = process.state.log.clone();
            let saved = process.request(Request::Broadcast(Ballast(8))).saved.unwrap();
            assert_eq!(saved.change_since(&before).unwrap().3.set.len(), 1);
        }
        CLONES.get() / updates
    };
    let (early, _, late) = (clones_for(500), clones_for(10_000), clones_for(500));
    assert!(late <= 2 * early, "{early} clones for each update, then {late}");
    CLONES.set(0);
    assert!(matches!(&process.restart().indications[..], [Indication::Deliver(all)] if all.len() == 11_000));
    assert_eq!(CLONES.get(), 11_000);
}
