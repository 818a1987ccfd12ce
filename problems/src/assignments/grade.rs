//! The result of a stage, as text and as JSON.

use super::Stage;
use serde_json::json;
use std::fmt::{self, Display, Formatter};
use synod::system::{AnyStep, AnySystem, Trace};

/// The result of a stage. `Display` formats it for a student.
pub struct Grade {
    assignment: &'static str,
    pub(super) stage: Stage,
    /// Whether the search has visited every state of every workload.
    pub(super) is_exhaustive: bool,
    pub(super) states: u64,
    pub(super) runs: u64,
    pub(super) failure: Option<Failure>,
}

pub(super) struct Failure {
    pub property: &'static str,
    /// What the property requires.
    pub meaning: String,
    /// How the run violates it.
    pub explanation: String,
    pub workload: &'static str,
    pub system: AnySystem,
    pub steps: Vec<AnyStep>,
    pub trace: Trace,
    pub is_shortest: bool,
}

impl Grade {
    pub(super) fn new(assignment: &'static str, stage: Stage) -> Self {
        Grade { assignment, stage, is_exhaustive: true, states: 0, runs: 0, failure: None }
    }

    /// Returns `true` if no violation was found. That is no proof, because some or all runs were only sampled.
    pub fn is_passed(&self) -> bool {
        self.failure.is_none()
    }

    /// Returns the name of the violated property, if there is one.
    pub fn violated(&self) -> Option<&'static str> {
        self.failure.as_ref().map(|failure| failure.property)
    }

    /// Returns the grade as a JSON object on one line.
    pub fn to_json(&self) -> String {
        let failure = self.failure.as_ref().map(|failure| {
            json!({
                "property": failure.property,
                "meaning": failure.meaning,
                "explanation": failure.explanation,
                "workload": failure.workload,
                "shortest": failure.is_shortest,
                "steps": Vec::from_iter(failure.trace.steps.iter().map(|step| format!("{} {}", step.kind, step.text))),
            })
        });
        let grade = json!({
            "assignment": self.assignment,
            "stage": self.stage.number(),
            "name": self.stage.name(),
            "passed": self.is_passed(),
            "safety": self.is_passed().then(|| self.safety()),
            "progress": self.is_passed().then_some("sampled"),
            "states": self.states,
            "runs": self.runs,
            "failure": failure,
        });
        grade.to_string()
    }

    fn safety(&self) -> &'static str {
        if self.is_exhaustive { "verified" } else { "sampled" }
    }
}

impl Display for Grade {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "stage {} ({}) ", self.stage.number(), self.stage.name().replace('_', " "))?;
        let Some(failure) = &self.failure else {
            let Grade { states, runs, .. } = self;
            return match self.is_exhaustive {
                true => write!(f, "passed: safety verified in all {states} states, progress sampled in {runs} runs"),
                false => write!(f, "passed: sampled {states} states and {runs} runs"),
            };
        };
        writeln!(f, "failed: \"{}\" is violated.\n{}\n", failure.property, failure.meaning)?;
        writeln!(f, "Workload: {}.\n{}\n\n{}", failure.workload, failure.explanation, failure.trace)?;
        write!(f, "To step through this run in a browser: cargo run -- explore {}", self.stage.number())
    }
}
