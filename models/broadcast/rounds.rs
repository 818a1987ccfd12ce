//! The systems of [`synod::broadcast::rounds`].

use super::{Broadcasting, Deliveries, Payload, broadcasting, delivery, fifo_order, happens, in_total_order, runs};
use crate::Algorithm;
use crate::conformance::Suite;
use std::time::Duration;
use synod::broadcast::eager::Eager;
use synod::broadcast::rounds::{Batch, Message, Rounds};
use synod::consensus::arbiter::Arbiter;
use synod::consensus::impatient::Impatient;
use synod::consensus::paxos::Paxos;
use synod::event::Data;
use synod::quorum::Majority;
use synod::stack::{Both, Forgetting, Linked, Many, Stack};
use synod::system::{Faults, Network, System};

pub use super::delivery::in_total_order as conformance;

/// Returns the registry entry for consensus-based total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "rounds",
        family: "broadcast",
        summary: "total order broadcast over any consensus: each round decides the next batch of messages",
        spec: "Delivery.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three processes over `arbiter`; the two that are not the arbiter broadcast, and one of them may crash
    two_senders: verified(16_206, senders(in_total_order(group(3)), [1, 2]).crash_stop(Faults::at_most(1).among([1])));
    /// one of two processes broadcasts three times: a round may decide several messages
    batches: verified(422, three_messages(in_total_order(group(2))));
    /// as `batches`, on FIFO links, where the underlying broadcast preserves order too
    fifo: verified(58, three_messages(fifo_order(in_total_order(group(2)))).network(Network::fifo()));
    /// as `fifo`, with at most one message per round
    small_batches: verified(58, small_batches());
    /// two processes that report their progress after each round
    forgetting: verified(762, forgetting());
    /// two processes over Paxos; both broadcast, and neither times out
    on_paxos: verified(115, senders(in_total_order(vec![process(2); 2]), [0, 1]).network(Network::fifo()).firings(0));
    /// the underlying broadcast reorders: expects that a message is decided before an earlier one from the same sender
    not_fifo: violated(24, "FIFO order", 3, three_messages(fifo_order(in_total_order(group(2)))));
    /// the arbiter crashes, so consensus does not terminate: expects that nothing is delivered
    undecided: violated(
        42, "validity", 2, senders(in_total_order(group(2)), [0, 1]).crash_stop(Faults::at_most(1).among([0])),
    );
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let asked = |processes, scripts| {
        let system = delivery::asking(group(processes), Network::unordered(), scripts);
        delivery::ordered("MCDeliveryTotal", system.crash_stop(1))
    };
    Suite::in_full_view(
        asked(2, &[&[1], &[2, 3]]).taking(470).besides("relays and proposals"),
        asked(3, &[&[1, 3], &[2], &[4]]),
    )
}

/// The layer, stacked on eager broadcast and the consensus algorithm `C`.
pub type On<P, C> = Stack<Rounds<P>, Both<Eager<Message<P>>, Forgetting<u64, C>>>;

/// The stack over Paxos, which nodes run.
pub type OnPaxos<P> = On<P, Stack<Impatient<Batch<P>>, Paxos<Batch<P>, Majority>>>;

/// Creates one process of a group of `processes`, over Paxos.
pub fn process<P: Data>(processes: usize) -> OnPaxos<P> {
    let patience = Duration::from_millis(100)..Duration::from_millis(300);
    let consensus = Stack::new(Impatient::new(patience), Paxos::new(Majority::new(processes)));
    Stack::new(Rounds::new(processes), Both::new(Eager::new(processes), Many::new(consensus).forgetting()))
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<OnPaxos<P>> {
    runs::over_perfect_links(process(processes))
}

fn group(n: usize) -> Vec<On<Payload, Arbiter<Batch<Payload>>>> {
    on_an_arbiter(Rounds::new(n), n)
}

fn on_an_arbiter(layer: Rounds<Payload>, n: usize) -> Vec<On<Payload, Arbiter<Batch<Payload>>>> {
    vec![Stack::new(layer, Both::new(Eager::new(n), Many::new(Arbiter::new(n)).forgetting())); n]
}

fn small_batches() -> System<On<Payload, Arbiter<Batch<Payload>>>, Deliveries> {
    let actors = on_an_arbiter(Rounds::new(2).batch_bytes(0), 2);
    three_messages(fifo_order(in_total_order(actors))).network(Network::fifo())
}

fn forgetting() -> System<On<Payload, Arbiter<Batch<Payload>>>, Deliveries> {
    senders(in_total_order(on_an_arbiter(Rounds::new(2).period(1), 2)), [0, 1])
        .finally("every round is forgotten")
        .processes(|p| p.states().all(|(_, state)| state.below.second.0.awake.is_empty()))
}

fn senders<A: Broadcasting>(system: System<A, Deliveries>, [one, other]: [usize; 2]) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, one, [1]), other, [2]), 2)
}

fn three_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(system, 1, [1, 2, 3]), 3)
}
