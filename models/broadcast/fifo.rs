//! The systems of [`synod::broadcast::fifo`].

use super::{Broadcasting, Deliveries, Payload, broadcasting, causal, delivery, happens, runs};
use crate::logs::{self, Logs};
use crate::spec::crashed;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::eager::Eager;
use synod::broadcast::fifo::{Fifo, Numbered};
use synod::broadcast::uniform::Uniform;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Data, Module, processes};
use synod::link::perfect::PerfectLinks;
use synod::quorum::Majority;
use synod::stack::{Linked, Stack, linked};
use synod::system::{Limit, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Conformance, Suite, value::*};
use synod_testkit::live::any_network;
use synod_testkit::view::Picture;
use tla_eval::State;

/// Returns the registry entry for FIFO broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("fifo")
        .family("broadcast")
        .summary("FIFO order over any broadcast: each sender's messages are delivered in the order sent")
        .cases(Systems::all())
        .conformance("Fifo.tla", suite)
        .known_as("FIFO broadcast", &["fifo-broadcast"])
        .view(|p| Picture::new("member").rows(p, &["sent=broadcast", "received"]))
}

/// The state count of `reordering`: p0 has not broadcast; has broadcast once, and p1 has received it or not; or twice,
/// and p1 has received any subset.
const IN_ORDER: u64 = 1 + 2 + 4;

systems! {
    /// two processes over best-effort broadcast; one broadcasts twice; the state count is derived by hand
    reordering: verified(IN_ORDER, waits(causal::in_order(delivering(over(BestEffort::new(2), 2)))));
    /// three processes over eager broadcast; one broadcasts twice and any two may crash
    two_messages: verified(224, waits(runs::two_messages(super::agreement(guarantees(over(Eager::new(3), 3))), 2)));
    /// three processes over best-effort broadcast; one broadcasts twice, another once, and any two may crash: no
    /// message is held back in vain
    over_best_effort_with_crashes: verified(
        1_124, waits(three_messages(guarantees(over(BestEffort::new(3), 3)).crash_stop(2))),
    );
    /// three processes over uniform broadcast; one broadcasts twice and any one may crash: uniform agreement is
    /// preserved
    over_uniform_broadcast: verified(276, waits(uniformly(guarantees(over(Uniform::new(Majority::new(3)), 3)))));
    /// any message may be duplicated at any time: duplicates are dropped
    message_duplication: verified(105, waits(three_messages(duplicating(guarantees(over(BestEffort::new(3), 3))))));
    /// over perfect links, with one lost message and one duplicate; either process may crash
    over_perfect_links: verified(27_418, waits(over_lossy_links(guarantees(vec![over_links(2); 2]))));
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(45, waits(runs::burst(guarantees(over(BestEffort::new(2), 2)))));
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(21, runs::repeated(over(BestEffort::new(2), 2)));
    /// without the FIFO layer: expects that a message overtakes another
    best_effort_not_fifo: violated(7, "FIFO order", 3, causal::in_order(super::system(vec![BestEffort::new(2); 2])));
    /// expects that a reply overtakes the original message, which only causal order prevents
    not_causal: violated(88, "causal order", 4, three_messages(super::ordered_system(over(Eager::new(3), 3))));
    /// four processes broadcast six messages each, with duplication and three crashes
    soak: soak(waits(runs::soak_with_duplicates(super::agreement(guarantees(over(Eager::new(4), 4))), 3)));
    /// one of three processes may crash: the others eventually deliver every message
    crash_liveness: verified(190, runs::crash_liveness(guarantees(over(BestEffort::new(3), 3))));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |messages: &[Payload]| {
        let n = messages.len();
        Conformance::new("Fifo", "MCFifo", logs::system(over(BestEffort::new(n), n), any_network(), messages), state)
    };
    let larger = [3, 2, 0, 1];
    Suite::in_full_view(check(&[2, 1, 0]).taking(4_014), logs::resized(check(&larger), &larger))
}

/// Creates one process of a group of `processes`, over eager broadcast.
pub fn process<P: Data>(processes: usize) -> Over<P, Eager<Numbered<P>>> {
    Stack::new(Fifo::new(), Eager::new(processes))
}

/// Creates one process of a group of `processes`, over eager broadcast and perfect links.
pub fn over_links<P: Data>(processes: usize) -> Over<P, Linked<Eager<Numbered<P>>>> {
    Stack::new(Fifo::new(), linked(Eager::new(processes), PerfectLinks::new()))
}

/// Returns a check that `actors` conform to the problem specification. Process `p` broadcasts the payloads in
/// `scripts[p]`, and any `stops` processes may crash.
pub fn conformance<A: Broadcasting>(actors: Vec<A>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    delivery::broadcasting("MCDeliverySender", actors, stops, scripts)
}

/// The layer over a broadcast.
type Over<P, B> = Stack<Fifo<P>, B>;

fn over<B: Module<Request = Broadcast<Numbered<Payload>>, Indication = Deliver<Numbered<Payload>>> + Clone>(
    below: B,
    n: usize,
) -> Vec<Over<Payload, B>> {
    vec![Stack::new(Fifo::new(), below); n]
}

/// Builds a system with the guarantees that the layer provides over any broadcast.
fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::fifo_order(delivering(actors))
}

/// Builds a system with only the guarantees of the underlying broadcast.
fn delivering<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::validity(super::system(actors))
}

/// Requires a run in which a message waits for an earlier one from the same sender.
fn waits<B>(system: System<Over<Payload, B>, Deliveries>) -> System<Over<Payload, B>, Deliveries>
where
    B: Module<Request = Broadcast<Numbered<Payload>>, Indication = Deliver<Numbered<Payload>>>,
{
    system.sometimes("a message waits for an earlier one").processes(|processes| {
        let mut received = processes.states().flat_map(|(_, state)| state.layer.received.values());
        received.any(|received| received.early().next().is_some())
    })
}

/// One of three processes broadcasts twice, and another once.
fn three_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1, 3]), 1, [2]), 3)
}

fn uniformly<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::who_delivered_stops(runs::two_messages(super::uniform_agreement(system), 1))
}

fn duplicating<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system.network(Network::unordered().duplication(Limit::Unlimited))
}

fn over_lossy_links<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let network = Network::unordered().loss(1).duplication(1).copies(1);
    let system = broadcasting(system.network(network).crash_stop(1), 0, [1, 2]);
    happens::stops(happens::losses(happens::duplications(system, 2), 2))
}

/// The refinement mapping to `tla/broadcast/Fifo.tla`.
fn state(view: View<'_, Over<Payload, BestEffort<Numbered<Payload>>>, Logs>) -> State {
    let msgs = view.messages.iter().map(|sent| {
        let Numbered { sequence, payload } = sent.message.0;
        addressed("data", sent, [("seq", number(sequence)), ("message", logs::message(sent.from, payload))])
    });
    let (mut next, mut buffer) = (Vec::new(), Vec::new());
    for (_, receiver) in view.processes.iter() {
        let (mut expected, mut early) = (Vec::new(), Vec::new());
        for sender in processes(view.processes.count()) {
            let received = receiver.state().and_then(|state| state.layer.received.get(&sender));
            expected.push(number(received.map_or(0, |received| received.next())));
            for (sequence, payload) in received.iter().flat_map(|received| received.early()) {
                early.push(record([("seq", number(sequence)), ("message", logs::message(sender, *payload))]));
            }
        }
        next.push(by_process(expected));
        buffer.push(set(early));
    }
    variables([
        ("msgs", set(msgs)),
        ("next", by_process(next)),
        ("buffer", by_process(buffer)),
        ("asked", view.history.asked()),
        ("delivered", view.history.delivered()),
        ("crashed", crashed(&view)),
    ])
}
