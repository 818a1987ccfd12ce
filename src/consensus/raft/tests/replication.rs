//! Replication and commitment.

use super::*;
use crate::quorum::ProcessSet;

fn entries_sent(cluster: &Servers, to: usize) -> Vec<usize> {
    let entries = |(_, receiver, message): &(usize, usize, MessageOf<Journal>)| match &message.body {
        Body::AppendEntries { entries, .. } if *receiver == to => Some(entries.len()),
        _ => None,
    };
    cluster.in_flight.iter().filter_map(entries).collect()
}

/// Exercise 18 (d) of the slides: b is elected in term 4, and repairs c's log. The slides back up one entry at a time;
/// here the follower's conflict hints guide the leader.
#[test]
fn the_leader_repairs_a_divergent_follower_log() {
    let logs = [crashed_log(3, &[1, 1]), crashed_log(3, &[1, 2, 2, 2]), crashed_log(3, &[1, 2, 3])];
    let mut three = Servers::of(3, |server| server, &logs);
    three.timeout(1, Timer::Election);
    three.deliver_among(&[0, 1]);
    assert!(leads(&three, 1, 4, &[0]));
    // The leader has so far sent c a pre-vote request, a vote request, and its no-op entry.
    let sent = three.deliver(1, 2);
    let Some(Body::AppendEntries { previous, entries, .. }) = sent.last() else { panic!("{sent:?}") };
    assert_eq!((*previous, entries.len()), (Position { term: 2, index: 4 }, 1));
    let answers = three.deliver(2, 1);
    assert_eq!(answers.last(), Some(&Body::Rejected { previous: 4, conflict: log::Conflict::Missing { last: 3 } }));
    let answers = [three.deliver(1, 2), three.deliver(2, 1)];
    let conflict = log::Conflict::Other { term: 3, first: 3 };
    assert_eq!(answers[1].last(), Some(&Body::Rejected { previous: 3, conflict }));
    three.deliver_all();
    assert_eq!(log_of(&three, 2), [1, 2, 2, 2, 4]);
    assert_eq!(log_of(&three, 0), [1, 2, 2, 2, 4]);
}

/// Figure 8 of the paper: an entry of an earlier term can be overwritten even if a majority has it, so it is committed
/// only together with an entry of the leader's own term.
#[test]
fn an_entry_of_an_earlier_term_is_not_committed_by_counting() {
    let [s1, s2, s3, s4, s5] = [0, 1, 2, 3, 4];
    // (b): s1 led term 2 and replicated to s2; s5 led term 3 and replicated to no server.
    let logs = [
        crashed_log(3, &[1, 2]),
        crashed_log(2, &[1, 2]),
        crashed_log(2, &[1]),
        crashed_log(3, &[1]),
        crashed_log(3, &[1, 3]),
    ];
    // One entry at a time, so that the entry of term 2 can reach s3 before that of term 4 does.
    let mut five = Servers::of(5, |server| server.max_message_entries(1), &logs);
    // (c): s1 leads term 4.
    five.timeout(s1, Timer::Election);
    for voter in [s2, s3] {
        five.round_trip(s1, voter);
    }
    for voter in [s2, s3] {
        five.round_trip(s1, voter);
    }
    assert!(leads(&five, s1, 4, &[]));
    // s3 lacks the entry before that of term 4, so it is next sent the entry of term 2.
    five.round_trip(s1, s3);
    five.round_trip(s1, s3);
    assert_eq!(log_of(&five, s3), [1, 2]);
    five.lose_all();
    // Entry 2 is now on s1, s2 and s3. The leader has the acknowledgement of s3, and receives that of s2.
    let Role::Leader { followers, .. } = &five.state(s1).role else { panic!("it leads") };
    assert_eq!(followers.get(&Id::from(s3)).map(|progress| progress.matched), Some(2));
    five.receive(s2, s1, Message { term: 4, body: Body::Appended { matched: 2 } });
    assert_eq!(five.state(s1).commit, 0);
    // (d): s1 crashes. s5 learns of term 4 from the pre-vote request of s3, and overwrites the entry everywhere.
    five.crash(s1);
    five.timeout(s3, Timer::Election);
    five.deliver(s3, s5);
    five.lose_all();
    five.give_up(s2);
    five.timeout(s5, Timer::Election);
    five.deliver_among(&[s2, s3, s4, s5]);
    assert!(leads(&five, s5, 5, &[s2, s3, s4]));
    assert_eq!(log_of(&five, s2), [1, 3, 5]);
}

/// Figure 8 (e): once a majority has an entry of the leader's own term, all earlier entries are committed too.
#[test]
fn an_entry_of_the_current_term_commits_earlier_entries() {
    let logs = [crashed_log(2, &[1, 2]), crashed_log(2, &[1]), crashed_log(2, &[1])];
    let mut three = Servers::of(3, |server| server, &logs);
    three.elect(0, &[1]);
    assert_eq!(three.state(0).commit, 3);
    assert_eq!(three.state(0).machine, Journal(vec![1, 2]));
    three.heartbeat(0);
    assert!((0..3).all(|server| three.state(server).machine == Journal(vec![1, 2])));
}

#[test]
fn a_delayed_append_does_not_truncate_the_log() {
    let mut three = Servers::new(3).led();
    three.propose(0, 1, 7);
    let late = three.in_flight.iter().find(|(_, to, _)| *to == 1).cloned().expect("the entry is on the way");
    three.deliver_all();
    three.replicate(0, 2, 8);
    three.receive(0, 1, late.2);
    assert_eq!(log_of(&three, 1).len(), 3);
}

#[test]
fn a_recovered_server_catches_up() {
    let mut three = Servers::new(3).led();
    three.crash(2);
    for number in 1..=20 {
        three.replicate(0, number, number as u8);
    }
    three.recover(2);
    three.heartbeat(0);
    three.heartbeat(0);
    assert_eq!(three.state(2).machine, three.state(0).machine);
    assert_eq!(three.state(2).machine.0.len(), 20);
}

/// Entries that arrive while the window is full are batched afterwards, up to `max_message_entries` per message.
#[test]
fn messages_in_flight_and_entries_per_message_are_bounded() {
    let mut two = Servers::of(2, |server| server.max_inflight_messages(2).max_message_entries(3), &[None, None]).led();
    for number in 1..=9 {
        two.propose(0, number, number as u8);
    }
    assert_eq!(entries_sent(&two, 1), [1, 1]);
    two.round_trip(0, 1);
    assert_eq!(entries_sent(&two, 1), [3, 3]);
    two.deliver_all();
    assert_eq!(two.state(0).machine.0, Vec::from_iter(1..=9));
}

#[test]
fn lost_entries_are_retransmitted() {
    let mut two = Servers::new(2).led();
    two.propose(0, 1, 7);
    two.lose_all();
    two.heartbeat(0);
    assert_eq!(two.state(0).machine, Journal(vec![7]));
}

#[test]
#[should_panic(expected = "entry 1 is committed, and the leader of 3 has another")]
fn overwriting_a_committed_entry_panics() {
    let mut three = Servers::new(3).led();
    three.heartbeat(0);
    assert_eq!(three.state(1).commit, 1);
    let entries = [Entry { term: 3, payload: Payload::Nothing }].into();
    let forged = Body::AppendEntries { previous: Position::default(), entries, commit: 0 };
    three.receive(2, 1, Message { term: 3, body: forged });
}

/// A new leader does not know the match indices of its followers yet.
#[test]
fn the_commit_index_never_decreases() {
    let log = &crashed_log(1, &[1, 1, 1]).expect("it is there").log;
    let three = Configuration::new(ProcessSet::all(3)).expect("there are voters");
    assert_eq!([1, 2, 3].map(|reached| committed(three, log, 1, 2, |_| reached)), [2, 2, 3]);
}

#[test]
fn entries_carry_the_commit_index_after_a_snapshot() {
    let mut three = Servers::of(3, |server| server.snapshots(2, 0), &[None, None, None]).led();
    three.replicate(0, 1, 10);
    three.replicate(0, 2, 20);
    assert_eq!(three.state(1).machine, Journal(vec![10]));
}

#[test]
#[should_panic = "max_forwarded_proposals must be at least 1"]
fn a_limit_of_zero_forwarded_proposals_is_refused() {
    _ = Raft::new(Configuration::new(ProcessSet::all(3)).unwrap(), Journal::default()).max_forwarded_proposals(0);
}
