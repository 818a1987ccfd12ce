//! Assertions that are evaluated only in a simulation, so that a run fails at the faulty step.

use super::simulated::{Process, audit};
use std::fmt::Arguments;
use std::panic::Location;
use std::path::Path;

/// Asserts a condition in a simulation. Production does not evaluate it, so it may be expensive.
macro_rules! invariant {
    ($condition:expr, $($message:tt)+) => {
        if $crate::runtime::env::invariant::is_checked() && !$condition {
            $crate::runtime::env::invariant::violated(format_args!($($message)+));
        }
    };
}

pub(in crate::runtime) use invariant;

/// Returns whether invariants are evaluated. A killed process winds down with failing I/O, and need not keep them.
#[inline]
pub fn is_checked() -> bool {
    super::is_simulated() && !super::is_killed()
}

/// Returns whether the caller runs in a scenario, where no test sends or stores bytes of its own.
pub fn is_in_scenario() -> bool {
    Process::current().is_some_and(|process| process.world().is_strict)
}

/// Records the failure before it panics, because the runtime turns some panics into ordinary errors.
#[cold]
#[track_caller]
pub fn violated(message: Arguments<'_>) -> ! {
    let location = Location::caller();
    let failure = format!("the invariant in line {} of {} is violated: {message}", location.line(), location.file());
    if let Some(process) = Process::current() {
        process.world().failure.get_or_init(|| failure.clone());
    }
    panic!("{failure}");
}

/// Returns `false` if a power loss now could change a simulated file, or lose its name or that of a parent.
pub fn is_durable(path: &Path) -> bool {
    Process::current().is_none_or(|process| audit::is_durable(&process, path))
}

/// Like [`is_durable`], but ignores what a failed sync has lost. It is for files whose free space may stay lost.
pub fn is_synced(path: &Path) -> bool {
    Process::current().is_none_or(|process| audit::is_synced(&process, path))
}

/// In one of `odds` simulated calls, asserts that `check` accepts a copy of `directory` as a power loss now could leave
/// it. `check` gets the path of the copy, which has no faults and which it may change.
#[inline]
#[track_caller]
pub fn audit(directory: &Path, odds: usize, check: impl FnOnce(&Path) -> Result<(), String>) {
    if is_checked()
        && let Some(process) = Process::current()
        && let Some(Err(error)) = audit::after_power_loss(&process, directory, odds, Box::new(check))
    {
        violated(format_args!("after a power loss, {error}"));
    }
}
