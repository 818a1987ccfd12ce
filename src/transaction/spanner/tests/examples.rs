//! The worked examples of Rudder, *Distributed Systems* (BU CS351, 2025), §2.13, and other single runs.

use super::*;

/// Example 13.1 (a). The source waits for a later write; here the lease makes the time safe.
#[test]
fn a_read_at_25_sees_the_writes_at_20() {
    let mut database = Database::new();
    database.write_at(10, &[(X, "x1"), (Y, "y1")]);
    database.write_at(20, &[(X, "x2"), (Y, "y2")]);
    assert_eq!(database.read_at(25, &[X, Y]), snapshot(25, &[(X, "x2"), (Y, "y2")]));
    assert_eq!(database.read_at(19, &[X, Y]), snapshot(19, &[(X, "x1"), (Y, "y1")]));
    assert_eq!(database.read_at(9, &[X, Y]), snapshot(9, &[(X, ""), (Y, "")]));
}

#[test]
fn a_read_beyond_the_lease_waits_for_the_safe_time() {
    let mut database = Database::new();
    database.write_at(20, &[(X, "x2")]);
    assert_eq!(database.read_at(1_025, &[X]), []);
    assert_eq!(database.tick(30), snapshot(1_025, &[(X, "x2")]));
}

/// Example 13.1 (b).
#[test]
fn a_commit_at_100_to_105_gets_105_and_is_reported_after_it() {
    let mut database = Database::new();
    database.begin(1, reading(100, 105), &[(X, "x")]);
    assert_eq!(database.call(Request::Commit(1)), [Indication::WakeAfter(ms(105))]);
    assert_eq!(database.call(Request::Time(reading(105, 110))), [Indication::WakeAfter(ms(105))]);
    assert_eq!(database.call(Request::Time(reading(200, 100))), [Indication::WakeAfter(ms(105))]);
    assert_eq!(database.call(Request::Time(reading(106, 111))), [Indication::Committed(1, ms(105))]);
    let read = Request::ReadOnly { number: 126, now: reading(108, 126), keys: [X].into(), at: None, replica: None };
    assert_eq!(database.call(read), snapshot(126, &[(X, "x")]));
}

/// Figure 2.68.
#[test]
fn a_commit_on_two_shards_prepares_votes_and_decides() {
    let mut database = Database::new();
    database.begin(1, reading(9, 10), &[(X, "x"), (Y, "y")]);
    database.submit(Request::Commit(1));
    let mut trace = Vec::new();
    while let Some((from, to, Either::First(message))) = database.0.in_flight.front() {
        trace.push(format!("{from}>{to} {}", format!("{message:?}").split('(').next().unwrap()));
        database.0.deliver(0);
    }
    assert_eq!(trace, ["2>0 Prepare", "2>1 Prepare", "0>1 Vote", "1>0 Decision", "1>2 Decision", "0>1 Ack"]);
}

#[test]
fn a_snapshot_waits_only_for_a_prepared_write_to_its_keys_up_to_its_timestamp() {
    let mut database = Database::new();
    database.begin(1, reading(20, 20), &[(X, "x"), (Y, "y")]);
    database.submit(Request::Commit(1));
    database.0.settle_but(|from, to| (from, to) == (0, 1));
    assert_eq!(database.read_at(19, &[X]), snapshot(19, &[(X, "")]));
    assert_eq!(database.read_at(21, &[X + 1]), snapshot(21, &[(X + 1, "")]));
    assert_eq!(database.read_at(20, &[X]), []);
    let [read] = snapshot(20, &[(X, "x")]);
    assert_eq!(database.tick(1), [Indication::Committed(1, ms(20)), read]);
}

#[test]
fn a_transaction_reads_its_own_writes_and_an_empty_one_commits() {
    let mut database = Database::new();
    database.write_at(10, &[(Y, "old")]);
    database.begin(1, reading(20, 20), &[(X, "new"), (Y, "")]);
    assert_eq!(database.call(Request::Read(1, X)), [Indication::Value(1, Some("new".into()))]);
    assert_eq!(database.call(Request::Read(1, Y)), [Indication::Value(1, None)]);
    assert_eq!(database.call(Request::Abort(1)), []);
    database.write_at(30, &[]);
    assert_eq!(database.read_at(40, &[]), snapshot(40, &[]));
    assert!(database.is_idle());
}

#[test]
fn a_wounded_transaction_fails_at_its_next_operation_and_its_retry_keeps_its_age() {
    let mut database = Database::new();
    database.begin(1, reading(10, 10), &[]);
    database.call(Request::Read(1, X));
    database.call(Request::Read(1, Y));
    database.call(Request::Begin { number: 2, now: reading(30, 30), first_begun: Some(ms(5)) });
    database.call(Request::Write(2, X, None));
    assert_eq!(database.call(Request::Commit(2)), [Indication::WakeAfter(ms(30))]);
    assert!(database.shard(1).is_idle(), "the client has released its other lock");
    assert_eq!(database.call(Request::Commit(1)), failed(1, Error::Conflict));
    assert_eq!(database.call(Request::Commit(1)), failed(1, Error::NotOpen));
}

#[test]
fn an_abort_ends_a_waiting_read_but_not_a_commit() {
    let mut database = Database::new();
    database.begin(1, reading(10, 10), &[]);
    database.call(Request::Read(1, X));
    database.begin(2, reading(20, 20), &[(X, "x")]);
    assert_eq!(database.call(Request::Commit(2)), []);
    database.begin(3, reading(30, 30), &[]);
    assert_eq!(database.call(Request::Read(3, X)), [], "a reader does not overtake an older writer");
    assert_eq!(database.call(Request::Abort(3)), failed(3, Error::NotOpen));
    assert_eq!(database.call(Request::Abort(2)), []);
    assert_eq!(database.call(Request::Abort(1)), [Indication::Committed(2, ms(20))]);
    assert!(database.is_idle());
}
