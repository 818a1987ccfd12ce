//! Selects the active mutant. Mutated code calls these functions under the crate name `erring`.
//!
//! A mutant cannot affect a run if no step reaches its location, or if it always evaluates to the same result as the
//! original code there. Mutant 0 is the original code, and prints the number of each mutant that would affect the run.

// This file is also compiled as a crate of its own, so it must use only the standard library.

use std::io::Write;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

/// The environment variable that holds the number of the active mutant.
pub const VARIABLE: &str = "SYNOD_MUTANT";
/// The start of a line of standard output that has the number of a mutant that would affect the run.
pub const REACHED: &str = "synod: reached mutant ";
/// Mutant numbers must be below this.
pub const LIMIT: usize = 1 << 16;

const UNKNOWN: u32 = u32::MAX;
/// The variable is not set: the original code runs, and prints nothing.
const NONE: u32 = u32::MAX - 1;

static ACTIVE: AtomicU32 = AtomicU32::new(UNKNOWN);
static IS_REPORTED: [AtomicBool; LIMIT] = [const { AtomicBool::new(false) }; LIMIT];

/// Activates mutant `number`, whatever the environment says.
pub fn choose(number: u32) {
    ACTIVE.store(number, Relaxed);
}

#[inline]
fn active() -> u32 {
    match ACTIVE.load(Relaxed) {
        UNKNOWN => read_variable(),
        number => number,
    }
}

#[cold]
fn read_variable() -> u32 {
    let number = std::env::var(VARIABLE).map_or(NONE, |text| text.parse().expect("SYNOD_MUTANT must be a number"));
    choose(number);
    number
}

/// Returns `true` if this mutant is active.
#[inline]
pub fn makes(number: u32) -> bool {
    active() == number
}

/// Returns `true` if this mutant is active. Called where the mutant would change the behavior.
#[inline]
pub fn comes_to(number: u32) -> bool {
    if is_sought(number) {
        report(number);
    }
    makes(number)
}

/// Determines whether a mutant would evaluate to a different result than the original code.
#[inline]
pub fn compare(number: u32, answer: bool, other: impl FnOnce() -> bool) {
    if is_sought(number) && other() != answer {
        report(number);
    }
}

#[inline]
fn is_sought(number: u32) -> bool {
    active() == 0 && !IS_REPORTED[number as usize].load(Relaxed)
}

#[cold]
fn report(number: u32) {
    IS_REPORTED[number as usize].store(true, Relaxed);
    // The mutated code may have printed part of a line.
    let _ = writeln!(std::io::stdout().lock(), "\n{REACHED}{number}");
}
