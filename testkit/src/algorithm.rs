//! The registry's entry for an algorithm.

use crate::conformance::Suite;
use crate::{Case, Mutant};

/// An algorithm with its systems, mutants and specification.
pub struct Algorithm {
    /// The name of the algorithm's module, which also identifies it in the tool: "paxos".
    pub name: &'static str,
    /// The algorithm's family: "consensus".
    pub family: &'static str,
    /// A one-line description.
    pub summary: &'static str,
    /// The file name of its TLA+ specification: "Paxos.tla".
    pub spec: &'static str,
    /// The systems in which it is model-checked.
    pub systems: Vec<Case>,
    /// Its mutants: deliberately broken variants, each caught by a system.
    pub mutants: Vec<Mutant>,
    /// Builds the suite that checks conformance to its TLA+ specification.
    pub conformance: fn() -> Suite,
}
