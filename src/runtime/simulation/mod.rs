//! Deterministic simulation testing: runs a whole [`System`] on one thread, in virtual time, from one seed.
//!
//! The simulation runs the same actors as a node, in the same [`Core`](super::Core) and [`Batch`](super::Batch). Its
//! network delays, loses, duplicates and reorders messages. Its disks stall, fill up and lose unsynced data. Clocks
//! drift, and processes crash at any point of a batch. The system defines the possible faults, the requests and the
//! properties. [`Conditions`] set the fault rates, and a [`Schedule`] injects individual faults.
//!
//! An *event* is one delivery, timeout, request or fault, including its handler. The same seed gives the same run on
//! every machine. When a batch commits, its steps are applied to the system's state, and the properties are checked
//! after each. A run that violates a property is therefore a run of the system, and can be [shrunk](Failure::shrink)
//! there.
//!
//! ```
//! use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! use synod::runtime::simulation::Simulation;
//! use synod::system::{Limit, Network, Observation, Script, System};
//!
//! let system = System::new(vec![BestEffort::<u8>::new(3); 3])
//!     .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
//!     .script(0, Script::at_any_time([Broadcast(7)]))
//!     .observing(0, |delivered, seen| *delivered += u8::from(matches!(seen, Observation::Indication { .. })))
//!     .always("delivered at most once each").history(|delivered| *delivered <= 3);
//! // Best-effort broadcast assumes links that do not duplicate messages.
//! let failure = Simulation::new(system)?.search(1, 100_000).unwrap_err();
//! assert_eq!(failure.property, "delivered at most once each");
//! println!("{}", failure.shrink());
//! # Ok::<(), synod::runtime::simulation::Unsimulated>(())
//! ```
//!
//! # Time
//!
//! A system with [tick-based timing](Timing::Ticks) is simulated within its bounds, regardless of the conditions. A
//! message takes at most one time unit, including its handling, so processes neither pause nor wait for their disks.
//! Clocks do not drift, and only partitions that the system declares delay messages. The default conditions are
//! [scaled](Conditions::scaled) to the unit. Under partial synchrony ([`Timing::PartialTicks`]), the network stabilizes
//! within 32 units.
//!
//! # Limits
//!
//! - Byzantine processes, per-process omission faults, and timers that wait for all in-flight messages are [not
//!   supported](Unsimulated).
//! - Random crashes happen during a batch, so an idle process stays up unless a [`Schedule`] stops it.
//! - Liveness properties are not checked, because a finite run says nothing about infinite ones. A `finally` property
//!   is checked when a run becomes quiescent.
//! - [`System::explore_while`] does not bound a simulation.

mod any;
mod chance;
mod conditions;
mod failure;
mod judge;
mod mirror;
mod network;
mod process;
mod queue;
mod run;
mod schedule;
mod world;

pub use conditions::{Conditions, Disk, Link, Partitions};
pub use failure::{Failure, Shrunk};
pub use judge::Judging;
pub use run::{Counts, End, Record, Run};
pub use schedule::{Incident, Point, Schedule};

use crate::event::{Data, Module};
use crate::system::{Action, Local, Script, Step, System, Timing, caught};
use judge::Judge;
use mirror::Mirror;
use stateright::actor::Id;
use std::fmt;
use std::sync::Arc;
use world::World;

/// The maximum number of events in each run of a [search](Simulation::search).
pub const RUN_EVENTS: u64 = 10_000;

/// The `number`-th request of a process's application, counted from 0, if there is one.
type Requests<A> = Arc<dyn Fn(Id, u64) -> Option<<A as Module>::Request> + Send + Sync>;

/// A simulation of a system under given conditions.
#[doc(alias = "DST", alias = "deterministic simulation testing")]
pub struct Simulation<A: Module, H: Data = ()> {
    system: System<A, H>,
    conditions: Conditions,
    schedule: Schedule,
    requests: Option<Requests<A>>,
    judging: Judging,
}

/// The reason why a system cannot be simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unsimulated {
    /// The system has Byzantine processes.
    Byzantine,
    /// The system has send or receive omission faults.
    Omission,
    /// The system's timers wait for all in-flight messages, always or eventually ([`Timing::Synchronous`]). In virtual
    /// time, messages need a bound on their delay: use [`Timing::Ticks`].
    Synchrony,
    /// The system's settings are inconsistent, for this reason.
    Contradiction(&'static str),
}

impl fmt::Display for Unsimulated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = match self {
            Unsimulated::Byzantine => "Byzantine processes",
            Unsimulated::Omission => "per-process omission faults; use a lossy network instead",
            Unsimulated::Synchrony => "timers that wait for every message in flight; use `Timing::Ticks` instead",
            Unsimulated::Contradiction(why) => return write!(f, "inconsistent system settings: {why}"),
        };
        write!(f, "this system cannot be simulated, because it has {what}")
    }
}

impl std::error::Error for Unsimulated {}

/// The summary of a search that found no violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The number of runs.
    pub runs: u64,
    /// The number of events in all runs.
    pub events: u64,
    /// The number of runs that became quiescent.
    pub rests: u64,
    /// The `sometimes` properties that were satisfied, in order of first occurrence.
    pub reached: Vec<&'static str>,
}

impl<A: Module, H: Data> Simulation<A, H> {
    /// Creates a simulation of `system` under the default [`Conditions`].
    ///
    /// # Errors
    ///
    /// Returns [`Unsimulated`] if the system uses an unsupported feature, or its settings are inconsistent.
    pub fn new(system: System<A, H>) -> Result<Self, Unsimulated> {
        let rules = &system.rules;
        if let Some(why) = rules.contradiction() {
            return Err(Unsimulated::Contradiction(why));
        }
        if rules.byzantine.possible() {
            return Err(Unsimulated::Byzantine);
        }
        if rules.omissions.possible() {
            return Err(Unsimulated::Omission);
        }
        let conditions = match rules.timing {
            Timing::Asynchronous => Conditions::default(),
            Timing::Ticks { unit } | Timing::PartialTicks { unit } => Conditions::default().scaled(unit),
            Timing::Synchronous { .. } | Timing::PartiallySynchronous { .. } => return Err(Unsimulated::Synchrony),
        };
        Ok(Simulation { system, conditions, schedule: Schedule::new(), requests: None, judging: Judging::EveryStep })
    }

    /// Sets the fault rates and durations.
    pub fn conditions(self, conditions: Conditions) -> Self {
        Simulation { conditions, ..self }
    }

    /// Sets the faults to inject.
    ///
    /// # Panics
    ///
    /// Panics if `schedule` names a process that does not exist.
    pub fn schedule(self, schedule: Schedule) -> Self {
        let n = self.system.process_count();
        for (_, incident) in &schedule.incidents {
            let stranger = incident.processes().into_iter().find(|process| *process >= n);
            assert!(stranger.is_none(), "{incident:?} names a process that does not exist: there are only {n}");
        }
        Simulation { schedule, ..self }
    }

    /// Replaces the system's scripts with a request generator. `requests(id, n)` returns request `n` (from 0) of
    /// process `id`, or `None` if there is none. Requests are made at any time, and may be unlimited in number.
    pub fn requests(self, requests: impl Fn(Id, u64) -> Option<A::Request> + Send + Sync + 'static) -> Self {
        Simulation { requests: Some(Arc::new(requests)), ..self }
    }

    /// Sets how often the properties are checked.
    pub fn check_properties(self, when: Judging) -> Self {
        Simulation { judging: when, ..self }
    }

    /// An alias of [`check_properties`](Simulation::check_properties).
    pub fn judging(self, judging: Judging) -> Self {
        self.check_properties(judging)
    }

    /// Returns the system.
    pub fn system(&self) -> &System<A, H> {
        &self.system
    }

    /// Runs the system once, for at most `events` events.
    ///
    /// # Panics
    ///
    /// Panics if a rate in the [`Conditions`] is not a probability, or if a link names a process that does not exist.
    pub fn run(&self, seed: u64, events: u64) -> Run<H> {
        // A cap on copies asks what is in a batch that is not committed yet.
        let held_against_system = self.judging != Judging::Never || self.system.rules.network.copies.is_some();
        let mirror = held_against_system.then(|| self.mirror(false));
        let mut world = World::new(self, seed, mirror, false);
        Self::drive(seed, events, &mut world)
    }

    /// Runs the system once, and returns the run with all its steps. This takes several times as long as
    /// [`Simulation::run`], and needs memory for each step.
    ///
    /// # Panics
    ///
    /// See [`Simulation::run`].
    pub fn record(&self, seed: u64, events: u64) -> Record<A, H> {
        let mut world = World::new(self, seed, Some(self.mirror(true)), true);
        let run = Self::drive(seed, events, &mut world);
        let batches = world.departures.take().unwrap_or_default();
        let Mirror { steps, state, .. } = world.mirror.take().expect("a recorded run is held against its system");
        let steps = steps.unwrap_or_default();
        let system = self.system_of(&steps);
        Record { run, steps, state, system, batches }
    }

    /// Searches for a violation with consecutive seeds, starting at `seed`, until `events` events have happened in
    /// total. Each run has at most [`RUN_EVENTS`] events.
    ///
    /// # Errors
    ///
    /// Returns the first run that violates a property.
    ///
    /// # Panics
    ///
    /// See [`Simulation::run`].
    pub fn search(&self, seed: u64, events: u64) -> Result<Summary, Box<Failure<A, H>>> {
        let mut summary = Summary { runs: 0, events: 0, rests: 0, reached: Vec::new() };
        while summary.events < events {
            let seed = seed.wrapping_add(summary.runs);
            let run = self.run(seed, RUN_EVENTS.min(events - summary.events));
            summary.runs += 1;
            // A run without an event is one too many to go on for ever.
            summary.events += run.events.max(1);
            summary.rests += u64::from(run.end == End::Rest);
            if let Some(property) = run.violated() {
                let before = summary.events - run.events.max(1);
                return Err(Box::new(Failure::new(self, property, run, summary.runs - 1, before)));
            }
            for property in run.reached {
                if !summary.reached.contains(&property) {
                    summary.reached.push(property);
                }
            }
        }
        Ok(summary)
    }

    fn mirror(&self, recording: bool) -> Mirror<'_, A, H> {
        let judge = Judge::new(&self.system, self.judging);
        Mirror::new(&self.system, judge, recording, self.requests.is_some())
    }

    fn drive(seed: u64, events: u64, world: &mut World<'_, A, H>) -> Run<H> {
        let end = caught(|| world.go(events));
        // The steps of the batch under way are judged only now. A property that panics there does so before the
        // handler.
        let end = end.map_err(|message| caught(|| world.panicked()).err().unwrap_or(message));
        world.result(seed, end)
    }

    /// The system of which these steps are a run: with what the applications asked for as their scripts.
    fn system_of(&self, steps: &[Action<A>]) -> System<A, H> {
        if self.requests.is_none() {
            return self.system.clone();
        }
        scripted(&self.system, steps)
    }
}

/// The system, with what is asked for in these steps as its scripts.
fn scripted<A: Module, H: Data>(system: &System<A, H>, steps: &[Action<A>]) -> System<A, H> {
    let asked_by = |id| {
        steps.iter().filter_map(move |step| match step {
            Step::Act { process, local, .. } if *process == Id::from(id) => match &**local {
                Local::Request(request) => Some(request.clone()),
                _ => None,
            },
            _ => None,
        })
    };
    let script = |system: System<A, H>, id| system.replace_script(id, Script::at_any_time(asked_by(id)));
    (0..system.process_count()).fold(system.clone(), script)
}
