//! The conformance checks of one algorithm.

use super::Conformance;

/// An exhaustively checked system and its pinned counts.
///
/// Unless noted otherwise, the number of distinct steps equals the number of edges in TLC's state graph for the same
/// constants (`-dump dot`), without self-loops and parallel edges. Every step of the actors is one of those edges, so
/// the actors also do everything that the specification allows.
pub struct Instance {
    /// The system and its mapping.
    pub conformance: Conformance,
    /// The expected number of distinct specification steps, or `u64::MAX` if it is not pinned.
    pub steps: u64,
    /// A description of the system's stuttering steps, if it has any.
    pub unseen: Option<&'static str>,
}

impl From<Conformance> for Instance {
    /// Creates an instance without a pinned count.
    fn from(conformance: Conformance) -> Self {
        conformance.taking(u64::MAX)
    }
}

impl Instance {
    /// Returns the expected number of distinct specification steps, if it is pinned.
    pub fn pinned_steps(&self) -> Option<u64> {
        (self.steps != u64::MAX).then_some(self.steps)
    }

    /// Declares that the system has stuttering steps, and describes them.
    pub fn besides(self, unseen: &'static str) -> Self {
        Instance { unseen: Some(unseen), ..self }
    }
}

/// The checks of an algorithm's conformance to its TLA+ specification.
pub struct Suite {
    /// The systems checked exhaustively. Together they must take every action of the specification.
    pub instances: Vec<Instance>,
    /// Larger systems, sampled by random walks.
    pub sampled: Vec<Conformance>,
    /// The number of walks for each sampled system.
    pub walks: u64,
    /// Mutants that the specification must reject.
    pub mutants: Vec<RefusedMutant>,
}

impl Default for Suite {
    fn default() -> Self {
        Suite::new()
    }
}

impl Suite {
    /// Creates an empty suite.
    pub fn new() -> Self {
        Suite { instances: Vec::new(), sampled: Vec::new(), walks: 100, mutants: Vec::new() }
    }

    /// Adds a system that is checked exhaustively: a [`Conformance`], or an [`Instance`] with a pinned count.
    pub fn exhaustive(mut self, instance: impl Into<Instance>) -> Self {
        self.instances.push(instance.into());
        self
    }

    /// Adds the checks of `other`, which may have another specification. The smaller number of walks applies.
    pub fn and(mut self, other: Suite) -> Self {
        self.instances.extend(other.instances);
        self.sampled.extend(other.sampled);
        self.mutants.extend(other.mutants);
        Suite { walks: self.walks.min(other.walks), ..self }
    }

    /// Adds a larger system, which is checked by random walks.
    pub fn sample(mut self, conformance: Conformance) -> Self {
        self.sampled.push(conformance);
        self
    }

    /// Creates a suite of one exhaustive and one sampled system, for a problem specification, which has no messages.
    pub fn of(explored: Instance, sampled: Conformance) -> Self {
        Suite::in_full_view(explored.besides("the messages"), sampled)
    }

    /// Like [`Suite::of`], but declares no stuttering steps beyond those that `explored` declares itself.
    pub fn in_full_view(explored: Instance, sampled: Conformance) -> Self {
        Suite::new().exhaustive(explored).sample(sampled)
    }
}

/// A mutant, in an instance that the specification must reject.
pub struct RefusedMutant {
    /// The mutant's name: "votes_below_promise".
    pub name: &'static str,
    /// The kind of the first rejected step ("deliver"), and one of the actions that come closest to allowing it.
    pub refused: (&'static str, &'static str),
    /// The instance.
    pub instance: Conformance,
}
