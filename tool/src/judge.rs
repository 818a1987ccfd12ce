//! Compares a system's verdict with the expected one, and describes the result.

use crate::exit::Exit;
use crate::text;
use std::fmt::Display;
use synod::check::{Limit, PropertyReport, Report, Verdict};
use synod_testkit::{Case, Expectation};

/// The verdict on a system, compared with the expected one.
#[derive(Debug, PartialEq, Eq)]
pub struct Judgement {
    /// The outcome: [`Exit::Fine`], [`Exit::NotSo`] or [`Exit::Incomplete`].
    pub exit: Exit,
    /// The finding, as part of a sentence.
    pub words: String,
}

/// Compares the report of an exhaustive search with the system's expected result.
pub fn judge(case: &Case, report: &Report) -> Judgement {
    let judgement = |exit, words| Judgement { exit, words };
    let found = finding(report);
    if case.is_met_by(report) {
        let outside = report.violations_outside_constraint().map_or(String::new(), |outside| format!(", {outside}"));
        return judgement(Exit::Fine, found_as_expected(with_steps_of(report, case.expects)) + &outside);
    }
    let verdict_is_expected = match case.expects {
        Expectation::Verified => report.verdict == Verdict::Verified,
        Expectation::Violated { property, steps } => report.violates(property, steps),
    };
    match (report.verdict, report.limit, case.expects) {
        (Verdict::Incomplete, _, _) => judgement(Exit::Incomplete, found),
        (_, _, Expectation::Violated { property, .. }) if case.system.is_resized() => {
            judgement(Exit::NotSo, format!("{found}; expected: violated, {property}"))
        }
        (_, Some(limit), _) if verdict_is_expected => {
            let words = format!("{}; the state count is incomplete: {}", found_as_expected(case.expects), cut(limit));
            judgement(Exit::Incomplete, words)
        }
        _ if verdict_is_expected && case.states().is_none_or(|states| report.unique == states) => {
            let states = |orbits: Option<u128>| orbits.unwrap_or(report.unique.into());
            let (found_in, pinned) = (states(report.orbits), states(case.orbits.map(u128::from)));
            judgement(
                Exit::NotSo,
                format!("{found}, but it has {found_in} states without symmetry reduction; expected {pinned}"),
            )
        }
        _ if verdict_is_expected => {
            let (pinned, unique) = (text::grouped(case.unique), text::counted(report.unique, "state"));
            judgement(Exit::NotSo, format!("{found}, but it has {unique}; expected {pinned}"))
        }
        (_, _, Expectation::Verified) => judgement(Exit::NotSo, found),
        (_, _, Expectation::Violated { property, steps }) => {
            judgement(Exit::NotSo, format!("{found}; expected: violated, {property} in {}", text::steps(steps)))
        }
    }
}

/// Returns an expectation that `report` meets, with the length of its counterexample: a resized system pins none.
fn with_steps_of(report: &Report, expects: Expectation) -> Expectation {
    match (expects, report.first_violation().and_then(|first| first.steps)) {
        (Expectation::Violated { property, .. }, Some(steps)) => Expectation::Violated { property, steps },
        _ => expects,
    }
}

/// Returns the finding of a system that is as expected.
pub fn found_as_expected(expects: Expectation) -> String {
    match expects {
        Expectation::Verified => "verified".to_string(),
        Expectation::Violated { property, steps } => {
            format!("counterexample to {property} in {} (expected)", text::steps(steps))
        }
    }
}

/// Returns the finding of a search, independently of the expected one.
pub fn finding(report: &Report) -> String {
    match (report.verdict, report.first_violation(), report.limit) {
        (Verdict::Violated, Some(first), _) => format!("violated: {}", violation(first)),
        (Verdict::Incomplete, _, Some(limit)) => format!("incomplete: {}", cut(limit)),
        (Verdict::Incomplete, _, None) => format!("incomplete: {}", left_open(report)),
        (verdict, _, _) => verdict.name().to_string(),
    }
}

/// Returns the first property that was left open though no limit ended the search, with the reason.
fn left_open(report: &Report) -> String {
    let mut open = report.properties.iter().filter_map(|property| Some((property, property.undecided?)));
    open.next()
        .map_or("some properties are undecided".to_string(), |(property, why)| undecided(property, report.explain(why)))
}

/// Returns the reason why a property was left open.
pub fn undecided(property: &PropertyReport, why: impl Display) -> String {
    format!("{} was not decided, because {why}", property.name)
}

/// Returns the way in which a property is violated.
pub fn violation(property: &PropertyReport) -> String {
    let name = property.name;
    match (property.steps, property.vacuity()) {
        (Some(steps), _) => format!("{name} in {}{}", text::steps(steps), least(property)),
        (None, Some(vacuity)) => format!("{name} is {vacuity}"),
        (None, None) => format!("{name} is never reached"),
    }
}

/// Returns the probability that was found, as the end of a sentence, where one is claimed.
pub fn least(property: &PropertyReport) -> String {
    property.probability.map_or(String::new(), |found| format!(", with a minimum probability of {found}"))
}

/// Returns the reason why a search was cut short.
pub fn cut(limit: Limit) -> &'static str {
    match limit {
        Limit::Memory => "the search reached the memory limit",
        Limit::States => "the search reached the state limit",
        Limit::Depth => "the search reached the depth limit",
        Limit::Time => "the search reached the time limit",
        Limit::Interrupt => "the search was interrupted",
        Limit::Walks => "random walks are not exhaustive",
        Limit::Swarm => "a swarm is not exhaustive",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use synod::check::Options;
    use synod::system::Kind;

    fn judged(system: &str, options: Options) -> (Exit, String) {
        let algorithms = samples::algorithms();
        let case = algorithms[0].systems.iter().find(|case| case.name == system).expect("a sample");
        let report = case.check(&options);
        let judgement = judge(case, &report);
        assert_eq!(judgement.exit == Exit::Fine, case.is_met_by(&report));
        (judgement.exit, judgement.words)
    }

    #[test]
    fn expected_verdicts_pass() {
        assert_eq!(judged("holds", Options::default()), (Exit::Fine, "verified".to_string()));
        let words = "counterexample to delivered at most once in 2 steps (expected)";
        assert_eq!(judged("fails", Options::default()), (Exit::Fine, words.to_string()));
    }

    #[test]
    fn unexpected_verdicts_fail() {
        let not_so = |system: &str| {
            let (exit, words) = judged(system, Options::default());
            assert_eq!(exit, Exit::NotSo, "{words}");
            words
        };
        assert_eq!(not_so("miscounted"), "verified, but it has 3 states; expected 1,004");
        assert_eq!(not_so("broken"), "violated: delivered at most once in 2 steps");
        assert_eq!(not_so("vacuous"), "violated: delivered thrice is never reached");
        assert_eq!(not_so("restless"), "violated: at rest is vacuous, because no state is quiescent");
        assert_eq!(not_so("too_good"), "verified; expected: violated, delivered at most twice in 2 steps");
        assert_eq!(
            not_so("too_early"),
            "violated: delivered at most once in 2 steps; expected: violated, delivered at most once in 7 steps"
        );
    }

    #[test]
    fn vacuous_and_unreached_properties_are_described() {
        let words = |kind| {
            let (name, verdict) = ("a reply is true", Verdict::Violated);
            violation(&PropertyReport {
                name,
                kind,
                verdict,
                undecided: None,
                steps: None,
                probability: None,
                trace: None,
            })
        };
        assert_eq!(words(Kind::Always), "a reply is true is vacuous, because its premise never holds");
        assert_eq!(words(Kind::LeadsTo), words(Kind::Always));
        assert_eq!(words(Kind::Sometimes), "a reply is true is never reached");
    }

    #[test]
    fn a_probability_violation_shows_the_minimum() {
        let kind = Kind::WithProbability((8, 9).into());
        let (verdict, steps, probability) = (Verdict::Violated, Some(7), Some((3, 4).into()));
        let heard =
            PropertyReport { name: "all hear", kind, verdict, undecided: None, steps, probability, trace: None };
        assert_eq!(violation(&heard), "all hear in 7 steps, with a minimum probability of 3/4");
    }

    #[test]
    fn an_undecided_property_is_incomplete() {
        let (exit, words) = judged("unfinished", Options::default());
        assert_eq!(exit, Exit::Incomplete);
        let why = "incomplete: delivered twice eventually was not decided, because a state constraint truncates runs";
        assert!(words.starts_with(why) && words.contains("budget"), "{words}");
    }

    #[test]
    fn a_limited_search_is_incomplete_unless_it_finds_an_unexpected_violation() {
        let shallow = Options::default().max_steps(1);
        let words = "incomplete: the search reached the depth limit";
        assert_eq!(judged("holds", shallow.clone()), (Exit::Incomplete, words.to_string()));
        assert_eq!(judged("fails", shallow.clone()), (Exit::Incomplete, words.to_string()));
        // An unexpected violation counts, however the search ended.
        let few = Options { max_states: Some(1), ..Options::default() };
        assert_eq!(judged("wrong_at_once", few).0, Exit::NotSo);
    }
}
