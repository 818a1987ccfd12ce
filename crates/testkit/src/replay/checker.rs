//! The interface of recording checkers, and their results.

use super::Report;
use crate::conformance;
use synod::runtime::replay::{Error, Place, Records, Replayed};

/// The result of checking the recordings of a cluster against their actor and its specification.
#[derive(Debug)]
pub struct Outcome {
    /// The result of replaying each node's recording.
    pub nodes: Vec<Replayed>,
    /// The result of the check against the specification.
    pub spec: Verdict,
}

impl Outcome {
    /// Returns `true` if no node differs from its actor and the specification check found no error.
    pub fn is_ok(&self) -> bool {
        let spec = match &self.spec {
            Verdict::Judged { report, .. } => report.refusal.is_none(),
            Verdict::NotJudged(_) => true,
            Verdict::Impossible(_) => false,
        };
        spec && self.nodes.iter().all(|node| node.difference.is_none())
    }

    /// Returns `true` if the check is incomplete: the start of an incarnation's recording was removed, or the
    /// specification has checked only the start of the run.
    pub fn is_incomplete(&self) -> bool {
        let spec = matches!(self.spec, Verdict::Judged { steps, taken, .. } if steps < taken);
        spec || self.nodes.iter().any(|node| node.unjudged > 0)
    }
}

/// The result of checking the merged run of all nodes against the specification.
#[derive(Debug)]
pub enum Verdict {
    /// The run was checked; `report` says whether it conforms.
    Judged {
        /// The number of steps checked, over all nodes, including crashes and recoveries.
        steps: usize,
        /// The number of steps recorded, which may exceed the number checked.
        taken: usize,
        /// The number of crashes among the checked steps.
        crashes: usize,
        /// The conformance report.
        report: Box<conformance::Report>,
        /// The location of the step that the specification rejects, if any.
        refused: Option<Place>,
    },
    /// The run was not checked, for the given reason.
    NotJudged(String),
    /// The recordings cannot come from any run, for the given reason.
    Impossible(String),
}

/// A checker for the recordings of one algorithm. A [`Replayer`](super::Replayer) is one, for a single type of actor.
pub trait Checker: Send + Sync {
    /// Returns the algorithm's name, such as `paxos`.
    fn algorithm(&self) -> &'static str;

    /// Replays the recordings of some or all nodes of a cluster, and checks at most `steps` steps of the merged run
    /// against the specification.
    ///
    /// # Errors
    ///
    /// Returns an [`Error`] if a recording cannot be read.
    fn judge(&self, records: &Records, steps: usize) -> Result<Outcome, Error>;

    /// Runs [`judge`](Self::judge), and the checker's oracles if it has any.
    ///
    /// # Errors
    ///
    /// Returns an [`Error`] if a recording cannot be read.
    fn check(&self, records: &Records, steps: usize) -> Result<Report, Error> {
        self.judge(records, steps).map(Report::from)
    }
}
