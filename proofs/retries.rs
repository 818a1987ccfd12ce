//! Retries: which updates are idempotent. Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 88 to 91.
//!
//! A user likes a post, and may take that back. Either request may arrive again at any later time.

use crate::choices::any_within;
use synod::crdt::last_writer::{LastWriter, Write};
use synod::crdt::{Crdt, Dot};
use synod::received::Received;
use synod::time::lamport::Timestamp;

/// The number of likes from other users.
const OTHERS: i64 = 12_300;
const LIKE: u64 = 0;
const UNLIKE: u64 = 1;

/// Delivers the requests up to `last`, then duplicates of any two of them.
fn retries_change_nothing(likes_after: fn(&[u64]) -> i64, last: u64) {
    let arrivals = Vec::from_iter((LIKE..=last).chain((0..2).map(|_| any_within("again", 0..=last as usize) as u64)));
    assert!(likes_after(&arrivals) == OTHERS + i64::from(last == LIKE), "a retry has changed the likes");
    kani::cover!(arrivals.last() == Some(&LIKE), "a retry of the first request arrives last");
}

fn counted(arrivals: &[u64]) -> i64 {
    arrivals.iter().fold(OTHERS, |likes, request| if *request == LIKE { likes + 1 } else { likes - 1 })
}

fn in_a_set(arrivals: &[u64]) -> i64 {
    OTHERS + i64::from(arrivals.last() == Some(&LIKE))
}

fn counted_once(arrivals: &[u64]) -> i64 {
    let mut received = Received::default();
    counted(&Vec::from_iter(arrivals.iter().copied().filter(|request| received.insert(*request))))
}

fn stamped(arrivals: &[u64]) -> i64 {
    let mut likes = LastWriter::default();
    for &time in arrivals {
        likes.apply(
            Dot::default(),
            ("user", Write { timestamp: Timestamp { time, process: 0.into() }, value: (time == LIKE).then_some(()) }),
        );
    }
    OTHERS + likes.iter().count() as i64
}

#[kani::proof]
#[kani::unwind(6)]
fn an_idempotent_update_bears_its_retries() {
    retries_change_nothing(in_a_set, LIKE);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn numbers_and_timestamps_bear_those_that_come_after_a_later_update() {
    retries_change_nothing(if kani::any() { counted_once } else { stamped }, if kani::any() { LIKE } else { UNLIKE });
}

#[cfg(all(test, not(kani)))]
#[test]
fn a_retried_like_is_counted_twice_by_a_counter_and_undoes_an_unlike_in_a_set() {
    assert_eq!([counted, counted_once].map(|likes_after| likes_after(&[LIKE, LIKE])), [12_302, 12_301]);
    kani::stand_in::assert_refuted("a retry has changed the likes", || retries_change_nothing(in_a_set, UNLIKE));
}
