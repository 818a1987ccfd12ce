//! Runs the runner on each mutant, and reads whether a system detected it.

use super::program::{Mutation, Program};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;

/// Who notices an error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// A property: something falls that should hold, or does not fall that should.
    Caught(Seen),
    /// No property; but a system has another number of states than is pinned.
    Counted(Seen),
    /// No system, but a test of the algorithm's own.
    Tested(Seen),
    /// Nobody.
    Missed,
    /// Nobody, since it changes nothing in any system.
    Unmet,
}

/// Where something was noticed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Seen {
    /// The system, if it was one.
    pub system: Option<String>,
    /// What is wrong there.
    pub why: String,
}

/// A line that the program prints.
#[derive(Deserialize)]
#[serde(untagged)]
enum Line {
    Noticed {
        falls: bool,
        #[serde(flatten)]
        seen: Seen,
    },
    Surveyed(Surveyed),
    End(End),
}

/// The errors that would change something in a system.
#[derive(Deserialize)]
struct Surveyed {
    system: String,
    errors: Vec<u32>,
}

/// The systems that an error changes something in, from the smallest up.
pub type Survey = BTreeMap<u32, Vec<String>>;

#[derive(Deserialize)]
enum End {
    #[serde(rename = "end")]
    End,
}

impl Program {
    /// Has the program make no error. It tells which errors would change something in which of these systems; or what
    /// is wrong without any.
    pub fn survey(&self, systems: &[String]) -> Result<Result<Survey, Seen>, String> {
        let output = self.run(0, systems)?;
        Ok(match read(&output) {
            Outcome::Caught(seen) | Outcome::Counted(seen) | Outcome::Tested(seen) => Err(seen),
            Outcome::Missed | Outcome::Unmet => {
                let failing = self.failing_test(0)?;
                failing.map_or(Ok(survey(&output)), |why| Err(Seen { system: None, why }))
            }
        })
    }

    /// Has the program make an error, and tells who notices: one of these systems, or else a test.
    fn make(&self, number: u32, systems: &[String]) -> Result<Outcome, String> {
        let outcome = if systems.is_empty() { Outcome::Unmet } else { read(&self.run(number, systems)?) };
        if !matches!(outcome, Outcome::Missed | Outcome::Unmet) {
            return Ok(outcome);
        }
        let failing = self.failing_test(number)?;
        Ok(failing.map_or(outcome, |why| Outcome::Tested(Seen { system: None, why })))
    }

    fn run(&self, number: u32, systems: &[String]) -> Result<String, String> {
        let mut program = Command::new(&self.path);
        // What its handlers say when they panic is found by the search.
        let output = program.arg(number.to_string()).args(systems).stdin(Stdio::null()).stderr(Stdio::null()).output();
        let output = output.map_err(|error| format!("cannot start {}: {error}", self.path.display()))?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Makes these errors, so many at a time, and tells of each in their order. Who is told says whether to go on.
    pub fn run_all<'a>(
        &self,
        errors: &[&'a Mutation],
        survey: &Survey,
        threads: usize,
        mut tell: impl FnMut(&'a Mutation, Outcome) -> bool,
    ) -> Result<(), String> {
        let next = AtomicUsize::new(0);
        let (sender, outcomes) = mpsc::channel();
        thread::scope(|scope| {
            for _ in 0..threads {
                let (sender, next) = (sender.clone(), &next);
                scope.spawn(move || {
                    while let Some(error) = errors.get(next.fetch_add(1, Ordering::Relaxed)) {
                        let systems = survey.get(&error.number).map_or(&[][..], Vec::as_slice);
                        if sender.send((error.number, self.make(error.number, systems))).is_err() {
                            break;
                        }
                    }
                });
            }
            drop(sender);
            let mut early = BTreeMap::new();
            for error in errors {
                let outcome = loop {
                    if let Some(outcome) = early.remove(&error.number) {
                        break outcome;
                    }
                    match outcomes.recv() {
                        Ok((number, outcome)) => early.insert(number, outcome),
                        Err(_) => return Ok(()),
                    };
                };
                if !tell(error, outcome?) {
                    break;
                }
            }
            // Whoever is at work finds nobody listening, and ends.
            drop(outcomes);
            Ok(())
        })
    }
}

fn read(output: &str) -> Outcome {
    let lines = output.lines().filter_map(|line| serde_json::from_str(line).ok());
    let (mut counted, mut ended) = (None, false);
    for line in lines {
        match line {
            Line::Noticed { falls: true, seen } => return Outcome::Caught(seen),
            Line::Noticed { falls: false, seen } => counted = counted.or(Some(seen)),
            Line::Surveyed(_) => {}
            Line::End(_) => ended = true,
        }
    }
    match counted {
        _ if !ended => Outcome::Caught(Seen { system: None, why: "the process crashed".to_string() }),
        Some(seen) => Outcome::Counted(seen),
        None => Outcome::Missed,
    }
}

fn survey(output: &str) -> Survey {
    let mut survey = Survey::new();
    for line in output.lines().filter_map(|line| serde_json::from_str(line).ok()) {
        if let Line::Surveyed(Surveyed { system, errors }) = line {
            errors.into_iter().for_each(|error| survey.entry(error).or_default().push(system.clone()));
        }
    }
    survey
}

#[cfg(test)]
mod tests {
    use super::*;

    const COUNTS: &str = r#"{"system":"small","falls":false,"why":"3 states, expected 4"}"#;
    const FALLS: &str = r#"{"system":"large","falls":true,"why":"agreement is violated"}"#;

    fn seen(system: &str, why: &str) -> Seen {
        Seen { system: Some(system.to_string()), why: why.to_string() }
    }

    #[test]
    fn a_property_tells_more_than_a_count() {
        let caught = Outcome::Caught(seen("large", "agreement is violated"));
        assert_eq!(read(&format!("{COUNTS}\n{FALLS}\n\"end\"\n")), caught);
        let counted = Outcome::Counted(seen("small", "3 states, expected 4"));
        assert_eq!(read(&format!("{COUNTS}\n\"end\"\n")), counted);
        assert_eq!(read("\"end\"\n"), Outcome::Missed);
    }

    #[test]
    fn an_error_is_made_where_it_changes_something() {
        let output = r#"{"system":"small","errors":[1,3]}
{"system":"large","errors":[3]}
"end""#;
        assert_eq!(read(output), Outcome::Missed);
        let small = || "small".to_string();
        assert_eq!(survey(output), Survey::from([(1, vec![small()]), (3, vec![small(), "large".to_string()])]));
    }

    #[test]
    fn a_program_that_does_not_end_as_it_should_has_noticed() {
        for output in ["", COUNTS, "{\"sys"] {
            assert!(matches!(read(output), Outcome::Caught(Seen { system: None, .. })), "{output}");
        }
    }
}
