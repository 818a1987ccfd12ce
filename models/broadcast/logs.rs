//! The history of the refinement mappings that follow each process's deliveries in order.
//!
//! The payload of a process's i-th broadcast is i, so a delivery is the message `<<sender, i>>` of the specifications.

use crate::{Broadcasting, Payload};
use stateright::actor::Id;
use synod::broadcast::{Broadcast, Deliver};
use synod::system::{Network, Observation, Script, System};
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::Value;

/// The broadcasts and deliveries of every process, including crashed ones.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Logs {
    /// For each broadcast of each process, the number of messages that the process had delivered by then.
    sent: Vec<Vec<usize>>,
    delivered: Vec<Vec<Deliver<Payload>>>,
}

impl Logs {
    fn observe(&mut self, seen: &Observation<Broadcast<Payload>, Deliver<Payload>>) {
        match seen {
            Observation::Request { process, .. } => {
                let process = usize::from(*process);
                self.sent[process].push(self.delivered[process].len());
            }
            Observation::Indication { process, indication } => {
                self.delivered[usize::from(*process)].push(indication.clone());
            }
            Observation::Crash { .. } | Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    /// Returns the specifications' variable `asked`.
    pub fn asked(&self) -> Value {
        by_process(self.sent.iter().map(|sent| number(sent.len())))
    }

    /// Returns the specifications' variable `sent`, which also has the causal past of each broadcast.
    pub fn sent(&self) -> Value {
        by_process(self.sent.iter().zip(&self.delivered).map(|(sent, delivered)| {
            let past = |count: &usize| set(delivered[..*count].iter().map(delivery));
            tuple(sent.iter().map(past))
        }))
    }

    /// Returns the specifications' variable `delivered`.
    pub fn delivered(&self) -> Value {
        by_process(self.delivered.iter().map(|delivered| tuple(delivered.iter().map(delivery))))
    }
}

/// Returns a message of the specifications.
pub fn message(sender: Id, payload: Payload) -> Value {
    tuple([process(sender), number(payload)])
}

/// Returns the message of a delivery.
pub fn delivery(delivery: &Deliver<Payload>) -> Value {
    message(delivery.sender, delivery.payload)
}

/// Builds a system in which process `p` broadcasts `messages[p]` times, and any one process may crash permanently.
pub fn system<A: Broadcasting>(actors: Vec<A>, network: Network, messages: &[Payload]) -> System<A, Logs> {
    let first = Logs { sent: vec![Vec::new(); actors.len()], delivered: vec![Vec::new(); actors.len()] };
    let mut system = System::new(actors).network(network).crash_stop(1).observing(first, Logs::observe);
    for (process, count) in messages.iter().enumerate() {
        system = system.script(process, Script::at_any_time((1..=*count).map(Broadcast)));
    }
    system
}

/// Replaces the constants `N` and `Messages` of a check with those of a [`system`] of these `messages`.
pub fn resized(conformance: Conformance, messages: &[Payload]) -> Conformance {
    conformance
        .constant("N", number(messages.len()))
        .constant("Messages", by_process(messages.iter().copied().map(number)))
}
