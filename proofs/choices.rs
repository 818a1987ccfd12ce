//! Bounded nondeterministic choices for harnesses.
//!
//! Under Kani, each is `any` followed by `assume`. The local substitute for Kani enumerates only the values within the
//! bound, and prints the bound with the result.

use std::ops::RangeInclusive;

use synod::quorum::ProcessSet;

#[cfg(not(kani))]
use kani::stand_in::{any_such as choose_such, bounded, subset};

/// Returns the number of processes that a harness covers: all 64 under Kani, whose sets are symbolic, and `enumerated`
/// under the substitute.
pub const fn all_under_kani(enumerated: usize) -> usize {
    if cfg!(kani) { ProcessSet::LIMIT } else { enumerated }
}

/// Returns an arbitrary number in `range`.
pub fn any_within(name: &'static str, range: RangeInclusive<usize>) -> usize {
    bounded(name, *range.start() as u64..=*range.end() as u64) as usize
}

/// Returns an arbitrary subset of the first `processes` processes.
pub fn any_set(name: &'static str, processes: usize) -> ProcessSet {
    ProcessSet::from_bits(subset(name, processes as u32))
}

/// Returns an arbitrary result of `choose` that satisfies `holds`.
///
/// Equivalent to a later `assume`, but far cheaper for the Kani substitute, which skips other values within the run.
pub fn any_such<T>(choose: impl Fn() -> T, holds: impl Fn(&T) -> bool) -> T {
    choose_such(choose, holds)
}

#[cfg(kani)]
fn bounded(_name: &'static str, range: RangeInclusive<u64>) -> u64 {
    kani::any_where(|number| range.contains(number))
}

#[cfg(kani)]
fn subset(_name: &'static str, width: u32) -> u64 {
    kani::any_where(|bits| *bits <= ProcessSet::all(width as usize).bits())
}

#[cfg(kani)]
fn choose_such<T>(choose: impl Fn() -> T, holds: impl Fn(&T) -> bool) -> T {
    let chosen = choose();
    kani::assume(holds(&chosen));
    chosen
}
