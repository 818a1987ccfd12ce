//! Searches: many runs, until one violates a property.

use super::swarm::Plan;
use super::{End, Failure, Period, Simulation, SoakPlan};
use crate::event::{Data, Module};

/// The summary of a search that found no violation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// The number of runs.
    pub runs: u64,
    /// The number of events in all runs.
    pub events: u64,
    /// The number of runs that became quiescent.
    pub rests: u64,
    /// The `sometimes` properties that were satisfied, in order of first occurrence.
    pub reached: Vec<&'static str>,
    /// The properties that [no run has checked](super#limits).
    pub unchecked: Vec<&'static str>,
}

impl<A: Module, H: Data> Simulation<A, H> {
    /// Searches for a violation with consecutive seeds, starting at `seed`, until `events` events have happened in
    /// total. Each run has at most [`RUN_EVENTS`](super::RUN_EVENTS) events; by default, its seed draws a lower limit.
    /// The run of a [soak system](crate::system::System::soak) lasts until its workload completes, even beyond
    /// `events`: a run that is cut short would not show that it is stuck.
    ///
    /// # Errors
    ///
    /// Returns the first run that violates a property.
    ///
    /// # Panics
    ///
    /// See [`Simulation::run`].
    pub fn search(&self, seed: u64, events: u64) -> Result<Summary, Box<Failure<A, H>>> {
        self.search_seeds((0..).map(|run| seed.wrapping_add(run)), events)
    }

    /// Like [`search`](Simulation::search), but with the given seeds. It also ends when they do, so an iterator can
    /// select a shard of the runs, or end the search at a deadline. A run does not depend on the runs before it.
    ///
    /// # Errors
    ///
    /// Returns the first run that violates a property.
    ///
    /// # Panics
    ///
    /// See [`Simulation::run`].
    pub fn search_seeds(
        &self,
        seeds: impl IntoIterator<Item = u64>,
        events: u64,
    ) -> Result<Summary, Box<Failure<A, H>>> {
        let mut runs = seeds.into_iter().map(|seed| (seed, None));
        self.in_scope(|| self.search_all(&mut runs, events))
    }

    /// Like [`search_seeds`](Simulation::search_seeds), but each run of a soak system follows a plan. It takes the next
    /// plan only after the previous run has passed.
    ///
    /// # Errors
    ///
    /// Returns the first run that violates a property.
    ///
    /// # Panics
    ///
    /// Panics if the system is not a soak system, or if the simulation has conditions, a schedule or a request
    /// generator.
    pub fn search_plans(
        &self,
        plans: impl IntoIterator<Item = SoakPlan>,
        events: u64,
    ) -> Result<Summary, Box<Failure<A, H>>> {
        assert!(self.system.rules.soak, "a plan needs a soak system: call `System::soak`");
        let is_default = self.conditions.is_none() && self.requests.is_none();
        assert!(is_default, "a plan replaces conditions, a schedule and a request generator: remove them");
        let mut runs = plans.into_iter().map(|plan| (plan.seed, Some(plan.periods)));
        self.in_scope(|| self.search_all(&mut runs, events))
    }

    fn search_all(
        &self,
        runs: &mut dyn Iterator<Item = (u64, Option<Vec<Period>>)>,
        events: u64,
    ) -> Result<Summary, Box<Failure<A, H>>> {
        let unchecked = self.behaviour().claims().iter().map(|claim| claim.name).collect();
        let mut summary = Summary { unchecked, ..Summary::default() };
        let mut runner = self.runner();
        while summary.events < events
            && let Some((seed, periods)) = runs.next()
        {
            runner.periods = periods;
            let (plan, length) = self.plan(seed);
            let is_soak = self.system.rules.soak && matches!(plan, Plan::Stepwise(_));
            let length = if is_soak { length } else { length.min(events - summary.events) };
            let run = self.follow(plan, &mut runner, seed, length, &summary.reached);
            if let Some(property) = run.violated() {
                return Err(Box::new(Failure::new(self, property, run, summary, runner.periods.as_deref())));
            }
            summary.runs += 1;
            // A run without events counts as one event, so that the search ends.
            summary.events += run.events.max(1);
            summary.rests += u64::from(run.end == End::Rest);
            summary.unchecked.retain(|property| run.unchecked.contains(property));
            for property in run.reached {
                if !summary.reached.contains(&property) {
                    summary.reached.push(property);
                }
            }
        }
        Ok(summary)
    }
}
