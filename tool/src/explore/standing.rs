//! The verdicts on systems and properties: the result of a search in this process if there is one, and otherwise the
//! expected verdict.
//!
//! Expected verdicts are part of each system, and `cargo test` checks them. They are always labeled as expected.

use super::searches::{Known, properties};
use crate::{judge, text};
use serde::Serialize;
use synod::check::{PropertyReport, Report, Verdict};
use synod::system::Kind;
use synod_testkit::{Case, Expectation};

/// The verdict on a system or a property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Standing {
    /// The verdict as a sign.
    pub mark: Mark,
    /// The verdict in words.
    pub words: String,
    /// Whether a search of this process has found it.
    pub is_found: bool,
    /// Whether a run shows it.
    pub has_run: bool,
}

/// A verdict as a sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Mark {
    /// The system is verified, or the property holds.
    Good,
    /// The system or the property is violated.
    Bad,
    /// The verdict is not known.
    Open,
}

impl Mark {
    /// The sign.
    pub fn sign(self) -> &'static str {
        match self {
            Mark::Good => "✓",
            Mark::Bad => "✗",
            Mark::Open => "○",
        }
    }

    /// The class in the style sheet.
    pub fn class(self) -> &'static str {
        match self {
            Mark::Good => "good",
            Mark::Bad => "bad",
            Mark::Open => "open",
        }
    }
}

impl From<Verdict> for Mark {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Verified => Mark::Good,
            Verdict::Violated => Mark::Bad,
            Verdict::Incomplete => Mark::Open,
        }
    }
}

/// The verdict on a system.
pub fn of_system(case: &Case, known: &Known) -> Standing {
    let Some(report) = &known.report else {
        let (mark, words) = match case.expects {
            _ if case.endless => (Mark::Open, "too large to check exhaustively".to_string()),
            Expectation::Verified => (Mark::Good, "expected to be verified".to_string()),
            Expectation::Violated { property, steps } => {
                (Mark::Bad, format!("expected to be violated: {property} in {}", text::steps(steps)))
            }
        };
        return Standing { mark, words, is_found: false, has_run: false };
    };
    Standing { mark: report.verdict.into(), words: judge::judge(case, report).words, is_found: true, has_run: false }
}

/// The verdict on the property at this place.
pub fn of_property(case: &Case, report: Option<&Report>, place: usize) -> Standing {
    if let Some(report) = report {
        return found(&report.properties[place]);
    }
    let (name, kind) = properties(&case.system)[place];
    let (mark, words) = match (case.expects, kind) {
        (Expectation::Violated { property, steps }, _) if property == name => {
            (Mark::Bad, format!("expected to be violated in {}", text::steps(steps)))
        }
        (Expectation::Violated { .. }, _) => (Mark::Open, "unknown".to_string()),
        _ if case.endless => (Mark::Open, "unknown".to_string()),
        (Expectation::Verified, Kind::Sometimes) => (Mark::Good, "expected to be reached".to_string()),
        (Expectation::Verified, _) => (Mark::Good, "expected to hold".to_string()),
    };
    // A `sometimes` with an unknown verdict may have a run too.
    let has_run = mark == Mark::Bad || kind == Kind::Sometimes;
    Standing { mark, words, is_found: false, has_run }
}

pub fn of_model(report: Option<&Report>) -> Standing {
    let Some(report) = report else {
        return Standing { mark: Mark::Open, words: "not checked yet".to_string(), is_found: false, has_run: false };
    };
    Standing { mark: report.verdict.into(), words: judge::finding(report), is_found: true, has_run: false }
}

pub fn found(property: &PropertyReport) -> Standing {
    let steps = property.steps.map(text::steps);
    let words = match (property.kind, property.verdict, steps) {
        (_, Verdict::Incomplete, _) => "undecided".to_string(),
        (Kind::Sometimes, Verdict::Verified, Some(steps)) => format!("reached in {steps}"),
        (_, Verdict::Verified, _) => format!("holds{}", judge::least(property)),
        (_, Verdict::Violated, Some(steps)) => format!("violated in {steps}{}", judge::least(property)),
        (_, Verdict::Violated, None) => property.vacuity().map_or("never reached".to_string(), |why| why.to_string()),
    };
    let has_run =
        property.steps.is_some() && (property.kind == Kind::Sometimes || property.verdict == Verdict::Violated);
    Standing { mark: property.verdict.into(), words, is_found: true, has_run }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use std::sync::Arc;
    use synod::check::Options;

    /// The verdicts on a sample and its properties, before a search and after it.
    fn standings(system: &str) -> [Vec<String>; 2] {
        let algorithms = samples::algorithms();
        let case = algorithms[0].systems.iter().find(|case| case.name == system).expect("a sample");
        let known = Known { report: Some(Arc::new(case.check(&Options::default()))), ..Known::default() };
        [Known::default(), known].map(|known| {
            let report = known.report.as_deref();
            let properties = (0..case.system.properties().len()).map(|place| of_property(case, report, place));
            let all: Vec<_> = [of_system(case, &known)].into_iter().chain(properties).collect();
            assert!(all.iter().all(|standing| standing.is_found == report.is_some()));
            let line = |standing: &Standing| {
                let run = if standing.has_run { " →" } else { "" };
                format!("{} {}{run}", standing.mark.sign(), standing.words)
            };
            all.iter().map(line).collect()
        })
    }

    #[test]
    fn expected_verdicts_are_distinguished_from_found_ones() {
        let [expected, found] = standings("holds");
        let reached = "✓ expected to be reached →";
        assert_eq!(expected, ["✓ expected to be verified", "✓ expected to hold", reached, reached]);
        assert_eq!(found, ["✓ verified", "✓ holds", "✓ reached in 1 step →", "✓ reached in 2 steps →"]);
        let [expected, found] = standings("fails");
        let words = "✗ expected to be violated: delivered at most once in 2 steps";
        assert_eq!(expected, [words, "✗ expected to be violated in 2 steps →"]);
        let words = "✗ counterexample to delivered at most once in 2 steps (expected)";
        assert_eq!(found, [words, "✗ violated in 2 steps →"]);
    }

    #[test]
    fn a_verdict_that_no_single_run_shows_has_no_link() {
        assert_eq!(standings("vacuous")[1][1], "✗ never reached");
        assert_eq!(standings("restless")[1][1], "✗ vacuous, because no state is quiescent");
        assert_eq!(standings("endless")[0][..2], ["○ too large to check exhaustively", "○ unknown"]);
    }
}
