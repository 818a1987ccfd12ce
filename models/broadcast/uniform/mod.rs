//! The systems of [`synod::broadcast::uniform`].

pub mod spec;

pub use spec::broadcasting as conformance;

use super::{Broadcasting, Deliveries, Payload, broadcasting, happens, runs};
use synod::broadcast::uniform::Uniform;
use synod::event::Data;
use synod::quorum::{Majority, Quorums, ReadWrite};
use synod::stack::Linked;
use synod::system::{Faults, Limit, Network, Parameter, Processes, System};
use synod_testkit::Algorithm;

/// Returns the registry entry for uniform reliable broadcast (URB).
pub fn algorithm() -> Algorithm {
    Algorithm::new("uniform")
        .family("broadcast")
        .summary("uniform reliable broadcast: if any process delivers a message, every correct process does")
        .cases(Systems::all())
        .conformance("Uniform.tla", spec::suite)
        .known_as("uniform reliable broadcast (URB)", &["urb", "uniform-reliable-broadcast"])
        .view(crate::pictures::uniform)
}

/// The state count of [`pair`], in sequence: before the broadcast; p0 waits; p1 has delivered; so has p0.
const PAIR: u64 = 4;

/// The state count of [`faultless`]. The two broadcasts are independent. Each has not started; or neither other process
/// has received it; or one has, and its relay has reached the sender or not; or both have, and a relay has reached the
/// sender or not. The copies to a process that has delivered the message are dead.
const FAULTLESS: u64 = (1 + 1 + 2 * 2 + 2) * (1 + 1 + 2 * 2 + 2);

/// The state count of `quorum_of_all`. The two broadcasts are independent. Each has not started; or neither other
/// process has received it; or one has, and its relay has reached the sender or not; or both have. In the last case
/// each relay has reached the sender or not, and each receiver has the sender's copy, the other's or both, except that
/// they cannot both have only each other's.
const UNANIMOUS: u64 = (1 + 1 + 2 * 2 + 2 * 2 * (3 * 3 - 1)) * (1 + 1 + 2 * 2 + 2 * 2 * (3 * 3 - 1));

const PROCESSES: Parameter = Parameter::new("processes", 3, 3..=7);

systems! {
    /// two processes, one broadcast and no crashes; the state count is derived by hand
    two_processes: resizable(PAIR, [Parameter::new("processes", 2, 2..=7)], |[n]| nothing_waits(pair(among(n))));
    /// three processes; two broadcast and any one may crash: the guarantees of uniform broadcast
    two_senders: resizable(352, [PROCESSES], |[n]| nothing_waits(happens::relays(two_senders(among(n)), 1)));
    /// as `two_senders`, but one process broadcasts twice; messages are reordered
    two_messages: resizable(318, [PROCESSES], |[n]| happens::relays(two_messages(among(n)), 1));
    /// a process broadcasts the same payload twice, and it is delivered twice
    equal_payloads: resizable(277, [PROCESSES], |[n]| equal_payloads(among(n)));
    /// all three processes must acknowledge, and none crashes: several messages are pending at one process
    quorum_of_all: verified(UNANIMOUS, several_wait(faultless(guarantees(acknowledged_by(all_of_three())))));
    /// four processes; two broadcast and any one may crash
    four_processes: verified(310_176, several_wait(four(among(4)))).slow();
    /// five processes and one broadcast; any two may crash: two acknowledgments are not enough
    five_processes: verified(24_162, happens::relays(five(among(5)), 2));
    /// as `five_processes`, but a message may be duplicated: each acknowledgment counts once
    five_processes_duplication: verified(48_292, five_duplicating(among(5)));
    /// four processes; any one may crash: two acknowledgments are enough, because three processes are correct
    quorum_of_two_in_four: verified(101, happens::relays(read_write(guarantees(acknowledged_by(two_of_four()))), 1));
    /// two messages on FIFO channels, which a crash truncates: no reordering occurs
    fifo_channels: verified(924, happens::relays(runs::fifo(among(3), 1), 1));
    /// any message may be duplicated at any time: no process delivers it twice
    message_duplication: resizable(352, [PROCESSES], |[n]| duplicating(among(n)));
    /// a message is lost, and a relay makes up for it
    message_loss: verified(447, runs::one_loss(among(3)));
    /// the network partitions, a process crashes, and the network heals
    partition: verified(114, happens::relays(runs::partition(among(3)), 1));
    /// two broadcasts and no crashes; the state count is derived by hand
    no_faults: resizable(FAULTLESS, [PROCESSES], |[n]| faultless(among(n)));
    /// over perfect links, with one lost message, one duplicate and one crash
    over_perfect_links: verified(334_432, runs::over_links(guarantees(runs::linked(group(3)))));
    /// liveness of `two_senders`: if any process delivers a message, every correct process eventually does
    liveness: resizable(3_600, [PROCESSES], |[n]| {
        guarantees_eventually(runs::eventually(super::system(group(n)), 1))
    });
    /// perfect links over fair-loss links: every process eventually delivers
    fair_loss_liveness: verified(66, guarantees_eventually(runs::over_fair_links(guarantees(runs::linked(group(2))))));
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(160, nothing_waits(runs::burst(among(2))));
    /// two of three processes crash: expects that the survivor may never deliver what they delivered
    majority_crash_breaks_uniformity: violated(69, "uniform agreement", 4, two_stops(group(3)));
    /// two of four processes, which form a quorum, crash: expects that the survivors may never deliver what they
    /// delivered
    quorum_crash_breaks_uniformity: violated(226, "uniform agreement", 4, two_stops(acknowledged_by(two_of_four())));
    /// links may lose every retransmission: expects that one process delivers and another never does
    unfair_loss_breaks_uniformity: violated(
        66, "uniform agreement (liveness)", 7, lost_for_ever(runs::linked(group(2))),
    );
    /// the sender's messages to both other processes are lost: expects a violation of validity
    two_losses_break_validity: violated(44, "validity", 3, runs::two_losses(among(3)));
    /// the sender crashes and the only relayed copy is lost: expects that correct processes disagree
    loss_and_crash_break_agreement: violated(56, "agreement", 4, runs::loss_and_stop(among(3)));
    /// a permanent partition: expects a violation of validity
    partition_blocks_delivery: violated(23, "validity", 4, runs::lasting_partition(among(3)));
    /// five processes broadcast six messages each, with duplication and two crashes
    soak: soak(nothing_waits(runs::soak_with_duplicates(among(5), 2)));
}

/// Creates one process of a group of `processes`.
pub fn process<P: Data>(processes: usize) -> Uniform<P> {
    Uniform::new(Majority::new(processes))
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<Uniform<P>> {
    runs::over_perfect_links(process(processes))
}

fn among(n: usize) -> System<Uniform<Payload>, Deliveries> {
    guarantees(group(n))
}

fn group(n: usize) -> Vec<Uniform<Payload>> {
    acknowledged_by(Majority::new(n))
}

/// Two of four processes must acknowledge. Three are correct, so at least one of the two is.
fn two_of_four() -> ReadWrite {
    ReadWrite::new(4, 3, 2).expect("two and three of four meet")
}

/// Returns quorums in which all three processes must acknowledge a message.
pub fn all_of_three() -> ReadWrite {
    ReadWrite::new(3, 1, 3).expect("one and all of three meet")
}

/// Returns a group that delivers a message once a write quorum has acknowledged it.
fn acknowledged_by<Q: Quorums>(quorums: Q) -> Vec<Uniform<Payload, Q>> {
    vec![Uniform::new(quorums.clone()); quorums.processes()]
}

/// Builds a system with the guarantees of uniform broadcast: validity, agreement, uniform agreement, no duplication and
/// no creation.
pub fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::uniform_agreement(super::agreement(super::validity(super::system(actors))))
}

/// Adds the liveness guarantees of uniform broadcast.
fn guarantees_eventually<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    super::uniform_agreement_eventually(super::validity_eventually(system))
}

/// Violates the fault model: a link may lose every retransmission.
fn lost_for_ever<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::uniform_agreement_eventually(runs::over_unfair_links(super::system(actors)))
}

/// Asserts that no message waits for acknowledgments forever.
fn nothing_waits(system: System<Uniform<Payload>, Deliveries>) -> System<Uniform<Payload>, Deliveries> {
    system.finally("no message stays pending").processes(|processes: Processes<'_, Uniform<Payload>>| {
        processes.states().all(|(_, state)| state.pending.is_empty())
    })
}

/// Requires a run with two messages pending at one process, one of them from another sender.
fn several_wait<Q: Quorums>(
    system: System<Uniform<Payload, Q>, Deliveries>,
) -> System<Uniform<Payload, Q>, Deliveries> {
    system.sometimes("two messages are pending at one process").processes(
        |processes: Processes<'_, Uniform<Payload, Q>>| processes.states().any(|(_, state)| state.pending.len() == 2),
    )
}

/// Adds a workload for two processes: one broadcasts, and neither crashes.
pub fn pair<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(happens::sender_waits(broadcasting(system, 0, [1])), 1)
}

/// Adds a workload for three processes: two broadcast, and any one may crash.
pub fn two_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::sender_waits(happens::who_delivered_stops(runs::two_senders(system, 1)))
}

/// Adds a workload in which one process broadcasts twice, and messages are reordered.
pub fn two_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::overtaking(happens::who_delivered_stops(runs::two_messages(system, 1)))
}

/// Adds a workload in which one process broadcasts the same payload twice.
pub fn equal_payloads<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::who_delivered_stops(runs::equal_payloads(system))
}

/// Adds a workload in which two processes broadcast, and none crashes.
pub fn faultless<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(broadcasting(system, 0, [1]), 1, [2]);
    happens::everything_arrives(happens::sender_waits(system), 2)
}

/// Two of four processes broadcast, and any one may crash.
fn four<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::who_delivered_stops(happens::stops(faultless(system.crash_stop(1))))
}

/// One process broadcasts, and `stops` limits the crashes.
fn one_sender<A: Broadcasting>(system: System<A, Deliveries>, stops: Faults) -> System<A, Deliveries> {
    let system = broadcasting(system.crash_stop(stops), 0, [1]);
    happens::everything_arrives(happens::stops(happens::who_delivered_stops(system)), 1)
}

/// Adds a workload for five processes: one broadcasts, and any two may crash.
pub fn five<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    one_sender(system, Faults::at_most(2))
}

/// Adds a workload for five processes: one broadcasts, a message may be duplicated, and any two may crash.
pub fn five_duplicating<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = system.network(Network::unordered().duplication(1));
    happens::duplications(one_sender(system, Faults::at_most(2)), 1)
}

/// One of four processes broadcasts, and any one may crash.
fn read_write<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    one_sender(system, Faults::at_most(1))
}

fn duplicating<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    two_senders(system).network(Network::unordered().duplication(Limit::Unlimited))
}

/// Violates the fault model: two processes crash, perhaps after delivering on each other's acknowledgment. The
/// survivors may never receive the message, or may wait for the crashed processes forever.
fn two_stops<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    broadcasting(super::uniform_agreement(super::system(actors)).crash_stop(2), 0, [1])
}
