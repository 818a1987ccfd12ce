//! Checks a system with random walks or a swarm, which can refute its expected verdict but never confirm it.

use crate::exit::Exit;
use crate::judge::{Judgement, cut, found_as_expected, violation};
use crate::text::{counted, grouped, steps};
use synod::check::{Limit, PropertyReport, Report, Walked};
use synod_testkit::{Case, Expectation};

/// Judges a system by the report on random walks.
pub fn judge(case: &Case, report: &Report, walked: &Walked) -> Judgement {
    let seen = seen(report, walked);
    let judgement = |exit, words: String| Judgement { exit, words: format!("{words}; {seen}") };
    // A swarm counts states without the system's reductions.
    let too_many = !walked.is_swarm && case.expects == Expectation::Verified && report.unique > case.unique;
    match (report.first_violation(), case.expects) {
        (Some(first), Expectation::Verified) => judgement(Exit::NotSo, format!("violated: {}", violation(first))),
        (None, _) if too_many => {
            judgement(Exit::NotSo, format!("it has more states than the expected {}", grouped(case.unique)))
        }
        (None, _) => Judgement { exit: Exit::Incomplete, words: format!("incomplete: {seen}") },
        (Some(first), _) if case.system.is_resized() => {
            judgement(Exit::Incomplete, format!("violated: {}", violation(first)))
        }
        (Some(_), Expectation::Violated { property, steps }) if report.violates(property, steps) => {
            judgement(Exit::Incomplete, found_as_expected(case.expects))
        }
        (Some(first), Expectation::Violated { property, steps: least }) => {
            let expected = format!("the shortest counterexample to {property} should have {}", steps(least));
            let exit = if is_shorter(first, least) { Exit::NotSo } else { Exit::Incomplete };
            judgement(exit, format!("violated: {}, and {expected}", violation(first)))
        }
    }
}

/// Returns whether a violation is shorter than the shortest one that is expected.
fn is_shorter(first: &PropertyReport, least: usize) -> bool {
    first.steps.is_none_or(|steps| steps < least)
}

/// Returns a text like "100 random walks of at most 1,000 steps from seed 1 saw 1,234 states, 12.3 % of all".
fn seen(report: &Report, walked: &Walked) -> String {
    let Walked { walks, begun, share, .. } = walked;
    let all = match walked.is_swarm {
        true if walks.count == 1 => "1 bounded search".to_string(),
        true => format!("{} bounded searches", grouped(walks.count)),
        false => counted(walks.count, "random walk"),
    };
    let made = if *begun == walks.count { all } else { format!("{} of {all}", grouped(*begun)) };
    let at_least = if walked.is_swarm { "at least " } else { "" };
    let (length, states) = (steps(walks.steps), counted(report.unique, "state"));
    let share = share.map_or(String::new(), |share| format!(", {} of all", percent(share)));
    let limit = report.limit.filter(|limit| !matches!(limit, Limit::Walks | Limit::Swarm));
    let limit = limit.map_or(String::new(), |limit| format!("; {}", cut(limit)));
    format!("{made} of at most {length} from seed {} saw {at_least}{states}{share}{limit}", walks.seed)
}

fn percent(share: f64) -> String {
    match share * 100.0 {
        tiny if tiny < 0.05 => "less than 0.1 %".to_string(),
        percent => format!("{percent:.1} %"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use synod::check::{Options, Walks};

    fn judged(system: &str, options: &Options, count: u64) -> (Exit, String) {
        let algorithms = samples::algorithms();
        let case = algorithms[0].systems.iter().find(|case| case.name == system).expect("a sample");
        let report = case.walk(options, Walks { seed: 5, count, steps: 10 }).expect("a good system");
        let Judgement { exit, words } = judge(case, &report, &report.walked.expect("it has walked"));
        (exit, words)
    }

    /// Does the same with a single walk.
    fn judged_by_one(system: &str) -> (Exit, String) {
        judged(system, &Options::default(), 1)
    }

    #[test]
    fn walks_never_verify_a_system() {
        let words = "incomplete: 2 random walks of at most 10 steps from seed 5 saw 3 states, 100.0 % of all";
        assert_eq!(judged("holds", &Options::default(), 2), (Exit::Incomplete, words.to_string()));
        let words = "incomplete: 1 random walk of at most 10 steps from seed 5 saw 3 states, 0.3 % of all";
        assert_eq!(judged_by_one("miscounted"), (Exit::Incomplete, words.to_string()));
        // A state that the walks have not reached may still be reachable.
        assert_eq!(judged_by_one("vacuous").0, Exit::Incomplete);
    }

    #[test]
    fn an_unexpected_violation_fails() {
        let words = "violated: delivered at most once in 2 steps; \
                     1 random walk of at most 10 steps from seed 5 saw 3 states, 100.0 % of all";
        assert_eq!(judged_by_one("broken"), (Exit::NotSo, words.to_string()));
        let (exit, words) = judged_by_one("undercounted");
        assert_eq!(exit, Exit::NotSo);
        assert!(words.starts_with("it has more states than the expected 2; 1 random walk "), "{words}");
    }

    #[test]
    fn an_expected_violation_is_not_confirmed_by_walks() {
        let (exit, words) = judged_by_one("fails");
        assert_eq!(exit, Exit::Incomplete);
        let expected =
            "counterexample to delivered at most once in 2 steps (expected); 1 random walk of at most 10 steps";
        assert!(words.starts_with(expected), "{words}");
        assert!(words.ends_with("saw 3 states"), "how many there are is not known: {words}");
        let (exit, words) = judged_by_one("too_early");
        assert_eq!(exit, Exit::NotSo);
        let why = "and the shortest counterexample to delivered at most once should have 7 steps";
        assert!(words.contains(why), "{words}");
        let (exit, words) = judged_by_one("too_late");
        assert_eq!(exit, Exit::Incomplete, "it may have a shorter run: {words}");
    }

    #[test]
    fn a_limit_that_ends_the_walks_is_reported() {
        let options = Options { max_states: Some(1), ..Options::default() };
        let (exit, words) = judged("restless", &options, 500);
        assert_eq!(exit, Exit::Incomplete);
        assert!(
            words.contains(" of 500 random walks ") && words.ends_with("; the search reached the state limit"),
            "{words}"
        );
    }

    #[test]
    fn percentages_are_readable() {
        assert_eq!(
            [0.0, 0.0004, 0.000_6, 0.123_4, 1.0].map(percent),
            ["less than 0.1 %", "less than 0.1 %", "0.1 %", "12.3 %", "100.0 %"]
        );
    }
}
