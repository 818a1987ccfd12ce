//! The command-line tool `synod`: checks, explains and explores the systems of every algorithm, and runs a key-value
//! store.
//!
//! It is a [`Tool`] for the algorithms of `synod-models`, with additional commands. Results go to standard output,
//! progress and remarks to standard error. [`Exit`] lists the exit codes.

mod help;
mod history;
mod replay;

use clap::Subcommand;
use std::process::ExitCode;
use synod_kv::{exit, output};
use synod_tool::{Algorithms, Exit, Output, Refusal, Tool, amount, nearest, select, svg_file, text};

/// Each mutant after its algorithm, whether or not it is compiled in.
#[cfg_attr(feature = "mutants", allow(dead_code))]
const MUTANTS: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/variants.rs"));

#[derive(Debug, Subcommand)]
enum Command {
    #[command(flatten)]
    Store(synod_kv::Command),
    /// Check node recordings against the actor and the TLA+ specification
    Replay(replay::Replay),
    /// Check a client history against a consistency model
    #[command(name = "check-history", visible_alias = "judge")]
    Judge(history::Judge),
}

/// Runs the command of the command line, and returns the exit code.
pub fn main() -> ExitCode {
    tool().run()
}

fn tool() -> Tool {
    #[cfg(feature = "mutants")]
    let tool = Tool::new(synod_mutants::algorithms);
    #[cfg(not(feature = "mutants"))]
    let tool =
        Tool::new(synod_models::algorithms).external_mutants(MUTANTS, || synod_tool::complete::run_with("mutants"));
    let tool = tool.name("synod").version(env!("CARGO_PKG_VERSION")).about(help::ABOUT).after_help(help::AFTER);
    tool.examples(help::EXAMPLES).topics(synod_models::TOPICS).commands(run)
}

fn run(command: Command, algorithms: Algorithms, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    match command {
        Command::Store(command) => command.run(out),
        Command::Replay(args) => replay::run(&args, &algorithms.build()?, out),
        Command::Judge(args) => history::run(&args, out),
    }
}
