//! The systems of [`synod::broadcast::causal`].

mod clocks;
pub mod happening;
pub mod spec;

pub use spec::broadcasting as conformance;

use super::{Broadcasting, Deliveries, Payload, broadcasting, happens, runs};
use synod::broadcast::best_effort::{BestEffort, Message};
use synod::broadcast::causal::{Causal, Clocked, is_ready};
use synod::broadcast::eager::Eager;
use synod::broadcast::uniform::Uniform;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Data, Module};
use synod::link::perfect::PerfectLinks;
use synod::quorum::Majority;
use synod::stack::{Linked, Stack, linked};
use synod::system::{Faults, Limit, Network, Observation, Script, System};
use synod_testkit::Algorithm;

/// Returns the registry entry for causal broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("causal")
        .family("broadcast")
        .summary("causal order over any broadcast: a message is delivered after its causal predecessors")
        .cases(Systems::all())
        .conformance("Causal.tla", spec::suite)
        .known_as("causal broadcast", &["causal-broadcast", "causal-order"])
}

/// The payload of the underlying broadcast.
type Carried = Clocked<Payload>;
/// A broadcast that the causal layer can be stacked on.
pub trait Below: Module<Request = Broadcast<Carried>, Indication = Deliver<Carried>> {}
impl<B: Module<Request = Broadcast<Carried>, Indication = Deliver<Carried>>> Below for B {}
/// The layer over a broadcast `B`.
type Over<B> = Stack<Causal<Payload>, B>;

/// The state count of [`runs::pair`]. It equals that of eager broadcast, because a single message is never held back.
///
/// Before p0 broadcasts, each process may have crashed: 2·2. Afterwards p0 is up, or crashed before or after delivering
/// its message, and p1 is up or crashed, with or without the message: 3·4.
const PAIR: u64 = 2 * 2 + 3 * 4;

/// The state count of [`in_order`]: p0 has not broadcast; has broadcast once, and p1 has received it or not; or twice,
/// and p1 has received any subset.
const IN_ORDER: u64 = 1 + 2 + 4;

/// The state count of `logical_clocks`. p0 and p1 have 4 states in which p1 has not sent, and 5 in which it has. p2
/// then has 2 histories, or 5 with the message.
const CLOCKS: u64 = 4 * 2 + 5 * 5;

systems! {
    /// two processes and one message over eager broadcast; the state count is derived by hand
    two_processes: verified(PAIR, runs::pair(in_no_order(over(Eager::new(2), 2))));
    /// two processes and two reorderable messages over best-effort broadcast; the state count is derived by hand
    reordering: verified(IN_ORDER, happening::waits(in_order(best_effort(2))));
    /// three processes over eager broadcast; two broadcast and any two may crash; one message may depend on the other
    dependent_messages: verified(456, happening::releases(happening::waits(reply(eager(3), 2))));
    /// as `dependent_messages`, but one process broadcasts twice
    two_messages: verified(
        224, happening::releases(happening::waits(runs::two_messages(super::fifo_order(eager(3)), 2))),
    );
    /// as `dependent_messages`, but one process broadcasts twice and another once
    three_messages: verified(2_409, happening::waits(three_messages(eager(3), 2)));
    /// as `dependent_messages`, but all three processes broadcast
    three_senders: verified(4_541, happening::waits(stopping(three_senders(eager(3)))));
    /// over uniform broadcast; two of three processes broadcast and one crashes: uniform agreement holds
    over_uniform_broadcast: verified(586, happening::waits(happens::who_delivered_stops(reply(uniform(3), 1))));
    /// as `over_uniform_broadcast`, but a process broadcasts again before delivering its own message
    over_uniform_three_messages: verified(5_933, happening::waits(three_messages(uniform(3), 1)));
    /// over best-effort broadcast, without crashes
    over_best_effort: verified(431, happening::waits(three_senders(best_effort(3))));
    /// over best-effort broadcast, with duplicates, which are dropped
    message_duplication: verified(431, happening::comes_again(duplicating(best_effort(3))));
    /// over eager broadcast and perfect links, with loss and duplication
    over_perfect_links: verified(27_418, happening::waits(over_lossy_links(guarantees(vec![over_links(2); 2]))));
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(79, happening::waits(runs::burst(best_effort(2))));
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(31, runs::repeated(over(BestEffort::new(2), 2)));
    /// four processes over best-effort broadcast, of which three broadcast: messages of two senders wait for a third
    four_processes: verified(3_459, happening::waits(three_senders(best_effort(4))));
    /// the textbook run without the causal layer: expects that a reply overtakes the original message
    eager_broadcast_not_causal: violated(339, "causal order", 4, reply(without(Eager::new(3), 3), 2));
    /// as `eager_broadcast_not_causal`, on FIFO channels: FIFO channels do not provide causal order
    fifo_channels_not_causal: violated(34, "causal order", 4, on_fifo(without(BestEffort::new(3), 3)));
    /// the sender crashes, over best-effort broadcast: expects that a message is held back forever, violating validity
    sender_crash_blocks_delivery: violated(162, "validity", 4, abandoned(best_effort(3)));
    /// a Byzantine sender gives two sequence numbers any dependencies, also twice
    byzantine_clocks: verified(26, byzantine_clocks());
    /// four processes broadcast six messages each, with duplication and three crashes
    soak: soak(happening::waits(runs::soak_with_duplicates(eager(4), 3)));
    /// one of three processes may crash: the others eventually deliver every message
    crash_liveness: verified(361, runs::crash_liveness(best_effort(3)));
    /// three processes timestamp six events with Lamport and vector clocks; the state count is derived by hand
    logical_clocks: verified(CLOCKS, clocks::system());
}

/// Creates one process of a group of `processes`, over eager broadcast.
pub fn process<P: Data>(processes: usize) -> Stack<Causal<P>, Eager<Clocked<P>>> {
    Stack::new(Causal::new(), Eager::new(processes))
}

/// Creates one process of a group of `processes`, over eager broadcast and perfect links.
pub fn over_links<P: Data>(processes: usize) -> Stack<Causal<P>, Linked<Eager<Clocked<P>>>> {
    Stack::new(Causal::new(), linked(Eager::new(processes), PerfectLinks::new()))
}

fn eager(n: usize) -> System<Over<Eager<Carried>>, Deliveries> {
    guarantees(over(Eager::new(n), n))
}

fn best_effort(n: usize) -> System<Over<BestEffort<Carried>>, Deliveries> {
    guarantees(over(BestEffort::new(n), n))
}

fn uniform(n: usize) -> System<Over<Uniform<Carried>>, Deliveries> {
    super::uniform_agreement(guarantees(over(Uniform::new(Majority::new(n)), n)))
}

/// The payload of a forged message is its sequence number.
fn byzantine_clocks() -> System<Over<BestEffort<Carried>>, Vec<Payload>> {
    let forge = |(seen, own): (u64, Payload)| Clocked { dependencies: vec![seen, 0, own.into()].into(), payload: own };
    System::new(over(BestEffort::new(3), 3))
        .observing(Vec::new(), |delivered, seen| match seen {
            Observation::Indication { indication: Deliver { sender, payload }, .. } if *sender == 2.into() => {
                delivered.push(*payload)
            }
            _ => {}
        })
        .script(0, Script::at_any_time([Broadcast(1)]))
        .byzantine(Faults::at_most(1).among([2]), move |_| {
            [(0, 0), (0, 1), (1, 0), (1, 1)].map(|clock| (1.into(), Message(forge(clock)))).to_vec()
        })
        .always("each sequence number is delivered once, in order")
        .history(|delivered| [0, 1].starts_with(delivered))
        .always("no deliverable message is held back")
        .processes(|all| {
            let mut layers = all.states().map(|(_, state)| &state.layer);
            layers.all(|it| !it.buffer.iter().any(|held| is_ready(&held.payload.dependencies, &it.delivered)))
        })
        .sometimes("both sequence numbers are delivered")
        .history(|delivered| delivered.len() == 2)
}

/// Returns `n` processes that run the causal layer over a broadcast.
fn over<B: Below + Clone>(below: B, n: usize) -> Vec<Over<B>> {
    vec![Stack::new(Causal::new(), below); n]
}

/// Builds a system with the guarantees of causal broadcast. They hold if the underlying broadcast guarantees agreement,
/// or if no process crashes.
pub fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::agreement(super::validity(super::ordered_system(actors)))
}

/// Like [`guarantees`], without causal order, for systems with a single message.
fn in_no_order<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::agreement(super::validity(super::system(actors)))
}

/// Checks `n` processes of a broadcast without the causal layer for causal order.
fn without<A: Broadcasting + Clone>(actor: A, n: usize) -> System<A, Deliveries> {
    super::ordered_system(vec![actor; n])
}

/// Adds a workload for two processes: one broadcasts twice.
pub fn in_order<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(super::fifo_order(system), 0, [1, 2]), 2)
}

/// Adds a workload for three processes: two broadcast, and any `stops` (one or two) may crash.
pub fn reply<A: Broadcasting>(system: System<A, Deliveries>, stops: u8) -> System<A, Deliveries> {
    happens::replies(runs::two_senders(system, stops))
}

/// Adds a workload for three processes: one broadcasts twice, another once, and any `stops` may crash.
pub fn three_messages<A: Broadcasting>(system: System<A, Deliveries>, stops: u8) -> System<A, Deliveries> {
    let system = super::fifo_order(system.crash_stop(stops));
    let system = broadcasting(broadcasting(system, 0, [1, 3]), 1, [2]);
    happens::everything_arrives(happens::replies(happens::stops(system)), 3)
}

/// Each of three processes broadcasts.
fn three_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(broadcasting(broadcasting(system, 0, [1]), 1, [2]), 2, [3]);
    happens::everything_arrives(happens::replies(system), 3)
}

/// Lets any two processes crash.
fn stopping<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::senders_stop(happens::broadcast_is_cut_off(happens::stops(system.crash_stop(2))), 2)
}

/// Adds a workload for three processes: each broadcasts, and any message may be duplicated at any time.
pub fn duplicating<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    three_senders(system.network(Network::unordered().duplication(Limit::Unlimited)))
}

/// The network loses one message and duplicates one, and either process may crash.
fn over_lossy_links<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let network = Network::unordered().loss(1).duplication(1).copies(1);
    let system = broadcasting(super::fifo_order(system.network(network).crash_stop(1)), 0, [1, 2]);
    happens::stops(happens::losses(happens::duplications(system, 2), 2))
}

/// Two of three processes broadcast, and no message overtakes another between the same two processes.
fn on_fifo<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    broadcasting(broadcasting(system.network(Network::fifo()), 0, [1]), 1, [2])
}

/// Violates the assumptions: without agreement, a message may depend on one that no other process receives.
fn abandoned<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    broadcasting(broadcasting(system.crash_stop(1), 0, [1]), 1, [2])
}
