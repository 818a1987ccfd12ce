//! The systems of [`synod::broadcast::consensus_broadcast`].

mod protocol;

use super::{Broadcasting, Deliveries, Payload, broadcasting, delivery, fifo_order, happens, in_total_order, runs};
use std::ops::Range;
use std::time::Duration;
use synod::broadcast::consensus_broadcast::{Batch, ConsensusBroadcast, Message};
use synod::broadcast::eager::Eager;
use synod::consensus::arbiter::Arbiter;
use synod::consensus::paxos::Paxos;
use synod::consensus::proposal_retry::ProposalRetry;
use synod::consensus::{Decide, Propose};
use synod::event::{Data, Module};
use synod::quorum::Majority;
use synod::received::Received;
use synod::stack::{Both, Either, Forgetting, Instance, Linked, Many, Stack};
use synod::system::{Faults, Network, System, Timing};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::view::Picture;

pub use super::delivery::in_total_order as conformance;

/// Returns the registry entry for consensus-based total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("consensus_broadcast")
        .family("broadcast")
        .summary("total order broadcast over any consensus: each round decides the next batch of messages")
        .cases(Systems::all())
        .conformance("Rounds.tla", suite)
        .known_as("consensus-based total order broadcast", &["rounds"])
        .view(|p| Picture::new("member").rows(p, &["round=rounds.next", "unordered"]))
}

systems! {
    /// three processes over `arbiter`; the two that are not the arbiter broadcast, and one of them may crash
    two_senders: verified(866, senders(guarantees(group(3)), [1, 2]).crash_stop(Faults::at_most(1).among([1])));
    /// as `two_senders`, but both senders may crash
    both_senders_crash: verified(
        1_476,
        senders(guarantees(group(3)), [1, 2]).crash_stop(Faults::at_most(2).among([1, 2]))
    );
    /// as `two_senders`, on FIFO links and without a crash
    two_senders_fifo: verified(9_153, senders(guarantees(group(3)), [1, 2]).network(Network::fifo()));
    /// one of two processes broadcasts three times: a round may decide several messages
    batches: verified(175, three_messages(guarantees(group(2))));
    /// as `batches`, on FIFO links, where the underlying broadcast preserves order too
    fifo_channels: verified(58, three_messages(fifo_order(guarantees(group(2)))).network(Network::fifo()));
    /// as `fifo_channels`, with at most one message per round
    small_batches: verified(58, small_batches());
    /// two processes that report their progress after each round
    garbage_collection: verified(342, forgetting());
    /// two processes over Paxos; both broadcast, and neither times out
    over_paxos: verified(115, senders(guarantees(vec![process(2); 2]), [0, 1]).network(Network::fifo()).firings(0));
    /// as `fifo_channels`, over Paxos, whose rounds last long enough to decide several messages of one sender
    fifo_over_paxos: verified(
        133, three_messages(fifo_order(guarantees(vec![process(2); 2]))).network(Network::fifo()).firings(0),
    );
    /// liveness: one of two processes broadcasts three times and the other once; they report after every third round
    burst_liveness: verified(672, burst());
    /// liveness with a consensus that repeats proposals; the two processes report at different periods
    repeated_proposals: verified(3_560, retries());
    /// liveness over Paxos in a synchronous system: both processes broadcast, and a message may be lost
    over_paxos_message_loss: verified(862, lossy_paxos());
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(261, invariants(runs::repeated(group(2))));
    /// the underlying broadcast reorders: expects that a message is decided before an earlier one from the same sender
    not_fifo: violated(21, "FIFO order", 3, three_messages(fifo_order(guarantees(group(2)))));
    /// the arbiter crashes, so consensus does not terminate: expects that nothing is delivered
    stalled_consensus_blocks_delivery: violated(
        34, "validity", 2, senders(guarantees(group(2)), [0, 1]).crash_stop(Faults::at_most(1).among([0])),
    );
    /// over Paxos, one of three processes may crash: the others still deliver
    crash_liveness: verified(5_609, crashing_paxos());
    /// three processes broadcast six messages each over Paxos, in small batches, with duplication and a crash
    soak: soak(soaked());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Delivery.tla`.
pub fn suite() -> Suite {
    let asked = |processes, scripts| {
        let system = delivery::asking(group(processes), Network::unordered(), scripts);
        delivery::ordered("MCDeliveryTotal", system.crash_stop(1))
    };
    let problem = Suite::in_full_view(
        asked(2, &[&[1], &[2, 3]]).taking(470).besides("relays and proposals"),
        asked(3, &[&[1, 3], &[2], &[4]]),
    );
    protocol::suite().and(problem)
}

/// The layer, stacked on eager broadcast and the consensus algorithm `C`.
pub type On<P, C> = Stack<ConsensusBroadcast<P>, Both<Eager<Message<P>>, Forgetting<u64, C>>>;

/// The stack over Paxos, which nodes run.
pub type OnPaxos<P> = On<P, Stack<ProposalRetry<Batch<P>>, Paxos<Batch<P>, Majority>>>;

/// Creates one process of a group of `processes`, over Paxos.
pub fn process<P: Data>(processes: usize) -> OnPaxos<P> {
    on_paxos(processes, Duration::from_millis(100)..Duration::from_millis(300))
}

fn on_paxos<P: Data>(processes: usize, timeout: Range<Duration>) -> OnPaxos<P> {
    let consensus = Stack::new(ProposalRetry::new(timeout), Paxos::new(Majority::new(processes)));
    Stack::new(ConsensusBroadcast::new(processes), Both::new(Eager::new(processes), Many::new(consensus).forgetting()))
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<OnPaxos<P>> {
    runs::over_perfect_links(process(processes))
}

/// The longest delay of a message in a synchronous system.
const DELAY: Duration = Duration::from_millis(1);

fn group(n: usize) -> Vec<On<Payload, Arbiter<Batch<Payload>>>> {
    on_an_arbiter(ConsensusBroadcast::new(n), n)
}

fn on_an_arbiter(layer: ConsensusBroadcast<Payload>, n: usize) -> Vec<On<Payload, Arbiter<Batch<Payload>>>> {
    vec![Stack::new(layer, Both::new(Eager::new(n), Many::new(Arbiter::new(n)).forgetting())); n]
}

fn small_batches() -> System<On<Payload, Arbiter<Batch<Payload>>>, Deliveries> {
    let actors = on_an_arbiter(ConsensusBroadcast::new(2).max_proposal_bytes(0), 2);
    three_messages(fifo_order(guarantees(actors)))
        .network(Network::fifo())
        .always("a proposal has one message")
        .messages(|all| all.iter().all(|sent| !matches!(&sent.message, Either::Second(it) if it.what.len() != 1)))
}

fn forgetting() -> System<On<Payload, Arbiter<Batch<Payload>>>, Deliveries> {
    collected(senders(guarantees(on_an_arbiter(ConsensusBroadcast::new(2).period(1), 2)), [0, 1]), 1)
}

fn burst() -> System<On<Payload, Arbiter<Batch<Payload>>>, Deliveries> {
    collected(runs::burst(guarantees(on_an_arbiter(ConsensusBroadcast::new(2).period(3), 2))), 3)
        .network(Network::fifo())
}

fn retries() -> System<On<Payload, impl Consensus>, Deliveries> {
    let consensus = Stack::new(ProposalRetry::new(DELAY..DELAY), Arbiter::new(2));
    let below = Both::new(Eager::new(2), Many::new(consensus).forgetting());
    let actors = [1, 2].map(|period| Stack::new(ConsensusBroadcast::new(2).period(period), below.clone()));
    eventually(senders(guarantees(actors.to_vec()), [0, 1]).network(Network::unordered().copies(1)))
}

/// The timeouts differ, so that the two proposers do not preempt each other forever.
fn lossy_paxos() -> System<OnPaxos<Payload>, Deliveries> {
    let actors = [2, 3].map(|units| on_paxos(2, units * DELAY..units * DELAY));
    let system = senders(guarantees(actors.to_vec()), [0, 1]).network(Network::fifo().loss(1));
    eventually(happens::losses(system, 2).timing(Timing::Synchronous { unit: DELAY }))
}

fn eventually<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    runs::live(system, [(0, 1), (1, 1)])
}

/// A consensus that the layer can run on.
trait Consensus: Instance + Module<Request = Propose<Batch<Payload>>, Indication = Decide<Batch<Payload>>> {}
impl<C: Instance + Module<Request = Propose<Batch<Payload>>, Indication = Decide<Batch<Payload>>>> Consensus for C {}

fn guarantees<C: Consensus>(actors: Vec<On<Payload, C>>) -> System<On<Payload, C>, Deliveries> {
    invariants(in_total_order(actors))
}

/// Adds the invariants that every system has.
fn invariants<C: Consensus>(system: System<On<Payload, C>, Deliveries>) -> System<On<Payload, C>, Deliveries> {
    system
        .durable(|state, saved| state.saved == saved.cloned().unwrap_or_default())
        .always("every round orders a message")
        .processes(|p| {
            let count = |received: &Received| (0..received.end()).filter(|it| received.contains(*it)).count() as u64;
            p.states().all(|(_, state)| state.layer.rounds.next() <= state.layer.delivered.values().map(count).sum())
        })
        .always("a process proposes iff it has an unordered message")
        .processes(|p| p.states().all(|(_, state)| state.layer.has_proposed != state.layer.unordered.is_empty()))
        .always("reported rounds never exceed the actual ones")
        .processes(|p| {
            let is_true = |id, next| p.states().all(|(_, state)| state.layer.reached[usize::from(id)] <= next);
            p.states().all(|(id, state)| is_true(id, state.layer.rounds.next()))
        })
}

/// Adds the properties of garbage collection, for processes that all report with this period and do not crash.
fn collected<C: Consensus>(
    system: System<On<Payload, C>, Deliveries>,
    period: u64,
) -> System<On<Payload, C>, Deliveries> {
    system
        .always("a round is discarded only after all have delivered it")
        .processes(|p| {
            let mut floors = p.states().flat_map(|(_, state)| state.below.second.1.values());
            floors.all(|floor| p.states().all(|(_, state)| *floor <= state.layer.rounds.next()))
        })
        .finally("exactly the reported rounds are discarded")
        .processes(move |p| {
            p.states().all(|(_, state)| {
                let next = state.layer.rounds.next();
                state.below.second.0.awake.keys().copied().eq(next - next % period..next)
            })
        })
}

fn senders<A: Broadcasting>(system: System<A, Deliveries>, [one, other]: [usize; 2]) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, one, [1]), other, [2]), 2)
}

fn three_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(system, 1, [1, 2, 3]), 3)
}

fn crashing_paxos() -> System<OnPaxos<Payload>, Deliveries> {
    let actors = [2, 3, 4].map(|units| on_paxos(3, units * DELAY..units * DELAY));
    let system = invariants(super::system(actors.to_vec())).crash_stop(Faults::at_most(1).among([2]));
    let system = system.network(Network::fifo()).timing(Timing::Synchronous { unit: DELAY });
    super::uniform_agreement_eventually(runs::live(broadcasting(system, 0, [1]), [(0, 1), (1, 0)]))
}

fn soaked() -> System<OnPaxos<Payload>, Deliveries> {
    let consensus = Stack::new(ProposalRetry::new(DELAY..2 * DELAY), Paxos::new(Majority::new(3)));
    let below = Both::new(Eager::new(3), Many::new(consensus).forgetting());
    let process = Stack::new(ConsensusBroadcast::new(3).period(2).max_proposal_bytes(40), below);
    collected(runs::soak_with_duplicates(guarantees(vec![process; 3]), 1), 2)
        .without_property("exactly the reported rounds are discarded")
}
