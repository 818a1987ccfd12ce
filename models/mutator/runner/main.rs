//! Model-checks the generated mutants of one of Synod's algorithms. `synod mutants --generated` builds and runs it.
//!
//! To run it by hand, pass a mutant's number and the names of systems.

#![allow(missing_docs, dead_code, unused, clippy::all)]

// The systems use its macros.
#[macro_use]
extern crate synod_models;
extern crate self as erring;

include!(env!("SYNOD_MUTATED_ROOT"));

pub use synod_mutator::switch::{comes_to, compare, makes};

fn main() {
    let (job, names) = match synod_tool::generated::Job::of_this_process() {
        Some(job) => (job.clone(), vec![job.system().to_string()]),
        None => {
            let mut arguments = std::env::args().skip(1);
            let number = arguments.next().and_then(|number| number.parse().ok());
            synod_mutator::switch::choose(number.expect("the first argument must be a mutant's number"));
            (Default::default(), arguments.collect())
        }
    };
    systems().iter().filter(|case| names.iter().any(|name| name == case.name)).for_each(|case| job.run(case));
}
