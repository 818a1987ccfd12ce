//! The reorder buffer: each value is yielded once, in order, without gaps, and as soon as its predecessors have
//! arrived.
//!
//! Each law takes the function under test as a parameter, so that `in_order/mutants.rs` can apply it to mutants.

use crate::choices::any_within;
use synod::in_order::InOrder;

#[cfg(all(test, not(kani)))]
mod mutants;

/// The number of distinct sequence numbers.
const VALUES: usize = 4;
/// The number of arrivals, including duplicates.
const ARRIVALS: usize = 6;

/// An operation on the buffer (an arrival or a skip), which calls back with each sequence number that it yields.
type Change<S> = fn(&mut S, u64, &mut dyn FnMut(u64));

fn insert(values: &mut InOrder<u64>, number: u64, taken: &mut dyn FnMut(u64)) {
    values.insert(number, number);
    take_all(values, taken);
}

fn skip_to(values: &mut InOrder<u64>, bound: u64, taken: &mut dyn FnMut(u64)) {
    values.skip_to(bound);
    take_all(values, taken);
}

fn take_all(values: &mut InOrder<u64>, taken: &mut dyn FnMut(u64)) {
    while let Some((number, value)) = values.take_next() {
        assert_eq!(number, value, "a value is taken under another's number");
        taken(value);
    }
}

/// For any arrival order and any duplicates, the buffer yields the values before the first gap, once each and in order.
fn each_is_taken_once_and_none_is_left_out<S: Default>(insert: Change<S>) {
    let (mut kept, mut taken) = (S::default(), 0);
    let mut has_come = [false; VALUES];
    for _ in 0..ARRIVALS {
        let number = any_within("arrives", 0..=VALUES - 1);
        has_come[number] = true;
        insert(&mut kept, number as u64, &mut |number| {
            assert!(number >= taken, "a value is taken again");
            assert!(number <= taken, "a value is taken before an earlier one");
            taken += 1;
        });
        let before_the_gap = has_come.iter().take_while(|has_come| **has_come).count() as u64;
        assert_eq!(taken, before_the_gap, "a value waits for nothing");
    }
    kani::cover!(taken == VALUES as u64, "all values are taken");
}

/// After skipping to a bound, the buffer yields the consecutive values from the bound on, and none below it.
fn what_is_passed_over_is_not_waited_for<S: Default>(insert: Change<S>, skip_to: Change<S>) {
    let mut kept = S::default();
    let mut has_come = [false; VALUES];
    let mut next = 0;
    for _ in 0..ARRIVALS / 2 {
        let number = any_within("arrives", 0..=VALUES - 1);
        has_come[number] = true;
        insert(&mut kept, number as u64, &mut |number| next = number + 1);
    }
    let bound = any_within("bound", 0..=VALUES) as u64;
    let first = next.max(bound);
    next = first;
    skip_to(&mut kept, bound, &mut |number| {
        assert_eq!(number, next, "a value is taken out of turn");
        next += 1;
    });
    let to_take = has_come[first as usize..].iter().take_while(|has_come| **has_come).count() as u64;
    assert_eq!(next - first, to_take, "a value waits for one that was passed over");
    kani::cover!(to_take > 1, "skipping releases several values");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn each_value_once_and_no_gap() {
    each_is_taken_once_and_none_is_left_out(insert);
}

#[cfg(not(kani))]
#[kani::enumerate]
fn nobody_waits_for_what_is_passed_over() {
    what_is_passed_over_is_not_waited_for(insert, skip_to);
}
