//! The command line of a student's crate.

use super::grade::Failure;
use super::{Grader, Stage};
use std::io::{self, Write, stdout};
use std::process::ExitCode;
use synod_testkit::run::Run;
use synod_testkit::{Algorithm, Case};

const USAGE: &str = "\
Usage: cargo run -- grade [STAGE] [--json] [--seed N] [--effort PERCENT]
       cargo run -- explore [STAGE] [--addr IP:PORT] [--seed N] [--effort PERCENT]

grade     grades every stage, or the one with this number or name
explore   opens the run of the first failed stage in the Explorer

Exit codes of grade: 0 passed, 1 failed, 2 invalid usage.";

struct Arguments {
    explores: bool,
    stages: Vec<Stage>,
    is_json: bool,
    address: String,
    seed: Option<u64>,
    effort_percent: Option<u32>,
}

impl Grader {
    /// Runs the command `grade` or `explore` in the process's arguments, and returns the exit code.
    ///
    /// `tool` must run the command line of `synod-tool` on an algorithm, with the given arguments and
    /// standard output. This package cannot do that itself, because the models depend on it and not on the tool.
    pub fn main(mut self, tool: impl FnOnce(Algorithm, &[&str], &mut dyn Write) -> ExitCode) -> ExitCode {
        let words = Vec::from_iter(std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()));
        if words.is_empty() || words.iter().any(|word| word == "--help" || word == "-h") {
            print(USAGE);
            return ExitCode::from(if words.is_empty() { 2 } else { 0 });
        }
        let arguments = match parse(&words, &self.stages()) {
            Ok(arguments) => arguments,
            Err(why) => {
                eprintln!("error: {why}");
                return ExitCode::from(2);
            }
        };
        if let Some(seed) = arguments.seed {
            self = self.seed(seed);
        }
        if let Some(percent) = arguments.effort_percent {
            self = self.effort_percent(percent);
        }
        let mut is_passed = true;
        for stage in arguments.stages {
            let grade = self.grade(stage);
            is_passed &= grade.is_passed();
            match grade.failure {
                Some(failure) if arguments.explores => return self.explore(stage, failure, &arguments.address, tool),
                _ if arguments.is_json => print(&grade.to_json()),
                _ => print(&grade.to_string()),
            }
        }
        if arguments.explores {
            print("There is no failing run to explore.");
        }
        ExitCode::from(u8::from(!is_passed))
    }

    fn explore(
        &self,
        stage: Stage,
        failure: Failure,
        address: &str,
        tool: impl FnOnce(Algorithm, &[&str], &mut dyn Write) -> ExitCode,
    ) -> ExitCode {
        let name = format!("{}/{}", self.assignment, stage.name());
        print(&format!("\"{}\" is violated. {}\n{}", failure.property, failure.meaning, failure.explanation));
        let mut announcement = Announcement { path: format!("{name}/{}", path(&failure)), line: Vec::new() };
        // The Explorer does not start a search of a slow system, which might never end.
        let case = Case::new(stage.name(), failure.system).about(failure.workload).slow();
        tool(Algorithm::new(self.assignment).case(case), &["explore", &name, "--addr", address], &mut announcement)
    }
}

/// Passes on the Explorer's output, but announces the URL of the failing run in place of its first page.
struct Announcement {
    path: String,
    line: Vec<u8>,
}

impl Write for Announcement {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.line.extend_from_slice(bytes);
        if self.line.ends_with(b"\n") {
            let line = String::from_utf8_lossy(&self.line).into_owned();
            self.line.clear();
            match line.split_once("http://").and_then(|(_, url)| url.split_once('/')) {
                Some((host, _)) => print(&format!("Open http://{host}/{} (press Ctrl-C to stop)", self.path)),
                None => print(line.trim_end()),
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        stdout().flush()
    }
}

/// Returns the part of the Explorer's URL that selects the failing run.
fn path(failure: &Failure) -> String {
    let mut run = Run::new(&failure.system).expect("the settings of a stage do not conflict");
    for step in &failure.steps {
        let index = run.last().choices().0.iter().position(|choice| choice == step);
        // Only a solution that is not deterministic can leave its own run.
        if index.and_then(|index| run.take(index)).is_none() {
            break;
        }
    }
    Vec::from_iter(run.path.iter().map(usize::to_string)).join("/")
}

/// Prints a line. A reader that has closed the pipe is no error.
fn print(line: &str) {
    let _ = writeln!(stdout(), "{line}");
}

fn parse(words: &[String], stages: &[Stage]) -> Result<Arguments, String> {
    let mut words = words.iter().map(String::as_str);
    let explores = match words.next().unwrap_or_default() {
        "grade" => false,
        "explore" => true,
        other => return Err(format!("unknown command {other:?}: expected grade or explore")),
    };
    let address = "127.0.0.1:3000".to_string();
    let mut arguments =
        Arguments { explores, stages: Vec::new(), is_json: false, address, seed: None, effort_percent: None };
    while let Some(word) = words.next() {
        let mut value = || words.next().ok_or(format!("{word} needs a value"));
        match word {
            "--json" if !explores => arguments.is_json = true,
            "--addr" if explores => arguments.address = value()?.to_string(),
            "--seed" => arguments.seed = Some(value()?.parse().map_err(|_| "--seed must be a whole number")?),
            "--effort" => {
                let percent = value()?.parse().ok().filter(|percent| *percent > 0);
                arguments.effort_percent = Some(percent.ok_or("--effort must be a percentage of at least 1")?);
            }
            _ if word.starts_with('-') => return Err(format!("unexpected option {word:?}: see --help")),
            _ => {
                let stage = stages.iter().find(|stage| word == stage.name() || word == stage.number().to_string());
                let unknown = || format!("unknown stage {word:?}: expected a number from 1 to {}", stages.len());
                arguments.stages.push(*stage.ok_or_else(unknown)?);
            }
        }
    }
    if arguments.stages.is_empty() {
        arguments.stages = stages.to_vec();
    }
    Ok(arguments)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<Arguments, String> {
        parse(&Vec::from_iter(line.split(' ').map(str::to_string)), Stage::CRASH_STOP)
    }

    #[test]
    fn stages_are_selected_by_number_or_name() {
        assert_eq!(parsed("grade --json").unwrap().stages, Stage::CRASH_STOP);
        assert_eq!(parsed("explore 3 crashes --seed 7").unwrap().stages, [Stage::Loss, Stage::Crashes]);
    }

    #[test]
    fn invalid_arguments_are_named() {
        for (line, error) in [
            ("mark", "unknown command \"mark\": expected grade or explore"),
            ("grade 5", "unknown stage \"5\": expected a number from 1 to 4"),
            ("grade --seed", "--seed needs a value"),
            ("grade --seed x", "--seed must be a whole number"),
            ("grade --effort 0", "--effort must be a percentage of at least 1"),
            ("explore --json", "unexpected option \"--json\": see --help"),
        ] {
            assert_eq!(parsed(line).err().as_deref(), Some(error));
        }
    }
}
