//! Mutation testing: mutants of the algorithms of [`synod`], each caught by the model checker or by the TLA+
//! specification.
//!
//! A mutant is one file, `ALGORITHM/VARIANT.diff`. Its [header](Head) describes the bug, and names a system and the
//! property that is violated there. The rest is a diff of the algorithm's source. `build.rs` compiles one copy of each
//! algorithm and its systems, in which a thread-local switch selects the mutant. A mutant's system sets that switch
//! around every call of its code, so any number of mutants can be searched at once, on any threads.
//!
//! This is a separate package because the copies have their own types. Their searches are short, so this package is
//! compiled without optimization, unlike the systems.

// The copies name the switch by this path, because their `crate::` is rewritten.
extern crate self as synod_mutants;

#[doc(hidden)]
pub mod copier;
mod head;
#[cfg_attr(not(feature = "lessons"), expect(dead_code))]
mod switch;

pub use head::Head;

use synod_models::conformance::{RefusedMutant, Suite};
use synod_models::{Algorithm, Case, Mutant, Wrong};

/// The algorithm and the name of every mutant, whether or not the features of this package build it.
pub const NAMES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/wrong/names.rs"));

/// The copies of the algorithms and their systems. The mutants that tests run on real nodes are exported from here,
/// together with their refinement mappings.
#[allow(missing_docs, unused, private_bounds, clippy::all)]
pub mod wrong {
    use super::Variant;
    include!(concat!(env!("OUT_DIR"), "/wrong/wrong.rs"));
}

/// A mutant as `build.rs` generates it.
struct Variant {
    algorithm: &'static str,
    name: &'static str,
    /// The value of the switch that selects it.
    number: usize,
    /// The diff, with its header.
    head: &'static str,
    /// The system that it alters, or the reason why there is none.
    system: Result<fn() -> Case, &'static str>,
    /// The conformance checks of its copy, if the specification must reject it.
    suite: Option<fn() -> Suite>,
}

impl Variant {
    fn of(algorithm: &str) -> impl Iterator<Item = &'static Variant> {
        wrong::VARIANTS.iter().filter(move |variant| variant.algorithm == algorithm)
    }

    fn scope(&self) -> impl Fn(&mut dyn FnMut()) + Copy + use<> {
        let number = self.number;
        move |run| switch::with(number, run)
    }

    fn mutant(&self) -> Mutant {
        let (head, system) = match (Head::read(self.head), self.system) {
            (Ok(head), Ok(system)) => {
                (head, Wrong::System(switch::with(self.number, system).system.scoped(self.scope())))
            }
            (Ok(head), Err(why)) => (head, Wrong::Unmade(why.to_string())),
            (Err(why), _) => (Head::default(), Wrong::Unmade(why)),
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
        let head = Head::read(self.head).ok()?;
        let instances = switch::with(self.number, self.suite?).instances;
        let mut instances = instances.into_iter().map(|instance| instance.conformance);
        let instance = instances.find(|instance| head.instance.is_none_or(|config| instance.config() == config));
        let instance = instance.unwrap_or_else(|| panic!("the Instance of mutant {} does not exist", self.name));
        Some(RefusedMutant { name: self.name, refused: head.refused?, instance: instance.scoped(self.scope()) })
    }
}

/// Calls `run` with the mutant `name` of `algorithm` active on this thread, in the copy that the algorithm's mutants
/// share. Returns `None` if there is no such mutant.
pub fn with_mutant<T>(algorithm: &str, name: &str, run: impl FnOnce() -> T) -> Option<T> {
    Variant::of(algorithm).find(|variant| variant.name == name).map(|variant| switch::with(variant.number, run))
}

/// Returns the mutants of an algorithm.
pub fn of(algorithm: &str) -> Vec<Mutant> {
    Variant::of(algorithm).map(Variant::mutant).collect()
}

/// Returns the header of the mutant `name` of `algorithm`, or `None` if there is no such mutant or it is malformed.
pub fn head(algorithm: &str, name: &str) -> Option<Head<'static>> {
    Head::read(Variant::of(algorithm).find(|variant| variant.name == name)?.head).ok()
}

/// Returns [`synod_models::algorithms`], with this package's mutants added.
pub fn algorithms() -> Vec<Algorithm> {
    let mut algorithms = synod_models::algorithms();
    for algorithm in &mut algorithms {
        algorithm.mutants.extend(of(algorithm.name));
    }
    algorithms
}

/// Returns the conformance checks of `algorithm`, including the mutants that its TLA+ specification must reject.
pub fn suite(algorithm: &Algorithm) -> Suite {
    let mut suite = (algorithm.conformance)();
    suite.mutants.extend(Variant::of(algorithm.name).filter_map(Variant::refused));
    suite
}
