//! The history shared by the refinement mappings of broadcasts: the requests and deliveries of every process, including
//! crashed ones.

use super::{Broadcasting, Payload};
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::broadcast::{Broadcast, Deliver, Message};
use synod::event::Module;
use synod::system::{Envelope, Limit, Network, Observation, ObservationOf, Process, Script, System, View};
use synod_testkit::conformance::value::*;
use tla_eval::Value;

/// The history of requests and deliveries that the specifications refer to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Applications {
    /// The number of requests of each process.
    asked: Vec<u16>,
    /// The sender and payload of each process's deliveries. Repeated deliveries are not recorded: the specifications
    /// assume links that deliver a message once, but a network that keeps all messages in flight may redeliver them.
    delivered: Vec<BTreeSet<(Id, Payload)>>,
}

impl Applications {
    fn observe<A: Broadcasting>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { process, request: Broadcast(_) } => self.asked[usize::from(*process)] += 1,
            Observation::Indication { process, indication: Deliver { sender, payload } } => {
                self.delivered[usize::from(*process)].insert((*sender, *payload));
            }
            Observation::Crash { .. } | Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    /// Returns the specifications' variable `asked`.
    pub fn asked(&self) -> Value {
        by_process(self.asked.iter().copied().map(number))
    }

    /// Returns the specifications' variable `delivered`.
    pub fn delivered(&self) -> Value {
        let delivery = |(sender, payload): &(Id, Payload)| tuple([process(*sender), letters(*payload)]);
        by_process(self.delivered.iter().map(|deliveries| set(deliveries.iter().map(delivery))))
    }
}

/// Builds a system on a network that keeps every message in flight. Process `p` broadcasts the payloads in
/// `scripts[p]`, and any `stops` processes may crash permanently.
pub fn system<A: Broadcasting>(actors: Vec<A>, stops: u8, scripts: &[&[Payload]]) -> System<A, Applications> {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    let first = Applications { asked: vec![0; actors.len()], delivered: vec![BTreeSet::new(); actors.len()] };
    let system = System::new(actors).network(network).crash_stop(stops);
    let system = system.observing(first, |applications: &mut Applications, seen| applications.observe::<A>(seen));
    scripts.iter().enumerate().fold(system, |system, (process, payloads)| {
        system.script(process, Script::at_any_time(payloads.iter().copied().map(Broadcast)))
    })
}

/// Returns the specifications' constant `Script`.
pub fn script(scripts: &[&[Payload]]) -> Value {
    by_process(scripts.iter().map(|payloads| tuple(payloads.iter().copied().map(letters))))
}

/// Returns the specifications' variable `crashed`.
pub fn crashed<A: Module, H>(view: &View<'_, A, H>) -> Value {
    let has_stopped = |(_, process): &(Id, &Process<A>)| !process.is_up();
    set(view.processes.iter().filter(has_stopped).map(|(id, _)| process(id)))
}

/// Returns a message's identifier: its sender and sequence number.
pub fn identity((sender, sequence): &(Id, u64)) -> Value {
    tuple([process(*sender), number(*sequence)])
}

/// Returns the variable `msgs` of the specifications of relaying broadcasts.
pub fn relayed<'a>(messages: impl Iterator<Item = &'a Envelope<Message<Payload>>>) -> Value {
    set(messages.map(|Envelope { from, to, message }| {
        record([
            ("from", process(*from)),
            ("to", process(*to)),
            ("sender", process(message.sender)),
            ("seq", number(message.sequence)),
            ("payload", letters(message.payload)),
        ])
    }))
}
