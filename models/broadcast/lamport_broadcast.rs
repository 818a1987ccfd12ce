//! The systems of [`synod::broadcast::lamport_broadcast`].

use super::{Broadcasting, Deliveries, Payload, broadcasting, happens, runs};
use crate::logs::{self, Logs};
use crate::spec::crashed;
use synod::broadcast::lamport_broadcast::{LamportBroadcast, Message, State};
use synod::event::Data;
use synod::link::fifo_link::FifoLinks;
use synod::link::perfect::PerfectLinks;
use synod::stack::{Linked, linked};
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Conformance, Suite, value::*};
use synod_testkit::view::Picture;

pub use super::delivery::in_total_order as conformance;

/// Returns the registry entry for total order broadcast with Lamport timestamps.
pub fn algorithm() -> Algorithm {
    Algorithm::new("lamport_broadcast")
        .family("broadcast")
        .summary("total order broadcast with Lamport timestamps: leaderless, but every process must be up")
        .cases(Systems::all())
        .conformance("LamportBroadcast.tla", suite)
        .known_as("total order broadcast with Lamport timestamps", &["stamped"])
        .view(|p| Picture::new("member").rows(p, &["clock", "clocks of peers=heard", "held back=waiting"]))
}

systems! {
    /// three processes; two broadcast and one only acknowledges
    two_senders: verified(5_163, clocks(two_senders(guarantees(group(3)))));
    /// two processes broadcast twice each
    four_messages: verified(463, clocks(four_messages(super::fifo_order(guarantees(group(2))))));
    /// as `four_messages`, checking causal order: no process delivers a reply before the original message
    causal_order: verified(463, clocks(four_messages(happens::replies(super::ordered_system(group(2))))));
    /// two processes over FIFO perfect links, with one lost message and one duplicate
    over_perfect_links: verified(
        35_299, invariants(over_lossy_links(guarantees(vec![over_links(2); 2])), |state| &state.layer),
    );
    /// any one of three processes may crash: the delivered messages stay totally ordered
    crash_preserves_total_order: verified(
        17_928, clocks(two_senders(super::totally_ordered_system(group(3)).crash_stop(1))),
    );
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(343, clocks(runs::burst(super::fifo_order(guarantees(group(2))))));
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(93, clocks(runs::repeated(group(2))));
    /// a single process waits for no acknowledgement
    one_process: verified(3, clocks(alone()));
    /// links reorder messages: expects that a message arrives after its place in the order has passed
    reordering_breaks_total_order: violated(
        132, "total order", 4, four_messages(guarantees(group(2)).network(Network::unordered())),
    );
    /// a process crashes: expects that delivery stops
    crash_blocks_delivery: violated(
        1_529, "validity", 7, two_senders(guarantees(group(3)).crash_stop(Faults::at_most(1).among([2]))),
    );
    /// four processes broadcast six messages each; all are delivered unless a process crashes
    soak: soak(soaked());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |messages: &[Payload]| {
        let system = logs::system(group(messages.len()), Network::fifo(), messages);
        Conformance::new("LamportBroadcast", "MCLamportBroadcast", system, state)
    };
    let larger = [2, 1, 1];
    Suite::in_full_view(check(&[2, 1]).taking(555), logs::resized(check(&larger), &larger))
}

/// Creates one process of a group of `processes`. It requires FIFO links.
pub fn process<P: Data>(processes: usize) -> LamportBroadcast<P> {
    LamportBroadcast::new(processes)
}

/// Creates one process of a group of `processes`, over FIFO perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<LamportBroadcast<P>, FifoLinks<Message<P>>> {
    linked(process(processes), PerfectLinks::new().in_order())
}

fn group(n: usize) -> Vec<LamportBroadcast<Payload>> {
    vec![process(n); n]
}

/// Builds a system with the guarantees that hold while no process crashes.
fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::in_total_order(actors).network(Network::fifo())
}

/// Uses FIFO links, and adds the invariants.
fn clocks(system: System<LamportBroadcast<Payload>, Deliveries>) -> System<LamportBroadcast<Payload>, Deliveries> {
    invariants(system.network(Network::fifo()), |state| state)
}

/// Adds the invariants of the clocks. `part` finds the algorithm's state in that of a process.
fn invariants<A: Broadcasting>(
    system: System<A, Deliveries>,
    part: fn(&A::State) -> &State<Payload>,
) -> System<A, Deliveries> {
    system
        .always("a clock exceeds every received timestamp")
        .processes(move |p| {
            p.states().all(|(_, state)| part(state).heard.iter().all(|time| *time == 0 || *time < part(state).clock))
        })
        .always("known peer times never exceed the peers' clocks")
        .processes(move |p| {
            p.states().all(|(id, peer)| p.states().all(|(_, it)| part(it).heard[usize::from(id)] <= part(peer).clock))
        })
}

fn alone() -> System<LamportBroadcast<Payload>, Deliveries> {
    happens::everything_arrives(broadcasting(super::validity(super::system(group(1))), 0, [1, 2]), 2)
}

fn two_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1]), 1, [2]), 2)
}

fn four_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1, 3]), 1, [2, 4]), 4)
}

/// Both processes broadcast, and a message is lost, or arrives twice.
fn over_lossy_links<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = system.network(Network::unordered().loss(1).duplication(1).copies(1));
    let system = broadcasting(broadcasting(system, 0, [1]), 1, [2]);
    happens::losses(happens::duplications(system, 2), 2)
}

fn soaked() -> System<LamportBroadcast<Payload>, Deliveries> {
    clocks(runs::soak(super::fifo_order(super::totally_ordered_system(group(4))), 1))
        .finally("validity without crashes")
        .history(|seen| !seen.crashed.is_empty() || seen.delivered_by_the_correct(&seen.broadcast))
}

/// The refinement mapping to `tla/broadcast/LamportBroadcast.tla`.
fn state(view: View<'_, LamportBroadcast<Payload>, Logs>) -> tla_eval::State {
    let in_flight = view.messages.iter().filter(|sent| view.processes.get(sent.to).is_up());
    let msgs = in_flight.map(|sent| {
        let time = ("time", number(sent.message.time));
        match sent.message.payload {
            Some(payload) => addressed("data", sent, [time, ("message", logs::message(sent.from, payload))]),
            None => addressed("ack", sent, [time]),
        }
    });
    let erased = State { clock: 0, heard: vec![0; view.processes.count()], waiting: Default::default() };
    let locals = view.processes.iter().map(|(_, process)| {
        let State { clock, heard, waiting } = process.state().unwrap_or(&erased);
        let waiting = waiting.iter().map(|(timestamp, payload)| {
            record([("time", number(timestamp.time)), ("message", logs::message(timestamp.process, *payload))])
        });
        record([
            ("clock", number(*clock)),
            ("heard", by_process(heard.iter().copied().map(number))),
            ("waiting", set(waiting)),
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
