//! Which error is made; and without one, which errors would change something.
//!
//! An error whose place no step comes to, or that would answer each question there as it is answered anyway, leaves a
//! system as it is. So that system need not be searched for it.

use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

/// More than any algorithm has.
const ERRORS: usize = 1 << 14;

/// Nobody has said yet which error is made.
const UNKNOWN: u32 = u32::MAX;
static CHOSEN: AtomicU32 = AtomicU32::new(UNKNOWN);
static MATTERS: [AtomicBool; ERRORS] = [const { AtomicBool::new(false) }; ERRORS];

/// Chooses the error that is made; 0 is none.
pub fn choose(number: u32) {
    CHOSEN.store(number, Relaxed);
}

#[inline]
fn chosen() -> u32 {
    match CHOSEN.load(Relaxed) {
        UNKNOWN => named(),
        number => number,
    }
}

/// The error that a variable names: tests are given no arguments.
#[cold]
fn named() -> u32 {
    crate::search::limit_memory();
    choose(std::env::var("SYNOD_ERROR").map_or(0, |number| number.parse().expect("the number of an error")));
    chosen()
}

/// Whether no error is made.
pub fn is_none_made() -> bool {
    chosen() == 0
}

/// Whether this error is made.
#[inline]
pub fn makes(number: u32) -> bool {
    chosen() == number
}

/// Whether this error is made, which would change something here.
#[inline]
pub fn comes_to(number: u32) -> bool {
    if is_none_made() {
        MATTERS[number as usize].store(true, Relaxed);
    }
    makes(number)
}

/// Finds out whether an error would give another answer.
#[inline]
pub fn compare(number: u32, answer: bool, other: impl FnOnce() -> bool) {
    if is_none_made() && !MATTERS[number as usize].load(Relaxed) && other() != answer {
        MATTERS[number as usize].store(true, Relaxed);
    }
}

/// The errors that would have changed something since this was asked last.
pub fn that_matter() -> Vec<u32> {
    (0..).zip(&MATTERS).filter(|(_, matters)| matters.swap(false, Relaxed)).map(|(number, _)| number).collect()
}
