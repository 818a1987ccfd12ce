//! Rules of the sources, one step each, that no other test shows alone.

use super::*;

/// Three servers of which the last has stored a log with entries of these terms, and is in the term of the last of
/// them.
fn with_log(terms: &[u64]) -> Servers {
    Servers::of(3, |server| server, &[None, None, crashed_log(terms.last().copied().unwrap_or(0), terms)])
}

fn entries(terms: &[u64]) -> Vec<Entry<Payload<u8>>> {
    terms.iter().map(|term| Entry { term: *term, payload: Payload::Nothing }).collect()
}

/// What the first server would say as the leader of a term.
fn append(term: u64, previous: (u64, u64), terms: &[u64], commit: u64) -> MessageOf<Journal> {
    let previous = Position { term: previous.0, index: previous.1 };
    Message { term, body: Body::AppendEntries { previous, entries: entries(terms).into(), commit } }
}

#[test]
fn a_server_begins_as_a_follower_in_no_term() {
    let three = Servers::new(3);
    let state = three.state(0);
    assert_eq!((state.term(), state.durable.ballot.vote, state.durable.log.len(), state.commit), (0, None, 0, 0));
    assert_eq!((&state.role, state.leader), (&Role::Follower, None));
    assert_eq!(three.timers[0], [Timer::Election].into());
}

#[test]
fn a_recovered_server_follows_and_knows_what_it_has_saved() {
    let mut three = Servers::new(3).led();
    three.propose(0, 1, 10);
    let durable = three.state(0).durable.clone();
    three.restart(0);
    let state = three.state(0);
    assert_eq!((&state.role, state.leader, state.commit), (&Role::Follower, None, 0));
    assert_eq!((state.durable.ballot, &state.durable.log), (durable.ballot, &durable.log));
}

/// It asks first whether it would win. Then it votes for itself, and tells the others where its log ends.
#[test]
fn who_stands_enters_a_new_term_and_asks_everyone() {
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

/// Whoever is elected takes everyone's log for its own until it hears otherwise, and counts nothing of it.
#[test]
fn a_new_leader_knows_nothing_of_the_others_logs() {
    let mut three = with_log(&[1, 2]);
    three.timeout(2, Timer::Election);
    for _ in 0..2 {
        three.round_trip(2, 1);
    }
    let Role::Leader { followers, .. } = &three.state(2).role else { panic!("it was not elected") };
    assert!(followers.values().all(|progress| (progress.matched, progress.next) == (0, 3)));
}

#[test]
fn entries_of_an_earlier_term_are_void() {
    let mut three = with_log(&[1, 2]);
    let before = three.state(2).clone();
    three.receive(0, 2, append(1, (1, 1), &[1], 2));
    assert_eq!(three.state(2), &before);
    assert!(three.in_flight.is_empty());
}

#[test]
fn an_entry_that_differs_goes_with_all_that_follow_it() {
    let mut three = with_log(&[1, 1, 1, 1]);
    three.receive(0, 2, append(2, (1, 1), &[2], 0));
    assert_eq!(log_of(&three, 2), [1, 2]);
    assert_eq!(three.deliver(2, 0), [Body::Appended { matched: 2 }]);
}

#[test]
fn entries_that_are_there_are_not_appended_again() {
    let mut three = with_log(&[1, 1]);
    for _ in 0..2 {
        three.receive(0, 2, append(1, (0, 0), &[1, 1, 1], 0));
        assert_eq!(log_of(&three, 2), [1, 1, 1]);
    }
}

/// What follows the entries of the message may not be the leader's.
#[test]
fn a_follower_commits_no_further_than_it_was_sent() {
    let mut three = with_log(&[1, 1, 1]);
    three.receive(0, 2, append(2, (0, 0), &[1], 3));
    assert_eq!((three.state(2).commit, log_of(&three, 2)), (1, vec![1, 1, 1]));
    three.receive(0, 2, append(2, (1, 1), &[2, 2], 2));
    assert_eq!((three.state(2).commit, log_of(&three, 2)), (2, vec![1, 2, 2]));
}

/// It says where the follower's log ends, as far as the leader knows, and what is committed.
#[test]
fn a_sign_of_life_has_no_entries_where_none_are_missing() {
    let mut three = Servers::new(3).led();
    three.timeout(0, Timer::Heartbeat);
    for follower in [1, 2] {
        let previous = Position { term: 1, index: 1 };
        let sign = Body::AppendEntries { previous, entries: [].into(), commit: 1 };
        assert_eq!(three.deliver(0, follower), [sign]);
    }
}
