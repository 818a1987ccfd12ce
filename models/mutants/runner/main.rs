//! Model-checks the generated mutants of one of Synod's algorithms. `synod mutants --generated` builds and runs it.
//!
//! To run it by hand, pass a mutant's number and the names of systems.

#![allow(missing_docs, dead_code, unused, clippy::all)]

// The systems use its macros.
#[macro_use]
extern crate synod_testkit;
extern crate self as erring;

include!(env!("SYNOD_MUTATED_ROOT"));

pub use synod_mutator::switch::{comes_to, compare, makes};

fn main() {
    use synod_tool::generated::Job;
    if let Some(job) = Job::of_this_process() {
        return job.run(&systems());
    }
    let mut arguments = std::env::args().skip(1);
    let number = arguments.next().and_then(|number| number.parse().ok());
    synod_mutator::switch::choose(number.expect("the first argument must be a mutant's number"));
    let systems = systems();
    arguments.for_each(|name| Job::new(name).run(&systems));
}
