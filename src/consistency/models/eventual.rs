//! Eventual consistency of a history that ends after the replicas have settled.

use super::{Finding, Known, Model, Recorded, Unjudged, Violation, explain, reject_early_answers};
use crate::consistency::Object;
use crate::consistency::search::Found;
use std::collections::BTreeMap;

/// The search states per operation for an attempt that only looks for a likely order.
const STATES_PER_OPERATION: u64 = 100;

/// Returns the indices of the *final reads*, in ascending order: of each client's identical completed reads, the last
/// one, provided that it was invoked after every update had completed or, if its outcome is unknown, had been invoked.
pub fn final_reads<O: Object>(history: &[Recorded<O>]) -> Vec<usize> {
    let updates = history.iter().filter(|recorded| !O::changes_nothing(&recorded.operation));
    let last_update = updates.map(|update| update.answered.as_ref().map_or(update.called, |(at, _)| *at)).max();
    let mut last = BTreeMap::new();
    for (index, Recorded { client, operation, called, answered }) in history.iter().enumerate() {
        if O::changes_nothing(operation) && answered.is_some() && Some(*called) > last_update {
            let latest = last.entry((client, operation)).or_insert((called, index));
            *latest = (called, index).max(*latest);
        }
    }
    let mut reads = Vec::from_iter(last.into_values().map(|(_, index)| index));
    reads.sort_unstable();
    reads
}

/// Checks a history for eventual consistency, starting from the object state `first`.
///
/// Eventual consistency is a liveness property: once updates stop, all replicas eventually return the same values. No
/// finite history refutes that, because the replicas might agree later. This function therefore assumes that the
/// history ends *settled*: the recorder stopped all updates, healed all faults, waited as long as the store may take to
/// converge, and then read from each replica through a client of its own.
///
/// The history is eventually consistent if **one state gives the responses of all [final reads](final_reads), and that
/// state results from applying every completed update and any of the updates with an unknown outcome, once each and in
/// any order.** The responses of updates and of earlier reads are not checked, and neither real-time order nor a
/// client's own order must be preserved. So a violation means that the replicas have diverged, lost an update or
/// invented a value, or that they had not settled yet.
///
/// [`Violation::concerned`] lists only final reads: two identical reads with different responses, or else one of each
/// set of identical reads. The search visits at most three times `max_states` states.
///
/// Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.5, definition 5.9, requires only agreement. Kleppmann,
/// *Distributed Systems* (Cambridge 2021/22), section 7.3, also requires that reads return the updated value.
///
/// # Errors
///
/// Returns an error if a response precedes its invocation, or if there is no final read.
#[doc(alias("eventual consistency", "convergence"))]
pub fn check_eventual<O: Object>(first: &O, history: &[Recorded<O>], max_states: u64) -> Result<Finding, Unjudged> {
    reject_early_answers(history)?;
    let response = |index: usize| history[index].answered.as_ref().expect("a final read has completed");
    let violated = |mut concerned: Vec<usize>| {
        concerned.sort_by_key(|index| history[*index].called);
        let until = *concerned.iter().max_by_key(|index| response(**index).0).expect("there is a final read");
        Ok(Finding::Violated(Violation { until, is_shortest: false, concerned }))
    };
    let mut distinct = BTreeMap::new();
    for read in final_reads(history) {
        let other = *distinct.entry(&history[read].operation).or_insert(read);
        if response(other).1 != response(read).1 {
            return violated(vec![other, read]);
        }
    }
    let called = history[*distinct.values().next().ok_or(Unjudged::NoFinalRead)?].called;
    let reads = Vec::from_iter(distinct.iter().map(|(read, index)| ((*read).clone(), response(*index).1.clone())));
    let mut updates = Vec::from_iter(history.iter().filter(|recorded| !O::changes_nothing(&recorded.operation)));
    updates.sort_by_key(|update| update.called);

    // The final reads become one operation after all updates, and the search for a linearization does the rest.
    let search = |start: O, updates: &[&Recorded<O>], is_in_real_time: bool, mut allowance: u64| {
        let steps = updates.iter().map(|update| Recorded::<Settled<O>> {
            client: update.client,
            operation: Step::Update(update.operation.clone()),
            called: if is_in_real_time { update.called } else { 0 },
            answered: update.answered.as_ref().map(|(at, _)| (*at, true)),
        });
        let last = Recorded { client: 0, operation: Step::Read(reads.clone()), called, answered: Some((called, true)) };
        let steps = Vec::from_iter(steps.chain([last]));
        let known = Vec::from_iter(steps.iter().enumerate().map(Known::new));
        explain(&Settled(start), &known, Model::Linearizable, &mut allowance)
    };
    // A long history has too many orders to search, so try two likely kinds first: the updates that no final read
    // observes before the others, and real-time order.
    let (unobserved, observed): (Vec<_>, Vec<_>) = updates.iter().partition(|update| {
        reads.iter().all(|(read, answer)| O::tells_of(read, answer, &update.operation) == Some(false))
    });
    let mut overwritten = first.clone();
    for update in unobserved.into_iter().filter(|update: &&Recorded<O>| update.answered.is_some()) {
        overwritten.apply(&update.operation);
    }
    let allowance = max_states.min(STATES_PER_OPERATION * history.len() as u64);
    if search(overwritten, &observed, true, allowance)? == Found::Order
        || search(first.clone(), &updates, true, allowance)? == Found::Order
    {
        return Ok(Finding::Satisfied);
    }
    match search(first.clone(), &updates, false, max_states)? {
        Found::Order => Ok(Finding::Satisfied),
        Found::None => violated(distinct.into_values().collect()),
        Found::Exceeded => Ok(Finding::Undecided { positions: max_states }),
    }
}

/// An object whose updates have no response, and whose final reads are one operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Settled<O>(O);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Step<Operation, Answer> {
    Update(Operation),
    /// Returns whether each of these reads gets its response.
    Read(Vec<(Operation, Answer)>),
}

impl<O: Object> Object for Settled<O> {
    type Operation = Step<O::Operation, O::Answer>;
    type Answer = bool;

    fn apply(&mut self, step: &Self::Operation) -> bool {
        match step {
            Step::Update(update) => {
                self.0.apply(update);
                true
            }
            Step::Read(reads) => reads.iter().all(|(read, answer)| self.0.apply(read) == *answer),
        }
    }

    fn changes_nothing(step: &Self::Operation) -> bool {
        matches!(step, Step::Read(_))
    }

    fn could_answer<'a>(
        &self,
        step: &Self::Operation,
        _: &bool,
        others: impl Iterator<Item = &'a Self::Operation>,
    ) -> bool {
        let Step::Read(reads) = step else { return true };
        let updates = Vec::from_iter(others.filter_map(|other| match other {
            Step::Update(update) => Some(update),
            Step::Read(_) => None,
        }));
        reads.iter().all(|(read, answer)| self.0.could_answer(read, answer, updates.iter().copied()))
    }

    fn is_useless_to(&self, step: &Self::Operation, _: Option<&bool>) -> bool {
        match step {
            Step::Update(update) => self.0.is_useless_to(update, None),
            Step::Read(reads) => reads.iter().all(|(read, answer)| self.0.is_useless_to(read, Some(answer))),
        }
    }
}
