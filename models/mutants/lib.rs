//! Known-wrong variants of the algorithms of [`synod`], and what catches each: the check, or the TLA+ specification.
//!
//! A variant is one file, `ALGORITHM/VARIANT.diff`: its [head](Head) says what is wrong, which system it alters and
//! what falls there; the rest is a diff of the algorithm's own source. `build.rs` applies it to a copy, and compiles
//! the algorithm's systems about that copy. (Raft's variants are its own actors, tampered with: they stand with its
//! systems.)
//!
//! This is a package of its own because each variant has types of its own. There are many, and their searches are
//! short: so this one is compiled without optimisation, the systems are not.

mod head;

pub use head::Head;

use synod_models::conformance::{Conformance, RefusedMutant, Suite};
use synod_models::{Algorithm, Case, Mutant, Wrong};

/// Copies of the algorithms' own source, each with a few lines changed, and of the systems that are about it. What a
/// specification refuses can be used from here, with its words for that specification.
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

/// Every algorithm in all its places, as [`synod_models::algorithms`] has them, with these variants.
pub fn algorithms() -> Vec<Algorithm> {
    let mut algorithms = synod_models::algorithms();
    for algorithm in &mut algorithms {
        algorithm.mutants.extend(Variant::of(algorithm.name).map(Variant::mutant));
    }
    algorithms
}

/// How an algorithm is held against its TLA+ specification, with the variants that it refuses.
pub fn suite(algorithm: &Algorithm) -> Suite {
    let mut suite = (algorithm.conformance)();
    suite.mutants.extend(Variant::of(algorithm.name).filter_map(Variant::refused));
    suite
}
