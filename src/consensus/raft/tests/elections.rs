//! Elections.

use super::*;
use crate::quorum::ProcessSet;
use crate::step::{Change, Input, react, start};

#[test]
fn a_single_server_elects_itself() {
    let mut one = Servers::new(1);
    one.timeout(0, Timer::Election);
    assert!(leads(&one, 0, 1, &[]));
    assert!(one.in_flight.is_empty());
    assert_eq!(one.state(0).commit, 1);
}

#[test]
fn timers_use_the_configured_durations() {
    let [one, three, five] = [1, 3, 5].map(Duration::from_secs);
    let alone = Configuration::new(ProcessSet::all(1)).expect("there is a voter");
    let server = Raft::new(alone, Journal::default()).election_timeout(three..five).heartbeat_interval(one);
    let (state, effects) = start(&server, Id::from(0), 1, &None).expect("servers keep to the contract");
    assert_eq!(effects.changes, [Change::SetTimer(Timer::Election, three..five)]);
    let timeout = Input::Timeout(Timer::Election);
    let (_, effects) = react(&server, Id::from(0), 1, &state, timeout).expect("servers keep to the contract");
    assert!(effects.changes.contains(&Change::SetTimer(Timer::Heartbeat, one..one)));
}

/// Rudder, figure 2.11: of three servers, the first to time out leads the first term.
#[test]
fn the_first_server_to_time_out_becomes_leader() {
    let three = Servers::new(3).led();
    assert!(leads(&three, 0, 1, &[1, 2]));
    assert_eq!(three.timers[0], [Timer::Heartbeat].into());
    assert_eq!(three.timers[1], [Timer::Election].into());
}

/// Rudder, figure 2.12: two of four servers campaign at once, and each gets two of the three votes that it needs. The
/// next server to time out is then elected by all.
#[test]
fn the_next_timeout_resolves_a_split_vote() {
    let [a, b, c, d] = [0, 1, 2, 3];
    let mut four = Servers::new(4);
    for candidate in [a, c] {
        four.timeout(candidate, Timer::Election);
    }
    // There is no leader, so the voters grant pre-votes to both.
    for (candidate, voter) in [(a, b), (a, d), (c, b), (c, d)] {
        four.round_trip(candidate, voter);
    }
    assert!([a, c].iter().all(|candidate| matches!(four.state(*candidate).role, Role::Candidate { .. })));
    for (candidate, voter) in [(a, b), (c, d), (a, d), (c, b), (a, c), (c, a)] {
        four.deliver(candidate, voter);
    }
    four.deliver_all();
    assert!((0..4).all(|server| four.state(server).term() == 1 && !four.state(server).is_leader()));
    four.elect(d, &[a, b, c]);
    assert!(leads(&four, d, 2, &[a, b, c]));
}

/// Exercise 18 (c) of the slides: with these logs, a can win no vote, b can win a's, and c can win all.
#[test]
fn only_a_candidate_with_an_up_to_date_log_is_granted_pre_votes() {
    let logs = [crashed_log(3, &[1, 1]), crashed_log(3, &[1, 2, 2, 2]), crashed_log(3, &[1, 2, 3])];
    for (candidate, would) in [(0, vec![]), (1, vec![0]), (2, vec![0, 1])] {
        let mut three = Servers::of(3, |server| server, &logs);
        three.timeout(candidate, Timer::Election);
        let others = (0..3).filter(|other| *other != candidate);
        let granting = others.filter(|other| {
            three.deliver(candidate, *other);
            three.deliver(*other, candidate).contains(&Body::PreVoteGranted)
        });
        assert_eq!(granting.collect::<Vec<_>>(), would);
    }
}

#[test]
fn a_vote_survives_a_crash() {
    let mut three = Servers::new(3);
    for candidate in [0, 1] {
        three.timeout(candidate, Timer::Election);
        three.round_trip(candidate, 2);
    }
    assert!(three.deliver(0, 2).iter().any(|body| matches!(body, Body::RequestVote { .. })));
    three.restart(2);
    assert!(three.deliver(1, 2).iter().any(|body| matches!(body, Body::RequestVote { .. })));
    assert!(three.deliver(2, 1).is_empty());
    assert!(three.deliver(2, 0).contains(&Body::VoteGranted));
    assert!(leads(&three, 0, 1, &[]));
}

/// A partitioned server repeats its pre-vote without entering a new term, so it causes no disruption when it rejoins.
#[test]
fn a_partitioned_server_does_not_depose_the_leader() {
    let mut three = Servers::new(3).led();
    for _ in 0..3 {
        three.timeout(2, Timer::Election);
    }
    three.deliver_all();
    assert!(matches!(three.state(2).role, Role::PreCandidate { .. }));
    assert!(leads(&three, 0, 1, &[1]));
    three.heartbeat(0);
    assert!(leads(&three, 0, 1, &[1, 2]));
}

/// The first message of the next term deposes a partitioned leader, which then runs only a follower's timers.
#[test]
fn a_leader_of_an_earlier_term_steps_down() {
    let mut three = Servers::new(3).led();
    three.elect(1, &[2]);
    three.lose_all();
    assert!(three.state(0).is_leader());
    three.heartbeat(1);
    assert!(leads(&three, 1, 2, &[0, 2]));
    assert_eq!(three.timers[0], [Timer::Election].into());
}

#[test]
fn a_candidate_that_hears_from_a_leader_follows_it() {
    let mut three = Servers::new(3);
    for candidate in [0, 1] {
        three.timeout(candidate, Timer::Election);
        three.round_trip(candidate, 2);
    }
    three.round_trip(0, 2);
    assert!(matches!(three.state(1).role, Role::Candidate { .. }));
    three.deliver_all();
    assert!(leads(&three, 0, 1, &[1, 2]));
    assert_eq!(three.state(1).role, Role::Follower);
}

/// The other candidate has a shorter log, so it gets no vote and does not reset this server's election timer.
#[test]
fn a_candidate_that_sees_a_higher_term_becomes_a_follower() {
    let mut three = Servers::of(3, |server| server, &[crashed_log(1, &[1]), None, None]);
    three.timeout(0, Timer::Election);
    three.deliver(0, 1);
    let asked = three.armed.len();
    three.deliver(1, 0);
    assert!(matches!(three.state(0).role, Role::Candidate { .. }));
    assert_eq!(three.armed[asked..], [(0, Timer::Election)], "an election has a time-out of its own");
    three.receive(2, 0, Message { term: 5, body: Body::RequestVote { last: Position::default() } });
    assert_eq!((three.state(0).term(), &three.state(0).role), (5, &Role::Follower));
    assert_eq!(three.armed.len(), asked + 1);
}

#[test]
fn granting_a_vote_ends_a_pre_candidacy_and_resets_the_election_timer() {
    let mut three = Servers::new(3);
    let last = Position::default();
    three.receive(1, 2, Message { term: 1, body: Body::PreVote { last } });
    three.timeout(2, Timer::Election);
    assert!(matches!(three.state(2).role, Role::PreCandidate { .. }));
    let asked = three.armed.len();
    three.receive(0, 2, Message { term: 1, body: Body::RequestVote { last } });
    assert_eq!((three.state(2).durable.ballot.vote, &three.state(2).role), (Some(Id::from(0)), &Role::Follower));
    assert_eq!(three.armed[asked..], [(2, Timer::Election)]);
}

/// The new leader now serves the proposals and reads that it had forwarded.
#[test]
fn a_new_leader_cancels_its_retransmission_timers() {
    let mut three = Servers::new(3).led();
    three.propose(2, 1, 10);
    three.read(2, 2);
    three.lose_all();
    three.give_up(1);
    three.timeout(2, Timer::Election);
    while !three.state(2).is_leader() {
        three.round_trip(2, 1);
    }
    assert_eq!(three.timers[2], [Timer::Heartbeat].into());
}

/// A term has only one leader, so a sender that acts as a second one cannot be a server of this cluster.
#[test]
fn a_leader_ignores_another_leader_of_its_own_term() {
    let mut three = Servers::new(3).led();
    let leader = three.state(0).clone();
    let nothing = Body::AppendEntries { previous: Position::default(), entries: Run::default(), commit: 0 };
    let part = snapshots::part(1, &snapshots::snapshot_of(1, 9, &[1]), 0);
    for body in [nothing, part.body, Body::Confirm { round: 1 }, Body::TimeoutNow] {
        three.receive(2, 0, Message { term: 1, body });
        assert_eq!(three.state(0), &leader);
    }
}

#[test]
fn a_heartbeat_restarts_the_election_timer() {
    let mut three = Servers::new(3).led();
    three.armed.clear();
    three.heartbeat(0);
    assert!(three.armed.contains(&(1, Timer::Election)));
}

#[test]
fn a_voter_clears_its_leader_and_resets_its_election_timer_only_once() {
    let mut three = Servers::new(3).led();
    three.armed.clear();
    for _ in 0..2 {
        three.receive(2, 1, Message { term: 2, body: Body::RequestVote { last: Position { term: 1, index: 1 } } });
    }
    assert_eq!(three.state(1).leader, None);
    assert_eq!(three.armed, [(1, Timer::Election)]);
    assert_eq!(three.deliver(1, 2), [Body::VoteGranted, Body::VoteGranted]);
}
