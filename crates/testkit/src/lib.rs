//! Named systems, mutants and TLA+ conformance checks for protocols written with [`synod`].
//!
//! An [`Algorithm`] collects a protocol's systems, each a [`Case`] with its expected result, its [`Mutant`]s, and its
//! [`conformance`] checks. The crate `synod-tool` runs them from a command line or a test, and re-exports this one.

mod algorithm;
mod case;
pub mod conformance;
mod explorable;
mod lesson;
pub mod live;
mod mutant;
mod names;
pub mod replay;
#[doc(hidden)]
pub mod run;
pub mod share;
#[doc(hidden)]
pub mod showcase;
pub mod soak;
mod systems;
#[doc(hidden)]
pub mod text;
pub mod view;

pub use algorithm::Algorithm;
pub use case::{Case, Expectation};
pub use explorable::{Explorable, Fallen, Simulated, StaterightChecker};
pub use lesson::Lesson;
pub use mutant::{Mutant, Wrong};
pub use names::normalize;
