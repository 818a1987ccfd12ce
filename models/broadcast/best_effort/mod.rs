//! The systems of [`synod::broadcast::best_effort`].

pub mod spec;

pub use spec::broadcasting as conformance;

use super::{Broadcasting, Deliveries, Payload, broadcasting, happens, runs};
use synod::broadcast::best_effort::BestEffort;
use synod::event::Data;
use synod::stack::Linked;
use synod::system::{Limit, Network, System};
use synod_testkit::Algorithm;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for best-effort broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("best_effort")
        .family("broadcast")
        .summary("best-effort broadcast: every correct process delivers what a correct process broadcasts")
        .cases(Systems::all())
        .conformance("BestEffort.tla", spec::suite)
        .known_as("best-effort broadcast", &["beb", "best-effort-broadcast"])
        .view(|p| Picture::new("member").row("state", "none").rows(p, &["links=outgoing"]))
}

/// The state count of [`runs::pair`].
///
/// Before p0 broadcasts, each process may have crashed: 2·2. Afterwards p0 is up, or crashed before or after delivering
/// its message: 3. In each case p1 is up with the message in flight or delivered, or crashed before or after delivering
/// it (messages to a crashed process are dropped, and a crash while handling the message equals one before it): 4.
const PAIR: u64 = 2 * 2 + 3 * 4;

/// The state count of [`runs::faultless`]. The two broadcasts are independent: each has not started, or each of its two
/// receivers has delivered it or not.
const FAULTLESS: u64 = (1 + 2 * 2) * (1 + 2 * 2);

/// The states of [`runs::over_fair_links`], whether the links are fair or not. Not broadcast: 1. Not delivered, the
/// message in flight or lost: 2. Delivered and not acknowledged, with the message, the acknowledgement, both or neither
/// in flight:
/// 4. Acknowledged, with one of the two still in flight, or neither: 3.
const FAIR_LINKS: u64 = 1 + 2 + 4 + 3;

systems! {
    /// two processes and one broadcast; the state count is derived by hand
    two_processes: verified(PAIR, runs::pair(among(2)));
    /// three processes; two broadcast and any two may crash: the guarantees of best-effort broadcast
    two_senders: verified(307, runs::two_senders(among(3), 2));
    /// three processes; one broadcasts twice and any two may crash; messages are reordered
    two_messages: verified(207, happens::overtaking(runs::two_messages(among(3), 2)));
    /// four processes; three broadcast and any three may crash
    three_senders: verified(28_631, runs::three_senders(among(4)));
    /// a process broadcasts the same payload twice, and it is delivered twice
    equal_payloads: verified(69, runs::equal_payloads(among(3)));
    /// two messages on FIFO channels, which a crash truncates: no reordering occurs
    fifo_channels: verified(137, runs::fifo(among(3), 2));
    /// the network partitions and heals
    partition: verified(3 * FAULTLESS, partition(among(3)));
    /// no crashes: agreement holds
    no_faults: verified(FAULTLESS, runs::faultless(super::agreement(among(3))));
    /// over perfect links, with one lost message, one duplicate and one crash
    over_perfect_links: verified(604, runs::over_links(guarantees(runs::linked(group(3)))));
    /// liveness of `two_senders`: every broadcast of a correct process is eventually delivered
    liveness: verified(307, guarantees_eventually(runs::eventually(super::system(group(3)), 2)));
    /// perfect links over fair-loss links: a message is eventually delivered
    fair_loss_liveness: verified(
        FAIR_LINKS, guarantees_eventually(runs::over_fair_links(guarantees(runs::linked(group(2))))),
    );
    /// a process restarts and misses the messages sent meanwhile: no message is created or duplicated
    restarts: verified(69, restarts(super::system(group(2))));
    /// the sender crashes: expects that correct processes deliver different messages
    sender_crash_breaks_agreement: violated(48, "agreement", 2, no_agreement(among(3)));
    /// links may lose every retransmission: expects that a message is retransmitted forever
    unfair_loss_blocks_delivery: violated(FAIR_LINKS, "validity (liveness)", 3, lost_for_ever(runs::linked(group(2))));
    /// a message is lost: expects a violation of validity, because nothing is retransmitted
    loss_breaks_validity: violated(9, "validity", 3, lossy(among(3)));
    /// a message arrives twice: expects that it is delivered twice, because nothing is deduplicated
    duplicate_delivery: violated(13, "no duplication", 3, duplicating(among(3)));
    /// four processes broadcast six messages each over perfect links, with loss, duplication and three crashes
    soak: soak(runs::soak(guarantees(runs::linked(group(4))), 3).network(soak::lossy()));
    /// four processes broadcast six messages each and restart, with loss; safety only
    soak_restarts: soak(restarting_soak());
}

/// Creates one process of a group of `processes`.
pub fn process<P: Data>(processes: usize) -> BestEffort<P> {
    BestEffort::new(processes)
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<BestEffort<P>> {
    runs::over_perfect_links(process(processes))
}

fn among(n: usize) -> System<BestEffort<Payload>, Deliveries> {
    guarantees(group(n))
}

fn group(n: usize) -> Vec<BestEffort<Payload>> {
    vec![BestEffort::new(n); n]
}

/// Builds a system with the guarantees of best-effort broadcast: validity, no duplication and no creation.
pub fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::validity(super::system(actors))
}

/// One sender is on each side of the partition. Every state of [`runs::faultless`] can occur before the partition,
/// during it or after it heals, so there are three times as many states.
fn partition<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let network = Network::unordered().partition([0], [1, 2]);
    happens::cuts(broadcasting(broadcasting(system.network(network), 0, [1]), 1, [2]), 2)
}

/// Adds the liveness guarantee of best-effort broadcast: eventual validity.
pub fn guarantees_eventually<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    super::validity_eventually(system)
}

/// Best-effort broadcast does not guarantee agreement: if the sender crashes, only some processes may get the message.
fn no_agreement<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    super::agreement(runs::two_messages(system, 2))
}

/// Violates the fault model: a link may lose every retransmission.
fn lost_for_ever<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::validity_eventually(runs::over_unfair_links(super::system(actors)))
}

/// Violates the fault model: a link loses a message.
fn lossy<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    broadcasting(system.network(Network::unordered().loss(1)), 0, [1])
}

/// Violates the fault model: a link duplicates a message.
fn duplicating<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    broadcasting(system.network(Network::unordered().duplication(1)), 0, [1])
}

fn restarts<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = system.network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(1);
    broadcasting(system, 0, [1, 2])
}

fn restarting_soak() -> System<impl Broadcasting, Deliveries> {
    soak::restarting(runs::soak(super::system(group(4)), 0)).network(Network::unordered().fair_loss())
}
