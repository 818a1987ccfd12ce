//! The results that must not depend on thread count, exploration order or hashing.

#![allow(missing_docs)] // The fields are named as in the report.

use std::num::NonZeroUsize;
use synod::check::{Options, Report, Verdict};
use synod::system::{Kind, Probability, Trace};

/// Asserts that `check` finds the same, including the trace of `property`, for each thread count and shuffle seed.
#[track_caller]
pub fn in_every_order(name: &str, property: &str, check: impl Fn(Options) -> Report) -> Found {
    let find = |threads, shuffle| {
        let (threads, trace) = (NonZeroUsize::new(threads), Some(property.to_string()));
        Found::from(check(Options { threads, shuffle, trace, ..Options::default() }))
    };
    let alone = find(1, None);
    for threads in [1, 2, 4] {
        for shuffle in [None, Some(1), Some(2), Some(3), Some(0x5eed_5eed_5eed_5eed), Some(u64::MAX)] {
            assert_eq!(find(threads, shuffle), alone, "{name}: {threads} threads, shuffled by {shuffle:?}");
        }
    }
    alone
}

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
