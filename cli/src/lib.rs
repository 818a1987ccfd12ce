//! The command-line tool `synod`: checks, explains and explores the systems of every algorithm, and runs a key-value
//! store.
//!
//! Results go to standard output, progress and remarks to standard error. [`exit::Exit`] lists the exit codes.

mod amount;
mod args;
mod check;
mod complete;
mod explore;
mod former;
mod generated;
mod history;
mod interrupt;
mod join;
mod judge;
mod list;
mod mutants;
mod nearest;
mod panics;
mod progress;
mod replay;
mod search;
mod select;
mod shard;
mod simulate;
mod svg_file;
mod text;
mod trace;
mod walks;

#[cfg(test)]
mod samples;

use args::{Args, Command};
use clap::Parser;
use exit::{Exit, Refusal};
use interrupt::Interrupt;
use output::Output;
use std::process::ExitCode;
use synod_kv::{exit, output, usage};

/// Runs the command of the command line, and returns the exit code.
pub fn main() -> ExitCode {
    usage::execute(Args::try_parse(), |args, out| run(&args.command, out))
}

fn run(command: &Command, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    // Built on demand, because it takes time and memory that the commands of the store do not need.
    #[cfg(feature = "mutants")]
    let algorithms = || panics::build(synod_mutants::algorithms);
    #[cfg(not(feature = "mutants"))]
    let algorithms = || panics::build(synod_models::algorithms);
    match command {
        Command::Mutants(args) if args.generated => generated::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Mutants(_) | Command::Trace(args::Trace { mutant: Some(_), .. }) if !cfg!(feature = "mutants") => {
            complete::run_with("mutants")
        }
        Command::List(args) => list::run(args, &algorithms()?, out),
        Command::Check(args) => check::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Mutants(args) => mutants::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Trace(args) => trace::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Simulate(args) => simulate::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Replay(args) => replay::run(args, &algorithms()?, out),
        Command::Join(args) => join::run(args, out),
        Command::Judge(args) => history::run(args, out),
        Command::Explore(args) => explore::run(args, &algorithms()?, out),
        Command::Store(command) => command.run(out),
    }
}
