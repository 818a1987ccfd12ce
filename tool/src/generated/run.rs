//! Runs the mutated program on each mutant, and determines what detects it.

use super::process::{self, Ended, Limits};
use super::search::{self, Finding, GRACE, JOB, Job};
use crate::interrupt::Interrupt;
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

/// What detects a mutant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// A property: it is violated, or its expected violation has disappeared.
    Caught(Seen),
    /// No property, but a system has a different number of states.
    Counted(Seen),
    /// No system, but a unit test.
    Tested(Seen),
    /// Nothing.
    Missed,
    /// Nothing, because it changes nothing in any system.
    Unmet,
}

/// Where a mutant was detected, and how.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seen {
    pub system: Option<String>,
    pub why: String,
}

/// A system that has been searched without a mutant.
struct Surveyed {
    label: String,
    job: Job,
    /// The mutants that would change its behavior.
    reached: BTreeSet<u32>,
}

/// Runs a program's mutants in its systems and tests.
pub struct Runner<'a> {
    program: &'a Program,
    interrupt: &'a Interrupt,
    /// From the smallest to the largest.
    systems: Vec<Surveyed>,
    /// Each with the time that it takes without a mutant.
    tests: Vec<(&'a Executable, Duration)>,
}

impl<'a> Runner<'a> {
    pub fn new(program: &'a Program, interrupt: &'a Interrupt) -> Self {
        Runner { program, interrupt, systems: Vec::new(), tests: Vec::new() }
    }

    /// Searches a system without a mutant. If the result is as expected, mutants are later compared with it.
    pub fn survey(&mut self, label: &str, job: Job) -> Result<Finding, String> {
        let (finding, output) = self.search(0, &job, Limits::default())?;
        if let Finding::Expected(baseline) = finding {
            let reached = output.lines().filter_map(|line| line.strip_prefix(switch::REACHED)?.parse().ok()).collect();
            let job = Job { threads: Some(NonZeroUsize::MIN), baseline: Some(baseline), ..job };
            self.systems.push(Surveyed { label: label.to_string(), job, reached });
            self.systems.sort_by_key(|system| system.job.baseline.map(|baseline| baseline.states));
        }
        Ok(finding)
    }

    pub fn has_systems(&self) -> bool {
        !self.systems.is_empty()
    }

    /// Runs the unit tests without a mutant, and returns the first failure.
    pub fn survey_tests(&mut self) -> Result<Option<String>, String> {
        for tests in self.program.tests.iter().flatten() {
            let started = Instant::now();
            if let Some(failure) = self.test(None, tests, None)? {
                return Ok(Some(failure));
            }
            self.tests.push((tests, started.elapsed()));
        }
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

    /// Returns the first test that fails with this mutant.
    fn test(&self, number: Option<u32>, tests: &Executable, time: Option<Duration>) -> Result<Option<String>, String> {
        let mut command = Command::new(&tests.path);
        command.args(["--quiet", "--test-threads=1"]).current_dir(&tests.package).env_remove(switch::VARIABLE);
        command.envs(number.map(|number| (switch::VARIABLE, number.to_string())));
        command.env("CARGO_MANIFEST_DIR", &tests.package);
        Ok(match process::run(&mut command, Limits { time, memory: Some(2 * ADDRESS_SPACE) }, self.interrupt)? {
            Some(Ended { success, output }) => (!success).then(|| first_failure(&output)),
            None => Some("the tests do not end".to_string()),
        })
    }

    /// Searches the systems that a mutant affects until one catches it. If none detects it, runs the unit tests.
    fn run(&self, number: u32) -> Result<Outcome, String> {
        let (mut counted, mut outcome) = (None, Outcome::Unmet);
        for Surveyed { label, job, .. } in self.systems.iter().filter(|system| system.reached.contains(&number)) {
            let time = job.baseline.map(|baseline| baseline.max_time() + GRACE);
            let memory = job.baseline.map(|baseline| baseline.max_memory() + ADDRESS_SPACE);
            let seen = |why: &str| Seen { system: Some(label.clone()), why: why.to_string() };
            match self.search(number, job, Limits { time, memory })?.0 {
                Finding::Caught(why) => return Ok(Outcome::Caught(seen(&why))),
                Finding::Counted(why) => counted = counted.or(Some(seen(&why))),
                Finding::Incomplete => counted = counted.or(Some(seen("the search exceeded its limits"))),
                Finding::Expected(_) => outcome = Outcome::Missed,
            }
        }
        if let Some(seen) = counted {
            return Ok(Outcome::Counted(seen));
        }
        for (tests, time) in &self.tests {
            if let Some(why) = self.test(Some(number), tests, Some(search::time_limit(*time) + GRACE))? {
                return Ok(Outcome::Tested(Seen { system: None, why }));
            }
        }
        Ok(outcome)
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

/// Names the first test in the list of failures that ends the output.
fn first_failure(output: &str) -> String {
    let names = output.rsplit_once("failures:\n").map_or("", |(_, names)| names);
    let name = names.lines().next().map_or("", str::trim);
    if name.is_empty() { "the tests crash".to_string() } else { format!("the test {name} fails") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_test_that_fails_is_named() {
        let output = "running 3 tests\n.FF\nfailures:\n\n---- a::b stdout ----\n\
                      failures:\n    a::b\n    a::c\n\ntest result: FAILED.";
        assert_eq!(first_failure(output), "the test a::b fails");
        assert_eq!(first_failure("running 3 tests\n."), "the tests crash");
    }
}
