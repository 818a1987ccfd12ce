//! The part that runs in the mutated program: searches one system, and prints what it found.

use serde::{Deserialize, Serialize};
use std::io::Write;
use std::num::NonZeroUsize;
use std::time::{Duration, Instant};
use synod::check::{Options, Report, Verdict};
use synod::system::Kind;
use synod_testkit::{Algorithm, Case, Expectation};

/// The environment variable that holds a [`Job`], as JSON.
pub const JOB: &str = "SYNOD_MUTANT_JOB";
/// The start of the line that has the [`Finding`].
const RESULT: &str = "synod: result ";

/// A mutant's search may find this multiple of the original states, plus `EXTRA_STATES`.
const GROWTH: u64 = 4;
const EXTRA_STATES: u64 = 1_000;
/// A run with a mutant may take this multiple of the original time, plus `GRACE`, because the machine may be busy.
const SLOWDOWN: u32 = 20;
pub const GRACE: Duration = Duration::from_secs(10);

/// The number of events for which a soak system is simulated.
pub const SOAK_EVENTS: u64 = 30_000;
/// A soak system's runs are divided into batches of at least this many events. A mutant skips the batches that it
/// cannot affect.
const BATCH_EVENTS: u64 = 1_500;

/// A request to search one system.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Job {
    pub(super) algorithm: String,
    pub(super) system: String,
    pub(super) threads: Option<NonZeroUsize>,
    pub(super) max_states: Option<u64>,
    /// For one batch of a soak system, the number of runs before it.
    pub(super) skipped_runs: Option<u64>,
    /// The search without a mutant, if it has run.
    pub(super) baseline: Option<Baseline>,
}

/// The size and cost of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Baseline {
    /// The number of states, or of events in the runs of a soak system.
    pub states: u64,
    /// The number of runs of a soak system.
    pub runs: u64,
    /// The length of the expected counterexample.
    steps: Option<usize>,
    bytes: u64,
    /// The elapsed time, multiplied by the number of threads.
    time: Duration,
}

impl Baseline {
    pub fn max_time(&self) -> Duration {
        time_limit(self.time)
    }

    pub fn max_memory(&self) -> u64 {
        (1 << 30) + self.bytes * GROWTH * 2
    }
}

/// Returns the time limit for a run with a mutant, given the time of the run without one.
pub fn time_limit(original: Duration) -> Duration {
    original * SLOWDOWN + GRACE
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub enum Finding {
    /// The verdict and the number of states are as expected.
    Expected(Baseline),
    /// Only the number of states differs.
    Counted(String),
    /// The search has reached a limit.
    Incomplete,
    /// The verdict differs.
    Caught(String),
}

impl Finding {
    /// Reads the output of a search. There is no finding if the program has crashed.
    pub fn read(output: &str) -> Option<Finding> {
        output.lines().rev().find_map(|line| serde_json::from_str(line.strip_prefix(RESULT)?).ok())
    }
}

impl Job {
    /// Returns the job that this process was started for, if any.
    pub fn of_this_process() -> Option<Job> {
        serde_json::from_str(&std::env::var(JOB).ok()?).ok()
    }

    /// Creates a job that compares a system with its pinned result.
    pub fn new(system: String) -> Self {
        Job { system, ..Job::default() }
    }

    /// Like [`run`](Self::run), for a job whose system belongs to one of `algorithms`.
    pub fn run_among(&self, algorithms: &[Algorithm]) {
        self.run(algorithms.iter().find(|it| it.name == self.algorithm).map_or(&[], |it| &it.systems));
    }

    /// Searches the job's system, which is one of `cases`, and prints the finding.
    pub fn run(&self, cases: &[Case]) {
        let finding = match cases.iter().find(|case| case.name == self.system) {
            Some(case) if case.system.is_soak() => self.soak(case).unwrap_or_else(Finding::Caught),
            Some(case) => self.search(case),
            None => Finding::Caught("the rebuilt program, with default and required features, lacks it".to_string()),
        };
        let finding = serde_json::to_string(&finding).expect("a finding is valid JSON");
        // The mutated code may have printed part of a line.
        let _ = writeln!(std::io::stdout(), "\n{RESULT}{finding}");
    }

    fn search(&self, case: &Case) -> Finding {
        let states = self.baseline.map(|baseline| baseline.states).or(case.states());
        let options = Options {
            threads: self.threads,
            max_states: states.map(|states| states * GROWTH + EXTRA_STATES).or(self.max_states),
            max_time: self.baseline.as_ref().map(Baseline::max_time),
            max_memory: self.baseline.as_ref().map(Baseline::max_memory),
            ..Options::default()
        };
        match case.try_check(&options) {
            // A search may overshoot its limit, but every shard must choose the same systems.
            Ok(report) if states.is_none() && self.max_states.is_some_and(|limit| report.unique > limit) => {
                Finding::Incomplete
            }
            Ok(report) => self.classify(case, &report, states.unwrap_or(report.unique)),
            Err(refused) => Finding::Caught(refused.to_string()),
        }
    }

    /// Repeats the runs of the baseline. Without one, it simulates whole runs until there are enough events.
    fn soak(&self, case: &Case) -> Result<Finding, String> {
        let (simulation, started) = (case.system.simulation().map_err(|why| why.to_string())?, Instant::now());
        let wanted = if self.skipped_runs.is_some() { BATCH_EVENTS } else { SOAK_EVENTS };
        let (mut runs, mut events) = (0, 0);
        while self.baseline.map_or(events < wanted, |baseline| runs < baseline.runs) {
            let (first, count) = (1 + self.skipped_runs.unwrap_or(0) + runs, self.baseline.map_or(1, |it| it.runs));
            let summary = simulation.search_seeds(first..first + count, SOAK_EVENTS);
            events += summary.map_err(|failure| format!("{} is violated", failure.property))?.events;
            runs += count;
        }
        // A mutant may prolong a run up to the limit on events.
        let time = started.elapsed().mul_f64(SOAK_EVENTS as f64 / events as f64);
        Ok(Finding::Expected(Baseline { states: events, runs, time, ..Baseline::default() }))
    }

    fn classify(&self, case: &Case, report: &Report, states: u64) -> Finding {
        let expected = match case.expects {
            Expectation::Verified => None,
            Expectation::Violated { property, steps } => {
                Some((property, self.baseline.and_then(|baseline| baseline.steps).unwrap_or(steps)))
            }
        };
        if case.is_met_by(report) && report.unique == states {
            let steps = expected.and_then(|(property, _)| report.property(property).steps);
            let bytes = (report.bytes_per_state * states as f64) as u64;
            let time = report.time * report.threads as u32;
            return Finding::Expected(Baseline { states, runs: 0, steps, bytes, time });
        }
        let disappeared = || Finding::Caught("the expected violation did not occur".to_string());
        let counted = || Finding::Counted(format!("{} states, expected {states}", report.unique));
        match (expected, report.first_violation()) {
            (Some((property, steps)), None) if is_overdue(report, property, steps) => disappeared(),
            _ if report.verdict == Verdict::Incomplete && report.limit.is_some() => Finding::Incomplete,
            (None, _) if report.verdict == Verdict::Verified => counted(),
            (Some((property, steps)), _) if report.violates(property, steps) => counted(),
            (_, Some(first)) => Finding::Caught(format!("{} is violated", first.name)),
            (Some(_), None) => disappeared(),
            (None, None) => {
                let unverified = report.properties.iter().find(|property| property.verdict != Verdict::Verified);
                Finding::Caught(format!("{} is not verified", unverified.map_or("the system", |it| it.name)))
            }
        }
    }
}

/// Returns whether a search has passed the depth at which an invariant should be violated. The initial state has depth
/// 1.
fn is_overdue(report: &Report, property: &str, steps: usize) -> bool {
    let is_invariant = report.properties.iter().any(|known| known.name == property && known.kind == Kind::Always);
    is_invariant && report.depth > steps.saturating_add(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_finding_is_read_among_other_output() {
        let output = format!("{{\"printed\":1}}\n{RESULT}{{\"Caught\":\"agreement is violated\"}}\nmore\n");
        assert_eq!(Finding::read(&output), Some(Finding::Caught("agreement is violated".to_string())));
        assert_eq!(Finding::read(&output[..30]), None);
    }
}
