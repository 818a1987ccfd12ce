//! Extensions of this crate that Kani lacks.
//!
//! A harness must not use this module directly, because it does not exist under Kani. The harness package wraps
//! [`bounded`], [`subset`] and [`any_such`] in helpers that become `any` and `assume` under Kani. Its mutation tests,
//! which are not harnesses, use [`assert_refuted`].

use std::ops::RangeInclusive;

pub use crate::outcome::{Failure, Report};

use crate::domain::Domain;
use crate::search;

/// Returns an arbitrary number in `range`. The range is printed with the result as a bound of the proof.
///
/// # Panics
///
/// Panics if called outside a harness, or if the range is empty or exceeds `i64`.
pub fn bounded(name: &'static str, range: RangeInclusive<u64>) -> u64 {
    assert!(!range.is_empty(), "{name} has no value: its range is empty");
    let signed = |end: u64| i64::try_from(end).expect("a bound within i64");
    let domain = Domain::Numbers { first: signed(*range.start()), last: signed(*range.end()) };
    search::note_bound(name, domain);
    range.start() + search::choose(name, domain)
}

/// Returns an arbitrary set of numbers below `width`, as a bit mask. `width` is printed with the result as a bound of
/// the proof.
///
/// # Panics
///
/// Panics if called outside a harness.
pub fn subset(name: &'static str, width: u32) -> u64 {
    let domain = Domain::Subsets { width };
    search::note_bound(name, domain);
    search::choose(name, domain)
}

/// Returns an arbitrary value from `make` that satisfies `holds`, as [`any_where`](crate::any_where) does for a type.
///
/// # Panics
///
/// Panics if called outside a harness.
pub fn any_such<T>(make: impl Fn() -> T, holds: impl Fn(&T) -> bool) -> T {
    search::any_such(make, holds)
}

/// Notes whether the current run satisfies the cover `name`. [`cover!`](crate::cover) expands to this call.
///
/// # Panics
///
/// Panics if called outside a harness.
pub fn cover(name: &'static str, is_satisfied: bool) {
    search::note_cover(name, is_satisfied);
}

/// Runs a harness with every sequence of choices, and returns the result.
///
/// # Errors
///
/// Returns a [`Failure`] if an assertion failed, the harness is vacuous, or the runs cannot be enumerated.
///
/// # Panics
///
/// Panics if called inside a harness.
pub fn examine(harness: impl Fn()) -> Result<Report, Failure> {
    search::explore(harness)
}

/// Runs a harness with every sequence of choices, and prints what was proved. `#[kani::proof]` expands to this call.
///
/// # Panics
///
/// Panics if the harness fails, or if called inside another harness.
pub fn prove(name: &str, harness: impl Fn()) {
    match examine(harness) {
        Ok(report) => println!("{name} {report}"),
        Err(failure) => panic!("{name} {failure}"),
    }
}

/// Asserts that a law is violated, with a message that contains `expected`. Use it to show that a law rejects a mutant.
///
/// # Panics
///
/// Panics if the law holds, is vacuous, cannot be enumerated, or fails with another message.
pub fn assert_refuted(expected: &str, law: impl Fn()) {
    match examine(law) {
        Err(failure @ Failure::Refuted { .. }) => {
            let text = failure.to_string();
            assert!(text.contains(expected), "refuted, but not because {expected:?}: the law {text}");
            println!("the law {text}");
        }
        Err(failure) => panic!("not refuted: the law {failure}"),
        Ok(report) => panic!("not refuted: the law {report}"),
    }
}
