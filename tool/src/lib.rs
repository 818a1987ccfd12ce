//! A command line and an Explorer for your own protocol: model checking, counterexamples, simulation, mutants, and
//! conformance to a TLA+ specification.
//!
//! Name your [systems](synod::system::System) in an [`Algorithm`], and pass it to [`main`] or to [`test()`]:
//!
//! ```
//! use std::process::ExitCode;
//! use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! use synod::system::{Script, System};
//! use synod_tool::Algorithm;
//!
//! fn flood() -> Algorithm {
//!     let system = System::new(vec![BestEffort::<u8>::new(2); 2])
//!         .script(0, Script::at_any_time([Broadcast(7)]))
//!         .always("at most one broadcast")
//!         .processes(|processes| processes.iter().all(|(_, process)| process.asked <= 1));
//!     Algorithm::new("flood").system("two", system)
//! }
//!
//! /// The body of `main`. Try `cargo run -- check`, or `cargo run -- explore`.
//! fn run() -> ExitCode {
//!     synod_tool::main([flood()])
//! }
//!
//! // The body of a test. It panics unless every system is as expected.
//! let output = synod_tool::test([flood()], ["check"]);
//! assert!(output.contains("flood/two"));
//! ```
//!
//! A [`Case`] is a system with an expected violation or a pinned number of states. [`conformance`] compares a system
//! with a TLA+ specification. [`Tool`] changes the help and adds commands. This crate re-exports all of
//! [`synod_testkit`], which is enough for a library that only declares systems. [`explore_model`] opens a plain
//! stateright model in the Explorer.

mod args;
mod catalog;
mod check;
mod conform;
mod explore;
mod interrupt;
mod join;
mod judge;
mod lessons;
mod list;
mod mutants;
mod program;
#[cfg(not(target_family = "wasm"))]
mod progress;
mod recordings;
mod resize;
mod search;
mod shard;
mod simulate;
mod tlc;
mod trace;
mod validate;
mod walks;

// Shared with the `synod` program; not a stable interface.
#[doc(hidden)]
pub mod amount;
#[doc(hidden)]
pub mod complete;
#[doc(hidden)]
pub mod generated;
#[doc(hidden)]
pub mod nearest;
#[doc(hidden)]
pub mod select;
#[doc(hidden)]
pub mod svg_file;
#[doc(hidden)]
pub mod text;

/// A browser has no terminal.
#[cfg(target_family = "wasm")]
mod progress {
    pub fn show_while<T>(_: &str, _: Option<u64>, _: &synod::check::Progress, search: impl FnOnce() -> T) -> T {
        search()
    }
}

#[cfg(test)]
mod samples;

#[doc(hidden)]
pub use {catalog::Course, explore::embedded};

pub use clap;
pub use explore::{explore_actor_model, explore_model};
pub use program::{Algorithms, Tool, main, test};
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
        Command::Check(args) => {
            check::run(args, &args.resize(algorithms()?, &args.names, out)?, &Interrupt::listen()?, out)
        }
        Command::Mutants(args) => mutants::run(args, &algorithms()?, &Interrupt::listen()?, out),
        Command::Trace(args) => {
            trace::run(args, &args.resize(algorithms()?, [&args.name], out)?, &Interrupt::listen()?, out)
        }
        Command::Simulate(args) => {
            simulate::run(args, &args.resize(algorithms()?, &args.names, out)?, &Interrupt::listen()?, out)
        }
        Command::Conform(args) => conform::run(args, &algorithms()?, out),
        Command::Tlc(args) => tlc::run(args, &Interrupt::listen()?, out),
        Command::Join(args) => join::run(args, out),
        Command::Explore(args) => explore::run(args, args.resize(algorithms()?, &args.name, out)?, out),
    }
}
