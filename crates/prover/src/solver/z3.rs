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

    /// Answers a query, with the values of these integer constants if it is satisfiable.
    pub fn values(&self, query: &str, names: &[String]) -> Result<std::result::Result<Vec<i64>, Answer>> {
        let evaluations: String = names.iter().map(|name| format!("(eval {name} :completion true)\n")).collect();
        let replies = self.replies(&[format!("{query}{evaluations}")])?;
        // Without a model, each evaluation is an error.
        let (first, rest) = replies[0].split_once('\n').unwrap_or((&replies[0], ""));
        let number = |line: &str| line.replace(['(', ')', ' '], "").parse().ok();
        Ok(match answer(first)? {
            Answer::Satisfiable => {
                let numbers: Option<Vec<_>> = rest.lines().map(number).collect();
                numbers.filter(|numbers| numbers.len() == names.len()).ok_or(Answer::Unknown)
            }
            other => Err(other),
        })
    }

    fn batch(&self, queries: &[String]) -> Result<Vec<Answer>> {
        self.replies(queries)?.iter().map(|reply| answer(reply)).collect()
    }

    fn replies(&self, queries: &[String]) -> Result<Vec<String>> {
        let run = || {
            let mut input = tempfile::tempfile()?;
            queries.iter().try_for_each(|query| writeln!(input, "{query}(echo \"{END}\")\n(reset)"))?;
            input.rewind()?;
            Command::new(&self.program).args(["-smt2", "-in", &format!("-T:{MOST_SECONDS}")]).stdin(input).output()
        };
        let output = run().map_err(|error| self.cannot_run(error))?;
        let said = String::from_utf8_lossy(&output.stdout);
        let mut replies: Vec<_> = said.split(END).map(|reply| reply.trim().to_string()).collect();
        let rest = replies.pop().unwrap_or_default();
        if replies.len() != queries.len() {
            return fail(format!("z3 failed ({}): {}", output.status, first_line(&rest)));
        }
        Ok(replies)
    }
}

/// After an error z3 skips the command and continues, so an answer counts only if it is the whole reply.
fn answer(reply: &str) -> Result<Answer> {
    match reply {
        "unsat" => Ok(Answer::Unsatisfiable),
        "sat" => Ok(Answer::Satisfiable),
        "unknown" => Ok(Answer::Unknown),
        _ if reply.contains("resource limit exceeded") => Ok(Answer::Unknown),
        _ => fail(format!("z3 failed: {}", first_line(reply))),
    }
}

fn first_line(reply: &str) -> &str {
    reply.lines().next().unwrap_or("no answer")
}
