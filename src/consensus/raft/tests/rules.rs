//! Single-step tests of the rules in the sources that no other test shows in isolation.

use super::*;

/// Returns three servers. The last has a log with entries of `terms`, and is in the last of those terms.
fn with_log(terms: &[u64]) -> Servers {
    Servers::of(3, |server| server, &[None, None, crashed_log(terms.last().copied().unwrap_or(0), terms)])
}

fn entries(terms: &[u64]) -> Vec<Entry<Payload<u8>>> {
    terms.iter().map(|term| Entry { term: *term, payload: Payload::Nothing }).collect()
}

/// Returns an `AppendEntries` message from the leader of `term`.
fn append(term: u64, previous: (u64, u64), terms: &[u64], commit: u64) -> MessageOf<Journal> {
    let previous = Position { term: previous.0, index: previous.1 };
    Message { term, body: Body::AppendEntries { previous, entries: entries(terms).into(), commit } }
}

#[test]
fn a_server_starts_as_a_follower_in_term_zero() {
    let three = Servers::new(3);
    let state = three.state(0);
    assert_eq!((state.term(), state.durable.ballot.vote, state.durable.log.len(), state.commit), (0, None, 0, 0));
    assert_eq!((&state.role, state.leader), (&Role::Follower, None));
    assert_eq!(three.timers[0], [Timer::Election].into());
}

#[test]
fn a_restarted_server_is_a_follower_with_its_durable_state() {
    let mut three = Servers::new(3).led();
    three.propose(0, 1, 10);
    let durable = three.state(0).durable.clone();
    three.restart(0);
    let state = three.state(0);
    assert_eq!((&state.role, state.leader, state.commit), (&Role::Follower, None, 0));
    assert_eq!((state.durable.ballot, &state.durable.log), (durable.ballot, &durable.log));
}

/// The server first runs a pre-vote. It then votes for itself, and sends its last log position to the others.
#[test]
fn a_candidate_enters_a_new_term_and_requests_all_votes() {
    let mut three = with_log(&[1, 2]);
    three.timeout(2, Timer::Election);
    three.round_trip(2, 1);
    assert_eq!(three.state(2).durable.ballot, Ballot { term: 3, vote: Some(Id::from(2)) });
    let last = Position { term: 2, index: 2 };
    for other in [0, 1] {
        assert!(three.deliver(2, other).contains(&Body::RequestVote { last }));
    }
    assert!(three.timers[2].contains(&Timer::Election), "in case that nobody wins");
}

#[test]
fn a_candidate_of_an_earlier_term_gets_no_vote() {
    let mut three = with_log(&[1, 2]);
    let before = three.state(2).clone();
    let last = Position { term: 9, index: 9 };
    three.receive(0, 2, Message { term: 1, body: Body::RequestVote { last } });
    assert_eq!(three.state(2), &before);
    assert!(three.in_flight.is_empty());
}

/// The leader initializes each next index to the end of its own log, and each match index to 0.
#[test]
fn a_new_leader_initializes_match_and_next_indices() {
    let mut three = with_log(&[1, 2]);
    three.timeout(2, Timer::Election);
    for _ in 0..2 {
        three.round_trip(2, 1);
    }
    let Role::Leader { followers, .. } = &three.state(2).role else { panic!("it was not elected") };
    assert!(followers.values().all(|progress| (progress.matched, progress.next) == (0, 3)));
}

#[test]
fn entries_from_an_earlier_term_are_ignored() {
    let mut three = with_log(&[1, 2]);
    let before = three.state(2).clone();
    three.receive(0, 2, append(1, (1, 1), &[1], 2));
    assert_eq!(three.state(2), &before);
    assert!(three.in_flight.is_empty());
}

#[test]
fn a_conflicting_entry_is_removed_with_all_that_follow_it() {
    let mut three = with_log(&[1, 1, 1, 1]);
    three.receive(0, 2, append(2, (1, 1), &[2], 0));
    assert_eq!(log_of(&three, 2), [1, 2]);
    assert_eq!(three.deliver(2, 0), [Body::Appended { matched: 2 }]);
}

#[test]
fn existing_entries_are_not_appended_again() {
    let mut three = with_log(&[1, 1]);
    for _ in 0..2 {
        three.receive(0, 2, append(1, (0, 0), &[1, 1, 1], 0));
        assert_eq!(log_of(&three, 2), [1, 1, 1]);
    }
}

/// The follower's entries after those in the message may differ from the leader's.
#[test]
fn a_follower_commits_no_further_than_it_was_sent() {
    let mut three = with_log(&[1, 1, 1]);
    three.receive(0, 2, append(2, (0, 0), &[1], 3));
    assert_eq!((three.state(2).commit, log_of(&three, 2)), (1, vec![1, 1, 1]));
    three.receive(0, 2, append(2, (1, 1), &[2, 2], 2));
    assert_eq!((three.state(2).commit, log_of(&three, 2)), (2, vec![1, 2, 2]));
}

/// The heartbeat carries the follower's last known log position, and the commit index.
#[test]
fn a_heartbeat_to_an_up_to_date_follower_has_no_entries() {
    let mut three = Servers::new(3).led();
    three.timeout(0, Timer::Heartbeat);
    for follower in [1, 2] {
        let previous = Position { term: 1, index: 1 };
        let sign = Body::AppendEntries { previous, entries: [].into(), commit: 1 };
        assert_eq!(three.deliver(0, follower), [sign]);
    }
}
