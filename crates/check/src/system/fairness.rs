//! Fairness: the steps that must eventually happen, which liveness properties rely on.
//!
//! # The fair actions
//!
//! - [`Fair::Deliveries`], unordered: one action per message value (sender, receiver, content). A coarser action would
//!   let one message starve behind others, and copies cannot be distinguished. Strong fairness gives the textbook's
//!   fair-loss links.
//! - [`Fair::Deliveries`], FIFO: one action per channel, which delivers its head. On fair-loss links there is one per
//!   message value instead, or a channel could lose every copy of one message and deliver the others.
//! - [`Fair::Timers`]: one action per process and timer value, so that no timer starves behind another.
//! - [`Fair::Requests`]: one action per process, whichever request its script offers next.
//! - [`Fair::Choices`]: one action per pending key, whichever value is chosen.
//! - [`Fair::Recovery`]: one action per process.
//!
//! The healing of a temporary partition and the start of synchrony are weakly fair. A tick is strongly fair.
//!
//! Faults are never fair: losses, omissions, crashes, partitions, Byzantine messages and duplications. A fault that
//! replaces a fair action does not count as taking it. A delivery is not fair if its sender or receiver is not up, or
//! may omit any number of messages.

use super::System;
use super::global::Step;
use super::local::Local;
use super::process::Envelope;
use crate::event::{Data, Module};
use stateright::actor::Id;

/// A kind of step for which a system can assume fairness.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fair {
    /// Messages arrive.
    Deliveries,
    /// Timers fire.
    Timers,
    /// Applications make the requests of their scripts.
    Requests,
    /// Pending random choices are made.
    Choices,
    /// Crashed processes recover.
    Recovery,
}

impl Fair {
    pub(super) const ALL: [Fair; 5] = [Fair::Deliveries, Fair::Timers, Fair::Requests, Fair::Choices, Fair::Recovery];

    /// Returns "deliveries", "timers", "requests", "choices" or "recovery".
    pub fn name(self) -> &'static str {
        match self {
            Fair::Deliveries => "deliveries",
            Fair::Timers => "timers",
            Fair::Requests => "requests",
            Fair::Choices => "choices",
            Fair::Recovery => "recovery",
        }
    }
}

/// A fairness assumption about an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fairness {
    /// No fairness: the action may never happen.
    None,
    /// Weak fairness: an action that stays enabled forever happens infinitely often.
    Weak,
    /// Strong fairness: an action that is enabled infinitely often happens infinitely often.
    Strong,
}

impl Fairness {
    /// Returns "none", "weak" or "strong".
    pub fn name(self) -> &'static str {
        match self {
            Fairness::None => "none",
            Fairness::Weak => "weak",
            Fairness::Strong => "strong",
        }
    }
}

/// The fairness that a system states for each [`Fair`], in the order of [`Fair::ALL`]; `None` where it states nothing.
pub(super) type Stated = [Option<Fairness>; Fair::ALL.len()];

/// One fair action, with messages and timers by their numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum FairAction {
    Deliver(u32),
    DeliverHead { from: Id, to: Id },
    Fire(Id, u32),
    Request(Id),
    Choose(Id, String),
    Recover(Id),
    Heal,
    Stabilise,
    Tick,
}

impl FairAction {
    /// Returns whether the action's data distinguish it from others of its sort, and not only the process that takes
    /// it.
    pub fn is_told_by_data(&self) -> bool {
        matches!(self, FairAction::Deliver(_) | FairAction::Fire(..))
    }
}

/// A step, as far as its fairness depends on it: messages and timers by their numbers.
pub(crate) type FairStep = Step<Envelope<u32>, Local<(), u32, ()>>;

impl<A: Module, H: Data> System<A, H> {
    /// Sets the fairness that liveness properties assume for one kind of step.
    ///
    /// The defaults match what `finally` assumes. Deliveries are weakly fair if loss is bounded, strongly fair on
    /// [fair-loss](super::Network::fair_loss) links, and otherwise not fair. Timers, requests and choices are weakly
    /// fair. Recovery is weakly fair with [`System::fair_recovery`], and otherwise not fair. Faults, and deliveries
    /// from or to a process that is not up, are never fair.
    pub fn fairness(mut self, what: Fair, fairness: Fairness) -> Self {
        self.rules.fairness[what as usize] = Some(fairness);
        self
    }
}
