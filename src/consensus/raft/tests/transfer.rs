//! Leadership is handed over.

use super::*;
use crate::quorum::ProcessSet;

fn transfer(cluster: &mut Servers, server: usize, number: u64, to: usize) {
    cluster.request(server, Request::Transfer { number, to: Id::from(to) });
}

/// Though all others hear of the leader, and would not say that they would vote for anybody.
#[test]
fn another_leads_at_once() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.deliver_all();
    assert_eq!(three.told, [(0, Indication::Transferred { number: 1 })]);
    assert!(leads(&three, 2, 2, &[0, 1]));
    assert!(three.state(0).handover.is_none());
}

/// It has all that the leader has before it stands; and what is proposed meanwhile waits for it.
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
fn a_word_that_is_lost_comes_again() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.lose_all();
    three.heartbeat(0);
    assert!(leads(&three, 2, 2, &[0, 1]));
}

/// The other is down: after an election time-out the leader goes on, with what has waited.
#[test]
fn a_leader_goes_on_if_it_is_in_vain() {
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
fn another_than_the_one_that_was_to_may_lead() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.lose_all();
    three.elect(1, &[2]);
    three.deliver_all();
    assert_eq!(three.told, [(0, refused(1, Refusal::InVain))]);
}

#[test]
fn it_is_asked_of_the_leader_and_for_a_voter() {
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

/// A word of an earlier term is void: who has stood once does not stand again for it.
#[test]
fn who_was_told_twice_stands_once() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    let word = three.in_flight.iter().find(|(_, to, _)| *to == 2).cloned().expect("it is told");
    three.deliver_all();
    three.receive(0, 2, word.2);
    assert!(leads(&three, 2, 2, &[0, 1]));
}

/// A leader that is removed hands over.
#[test]
fn after_the_removal_of_the_leader_another_leads_at_once() {
    let mut three = Servers::new(3).led();
    let voters = [1, 2].map(Id::from).into_iter().collect::<ProcessSet>();
    let configuration = Configuration::new(voters).expect("there are voters");
    three.request(0, Request::Reconfigure { number: 1, configuration });
    three.deliver_all();
    assert_eq!((1..3).filter(|server| three.state(*server).is_leader()).count(), 1);
    assert!(!three.state(0).is_leader());
}

/// It was a voter when it was told to stand, and the leader has gone on.
#[test]
fn who_only_learns_now_does_not_stand_though_it_was_told_to() {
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
fn nobody_else_is_told_to_stand() {
    let mut three = Servers::new(3).led();
    three.crash(2);
    transfer(&mut three, 0, 1, 2);
    three.heartbeat(0);
    assert!(leads(&three, 0, 1, &[1]));
}

/// The leader of before is no leader any more for who stands in its place.
#[test]
fn who_is_told_to_stand_trusts_no_leader() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.deliver(0, 2);
    assert!(matches!(three.state(2).role, Role::Candidate { .. }));
    assert_eq!(three.state(2).leader, None);
}

/// It has stepped down meanwhile, and the other has not heard that it was to lead.
#[test]
fn a_transfer_is_over_also_when_the_same_server_leads_again() {
    let mut three = Servers::new(3).led();
    transfer(&mut three, 0, 1, 2);
    three.lose_all();
    three.receive(1, 0, Message { term: 2, body: Body::PreVote { last: Position::default() } });
    assert!(!three.state(0).is_leader() && three.told.is_empty());
    three.elect(0, &[1, 2]);
    assert_eq!(three.told, [(0, refused(1, Refusal::InVain))]);
}

/// The first of those that have the whole log only learns.
#[test]
fn a_leader_that_is_removed_hands_over_to_a_voter() {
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
