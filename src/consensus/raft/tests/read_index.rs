//! ReadIndex. A read of a [`Journal`] returns its number of commands plus one.

use super::*;

fn answered(number: u64, output: usize) -> Indication<usize> {
    Indication::Answered { number, output }
}

#[test]
fn a_single_server_reads_immediately() {
    let mut one = Servers::new(1);
    one.timeout(0, Timer::Election);
    one.propose(0, 1, 10);
    one.read(0, 2);
    assert_eq!(one.told[1..], [(0, answered(2, 2))]);
    assert_eq!(one.state(0).machine, Journal(vec![10]), "a read changes nothing");
}

#[test]
fn a_leader_confirms_with_a_quorum_before_serving_a_read() {
    let mut three = Servers::new(3).led();
    three.read(0, 1);
    assert!(three.told.is_empty());
    three.deliver(0, 2);
    assert_eq!(three.deliver(2, 0), [Body::Confirmed { round: 1 }]);
    assert_eq!(three.told, [(0, answered(1, 1))]);
    assert_eq!(log_of(&three, 0).len(), 1);
}

/// Rudder §2.3.5: a leader may not know the commit index until it has committed an entry of its own term.
#[test]
fn a_read_waits_for_a_commit_in_the_leaders_term() {
    let mut three = Servers::of(3, |server| server, &[crashed_log(1, &[1]), crashed_log(1, &[1]), None]);
    three.timeout(0, Timer::Election);
    for _ in 0..2 {
        three.round_trip(0, 1);
    }
    assert!(three.state(0).is_leader());
    three.read(0, 1);
    assert!(!three.in_flight.iter().any(|(_, _, message)| matches!(message.body, Body::Confirm { .. })));
    three.deliver_all();
    assert_eq!(three.told, [(0, answered(1, 2))]);
}

/// A deposed leader gets no confirmation. Once it hears from the new leader, it requests the read index there.
#[test]
fn a_deposed_leader_serves_no_stale_read() {
    let mut three = Servers::new(3).led();
    three.elect(1, &[2]);
    three.propose(1, 1, 10);
    three.deliver_among(&[1, 2]);
    three.lose_all();
    assert!(three.state(0).is_leader());
    three.read(0, 2);
    three.deliver_all();
    three.heartbeat(0);
    assert_eq!(three.told.len(), 1, "nobody of a later term confirms");
    three.heartbeat(1);
    assert_eq!(three.told[1..], [(0, answered(2, 2))]);
}

/// A follower's read reflects at least the entries that were committed when it was requested.
#[test]
fn a_follower_serves_a_read_once_it_has_applied_the_read_index() {
    let mut three = Servers::new(3).led();
    three.propose(0, 1, 10);
    three.deliver_among(&[0, 1]);
    three.lose_all();
    assert_eq!(three.state(2).machine, Journal(vec![]));
    three.read(2, 2);
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    let told = Body::MayRead { turn: Turn { incarnation: 1, serial: 1 }, index: 2 };
    assert!(three.deliver(0, 2).contains(&told));
    assert_eq!(three.told.len(), 1, "the follower lacks the entry");
    three.heartbeat(0);
    three.heartbeat(0);
    assert_eq!(three.told[1..], [(2, answered(2, 2))]);
    assert!(!three.timers[2].contains(&Timer::Read));
}

#[test]
fn lost_read_requests_and_rounds_are_retransmitted() {
    let mut three = Servers::new(3).led();
    three.read(2, 1);
    three.lose_all();
    three.timeout(2, Timer::Read);
    three.deliver(2, 0);
    three.lose_all();
    three.heartbeat(0);
    assert_eq!(three.told, [(2, answered(1, 1))]);
}

#[test]
fn a_new_leader_serves_the_reads_that_it_had_forwarded() {
    let mut three = Servers::new(3).led();
    three.read(2, 1);
    three.lose_all();
    three.elect(2, &[1]);
    assert!(!three.timers[2].contains(&Timer::Read));
    three.deliver_all();
    assert_eq!(three.told, [(2, answered(1, 1))]);
}

/// A round that started before a read was requested cannot confirm it.
#[test]
fn a_read_requested_during_a_round_waits_for_the_next() {
    let mut three = Servers::new(3).led();
    three.read(0, 1);
    three.deliver(0, 1);
    three.read(0, 2);
    three.deliver(1, 0);
    assert_eq!(three.told, [(0, answered(1, 1))]);
    three.deliver_all();
    assert_eq!(three.told[1..], [(0, answered(2, 1))]);
}

#[test]
fn a_read_index_for_an_earlier_incarnation_is_ignored() {
    let mut three = Servers::new(3).led();
    three.read(2, 1);
    three.deliver(2, 0);
    three.restart(2);
    three.deliver_all();
    assert!(three.told.is_empty());
}

#[test]
fn reads_are_refused_without_a_leader_and_beyond_the_window() {
    let mut two = Servers::of(2, |server| server.max_pending_requests(1), &[None, None]);
    two.read(0, 1);
    two.elect(0, &[1]);
    two.read(0, 2);
    two.read(0, 3);
    let refused = |number, reason| (0, Indication::Refused { number, reason });
    assert_eq!(two.told, [refused(1, Refusal::NoLeader), refused(3, Refusal::Full)]);
}

/// The read index was requested by an earlier incarnation, and is older than the pending read.
#[test]
fn a_stale_read_index_serves_no_new_read() {
    let mut three = Servers::new(3).led();
    three.read(2, 1);
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    let is_answer = |message: &MessageOf<Journal>| matches!(message.body, Body::MayRead { .. });
    let (_, _, old) = three.in_flight.iter().find(|(_, _, message)| is_answer(message)).cloned().expect("it is sent");
    three.restart(2);
    three.timeout(0, Timer::Heartbeat);
    three.deliver(0, 2);
    three.propose(0, 2, 20);
    three.deliver_among(&[0, 1]);
    three.read(2, 3);
    three.lose_all();
    three.receive(0, 2, old);
    assert!(three.told.iter().all(|(server, _)| *server == 0), "{:?}", three.told);
    three.timeout(2, Timer::Read);
    three.heartbeat(0);
    assert_eq!(three.told.last(), Some(&(2, answered(3, 2))));
}

/// The ReadIndex request for the second read is lost.
#[test]
fn the_request_for_a_pending_read_is_retransmitted() {
    let mut three = Servers::new(3).led();
    three.read(2, 1);
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    three.read(2, 2);
    three.in_flight.retain(|(from, _, _)| *from != 2);
    three.deliver(0, 2);
    assert_eq!(three.told, [(2, answered(1, 1))]);
    three.timeout(2, Timer::Read);
    three.deliver_all();
    assert_eq!(three.told[1..], [(2, answered(2, 1))]);
}

#[test]
fn a_confirmation_round_announces_the_leader() {
    let mut three = Servers::new(3).led();
    three.read(0, 1);
    assert_eq!(three.timers[0], [Timer::Heartbeat].into(), "a leader asks itself at once");
    three.restart(2);
    three.in_flight.retain(|(_, _, message)| matches!(message.body, Body::Confirm { .. }));
    three.deliver(0, 2);
    assert_eq!(three.state(2).leader, Some(Id::from(0)));
}

#[test]
fn a_lost_read_index_is_resent_without_a_new_round_even_after_a_snapshot() {
    let mut three = Servers::of(3, |server| server.snapshots(2, 0), &[None, None, None]).led();
    three.replicate(0, 1, 10);
    three.read(1, 2);
    three.deliver(1, 0);
    three.round_trip(0, 2);
    three.lose_all();
    three.timeout(1, Timer::Read);
    three.deliver(1, 0);
    assert!(matches!(three.deliver(0, 1)[..], [Body::MayRead { index: 2, .. }, _]));
    assert_eq!(three.told.last(), Some(&(1, answered(2, 2))));
}
