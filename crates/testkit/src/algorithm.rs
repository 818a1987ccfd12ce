//! The registry's entry for an algorithm.

use crate::conformance::Suite;
use crate::{Case, Mutant};
use synod::system::AnySystem;

/// An algorithm with its systems, mutants and specification. Start with [`Algorithm::new`].
pub struct Algorithm {
    /// The name that identifies the algorithm on the command line: "paxos".
    pub name: &'static str,
    /// The algorithm's family, such as "consensus". It may be empty.
    pub family: &'static str,
    /// A one-line description, which may be empty.
    pub summary: &'static str,
    /// The file name of its TLA+ specification, such as "Paxos.tla". It is empty if there is none.
    pub spec: &'static str,
    /// The systems in which it is model-checked.
    pub systems: Vec<Case>,
    /// Its mutants: deliberately broken variants, each caught by a system.
    pub mutants: Vec<Mutant>,
    /// Builds the suite that checks conformance to its TLA+ specification.
    pub conformance: fn() -> Suite,
}

impl Algorithm {
    /// Creates an algorithm without systems, mutants or a specification.
    ///
    /// The names of algorithms, systems and mutants may contain ASCII letters, digits, `_`, `-` and `.`.
    pub fn new(name: &'static str) -> Self {
        let (systems, mutants) = (Vec::new(), Vec::new());
        Algorithm { name, family: "", summary: "", spec: "", systems, mutants, conformance: Suite::new }
    }

    /// Sets the family, under which lists show the algorithm.
    pub fn family(self, family: &'static str) -> Self {
        Algorithm { family, ..self }
    }

    /// Sets the one-line description.
    pub fn summary(self, summary: &'static str) -> Self {
        Algorithm { summary, ..self }
    }

    /// Adds a system whose properties must all hold. This is short for `case(Case::new(name, system))`.
    pub fn system(self, name: &'static str, system: impl Into<AnySystem>) -> Self {
        self.case(Case::new(name, system))
    }

    /// Adds a system with its expected result.
    pub fn case(self, case: Case) -> Self {
        self.cases([case])
    }

    /// Adds several systems, such as those that [`systems!`](crate::systems) declares.
    pub fn cases(mut self, cases: impl IntoIterator<Item = Case>) -> Self {
        self.systems.extend(cases);
        self
    }

    /// Adds a mutant.
    pub fn mutant(mut self, mutant: Mutant) -> Self {
        self.mutants.push(mutant);
        self
    }

    /// Sets the checks of conformance to a TLA+ specification. `spec` is its file name, which lists show.
    #[inline]
    pub fn conformance(self, spec: &'static str, suite: fn() -> Suite) -> Self {
        // The static site cannot check conformance, and should not make a browser load that code.
        Algorithm { spec, conformance: if cfg!(static_site) { || unreachable!() } else { suite }, ..self }
    }
}
