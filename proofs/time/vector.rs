//! Vector clocks: merging combines knowledge, comparison orders it, and together they capture the happens-before
//! relation.
//!
//! Each law takes the function under test as a parameter, so that `vector/mutants.rs` can apply it to mutants.

use super::any_run;
use crate::choices::any_within;
use std::cmp::Ordering;
use synod::time::vector::{at_most, compare, merge};

#[cfg(all(test, not(kani)))]
mod mutants;

const PROCESSES: usize = 3;
/// The maximum value of a clock entry.
const EVENTS: usize = 2;
/// How many events a run has.
const RUN: usize = 5;

type Clock = [u64; PROCESSES];
type Merge = fn(&mut [u64], &[u64]);
type AtMost = fn(&[u64], &[u64]) -> bool;
type Compare = fn(&[u64], &[u64]) -> Option<Ordering>;

fn any_clock(name: &'static str) -> Clock {
    std::array::from_fn(|_| any_within(name, 0..=EVENTS) as u64)
}

/// Whether a clock knows event number `event` of a process. The entries of processes that have done nothing may be left
/// out.
fn knows(clock: &[u64], process: usize, event: u64) -> bool {
    process < clock.len() && event < clock[process]
}

/// Whether there is an event that one clock knows and another does not.
fn knows_something_else(clock: &[u64], other: &[u64]) -> bool {
    (0..PROCESSES)
        .any(|process| (0..EVENTS as u64).any(|event| knows(clock, process, event) && !knows(other, process, event)))
}

/// A merged clock knows an event if either did.
fn merging_adds_what_is_known(merge: Merge) {
    let (clock, other) = (any_clock("clock"), any_clock("other"));
    let other = &other[..any_within("entries of the other", 0..=PROCESSES)];
    let mut merged = clock;
    merge(&mut merged, other);
    let (process, event) = (any_within("process", 0..=PROCESSES - 1), any_within("event", 0..=EVENTS) as u64);
    let known = knows(&clock, process, event) || knows(other, process, event);
    assert!(!known || knows(&merged, process, event), "an event is forgotten");
    assert!(known || !knows(&merged, process, event), "an event is made up");
    kani::cover!(known && !knows(&clock, process, event), "only the other clock knows the event");
}

/// A clock is at most another if and only if the other knows every event that it knows.
fn at_most_means_that_nothing_is_known_besides(at_most: AtMost) {
    let (left, right) = (any_clock("left"), any_clock("right"));
    let left = &left[..any_within("entries of the left", 0..=PROCESSES)];
    let right = &right[..any_within("entries of the right", 0..=PROCESSES)];
    assert_eq!(at_most(left, right), !knows_something_else(left, right), "the clock comparison is wrong");
    kani::cover!(left.len() > right.len() && at_most(left, right), "the longer clock is at most the shorter");
}

/// A comparison depends only on whether each clock knows an event that the other does not.
fn comparing_tells_who_knows_something_else(compare: Compare) {
    let (left, right) = (any_clock("left"), any_clock("right"));
    let expected = match [knows_something_else(&left, &right), knows_something_else(&right, &left)] {
        [false, false] => Some(Ordering::Equal),
        [false, true] => Some(Ordering::Less),
        [true, false] => Some(Ordering::Greater),
        [true, true] => None,
    };
    assert_eq!(compare(&left, &right), expected, "two clocks are compared wrongly");
    kani::cover!(expected.is_none(), "the clocks are concurrent");
}

/// Comparison is transitive, and swapping its arguments reverses the result.
fn clocks_are_partially_ordered(compare: Compare) {
    let (a, b, c) = (any_clock("a"), any_clock("b"), any_clock("c"));
    let less = |left: &Clock, right: &Clock| compare(left, right) == Some(Ordering::Less);
    assert_eq!(
        compare(&a, &b),
        compare(&b, &a).map(Ordering::reverse),
        "two clocks compare differently from both sides"
    );
    assert!(!less(&a, &b) || !less(&b, &c) || less(&a, &c), "the order of clocks is not transitive");
    kani::cover!(less(&a, &b) && less(&b, &c), "three clocks ascend");
}

/// In any run, an event happened before another if and only if its clock is smaller.
fn clocks_tell_what_happened_before(merge: Merge, compare: Compare) {
    let mut at = [[0; PROCESSES]; PROCESSES];
    let (mut clocks, mut events) = ([[0; PROCESSES]; RUN], 0);
    let run = any_run(PROCESSES, RUN, |process, sent| {
        if let Some(sent) = sent {
            merge(&mut at[process], &clocks[sent]);
        }
        at[process][process] += 1;
        clocks[events] = at[process];
        events += 1;
    });
    for one in 0..RUN {
        for other in 0..RUN {
            let is_smaller = compare(&clocks[one], &clocks[other]) == Some(Ordering::Less);
            let is_before = run.happened_before(one, other);
            assert!(is_smaller || !is_before, "an event happened before another, and its clock is not smaller");
            assert!(!is_smaller || is_before, "an event has the smaller clock, and did not happen before");
        }
    }
    kani::cover!(clocks[RUN - 1][0] > 0 && clocks[RUN - 1][1] > 0, "an event has causes at two processes");
}

#[kani::proof]
#[kani::unwind(4)]
fn merging_clocks_adds_what_is_known() {
    merging_adds_what_is_known(merge);
}

#[kani::proof]
#[kani::unwind(4)]
fn a_clock_is_at_most_another_that_knows_all_it_knows() {
    at_most_means_that_nothing_is_known_besides(at_most);
}

#[kani::proof]
#[kani::unwind(4)]
fn comparing_clocks_tells_who_knows_more() {
    comparing_tells_who_knows_something_else(compare);
}

#[kani::proof]
#[kani::unwind(4)]
fn the_order_of_clocks_is_partial() {
    clocks_are_partially_ordered(compare);
}

#[kani::proof]
#[kani::unwind(6)]
fn events_are_ordered_as_their_clocks_are() {
    clocks_tell_what_happened_before(merge, compare);
}
