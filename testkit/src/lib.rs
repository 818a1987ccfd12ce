//! Named systems, mutants and TLA+ conformance checks for protocols written with [`synod`].

mod algorithm;
mod case;
pub mod conformance;
mod explorable;
pub mod live;
mod mutant;
mod names;
pub mod share;
mod systems;

pub use algorithm::Algorithm;
pub use case::{Case, Expectation};
pub use explorable::{Explorable, Fallen, Simulated, StaterightChecker};
pub use mutant::{Mutant, Wrong};
pub use names::normalize;
