//! Selects the active mutant. When none is active, records which mutants would change the behavior.
//!
//! A mutant cannot affect a system if no step reaches its location, or if it always evaluates to the same result as the
//! original code there. That system then need not be searched for that mutant.

use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

/// More than any algorithm has.
const ERRORS: usize = 1 << 14;

/// Nobody has said yet which error is made.
const UNKNOWN: u32 = u32::MAX;
static CHOSEN: AtomicU32 = AtomicU32::new(UNKNOWN);
static MATTERS: [AtomicBool; ERRORS] = [const { AtomicBool::new(false) }; ERRORS];

/// Activates mutant `number`. 0 activates none.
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
    limit_memory();
    choose(std::env::var("SYNOD_ERROR").map_or(0, |number| number.parse().expect("the number of an error")));
    chosen()
}

/// Returns `true` if no mutant is active.
pub fn is_none_made() -> bool {
    chosen() == 0
}

/// Returns `true` if this mutant is active.
#[inline]
pub fn makes(number: u32) -> bool {
    chosen() == number
}

/// Returns `true` if this mutant is active. Called where the mutant would change the behavior.
#[inline]
pub fn comes_to(number: u32) -> bool {
    if is_none_made() {
        MATTERS[number as usize].store(true, Relaxed);
    }
    makes(number)
}

/// Determines whether a mutant would evaluate to a different result than the original code.
#[inline]
pub fn compare(number: u32, answer: bool, other: impl FnOnce() -> bool) {
    if is_none_made() && !MATTERS[number as usize].load(Relaxed) && other() != answer {
        MATTERS[number as usize].store(true, Relaxed);
    }
}

/// Returns the mutants that would have changed the behavior since the last call.
pub fn that_matter() -> Vec<u32> {
    (0..).zip(&MATTERS).filter(|(_, matters)| matters.swap(false, Relaxed)).map(|(number, _)| number).collect()
}

/// Limits the address space, so that a mutant that allocates without end fails instead of exhausting the machine.
#[cfg(unix)]
pub fn limit_memory() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let limit = Rlimit { current: Some(3 << 30), ..getrlimit(Resource::As) };
    // Where there is no such limit, the system has one of its own.
    let _ = setrlimit(Resource::As, limit);
}

#[cfg(not(unix))]
pub fn limit_memory() {}
