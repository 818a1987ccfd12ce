//! An algorithm that makes an error: the one that its first argument names by number.
//!
//! It goes through the systems of the algorithm that the other arguments name, from the smallest up, until one falls,
//! and prints a line of JSON for each in which something is not as it should be. The last line is `"end"`: without it
//! the error has ended the program.
//!
//! 0 is no error. Then it goes through all of them, and says of each which errors would change something there.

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
