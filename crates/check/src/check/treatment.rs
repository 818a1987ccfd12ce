//! Decides how a search treats the messages that their receivers ignore, and revises that when the search refutes it.
//!
//! An ignored delivery consumes its message. A search saves most of these steps, and most states, in two ways:
//!
//! - It assumes that an ignored message is dead, and drops it at once. The [ledger](super::ledger) checks that.
//! - If a message may have an effect later, it is consumed only if a property could notice. A state with more messages
//!   has all the steps of one with fewer, so no shortest run to a state of the processes consumes a message.
//!
//! Both depend on whether conditions read the messages in flight, which only their evaluation shows. So a search begins
//! with the strongest assumptions, and begins again with weaker ones when they are refuted. A `sometimes` that reads
//! messages is [postponed](super::witnesses) instead, because a few levels usually decide it.

use super::conditions::Conditions;
use super::source::{Reduction, Source};
use crate::system::{Each, Kind, Timing};
use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The ledger holds all renamings of a local state, and their number grows with the factorial of this one.
const INTERCHANGEABLE_MAX: usize = 8;

/// How one search treats ignored messages. The default suits an `ActorModel`, in which they stay in flight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Treatment {
    /// Whether an ignored message is assumed to be dead, unless the ledger knows that it can be revived.
    pub infers: bool,
    /// Whether such a message stays in flight, although it is never delivered.
    pub keeps_inferred: bool,
    /// Whether the delivery of an ignored message that is not dead is a step.
    pub consumes: bool,
}

/// What the searches have learned about the conditions that read the messages in flight.
#[derive(Clone, Default)]
struct Readers {
    /// Whether a property requires something of each message. It then holds with fewer messages too.
    test_each: bool,
    /// The `sometimes` properties.
    sometimes: BTreeSet<usize>,
    /// Whether there is any other.
    others: bool,
}

/// The treatment of the current search, and the properties that it leaves to a later one.
#[derive(Clone, Default, PartialEq, Eq)]
struct Plan {
    treatment: Treatment,
    postponed: BTreeSet<usize>,
}

/// The treatments of the searches of one system.
#[derive(Default)]
pub(super) struct Treatments {
    current: Mutex<Plan>,
    readers: Mutex<Readers>,
    has_finally: bool,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Treatments {
    pub fn new(has_finally: bool) -> Self {
        Treatments { has_finally, ..Treatments::default() }
    }

    pub fn current(&self) -> Treatment {
        lock(&self.current).treatment
    }

    /// Records that a condition has read the messages in flight.
    pub fn note_read(&self, conditions: &Conditions, condition: usize) {
        let is_over_messages =
            |(index, each): &(usize, Each)| *index == condition && matches!(each, Each::Message | Each::Pair);
        let mut readers = lock(&self.readers);
        if conditions.properties.get(condition) == Some(&Kind::Sometimes) {
            readers.sometimes.insert(condition);
        } else if conditions.conjunctions.iter().any(is_over_messages) {
            readers.test_each = true;
        } else {
            readers.others = true;
        }
    }

    /// Returns the plan that loses nothing, if the conditions read no more than they have so far.
    fn plan(&self, source: &dyn Source) -> Plan {
        let readers = lock(&self.readers).clone();
        let treatment = self.treatment(source, readers.test_each, readers.others);
        let suits_all = treatment == self.treatment(source, true, true);
        Plan { treatment, postponed: if suits_all { BTreeSet::new() } else { readers.sometimes } }
    }

    fn treatment(&self, source: &dyn Source, tests_each: bool, reads_all: bool) -> Treatment {
        let rules = source.rules();
        let is_asynchronous = rules.timing == Timing::Asynchronous;
        // A message that has been consumed can no longer end a quiescent state, or arrive before a timer.
        let is_noticeable = reads_all || self.has_finally || !is_asynchronous;
        // These rules make every ignored delivery a step anyway.
        let is_always_step = rules.live || rules.network.is_fifo();
        let consumes = rules.consumes_ignored() && (is_noticeable || is_always_step || !rules.reduces);
        let reduction = source.reduction();
        let may_infer = rules.reduces
            && is_asynchronous
            && !is_always_step
            && !matches!(reduction, Reduction::NormalForm(_))
            && reduction.interchangeable() <= INTERCHANGEABLE_MAX;
        // A retransmission changes nothing only while its message is in flight, which quiescence may then depend on.
        let saturates = rules.network.is_set() || rules.network.copies.is_some();
        let keeps = tests_each || (rules.awaits_messages && saturates);
        // If dead messages must stay, all that an inference can save is the steps that consume them.
        let infers = may_infer && !reads_all && (consumes || !keeps);
        Treatment { infers, keeps_inferred: infers && keeps, consumes }
    }
}

/// Prepares an exhaustive search, and returns the properties that it must not evaluate. Its result counts only if it is
/// neither [outdated](is_outdated) nor [refuted](is_refuted).
pub(super) fn prepare_search(source: &dyn Source) -> BTreeSet<usize> {
    let Some(treatments) = treatments(source) else { return BTreeSet::new() };
    let plan = treatments.plan(source);
    *lock(&treatments.current) = plan.clone();
    plan.postponed
}

/// Prepares a search in which conditions may read the messages in any way.
pub(super) fn prepare_plain_search(source: &dyn Source) {
    if let Some(treatments) = treatments(source) {
        lock(&treatments.current).treatment = treatments.treatment(source, true, true);
    }
}

/// Prepares walks or a swarm. They infer nothing, because each repetition would refute the assumption in new states.
pub(super) fn prepare_sampling(source: &dyn Source) {
    if let Some(treatments) = treatments(source) {
        lock(&treatments.current).treatment = Treatment { infers: false, ..treatments.treatment(source, false, false) };
    }
}

/// Returns whether a condition has read messages that the current search drops, or does not consume.
pub(super) fn is_outdated(source: &dyn Source) -> bool {
    treatments(source).is_some_and(|treatments| treatments.plan(source) != *lock(&treatments.current))
}

fn treatments(source: &dyn Source) -> Option<&Treatments> {
    source.dead_messages().map(|drops| drops.treatments())
}

/// Returns whether the current search has assumed of some message that it is dead.
pub(super) fn has_assumed(source: &dyn Source) -> bool {
    source.dead_messages().is_some_and(|drops| drops.ledgers().all().iter().any(|ledger| ledger.has_drops()))
}

/// Returns whether a message that the current search has assumed to be dead can have an effect.
pub(super) fn is_refuted(source: &dyn Source) -> bool {
    source.dead_messages().is_some_and(|drops| drops.ledgers().inferred.is_breached())
}
