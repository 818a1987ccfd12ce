//! Properties specific to perfect links: quiescence and bounded memory.

use super::super::{Payload, Traffic};
use stateright::actor::Id;
use synod::link::perfect::{Frame, PerfectLinks, State};
use synod::system::{Messages, Process, Processes, System, View, messages, processes};

/// Perfect links that carry the payloads of the systems.
pub type Links = PerfectLinks<Payload>;

/// Adds the invariants of the implementation: the timer runs only while it is needed, incarnation numbers are never
/// reused, and `window` bounds both the messages in flight and the receiver's memory.
pub fn invariants(system: System<Links, Traffic>, window: u64) -> System<Links, Traffic> {
    system
        .durable(|state, saved| state.incarnation == saved.copied().unwrap_or(0))
        .always("the timer runs iff a message is unacknowledged")
        .processes(|p| p.iter().all(|(_, process)| waits(process) != process.timers.is_empty()))
        .always("no incarnation number is reused")
        .everything(|view: View<'_, Links, Traffic>| {
            let recoveries = |id: Id| u64::from(view.history.recoveries[usize::from(id)]);
            view.processes.states().all(|(id, state)| state.incarnation == recoveries(id))
        })
        .always("an acknowledged message was received")
        .everything(|view: View<'_, Links, Traffic>| {
            let mut receivers =
                view.processes.states().filter(|(id, _)| view.history.recoveries[usize::from(*id)] == 0);
            receivers.all(|(to, receiver)| {
                view.processes.states().all(|(from, sender)| has_all_acknowledged((from, sender), (to, receiver)))
            })
        })
        .always("in-flight messages fit into the window")
        .given(messages(|m: Messages<'_, Links>| {
            m.iter().any(|envelope| matches!(envelope.message, Frame::Data { .. }))
        }))
        .messages(move |m| {
            m.iter().all(|envelope| match envelope.message {
                Frame::Data { base, sequence, .. } => (base..base + window).contains(&sequence),
                Frame::Acknowledgement { .. } => true,
            })
        })
        .always("the receiver's state fits into the window")
        .given(processes(has_received))
        .processes(move |p| {
            let mut incoming = p.states().flat_map(|(_, state)| state.incoming.values());
            incoming.all(|link| link.received.end() <= link.received.first_gap() + window)
        })
}

fn has_all_acknowledged((from, sender): (Id, &State<Payload>), (to, receiver): (Id, &State<Payload>)) -> bool {
    let Some(sent) = sender.outgoing.get(&to) else { return true };
    let incoming = receiver.incoming.get(&from).filter(|incoming| incoming.incarnation == sender.incarnation);
    let is_received = |number| incoming.is_some_and(|incoming| incoming.received.contains(number));
    (0..sent.next).all(|number| sent.unacknowledged.contains_key(&number) || is_received(number))
}

/// Returns `true` if any process has received a message.
pub fn has_received(processes: Processes<'_, Links>) -> bool {
    processes.states().any(|(_, state)| !state.incoming.is_empty())
}

/// Whether a process waits for acknowledgements.
fn waits(process: &Process<Links>) -> bool {
    process.state().is_some_and(|state| state.outgoing.values().any(|sent| !sent.unacknowledged.is_empty()))
}

/// Adds the quiescence property: in the end, no process awaits an acknowledgment from a live process.
pub fn rest(system: System<Links, Traffic>) -> System<Links, Traffic> {
    system.finally("every message to a live process is acknowledged").processes(|p| {
        p.states().all(|(_, state)| {
            state.outgoing.iter().all(|(to, sent)| sent.unacknowledged.is_empty() || !p.get(*to).is_up())
        })
    })
}

/// Adds the invariant that a message within the window is sent immediately. The network must keep every message in
/// flight.
pub fn promptness(system: System<Links, Traffic>, window: u64) -> System<Links, Traffic> {
    let some_wait = |p: Processes<'_, Links>| p.iter().any(|(_, process)| waits(process));
    let claim = system.always("a message within the window is sent at once").given(processes(some_wait));
    claim.everything(move |view: View<'_, Links, Traffic>| {
        view.processes.states().all(|(from, state)| {
            state.outgoing.iter().all(|(to, sent)| {
                let base = sent.unacknowledged.keys().next().copied().unwrap_or(sent.next);
                let in_window = sent.unacknowledged.range(base..base + window);
                in_window.into_iter().all(|(number, _)| {
                    view.messages.iter().any(|envelope| {
                        let is_it = matches!(envelope.message, Frame::Data { incarnation, sequence, .. }
                            if (incarnation, sequence) == (state.incarnation, *number));
                        is_it && (envelope.from, envelope.to) == (from, *to)
                    })
                })
            })
        })
    })
}
