//! The systems of [`synod::link::mailbox`].

use super::{Payload, Traffic, delivery, happens, in_order, sending, system};
use stateright::actor::Id;
use std::time::Duration;
use synod::event::processes;
use synod::link::mailbox::Mailboxes;
use synod::register::{Access, Accessed, Indication, Request};
use synod::shared_memory::single_copy::{Cells, Message, SingleCopy};
use synod::stack::{Keyed, Stack};
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the registry entry for links over shared memory.
pub fn algorithm() -> Algorithm {
    Algorithm::new("mailbox")
        .family("link")
        .summary("FIFO links over shared memory: the sender writes a register, and the receiver polls it")
        .cases(Systems::all())
        .conformance("Mailbox.tla", suite)
        .known_as("links over shared memory", &["shared-memory-links"])
}

const RELIABLE: &str = "reliable delivery (liveness)";

systems! {
    /// one process sends two messages and one to itself; the other sends one, and hosts the cells
    two_processes: verified(280, happens::everything_arrives(both_send(guarantees(2, 1)), 4));
    /// two of three processes may crash, including the sender; the receiver hosts the cells
    majority_crashes: verified(2_613, majority_stops());
    /// three messages on one link, two of them equal
    three_messages: verified(
        114, happens::everything_arrives(sending(guarantees(2, 1), 0, [(1, 1), (1, 2), (1, 2)]), 3),
    );
    /// one process sends to both others, and one process receives from both others
    two_peers: verified(44_956, two_peers());
    /// the host of the cells crashes: expects that a message between the other two is never delivered
    memory_crash_blocks_delivery: violated(
        1_080, RELIABLE, 6,
        sending(reliable(links(3, 2)), 0, [(1, 1)]).crash_stop(Faults::at_most(1).among([2])),
    );
    /// four processes send ten messages each, and all but the host of the memory may crash
    soak: soak(super::all_sending(guarantees(4, 0), 10).crash_stop(Faults::at_most(3).among(1..4)));
}

/// Returns the checks of conformance to the specifications of the protocol and of the problem. The latter covers a
/// host that has links too, and refuses a repeated delivery.
pub fn suite() -> Suite {
    let held = |system| delivery::conformance("MCDeliveryLinksInOrder", system);
    let pair = sending(sending(links(2, 1), 0, [(1, 1), (1, 2)]), 1, [(0, 3)]).crash_stop(1);
    let explored =
        conformance(&[&[1, 1], &[]]).taking(1_380).besides("the host's polling of cells that no process writes");
    Suite::in_full_view(explored, conformance(&[&[1, 1, 0, 1], &[2, 0], &[1]]))
        .and(Suite::of(held(pair).taking(48), held(sending(both_send(links(3, 2)), 2, [(1, 5)]))))
}

/// Process `p` sends the payloads 1, 2 … to `receivers[p]`, and any two may crash. A further process hosts the cells.
/// It stands for the memory, so it has no links and does not crash.
fn conformance(receivers: &[&[usize]]) -> Conformance {
    let n = receivers.len();
    let process = Stack::new(Mailboxes::new(n, Duration::from_millis(10)), SingleCopy::cells(Id::from(n)));
    let system = system(vec![process; n + 1]).crash_stop(Faults::at_most(2).among(0..n));
    let system = (0..n).fold(system, |system, id| sending(system, id, receivers[id].iter().copied().zip(1..)));
    Conformance::new("Mailbox", "MCMailbox", system, state)
        .constant("N", number(n))
        .constant("Messages", by_process(receivers.iter().map(|all| number(all.len()))))
        .between(|transition| transition.survived().into_iter().collect())
}

/// The refinement mapping.
fn state(view: View<'_, Process, Traffic>) -> SpecState {
    let n = view.processes.count() - 1;
    let traffic = view.history;
    let by_link = |value: &dyn Fn(Id, Id) -> Value| {
        by_process(processes(n).map(|from| by_process(processes(n).map(|to| value(from, to)))))
    };
    let sent = |sender| {
        let mut messages = Vec::from_iter(traffic.sent.keys().filter(|(from, ..)| *from == sender));
        messages.sort_by_key(|(.., payload)| *payload);
        tuple(messages.into_iter().map(|(_, to, _)| process(*to)))
    };
    let delivered = |receiver| {
        let messages = traffic.delivered.keys().filter(|(_, to, _)| *to == receiver && !traffic.down.contains(*to));
        set(messages.map(|(from, _, payload)| tuple([process(*from), number(*payload)])))
    };
    let cells = &view.processes.get(Id::from(n)).state().expect("the host does not crash").below;
    let writing = |from, to| view.processes.get(from).state().and_then(|state| state.layer.writing.get(&to).copied());
    variables([
        ("sent", by_process(processes(n).map(sent))),
        ("delivered", by_process(processes(n).map(delivered))),
        ("cell", by_link(&|from, to| list(cells.get(&(from, to))))),
        ("writing", by_link(&|from, to| number(writing(from, to).unwrap_or(0)))),
        ("accesses", set(view.messages.iter().map(|envelope| access(&envelope.message)))),
        ("crashed", set(traffic.down.iter().map(process))),
    ])
}

fn list(payloads: Option<&Vec<Payload>>) -> Value {
    tuple(payloads.into_iter().flatten().copied().map(number))
}

fn access(message: &Wire) -> Value {
    let (kind, (sender, receiver), payloads) = match message {
        Message::Invoke(Keyed { key, what: Request::Write { value, .. } }) => ("write", key, Some(value)),
        Message::Invoke(Keyed { key, what: Request::Read { .. } }) => ("read", key, None),
        Message::Respond(Keyed { key, what: Indication::Written { .. } }) => ("written", key, None),
        Message::Respond(Keyed { key, what: Indication::Value { value, .. } }) => ("value", key, value.as_ref()),
        Message::Respond(Keyed { key, what: Indication::Refused { .. } }) => ("refused", key, None),
    };
    record([
        ("type", string(kind)),
        ("sender", process(*sender)),
        ("receiver", process(*receiver)),
        ("list", list(payloads)),
    ])
}

type Process = Stack<Mailboxes<Payload>, Cells<(Id, Id), Vec<Payload>>>;
type Wire = Message<Access<(Id, Id), Vec<Payload>>, Accessed<(Id, Id), Vec<Payload>>>;
type Links = System<Process, Traffic>;

fn links(n: usize, host: usize) -> Links {
    system(vec![Stack::new(Mailboxes::new(n, Duration::from_millis(10)), SingleCopy::cells(Id::from(host))); n])
}

/// Polling never ends, so no state is quiescent, and delivery is a liveness property.
fn reliable(system: Links) -> Links {
    super::reliable_delivery_eventually(system)
}

fn guarantees(n: usize, host: usize) -> Links {
    in_order(reliable(links(n, host)))
}

fn both_send(system: Links) -> Links {
    sending(sending(system, 0, [(1, 1), (1, 2), (0, 3)]), 1, [(0, 4)])
}

fn two_peers() -> Links {
    let system = sending(sending(reliable(links(3, 1)), 0, [(1, 1), (2, 2)]), 2, [(1, 3)]);
    happens::everything_arrives(system.network(Network::fifo()), 3)
}

fn majority_stops() -> Links {
    let stored = |view: View<'_, Process, Traffic>| -> usize {
        view.processes.states().flat_map(|(_, state)| state.below.values()).map(Vec::len).sum()
    };
    sending(guarantees(3, 2), 0, [(2, 1), (2, 2)])
        .crash_stop(Faults::at_most(2).among([0, 1]))
        .eventually_always("every message in a cell is delivered")
        .everything(move |view| view.history.delivered.len() == stored(view))
        .sometimes("two processes crash with both messages undelivered")
        .everything(move |view| view.spent.stops == 2 && stored(view) == 2 && view.history.delivered.is_empty())
}
