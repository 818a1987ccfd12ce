//! Properties, and the parts of a state that they read.
//!
//! A property declares what it reads, so that a checker can cache its result. One that reads the history is evaluated
//! once per distinct history, not once per state. Its argument type ensures that it reads nothing else.

use super::probability::Probability;
use super::view::{Messages, Processes, View};
use crate::event::{Data, Module};
use std::fmt;
use std::sync::Arc;

/// The kind of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// The condition holds in every reachable state. With a [premise](Property::premise), it holds in every state that
    /// satisfies the premise, and such a state exists.
    Always,
    /// Some reachable state satisfies the condition.
    Sometimes,
    /// The condition holds in every quiescent state, and such a state exists. See
    /// [`System::finally`](super::System::finally).
    Finally,
    /// In every fair run, the condition eventually holds.
    Eventually,
    /// In every fair run, whenever the premise holds, the condition holds then or later. Some state satisfies the
    /// premise.
    LeadsTo,
    /// In every fair run, the condition holds from some point on.
    EventuallyAlways,
    /// From every reachable state, a state that satisfies the condition is reachable.
    AlwaysPossibly,
    /// The condition eventually holds with at least this probability, under every fair scheduler.
    WithProbability(Probability),
}

impl Kind {
    /// Returns `true` if the property concerns whole runs or reachability between states, rather than single states.
    pub fn is_liveness(self) -> bool {
        !matches!(self, Kind::Always | Kind::Sometimes | Kind::Finally)
    }

    /// Returns "always", "sometimes", "finally", "eventually", "leads to", "eventually always", "always possibly" or
    /// "with probability".
    pub fn name(self) -> &'static str {
        match self {
            Kind::Always => "always",
            Kind::Sometimes => "sometimes",
            Kind::Finally => "finally",
            Kind::Eventually => "eventually",
            Kind::LeadsTo => "leads to",
            Kind::EventuallyAlways => "eventually always",
            Kind::AlwaysPossibly => "always possibly",
            Kind::WithProbability(_) => "with probability",
        }
    }
}

impl fmt::Display for Kind {
    /// Writes the name, and the probability that is claimed: "with probability 8/9".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Kind::WithProbability(least) => f.pad(&format!("{} {least}", self.name())),
            _ => f.pad(self.name()),
        }
    }
}

/// The part of a state that a [`Predicate`] reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reads {
    /// The history that the observer keeps.
    History,
    /// The processes, with their states, storage and timers.
    Processes,
    /// The messages in flight.
    Messages,
    /// The whole state, including the fault budgets used.
    Everything,
}

/// The parts over which a predicate is a conjunction. Each conjunct must read only its part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Each {
    /// A process and its ID.
    Process,
    /// A process, its ID and the history.
    ProcessWithHistory,
    /// A message in flight and its sender.
    Message,
    /// Two processes with their IDs, which may be the same.
    ProcessPair,
    /// Two parts, which may be the same. Each is a process with its ID, or a message in flight.
    Pair,
}

/// A condition on states, together with what it reads; see [`history`], [`processes`], [`messages`], [`everything`].
pub struct Predicate<A: Module, H> {
    reads: Reads,
    /// The parts over which the predicate is a conjunction, or for an implication, its conclusion.
    pub(crate) each: Option<Each>,
    is_implication: bool,
    pub(crate) test: Arc<dyn Fn(View<'_, A, H>) -> bool + Send + Sync>,
}

/// Returns a predicate that reads only the history. This is the cheapest kind.
pub fn history<A: Module, H>(test: impl Fn(&H) -> bool + Send + Sync + 'static) -> Predicate<A, H> {
    Predicate::new(Reads::History, Arc::new(move |view| test(view.history)))
}

/// Returns a predicate that reads only the processes.
///
/// If the closure calls methods of the actor's state, annotate its argument, as in `|p: Processes<'_, Office>|`: the
/// compiler cannot infer the actor yet. The methods of [`PropertyBuilder`](super::PropertyBuilder) need no annotation.
pub fn processes<A: Module, H>(test: impl Fn(Processes<'_, A>) -> bool + Send + Sync + 'static) -> Predicate<A, H> {
    Predicate::new(Reads::Processes, Arc::new(move |view| test(view.processes)))
}

/// Returns a predicate that reads only the messages in flight. See [`processes`] on type annotations.
pub fn messages<A: Module, H>(test: impl Fn(Messages<'_, A>) -> bool + Send + Sync + 'static) -> Predicate<A, H> {
    Predicate::new(Reads::Messages, Arc::new(move |view| test(view.messages)))
}

/// Returns a predicate that reads the whole state, and is evaluated in every state. See [`processes`] on type
/// annotations.
pub fn everything<A: Module, H>(test: impl Fn(View<'_, A, H>) -> bool + Send + Sync + 'static) -> Predicate<A, H> {
    Predicate::new(Reads::Everything, Arc::new(test))
}

impl<A: Module, H> Predicate<A, H> {
    fn new(reads: Reads, test: Arc<dyn Fn(View<'_, A, H>) -> bool + Send + Sync>) -> Self {
        Predicate { reads, each: None, is_implication: false, test }
    }

    /// Returns the part of a state that the predicate reads.
    pub fn reads(&self) -> Reads {
        self.reads
    }

    pub(crate) fn holds(&self, view: View<'_, A, H>) -> bool {
        (self.test)(view)
    }
}

impl<A: Module, H: Data> Predicate<A, H> {
    /// Returns the implication from this predicate to `conclusion`. If both read the same part, it reads only that.
    fn implies(&self, conclusion: &Self) -> Self {
        let reads = if self.reads == conclusion.reads { self.reads } else { Reads::Everything };
        let (each, premise, conclusion) = (conclusion.each, self.test.clone(), conclusion.test.clone());
        Predicate { reads, each, is_implication: true, test: Arc::new(move |view| !premise(view) || conclusion(view)) }
    }
}

impl<A: Module, H> Clone for Predicate<A, H> {
    fn clone(&self) -> Self {
        Predicate { test: self.test.clone(), ..*self }
    }
}

/// A named property of a system.
pub struct Property<A: Module, H> {
    /// The name, unique within the system.
    pub name: &'static str,
    /// The kind of property.
    pub kind: Kind,
    /// The condition.
    pub predicate: Predicate<A, H>,
    /// The trigger of a [`Kind::LeadsTo`] property, or the optional restriction of a [`Kind::Always`] property. Must be
    /// `None` for other kinds.
    pub premise: Option<Predicate<A, H>>,
}

impl<A: Module, H> Property<A, H> {
    /// Creates a property of any kind except [`Kind::LeadsTo`].
    pub fn new(name: &'static str, kind: Kind, predicate: Predicate<A, H>) -> Self {
        Property { name, kind, predicate, premise: None }
    }

    /// Creates the property that `premise` leads to `conclusion`.
    pub fn leads_to(name: &'static str, premise: Predicate<A, H>, conclusion: Predicate<A, H>) -> Self {
        Property { name, kind: Kind::LeadsTo, predicate: conclusion, premise: Some(premise) }
    }
}

impl<A: Module, H: Data> Property<A, H> {
    /// Folds an invariant's premise into its predicate, so that callers can evaluate it without knowing the premise.
    pub(super) fn of_every_state(mut self) -> Self {
        // An implication taken from another property can hold although a conjunct does not, under an unknown premise.
        self.predicate.each.take_if(|_| self.predicate.is_implication);
        match &self.premise {
            Some(premise) if self.kind == Kind::Always => {
                Property { predicate: premise.implies(&self.predicate), ..self }
            }
            _ => self,
        }
    }
}

impl<A: Module, H> Clone for Property<A, H> {
    fn clone(&self) -> Self {
        Property { name: self.name, kind: self.kind, predicate: self.predicate.clone(), premise: self.premise.clone() }
    }
}
