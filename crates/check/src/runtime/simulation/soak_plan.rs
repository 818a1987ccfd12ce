//! Soak runs whose workload and faults are given as data, so that a property test can generate and shrink them.

use std::fmt;

/// A kind of fault in a [`Period`]. It occurs only where the system allows it, and within the system's budgets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fault {
    /// A process crashes permanently.
    Crash,
    /// A process crashes, and may recover.
    Restart,
    /// A process turns Byzantine.
    Corruption,
    /// A Byzantine process sends a message.
    Lie,
    /// The network is partitioned.
    Partition,
    /// A message is lost or omitted.
    Loss,
    /// A message is duplicated.
    Duplication,
    /// A message is delayed, replayed or lost, or its sender or receiver times out, gets a request, restarts or is cut
    /// off. The interval applies to each kind of message, and the plan's seed selects among these actions.
    Targeted,
}

/// A part of a [`SoakPlan`], with constant fault rates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Period {
    pub(super) seed: u64,
    pub(super) steps: u64,
    pub(super) requests: Option<Vec<usize>>,
    pub(super) faults: Vec<(Fault, usize)>,
}

impl Period {
    /// Creates a period without faults, and without a limit on requests. It ends after `steps` steps, or when no step
    /// is left. `seed` draws the speeds of processes and links, and chooses among the enabled steps.
    ///
    /// # Panics
    ///
    /// Panics if `steps` is 0.
    pub fn new(seed: u64, steps: u64) -> Self {
        assert!(steps > 0, "a period must have at least 1 step");
        Period { seed, steps, requests: None, faults: Vec::new() }
    }

    /// Lets process `id` make at most `limits[id]` requests of its script in this period, and none without an entry.
    /// Only [`Fault::Targeted`] exceeds a limit.
    pub fn requests(self, limits: Vec<usize>) -> Self {
        Period { requests: Some(limits), ..self }
    }

    /// Injects `fault` about once in `interval` steps. An interval of 0 injects none.
    pub fn fault(mut self, fault: Fault, interval: usize) -> Self {
        self.faults.push((fault, interval));
        self
    }
}

/// The workload and the fault schedule of one [soak run](super#soak-systems), for
/// [`Simulation::search_plans`](super::Simulation::search_plans).
///
/// The run goes through the periods in order. Then the faults end, the scripts make their remaining requests, and the
/// goals must be met. A plan only chooses among the steps that the system allows, so every plan is valid. During the
/// periods, a congested lossy network drops messages even without [`Fault::Loss`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SoakPlan {
    pub(super) seed: u64,
    pub(super) periods: Vec<Period>,
}

impl SoakPlan {
    /// Creates a plan. `seed` draws what applies to the whole run, such as the pauses of clients after a refusal.
    pub fn new(seed: u64, periods: Vec<Period>) -> Self {
        SoakPlan { seed, periods }
    }
}

/// Formats as `12 steps, at most [1, 0] requests, Loss 1 in 4`.
impl fmt::Display for Period {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} steps", self.steps)?;
        if let Some(limits) = &self.requests {
            write!(f, ", at most {limits:?} requests")?;
        }
        self.faults.iter().try_for_each(|(fault, interval)| write!(f, ", {fault:?} 1 in {interval}"))
    }
}

/// Formats as a line for each period, and one for the rest of the run.
impl fmt::Display for SoakPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.periods.iter().try_for_each(|period| writeln!(f, "{period}"))?;
        f.write_str("the remaining requests, without faults")
    }
}
