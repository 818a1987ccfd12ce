//! Errors for systems that cannot be checked, because their settings conflict or a declaration is false.
//!
//! Any search thread may find a false declaration, deep in its call stack. The error therefore unwinds to the caller of
//! the check, bypassing the code that would report a panic as a violation.

use crate::system::{Trace, caught, last_panic};
use std::any::Any;
use std::error::Error;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The error for a system that cannot be checked, because its settings conflict or a declaration about it is false.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Refused {
    /// The reason, in one line that says what to change.
    pub why: String,
    /// An example, in several lines; empty where none is needed.
    pub shown: String,
    /// A run that shows why a declaration is false, if there is one.
    pub trace: Option<Box<Trace>>,
}

impl Error for Refused {}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.why)?;
        if !self.shown.is_empty() {
            write!(f, "\n{}", self.shown)?;
        }
        self.trace.iter().try_for_each(|trace| write!(f, "\n{}", trace.to_string().trim_end()))
    }
}

/// Ends the check with a refusal.
pub(super) fn refuse(why: impl Into<String>, shown: impl Into<String>) -> ! {
    // This is no panic, so nothing is printed: the caller of the check gets the reason.
    resume_unwind(Box::new(Refused { why: why.into(), shown: shown.into(), trace: None }))
}

/// Ends the check with a refusal, and the run that shows its reason.
pub(super) fn refuse_after(why: String, shown: &str, trace: Trace) -> ! {
    resume_unwind(Box::new(Refused { why, shown: shown.to_string(), trace: Some(Box::new(trace)) }))
}

/// Calls a function that the user has declared, and refuses the system if it panics.
pub(super) fn unless_panics<T>(name: &str, call: impl FnOnce() -> T) -> T {
    caught(call).unwrap_or_else(|panic| refuse(format!("{name} panicked {}", last_panic().unwrap_or(panic)), ""))
}

/// Runs a check that may be refused.
pub(super) fn unless_refused<T>(check: impl FnOnce() -> T) -> Result<T, Refused> {
    catch_unwind(AssertUnwindSafe(check)).map_err(refusal)
}

/// Returns the refusal that has unwound so far; any other panic goes on.
fn refusal(payload: Box<dyn Any + Send>) -> Refused {
    payload.downcast::<Refused>().map_or_else(|panic| resume_unwind(panic), |refused| *refused)
}
