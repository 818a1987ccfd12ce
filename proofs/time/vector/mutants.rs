//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

#[test]
fn merging_does_not_replace() {
    assert_refuted("an event is forgotten", || {
        merging_adds_what_is_known(|clock, other| clock[..other.len()].copy_from_slice(other));
    });
    assert_refuted("an event happened before another, and its clock is not smaller", || {
        clocks_tell_what_happened_before(|clock, other| clock.copy_from_slice(other), compare);
    });
}

#[test]
fn merging_must_not_sum_entries() {
    assert_refuted("an event is made up", || {
        merging_adds_what_is_known(|clock, other| {
            clock.iter_mut().zip(other).for_each(|(mine, theirs)| *mine += theirs)
        });
    });
}

#[test]
fn merging_must_not_take_the_minimum() {
    assert_refuted("an event is forgotten", || {
        merging_adds_what_is_known(|clock, other| {
            clock.iter_mut().zip(other).for_each(|(mine, theirs)| *mine = *theirs.min(mine));
        });
    });
}

/// This mutant follows Rudder's definition 3.6 (*Distributed Systems*, BU CS351, 2025): it merges only one entry of the
/// received clock.
#[test]
fn one_entry_is_not_enough_to_merge() {
    assert_refuted("an event happened before another, and its clock is not smaller", || {
        clocks_tell_what_happened_before(|clock, other| clock[0] = clock[0].max(other[0]), compare);
    });
}

#[test]
fn a_received_clock_must_be_merged() {
    assert_refuted("an event happened before another, and its clock is not smaller", || {
        clocks_tell_what_happened_before(|_, _| (), compare);
    });
}

#[test]
fn comparison_must_not_be_lexicographic() {
    assert_refuted("the clock comparison is wrong", || {
        at_most_means_that_nothing_is_known_besides(|left, right| left <= right);
    });
    assert_refuted("two clocks are compared wrongly", || {
        comparing_tells_who_knows_something_else(|left, right| Some(left.cmp(right)));
    });
    assert_refuted("an event has the smaller clock, and did not happen before", || {
        clocks_tell_what_happened_before(merge, |left, right| Some(left.cmp(right)));
    });
}

/// This mutant compares a single number, like Lamport clocks.
#[test]
fn comparison_must_not_use_the_sum_of_entries() {
    assert_refuted("an event has the smaller clock, and did not happen before", || {
        clocks_tell_what_happened_before(merge, |left, right| {
            Some(left.iter().sum::<u64>().cmp(&right.iter().sum::<u64>()))
        });
    });
}

#[test]
fn omitted_entries_must_compare_as_zero() {
    assert_refuted("the clock comparison is wrong", || {
        at_most_means_that_nothing_is_known_besides(|left, right| left.iter().zip(right).all(|(l, r)| l <= r));
    });
}

#[test]
fn one_smaller_entry_is_not_enough() {
    assert_refuted("two clocks compare differently from both sides", || {
        clocks_are_partially_ordered(|left, right| {
            if left == right {
                Some(Ordering::Equal)
            } else if left.iter().zip(right).any(|(l, r)| l < r) {
                Some(Ordering::Less)
            } else {
                Some(Ordering::Greater)
            }
        });
    });
}

/// This mutant follows Rudder's theorem 3.4: a smaller clock must be strictly smaller in every entry.
#[test]
fn a_smaller_clock_may_have_equal_entries() {
    assert_refuted("an event happened before another, and its clock is not smaller", || {
        clocks_tell_what_happened_before(merge, |left, right| {
            left.iter().zip(right).all(|(left, right)| left < right).then_some(Ordering::Less)
        });
    });
}

#[test]
fn comparing_by_a_majority_of_entries_is_not_transitive() {
    assert_refuted("the order of clocks is not transitive", || {
        clocks_are_partially_ordered(|left, right| {
            let smaller = left.iter().zip(right).filter(|(l, r)| l < r).count();
            let larger = left.iter().zip(right).filter(|(l, r)| l > r).count();
            Some(larger.cmp(&smaller))
        });
    });
}
