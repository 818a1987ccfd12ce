//! Model-checks small Go programs: goroutines, locks, wait groups, channels, select, pipelines and tickers.
//!
//! Without an argument, this prints every possible output of each program, and whether its claim holds. With a
//! program's name, it also prints the code and a shortest counterexample.

mod machine;
mod programs;

use machine::{Outcome, Program};
use std::collections::BTreeSet;
use std::process::ExitCode;
use std::sync::mpsc;
use synod::stateright::{Checker, Model, Path};

fn check(program: &Program, is_verbose: bool) {
    // The checker reports the last counterexample that it finds, so a visitor collects all runs, the shortest first.
    let (sender, paths) = mpsc::channel();
    let visitor = move |path| sender.send(path).expect("the receiver outlives the search");
    program.clone().checker().visitor(visitor).spawn_bfs().join().assert_properties();
    let complete = |path: Path<_, _>| Some((program.outcome(path.last_state())?, path.into_actions()));
    let runs = Vec::from_iter(paths.try_iter().filter_map(complete));
    let outcomes = BTreeSet::from_iter(runs.iter().map(|(outcome, _)| outcome));
    let outcomes = match outcomes.len() {
        ..=4 => Vec::from_iter(outcomes.iter().map(ToString::to_string)).join(" or "),
        count => format!("{count} different outputs"),
    };
    let counterexample =
        runs.iter().find(|(outcome, _)| !matches!(outcome, Outcome::Output(output) if program.claim.1(output)));
    let verdict = if counterexample.is_some() { "is violated" } else { "holds" };
    println!("{}: {outcomes}; \"{}\" {verdict}", program.name, program.claim.0);
    if !is_verbose {
        return;
    }
    println!("\nmain: {:?}", program.goroutines[0]);
    (1..).zip(&program.goroutines[1..]).for_each(|(id, code)| println!("goroutine {id}: {code:?}"));
    if let Some((outcome, steps)) = counterexample {
        println!("\nA shortest counterexample:");
        (1..).zip(steps).for_each(|(number, (step, _))| println!("{number:>4}  {step}"));
        println!("outcome: {outcome}");
    }
}

fn main() -> ExitCode {
    let (programs, names) = (programs::all(), Vec::from_iter(std::env::args().skip(1)));
    if names.is_empty() {
        programs.iter().for_each(|program| check(program, false));
    }
    for name in names {
        let Some(program) = programs.iter().find(|program| program.name == name) else {
            eprintln!("unknown program {name:?}; run without arguments to list the programs");
            return ExitCode::from(2);
        };
        check(program, true);
    }
    ExitCode::SUCCESS
}
