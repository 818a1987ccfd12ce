//! The result of running a harness.

use std::error::Error;
use std::fmt::{self, Display, Formatter};

/// The result of a harness that passed, with the extent of the search.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The number of runs that completed.
    pub accepted: u64,
    /// The number of runs that an assumption discarded.
    pub pruned: u64,
    /// The bounds that the harness declared.
    pub bounds: Vec<String>,
}

impl Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "holds in all {} runs ({} more were assumed away)", self.accepted, self.pruned)?;
        match self.bounds.as_slice() {
            [] => f.write_str(", without bounds"),
            bounds => write!(f, ", with {}", bounds.join(", ")),
        }
    }
}

/// The reason why a harness is not proved.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// An assertion failed.
    Refuted {
        /// The assertion's message.
        message: String,
        /// The choices of this run, in order.
        choices: Vec<String>,
        /// The number of runs accepted before this one.
        accepted: u64,
    },
    /// No run has reached a [cover](crate::cover), or none has satisfied one that was reached.
    Vacuous {
        /// The message and location of that cover, if one was reached.
        unsatisfied: Option<&'static str>,
    },
    /// The harness cannot be enumerated.
    Refused {
        /// The reason.
        reason: String,
    },
}

impl Display for Failure {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refuted { message, choices, accepted } => {
                write!(f, "is false: {message}\nafter {accepted} runs in which it held, with these choices:")?;
                choices.iter().try_for_each(|choice| write!(f, "\n    {choice}"))
            }
            Self::Vacuous { unsatisfied: Some(cover) } => write!(f, "is vacuous: no run satisfies the cover {cover}"),
            Self::Vacuous { unsatisfied: None } => {
                f.write_str("is vacuous: no run reaches a `kani::cover!`; add one, or weaken the assumptions")
            }
            Self::Refused { reason } => write!(f, "cannot be enumerated: {reason}"),
        }
    }
}

impl Error for Failure {}
