//! Mutation testing: mutants of the algorithms of [`synod`], each caught by the model checker or by the TLA+
//! specification.
//!
//! A mutant is one file, `ALGORITHM/VARIANT.diff`. Its [header](Head) describes the bug, and names a system and the
//! property that is violated there. The rest is a diff of the algorithm's source. `build.rs` applies it to a copy, and
//! compiles the algorithm's systems against that copy. (Raft's mutants instead tamper with its real actors, and are
//! defined next to its systems.)
//!
//! This is a separate package because each mutant has its own types. There are many mutants and their searches are
//! short, so this package is compiled without optimization, unlike the systems.

mod head;

pub use head::Head;

use synod_models::conformance::{Conformance, RefusedMutant, Suite};
use synod_models::{Algorithm, Case, Mutant, Wrong};

/// The mutated copies of the algorithms' source, each with a copy of its systems. Mutants that a specification rejects
/// can be used from here, together with their refinement mappings.
#[allow(missing_docs, dead_code, unused_imports, unused_variables, unused_mut, clippy::all)]
pub mod wrong {
    use super::Variant;
    include!(concat!(env!("OUT_DIR"), "/wrong/wrong.rs"));
}

/// A variant as `build.rs` has made it.
struct Variant {
    algorithm: &'static str,
    name: &'static str,
    /// The diff, with its head.
    head: &'static str,
    /// The system that it alters, or why there is none.
    system: Result<fn() -> Case, &'static str>,
    /// What is held against the specification.
    instance: Option<fn() -> Conformance>,
}

impl Variant {
    fn of(algorithm: &str) -> impl Iterator<Item = &'static Variant> {
        wrong::VARIANTS.iter().filter(move |variant| variant.algorithm == algorithm)
    }

    fn mutant(&self) -> Mutant {
        let unreadable =
            Head { about: "", system: "", property: "", steps: 0, last: ("", None), refused: None, source: None };
        let (head, system) = match (Head::read(self.head), self.system) {
            (Ok(head), Ok(system)) => (head, Wrong::System(system().system)),
            (Ok(head), Err(why)) => (head, Wrong::Unmade(why.to_string())),
            (Err(why), _) => (unreadable, Wrong::Unmade(why)),
        };
        Mutant {
            name: self.name,
            about: head.about,
            alters: head.system,
            property: head.property,
            steps: head.steps,
            last: head.last,
            system,
        }
    }

    fn refused(&self) -> Option<RefusedMutant> {
        let refused = Head::read(self.head).ok()?.refused?;
        Some(RefusedMutant { name: self.name, refused, instance: self.instance?() })
    }
}

/// Returns [`synod_models::algorithms`], with this package's mutants added.
pub fn algorithms() -> Vec<Algorithm> {
    let mut algorithms = synod_models::algorithms();
    for algorithm in &mut algorithms {
        algorithm.mutants.extend(Variant::of(algorithm.name).map(Variant::mutant));
    }
    algorithms
}

/// Returns the conformance checks of `algorithm`, including the mutants that its TLA+ specification must reject.
pub fn suite(algorithm: &Algorithm) -> Suite {
    let mut suite = (algorithm.conformance)();
    suite.mutants.extend(Variant::of(algorithm.name).filter_map(Variant::refused));
    suite
}
