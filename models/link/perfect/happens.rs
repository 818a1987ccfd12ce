//! Further reachability properties for the systems of perfect links.

use super::properties::Links;
use crate::{Payload, Traffic};
use synod::link::perfect::{Frame, Incoming, Outgoing, State};
use synod::system::{System, View};

/// Requires a run in which a message is queued at its sender until the window advances.
pub fn waiting(system: System<Links, Traffic>, window: u64) -> System<Links, Traffic> {
    system.sometimes("a message waits for the window to move").processes(move |p| {
        let is_beyond = |sent: &Outgoing<Payload>| {
            let mut numbers = sent.unacknowledged.keys();
            let base = numbers.next();
            base.is_some_and(|base| numbers.any(|number| *number >= base + window))
        };
        p.states().any(|(_, state)| state.outgoing.values().any(is_beyond))
    })
}

/// Requires a run in which a timeout holds back a message that was already sent.
pub fn held_back(system: System<Links, Traffic>) -> System<Links, Traffic> {
    system.sometimes("a sent message is held back from retransmission").everything(|view: View<'_, Links, Traffic>| {
        view.messages.iter().any(|envelope| {
            let Frame::Data { sequence, .. } = envelope.message else { return false };
            let sender = view.processes.get(envelope.from).state();
            sender.is_some_and(|state| state.outgoing[&envelope.to].next <= sequence)
        })
    })
}

/// Requires a run in which a message overtakes an earlier one from the same sender. On a FIFO network, this happens
/// when the earlier one is lost.
pub fn overtaking(system: System<Links, Traffic>) -> System<Links, Traffic> {
    system.sometimes("a message overtakes another").processes(|p| {
        let has_gap = |Incoming { received, .. }: &Incoming| received.end() > received.first_gap();
        p.states().any(|(_, state)| state.incoming.values().any(has_gap))
    })
}

/// Requires a run in which a process retransmits forever to a crashed process.
pub fn in_vain(system: System<Links, Traffic>) -> System<Links, Traffic> {
    system.sometimes("a process retransmits forever to a crashed peer").everything(|view: View<'_, Links, Traffic>| {
        let is_silent = |id| !view.processes.get(id).is_up() && view.messages.iter().all(|sent| sent.from != id);
        let mut outgoing = view.processes.states().flat_map(|(_, state)| &state.outgoing);
        outgoing.any(|(to, sent)| is_silent(*to) && !sent.unacknowledged.is_empty())
    })
}

/// Requires two runs in which the receiver recovers: in one it delivers a message again, and in the other it learns
/// from the sender's window base that it need not wait for that message.
pub fn receiver_recovers(system: System<Links, Traffic>) -> System<Links, Traffic> {
    system
        .sometimes("a message is redelivered after its receiver restarts")
        .history(|t: &Traffic| t.earlier.keys().any(|message| t.delivered.contains_key(message)))
        .sometimes("a restarted receiver skips already delivered messages")
        .everything(|view: View<'_, Links, Traffic>| {
            let has_both = |Incoming { received, .. }: &Incoming| received.first_gap() == 2;
            let mut states = view.processes.states();
            let is_past_both = states.any(|(_, state)| state.incoming.values().any(has_both));
            is_past_both && view.history.delivered.len() == 1 && !view.history.earlier.is_empty()
        })
}

/// Requires runs in which the sender, process 0, recovers: a message of its first incarnation arrives before any of its
/// second, such a message is overtaken, and an acknowledgment of one is still in flight.
pub fn sender_recovers(system: System<Links, Traffic>) -> System<Links, Traffic> {
    system
        .sometimes("messages of both incarnations are delivered")
        .history(|t: &Traffic| t.recoveries == [1, 0] && t.delivered.len() == 3 && t.owed.len() < 3)
        .sometimes("a message of an earlier incarnation is overtaken")
        .everything(|view: View<'_, Links, Traffic>| {
            let hears = |(_, state): (_, &State<Payload>)| state.incoming.values().any(|link| link.incarnation == 1);
            let is_undelivered = view.messages.iter().any(|sent| {
                let Frame::Data { incarnation: 0, message, .. } = sent.message else { return false };
                !view.history.delivered.contains_key(&(sent.from, sent.to, message))
            });
            view.processes.states().any(hears) && is_undelivered
        })
        .sometimes("an acknowledgement for an earlier incarnation is in flight")
        .everything(|view: View<'_, Links, Traffic>| {
            let late = Frame::Acknowledgement { incarnation: 0, sequence: 0 };
            let waits_for_the_same = |(_, state): (_, &State<Payload>)| {
                state.incarnation == 1 && state.outgoing.values().any(|sent| sent.unacknowledged.contains_key(&0))
            };
            view.processes.states().any(waits_for_the_same)
                && view.messages.iter().any(|envelope| envelope.message == late)
        })
}
