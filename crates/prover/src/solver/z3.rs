//! Runs z3.

use std::io::{Seek, Write};
use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;

use crate::error::{Error, Result, fail};

/// z3 does not count all of its work against the resource limit. Reaching this limit is an error, not an answer.
const MOST_SECONDS: u32 = 900;

/// The number of queries for one process. Starting z3 takes longer than most queries.
const BATCH: usize = 16;

/// Follows each reply.
const END: &str = "end-of-reply";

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
        let mut answers: Vec<_> = queries.chunks(BATCH).map(|_| Ok(Vec::new())).collect();
        let pending = Mutex::new(queries.chunks(BATCH).zip(&mut answers));
        let take = || pending.lock().expect("no worker panics").next();
        std::thread::scope(|scope| {
            for _ in 0..self.jobs {
                scope.spawn(|| std::iter::from_fn(take).for_each(|(batch, answers)| *answers = self.batch(batch)));
            }
        });
        Ok(answers.into_iter().collect::<Result<Vec<_>>>()?.concat())
    }

    fn batch(&self, queries: &[String]) -> Result<Vec<Answer>> {
        let run = || {
            let mut input = tempfile::tempfile()?;
            queries.iter().try_for_each(|query| writeln!(input, "{query}(echo \"{END}\")\n(reset)"))?;
            input.rewind()?;
            Command::new(&self.program).args(["-smt2", "-in", &format!("-T:{MOST_SECONDS}")]).stdin(input).output()
        };
        let output = run().map_err(|error| self.cannot_run(error))?;
        let said = String::from_utf8_lossy(&output.stdout);
        let failed = |said: &str| {
            fail(format!("z3 failed ({}): {}", output.status, said.trim().lines().next().unwrap_or("no answer")))
        };
        let replies: Vec<_> = said.split(END).collect();
        if replies.len() != queries.len() + 1 {
            return failed(replies[replies.len() - 1]).map(|answer| vec![answer]);
        }
        // After an error z3 skips the command and continues, so an answer counts only if it is the whole reply.
        let answer = |reply: &&str| match reply.trim() {
            "unsat" => Ok(Answer::Unsatisfiable),
            "sat" => Ok(Answer::Satisfiable),
            "unknown" => Ok(Answer::Unknown),
            _ if reply.contains("resource limit exceeded") => Ok(Answer::Unknown),
            _ => failed(reply),
        };
        replies[..queries.len()].iter().map(answer).collect()
    }
}
