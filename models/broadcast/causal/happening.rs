//! Reachability properties that keep the systems of causal broadcast from holding vacuously.

use super::{Below, Carried, Over};
use crate::{Deliveries, Payload};
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::eager::Eager;
use synod::broadcast::{Deliver, Message};
use synod::system::{Envelope, System, View};
use synod::time::vector::VectorClock;

/// Requires a run in which a message is held back until a causal predecessor is delivered.
pub fn waits<B: Below>(system: System<Over<B>, Deliveries>) -> System<Over<B>, Deliveries> {
    system
        .sometimes("a message waits for a causal predecessor")
        .processes(|processes| processes.states().any(|(_, state)| !state.layer.buffer.is_empty()))
}

/// Requires a run in which a held-back message is released by the arrival of its causal predecessor.
///
/// Afterward, this is indistinguishable from in-order arrival, unless the process crashes before its application sees
/// either message. It has then relayed both, and the first would have been delivered immediately had it arrived first.
pub fn releases(system: System<Over<Eager<Carried>>, Deliveries>) -> System<Over<Eager<Carried>>, Deliveries> {
    type Seen<'a> = View<'a, Over<Eager<Carried>>, Deliveries>;
    system.sometimes("a process crashes while delivering dependent messages").everything(|view: Seen<'_>| {
        let is_in_vain = |relay: &&Envelope<Message<Carried>>| {
            let name = (relay.message.sender, relay.message.payload.payload);
            view.history.crashed.contains(relay.from) && !view.history.by(relay.from).contains_key(&name)
        };
        let relayed_in_vain = || view.messages.iter().filter(is_in_vain);
        relayed_in_vain().any(|first| {
            relayed_in_vain().any(|second| {
                let [waits_for, dependencies] = [first, second].map(|relay| &relay.message.payload.dependencies);
                first.from == second.from
                    && *waits_for == VectorClock::default()
                    && dependencies.get(first.message.sender) > 0
            })
        })
    })
}

/// Requires runs in which a duplicate is in flight to a process that is holding the message back, and to one that has
/// delivered it.
pub fn comes_again(
    system: System<Over<BestEffort<Carried>>, Deliveries>,
) -> System<Over<BestEffort<Carried>>, Deliveries> {
    type Seen<'a> = View<'a, Over<BestEffort<Carried>>, Deliveries>;
    system
        .sometimes("a duplicate of a buffered message is in flight")
        .everything(|view: Seen<'_>| {
            view.messages.iter().any(|envelope| {
                let receiver = view.processes.get(envelope.to).state();
                let has_it = |waiting: &Deliver<Carried>| {
                    waiting.sender == envelope.from && waiting.payload == envelope.message.0
                };
                receiver.is_some_and(|state| state.layer.buffer.iter().any(has_it))
            })
        })
        .sometimes("a duplicate of a delivered message is in flight")
        .everything(|view: Seen<'_>| {
            view.messages.iter().any(|envelope| {
                let message: (_, Payload) = (envelope.from, envelope.message.0.payload);
                view.history.by(envelope.to).contains_key(&message)
            })
        })
}
