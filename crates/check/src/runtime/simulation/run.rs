//! The result of a run.

use crate::event::{Data, Module};
use crate::system::{Action, State, System};
use std::fmt;
use std::time::Duration;

/// The reason why a run ended.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum End {
    /// The event limit was reached.
    Events,
    /// The system became quiescent, or the workload of a soak system completed.
    Rest,
    /// The run made no more progress, although the system is not quiescent: the remaining steps repeat earlier ones,
    /// or leave the bounds of [`System::explore_while`]. A soak run also ends this way if a fault has blocked a script.
    /// Runs under fixed conditions do not.
    Stalled,
    /// A property was violated, a handler panicked, or a soak run made no progress.
    Violated {
        /// The name of the property.
        property: &'static str,
    },
}

/// The numbers of events in a run, by kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Messages that were handled.
    pub deliveries: u64,
    /// Timers that fired.
    pub timers: u64,
    /// Requests.
    pub requests: u64,
    /// Indications to applications. They do not count as events.
    pub indications: u64,
    /// Lost messages. They count as events only in stepwise runs.
    pub lost: u64,
    /// Duplicated messages.
    pub duplicated: u64,
    /// Crashes, with or without recovery.
    pub crashes: u64,
    /// Restarts.
    pub restarts: u64,
    /// Network partitions.
    pub cuts: u64,
    /// Times that a disk became full.
    pub full_disks: u64,
}

/// A run of a [`Simulation`](super::Simulation).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run<H> {
    /// The seed of the run.
    pub seed: u64,
    /// The reason why the run ended.
    pub end: End,
    /// The number of events: deliveries, timeouts, requests and faults.
    pub events: u64,
    /// The elapsed virtual time. In a stepwise run, only [ticks](crate::system::Timing::Ticks) take time.
    pub time: Duration,
    /// A hash of all events and their times. Runs with the same seed have the same digest.
    pub digest: u64,
    /// The numbers of events by kind.
    pub counts: Counts,
    /// The `sometimes` properties that were satisfied.
    pub reached: Vec<&'static str>,
    /// The properties that the run has [not checked](super#limits).
    pub unchecked: Vec<&'static str>,
    /// The observer's history, for the part of the run that was checked.
    pub history: H,
    /// The panic message of a handler, observer or property, or the actor's contract violation.
    pub panic: Option<String>,
}

/// A run with all its steps, as a run of the system.
pub struct Record<A: Module, H: Data> {
    /// The run.
    pub run: Run<H>,
    /// The steps of the run, in order, as actions of the system.
    pub steps: Vec<Action<A>>,
    /// The state of the system at the end.
    pub state: State<A, H>,
    /// The system that this run belongs to. Its scripts include any requests that came from a generator.
    pub system: System<A, H>,
    /// The number of messages and indications in each closed batch. A stepwise run has no batches.
    pub batches: Vec<usize>,
}

impl<H> Run<H> {
    /// Creates a run without events.
    pub(super) fn new(seed: u64, history: H) -> Self {
        let (time, counts, reached, unchecked) = Default::default();
        Run { seed, end: End::Events, events: 0, time, digest: 0, counts, reached, unchecked, history, panic: None }
    }

    pub(super) fn with_history<K>(self, history: K) -> Run<K> {
        let Run { seed, end, events, time, digest, counts, reached, unchecked, panic, .. } = self;
        Run { seed, end, events, time, digest, counts, reached, unchecked, history, panic }
    }

    /// Returns the name of the violated property, if any.
    pub fn violated(&self) -> Option<&'static str> {
        match self.end {
            End::Violated { property } => Some(property),
            _ => None,
        }
    }
}

impl<H> fmt::Display for Run<H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let end = match &self.end {
            End::Events => "reached the event limit".to_string(),
            End::Rest => "became quiescent".to_string(),
            End::Stalled => "made no more progress".to_string(),
            End::Violated { property } => format!("violated \"{property}\""),
        };
        let Counts { deliveries, timers, requests, lost, duplicated, crashes, restarts, cuts, full_disks, .. } =
            self.counts;
        let time = if self.time.is_zero() { String::new() } else { format!(" in {:?} of virtual time", self.time) };
        write!(
            f,
            "seed {}: {end} after {} events{time} ({deliveries} deliveries, {timers} timers, \
             {requests} requests, {lost} messages lost, {duplicated} duplicated, {crashes} crashes, \
             {restarts} restarts, {cuts} partitions, {full_disks} full disks)",
            self.seed, self.events
        )?;
        if self.violated().is_none() && !self.unchecked.is_empty() {
            write!(f, "; not checked: {}", self.unchecked.join(", "))?;
        }
        Ok(())
    }
}
