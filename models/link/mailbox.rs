//! The systems of [`synod::link::mailbox`].

use super::{Payload, Traffic, delivery, happens, in_order, sending, system};
use stateright::actor::Id;
use std::time::Duration;
use synod::link::mailbox::Mailboxes;
use synod::shared_memory::single_copy::{Cells, SingleCopy};
use synod::stack::Stack;
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for links over shared memory.
pub fn algorithm() -> Algorithm {
    Algorithm::new("mailbox")
        .family("link")
        .summary("FIFO links over shared memory: the sender writes a register, and the receiver polls it")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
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

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |system| delivery::conformance("MCDeliveryLinksInOrder", system);
    let pair = sending(sending(links(2, 1), 0, [(1, 1), (1, 2)]), 1, [(0, 3)]).crash_stop(1);
    Suite::of(held(pair).taking(48), held(sending(both_send(links(3, 2)), 2, [(1, 5)])))
}

type Process = Stack<Mailboxes<Payload>, Cells<(Id, Id), Vec<Payload>>>;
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
