//! The systems of [`synod::link::deduplication`].

use super::{Payload, Traffic, delivery, happens, reliable_delivery, sending, system};
use synod::link::deduplication::{Deduplication, Numbered};
use synod::link::stubborn::StubbornLinks;
use synod::stack::Stack;
use synod::system::{Faults, Limit, Network, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::soak;

/// Returns the registry entry for message deduplication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("deduplication")
        .family("link")
        .summary("message deduplication: delivers each message once over stubborn links")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as("message deduplication", &["dedup", "once"])
}

/// The state count of one direction: no message was sent, one (delivered or not), or both. Sent messages stay in
/// flight.
const TWO_MESSAGES: u64 = 1 + 2 + 4;

/// The state count of `three_processes`. Process 0 sends to each process: the first two messages are delivered or not,
/// and the third goes to itself. The message of process 1 is unsent, sent or delivered.
///
/// - No crash: 1 + 2 + 4 + 4 for process 0.
/// - Process 0 crashed: these, and 4 in which it crashed before delivering its own message.
/// - Process 1 crashed: the first message was delivered, or not, or sent afterwards: 1 + 3 + 3 * 2 + 3 * 2.
/// - Process 2 crashed: likewise for the second, 1 + 2 + 2 * 3 + 2 * 3, and for the message of process 1.
const THREE_PROCESSES: u64 = 11 * 3 + (11 + 4) * 3 + 16 * 3 + 15 * 4;

systems! {
    /// two messages in each direction, with unlimited loss and duplication; the state count is derived by hand
    loss_and_duplication: verified(TWO_MESSAGES * TWO_MESSAGES, both_send(guarantees(2)));
    /// the same payload is sent twice, and is delivered twice
    equal_payloads: verified(TWO_MESSAGES, happens::everything_arrives(sending(guarantees(2), 0, [(1, 1), (1, 1)]), 2));
    /// each link has its own sequence numbers, and a process crashes
    three_processes: verified(THREE_PROCESSES, happens::stops(three_processes(guarantees(3).crash_stop(1))));
    /// liveness: three messages over fair-loss links
    liveness: verified(85, eventually());
    /// the sender restarts: expects that the receiver mistakes its next message for a duplicate
    sender_restart_loses_message: violated(
        38, "reliable delivery", 5, two_messages(guarantees(2).crash_recovery(Faults::at_most(1).among([0]))),
    );
    /// three processes send eight messages each, with loss, duplication and two crashes
    soak: soak(super::all_sending(guarantees(3).network(soak::lossy()).crash_stop(2), 8));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let conformance = |system| delivery::conformance("MCDeliveryLinks", system);
    Suite::in_full_view(
        conformance(sending(two_messages(links(2).crash_recovery(1)), 1, [(0, 3)]))
            .taking(57)
            .besides("what arrives again"),
        conformance(both_send(links(2).crash_recovery(1))),
    )
}

type Process = Stack<Deduplication<Payload>, StubbornLinks<Numbered<Payload>>>;

/// Builds a system on fair-loss links: they lose, duplicate and reorder, but deliver a message retransmitted forever.
fn links(n: usize) -> System<Process, Traffic> {
    let network = Network::unordered().fair_loss().duplication(Limit::Unlimited);
    system(vec![Stack::new(Deduplication::new(), StubbornLinks::new()); n]).network(network)
}

/// Builds a system with the guarantees of the layer over stubborn links.
fn guarantees(n: usize) -> System<Process, Traffic> {
    reliable_delivery(links(n))
}

fn two_messages(system: System<Process, Traffic>) -> System<Process, Traffic> {
    sending(system, 0, [(1, 1), (1, 2)])
}

fn both_send(system: System<Process, Traffic>) -> System<Process, Traffic> {
    happens::everything_arrives(sending(two_messages(system), 1, [(0, 3), (0, 4)]), 4)
}

/// One process sends to another, to the third, and to itself; the second sends to the third, too.
fn three_processes(system: System<Process, Traffic>) -> System<Process, Traffic> {
    happens::everything_arrives(sending(sending(system, 0, [(1, 1), (2, 2), (0, 3)]), 1, [(2, 4)]), 4)
}

fn eventually() -> System<Process, Traffic> {
    let system = sending(links(2).network(Network::unordered().fair_loss().copies(1)), 0, [(1, 1), (1, 2), (1, 3)]);
    super::reliable_delivery_eventually(happens::everything_arrives(system, 3))
}
