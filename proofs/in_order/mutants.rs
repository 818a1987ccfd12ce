//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;
use std::collections::BTreeSet;

use super::*;

/// What has come, and the number whose turn it is.
type Kept = (BTreeSet<u64>, u64);

#[test]
fn what_comes_is_not_always_next() {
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

/// Right as long as nothing comes early.
#[test]
fn what_came_early_is_not_dropped() {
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
fn what_was_taken_does_not_come_again() {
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

/// As numbers alone have it, without a bound.
#[test]
fn a_bound_is_heeded() {
    assert_refuted("a value waits for one that was passed over", || {
        what_is_passed_over_is_not_waited_for(insert, |_, _, _| {});
    });
}

#[test]
fn a_bound_that_was_passed_changes_nothing() {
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
