//! Properties specific to perfect links: quiescence and bounded memory.

use super::super::{Linking, Payload, Traffic};
use stateright::actor::{Actor, Id};
use std::collections::BTreeMap;
use synod::received::Received;
use synod::system::{Messages, Process, Processes, System, View, messages, processes};

/// An implementation of perfect links (the library's or a mutant) that exposes its state to the properties.
pub trait Perfect: Linking + Actor<Storage = u64> {
    /// Returns the process's incarnation number.
    fn incarnation(state: &Self::State) -> u64;
    /// Returns the sender-side state of each link, by receiver.
    fn outgoing(state: &Self::State) -> BTreeMap<Id, Sent>;
    /// Returns the receiver-side state of each link, by sender: the sender's incarnation and the sequence numbers
    /// received.
    fn incoming(state: &Self::State) -> BTreeMap<Id, (u64, Received)>;
    /// Returns the contents of a wire message.
    fn said(message: &Self::Wire) -> Said;
}

/// The sender-side state of one link.
pub struct Sent {
    /// The sequence number of the next message.
    pub next: u64,
    /// The unacknowledged messages, by sequence number.
    pub unacknowledged: BTreeMap<u64, Payload>,
}

/// The contents of a wire message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Said {
    /// A data message.
    Data {
        /// The sender's incarnation.
        incarnation: u64,
        /// The window base: every lower sequence number has been acknowledged.
        base: u64,
        /// The message's sequence number.
        sequence: u64,
        /// The payload.
        payload: Payload,
    },
    /// An acknowledgment.
    Acknowledgement {
        /// The incarnation that sent the acknowledged message.
        incarnation: u64,
        /// The sequence number of the acknowledged message.
        sequence: u64,
    },
}

const _: () = {
    use crate::link::Payload;
    use crate::link::perfect::properties::{Perfect, Said, Sent};
    use synod::link::perfect::{Frame, PerfectLinks, State};

    impl Perfect for PerfectLinks<Payload> {
        fn incarnation(state: &State<Payload>) -> u64 {
            state.incarnation
        }

        fn outgoing(state: &State<Payload>) -> std::collections::BTreeMap<stateright::actor::Id, Sent> {
            let sent = |outgoing: &synod::link::perfect::Outgoing<Payload>| Sent {
                next: outgoing.next,
                unacknowledged: outgoing.unacknowledged.clone(),
            };
            state.outgoing.iter().map(|(to, outgoing)| (*to, sent(outgoing))).collect()
        }

        fn incoming(
            state: &State<Payload>,
        ) -> std::collections::BTreeMap<stateright::actor::Id, (u64, synod::received::Received)> {
            let incoming = state.incoming.iter();
            incoming.map(|(from, i)| (*from, (i.incarnation, i.received.clone()))).collect()
        }

        fn said(message: &Frame<Payload>) -> Said {
            match *message {
                Frame::Data { incarnation, base, sequence, message: payload } => {
                    Said::Data { incarnation, base, sequence, payload }
                }
                Frame::Acknowledgement { incarnation, sequence } => Said::Acknowledgement { incarnation, sequence },
            }
        }
    }
};

/// Adds the invariants of the implementation: the timer runs only while it is needed, incarnation numbers are never
/// reused, and `window` bounds both the messages in flight and the receiver's memory.
pub fn invariants<A: Perfect>(system: System<A, Traffic>, window: u64) -> System<A, Traffic> {
    system
        .always("the timer runs while something is not acknowledged, and only then")
        .processes(|p| p.iter().all(|(_, process)| waits::<A>(process) != process.timers.is_empty()))
        .always("no incarnation is used again")
        .everything(|view: View<'_, A, Traffic>| {
            let recoveries = |id: Id| u64::from(view.history.recoveries[usize::from(id)]);
            view.processes.states().all(|(id, state)| A::incarnation(state) == recoveries(id))
        })
        .always("what is in flight fits into the window")
        .given(messages(|m: Messages<'_, A>| {
            m.iter().any(|envelope| matches!(A::said(&envelope.message), Said::Data { .. }))
        }))
        .messages(move |m| {
            m.iter().all(|envelope| match A::said(&envelope.message) {
                Said::Data { base, sequence, .. } => (base..base + window).contains(&sequence),
                Said::Acknowledgement { .. } => true,
            })
        })
        .always("what is remembered fits into the window")
        .given(processes(has_received::<A>))
        .processes(move |p| {
            p.states().all(|(_, state)| {
                let incoming = A::incoming(state);
                incoming.values().all(|(_, received)| received.end() <= received.first_gap() + window)
            })
        })
}

/// Returns `true` if any process has received a message.
pub fn has_received<A: Perfect>(processes: Processes<'_, A>) -> bool {
    processes.states().any(|(_, state)| !A::incoming(state).is_empty())
}

/// Whether a process waits for acknowledgements.
fn waits<A: Perfect>(process: &Process<A>) -> bool {
    process.state().is_some_and(|state| A::outgoing(state).values().any(|sent| !sent.unacknowledged.is_empty()))
}

/// Adds the quiescence property: in the end, no process awaits an acknowledgment from a live process.
pub fn rest<A: Perfect>(system: System<A, Traffic>) -> System<A, Traffic> {
    system.finally("nobody waits for a process that is up").processes(|p| {
        p.states().all(|(_, state)| {
            A::outgoing(state).iter().all(|(to, sent)| sent.unacknowledged.is_empty() || !p.get(*to).is_up())
        })
    })
}

/// Adds the invariant that a message within the window is sent immediately. The network must keep every message in
/// flight.
pub fn promptness<A: Perfect>(system: System<A, Traffic>, window: u64) -> System<A, Traffic> {
    let some_wait = |p: Processes<'_, A>| p.iter().any(|(_, process)| waits::<A>(process));
    let claim = system.always("what fits into the window is sent at once").given(processes(some_wait));
    claim.everything(move |view: View<'_, A, Traffic>| {
        view.processes.states().all(|(from, state)| {
            A::outgoing(state).iter().all(|(to, sent)| {
                let base = sent.unacknowledged.keys().next().copied().unwrap_or(sent.next);
                let in_window = sent.unacknowledged.range(base..base + window);
                in_window.into_iter().all(|(number, _)| {
                    view.messages.iter().any(|envelope| {
                        let said = A::said(&envelope.message);
                        let is_it = matches!(said, Said::Data { incarnation, sequence, .. }
                            if (incarnation, sequence) == (A::incarnation(state), *number));
                        is_it && (envelope.from, envelope.to) == (from, *to)
                    })
                })
            })
        })
    })
}
