//! Tests of everything between a file and its report.

mod anomalies;
mod api;
mod definitions;
mod files;
mod properties;
mod simulator;

use super::check::check;
use super::graph::Index;
use super::input::{Options, read};
use super::model::{Consistency, NAMES};
use super::operation::History;
use super::verdict::Verdict;
use super::witness::Witness;

const MAX_STATES: u64 = 10_000_000;

fn history(text: &str) -> History {
    read(text.as_bytes(), &Options::default()).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn model(name: &str) -> Consistency {
    NAMES.iter().find(|(known, _)| *known == name).expect(name).1
}

/// Returns the witness of a violation, or an error if the history is refused or undecided.
fn violation(history: &History, model: Consistency) -> Result<Option<Witness>, String> {
    let index = Index::new(history);
    match check(&index, model, MAX_STATES)? {
        Verdict::Satisfied => Ok(None),
        Verdict::Violated(explain) => Ok(Some(explain())),
        Verdict::Unknown(limit) => Err(format!("{limit:?}")),
    }
}

/// Returns a history of consecutive operations, separated by semicolons. Each is "PROCESS OUTCOME FUNCTION VALUE".
fn consecutive(operations: &str) -> String {
    let events = |operation: &str| {
        let [process, outcome, f, value] = Vec::from_iter(operation.trim().splitn(4, ' '))[..] else { panic!() };
        let event = |kind, value| format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n");
        event("invoke", if matches!(f, "read" | "dequeue" | "drain") { "nil" } else { value }) + &event(outcome, value)
    };
    operations.split(';').map(events).collect()
}
