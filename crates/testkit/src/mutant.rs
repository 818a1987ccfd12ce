//! Mutants: deliberately broken variants of algorithms, and their expected counterexamples.

use synod::check::{Options, Report, Verdict};
use synod::event::{Data, Module};
use synod::system::{AnySystem, System};

/// A deliberately broken variant of an algorithm, which model checking must catch.
pub struct Mutant {
    /// The mutant's name, unique within the algorithm: "promise_not_saved".
    pub name: &'static str,
    /// A one-line description of the bug.
    pub about: &'static str,
    /// The name of the algorithm's system that the mutant alters: "two_ballots".
    pub alters: &'static str,
    /// The property that must be violated first.
    pub property: &'static str,
    /// The length of the shortest counterexample, in steps, or `usize::MAX` if neither it nor `last` is pinned.
    pub steps: usize,
    /// The kind of the counterexample's last step ("deliver"), and the process that takes it.
    pub last: (&'static str, Option<usize>),
    /// The mutated system.
    pub system: Wrong,
}

/// A mutant's system, or the reason why it could not be built.
pub enum Wrong {
    /// The mutated system.
    System(AnySystem),
    /// The mutant could not be built. Contains a one-line reason that names its file.
    Unmade(String),
}

impl<A: Module, H: Data> From<System<A, H>> for Wrong {
    fn from(system: System<A, H>) -> Self {
        Wrong::System(system.into())
    }
}

impl Mutant {
    /// Creates a mutant: `system` is the algorithm's system `alters` with a bug, and must violate `property`.
    pub fn new(name: &'static str, alters: &'static str, property: &'static str, system: impl Into<AnySystem>) -> Self {
        let system = Wrong::System(system.into());
        Mutant { name, about: "", alters, property, steps: usize::MAX, last: ("", None), system }
    }

    /// Sets the one-line description of the bug.
    pub fn about(self, about: &'static str) -> Self {
        Mutant { about, ..self }
    }

    /// Pins the length of the shortest counterexample, and the kind and process of its last step.
    pub fn pinned(self, steps: usize, last: (&'static str, Option<usize>)) -> Self {
        Mutant { steps, last, ..self }
    }

    /// Returns the expected length of the shortest counterexample, if it is pinned.
    pub fn pinned_steps(&self) -> Option<usize> {
        (self.steps != usize::MAX).then_some(self.steps)
    }

    /// Returns the mutated system.
    ///
    /// # Errors
    ///
    /// Returns a one-line reason if the mutant could not be built.
    pub fn system(&self) -> Result<&AnySystem, &str> {
        match &self.system {
            Wrong::System(system) => Ok(system),
            Wrong::Unmade(why) => Err(why),
        }
    }

    /// Returns `options`, set to report the counterexample of the mutant's property.
    pub fn tracing(&self, options: &Options) -> Options {
        Options { trace: Some(self.property.to_string()), ..options.clone() }
    }

    /// Returns `true` if `report` shows that the mutant was caught as expected: its property is violated first, by a
    /// shortest counterexample with the expected length and last step. If those are not pinned, any violation of the
    /// property counts.
    pub fn is_caught_by(&self, report: &Report) -> bool {
        let property = report.find_property(self.property);
        if self.pinned_steps().is_none() {
            return property.is_some_and(|property| property.verdict == Verdict::Violated);
        }
        let last = property.and_then(|property| property.trace.as_ref());
        let last = last.and_then(|trace| trace.steps.last()).map(|step| (step.kind, step.process));
        report.violates(self.property, self.steps) && last == Some(self.last)
    }
}
