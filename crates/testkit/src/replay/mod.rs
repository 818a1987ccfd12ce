//! Checks the [recordings](synod::runtime::record) of running nodes.
//!
//! A [`Replayer`] feeds each node's recorded inputs to your actor, which must produce the recorded outputs. It can also
//! check the cluster as a whole:
//!
//! | method | checks |
//! | --- | --- |
//! | [`Replayer::with_oracle`] | all requests and indications, with your [`Oracle`] or one of `synod-problems` |
//! | [`Replayer::with_conformance`] | every step of the merged run, against a TLA+ specification |
//!
//! ```no_run
//! # use synod::broadcast::eager::Eager as MyBroadcast;
//! use synod::broadcast::{Broadcast, Deliver};
//! use synod::runtime::replay::Observed;
//! use synod_testkit::replay::{Entry, OracleError, Replayer, require};
//!
//! fn only_node_0_sends(history: &[Entry<Broadcast<u64>, Deliver<u64>>]) -> Result<(), OracleError> {
//!     history.iter().try_for_each(|entry| match &entry.event {
//!         Observed::Indication(delivery) => require(delivery.sender == 0.into(), "one sender", entry),
//!         _ => Ok(()),
//!     })
//! }
//!
//! // The nodes were built with `.recorded_as("my_broadcast").record_in("recordings")`.
//! let replayer = Replayer::new("my_broadcast", MyBroadcast::<u64>::new).with_oracle(only_node_0_sends);
//! replayer.replay(["recordings"])?.assert_passed();
//! # Ok::<(), synod_testkit::replay::ReplayError>(())
//! ```

mod checker;
mod either;
mod limit;
mod oracle;
mod replayer;
mod report;
mod rerun;
mod specification;

pub use checker::{Checker, Outcome, Verdict};
pub use either::Either;
pub use limit::within_requests;
pub use oracle::{Entry, Oracle, OracleError, OracleVerdict, require};
pub use replayer::Replayer;
pub use report::Report;
pub use rerun::{Ordinal, Rerun};
pub use specification::{SpecError, SpecResult, crashes, follow, system_of};

use std::fmt;
use std::path::Path;
use synod::runtime::replay::{Error, Records};

/// Checks the recordings in `paths`, which are files or directories. The specification check covers at most `steps`
/// steps of the merged run; the replay and the oracles cover all.
///
/// # Errors
///
/// Fails if the recordings cannot be read, or are those of another algorithm. They may name the algorithm by a
/// declared [alias](crate::Algorithm::known_as), such as its former name.
pub fn replay(
    checker: &dyn Checker,
    paths: impl IntoIterator<Item = impl AsRef<Path>>,
    steps: usize,
) -> Result<Report, ReplayError> {
    let records = Records::open(paths).map_err(ReplayError::Unreadable)?;
    if records.algorithm != checker.algorithm() && !crate::names::is_alias(checker.algorithm(), &records.algorithm) {
        return Err(ReplayError::OtherAlgorithm { recorded: records.algorithm, expected: checker.algorithm() });
    }
    checker.check(&records, steps).map_err(ReplayError::Unreadable)
}

/// The reason why recordings were not checked. Its text is one line.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReplayError {
    /// The recordings are missing, damaged or inconsistent.
    Unreadable(Error),
    /// The recordings are those of another algorithm.
    OtherAlgorithm {
        /// The name in the recordings.
        recorded: String,
        /// The name of the checker's algorithm.
        expected: &'static str,
    },
}

impl fmt::Display for ReplayError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReplayError::Unreadable(error) => error.fmt(f),
            ReplayError::OtherAlgorithm { recorded, expected } => {
                write!(f, "these are recordings of \"{}\", not of {expected}", recorded.escape_debug())
            }
        }
    }
}

impl std::error::Error for ReplayError {}
