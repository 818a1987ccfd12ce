//! Proposals, and the responses that applications get.

use super::*;

#[test]
fn a_single_server_applies_immediately() {
    let mut one = Servers::new(1);
    one.timeout(0, Timer::Election);
    one.propose(0, 7, 70);
    assert_eq!(one.told, [(0, applied(7, 2, 1))]);
}

/// Rudder, figure 2.13: a follower forwards its client's command. The leader applies it once a majority has it, and the
/// followers once they learn of the commit. (Index 1 is the leader's no-op entry.)
#[test]
fn a_follower_forwards_a_command_to_the_leader() {
    let [a, b, c] = [0, 1, 2];
    let mut three = Servers::new(3);
    three.elect(a, &[b, c]);
    three.replicate(b, 5, 50);
    assert_eq!(three.told, [(b, applied(5, 2, 1))]);
    assert!(three.timers[b].contains(&Timer::Election) && !three.timers[b].contains(&Timer::Propose));
    three.heartbeat(a);
    assert_eq!(three.state(c).machine, Journal(vec![50]));
    assert_eq!(three.told.len(), 1);
}

#[test]
fn without_a_leader_a_proposal_is_refused() {
    let mut three = Servers::new(3);
    three.propose(0, 1, 10);
    assert_eq!(three.told, [(0, Indication::Refused { number: 1, reason: Refusal::NoLeader })]);
}

#[test]
fn proposals_beyond_the_pending_limit_are_refused() {
    let mut two = Servers::of(2, |server| server.max_pending_requests(2), &[None, None]).led();
    for number in 1..=3 {
        two.propose(1, number, number as u8);
    }
    assert_eq!(two.told, [(1, Indication::Refused { number: 3, reason: Refusal::Full })]);
    two.deliver_all();
    assert_eq!(two.told[1..], [(1, applied(1, 2, 1)), (1, applied(2, 3, 2))]);
}

/// The first of two proposals is already appended when both are retransmitted.
#[test]
fn only_the_new_proposals_of_a_retransmission_are_appended() {
    let mut three = Servers::new(3).led();
    three.propose(2, 1, 10);
    three.deliver(2, 0);
    three.propose(2, 2, 20);
    three.lose_all();
    three.timeout(2, Timer::Propose);
    three.deliver(2, 0);
    three.heartbeat(0);
    assert_eq!(three.told, [(2, applied(1, 2, 1)), (2, applied(2, 3, 2))]);
}

#[test]
fn a_batch_is_sent_in_one_message_and_gets_one_response_per_command() {
    for (server, messages) in [(0, 2), (1, 1)] {
        let mut three = Servers::of(3, |server| server.max_inflight_messages(1), &[None, None, None]).led();
        three.propose_all(server, 5, &[50, 60, 70]);
        assert_eq!(three.in_flight.len(), messages);
        three.deliver_all();
        assert_eq!(three.told, [(5, 2, 1), (6, 3, 2), (7, 4, 3)].map(|(n, i, o)| (server, applied(n, i, o))));
    }
}

#[test]
fn a_batch_is_refused_entirely_or_not_at_all() {
    let mut one = Servers::of(1, |server| server.max_pending_requests(2), &[None]);
    let refused = |number, reason| (0, Indication::Refused { number, reason });
    one.propose_all(0, 1, &[10, 20]);
    one.timeout(0, Timer::Election);
    one.propose_all(0, 3, &[10, 20, 30]);
    let expected =
        [(1, Refusal::NoLeader), (2, Refusal::NoLeader), (3, Refusal::Full), (4, Refusal::Full), (5, Refusal::Full)];
    assert_eq!(one.told, expected.map(|(number, reason)| refused(number, reason)));
    one.propose_all(0, 6, &[]);
    one.propose_all(0, 6, &[10, 20]);
    assert_eq!(one.told[5..], [(0, applied(6, 2, 1)), (0, applied(7, 3, 2))]);
}

#[test]
fn a_lost_proposal_is_retransmitted() {
    let mut three = Servers::new(3).led();
    three.propose(1, 1, 10);
    three.lose_all();
    three.timeout(1, Timer::Propose);
    three.deliver_all();
    assert_eq!(three.told, [(1, applied(1, 2, 1))]);
}

#[test]
fn a_duplicated_proposal_is_applied_once() {
    let mut three = Servers::new(3).led();
    three.propose(1, 1, 10);
    let (_, _, twin) = three.in_flight[0].clone();
    three.deliver_all();
    three.receive(1, 0, twin);
    three.deliver_all();
    assert_eq!(three.state(0).machine, Journal(vec![10]));
}

/// The slides promise FIFO delivery, but there a message to the new leader can overtake one that is still in flight to
/// the old leader. Here the second proposal waits for the first.
#[test]
fn proposals_of_a_process_never_overtake_one_another() {
    let mut three = Servers::new(3).led();
    three.propose(2, 1, 10);
    // The proposal stays in flight to the old leader while the third server learns of the new one.
    let late = three.in_flight.pop_front().unwrap();
    three.elect(1, &[2]);
    assert!(leads(&three, 1, 2, &[2]));
    three.propose(2, 2, 20);
    three.deliver_among(&[1, 2]);
    three.receive(late.0, late.1, late.2);
    three.heartbeat(1);
    three.heartbeat(1);
    assert!((0..3).all(|server| three.state(server).machine == Journal(vec![10, 20])));
    assert_eq!(three.told.iter().filter(|(server, _)| *server == 2).count(), 2);
}

/// A proposal that a leader appended but could not commit is resubmitted to the next leader.
#[test]
fn a_deposed_leader_resubmits_its_uncommitted_proposal() {
    let mut three = Servers::new(3).led();
    three.propose(0, 1, 10);
    three.lose_all();
    three.elect(1, &[2]);
    three.lose_all();
    three.heartbeat(1);
    assert_eq!(three.told, [(0, applied(1, 3, 1))]);
    assert_eq!(three.state(0).machine, Journal(vec![10]));
}

/// The proposals from its earlier term are still in its log, and still pending.
#[test]
fn a_reelected_leader_appends_no_proposal_twice() {
    let mut three = Servers::of(3, Raft::check_quorum, &[None, None, None]).led();
    three.propose_all(0, 1, &[10, 20]);
    three.lose_all();
    while three.state(0).is_leader() {
        three.timeout(0, Timer::Election);
    }
    three.elect(0, &[1, 2]);
    assert_eq!(log_of(&three, 0), [1, 1, 1, 2]);
    assert_eq!(three.told, [(0, applied(1, 2, 1)), (0, applied(2, 3, 2))]);
}

/// A response belongs to the incarnation that made the request, so a proposal applied after a crash gets none.
#[test]
fn a_restarted_server_reports_no_result_for_a_pre_crash_proposal() {
    let mut three = Servers::new(3).led();
    three.propose(1, 1, 10);
    three.deliver(1, 0);
    three.restart(1);
    three.deliver_all();
    three.heartbeat(0);
    three.replicate(1, 1, 20);
    assert_eq!(three.told, [(1, applied(1, 3, 2))]);
    assert_eq!(three.state(1).machine, Journal(vec![10, 20]));
}

/// Both are the first proposal of their incarnation.
#[test]
fn a_pre_crash_proposal_does_not_complete_a_pending_one() {
    let mut three = Servers::new(3).led();
    three.propose(1, 1, 10);
    three.deliver(1, 0);
    three.crash(1);
    three.lose_all();
    three.recover(1);
    three.timeout(0, Timer::Heartbeat);
    three.deliver(0, 1);
    three.replicate(1, 1, 20);
    assert_eq!(three.told, [(1, applied(1, 3, 2))]);
}

/// Only a follower that proposed an entry, and has stored it, is notified of the commit immediately.
#[test]
fn only_the_proposer_is_notified_of_a_commit_immediately() {
    let mut three = Servers::new(3).led();
    let to_second = |cluster: &Servers| cluster.in_flight.iter().filter(|(_, to, _)| *to == 1).count();
    three.propose(1, 1, 10);
    three.deliver(1, 0);
    three.round_trip(0, 2);
    assert_eq!((three.state(0).commit, to_second(&three)), (2, 1), "it has not got the entry yet");
    three.deliver_all();
    assert_eq!(three.told, [(1, applied(1, 2, 1))]);
    three.propose(0, 2, 20);
    three.deliver(0, 1);
    three.round_trip(0, 2);
    three.deliver(1, 0);
    assert_eq!((three.state(0).commit, to_second(&three)), (3, 0), "it does not wait for that one");
}

#[test]
fn a_response_matches_its_request_by_id_and_reports_transient_refusals() {
    let request = Request::Read { number: 7, query: 0_u8 };
    assert!(request.is_answered_by(&refused(7, Refusal::Full)) && !request.is_answered_by(&applied(8, 1, 1)));
    assert!([Refusal::Full, Refusal::NoLeader].iter().all(|reason| refused(7, *reason).is_too_early()));
    assert!(!refused(7, Refusal::NoSession).is_too_early() && !applied(7, 1, 1).is_too_early());
}

#[test]
fn a_proposer_is_notified_of_the_commit_once() {
    let mut three = Servers::new(3).led();
    three.propose(1, 1, 10);
    three.round_trip(1, 0);
    three.deliver(1, 0);
    assert!(matches!(three.deliver(0, 1)[..], [Body::AppendEntries { commit: 2, .. }]));
}
