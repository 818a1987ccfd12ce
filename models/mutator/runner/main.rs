//! Model-checks one mutant of an algorithm. The first argument is the mutant's number.
//!
//! The remaining arguments name systems. The runner searches them from smallest to largest until a property is
//! violated, and prints a line of JSON for each system with an unexpected result. The last line is `"end"`. If it is
//! missing, the mutant terminated the program.
//!
//! Number 0 selects no mutant. The runner then searches all the systems, and reports for each which mutants would
//! change its behavior.

#![allow(missing_docs, dead_code, unused, clippy::all)]

// As the systems are used to find them.
#[macro_use]
extern crate synod_models;
extern crate self as erring;

mod errors;
mod search;

include!(env!("SYNOD_MUTATED_ROOT"));

pub use errors::{comes_to, compare, makes};

fn main() {
    let mut arguments = std::env::args().skip(1);
    errors::choose(arguments.next().and_then(|number| number.parse().ok()).expect("the number of an error"));
    search::all(systems(), &arguments.collect::<Vec<_>>());
}
