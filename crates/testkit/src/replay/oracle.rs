//! Oracles: checks of the requests and indications of all nodes.

use serde::de::DeserializeOwned;
use std::fmt::{self, Debug};
use synod::runtime::replay::{Observed, Place, Records, Unmerged, observe};

/// An event of a history.
#[derive(Clone, Debug)]
pub struct Entry<R, I> {
    /// The event's index in the original history.
    pub at: usize,
    /// The node's ID.
    pub node: usize,
    /// The event.
    pub event: Observed<R, I>,
}

/// A check of safety properties on the history of a cluster, with requests `R` and indications `I`.
///
/// A function with the signature of [`check`](Self::check) is an oracle. From recordings, an oracle receives the
/// history that [`observe`] returns: it may end at any point, and lacks the last indications before each restart.
pub trait Oracle<R, I>: Send + Sync {
    /// Checks `history`.
    ///
    /// # Errors
    ///
    /// Returns a violation, or the reason why the oracle cannot decide.
    fn check(&self, history: &[Entry<R, I>]) -> Result<(), OracleError>;
}

impl<R, I, F: Fn(&[Entry<R, I>]) -> Result<(), OracleError> + Send + Sync> Oracle<R, I> for F {
    fn check(&self, history: &[Entry<R, I>]) -> Result<(), OracleError> {
        self(history)
    }
}

/// The reason why an oracle does not accept a history.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OracleError {
    /// An event violates a property.
    #[non_exhaustive]
    Violated {
        /// The name of the property.
        property: String,
        /// The [index](Entry::at) of the event.
        at: usize,
        /// The node of the event.
        node: usize,
        /// The event, shortened to 500 characters.
        event: String,
    },
    /// The history was not checked, for this reason.
    Undecided(String),
}

impl OracleError {
    /// Creates the error for an `entry` that violates `property`.
    pub fn violated(property: &str, entry: &Entry<impl Debug, impl Debug>) -> Self {
        let event = format!("{:?}", entry.event).chars().take(500).collect();
        OracleError::Violated { property: property.to_string(), at: entry.at, node: entry.node, event }
    }
}

impl fmt::Display for OracleError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            OracleError::Violated { property, at, node, event } => {
                write!(f, "{property} is violated by event {at}, at node {node}: {event}")
            }
            OracleError::Undecided(why) => f.write_str(why),
        }
    }
}

impl std::error::Error for OracleError {}

/// Requires `condition` to hold at `entry`.
///
/// # Errors
///
/// Otherwise, returns a violation of `property`.
pub fn require(condition: bool, property: &str, entry: &Entry<impl Debug, impl Debug>) -> Result<(), OracleError> {
    if condition { Ok(()) } else { Err(OracleError::violated(property, entry)) }
}

/// The result of an oracle for the recordings of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OracleVerdict {
    /// The oracle accepts the history, which has this many events.
    Accepted(usize),
    /// The oracle reports a violation, at this place in the recordings.
    Violated(OracleError, Option<Place>),
    /// The history was not checked, for this reason.
    Undecided(String),
    /// The recordings cannot come from any run, for this reason.
    Impossible(String),
}

/// Returns the verdict of each oracle.
pub(super) fn consult<R: DeserializeOwned, I: DeserializeOwned>(
    oracles: &[Box<dyn Oracle<R, I>>],
    records: &Records,
) -> Vec<OracleVerdict> {
    if oracles.is_empty() {
        return Vec::new();
    }
    let observations = match observe(records) {
        Ok(observations) => observations,
        Err(Unmerged::Incomplete(missing)) => return vec![OracleVerdict::Undecided(missing); oracles.len()],
        Err(impossible) => return vec![OracleVerdict::Impossible(impossible.to_string()); oracles.len()],
    };
    let entries = observations.into_iter().enumerate();
    let (places, history): (Vec<_>, Vec<_>) =
        entries.map(|(at, seen)| (seen.place, Entry { at, node: seen.node, event: seen.event })).unzip();
    let is_vacuous = !history.iter().any(|entry| matches!(entry.event, Observed::Indication(_)));
    let verdict = |result| match result {
        Ok(()) if is_vacuous => OracleVerdict::Undecided("the recordings contain no indication".to_string()),
        Ok(()) => OracleVerdict::Accepted(history.len()),
        Err(OracleError::Undecided(why)) => OracleVerdict::Undecided(why),
        Err(violation @ OracleError::Violated { at, .. }) => {
            OracleVerdict::Violated(violation, places.get(at).cloned())
        }
    };
    oracles.iter().map(|oracle| verdict(oracle.check(&history))).collect()
}
