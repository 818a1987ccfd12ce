//! Model-checks the generated mutants of one of Synod's algorithms. `synod mutants --generated` builds and runs it.
//!
//! To run it by hand, pass a mutant's number and the names of systems, as `SYSTEM` or `ALGORITHM/SYSTEM`.

#![allow(missing_docs, dead_code, unused, clippy::all)]

// The first only selects features, and only the code of a mutant names the second.
use {synod_features as _, synod_models as _};

// The systems use its macros.
#[macro_use]
extern crate synod_testkit;
extern crate self as erring;

include!(env!("SYNOD_MUTATED_ROOT"));

pub use synod_mutator::switch::{comes_to, compare, makes};

fn main() {
    use synod_testkit::Algorithm;
    use synod_tool::generated::Job;
    if let Some(job) = Job::of_this_process() {
        return job.run_among(&algorithms());
    }
    let mut arguments = std::env::args().skip(1);
    let number = arguments.next().and_then(|number| number.parse().ok());
    synod_mutator::switch::choose(number.expect("the first argument must be a mutant's number"));
    let algorithms = algorithms();
    for name in arguments {
        let (algorithm, system) = name.split_once('/').unwrap_or((algorithms[0].name, &name));
        Job::new(system.to_string()).run(Algorithm::find(&algorithms, algorithm).map_or(&[], |it| &it.systems));
    }
}
