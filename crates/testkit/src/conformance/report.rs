//! The results of conformance checking.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;
use synod_tla::evaluate::{Attempt, Difference, Mismatch, difference};
use tla_eval::{Blocked, State};

/// How many of the actions that come close to a refused step are shown.
const SHOWN_MAX: usize = 3;

/// The result of checking a system against its specification.
#[derive(Clone, Debug)]
pub struct Report {
    /// The specification.
    pub spec: &'static str,
    /// The TLC run that supplies the constants.
    pub config: &'static str,
    /// The number of system states visited. Random walks count every visit.
    pub states: u64,
    /// The number of system steps checked.
    pub transitions: u64,
    /// The number of stuttering steps, which leave the mapped state unchanged.
    pub unchanged: u64,
    /// The number of distinct specification states reached, including intermediate ones.
    pub mapped: u64,
    /// The number of distinct specification steps taken.
    pub pairs: u64,
    /// The actions of `Next`, in order, each with the number of distinct steps that it was found to allow. A step that
    /// several actions allow may not be counted for all of them.
    pub actions: Vec<(String, u64)>,
    /// The total duration.
    pub elapsed: Duration,
    /// The time spent evaluating the specification.
    pub evaluating: Duration,
    /// The first rejected step, at which the check stopped.
    pub refusal: Option<Refusal>,
}

/// A step that the spec does not allow.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// The kind of step ("deliver"), or "start" for an initial state that does not satisfy `Init`.
    pub kind: &'static str,
    /// The step's zero-based index in its run.
    pub place: usize,
    /// A description of the step.
    pub step: String,
    /// The run that ends with the step, as a numbered list. A long run is cut to its last 1,000 steps.
    pub run: String,
    /// The changed variables with their old and new values, or all variables for an initial state.
    pub changes: Vec<String>,
    /// The actions that came closest to allowing it, the closest first.
    pub closest: Vec<Blocked>,
    /// For each of those actions, the parts of variables whose next values differ from the ones that it gives them.
    /// There are none if a guard of the action is false.
    pub mismatches: Vec<Vec<String>>,
    /// The seed that reproduces this walk as the first walk.
    pub seed: Option<u64>,
}

impl Report {
    /// Asserts that no report has a rejected step, and that every action is taken in at least one. The reports must be
    /// for the same specification.
    ///
    /// # Panics
    ///
    /// Panics otherwise, with the failed report or the names of the untaken actions.
    pub fn conform(reports: &[Report]) {
        for report in reports {
            report.is_not_refused();
        }
        let never = Report::untaken(reports);
        assert!(never.is_empty(), "these actions of the spec are never taken: {never:?}");
    }

    /// Returns the actions that no report takes, in alphabetical order.
    pub fn untaken(reports: &[Report]) -> Vec<&str> {
        let mut taken = BTreeMap::<&str, u64>::new();
        for (name, steps) in reports.iter().flat_map(|report| &report.actions) {
            *taken.entry(name).or_default() += steps;
        }
        taken.into_iter().filter(|(_, steps)| *steps == 0).map(|(name, _)| name).collect()
    }

    /// Asserts that no step was rejected.
    ///
    /// # Panics
    ///
    /// Panics otherwise, with the whole report.
    pub fn is_not_refused(&self) -> &Self {
        assert!(self.refusal.is_none(), "{self}");
        self
    }

    /// Returns `true` if a step of this `kind` ("deliver") was rejected, and `action` ("Accept") is among the closest
    /// to allowing it.
    pub fn is_refused(&self, kind: &str, action: &str) -> bool {
        self.refusal.as_ref().is_some_and(|refusal| refusal.kind == kind && refusal.closest_actions().contains(&action))
    }
}

impl Refusal {
    /// Returns the names of the actions with the largest fraction of satisfied conjuncts.
    pub fn closest_actions(&self) -> Vec<&str> {
        let Some(closest) = self.closest.first() else { return Vec::new() };
        let as_close = |other: &&Blocked| other.satisfied * closest.total == closest.satisfied * other.total;
        self.closest.iter().filter(as_close).map(name).collect()
    }
}

/// The name of an action, without the values of its parameters.
fn name(blocked: &Blocked) -> &str {
    blocked.action.split('(').next().unwrap_or(&blocked.action)
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let config = if self.config.is_empty() { String::new() } else { format!(" ({})", self.config) };
        writeln!(
            f,
            "{}{config}: {} states and {} steps of the actors, {} of them unchanged;",
            self.spec, self.states, self.transitions, self.unchanged
        )?;
        writeln!(
            f,
            "  {} states and {} distinct steps of the spec; {:.1} s, including {:.1} s of evaluation",
            self.mapped,
            self.pairs,
            self.elapsed.as_secs_f64(),
            self.evaluating.as_secs_f64()
        )?;
        for (action, steps) in &self.actions {
            writeln!(f, "  {steps:>8} {action}")?;
        }
        match &self.refusal {
            Some(refusal) => write!(f, "{refusal}"),
            None => Ok(()),
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "the spec does not allow this step of the actors:\n{}", self.step)?;
        if let Some(seed) = self.seed {
            writeln!(f, "found by the random walk with seed {seed}")?;
        }
        writeln!(f, "changes to the spec's variables:")?;
        for change in &self.changes {
            writeln!(f, "  {change}")?;
        }
        for (blocked, mismatches) in self.closest.iter().zip(&self.mismatches).take(SHOWN_MAX) {
            writeln!(f, "not {}, of which {} of {} conjuncts hold:", blocked.action, blocked.satisfied, blocked.total)?;
            match &blocked.error {
                Some(error) => writeln!(f, "  {} cannot be evaluated: {error}", blocked.conjunct)?,
                None => writeln!(f, "  {} is false", blocked.conjunct)?,
            }
            for mismatch in mismatches {
                writeln!(f, "    {mismatch}")?;
            }
        }
        write!(f, "the run:\n{}", self.run)
    }
}

/// The variables in which two states differ, a line for each place where they do.
pub(super) fn changes(from: &State, to: &State) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, before) in from {
        match to.get(name) {
            Some(after) if after != before => difference(name, before, after, &mut |place, difference| {
                lines.push(match difference {
                    Difference::Added(member) => format!("{place} gains {member}"),
                    Difference::Removed(member) => format!("{place} loses {member}"),
                    Difference::Replaced(before, after) => format!("{place}: {before} becomes {after}"),
                });
            }),
            _ => {}
        }
    }
    lines
}

/// Returns the fields `closest` and `mismatches` of a [`Refusal`].
pub(super) fn explained(attempts: Vec<Attempt>) -> (Vec<Blocked>, Vec<Vec<String>>) {
    let lines = |mismatches: Vec<Mismatch>| mismatches.iter().flat_map(mismatch_lines).collect();
    attempts.into_iter().map(|attempt| (attempt.blocked, lines(attempt.mismatches))).unzip()
}

fn mismatch_lines(Mismatch { variable, found, expected }: &Mismatch) -> Vec<String> {
    let Some(expected) = expected else {
        return vec![format!("{variable}' is {found}, which the action cannot choose")];
    };
    let mut lines = Vec::new();
    difference(&format!("{variable}'"), expected, found, &mut |place, difference| {
        lines.push(match difference {
            Difference::Added(member) => format!("{place} must not contain {member}"),
            Difference::Removed(member) => format!("{place} must contain {member}"),
            Difference::Replaced(expected, found) => format!("{place} is {found}, but must be {expected}"),
        });
    });
    lines
}

/// The variables of one state, a line for each.
pub(super) fn listed(state: &State) -> Vec<String> {
    state.iter().map(|(name, value)| format!("{name} = {value}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conformance::value::*;

    #[test]
    fn only_differences_are_shown() {
        let vote = |ballot: i64| record([("ballot", number(ballot)), ("value", string("x"))]);
        let state = |ballot, sent: &[i64]| {
            let messages = set(sent.iter().map(|message| number(*message)));
            variables([("votes", by_process([vote(0), vote(ballot)])), ("msgs", messages), ("asked", number(1))])
        };
        let expected = ["msgs gains 3", "msgs loses 1", "votes[1].ballot: 4 becomes 5"];
        assert_eq!(changes(&state(4, &[1, 2]), &state(5, &[2, 3])), expected);
        assert_eq!(changes(&state(4, &[1]), &state(4, &[1])), [""; 0]);
    }
}
