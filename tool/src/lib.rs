//! A command line and an Explorer for your own protocol.

mod args;
mod catalog;
mod check;
mod explore;
mod former;
mod generated;
mod interrupt;
mod join;
mod judge;
mod list;
mod mutants;
mod panics;
mod program;
mod progress;
mod search;
mod shard;
mod simulate;
mod trace;
mod walks;

// Shared with the `synod` program; not a stable interface.
#[doc(hidden)]
pub mod amount;
#[doc(hidden)]
pub mod complete;
#[doc(hidden)]
pub mod nearest;
#[doc(hidden)]
pub mod select;
#[doc(hidden)]
pub mod svg_file;
#[doc(hidden)]
pub mod text;

#[cfg(test)]
mod samples;

pub use clap;
pub use program::{Algorithms, Tool, main};
pub use synod_console::exit::{Exit, Refusal};
pub use synod_console::output::Output;
pub use synod_testkit::*;

use args::Command;
use interrupt::Interrupt;
use synod_console::{exit, output};

fn run(command: &Command, algorithms: Algorithms, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let algorithms = || algorithms.build();
    match command {
        Command::Mutants(args) if args.generated => generated::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Mutants(args) if args.simulate => {
            mutants::simulated::run(args, &algorithms()?, &Interrupt::listen()?, out)
        }
        Command::List(args) => list::run(args, &algorithms()?, out),
        Command::Check(args) => check::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Mutants(args) => mutants::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Trace(args) => trace::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Simulate(args) => simulate::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Join(args) => join::run(args, out),
        Command::Explore(args) => explore::run(args, &algorithms()?, out),
    }
}
