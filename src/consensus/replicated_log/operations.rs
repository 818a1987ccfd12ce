//! Creating, weighing and applying log entries.

use super::client_sessions::{Clients, Operation};
use super::durable::{Payload, Proposal};
use super::entry::Entry;
use super::proposal_order::Turn;
use super::{Indication, Refusal, StateMachine, Waiting};
use stateright::actor::Id;

/// Returns the longest prefix of `items` whose total weight is at most `limit`. The first item is always included.
pub fn fitting<T>(limit: u64, items: impl Iterator<Item = T>, weight: impl Fn(&T) -> u64) -> impl Iterator<Item = T> {
    let mut room = None;
    items.take_while(move |item| {
        let weight = weight(item);
        let fits = room.is_none_or(|room| weight <= room);
        room = Some(room.unwrap_or(limit).saturating_sub(weight));
        fits
    })
}

/// Returns the weight of an operation.
pub fn weight_of<M: StateMachine>(operation: &&Operation<M::Command>) -> u64 {
    operation.command().map_or(1, M::weight)
}

/// Returns the weight of an entry.
pub fn weight_of_entry<M: StateMachine>(entry: &&Entry<Payload<M::Command>>) -> u64 {
    match &entry.payload {
        Payload::Command(proposal) => weight_of::<M>(&&proposal.operation),
        Payload::Nothing | Payload::Configuration(_) => 1,
    }
}

/// Applies the operation of the entry at `index`. Returns the response if `waiting` holds the ID of a pending request
/// for it.
#[inline]
pub fn carry_out<M: StateMachine>(
    machine: &mut M,
    clients: &mut Clients<M::Output>,
    index: u64,
    operation: &Operation<M::Command>,
    waiting: Option<u64>,
) -> Option<Indication<M::Output>> {
    match operation {
        Operation::Apply(command) => {
            let output = machine.apply(command);
            waiting.map(|number| Indication::Applied { number, index, output })
        }
        Operation::Open { limit } => {
            clients.open(index, *limit);
            waiting.map(|number| Indication::Opened { number, session: index })
        }
        Operation::ApplyOnce { session, serial, command } => {
            let outcome = clients.once(*session, *serial, index, || machine.apply(command));
            waiting.map(|number| match outcome {
                Ok((index, output)) => Indication::Applied { number, index, output: output.clone() },
                Err(reason) => Indication::Refused { number, reason },
            })
        }
    }
}

/// Returns entries of `term` for the `operations` that `process` proposes, numbered consecutively from `first`.
pub fn entries_of<C>(
    term: u64,
    process: Id,
    first: Turn,
    operations: impl Iterator<Item = Operation<C>>,
) -> impl Iterator<Item = Entry<Payload<C>>> {
    (first.serial..).zip(operations).map(move |(serial, operation)| Entry {
        term,
        payload: Payload::Command(Proposal { process, turn: Turn { serial, ..first }, operation }),
    })
}

/// Returns the response to a proposal whose entry the server has received only as part of a snapshot with `clients`.
pub fn covered<C, O: Clone>(clients: &Clients<O>, proposal: Waiting<Operation<C>>) -> Indication<O> {
    let number = proposal.number;
    let Operation::ApplyOnce { session, serial, .. } = proposal.command else { return Indication::Covered { number } };
    // The entry may have been refused, so only the session can show that the command was applied.
    match clients.outcome(session, serial) {
        Some((index, output)) => Indication::Applied { number, index, output: output.clone() },
        None if clients.has_reached(session, serial) => Indication::Refused { number, reason: Refusal::Superseded },
        None => Indication::Refused { number, reason: Refusal::NoSession },
    }
}
