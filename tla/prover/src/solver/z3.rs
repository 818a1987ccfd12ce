//! Runs z3.

use std::io::{Seek, Write};
use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;

use crate::error::{Error, Result, fail};

/// z3 does not count all of its work against the resource limit. Reaching this limit is an error, not an answer.
const MOST_SECONDS: u32 = 900;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Answer {
    Unsatisfiable,
    Satisfiable,
    Unknown,
}

pub struct Z3 {
    pub program: PathBuf,
    pub jobs: usize,
}

impl Z3 {
    pub fn version(&self) -> Result<String> {
        let output = Command::new(&self.program).arg("--version").output().map_err(|error| self.cannot_run(error))?;
        match String::from_utf8_lossy(&output.stdout).split_whitespace().collect::<Vec<_>>()[..] {
            ["Z3", "version", version, ..] => Ok(version.into()),
            _ => fail(format!("{} is not z3: --version does not print `Z3 version`", self.program.display())),
        }
    }

    fn cannot_run(&self, error: std::io::Error) -> Error {
        Error::new(format!("cannot run z3 at {}: {error}", self.program.display()))
    }

    /// Answers queries in parallel.
    pub fn answers(&self, queries: &[String]) -> Result<Vec<Answer>> {
        let mut answers: Vec<_> = queries.iter().map(|_| Ok(Answer::Unknown)).collect();
        let pending = Mutex::new(queries.iter().zip(&mut answers));
        let take = || pending.lock().expect("no worker panics").next();
        std::thread::scope(|scope| {
            for _ in 0..self.jobs {
                scope.spawn(|| std::iter::from_fn(take).for_each(|(query, answer)| *answer = self.answer(query)));
            }
        });
        answers.into_iter().collect()
    }

    fn answer(&self, query: &str) -> Result<Answer> {
        let run = || {
            let mut input = tempfile::tempfile()?;
            input.write_all(query.as_bytes())?;
            input.rewind()?;
            Command::new(&self.program).args(["-smt2", "-in", &format!("-T:{MOST_SECONDS}")]).stdin(input).output()
        };
        let output = run().map_err(|error| self.cannot_run(error))?;
        // After an error z3 skips the command and continues, so an answer counts only if it is the whole output.
        match String::from_utf8_lossy(&output.stdout).trim() {
            "unsat" if output.status.success() => Ok(Answer::Unsatisfiable),
            "sat" if output.status.success() => Ok(Answer::Satisfiable),
            "unknown" => Ok(Answer::Unknown),
            said if said.contains("resource limit exceeded") => Ok(Answer::Unknown),
            said => fail(format!("z3 failed ({}): {}", output.status, said.lines().next().unwrap_or("no output"))),
        }
    }
}
