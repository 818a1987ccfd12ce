//! JSON output: one line per checked system.

use super::Checked;
use crate::shard::Origin;
use serde::{Deserialize, Serialize};
use synod::check::{PropertyReport, Walked};
use synod_testkit::Expectation;

/// What was found of a system.
#[derive(Debug, Serialize, Deserialize)]
pub struct Row {
    pub name: String,
    pub verdict: String,
    pub expected: String,
    pub unique: u64,
    pub interchangeable: usize,
    pub orbits: Option<u128>,
    pub generated: u64,
    pub depth: usize,
    pub seconds: f64,
    pub bytes_per_state: f64,
    pub threads: usize,
    pub assumptions: Vec<String>,
    pub limit: Option<String>,
    pub walked: Option<WalkedRow>,
    pub properties: Vec<PropertyRow>,
    /// Of which share of the walks it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shard: Option<Origin>,
    /// How many shares it was put together from: their states may be the same ones, so `unique` is the most that one of
    /// them saw.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shares: Option<u64>,
}

/// Random walks: those that were wanted, and how they went.
#[derive(Debug, Serialize, Deserialize)]
pub struct WalkedRow {
    pub seed: u64,
    pub count: u64,
    pub steps: usize,
    pub begun: u64,
    pub ended: u64,
    pub longest: usize,
    pub share: Option<f64>,
}

/// What became of a property.
#[derive(Debug, Serialize, Deserialize)]
pub struct PropertyRow {
    pub name: String,
    pub kind: String,
    pub verdict: String,
    pub undecided: Option<String>,
    pub steps: Option<usize>,
    /// The probability that was found, where one is claimed: "8/9".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probability: Option<String>,
    /// Why the property is vacuous, if it is: "premise" or "quiescence".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vacuous: Option<String>,
}

impl Row {
    /// The line of a system.
    pub(super) fn new(checked: &Checked<'_>, shard: Option<Origin>) -> Self {
        let report = &checked.report;
        let expected = match checked.chosen.case.expects {
            Expectation::Verified => "verified",
            Expectation::Violated { .. } => "violated",
        };
        Row {
            name: checked.name.clone(),
            verdict: report.verdict.name().to_string(),
            expected: expected.to_string(),
            unique: report.unique,
            interchangeable: report.interchangeable,
            orbits: report.orbits,
            generated: report.generated,
            depth: report.depth,
            seconds: report.time.as_secs_f64(),
            bytes_per_state: report.bytes_per_state,
            threads: report.threads,
            assumptions: report.assumptions.clone(),
            limit: report.limit.map(|limit| limit.name().to_string()),
            walked: report.walked.map(walked),
            properties: report.properties.iter().map(property).collect(),
            shard,
            shares: None,
        }
    }
}

fn walked(walked: Walked) -> WalkedRow {
    let Walked { walks, begun, ended, longest, share, .. } = walked;
    WalkedRow { seed: walks.seed, count: walks.count, steps: walks.steps, begun, ended, longest, share }
}

fn property(report: &PropertyReport) -> PropertyRow {
    PropertyRow {
        name: report.name.to_string(),
        kind: report.kind.to_string(),
        verdict: report.verdict.name().to_string(),
        undecided: report.undecided.map(|why| why.name().to_string()),
        steps: report.steps,
        probability: report.probability.map(|found| found.to_string()),
        vacuous: report.vacuity().map(|why| why.name().to_string()),
    }
}
