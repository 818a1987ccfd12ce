//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;
use std::collections::BTreeSet;

use super::*;

/// The received sequence numbers, and the next one to yield.
type Kept = (BTreeSet<u64>, u64);

#[test]
fn values_must_not_be_yielded_on_arrival() {
    assert_refuted("a value is taken again", || {
        each_is_taken_once_and_none_is_left_out(|_: &mut (), number, taken| taken(number));
    });
    assert_refuted("a value is taken before an earlier one", || {
        each_is_taken_once_and_none_is_left_out(|last: &mut u64, number, taken| {
            if number >= *last {
                *last = number + 1;
                taken(number);
            }
        });
    });
}

/// This mutant is correct if no value arrives early.
#[test]
fn an_early_value_must_not_be_dropped() {
    assert_refuted("a value waits for nothing", || {
        each_is_taken_once_and_none_is_left_out(|next: &mut u64, number, taken| {
            if number == *next {
                *next += 1;
                taken(number);
            }
        });
    });
}

#[test]
fn one_value_may_release_several() {
    assert_refuted("a value waits for nothing", || {
        each_is_taken_once_and_none_is_left_out(|(has_come, next): &mut Kept, number, taken| {
            has_come.insert(number);
            if has_come.contains(next) {
                *next += 1;
                taken(*next - 1);
            }
        });
    });
}

#[test]
fn a_duplicate_must_not_be_yielded_again() {
    assert_refuted("a value is taken again", || {
        each_is_taken_once_and_none_is_left_out(|(has_come, next): &mut Kept, number, taken| {
            if number < *next {
                return taken(number);
            }
            has_come.insert(number);
            while has_come.contains(next) {
                *next += 1;
                taken(*next - 1);
            }
        });
    });
}

/// This mutant relies on sequence numbers alone, and ignores the bound.
#[test]
fn a_skip_must_not_be_ignored() {
    assert_refuted("a value waits for one that was passed over", || {
        what_is_passed_over_is_not_waited_for(insert, |_, _, _| {});
    });
}

#[test]
fn a_skip_must_not_move_backward() {
    assert_refuted("a value is taken out of turn", || {
        what_is_passed_over_is_not_waited_for(
            |(has_come, next): &mut Kept, number, taken| {
                has_come.insert(number);
                while has_come.contains(next) {
                    *next += 1;
                    taken(*next - 1);
                }
            },
            |(has_come, next), bound, taken| {
                *next = bound;
                while has_come.contains(next) {
                    *next += 1;
                    taken(*next - 1);
                }
            },
        );
    });
}
