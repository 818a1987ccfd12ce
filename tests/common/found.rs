//! The results that must not depend on thread count, exploration order or hashing.

#![allow(missing_docs)] // The fields are named as in the report.

use synod::check::{Report, Verdict};
use synod::system::{Kind, Probability, Trace};

/// The deterministic part of a report.
#[derive(Debug, PartialEq)]
pub struct Found {
    pub verdict: Verdict,
    pub unique: u64,
    pub generated: u64,
    pub depth: usize,
    pub cells: [usize; 3],
    pub quiescent: bool,
    pub panic: Option<String>,
    pub properties: Vec<FoundOfProperty>,
}

/// The deterministic part of a property's report.
#[derive(Debug, PartialEq)]
pub struct FoundOfProperty {
    pub name: &'static str,
    pub kind: Kind,
    pub verdict: Verdict,
    pub steps: Option<usize>,
    pub probability: Option<Probability>,
    pub trace: Option<Trace>,
}

impl From<Report> for Found {
    fn from(report: Report) -> Self {
        let Report { verdict, unique, generated, depth, cells, quiescent, panic, properties, .. } = report;
        let property = |p: synod::check::PropertyReport| FoundOfProperty {
            name: p.name,
            kind: p.kind,
            verdict: p.verdict,
            steps: p.steps,
            probability: p.probability,
            trace: p.trace,
        };
        let properties = properties.into_iter().map(property).collect();
        Found { verdict, unique, generated, depth, cells, quiescent, panic, properties }
    }
}
