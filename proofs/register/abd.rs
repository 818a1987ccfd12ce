//! ABD: timestamps are totally ordered and unique to a writer; responses yield the latest version and its holders; a
//! write is ordered after all completed operations; and a replica's version never decreases.
//!
//! Each law takes the function under test as a parameter, so that `abd/mutants.rs` can apply it to mutants.

use crate::choices::any_within;
use synod::register::abd::{Answers, Replica, Timestamp, Version};
use synod::stateright::actor::Id;

#[cfg(all(test, not(kani)))]
mod mutants;

const REPLICAS: usize = 3;
const NUMBERS: usize = 3;

fn any_timestamp(name: &'static str) -> Timestamp {
    Timestamp { number: any_within(name, 1..=NUMBERS) as u64, writer: Id::from(any_within("writer", 0..=REPLICAS - 1)) }
}

fn any_latest(name: &'static str) -> Option<Timestamp> {
    if kani::any() { Some(any_timestamp(name)) } else { None }
}

/// Returns a version with this timestamp. Its value is irrelevant.
fn version(timestamp: Option<Timestamp>) -> Option<Version<()>> {
    timestamp.map(|timestamp| Version { timestamp, value: () })
}

/// Timestamps satisfy trichotomy, and `less` is transitive.
fn timestamps_are_totally_ordered(less: fn(&Timestamp, &Timestamp) -> bool) {
    let (a, b, c) = (any_timestamp("first"), any_timestamp("second"), any_timestamp("third"));
    let equal = a.number == b.number && a.writer == b.writer;
    let holding = [less(&a, &b), equal, less(&b, &a)].iter().filter(|holds| **holds).count();
    assert_eq!(holding, 1, "two timestamps are not ordered, or both ways");
    assert!(!(less(&a, &b) && less(&b, &c)) || less(&a, &c), "the order of timestamps is not transitive");
    kani::cover!(less(&a, &b) && less(&b, &c) && a.number == b.number, "three timestamps ascend, two with one number");
}

/// A new timestamp exceeds the latest one that its writer knows, and differs from any that another writer creates.
fn a_new_timestamp_is_new(after: fn(Option<Timestamp>, Id) -> Timestamp) {
    let (known, others) = (any_latest("known"), any_latest("known to another"));
    let (one, other) = (Id::from(any_within("one", 0..=2)), Id::from(any_within("other", 0..=2)));
    let timestamp = after(known, one);
    assert!(Some(timestamp) > known, "a new timestamp is not later than what is known");
    assert_eq!(timestamp.writer, one, "a process used another's timestamp");
    assert!(one == other || after(others, other) != timestamp, "two writers used the same timestamp");
    kani::cover!(known.is_some() && known == others && one != other, "two writers know the same timestamp");
}

/// The aggregated replies to a query.
struct Found {
    latest: Option<Timestamp>,
    from: [bool; REPLICAS],
    holders: [bool; REPLICAS],
}

/// Aggregates the replies of the `asked` replicas, in ascending or descending ID order.
fn answers_of(
    asked: &[bool; REPLICAS],
    have: &[Option<Timestamp>; REPLICAS],
    backward: bool,
    add: fn(&mut Answers<()>, Id, Option<Version<()>>),
) -> Found {
    let mut answers = Answers::default();
    for turn in 0..REPLICAS {
        let replica = if backward { REPLICAS - 1 - turn } else { turn };
        if asked[replica] {
            add(&mut answers, Id::from(replica), version(have[replica]));
        }
    }
    let mut found = Found {
        latest: answers.latest.map(|version| version.timestamp),
        from: [false; REPLICAS],
        holders: [false; REPLICAS],
    };
    for replica in 0..REPLICAS {
        found.from[replica] = answers.from.contains(Id::from(replica));
        found.holders[replica] = answers.holders.contains(Id::from(replica));
    }
    found
}

fn any_replicas() -> [Option<Timestamp>; REPLICAS] {
    [any_latest("first replica's"), any_latest("second replica's"), any_latest("third replica's")]
}

/// In any reply order, no reply is later than `latest`, the holders are exactly the replicas that replied with it, and
/// only replicas that replied are counted.
fn answers_come_to_the_latest_version(add: fn(&mut Answers<()>, Id, Option<Version<()>>)) {
    let (asked, have) = (kani::any(), any_replicas());
    let found = answers_of(&asked, &have, kani::any(), add);
    for replica in 0..REPLICAS {
        assert_eq!(found.from[replica], asked[replica], "who has answered is not who is counted");
        assert!(!asked[replica] || have[replica] <= found.latest, "somebody answered with a later version");
        let holds = asked[replica] && have[replica] == found.latest;
        assert_eq!(found.holders[replica], holds, "the holders are not those who answered with the latest version");
    }
    kani::cover!(found.holders[0] && found.from[1] && !found.holders[1], "a replica answers with an older version");
}

/// A write is ordered after every version that a majority holds when it begins, because it queries a majority and takes
/// the next timestamp.
fn a_write_comes_after_what_has_ended(
    after: fn(Option<Timestamp>, Id) -> Timestamp,
    add: fn(&mut Answers<()>, Id, Option<Version<()>>),
) {
    let have = any_replicas();
    let silent = any_within("silent", 0..=REPLICAS - 1);
    let mut asked = [true; REPLICAS];
    asked[silent] = false;
    let found = answers_of(&asked, &have, kani::any(), add);
    let written = after(found.latest, Id::from(any_within("writer", 0..=REPLICAS - 1)));
    for ended in have.iter().flatten() {
        let holders = have.iter().filter(|version| **version >= Some(*ended)).count();
        assert!(holders <= REPLICAS / 2 || written > *ended, "a write came before what had ended");
    }
    kani::cover!(have[silent].is_some() && have[silent] == found.latest, "a write has ended at the silent replica");
}

/// A replica that receives two versions in either order keeps the latest that it has seen, and reports each time
/// whether it has changed.
fn a_replica_keeps_the_latest(adopt: fn(&mut Replica<()>, Version<()>) -> bool) {
    let (first, second) = (any_timestamp("first"), any_timestamp("second"));
    let mut replica = Replica { incarnation: 1, version: version(any_latest("the replica's own")) };
    for heard in [first, second] {
        let before = replica.timestamp();
        let said = adopt(&mut replica, Version { timestamp: heard, value: () });
        assert!(replica.timestamp() >= before, "a replica went back");
        assert!(replica.timestamp() >= Some(heard), "a replica missed a later version");
        assert!([before, Some(heard)].contains(&replica.timestamp()), "a version came from nowhere");
        assert_eq!(said, replica.timestamp() != before, "a replica does not know whether it has changed");
    }
    assert_eq!(replica.incarnation, 1, "a version is no start");
    kani::cover!(second < first && replica.timestamp() == Some(first), "an older version arrives after a newer one");
}

#[kani::proof]
#[kani::unwind(4)]
fn the_order_of_timestamps_is_total() {
    timestamps_are_totally_ordered(|a, b| a < b);
}

#[kani::proof]
#[kani::unwind(4)]
fn a_timestamp_is_never_used_twice() {
    a_new_timestamp_is_new(Timestamp::after);
}

#[kani::proof]
#[kani::unwind(4)]
fn the_latest_version_is_found_among_the_answers() {
    answers_come_to_the_latest_version(Answers::add);
}

#[kani::proof]
#[kani::unwind(4)]
fn writes_come_after_what_has_ended() {
    a_write_comes_after_what_has_ended(Timestamp::after, Answers::add);
}

#[kani::proof]
#[kani::unwind(4)]
fn replicas_keep_the_latest() {
    a_replica_keeps_the_latest(Replica::adopt);
}
