//! Deterministic simulation testing: runs a whole [`System`] on one thread, from one seed.
//!
//! The system defines the possible faults, the requests and the properties. By default, each run draws its own time
//! scale and mix of faults from its seed (swarm testing). [`Conditions`] fix them instead, and a [`Schedule`] injects
//! individual faults.
//!
//! An *event* is one delivery, timeout, request or fault, including its handler. The same seed gives the same run on
//! every machine, whichever runs came before it. The properties are checked after each step of the system. A run that
//! violates a property is a run of the system, and can be [shrunk](Failure::shrink) there.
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
//! # Two kinds of runs
//!
//! A **stepwise run** chooses among the steps that the model checker would explore, so it supports every system and
//! stays within [`System::explore_while`]. Its seed draws how often timers fire relative to deliveries, which faults
//! occur and how often, process priorities or slow links that change in phases, and messages that are held back until
//! little else can happen. It avoids steps that a process has already taken in the same local state, and ends when it
//! no longer finds new local states. One stepwise run in 128 *branches*: instead of ending, it returns to a rare state
//! that it has passed, and continues with another strategy. Its events and counts include all branches. Its steps, time
//! and history are those of the last branch, which is a run of the system.
//!
//! A **timed run** executes the actors in virtual time, in the same [`Core`](super::Core) and [`Batch`](super::Batch)
//! as a node. Its network delays, loses, duplicates and reorders messages. Its disks stall, fill up and lose unsynced
//! data. Clocks drift, and processes crash at any point of a batch. A batch's steps are applied to the system's state
//! when it commits. By default, the seed draws the fault rates, and message delays between a 128th of one of the
//! protocol's timeouts and twice that timeout. Systems with Byzantine or omission faults, or with timers that wait for
//! all messages ([`Timing::Synchronous`] and its partial variant), have no timed runs. Nor have systems with a
//! [filter](System::filter_messages).
//!
//! | settings | runs |
//! | --- | --- |
//! | default | one in 16 is timed; none if the system uses `explore_while` |
//! | [`requests`](Simulation::requests) | all are timed, under drawn conditions |
//! | [`conditions`](Simulation::conditions) or [`schedule`](Simulation::schedule) | all are timed, under fixed ones |
//!
//! # Soak systems
//!
//! By default, a [soak system](System::soak) has only stepwise runs. For up to 3,200 steps, a run draws new fault rates
//! and speeds every 25 to 200 steps. Then the faults end: processes recover, partitions heal, and messages are much
//! faster than timers. The run ends when the scripts are finished and these goals are met. A goal that is still open
//! 10,000 steps after the last fault or request, or when no step is left, is violated.
//!
//! | property | goal |
//! | --- | --- |
//! | `finally`, `eventually_always` | the condition holds for 48 consecutive steps, or in the last state |
//! | `eventually` | it has held |
//! | `leads_to` | the conclusion has followed the last premise |
//! | `always_possibly` | it holds again after those 48 steps |
//! | `with_probability`, from 1/100 | it has held in this run, or holds in one of enough runs without faults |
//! | "every script finishes" | no script waits; after a fault, it suffices that a run without faults finishes |
//!
//! [`Simulation::run_application`] takes the requests from an [`Application`] instead, which reacts to indications.
//! [`Simulation::search_plans`] takes the periods from a [`SoakPlan`], which a property test can generate and shrink.
//!
//! # Ticks in timed runs
//!
//! A system with [tick-based timing](Timing::Ticks) is simulated within its bounds, regardless of the conditions. A
//! message takes at most one time unit, including its handling, so processes neither pause nor wait for their disks.
//! Clocks do not drift, and only partitions that the system declares delay messages. Drawn conditions are
//! [scaled](Conditions::scaled) to the unit. Under partial synchrony ([`Timing::PartialTicks`]), the network stabilizes
//! within 32 units.
//!
//! # Limits
//!
//! - A `finally` property is checked when a run becomes quiescent. Except in soak systems, liveness properties are
//!   checked only on a *complete* run: one that ends in a state that only a fault could change. `with_probability` is
//!   checked only in soak systems. [`Run::unchecked`] and [`Summary::unchecked`] name the properties that remain.
//! - In a timed run, random crashes happen during a batch, so an idle process stays up unless a [`Schedule`] stops it.
//! - [`System::explore_while`] does not bound a timed run.

mod any;
mod application;
mod chance;
mod conditions;
mod failure;
mod judge;
mod mirror;
mod network;
mod obligation;
mod process;
mod queue;
mod repetition;
mod run;
mod schedule;
mod search;
mod soak_plan;
mod stepwise;
mod swarm;
mod watch;
mod world;

pub use application::Application;
pub use conditions::{Conditions, Disk, Link, Partitions};
pub use failure::{Failure, Shrunk};
pub use judge::Judging;
pub use run::{Counts, End, Record, Run};
pub use schedule::{Incident, Point, Schedule};
pub use search::Summary;
pub use soak_plan::{Fault, Period, SoakPlan};

use crate::event::{Data, Module};
use crate::random::Random;
use crate::system::{
    Action, Behaviour, Life, Local, NO_PANIC, Plain, Rules, Scope, Script, Step, System, Timing, caught, in_scope,
    last_panic, shared, typed_local,
};
use judge::Judge;
use mirror::Mirror;
use stateright::actor::Id;
use std::any::Any;
use std::fmt;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use stepwise::Runner;
use swarm::Plan;
use world::World;

/// The maximum number of events in each run of a [search](Simulation::search).
pub const RUN_EVENTS: u64 = 10_000;

/// The `number`-th request of a process's application, counted from 0, if there is one.
type Requests<A> = Arc<dyn Fn(Id, u64) -> Option<<A as Module>::Request> + Send + Sync>;

/// A simulation of a system.
#[doc(alias = "DST", alias = "deterministic simulation testing")]
pub struct Simulation<A: Module, H: Data = ()> {
    system: System<A, H>,
    /// The fixed conditions, or `None` if each run draws its own.
    conditions: Option<Conditions>,
    schedule: Schedule,
    requests: Option<Requests<A>>,
    judging: Judging,
    /// The durations of the protocol's timers, once they are known.
    timeouts: OnceLock<Vec<Duration>>,
    /// `system` as stepwise runs need it.
    erased: OnceLock<Arc<dyn Behaviour>>,
    /// The system that `system` is the type-erased copy of. It has the same stepwise runs, and makes them faster.
    original: Option<Arc<dyn Behaviour>>,
    /// The scope in which the system's code must run.
    scope: Option<Scope>,
}

/// The reason why a system cannot be simulated. Only [`Unsimulated::Contradiction`] occurs.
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

impl<A: Module, H: Data> Simulation<A, H> {
    /// Creates a simulation of `system` in which each run draws its own conditions.
    ///
    /// # Errors
    ///
    /// Returns [`Unsimulated::Contradiction`] if the system's settings are inconsistent.
    pub fn new(system: System<A, H>) -> Result<Self, Unsimulated> {
        if let Some(why) = system.rules.contradiction() {
            return Err(Unsimulated::Contradiction(why));
        }
        Ok(Simulation {
            system,
            conditions: None,
            schedule: Schedule::new(),
            requests: None,
            judging: Judging::EveryStep,
            timeouts: OnceLock::new(),
            erased: OnceLock::new(),
            original: None,
            scope: None,
        })
    }

    /// Fixes the fault rates and durations: every run is then a timed run under these conditions.
    ///
    /// For a system without [timed runs](self#two-kinds-of-runs), only the rates of loss, duplication and crashes
    /// apply. Each is rounded down to a power of two, and becomes the weight of that fault relative to a delivery.
    pub fn conditions(self, conditions: Conditions) -> Self {
        Simulation { conditions: Some(conditions), ..self }
    }

    /// Sets the faults to inject. A schedule needs a fixed time scale, so unless [`Simulation::conditions`] sets
    /// others, every run is then a timed run under [`Conditions::default`].
    ///
    /// # Panics
    ///
    /// Panics if `schedule` names a process that does not exist, or if it is not empty and the system has no [timed
    /// runs](self#two-kinds-of-runs).
    pub fn schedule(self, schedule: Schedule) -> Self {
        let n = self.system.process_count();
        for (_, incident) in &schedule.incidents {
            let stranger = incident.processes().into_iter().find(|process| *process >= n);
            assert!(stranger.is_none(), "{incident:?} names a process that does not exist: there are only {n}");
        }
        if !self.system.rules.has_timed_runs() {
            let why =
                "a system with Byzantine or omission faults, a filter or `Timing::Synchronous` has no virtual time";
            assert!(schedule == Schedule::new(), "cannot schedule faults: {why}");
            return self;
        }
        let conditions = self.conditions.clone().or_else(|| Some(self.usual_conditions()));
        Simulation { schedule, conditions, ..self }
    }

    /// Replaces the system's scripts with a request generator. `requests(id, n)` returns request `n` (from 0) of
    /// process `id`, or `None` if there is none. Requests are made at any time, and may be unlimited in number.
    ///
    /// Every run is then a timed run. In a system without [timed runs](self#two-kinds-of-runs), each process makes at
    /// most its first [`RUN_EVENTS`] requests.
    pub fn requests(self, requests: impl Fn(Id, u64) -> Option<A::Request> + Send + Sync + 'static) -> Self {
        if self.system.rules.has_timed_runs() {
            return Simulation { requests: Some(Arc::new(requests)), timeouts: OnceLock::new(), ..self };
        }
        let script = |id: usize| Script::at_any_time((0..RUN_EVENTS).map_while(|number| requests(id.into(), number)));
        let ids = 0..self.system.process_count();
        let system = ids.fold(self.system, |system, id| system.replace_script(id, script(id)));
        Simulation { system, erased: OnceLock::new(), original: None, ..self }
    }

    /// Sets how often the properties are checked.
    pub fn check_properties(self, when: Judging) -> Self {
        Simulation { judging: when, ..self }
    }

    /// Returns the system.
    pub fn system(&self) -> &System<A, H> {
        &self.system
    }

    /// Runs the system once, for at most `events` events. Under drawn conditions the run may [stall](End::Stalled).
    ///
    /// # Panics
    ///
    /// Panics if a rate in the [`Conditions`] is not a probability, or if a link names a process that does not exist.
    pub fn run(&self, seed: u64, events: u64) -> Run<H> {
        self.in_scope(|| self.follow(self.plan(seed).0, &mut self.runner(), seed, events, &[]))
    }

    /// Runs the system once, and returns the run with all its steps. This takes several times as long as
    /// [`Simulation::run`], and needs memory for each step.
    ///
    /// # Panics
    ///
    /// See [`Simulation::run`].
    pub fn record(&self, seed: u64, events: u64) -> Record<A, H> {
        self.record_with(seed, events, None)
    }

    /// Like [`Simulation::record`]. A soak run follows `periods`, if they are given.
    fn record_with(&self, seed: u64, events: u64, periods: Option<&[Period]>) -> Record<A, H> {
        self.in_scope(|| match self.plan(seed).0 {
            Plan::Timed(conditions) => self.record_timed(&conditions, seed, events),
            Plan::Stepwise(random) => self.record_stepwise(random, seed, events, periods),
        })
    }

    fn in_scope<T>(&self, call: impl FnOnce() -> T) -> T {
        in_scope(self.scope.as_ref(), call)
    }

    fn behaviour(&self) -> &dyn Behaviour {
        self.original.as_deref().unwrap_or_else(|| self.erased())
    }

    fn erased(&self) -> &dyn Behaviour {
        &**self.erased.get_or_init(|| self.system.erased())
    }

    fn runner(&self) -> Runner<'_> {
        Runner::new(self.behaviour(), self.judging, self.conditions.as_ref())
    }

    /// Makes the run of a plan. It need not check the `sometimes` properties that are already `reached`.
    fn follow(&self, plan: Plan, runner: &mut Runner<'_>, seed: u64, events: u64, reached: &[&str]) -> Run<H> {
        match plan {
            Plan::Timed(conditions) => {
                // A cap on copies needs the steps of uncommitted batches, which only a mirrored run keeps.
                let held_against_system = self.judging != Judging::Never || self.system.rules.network.copies.is_some();
                let mirror = held_against_system.then(|| self.mirror(false));
                Self::drive(seed, events, &mut World::new(self, &conditions, seed, mirror, false))
            }
            Plan::Stepwise(random) => {
                let run = runner.run(seed, random.clone(), events, reached);
                // Only a recording finds the message. If the system is not deterministic, it may miss the panic.
                if run.violated() == Some(NO_PANIC)
                    && run.panic.is_none()
                    && let Ok(record) = caught(|| self.record_stepwise(random, seed, events, runner.periods.as_deref()))
                    && record.run.violated() == Some(NO_PANIC)
                {
                    return record.run;
                }
                // The history of the original system is already the type-erased history of this one.
                let history: &dyn Any = if self.original.is_some() { &run.history } else { &*run.history };
                let history = history.downcast_ref::<H>().expect("a history has the type of its system").clone();
                run.with_history(history)
            }
        }
    }

    fn record_timed(&self, conditions: &Conditions, seed: u64, events: u64) -> Record<A, H> {
        let mut world = World::new(self, conditions, seed, Some(self.mirror(true)), true);
        let run = Self::drive(seed, events, &mut world);
        let batches = world.departures.take().unwrap_or_default();
        let Mirror { steps, state, .. } = world.mirror.take().expect("a recorded run is held against its system");
        let steps = steps.unwrap_or_default();
        let system = self.system_of(&steps);
        Record { run, steps, state, system, batches }
    }

    fn record_stepwise(&self, random: Random, seed: u64, events: u64, periods: Option<&[Period]>) -> Record<A, H> {
        let system = self.system.clone();
        let mut runner = Runner::new(self.erased(), self.judging, self.conditions.as_ref());
        runner.steps = Some(Vec::new());
        runner.periods = periods.map(<[Period]>::to_vec);
        let run = runner.run(seed, random, events, &[]);
        let steps: Vec<Action<A>> = runner.steps.iter().flatten().map(|step| step.map(&shared, &typed_local)).collect();
        let mut state = system.rules.initial(&mut Plain(&system));
        steps.iter().for_each(|step| system.rules.perform(&mut Plain(&system), &mut state, step));
        let of_handler = state.processes.iter().find_map(|process| match &process.life {
            Life::Panicked(message) => Some(message.clone()),
            _ => None,
        });
        let of_observer = || state.spent.observer_panicked.then(last_panic).flatten();
        let mut run = run.with_history((*state.history).clone());
        run.panic = run.panic.or(of_handler).or_else(of_observer);
        Record { run, steps, state, system, batches: Vec::new() }
    }

    fn mirror(&self, recording: bool) -> Mirror<'_, A, H> {
        let judge = Judge::new(&self.system, self.judging);
        Mirror::new(&self.system, judge, recording, self.requests.is_some())
    }

    fn drive(seed: u64, events: u64, world: &mut World<'_, A, H>) -> Run<H> {
        let end = caught(|| world.go(events));
        // The steps of the pending batch are checked only now. A property's panic in them precedes the handler's.
        let end = end.map_err(|message| caught(|| world.panicked()).err().unwrap_or(message));
        world.result(seed, end)
    }

    /// Returns the system that allows this run, with the applications' requests as its scripts.
    fn system_of(&self, steps: &[Action<A>]) -> System<A, H> {
        if self.requests.is_none() {
            return self.system.clone();
        }
        scripted(&self.system, steps)
    }
}

impl Rules {
    /// Returns whether virtual time can express the system's faults and timing.
    fn has_timed_runs(&self) -> bool {
        let has_virtual_time = self.timing == Timing::Asynchronous || self.timing.is_in_ticks();
        let alters_steps = self.delays_self_messages || self.restrictions.has_filters();
        has_virtual_time && !self.byzantine.possible() && !self.omissions.possible() && !alters_steps
    }
}

/// Returns the system with the requests in these steps as its scripts.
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
