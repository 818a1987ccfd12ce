//! Leadership transfer.

use super::*;
use crate::quorum::ProcessSet;

fn transfer(cluster: &mut Servers, server: usize, number: u64, to: usize) {
    cluster.request(server, Request::Transfer { number, to: Id::from(to) });
}

/// The transfer succeeds although the other servers hear from the leader, and would deny any pre-vote.
#[test]
fn the_target_becomes_leader_without_a_timeout() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.deliver_all();
    assert_eq!(three.told, [(0, Indication::Transferred { number: 1 })]);
    assert!(leads(&three, 2, 2, &[0, 1]));
    assert!(three.state(0).handover.is_none());
}

/// The target has the leader's whole log before it campaigns. Proposals made meanwhile wait for the new leader.
#[test]
fn the_next_leader_has_the_whole_log() {
    let mut three = Servers::new(3).led();
    three.propose(0, 1, 10);
    three.deliver_among(&[0, 1]);
    transfer(&mut three, 0, 2, 2);
    three.propose(0, 3, 30);
    three.propose(1, 4, 40);
    three.deliver(1, 0);
    assert!(!three.in_flight.iter().any(|(_, _, message)| message.body == Body::TimeoutNow));
    assert_eq!(log_of(&three, 0).len(), 2, "nothing more is appended");
    three.deliver_all();
    three.heartbeat(2);
    assert!(leads(&three, 2, 2, &[0, 1]));
    assert_eq!(three.told.len(), 4);
    assert_eq!(three.state(2).machine.0.len(), 3);
}

#[test]
fn a_lost_timeout_now_is_retransmitted() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.lose_all();
    three.timeout(0, Timer::Heartbeat);
    assert!(three.in_flight.iter().any(|(_, _, message)| message.body == Body::TimeoutNow), "before any response");
    three.deliver_all();
    assert!(leads(&three, 2, 2, &[0, 1]));
}

/// The target is down. After an election timeout the leader resumes, and appends the pending proposals.
#[test]
fn the_leader_resumes_if_the_transfer_times_out() {
    for careful in [false, true] {
        let make = if careful { Raft::check_quorum } else { |server| server };
        let mut three = Servers::of(3, make, &[None, None, None]).led();
        three.crash(2);
        transfer(&mut three, 0, 1, 2);
        three.propose(0, 2, 20);
        transfer(&mut three, 0, 3, 1);
        three.timeout(0, Timer::Election);
        three.deliver_all();
        let applied = Indication::Applied { number: 2, index: 2, output: 1 };
        assert_eq!(three.told, [(0, refused(3, Refusal::Changing)), (0, refused(1, Refusal::InVain)), (0, applied)]);
        assert!(leads(&three, 0, 1, &[1]));
        assert_eq!(three.timers[0].contains(&Timer::Election), careful);
    }
}

#[test]
fn a_transfer_fails_if_another_server_is_elected() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.lose_all();
    three.elect(1, &[2]);
    three.deliver_all();
    assert_eq!(three.told, [(0, refused(1, Refusal::InVain))]);
}

#[test]
fn a_transfer_must_be_requested_at_the_leader_and_target_a_voter() {
    let mut three = Servers::new(3);
    transfer(&mut three, 0, 1, 2);
    three.elect(0, &[1, 2]);
    transfer(&mut three, 1, 1, 2);
    transfer(&mut three, 0, 2, 0);
    transfer(&mut three, 0, 3, 7);
    let leader = Id::from(0);
    let told = [
        (0, refused(1, Refusal::NoLeader)),
        (1, refused(1, Refusal::NotLeader { leader })),
        (0, Indication::Transferred { number: 2 }),
        (0, refused(3, Refusal::NoVoter)),
    ];
    assert_eq!(three.told, told);
}

/// The duplicate is from an earlier term, and is ignored.
#[test]
fn a_duplicate_timeout_now_starts_no_second_election() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    let word = three.in_flight.iter().find(|(_, to, _)| *to == 2).cloned().expect("it is told");
    three.deliver_all();
    three.receive(0, 2, word.2);
    assert!(leads(&three, 2, 2, &[0, 1]));
}

#[test]
fn a_removed_leader_transfers_leadership_without_a_timeout() {
    let mut three = Servers::new(3).led();
    let voters = [1, 2].map(Id::from).into_iter().collect::<ProcessSet>();
    let configuration = Configuration::new(voters).expect("there are voters");
    three.request(0, Request::Reconfigure { number: 1, configuration });
    three.deliver_all();
    assert_eq!((1..3).filter(|server| three.state(*server).is_leader()).count(), 1);
    assert!(!three.state(0).is_leader());
}

/// The server was a voter when `TimeoutNow` was sent, and the transfer has since timed out.
#[test]
fn a_demoted_voter_ignores_a_delayed_timeout_now() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    let word = three.in_flight.iter().find(|(_, to, _)| *to == 2).cloned().expect("it is told");
    three.lose_all();
    three.timeout(0, Timer::Election);
    let [voters, learners] = [vec![0, 1], vec![2]].map(|ids| ids.into_iter().map(Id::from).collect::<ProcessSet>());
    let configuration = Configuration::with_learners(voters, learners).expect("no voter learns");
    three.request(0, Request::Reconfigure { number: 2, configuration });
    three.deliver_all();
    three.receive(0, 2, word.2);
    three.deliver_all();
    assert!(leads(&three, 0, 1, &[1, 2]));
}

#[test]
fn only_the_target_is_sent_timeout_now() {
    let mut three = Servers::new(3).led();
    three.crash(2);
    transfer(&mut three, 0, 1, 2);
    three.heartbeat(0);
    assert!(leads(&three, 0, 1, &[1]));
}

#[test]
fn the_target_clears_its_leader_when_it_campaigns() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.deliver(0, 2);
    assert!(matches!(three.state(2).role, Role::Candidate { .. }));
    assert_eq!(three.state(2).leader, None);
}

/// The leader has stepped down meanwhile, and the target never received `TimeoutNow`.
#[test]
fn a_transfer_fails_if_the_old_leader_is_reelected() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.lose_all();
    three.receive(1, 0, Message { term: 2, body: Body::PreVote { last: Position::default() } });
    assert!(!three.state(0).is_leader() && three.told.is_empty());
    three.elect(0, &[1, 2]);
    assert_eq!(three.told, [(0, refused(1, Refusal::InVain))]);
}

/// The first follower that has the whole log is a learner.
#[test]
fn a_removed_leader_transfers_leadership_to_a_voter() {
    let [first, next, learners] =
        [vec![0, 2, 3], vec![2, 3], vec![1]].map(|ids| ids.into_iter().map(Id::from).collect::<ProcessSet>());
    let server = Raft::new(Configuration::new(first).expect("there are voters"), Journal::default());
    let mut four = Servers::with(4, server, &[None, None, None, None]);
    four.elect(0, &[2, 3]);
    let configuration = Configuration::with_learners(next, learners).expect("no voter learns");
    four.request(0, Request::Reconfigure { number: 1, configuration });
    four.deliver_all();
    assert_eq!((2..4).filter(|server| four.state(*server).is_leader()).count(), 1);
}
