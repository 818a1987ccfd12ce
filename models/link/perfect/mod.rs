//! The systems of [`synod::link::perfect`].

mod busy;
pub mod happens;
pub mod properties;
pub mod spec;

use self::properties::Links;
use super::happens as link;
use super::{Traffic, sending};
use synod::link::perfect::{Frame, Incoming, PerfectLinks};
use synod::system::{Faults, Limit, Network, System, history, processes};
use synod_testkit::Algorithm;
use synod_testkit::live::any_links;
use synod_testkit::soak;

/// Returns the registry entry for perfect (reliable) links.
pub fn algorithm() -> Algorithm {
    Algorithm::new("perfect")
        .family("link")
        .summary("perfect links: retransmission until acknowledged, and deduplication, in bounded memory")
        .cases(Systems::all())
        .conformance("Perfect.tla", spec::suite)
        .known_as("perfect (reliable) links", &["perfect-links", "reliable-links"])
}

/// The states of [`lossy`]: D and A are copies of the message and of its acknowledgement in flight, one of each at
/// most.
///
/// - Not sent: 1.
/// - Not delivered: {D}; after the loss {} and {D}: 3.
/// - Delivered, not acknowledged: {A} and {D, A}; after the loss these, {} and {D}: 6.
/// - Acknowledged, with what is left in flight: {}, {D} or {A}, each before and after the loss: 6.
const LOSSY: u64 = 1 + 3 + 6 + 6;

/// The states of [`duplicating`], likewise.
///
/// - Not sent: 1.
/// - Not delivered: {D}: 1.
/// - Delivered, not acknowledged: {A} and {D, A}, each before and after the duplication: 4.
/// - Acknowledged: {}, {D} and {A}, each before and after the duplication; and {D, A} after that of A: 7.
const DUPLICATING: u64 = 1 + 1 + 4 + 7;

/// The states of [`fair_loss`]: not sent; then not delivered; delivered; acknowledged. What was in flight stays there.
const FAIR_LOSS: u64 = 1 + 3;

/// The state count of one direction of [`any_network`]; the other direction is independent.
///
/// - Neither message is sent: 1. One is, and is undelivered, delivered or acknowledged: 3.
/// - The second is sent after the first was acknowledged, and carries that fact: 3.
/// - Or it is sent before: 3·3. Once the first is acknowledged, the second may have been retransmitted with that
///   fact: 3.
const TWO_MESSAGES: u64 = 1 + 3 + 3 + (3 * 3 + 3);

/// The state count of `continuous_sender`.
///
/// - No loss: each of four messages is in flight, then its acknowledgment, then neither; and the last timer has
///   fired: 13.
/// - One of these eight is lost, and others are sent while it is retransmitted: 73, about nine for each.
const BUSY: u64 = (4 * 3 + 1) + 73;

systems! {
    /// one message; the message or its acknowledgment is lost once; the state count is derived by hand
    message_loss: verified(LOSSY, lossy(pair(1)));
    /// one message and one duplicate; the state count is derived by hand
    message_duplication: verified(DUPLICATING, duplicating(pair(1)));
    /// one message, with unlimited loss and duplication; the state count is derived by hand
    fair_loss: verified(FAIR_LOSS, fair_loss(pair(1)));
    /// two messages, two losses and one duplicate
    bounded_loss_and_duplication: verified(661, lossy_and_duplicating(pair(2)));
    /// two messages in each direction, with unlimited loss and duplication
    loss_and_duplication: verified(TWO_MESSAGES * TWO_MESSAGES, any_network(pair(2)));
    /// three messages, at most one in flight
    window_of_one: verified(241, window_of_one(pair(1)));
    /// three messages, at most two in flight, with reordering
    window_of_two: verified(70, window_of_two(pair(2)));
    /// the receiver's window is smaller than the sender's: messages outside it are retransmitted
    small_receive_window: verified(1_243, narrow_receiver([links(2), links(1)]));
    /// four messages and a byte window that holds three: after a timeout, only a probe is sent
    probe_after_timeout: verified(813, probing([narrow(), narrow()]));
    /// the same payload is sent twice, and is delivered twice
    equal_payloads: verified(398, equal_messages(pair(2)));
    /// each link has its own sequence numbers; a message to oneself needs no link
    three_processes: verified(1_867, three_processes(vec![links(2); 3]));
    /// a process crashes: the others make progress, although some retransmit to it forever
    crash: verified(297, stops(vec![links(2); 3]));
    /// the receiver restarts, and does not wait for messages that it already acknowledged
    receiver_recovers: verified(95, receiver_recovers(pair(1)));
    /// the sender restarts, and its incarnations are distinguished
    sender_recovers: verified(323, sender_recovers(pair(2)));
    /// any two restarts
    two_restarts: verified(17_888, both_recover(pair(2)));
    /// any two restarts, with messages in both directions
    two_restarts_bidirectional: verified(34_826, both_send_and_recover(pair(1)));
    /// FIFO channels: a loss still reorders messages
    fifo_channels: verified(149, fifo(pair(2)));
    /// the network partitions and heals
    partition: verified(147, partition(pair(2)));
    /// a process keeps sending in a synchronous system, and a lost message is retransmitted meanwhile
    continuous_sender: verified(BUSY, busy::busy());
    /// liveness: two messages over fair-loss links, with a probe of one message
    liveness: verified(133, eventually(sending(guarantees([narrow(), narrow()], 3), 0, [(1, 1), (1, 2)]), 2));
    /// liveness: two messages over fair-loss links, and either process may restart
    restarts_liveness: verified(709, eventually(sending(recovering(pair(1), 1, 1.into()), 0, [(1, 1), (1, 2)]), 2));
    /// four messages, and a probe that holds two of them
    two_message_probe: verified(1_031, probe_of_two());
    /// four messages and a window of two: after a probe, no more than the window is sent again
    probe_in_small_window: verified(304, probe_in_small_window());
    /// one process sends to both others, one receives from both others, and any one may restart
    three_processes_one_restarts: verified(4_464, two_peers_recover(vec![links(1); 3]));
    /// links may lose every retransmission: expects a violation of reliable delivery
    unfair_loss_blocks_delivery: violated(3, "reliable delivery", 1, unfair_loss(pair(1)));
    /// a permanent partition: expects a violation of reliable delivery
    partition_blocks_delivery: violated(10, "reliable delivery", 2, lasting_partition(pair(1)));
    /// expects that a message may be delivered by two incarnations of its receiver
    redelivered_after_restart: violated(24, "at-most-once delivery across restarts", 5, delivered_again(pair(1)));
    /// a crash during a delivery: expects that a message may be acknowledged but never delivered
    acked_but_not_delivered: violated(23, "at-least-once delivery", 4, untold(pair(1)));
    /// three processes with different windows send twenty messages each, with all faults
    soak: soak(super::all_sending(soak::restarting(guarantees([links(2), links(4), narrow()], 4)).crash_stop(1), 20));
}

fn links(window: u64) -> Links {
    PerfectLinks::new().max_inflight_messages(window)
}

/// Links whose window of bytes holds three messages, and whose probe is one.
fn narrow() -> Links {
    links(4).max_inflight_bytes(70)
}

fn pair(window: u64) -> [Links; 2] {
    [links(window), links(window)]
}

/// Builds a system with the guarantees of perfect links.
fn guarantees(actors: impl IntoIterator<Item = Links>, window: u64) -> System<Links, Traffic> {
    properties::invariants(properties::rest(super::reliable_delivery(super::system(actors))), window)
}

/// A retransmission adds no copy while the message is still in flight.
fn finite(network: Network) -> Network {
    network.copies(1)
}

/// Returns a system with one message and one loss, of either the message or its acknowledgment.
pub fn lossy(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 1).network(finite(Network::unordered().loss(1)));
    link::losses(link::everything_arrives(sending(system, 0, [(1, 1)]), 1))
}

/// Returns a system with one message and one duplicate.
pub fn duplicating(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 1).network(finite(Network::unordered().duplication(1)));
    link::duplications(sending(system, 0, [(1, 1)]), 1)
}

fn fair_loss(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = properties::promptness(guarantees(actors, 1).network(any_links()), 1);
    link::everything_arrives(sending(system, 0, [(1, 1)]), 1)
}

fn lossy_and_duplicating(actors: [Links; 2]) -> System<Links, Traffic> {
    let network = finite(Network::unordered().loss(2).duplication(1));
    let system = sending(guarantees(actors, 2).network(network), 0, [(1, 1), (1, 2)]);
    happens::overtaking(link::duplications(link::losses(system), 2))
}

fn any_network(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = properties::promptness(guarantees(actors, 2).network(any_links()), 2);
    let system = sending(sending(system, 0, [(1, 1), (1, 2)]), 1, [(0, 3), (0, 4)]);
    happens::overtaking(link::everything_arrives(system, 4))
}

/// Returns a system with three messages, at most one of them in flight.
pub fn window_of_one(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 1).network(finite(Network::unordered().loss(1)));
    let system = sending(system, 0, [(1, 1), (1, 2), (1, 3)]);
    happens::waiting(link::losses(link::everything_arrives(system, 3)), 1)
}

/// Returns a system with three messages, at most two of them in flight, with reordering.
pub fn window_of_two(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = properties::promptness(guarantees(actors, 2).network(any_links()), 2);
    let system = sending(system, 0, [(1, 1), (1, 2), (1, 3)]);
    happens::overtaking(happens::waiting(link::everything_arrives(system, 3), 2))
}

/// Returns a system in which the sender's window bounds the messages in flight, and the receiver's smaller window
/// bounds its memory: it records nothing beyond a gap.
pub fn narrow_receiver(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 2).network(finite(Network::unordered().loss(1)));
    let system = sending(system, 0, [(1, 1), (1, 2), (1, 3)]);
    let system = link::everything_arrives(link::losses(system), 3);
    let claim = system.always("the receiver records nothing beyond a gap").given(processes(properties::has_received));
    claim.processes(|p| {
        let has_no_gap = |Incoming { received, .. }: &Incoming| received.end() == received.first_gap();
        p.states().all(|(_, state)| state.incoming.values().all(has_no_gap))
    })
}

/// Returns a system with four messages, three of which fit in the byte window.
pub fn probing(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = sending(guarantees(actors, 3).network(any_links()), 0, [(1, 1), (1, 2), (1, 3), (1, 4)]);
    happens::held_back(happens::overtaking(link::everything_arrives(system, 4)))
}

/// A message weighs 33 bytes, and a probe is 1/512 of the window.
fn probe_of_two() -> System<Links, Traffic> {
    let actors = vec![links(4).max_inflight_bytes(512 * 2 * 33); 2];
    let system = sending(guarantees(actors, 4).network(any_links()), 0, [(1, 1), (1, 2), (1, 3), (1, 4)]);
    happens::held_back(link::everything_arrives(system, 4))
        .always("a message is held back only behind a full probe")
        .processes(|p| {
            let mut outgoing = p.states().flat_map(|(_, state)| state.outgoing.values());
            outgoing.all(|sent| sent.unacknowledged.range(..sent.next).count() >= sent.unacknowledged.len().min(2))
        })
}

/// The byte window holds all messages, and the probe is one.
fn probe_in_small_window() -> System<Links, Traffic> {
    let actors = vec![links(2).max_inflight_bytes(4 * 33); 2];
    let system = sending(guarantees(actors, 2).network(any_links()), 0, [(1, 1), (1, 2), (1, 3), (1, 4)]);
    happens::held_back(link::everything_arrives(system, 4)).assert_steps(|step| {
        let Some((from, Frame::Acknowledgement { .. })) = step.message() else { return };
        let [before, after] = [step.before(), Some(step.after())].map(|state| state?.outgoing.get(&from));
        let (Some(before), Some(after)) = (before, after) else { return };
        let end = after.unacknowledged.keys().next().map_or(0, |base| base + 2);
        assert!(after.next <= before.next.max(end), "an acknowledgment must admit no message beyond the window");
    })
}

fn eventually(system: System<Links, Traffic>, messages: u8) -> System<Links, Traffic> {
    let system = link::everything_arrives(system.network(finite(Network::unordered().fair_loss())), messages);
    super::silence_eventually(super::reliable_delivery_eventually(system))
}

fn two_peers_recover(actors: Vec<Links>) -> System<Links, Traffic> {
    let system = recovering(actors, 1, Faults::at_most(1));
    sending(sending(system, 0, [(1, 1), (2, 2), (1, 3)]), 2, [(1, 4)])
}

/// Returns a system in which the same payload is sent twice.
pub fn equal_messages(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 2).network(finite(Network::unordered().loss(1).duplication(1)));
    let system = sending(system, 0, [(1, 1), (1, 1)]);
    link::duplications(link::losses(system), 2)
}

/// What process 0 sends to itself is delivered in the same step, and leaves no trace.
fn three_processes(actors: Vec<Links>) -> System<Links, Traffic> {
    let system = guarantees(actors, 2).network(finite(Network::unordered().loss(1)));
    let system = sending(sending(system, 0, [(1, 1), (2, 2), (0, 3)]), 1, [(2, 1)]);
    link::losses(link::everything_arrives(system, 4))
        .always("no process keeps link state for itself")
        .given(history(|t: &Traffic| t.sent.keys().any(|(from, to, _)| from == to)))
        .processes(|p| p.states().all(|(id, state)| !state.outgoing.contains_key(&id)))
}

/// Returns a system in which a process may crash permanently. The others make progress, although some retransmit to it
/// forever.
pub fn stops(actors: Vec<Links>) -> System<Links, Traffic> {
    let system = guarantees(actors, 2).network(any_links()).crash_stop(1);
    let system = sending(sending(system, 0, [(1, 1), (2, 2)]), 1, [(2, 3)]);
    happens::in_vain(link::everything_arrives(link::stops(system), 3))
}

/// Returns a system in which crashed processes eventually recover.
fn recovering(actors: impl IntoIterator<Item = Links>, window: u64, crashes: Faults) -> System<Links, Traffic> {
    let system = guarantees(actors, window).network(any_links()).crash_recovery(crashes).fair_recovery();
    link::recoveries(system)
}

/// Returns a system in which the receiver crashes and recovers, and does not wait for messages that it already
/// acknowledged.
pub fn receiver_recovers(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = recovering(actors, 1, Faults::at_most(1).among([1]));
    happens::receiver_recovers(sending(system, 0, [(1, 1), (1, 2)]))
}

/// Returns a system in which the sender crashes and recovers, and its incarnations are distinguished.
pub fn sender_recovers(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = recovering(actors, 2, Faults::at_most(1).among([0]));
    happens::sender_recovers(sending(system, 0, [(1, 1), (1, 2), (1, 3)]))
}

fn both_recover(actors: [Links; 2]) -> System<Links, Traffic> {
    sending(recovering(actors, 2, Faults::at_most(2)), 0, [(1, 1), (1, 2), (1, 3)])
}

fn both_send_and_recover(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = recovering(actors, 1, Faults::at_most(2));
    sending(sending(system, 0, [(1, 1), (1, 2)]), 1, [(0, 3), (0, 4)])
}

fn fifo(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 2).network(finite(Network::fifo().fair_loss()));
    let system = sending(system, 0, [(1, 1), (1, 2)]);
    happens::overtaking(link::everything_arrives(system, 2))
}

fn partition(actors: [Links; 2]) -> System<Links, Traffic> {
    let system = guarantees(actors, 2).network(finite(Network::unordered().partition([0], [1])));
    link::cuts(sending(sending(system, 0, [(1, 1)]), 1, [(0, 2)]), 2)
}

/// Violates the fault model: every retransmission may be lost.
fn unfair_loss(actors: [Links; 2]) -> System<Links, Traffic> {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    sending(guarantees(actors, 1).network(network), 0, [(1, 1)])
}

/// Violates the fault model: a partition never heals.
fn lasting_partition(actors: [Links; 2]) -> System<Links, Traffic> {
    let network = finite(Network::unordered().fair_loss().partition([0], [1]).lasting());
    sending(guarantees(actors, 1).network(network), 0, [(1, 1)])
}

/// A receiver forgets its deliveries in a crash.
fn delivered_again(actors: [Links; 2]) -> System<Links, Traffic> {
    sending(recovering(actors, 1, Faults::at_most(1).among([1])), 0, [(1, 1)])
        .always("at-most-once delivery across restarts")
        .history(|t: &Traffic| t.sent.keys().all(|message| t.deliveries(message) <= 1))
}

/// A process acknowledges a message in the step that delivers it, and may crash before its application sees it.
fn untold(actors: [Links; 2]) -> System<Links, Traffic> {
    sending(recovering(actors, 1, Faults::at_most(1).among([1])), 0, [(1, 1)])
        .finally("at-least-once delivery")
        .history(|t: &Traffic| t.sent.keys().all(|message| t.deliveries(message) >= 1))
}
