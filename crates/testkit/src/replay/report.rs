//! The result of all checks of a cluster's recordings, and its text.

use super::{OracleVerdict, Outcome, Verdict};
use crate::text::{counted, grouped};
use std::fmt;
use synod::runtime::replay::Replayed;

/// The result of all checks of a cluster's recordings. Its text has a line for each node, for the specification, and
/// for each oracle.
#[derive(Debug)]
#[must_use = "a report may contain a failure: call `assert_passed`, or inspect it"]
pub struct Report {
    /// The results of the replay and of the specification check.
    pub outcome: Outcome,
    /// The result of each oracle, in the order in which they were added.
    pub oracles: Vec<OracleVerdict>,
    /// Whether a specification check was requested, so that skipping it leaves the report incomplete.
    pub(super) needs_spec: bool,
}

impl From<Outcome> for Report {
    fn from(outcome: Outcome) -> Self {
        Report { outcome, oracles: Vec::new(), needs_spec: false }
    }
}

impl Report {
    /// Returns `true` if a node differs from its actor, or the specification or an oracle rejects the run.
    pub fn is_failed(&self) -> bool {
        let rejects = |oracle: &_| matches!(oracle, OracleVerdict::Violated(..) | OracleVerdict::Impossible(_));
        !self.outcome.is_ok() || self.oracles.iter().any(rejects)
    }

    /// Returns `true` if a requested check was skipped, or covers only a part of the run.
    pub fn is_incomplete(&self) -> bool {
        self.outcome.is_incomplete()
            || self.needs_spec && matches!(self.outcome.spec, Verdict::NotJudged(_))
            || self.oracles.iter().any(|oracle| matches!(oracle, OracleVerdict::Undecided(_)))
    }

    /// Asserts that every requested check has covered the whole run and found no error.
    ///
    /// # Panics
    ///
    /// Panics with the text of the report if it is [failed](Self::is_failed) or [incomplete](Self::is_incomplete).
    #[track_caller]
    pub fn assert_passed(&self) {
        assert!(!self.is_failed(), "the recordings show an error:\n{self}");
        assert!(!self.is_incomplete(), "the check of the recordings is incomplete:\n{self}");
    }
}

impl Verdict {
    /// Returns the verdict in a word or two, and the reason for any verdict but "allowed".
    pub fn summary(&self) -> (&'static str, Option<String>) {
        match self {
            Verdict::NotJudged(why) => ("not judged", Some(why.clone())),
            Verdict::Impossible(why) => ("impossible", Some(why.clone())),
            Verdict::Judged { report, refused, .. } => match (&report.refusal, refused) {
                (None, _) => ("allowed", None),
                (Some(refusal), None) => ("refused", Some(refusal.to_string())),
                (Some(refusal), Some(place)) => ("refused", Some(format!("{place}: {refusal}"))),
            },
        }
    }
}

impl OracleVerdict {
    /// Returns the verdict in a word, and the reason for any verdict but "accepted".
    pub fn summary(&self) -> (&'static str, Option<String>) {
        match self {
            OracleVerdict::Accepted(_) => ("accepted", None),
            OracleVerdict::Violated(error, None) => ("violated", Some(error.to_string())),
            OracleVerdict::Violated(error, Some(place)) => ("violated", Some(format!("{place}: {error}"))),
            OracleVerdict::Undecided(why) => ("undecided", Some(why.clone())),
            OracleVerdict::Impossible(why) => ("impossible", Some(why.clone())),
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.outcome.nodes.iter().try_for_each(|node| write_node(f, node))?;
        write_spec(f, &self.outcome.spec, self.outcome.nodes.len())?;
        self.oracles.iter().try_for_each(|oracle| match (oracle, oracle.summary()) {
            (OracleVerdict::Accepted(events), (word, _)) => {
                write!(f, "\noracle: {}: {word}", counted(*events as u64, "event"))
            }
            (_, (word, why)) => write!(f, "\noracle: {word}: {}", why.unwrap_or_default()),
        })
    }
}

fn write_node(f: &mut fmt::Formatter<'_>, replayed: &Replayed) -> fmt::Result {
    let Replayed { node, lives, unjudged, steps, difference } = replayed;
    write!(f, "node {node}: {}, {}", counted(*lives as u64, "incarnation"), counted(*steps, "step"))?;
    match difference {
        None => writeln!(f, ": the replay matches")?,
        Some(difference) => writeln!(f, ", then the replay diverges\n  {difference}")?,
    }
    if *unjudged > 0 {
        writeln!(f, "  {unjudged} more not judged: the start of the recording was removed")?;
    }
    Ok(())
}

fn write_spec(f: &mut fmt::Formatter<'_>, verdict: &Verdict, nodes: usize) -> fmt::Result {
    let (word, why) = verdict.summary();
    let Verdict::Judged { steps, taken, crashes, report, .. } = verdict else {
        return write!(f, "spec: {word}: {}", why.unwrap_or_default());
    };
    let first = if steps < taken { format!("the first {} of ", grouped(*steps as u64)) } else { String::new() };
    let crashes = match crashes {
        0 => "no crash".to_string(),
        1 => "1 crash".to_string(),
        more => format!("{more} crashes"),
    };
    let taken = counted(*taken as u64, "step");
    write!(f, "spec: {first}{taken} against {}.tla, merged from {nodes} nodes, with {crashes}: {word}", report.spec)?;
    why.map_or(Ok(()), |why| write!(f, "\n{why}"))
}
