//! Grades a stage: searches and samples each of its workloads.

use super::grade::{Failure, Grade};
use super::run::{Run, Violation};
use super::scenario::Scenario;
use super::shrink::{self, Sample};
use super::timely::{self, IN_FLIGHT_MAX, TIMEOUTS_MAX};
use super::{Stage, adversary, episodes, turns};
use std::io::Write;
use synod::check::{Limit, Report, Verdict, check};
use synod::random::Random;
use synod::system::{AnyStep, AnySystem, NO_PANIC, Trace};

/// The number of states that a stage searches, in all its workloads.
const STATES: u64 = 100_000;
/// The numbers of states of a [narrow](super::narrow) search, in successive attempts. States are cheap as long as
/// they consist of the same few processes, because the checker calls a handler only once for each input.
const NARROW_STATES: [u64; 3] = [50_000, 300_000, 2_000_000];
/// An attempt that needs more calls of handlers is the last. That happens if a solution logs every message, say.
const NARROW_HANDLER_CALLS: u64 = 20_000;
/// The number of events that a stage simulates to check safety.
const EVENTS: u64 = 300_000;
/// The [work](Run::work) of a stage's sampled runs.
const WORK: u64 = 16_000_000;
/// The first stage runs after every edit, so it has only this fraction of these limits.
const FIRST_STAGE_DIVISOR: u64 = 10;
/// Leaving out steps cannot make every run short, so the grader collects up to this many failures.
const FAILURES_COMPARED: usize = 16;
/// The number of steps that are shown after the last request or fault of a run that makes no progress.
const IDLE_STEPS_SHOWN: usize = 12;

const DETERMINISM: &str = "determinism";
const SHORTEST: &str = "This is a shortest run that violates it.";
const NARROWED: &str = "This run with few timeouts violates it. A shorter one may exist.";
const SHORTENED: &str = "This sampled run violates it. The grader has shortened the run.";

/// The name of each property of an assignment, and what it requires in plain words.
pub(super) type Meanings = &'static [(&'static str, &'static str)];

/// Grades one solution to one assignment. Each assignment's module has a function that creates it.
pub struct Grader {
    pub(super) assignment: &'static str,
    meanings: Meanings,
    scenarios: Vec<Scenario>,
    seed: u64,
    effort_percent: u64,
}

impl Grader {
    pub(super) fn new(assignment: &'static str, meanings: Meanings, scenarios: Vec<Scenario>) -> Self {
        Grader { assignment, meanings, scenarios, seed: 0, effort_percent: 100 }
    }

    /// Selects other sampled runs. The default is 0.
    #[must_use]
    pub fn seed(self, seed: u64) -> Self {
        Grader { seed, ..self }
    }

    /// Scales the numbers of searched states and of sampled runs. The default is 100.
    #[must_use]
    pub fn effort_percent(self, percent: u32) -> Self {
        Grader { effort_percent: percent.into(), ..self }
    }

    /// Returns the stages of the assignment, in order.
    pub fn stages(&self) -> Vec<Stage> {
        let is_graded = |stage: &Stage| self.scenarios.iter().any(|scenario| scenario.stage == *stage);
        Stage::ALL.iter().copied().filter(is_graded).collect()
    }

    /// Returns the name of each of the assignment's properties, and what it requires.
    pub fn properties(&self) -> &'static [(&'static str, &'static str)] {
        self.meanings
    }

    /// Grades a stage on the calling thread. The same solution always gets the same grade.
    ///
    /// # Panics
    ///
    /// Panics if the assignment does not have this stage.
    pub fn grade(&self, stage: Stage) -> Grade {
        let scenarios = Vec::from_iter(self.scenarios.iter().filter(|scenario| scenario.stage == stage));
        assert!(!scenarios.is_empty(), "the assignment {} has no stage {}", self.assignment, stage.name());
        let divisor = scenarios.len() as u64 * if stage == Stage::NoFaults { FIRST_STAGE_DIVISOR } else { 1 };
        let share = |total: u64| (self.scaled(total) / divisor).max(1);
        let mut grade = Grade::new(self.assignment, stage);
        grade.failure = scenarios.into_iter().find_map(|scenario| {
            self.search(scenario, share(STATES), &mut grade)
                .or_else(|| self.search_narrowly(scenario, &mut grade))
                .or_else(|| self.sample(scenario, share(WORK), &mut grade))
                .or_else(|| self.simulate(scenario, share(EVENTS), &mut grade))
        });
        grade
    }

    /// Grades a stage in a test, and prints the grade.
    ///
    /// # Panics
    ///
    /// Panics if the solution fails the stage, or if the assignment does not have it.
    #[track_caller]
    pub fn test(&self, stage: Stage) {
        let grade = self.grade(stage);
        assert!(grade.is_passed(), "\n{grade}");
        // `eprintln!` would be captured, and "ok" alone does not say that the runs were sampled.
        let _ = writeln!(std::io::stderr(), "{grade}");
    }

    fn search(&self, scenario: &Scenario, states: u64, grade: &mut Grade) -> Option<Failure> {
        let report = match self.run_search(scenario, &scenario.safety, states, grade) {
            Ok(report) => report,
            Err(failure) => return Some(*failure),
        };
        grade.is_exhaustive &= report.limit.is_none();
        let (property, trace) = shortest_violation(&report)?;
        let mut failure = self.failure(scenario, property, Vec::new(), SHORTEST.into());
        failure.steps = scenario.safety.steps(trace).unwrap_or_default();
        failure.trace = trace.clone();
        failure.is_shortest = true;
        Some(failure)
    }

    fn search_narrowly(&self, scenario: &Scenario, grade: &mut Grade) -> Option<Failure> {
        // A complete search has already seen these runs.
        if grade.is_exhaustive {
            return None;
        }
        scenario.narrow.iter().find_map(|system| self.search_while_cheap(scenario, system, grade))
    }

    fn search_while_cheap(&self, scenario: &Scenario, system: &AnySystem, grade: &mut Grade) -> Option<Failure> {
        let states_before = grade.states;
        for states in NARROW_STATES {
            // Each attempt visits the states of the last one again.
            grade.states = states_before;
            let report = match self.run_search(scenario, system, self.scaled(states), grade) {
                Ok(report) => report,
                Err(failure) => return Some(*failure),
            };
            if let Some((property, trace)) = shortest_violation(&report) {
                return Some(match system.steps(trace) {
                    Some(steps) => self.failure(scenario, property, steps, NARROWED.into()),
                    None => self.failure(scenario, DETERMINISM, Vec::new(), trace.to_string()),
                });
            }
            if report.limit.is_none() || report.handler_calls > self.scaled(NARROW_HANDLER_CALLS) {
                break;
            }
        }
        None
    }

    fn scaled(&self, limit: u64) -> u64 {
        (limit * self.effort_percent / 100).max(1)
    }

    /// Fails if the checker refuses the solution.
    fn run_search(
        &self,
        scenario: &Scenario,
        system: &AnySystem,
        states: u64,
        grade: &mut Grade,
    ) -> Result<Report, Box<Failure>> {
        let report = check(system).threads(1).max_states(states).try_run();
        let report = report.map_err(|refused| self.failure(scenario, DETERMINISM, Vec::new(), refused.to_string()))?;
        assert!(report.limit != Some(Limit::Memory), "cannot grade: the search ran out of memory");
        grade.states += report.unique;
        Ok(report)
    }

    /// The simulation's strategies find some violations of safety that the sampled runs miss.
    fn simulate(&self, scenario: &Scenario, events: u64, grade: &mut Grade) -> Option<Failure> {
        let simulation = scenario.uncongested.simulation().expect("the settings of a stage do not conflict");
        let failure = match simulation.search(Random::new(self.seed).next_number(), events) {
            Ok(summary) => {
                grade.runs += summary.runs;
                return None;
            }
            Err(failure) => failure,
        };
        grade.runs += failure.runs_before + 1;
        let shrunk = failure.shrink();
        Some(match shrunk.trace.as_ref().and_then(|trace| scenario.safety.steps(trace)) {
            Some(steps) => self.failure(scenario, shrunk.property, steps, SHORTENED.to_string()),
            None => self.failure(scenario, DETERMINISM, Vec::new(), shrunk.to_string()),
        })
    }

    fn sample(&self, scenario: &Scenario, work_max: u64, grade: &mut Grade) -> Option<Failure> {
        let start = Run::new(scenario);
        let mut seeds = Random::new(self.seed);
        let mut work = 0;
        let mut failures: Vec<Sample<'_>> = Vec::new();
        while work < work_max && failures.len() < FAILURES_COMPARED {
            let mut run = start.clone();
            let mut random = Random::new(seeds.next_number());
            let timely_seed = seeds.next_number();
            let has_adversary = work > 0 && !scenario.is_always_timely;
            let disturb = match random.below(if scenario.has_leaders { 5 } else { 3 }) {
                0 => adversary::disturb,
                1 | 2 => episodes::disturb,
                _ => turns::disturb,
            };
            let disturbed = if has_adversary { disturb(&mut run, &mut random) } else { Ok(()) };
            let result = disturbed.and_then(|()| timely::finish(&mut run, timely_seed, TIMEOUTS_MAX));
            grade.runs += 1;
            work += run.work;
            if let Err(violation) = result
                && failures.first().is_none_or(|first| first.violation.property() == violation.property())
            {
                failures.push(Sample { run, violation, seed: timely_seed });
                if !has_adversary {
                    break;
                }
            }
        }
        let (run, violation) = shrink::shortest(failures)?;
        Some(self.sampled_failure(run, violation))
    }

    fn sampled_failure(&self, mut run: Run<'_>, violation: Violation) -> Failure {
        let faults = match run.faulty_steps {
            0 => "This run has no faults, and no timer fires early.".to_string(),
            steps => format!("After step {steps} there are no faults, and no timer fires early."),
        };
        let explanation = match violation {
            Violation::Safety(_) => SHORTENED.to_string(),
            Violation::Stuck(_) => format!("{faults} At its end, no message can arrive and no timer is set."),
            Violation::Starved(_) => format!(
                "{faults} The property still did not hold {} steps later; only the first of them are shown.",
                run.steps.len() - run.requested_steps
            ),
            Violation::Flood => format!("{faults} Messages kept multiplying; only the first steps are shown."),
        };
        if matches!(violation, Violation::Starved(_) | Violation::Flood) {
            run.steps.truncate(run.requested_steps + IDLE_STEPS_SHOWN);
        }
        self.failure(run.scenario, violation.property(), run.steps, explanation)
    }

    fn failure(
        &self,
        scenario: &Scenario,
        property: &'static str,
        steps: Vec<AnyStep>,
        explanation: String,
    ) -> Failure {
        let meaning = match property {
            NO_PANIC => "A handler must not panic, or address a process that does not exist.".to_string(),
            DETERMINISM => "A handler must depend only on its arguments: no clock, random generator or global.".into(),
            Violation::BOUNDED_TRAFFIC => format!("Without faults, at most {IN_FLIGHT_MAX} messages may be in flight."),
            _ => {
                let meaning = self.meanings.iter().find(|(name, _)| *name == property);
                meaning.expect("an assignment explains each of its properties").1.to_string()
            }
        };
        Failure {
            property,
            meaning,
            explanation,
            workload: scenario.about,
            system: scenario.system.clone(),
            trace: scenario.system.trace(&steps),
            steps,
            is_shortest: false,
        }
    }
}

fn shortest_violation(report: &Report) -> Option<(&'static str, &Trace)> {
    // A vacuous property is violated without a run. The solution then does too little, which the goals show.
    let violated = report.properties.iter().filter(|property| property.verdict == Verdict::Violated);
    let runs = violated.filter_map(|property| Some((property.name, property.trace.as_ref()?)));
    runs.min_by_key(|(_, trace)| trace.steps.len())
}
