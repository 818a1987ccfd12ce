//! Runs the mutated program on each mutant, and determines what detects it.

use super::process::{self, Ended, Limits};
use super::search::{self, Finding, GRACE, JOB, Job, SOAK_EVENTS};
use crate::interrupt::Interrupt;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::time::{Duration, Instant};
use std::{env, thread};
use synod_mutator::{Executable, Mutation, Program, switch};

/// The address space of a mutated program, in addition to the memory of its search.
const ADDRESS_SPACE: u64 = 2 << 30;

/// Systems with more states are searched only after the unit tests, which are faster.
const SMALL: u64 = 10_000;

/// What detects a mutant.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub enum Outcome {
    /// A property: it is violated, or its expected violation has disappeared.
    Caught(Seen),
    /// No property or test, but a system has a different number of states.
    Counted(Seen),
    /// No property of a small system, but a unit test.
    Tested(Seen),
    /// Nothing.
    Missed,
    /// Nothing, because it changes nothing in any system.
    Unmet,
}

/// Where a mutant was detected, and how.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Seen {
    pub system: Option<String>,
    pub why: String,
}

/// A system, or a batch of runs of a soak system, that has been searched without a mutant.
struct Surveyed {
    label: String,
    job: Job,
    /// The number of states by which it is ordered among the others.
    rank: u64,
    /// The mutants that would change its behavior.
    reached: BTreeSet<u32>,
}

/// A unit test that has passed without a mutant.
struct Test<'a> {
    executable: &'a Executable,
    name: String,
    time: Duration,
    /// The mutants that would change its behavior.
    reached: BTreeSet<u32>,
}

/// Runs a program's mutants in its systems and tests.
pub struct Runner<'a> {
    program: &'a Program,
    interrupt: &'a Interrupt,
    /// From the smallest to the largest.
    systems: Vec<Surveyed>,
    /// From the fastest to the slowest.
    tests: Vec<Test<'a>>,
    /// The number of states up to which a system precedes the tests.
    small: u64,
}

impl<'a> Runner<'a> {
    pub fn new(program: &'a Program, interrupt: &'a Interrupt, tests_last: bool) -> Self {
        let small = if tests_last { u64::MAX } else { SMALL };
        Runner { program, interrupt, systems: Vec::new(), tests: Vec::new(), small }
    }

    /// Searches a system without a mutant. If the result is as expected, mutants are later compared with it.
    pub fn survey(&mut self, label: &str, job: Job) -> Result<Finding, String> {
        self.survey_after(label, job, 0)
    }

    /// Like [`survey`](Self::survey), for a soak system. Its batches follow the unit tests, and alternate with those of
    /// the other soak systems.
    pub fn survey_soak(&mut self, label: &str, job: Job) -> Result<Finding, String> {
        let (mut runs, mut events) = (0, 0);
        loop {
            match self.survey_after(label, Job { skipped_runs: Some(runs), ..job.clone() }, SMALL + events)? {
                Finding::Expected(batch) if events + batch.states < SOAK_EVENTS => {
                    (runs, events) = (runs + batch.runs, events + batch.states);
                }
                finding => return Ok(finding),
            }
        }
    }

    /// Surveys a job, and ranks it as if it had `offset` more states.
    fn survey_after(&mut self, label: &str, job: Job, offset: u64) -> Result<Finding, String> {
        let (finding, output) = self.search(0, &job, Limits::default())?;
        if let Finding::Expected(baseline) = finding {
            let (rank, reached) = (offset + baseline.states, reached(&output));
            let job = Job { threads: Some(NonZeroUsize::MIN), baseline: Some(baseline), ..job };
            self.systems.push(Surveyed { label: label.to_string(), job, rank, reached });
            self.systems.sort_by_key(|system| system.rank);
        }
        Ok(finding)
    }

    pub fn has_systems(&self) -> bool {
        !self.systems.is_empty()
    }

    /// Runs each unit test without a mutant, and returns the first failure.
    pub fn survey_tests(&mut self) -> Result<Option<String>, String> {
        for executable in self.program.tests.iter().flatten() {
            let list = self.run_tests(executable, &["--list", "--format=terse"], 0, None)?;
            let Some(Ended { success: true, output: list }) = list else {
                return Ok(Some("the tests cannot be listed".to_string()));
            };
            for name in list.lines().filter_map(|line| line.strip_suffix(": test")) {
                let started = Instant::now();
                let Some(Ended { success: true, output }) = self.run_tests(executable, &["--exact", name], 0, None)?
                else {
                    return Ok(Some(format!("the test {name} fails")));
                };
                let (name, time, reached) = (name.to_string(), started.elapsed(), reached(&output));
                self.tests.push(Test { executable, name, time, reached });
            }
        }
        self.tests.sort_by_key(|test| test.time);
        Ok(None)
    }

    /// The program gets this process's arguments, so that its `main` reaches this command again.
    fn search(&self, number: u32, job: &Job, limits: Limits) -> Result<(Finding, String), String> {
        let mut command = Command::new(&self.program.path);
        command.args(env::args_os().skip(1)).env(switch::VARIABLE, number.to_string());
        command.env(JOB, serde_json::to_string(job).expect("a job is valid JSON"));
        let caught = |why: &str| Finding::Caught(why.to_string());
        Ok(match process::run(&mut command, limits, self.interrupt)? {
            Some(Ended { output, .. }) => (Finding::read(&output).unwrap_or(caught("the process crashed")), output),
            None => (caught("a step does not terminate"), String::new()),
        })
    }

    fn run_tests(
        &self,
        tests: &Executable,
        arguments: &[&str],
        number: u32,
        time: Option<Duration>,
    ) -> Result<Option<Ended>, String> {
        let mut command = Command::new(&tests.path);
        command.args(arguments).arg("--test-threads=1").current_dir(&tests.package);
        command.env(switch::VARIABLE, number.to_string()).env("CARGO_MANIFEST_DIR", &tests.package);
        process::run(&mut command, Limits { time, memory: Some(2 * ADDRESS_SPACE) }, self.interrupt)
    }

    /// Tries the checks that a mutant affects until one detects it: small systems, unit tests, and large systems.
    fn run(&self, number: u32) -> Result<Outcome, String> {
        let systems = self.systems.iter().filter(|system| system.reached.contains(&number));
        let (small, large) = systems.partition(|system| system.rank <= self.small);
        let outcome = self.search_all(number, small, Outcome::Unmet)?;
        if let Outcome::Caught(_) = outcome {
            return Ok(outcome);
        }
        match self.first_failure(number)? {
            Some(why) => Ok(Outcome::Tested(Seen { system: None, why })),
            None => self.search_all(number, large, outcome),
        }
    }

    /// Searches `systems` until one catches the mutant. `outcome` is that of the earlier searches.
    fn search_all(&self, number: u32, systems: Vec<&Surveyed>, mut outcome: Outcome) -> Result<Outcome, String> {
        for Surveyed { label, job, .. } in systems {
            let time = job.baseline.map(|baseline| baseline.max_time() + GRACE);
            let memory = job.baseline.map(|baseline| baseline.max_memory() + ADDRESS_SPACE);
            let seen = |why: &str| Seen { system: Some(label.clone()), why: why.to_string() };
            outcome = match (self.search(number, job, Limits { time, memory })?.0, outcome) {
                (Finding::Caught(why), _) => return Ok(Outcome::Caught(seen(&why))),
                (_, counted @ Outcome::Counted(_)) => counted,
                (Finding::Counted(why), _) => Outcome::Counted(seen(&why)),
                (Finding::Incomplete, _) => Outcome::Counted(seen("the search exceeded its limits")),
                (Finding::Expected(_), _) => Outcome::Missed,
            };
        }
        Ok(outcome)
    }

    fn first_failure(&self, number: u32) -> Result<Option<String>, String> {
        for Test { executable, name, time, .. } in self.tests.iter().filter(|test| test.reached.contains(&number)) {
            match self.run_tests(executable, &["--exact", name], number, Some(search::time_limit(*time)))? {
                Some(Ended { success: true, .. }) => {}
                Some(_) => return Ok(Some(format!("the test {name} fails"))),
                None => return Ok(Some(format!("the test {name} does not end"))),
            }
        }
        Ok(None)
    }

    /// Runs `mutants` on `threads` threads, and reports their outcomes in order until `report` returns `false`.
    pub fn run_all(
        &self,
        mutants: &[&Mutation],
        threads: usize,
        mut report: impl FnMut(&Mutation, Outcome) -> bool,
    ) -> Result<(), String> {
        let next = AtomicUsize::new(0);
        thread::scope(|scope| {
            // Dropping the receiver stops the workers.
            let (sender, outcomes) = mpsc::channel();
            for _ in 0..threads {
                let (sender, next) = (sender.clone(), &next);
                scope.spawn(move || {
                    while let Some(mutant) = mutants.get(next.fetch_add(1, Ordering::Relaxed))
                        && sender.send((mutant.number, self.run(mutant.number))).is_ok()
                    {}
                });
            }
            drop(sender);
            let mut early = BTreeMap::new();
            for mutant in mutants {
                let outcome = loop {
                    if let Some(outcome) = early.remove(&mutant.number) {
                        break outcome;
                    }
                    match outcomes.recv() {
                        Ok((number, outcome)) => early.insert(number, outcome),
                        Err(_) => return Ok(()),
                    };
                };
                if !report(mutant, outcome?) {
                    break;
                }
            }
            Ok(())
        })
    }
}

/// Returns the mutants that would have changed the run with this output.
fn reached(output: &str) -> BTreeSet<u32> {
    output.lines().filter_map(|line| line.strip_prefix(switch::REACHED)?.parse().ok()).collect()
}
