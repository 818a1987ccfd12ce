//! Named systems and their expected results.

use crate::{Explorable, Fallen};
use synod::check::{self, Options, Refused, Report, Walks};
use synod::event::{Data, Module};
use synod::system::{AnySystem, Kind, Parameter, ResizeError, System};

/// A system of an algorithm, and the expected result of checking it.
pub struct Case {
    /// The system's name, unique within the algorithm: "two_ballots".
    pub name: &'static str,
    /// A one-line description, which may be empty.
    pub about: &'static str,
    /// Whether the check takes several seconds on two cores, and so runs only on request.
    pub slow: bool,
    /// Whether the system is too large to explore completely, and so is checked only when named.
    pub endless: bool,
    /// The expected number of unique states. For an expected violation, this counts the states up to the end of the
    /// breadth-first level that contains it. It is `u64::MAX` if the number is not pinned, as for an endless
    /// system.
    pub unique: u64,
    /// The number of states without symmetry reduction, if the system uses it. `unique` then counts equivalence
    /// classes.
    pub orbits: Option<u64>,
    /// The expected verdict.
    pub expects: Expectation,
    /// The system.
    pub system: AnySystem,
}

/// The expected verdict of a system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expectation {
    /// Every property holds.
    Verified,
    /// `property` is violated by a shortest counterexample of `steps` steps, and no other property has a shorter one.
    /// Such systems document what an algorithm does not guarantee.
    Violated {
        /// The name of the violated property.
        property: &'static str,
        /// The length of the counterexample.
        steps: usize,
    },
}

impl Case {
    /// Creates a case whose properties must all hold, with any number of states.
    pub fn new(name: &'static str, system: impl Into<AnySystem>) -> Self {
        let (expects, system) = (Expectation::Verified, system.into());
        Case { name, about: "", slow: false, endless: false, unique: u64::MAX, orbits: None, expects, system }
    }

    /// Creates a case that must be verified with `unique` states. Also checks that every fault the system allows occurs
    /// in some run.
    pub fn verified<A: Module, H: Data>(name: &'static str, unique: u64, system: System<A, H>) -> Self {
        Case::new(name, system.sometimes_each_fault()).pinned(unique)
    }

    /// Like [`Case::verified`], for a [resizable](AnySystem::resizable) system. `unique` is the number of states with
    /// the default values of `parameters`.
    pub fn resizable<A: Module, H: Data, const N: usize>(
        name: &'static str,
        unique: u64,
        parameters: [Parameter; N],
        build: impl Fn([usize; N]) -> System<A, H> + Send + Sync + 'static,
    ) -> Self {
        let system = AnySystem::resizable(parameters, move |values| build(values).sometimes_each_fault());
        Case::new(name, system).pinned(unique)
    }

    /// Creates a case that is too large to verify. Its search is expected to stop at a limit without a violation.
    pub fn endless<A: Module, H: Data>(name: &'static str, system: System<A, H>) -> Self {
        Case { slow: true, endless: true, ..Case::verified(name, u64::MAX, system) }
    }

    /// Creates a case for a [soak system](System::soak), which is simulated. [`crate::soak`] has its usual faults.
    pub fn soak<A: Module, H: Data>(name: &'static str, system: System<A, H>) -> Self {
        Case::endless(name, system.soak())
    }

    /// Creates a case in which `property` must be violated by a counterexample of `steps` steps.
    pub fn violated(
        name: &'static str,
        unique: u64,
        property: &'static str,
        steps: usize,
        system: impl Into<AnySystem>,
    ) -> Self {
        Case::new(name, system).pinned(unique).violates(property, steps)
    }

    /// Expects `property` to be violated first, by a shortest counterexample of `steps` steps.
    pub fn violates(self, property: &'static str, steps: usize) -> Self {
        Case { expects: Expectation::Violated { property, steps }, ..self }
    }

    /// Pins the number of unique states, so that any change in the system's behavior is noticed.
    pub fn pinned(self, unique: u64) -> Self {
        Case { unique, ..self }
    }

    /// Sets the one-line description.
    pub fn about(self, about: &'static str) -> Self {
        Case { about, ..self }
    }

    /// Sets the expected number of states without symmetry reduction.
    pub fn orbits(self, orbits: u64) -> Self {
        Case { orbits: Some(orbits), ..self }
    }

    /// Marks the case as [slow](Case#structfield.slow).
    pub fn slow(self) -> Self {
        Case { slow: true, ..self }
    }

    /// Returns the case with its system [resized](AnySystem::resize). It expects the same verdict, but no particular
    /// number of states or length of the counterexample, unless all parameters have their defaults.
    ///
    /// # Errors
    ///
    /// Fails if the system does not accept the values.
    pub fn resize(&self, values: &[(&str, usize)]) -> Result<Self, ResizeError> {
        let case = Case { system: self.system.resize(values)?, ..*self };
        Ok(if case.system.is_resized() { Case { unique: u64::MAX, orbits: None, ..case } } else { case })
    }

    /// Returns the expected number of states, or `None` if it is not pinned or the system is endless.
    pub fn states(&self) -> Option<u64> {
        (!self.endless && self.unique != u64::MAX).then_some(self.unique)
    }

    /// Returns `true` if a violation found by simulation is consistent with the expectation. In a system that expects a
    /// violation, other properties may be violated too, but no safety property by a shorter run.
    pub fn foresees(&self, fallen: &Fallen) -> bool {
        let steps = fallen.shrunk.trace.as_ref().map(|trace| trace.steps.len());
        // The checker's counterexample to a liveness property need not be a shortest one.
        let is_liveness = |(name, kind): &(&str, Kind)| *name == fallen.property && kind.is_liveness();
        let has_any_length = self.system.is_resized() || self.system.properties().iter().any(is_liveness);
        matches!(self.expects, Expectation::Violated { steps: least, .. } if steps >= Some(least) || has_any_length)
    }

    /// Model-checks the system. If a violation is expected, the report includes its counterexample.
    ///
    /// # Panics
    ///
    /// Panics if the checker rejects the system or the options.
    pub fn check(&self, options: &Options) -> Report {
        self.try_check(options).unwrap_or_else(|refused| panic!("{refused}"))
    }

    /// Model-checks the system, like [`Case::check`].
    ///
    /// # Errors
    ///
    /// Fails if the checker rejects the system or the options.
    pub fn try_check(&self, options: &Options) -> Result<Report, Refused> {
        self.system.try_check(&self.tracing(options))
    }

    /// Explores the system by random walks. The report includes the fraction of states visited if the total is known,
    /// which it is not for a system that expects a violation.
    ///
    /// # Errors
    ///
    /// Fails if the checker rejects the system or the options.
    pub fn walk(&self, options: &Options, walks: Walks) -> Result<Report, Refused> {
        let mut report = self.system.check_at_random(&self.tracing(options), walks)?;
        if let Some(walked) = &mut report.walked
            && self.expects == Expectation::Verified
            && !walked.has_dead_messages
            && let Some(all) = self.states().filter(|all| report.unique <= *all)
        {
            walked.share = Some(report.unique as f64 / all as f64);
        }
        Ok(report)
    }

    /// Looks for a violation with a [swarm](check::Check::swarm) of bounded searches.
    ///
    /// # Errors
    ///
    /// Fails if the checker rejects the system or the options.
    pub fn swarm(&self, options: &Options, searches: Walks) -> Result<Report, Refused> {
        check::check(&self.system).options(self.tracing(options)).try_swarm(searches)
    }

    /// Returns `options`, requesting by default the trace of the property that is expected to be violated.
    fn tracing(&self, options: &Options) -> Options {
        let expected = match self.expects {
            Expectation::Verified => None,
            Expectation::Violated { property, .. } => Some(property.to_string()),
        };
        Options { trace: options.trace.clone().or(expected), ..options.clone() }
    }

    /// Returns `true` if `report` has the expected verdict and number of states.
    pub fn is_met_by(&self, report: &Report) -> bool {
        if self.system.is_resized() {
            let steps = report.first_violation().and_then(|first| first.steps);
            return match self.expects {
                Expectation::Verified => report.verdict == check::Verdict::Verified,
                Expectation::Violated { property, .. } => steps.is_some_and(|steps| report.violates(property, steps)),
            };
        }
        self.states().is_none_or(|states| report.unique == states)
            && match self.expects {
                Expectation::Verified => {
                    let is_unpinned = self.states().is_none() && self.orbits.is_none();
                    report.verdict == check::Verdict::Verified
                        && (is_unpinned || report.orbits == self.orbits.map(u128::from))
                }
                Expectation::Violated { property, steps } => report.violates(property, steps),
            }
    }
}
