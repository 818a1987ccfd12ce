//! The systems of [`synod::broadcast::sequencer`].

use super::{Broadcasting, Deliveries, Payload, broadcasting, happens, runs};
use crate::logs::{self, Logs};
use crate::spec::crashed;
use synod::broadcast::sequencer::{Message, Sequencer};
use synod::event::Data;
use synod::link::fifo_link::FifoLinks;
use synod::link::perfect::PerfectLinks;
use synod::stack::{Linked, linked};
use synod::stateright::actor::Id;
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Conformance, Suite, value::*};
use synod_testkit::view::Picture;
use tla_eval::State;

pub use super::delivery::in_total_order as conformance;

/// Returns the registry entry for total order broadcast with a fixed sequencer.
pub fn algorithm() -> Algorithm {
    Algorithm::new("sequencer")
        .family("broadcast")
        .summary("total order broadcast with a fixed sequencer, which numbers every message")
        .cases(Systems::all())
        .conformance("Sequencer.tla", suite)
        .known_as("total order broadcast with a fixed sequencer", &["fixed-sequencer"])
        .view(|p| {
            Picture::new(if p.id() == 0 { "sequencer" } else { "member" })
                .rows(p, &["delivered=received.next", "held back=received.early"])
        })
}

systems! {
    /// three processes broadcast once each, without crashes
    three_senders: verified(203, three_senders(super::in_total_order(group(3)).network(Network::fifo())));
    /// one process broadcasts twice, and any process except the sequencer may crash
    crash: verified(
        405, happens::stops(three_messages(guarantees(group(3)).crash_stop(Faults::at_most(2).among([1, 2])))),
    );
    /// links reorder messages: every property except FIFO order holds, including total order
    reordering: verified(521, happens::overtaking(three_messages(super::in_total_order(group(3)))));
    /// over FIFO perfect links, with one lost message and one duplicate
    over_perfect_links: verified(636_364, over_lossy_links(guarantees(vec![over_links(3); 3])));
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(611, runs::burst(super::in_total_order(group(2))));
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(52, runs::repeated(group(2)));
    /// the last of three processes is the sequencer, and either of the others may crash
    last_process_is_sequencer: verified(
        375, three_messages(guarantees(ordered_by(2)).crash_stop(Faults::at_most(1).among([0, 1]))),
    );
    /// three processes broadcast on FIFO links: causal order holds
    causal_order: verified(
        277, happens::replies(three_senders(super::ordered_system(group(3)).network(Network::fifo()))),
    );
    /// links reorder messages: expects that a message overtakes an earlier one from the same sender
    not_fifo: violated(40, "FIFO order", 3, three_messages(guarantees(group(3)).network(Network::unordered())));
    /// the sequencer crashes: expects that delivery stops
    sequencer_crash_blocks_delivery: violated(
        74, "validity", 3, three_messages(guarantees(group(3)).crash_stop(Faults::at_most(1).among([0]))),
    );
    /// two processes disagree on which is the sequencer: expects that they deliver in different orders
    two_sequencers_break_total_order: violated(
        55, "total order", 3, three_senders(super::in_total_order(of_two_minds())),
    );
    /// five processes broadcast six messages each, and all but the sequencer may crash
    soak: soak(runs::soak(guarantees(group(5)), Faults::at_most(4).among(1..5)));
    /// one of three processes may crash: the others eventually deliver every message
    crash_liveness: verified(212, runs::crash_liveness(guarantees(group(3))));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |run, network, messages: &[Payload]| {
        Conformance::new("Sequencer", run, logs::system(group(messages.len()), network, messages), state)
    };
    let larger = [2, 2, 0, 1];
    Suite::new()
        .exhaustive(check("MCSequencer", Network::fifo(), &[1, 2, 0]).taking(2_423))
        .exhaustive(check("MCSequencerReordering", Network::unordered(), &[1, 2]).taking(1_015))
        .sample(logs::resized(check("MCSequencerReordering", Network::unordered(), &larger), &larger))
}

/// Creates one process of a group of `processes`. It requires FIFO links.
pub fn process<P: Data>(processes: usize) -> Sequencer<P> {
    Sequencer::new(processes)
}

/// Creates one process of a group of `processes`, over FIFO perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<Sequencer<P>, FifoLinks<Message<P>>> {
    linked(process(processes), PerfectLinks::new().in_order())
}

fn group(n: usize) -> Vec<Sequencer<Payload>> {
    vec![process(n); n]
}

fn ordered_by(sequencer: usize) -> Vec<Sequencer<Payload>> {
    vec![process(3).sequencer(Id::from(sequencer)); 3]
}

/// Returns three processes, the last of which believes that process 1 is the sequencer.
fn of_two_minds() -> Vec<Sequencer<Payload>> {
    vec![process(3), process(3), process(3).sequencer(Id::from(1))]
}

/// Builds a system with the guarantees that hold on FIFO links while the sequencer is up.
fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::fifo_order(super::in_total_order(actors)).network(Network::fifo())
}

fn three_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(broadcasting(system, 0, [1]), 1, [2]), 2, [3]), 3)
}

/// The sequencer broadcasts once, and another process twice.
fn three_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1]), 1, [2, 3]), 3)
}

/// One process broadcasts twice, and a message is lost, or arrives twice.
fn over_lossy_links<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(system.network(Network::unordered().loss(1).duplication(1).copies(1)), 1, [1, 2]);
    happens::losses(happens::duplications(system, 2), 2)
}

/// The refinement mapping to `tla/broadcast/Sequencer.tla`.
fn state(view: View<'_, Sequencer<Payload>, Logs>) -> State {
    let in_flight = view.messages.iter().filter(|sent| view.processes.get(sent.to).is_up());
    let msgs = in_flight.map(|sent| match &sent.message {
        Message::Submitted(payload) => addressed("submit", sent, [("message", logs::message(sent.from, *payload))]),
        Message::Numbered { number: position, message } => {
            addressed("numbered", sent, [("number", number(*position)), ("message", logs::delivery(message))])
        }
    });
    let locals = view.processes.iter().map(|(_, process)| {
        let state = process.state();
        let early = state.iter().flat_map(|state| state.received.early());
        let buffer = early.map(|(at, message)| record([("number", number(at)), ("message", logs::delivery(message))]));
        record([
            ("numbered", number(state.map_or(0, |state| state.numbered))),
            ("next", number(state.map_or(0, |state| state.received.next()))),
            ("buffer", set(buffer)),
        ])
    });
    variables([
        ("msgs", set(msgs)),
        ("state", by_process(locals)),
        ("sent", view.history.sent()),
        ("delivered", view.history.delivered()),
        ("crashed", crashed(&view)),
    ])
}
