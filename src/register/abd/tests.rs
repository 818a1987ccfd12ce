//! Tests of what model checking does not cover: rejected requests, and the numbers of saves and messages.

use super::*;
use crate::by_hand;
use crate::by_hand::without_loopback;
use crate::quorum::Majority;
use crate::step::{Input, react, start};

type Process = Abd<u8, Majority>;

/// Submits the requests in order to one of three processes, and returns its indications.
fn told(process: &Process, id: usize, requests: &[Request<u8>]) -> Vec<Indication<u8>> {
    let id = Id::from(id);
    let (mut state, _) = start(process, id, 3, &None).expect("it starts");
    let mut told = Vec::new();
    for request in requests {
        let (next, effects) = react(process, id, 3, &state, Input::Request(request.clone())).expect("no misuse");
        state = next.unwrap_or(state);
        told.extend(effects.indications);
    }
    told
}

#[test]
fn a_request_is_refused_while_another_is_pending() {
    let requests = [Request::Read { number: 1 }, Request::Write { number: 2, value: 7 }, Request::Read { number: 3 }];
    let busy = |number| Indication::Refused { number, reason: Refusal::Busy };
    assert_eq!(told(&Abd::many_writers(Majority::new(3)), 0, &requests), [busy(2), busy(3)]);
    assert_eq!(told(&Abd::one_writer(Majority::new(3), Id::from(0)), 0, &requests), [busy(2), busy(3)]);
}

#[test]
fn only_the_writer_may_write() {
    let requests = [Request::Write { number: 1, value: 7 }, Request::Read { number: 2 }];
    let refused = [Indication::Refused { number: 1, reason: Refusal::NotTheWriter }];
    for process in [Abd::one_writer(Majority::new(3), Id::from(0)), Abd::regular(Majority::new(3), Id::from(0))] {
        // The refused write does not block the read.
        assert_eq!(told(&process, 1, &requests), refused);
    }
}

#[test]
#[should_panic(expected = "the writer's ID must be less than the number of processes (3)")]
fn the_writer_is_one_of_the_processes() {
    Process::one_writer(Majority::new(3), Id::from(3));
}

/// No two incarnations use the same query IDs, even if the process has never stored a version.
#[test]
fn each_start_increments_the_incarnation() {
    let process = Process::many_writers(Majority::new(3));
    let mut stored = None;
    for incarnation in 1..=3 {
        let (state, effects) = start(&process, Id::from(0), 3, &stored).expect("it starts");
        assert_eq!(state.query(), Query { incarnation, number: 0 });
        stored = effects.saved;
        assert_eq!(stored.as_ref(), Some(&state.replica));
    }
}

#[test]
fn a_replica_saves_each_version_once_and_acknowledges_every_copy() {
    let mut replica = by_hand::Process::new(Process::many_writers(Majority::new(3)), 0, 3);
    let saves = [2, 2, 1, 3].map(|number| {
        let timestamp = Timestamp { number, writer: Id::from(1) };
        let effects = replica.receive(1, Message::Store { version: Version { timestamp, value: 7 } });
        assert_eq!(effects.sent, [(Id::from(1), Message::Stored { timestamp })]);
        effects.saved.is_some()
    });
    assert_eq!(saves, [true, false, false, true]);
}

#[test]
fn a_retransmission_goes_only_to_the_replicas_that_have_not_replied() {
    let mut cluster = by_hand::Cluster::new(vec![Stubborn::new(Process::many_writers(Majority::new(5))); 5]);
    let retransmitted = |cluster: &mut by_hand::Cluster<_>| {
        cluster.timeout(0, stubborn::AskAgain);
        Vec::from_iter(cluster.in_flight.iter().map(|(_, to, _)| *to))
    };
    // Process 1 replies with an older version than process 0, and both replies count.
    cluster.processes[0].receive(2, Message::Store { version: next_version(None, Id::from(2), 9) });
    cluster.request(0, Request::Write { number: 1, value: 7 });
    cluster.settle_but(|_, to| to > 1);
    assert_eq!(retransmitted(&mut cluster), [2, 3, 4]);
    // The reply of process 2 ends the query, and only that process gets the version.
    cluster.settle_but(|_, to| ![0, 2].contains(&to));
    assert_eq!(retransmitted(&mut cluster), [1, 3, 4]);
}

/// Process 0 of five reads, when only `holders` have the written version. Processes 1 and 2 reply. Returns the other
/// processes to which it then sends the version, and whether the read has completed.
fn write_back(register: Process, holders: &[usize]) -> (Vec<usize>, bool) {
    let mut cluster = by_hand::Cluster::new(vec![register; 5]);
    for holder in holders {
        cluster.processes[*holder].receive(4, Message::Store { version: next_version(None, Id::from(4), 7) });
    }
    cluster.request(0, Request::Read { number: 1 });
    cluster.in_flight.retain(|(_, to, _)| *to <= 2);
    (0..4).for_each(|_| cluster.deliver(0));
    (cluster.in_flight.iter().map(|(_, to, _)| *to).collect(), !cluster.told[0].is_empty())
}

#[test]
fn a_read_writes_back_only_if_the_replies_differ_and_only_to_replicas_that_may_lack_the_version() {
    let (atomic, repairing) = (Abd::many_writers(Majority::new(5)), Abd::repairing(Majority::new(5), Id::from(4)));
    assert_eq!(write_back(atomic.clone(), &[0, 1, 2]), (vec![], true));
    assert_eq!(write_back(atomic.clone(), &[1, 2]), (vec![3, 4], true));
    assert_eq!(write_back(atomic, &[0, 2]), (vec![1, 3, 4], false));
    assert_eq!(write_back(repairing.clone(), &[0, 1, 2]), (vec![], true));
    assert_eq!(write_back(repairing, &[0, 2]), (vec![1, 3, 4], true));
}

#[test]
fn a_process_handles_its_own_messages() {
    let inputs = [Input::Request(Request::Write { number: 1, value: 7 })];
    for actor in [Abd::many_writers(Majority::new(1)), Abd::one_writer(Majority::new(1), 0.into())] {
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Indication::Written { number: 1 }]));
    }
}
