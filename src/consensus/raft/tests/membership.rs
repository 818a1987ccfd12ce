//! Membership changes.

use super::*;
use crate::quorum::ProcessSet;

fn ids(ids: &[usize]) -> ProcessSet {
    ids.iter().map(|id| Id::from(*id)).collect()
}

pub fn voters(voters: &[usize]) -> Configuration {
    Configuration::new(ids(voters)).expect("there are voters")
}

pub fn learning(voters: &[usize], learners: &[usize]) -> Configuration {
    Configuration::with_learners(ids(voters), ids(learners)).expect("no voter learns")
}

/// Returns `servers` servers, of which `first` are the initial voters and `first[0]` is the leader.
pub fn led(servers: usize, first: &[usize]) -> Servers {
    let mut cluster =
        Servers::with(servers, Raft::new(voters(first), Journal::default()).snapshots(9, 0), &vec![None; servers]);
    cluster.elect(first[0], &first[1..]);
    cluster
}

/// Three voters, led by server 0, which has added server 3 as a learner.
fn with_a_learner() -> Servers {
    let mut four = led(4, &[0, 1, 2]);
    ask(&mut four, 0, 1, learning(&[0, 1, 2], &[3]));
    four.deliver_all();
    four
}

pub fn ask(cluster: &mut Servers, server: usize, number: u64, configuration: Configuration) {
    cluster.request(server, Request::Reconfigure { number, configuration });
}

fn current(cluster: &Servers, server: usize) -> Configuration {
    cluster.state(server).configurations.current()
}

pub fn done(number: u64) -> Indication<usize> {
    Indication::Reconfigured { number }
}

#[test]
fn a_single_server_cluster_grows_to_three() {
    let mut three = led(3, &[0]);
    three.propose(0, 1, 10);
    ask(&mut three, 0, 2, voters(&[0, 1, 2]));
    assert_eq!(three.state(0).durable.log.last().index, 2, "the others are empty: not before they have caught up");
    three.deliver_all();
    assert_eq!(three.told[1..], [(0, done(2))]);
    three.heartbeat(0);
    for server in 0..3 {
        assert_eq!(current(&three, server), voters(&[0, 1, 2]));
        assert_eq!(three.state(server).machine, Journal(vec![10]));
    }
    three.crash(0);
    three.elect(2, &[1]);
}

#[test]
fn one_of_three_is_replaced() {
    let mut four = led(4, &[0, 1, 2]);
    four.crash(2);
    ask(&mut four, 0, 1, voters(&[0, 1, 3]));
    four.deliver_all();
    assert_eq!(four.told, [(0, done(1))]);
    four.timeout(0, Timer::Heartbeat);
    assert!(four.in_flight.iter().all(|(_, to, _)| *to != 2), "who is removed hears nothing any more");
    four.crash(1);
    four.replicate(0, 2, 10);
    assert_eq!(four.told[1], (0, Indication::Applied { number: 2, index: 4, output: 1 }));
}

/// Step 4: the leader keeps leading, without counting itself, until its removal is committed.
#[test]
fn a_removed_leader_steps_down_once_its_removal_is_committed() {
    let mut three = led(3, &[0, 1, 2]);
    ask(&mut three, 0, 1, voters(&[1, 2]));
    for other in [1, 2] {
        three.round_trip(0, other);
    }
    assert_eq!(current(&three, 0), voters(&[1, 2]), "in force at once");
    three.deliver_among(&[0, 1]);
    assert!(three.state(0).is_leader());
    assert!(three.told.is_empty(), "one of the two has it, and the leader does not count");
    three.deliver_all();
    assert_eq!(three.told, [(0, done(1))]);
    assert!(!three.state(0).is_leader());
    assert_eq!(three.timers[0], [Timer::Election].into());
    for server in [1, 2] {
        assert!(three.state(server).commit >= 3, "it has told them before");
    }
    three.timeout(0, Timer::Election);
    assert!(three.in_flight.is_empty(), "who is no voter does not stand");
}

/// The leader crashes before any other server has the configuration that removes it. The others may need its vote, and
/// its log is longer than theirs, so it must lead once more.
#[test]
fn a_removed_leader_is_reelected_if_no_other_server_can_win() {
    let cases: [(&[usize], &[usize], &[usize]); 4] =
        [(&[0], &[1], &[]), (&[0, 1], &[1], &[]), (&[0, 1], &[1, 2], &[]), (&[0, 1, 2], &[1, 2, 3], &[1])];
    for (first, next, down) in cases {
        let mut four = led(4, first);
        down.iter().for_each(|server| four.crash(*server));
        ask(&mut four, 0, 1, voters(next));
        let mut others = (1..4).cycle();
        while current(&four, 0) != voters(next) {
            let other = others.next().expect("they never end");
            four.round_trip(0, other);
        }
        four.crash(0);
        four.lose_all();
        four.recover(0);
        let up: Vec<usize> = next.iter().filter(|server| !down.contains(server)).copied().collect();
        for server in up.iter().chain(&up) {
            four.timeout(*server, Timer::Election);
            four.deliver_all();
        }
        assert!((0..4).all(|server| down.contains(&server) || !four.state(server).is_leader()), "{next:?}");
        four.timeout(0, Timer::Election);
        assert!(!four.state(0).is_leader(), "it does not count itself");
        four.deliver_all();
        let leader = up.iter().find(|server| four.state(**server).is_leader()).expect("it has handed over");
        assert_eq!(current(&four, *leader), voters(next));
    }
}

/// Neither the old voters nor the new ones can commit on their own.
#[test]
fn a_joint_configuration_needs_both_majorities() {
    for (some, who) in [(vec![0, 1], "the old voters, and one of the new"), (vec![0, 3, 4], "the new voters")] {
        let mut five = led(5, &[0, 1, 2]);
        ask(&mut five, 0, 1, voters(&[2, 3, 4]));
        for newcomer in [3, 4] {
            five.deliver_among(&[0, newcomer]);
        }
        assert!(current(&five, 0).is_joint());
        five.deliver_among(&some);
        assert_eq!(five.state(0).commit, 1, "{who}");
        five.deliver_all();
        assert_eq!(five.told, [(0, done(1))]);
    }
}

#[test]
fn an_election_in_a_joint_configuration_needs_both_majorities() {
    let mut five = led(5, &[0, 1, 2]);
    ask(&mut five, 0, 1, voters(&[3, 4]));
    five.deliver_among(&[0, 3]);
    five.deliver_among(&[0, 4]);
    five.deliver_among(&[0, 1]);
    five.crash(0);
    five.lose_all();
    assert!(current(&five, 1).is_joint());
    five.give_up(2);
    five.timeout(1, Timer::Election);
    five.deliver_among(&[1, 2]);
    assert!(matches!(five.state(1).role, Role::PreCandidate { .. }), "old voters alone");
    five.lose_all();
    [3, 4].iter().for_each(|voter| five.give_up(*voter));
    five.timeout(1, Timer::Election);
    five.deliver_all();
    for server in [3, 4] {
        assert_eq!(current(&five, server), voters(&[3, 4]), "whoever leads next goes on");
    }
    assert!(!five.state(1).is_leader());
}

/// The former leader requested the change, and reports the result once it learns of the commit.
#[test]
fn the_requester_is_notified_when_the_next_leader_completes_the_change() {
    let mut three = Servers::of(3, Raft::check_quorum, &[None, None, None]).led();
    three.timeout(0, Timer::Election);
    ask(&mut three, 0, 1, voters(&[0, 1]));
    three.deliver(0, 1);
    three.lose_all();
    three.timeout(0, Timer::Election);
    three.elect(1, &[0]);
    three.heartbeat(1);
    assert_eq!(three.told, [(0, done(1))]);
}

/// The next leader completes the change and makes another. The requester learns of both at once.
#[test]
fn a_change_is_reported_complete_even_if_another_has_followed() {
    let mut three = led(3, &[0, 1, 2]);
    ask(&mut three, 0, 1, learning(&[1, 2], &[0]));
    three.deliver(0, 1);
    three.elect(1, &[2]);
    ask(&mut three, 1, 2, learning(&[1], &[0, 2]));
    three.deliver_among(&[1, 2]);
    assert_eq!(three.told, [(1, done(2))]);
    three.lose_all();
    three.heartbeat(1);
    assert_eq!(three.told[1..], [(0, done(1))]);
}

/// No other server has the joint configuration, so it is overwritten and the previous one takes effect again.
#[test]
fn an_unreplicated_change_is_withdrawn_after_a_leader_change() {
    let mut three = led(3, &[0, 1, 2]);
    ask(&mut three, 0, 1, voters(&[0]));
    assert!(current(&three, 0).is_joint());
    three.lose_all();
    three.elect(1, &[2]);
    three.heartbeat(1);
    assert_eq!(three.told, [(0, refused(1, Refusal::Withdrawn))]);
    assert_eq!(current(&three, 0), voters(&[0, 1, 2]));
}

#[test]
fn new_voters_catch_up_first_and_a_waiting_change_can_be_withdrawn() {
    let mut four = led(4, &[0, 1, 2]);
    four.crash(3);
    ask(&mut four, 0, 1, voters(&[0, 1, 3]));
    for _ in 0..3 {
        four.heartbeat(0);
    }
    assert_eq!(current(&four, 0), voters(&[0, 1, 2]));
    ask(&mut four, 0, 2, voters(&[0, 1, 2]));
    assert_eq!(four.told, [(0, refused(1, Refusal::Withdrawn)), (0, done(2))]);
    four.timeout(0, Timer::Heartbeat);
    assert!(four.in_flight.iter().all(|(_, to, _)| *to != 3));
}

/// The leader is deposed while the new voters are catching up.
#[test]
fn a_change_that_has_not_begun_is_withdrawn_when_its_leader_is_deposed() {
    let mut four = led(4, &[0, 1, 2]);
    ask(&mut four, 0, 1, voters(&[0, 1, 3]));
    four.lose_all();
    four.elect(1, &[2]);
    four.deliver_all();
    assert_eq!(four.told, [(0, refused(1, Refusal::Withdrawn))]);
    assert!(four.state(0).reconfiguration.is_none());
}

#[test]
fn only_the_leader_accepts_changes_and_only_one_at_a_time() {
    let mut three = led(3, &[0, 1, 2]);
    ask(&mut three, 1, 1, voters(&[0]));
    ask(&mut three, 0, 2, voters(&[0, 1]));
    ask(&mut three, 0, 3, voters(&[0]));
    let leader = Id::from(0);
    assert_eq!(three.told, [(1, refused(1, Refusal::NotLeader { leader })), (0, refused(3, Refusal::Changing))]);
    three.deliver_all();
    let joint = voters(&[0, 1]).towards(voters(&[0])).expect("neither is joint");
    ask(&mut three, 0, 4, joint);
    assert_eq!(three.told[2..], [(0, done(2)), (0, refused(4, Refusal::Changing))]);
}

/// The next leader already uses the new configuration, but it is not committed yet, so another change must wait.
#[test]
fn the_previous_leaders_change_must_complete_first() {
    let mut three = Servers::of(3, Raft::check_quorum, &[None, None, None]).led();
    ask(&mut three, 0, 1, voters(&[0, 1]));
    three.round_trip(0, 1);
    three.deliver(0, 1);
    three.lose_all();
    while three.state(0).is_leader() {
        three.timeout(0, Timer::Election);
    }
    three.timeout(1, Timer::Election);
    while !three.state(1).is_leader() {
        three.round_trip(1, 0);
    }
    assert_eq!(current(&three, 1), voters(&[0, 1]));
    ask(&mut three, 1, 2, voters(&[1]));
    assert_eq!(three.told, [(1, refused(2, Refusal::Changing))]);
    three.deliver_all();
    ask(&mut three, 1, 3, voters(&[1]));
    three.deliver_all();
    assert_eq!(three.told.last(), Some(&(1, done(3))));
}

#[test]
fn a_configuration_in_the_log_survives_a_crash() {
    let mut three = led(3, &[0, 1, 2]);
    three.propose(0, 1, 10);
    ask(&mut three, 0, 2, voters(&[0, 1]));
    let before = three.state(0).configurations.clone();
    assert!(before.current().is_joint());
    three.restart(0);
    assert_eq!(three.state(0).configurations, before);
}

/// Step 1: a new voter may lack at most one message's worth of entries.
#[test]
fn a_change_begins_when_new_voters_have_nearly_caught_up() {
    let server = Raft::new(voters(&[0, 1, 2]), Journal::default()).max_message_entries(2).max_inflight_messages(1);
    let mut four = Servers::with(4, server, &vec![None; 4]);
    four.elect(0, &[1, 2]);
    for number in 1..=9 {
        four.replicate(0, number, 0);
    }
    ask(&mut four, 0, 10, voters(&[0, 1, 3]));
    while !current(&four, 0).is_joint() {
        four.round_trip(0, 3);
    }
    // The new voter has all but the last two of ten entries.
    let Role::Leader { followers, .. } = &four.state(0).role else { panic!("it leads") };
    assert_eq!(followers.get(&Id::from(3)).map(|newcomer| newcomer.matched), Some(8));
}

/// Rudder, definition 3.13: a server that is unaware of its removal deposes no leader, and its term does not grow.
#[test]
fn a_removed_server_does_not_disrupt_the_cluster() {
    let mut three = led(3, &[0, 1, 2]);
    ask(&mut three, 0, 1, voters(&[0, 1]));
    three.deliver_among(&[0, 1]);
    three.lose_all();
    for _ in 0..3 {
        three.timeout(2, Timer::Election);
        three.deliver_all();
    }
    assert_eq!(three.state(2).term(), 1);
    assert!(leads(&three, 0, 1, &[1]));
}

#[test]
fn learners_replicate_but_neither_count_in_quorums_nor_campaign() {
    let mut four = with_a_learner();
    four.replicate(3, 5, 50);
    four.heartbeat(0);
    assert_eq!(four.told, [(0, done(1)), (3, Indication::Applied { number: 5, index: 4, output: 1 })]);
    assert_eq!(four.state(3).machine, Journal(vec![50]));
    four.crash(1);
    four.crash(2);
    four.replicate(0, 6, 60);
    assert_eq!(four.state(0).commit, 4);
    four.timeout(3, Timer::Election);
    assert!(!four.in_flight.iter().any(|(from, _, _)| *from == 3), "a learner does not stand");
}

#[test]
fn one_change_promotes_a_learner_and_demotes_a_voter() {
    let mut four = led(4, &[0, 1, 2]);
    let before = learning(&[0, 1, 2], &[3]);
    let after = learning(&[0, 1, 3], &[2]);
    for (number, configuration) in [(1, before), (2, after)] {
        ask(&mut four, 0, number, configuration);
        four.deliver_all();
    }
    assert_eq!(four.told, [(0, done(1)), (0, done(2))]);
    four.heartbeat(0);
    assert!((0..4).all(|server| current(&four, server) == after));
}

/// A server that installs a snapshot, or recovers from one, gets the configuration from it.
#[test]
fn a_snapshot_includes_the_configuration() {
    let mut four = led(4, &[0, 1, 2]);
    four.crash(2);
    ask(&mut four, 0, 1, voters(&[0, 1, 2, 3]));
    four.deliver_all();
    for number in 2..=7 {
        four.replicate(0, number, number as u8);
    }
    assert_eq!(four.state(0).durable.log.base().index, 9);
    four.recover(2);
    for _ in 0..2 {
        four.heartbeat(0);
    }
    four.restart(0);
    for server in 0..4 {
        assert_eq!(current(&four, server), voters(&[0, 1, 2, 3]));
    }
    four.elect(2, &[1, 3]);
}

/// Entries that were committed before the change survive it.
#[test]
fn all_voters_are_replaced_at_once() {
    let mut six = led(6, &[0, 1, 2]);
    six.replicate(0, 1, 10);
    ask(&mut six, 0, 2, voters(&[3, 4, 5]));
    six.deliver_all();
    assert_eq!(six.told[1..], [(0, done(2))]);
    (0..3).for_each(|server| six.crash(server));
    let leader = (3..6).find(|server| six.state(*server).is_leader()).expect("one of them was told to stand");
    assert_eq!(six.state(leader).machine, Journal(vec![10]));
}

/// Delivers a vote request of a later term to the learner only, from a candidate that then disappears.
fn heard_of_a_later_term(cluster: &mut Servers, learner: usize) {
    let last = Position::default();
    cluster.receive(1, learner, Message { term: 5, body: Body::RequestVote { last } });
    assert_eq!(cluster.state(learner).term(), 5);
}

/// A learner never requests votes, so the leader learns of the later term from its response, and steps down only once.
#[test]
fn a_learner_in_a_later_term_deposes_the_leader_once() {
    let mut four = with_a_learner();
    heard_of_a_later_term(&mut four, 3);
    four.timeout(0, Timer::Heartbeat);
    let sign = four.in_flight.iter().find(|(_, to, _)| *to == 3).cloned().expect("the learner is sent one");
    four.deliver_all();
    assert_eq!((four.state(0).is_leader(), four.state(0).term()), (false, 5));
    four.elect(0, &[1, 2]);
    four.deliver_all();
    four.receive(0, 3, sign.2);
    four.replicate(0, 2, 20);
    assert!(leads(&four, 0, 6, &[1, 2, 3]));
    assert_eq!(log_of(&four, 3), log_of(&four, 0));
}

/// The leader sends the learner only snapshot parts.
#[test]
fn a_learner_in_a_later_term_deposes_the_leader_even_if_it_needs_a_snapshot() {
    let mut four = with_a_learner();
    four.crash(3);
    for number in 2..=12 {
        four.replicate(0, number, number as u8);
    }
    four.recover(3);
    heard_of_a_later_term(&mut four, 3);
    four.timeout(0, Timer::Heartbeat);
    assert!(four.deliver(0, 3).iter().all(|body| matches!(body, Body::InstallSnapshot(_))));
    four.deliver_all();
    assert!(!four.state(0).is_leader());
}

/// A candidate of an earlier term learns of the later term from other servers.
#[test]
fn a_learner_in_a_later_term_responds_only_to_leaders() {
    let mut four = with_a_learner();
    heard_of_a_later_term(&mut four, 3);
    four.receive(1, 3, Message { term: 2, body: Body::RequestVote { last: Position::default() } });
    assert!(four.in_flight.is_empty());
}

/// The former leader learns of the change, or of one that superseded it, only from a snapshot.
#[test]
fn the_requester_learns_the_result_of_a_change_from_a_snapshot() {
    for (is_known, told) in [(true, done(1)), (false, refused(1, Refusal::Withdrawn))] {
        let mut three = led(3, &[0, 1, 2]);
        ask(&mut three, 0, 1, learning(&[1, 2], &[0]));
        if is_known {
            three.deliver(0, 1);
        }
        three.lose_all();
        three.elect(1, &[2]);
        if !is_known {
            ask(&mut three, 1, 2, learning(&[1], &[0, 2]));
        }
        for number in 3..=12 {
            three.propose(1, number, number as u8);
            three.deliver_among(&[1, 2]);
        }
        three.lose_all();
        assert!(three.state(1).durable.log.base().index > 4);
        three.heartbeat(1);
        let to_first: Vec<_> = three.told.iter().filter(|(server, _)| *server == 0).collect();
        assert_eq!(to_first, [&(0, told)]);
    }
}

/// The leader is sending snapshots to a member and a new voter. A transfer to a server that stays does not restart.
#[test]
fn a_change_cancels_snapshot_transfers_only_to_removed_servers() {
    let mut five = led(5, &[0, 1, 2]);
    five.crash(2);
    for number in 1..=8 {
        five.replicate(0, number, number as u8);
    }
    assert_eq!(five.state(0).durable.log.base().index, 9);
    five.recover(2);
    five.timeout(0, Timer::Heartbeat);
    five.round_trip(0, 2);
    let sent = |cluster: &Servers| -> Vec<(usize, u64)> {
        cluster.state(0).transfers.iter().map(|(to, transfer)| (usize::from(*to), transfer.number)).collect()
    };
    five.crash(3);
    ask(&mut five, 0, 9, voters(&[0, 1, 2, 3]));
    assert_eq!(sent(&five), [(2, 1), (3, 0)]);
    ask(&mut five, 0, 10, voters(&[0, 1, 2]));
    assert_eq!(sent(&five), [(2, 1)]);
}

#[test]
fn a_read_is_served_after_the_voters_that_have_not_confirmed_it_are_removed() {
    let mut two = led(2, &[0, 1]);
    two.read(0, 1);
    two.lose_all();
    ask(&mut two, 0, 2, voters(&[0]));
    two.deliver_all();
    assert_eq!(two.told, [(0, done(2))]);
    two.heartbeat(0);
    assert_eq!(two.told[1..], [(0, Indication::Answered { number: 1, output: 1 })]);
}
