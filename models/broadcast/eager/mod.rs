//! The systems of [`synod::broadcast::eager`].

mod interchangeable;
pub mod spec;

pub use spec::broadcasting as conformance;

use super::{Broadcasting, Deliveries, Payload, broadcasting, happens, runs};
use synod::broadcast::eager::Eager;
use synod::event::Data;
use synod::stack::Linked;
use synod::system::{Limit, Network, Parameter, System};
use synod_testkit::Algorithm;

/// Returns the registry entry for eager reliable broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("eager")
        .family("broadcast")
        .summary("eager reliable broadcast: processes relay new messages, so all correct ones deliver the same set")
        .cases(Systems::all())
        .cases(interchangeable::Systems::all())
        .conformance("Eager.tla", spec::suite)
        .known_as("eager reliable broadcast", &["rb", "reliable-broadcast"])
}

/// The state count of [`runs::pair`].
///
/// Before p0 broadcasts, each process may have crashed: 2·2. Afterwards p0 is up, or crashed before or after delivering
/// its message. In each case p1 is up with the message in flight or delivered, or crashed before or after delivering
/// it: 3·4. Its relay is dead, because p0 ignores it.
const PAIR: u64 = 2 * 2 + 3 * 4;

/// The state count of [`runs::faultless`]. The two broadcasts are independent. Each has not started, or was received by
/// neither of the other processes, by one, or by both. The copies to a process that has the message are dead.
const FAULTLESS: u64 = (1 + 1 + 2 + 1) * (1 + 1 + 2 + 1);

const PROCESSES: Parameter = Parameter::new("processes", 3, 3..=7);

systems! {
    /// two processes and one broadcast; the state count is derived by hand
    two_processes: resizable(PAIR, [Parameter::new("processes", 2, 2..=7)], |[n]| runs::pair(among(n)));
    /// three processes; two broadcast and any two may crash: the guarantees of eager broadcast
    two_senders: resizable(368, [PROCESSES], |[n]| happens::relays(runs::two_senders(among(n), 2), 1));
    /// three processes; one broadcasts twice and any two may crash; messages are reordered
    two_messages: resizable(261, [PROCESSES], |[n]| {
        happens::relays(happens::overtaking(runs::two_messages(among(n), 2)), 1)
    });
    /// four processes; three broadcast and any three may crash
    three_senders: verified(53_394, happens::relays(runs::three_senders(among(4)), 2));
    /// a process broadcasts the same payload twice, and it is delivered twice
    equal_payloads: resizable(114, [PROCESSES], |[n]| runs::equal_payloads(among(n)));
    /// four processes and one broadcast; any three may crash: one relay makes up for another
    relaying_with_crashes: resizable(263, [Parameter::new("processes", 4, 4..=7)], |[n]| {
        happens::relays(relays(among(n), n as u8 - 1), 2)
    });
    /// two messages on FIFO channels, which a crash truncates: no reordering occurs
    fifo_channels: verified(1_137, happens::relays(runs::fifo(among(3), 2), 1));
    /// any message may be duplicated at any time: no process delivers it twice
    message_duplication: resizable(368, [PROCESSES], |[n]| duplicating(among(n)));
    /// a message is lost, and a relay makes up for it
    message_loss: verified(115, runs::one_loss(among(3)));
    /// the network partitions, a process crashes, and the network heals
    partition: verified(78, happens::relays(runs::partition(among(3)), 1));
    /// no crashes: agreement is uniform
    no_faults: resizable(FAULTLESS, [PROCESSES], |[n]| runs::faultless(among(n)));
    /// over perfect links, with one lost message, one duplicate and one crash
    over_perfect_links: verified(328_221, runs::over_links(guarantees(runs::linked(group(3)))));
    /// liveness of `two_senders`: a message is eventually delivered by all correct processes or by none
    liveness: resizable(4_094, [PROCESSES], |[n]| {
        guarantees_eventually(runs::eventually(super::system(group(n)), 2))
    });
    /// perfect links over fair-loss links: every process eventually delivers
    fair_loss_liveness: verified(66, guarantees_eventually(runs::over_fair_links(guarantees(runs::linked(group(2))))));
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(160, runs::burst(among(2)));
    /// a process crashes after delivering: expects that the correct processes may never deliver that message
    no_uniform_agreement: violated(105, "uniform agreement", 2, not_uniform(among(4)));
    /// links may lose every retransmission: expects that correct processes disagree forever
    unfair_loss_breaks_agreement: violated(66, "agreement (liveness)", 3, lost_for_ever(runs::linked(group(2))));
    /// the sender's messages to both other processes are lost: expects a violation of validity
    two_losses_break_validity: violated(32, "validity", 3, runs::two_losses(among(3)));
    /// the sender crashes and the only relayed copy is lost: expects that correct processes disagree
    loss_and_crash_break_agreement: violated(44, "agreement", 3, runs::loss_and_stop(among(3)));
    /// a permanent partition: expects a violation of validity
    partition_blocks_delivery: violated(14, "validity", 3, runs::lasting_partition(among(3)));
    /// five processes broadcast six messages each, with duplication and four crashes
    soak: soak(runs::soak_with_duplicates(among(5), 4));
}

/// Creates one process of a group of `processes`.
pub fn process<P: Data>(processes: usize) -> Eager<P> {
    Eager::new(processes)
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<Eager<P>> {
    runs::over_perfect_links(process(processes))
}

fn among(n: usize) -> System<Eager<Payload>, Deliveries> {
    guarantees(group(n))
}

fn group(n: usize) -> Vec<Eager<Payload>> {
    vec![Eager::new(n); n]
}

/// Builds a system with the guarantees of eager broadcast: validity, agreement, no duplication and no creation.
pub fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::agreement(super::validity(super::system(actors)))
}

/// Adds the liveness guarantees of eager broadcast.
fn guarantees_eventually<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    super::agreement_eventually(super::validity_eventually(system))
}

/// Violates the fault model: a link may lose every retransmission.
fn lost_for_ever<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::agreement_eventually(runs::over_unfair_links(super::system(actors)))
}

/// Adds a workload in which one process broadcasts, and any `stops` may crash.
pub fn relays<A: Broadcasting>(system: System<A, Deliveries>, stops: u8) -> System<A, Deliveries> {
    let system = broadcasting(system.crash_stop(stops), 0, [1]);
    happens::everything_arrives(happens::broadcast_is_cut_off(happens::stops(system)), 1)
}

fn duplicating<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    runs::two_senders(system, 2).network(Network::unordered().duplication(Limit::Unlimited))
}

/// Eager broadcast is not uniform: a process may deliver a message and crash before any other receives it.
fn not_uniform<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    super::uniform_agreement(relays(system, 3))
}
