//! The systems of [`synod::broadcast::gossip`].

use super::{Broadcasting, Deliveries, Payload, broadcasting, delivery, happens, runs};
use crate::logs::{self, Logs};
use crate::spec::crashed;
use std::collections::BTreeSet;
use synod::broadcast::gossip::Gossip;
use synod::event::Data;
use synod::stack::Linked;
use synod::system::{Faults, Network, Processes, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Conformance, Suite, value::*};
use synod_testkit::live::any_network;
use synod_testkit::view::Picture;
use tla_eval::State;

/// Returns the registry entry for gossip (epidemic) broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("gossip")
        .family("broadcast")
        .summary("gossip: new messages are forwarded to random peers, and reach all with a known probability")
        .cases(Systems::all())
        .conformance("Gossip.tla", suite)
        .known_as("gossip (epidemic) broadcast", &["epidemic", "probabilistic-broadcast"])
        .view(|p| Picture::new("member").rows(p, &["delivered", "forwarding=telling"]))
}

/// The state count of `three_processes`. Before the broadcast, and while the sender picks a target: 2. Then, for either
/// target: the message is in flight to it; it picks; its relay to the sender is in flight, or was ignored; its relay to
/// the third process is in flight; the third picks, and its relay to either is in flight: 8. All have delivered: 1.
const THREE: u64 = 2 + 2 * 8 + 1;

/// The state count of `low_fanout_breaks_agreement` within five steps, one more than its counterexample: the initial
/// state; the sender picks a target; the message is in flight to either, 2; the target picks, 2; its relay is in flight
/// to the sender or to the third process, 4; the sender has ignored it, 2; the third picks, 2.
const UP_TO_THE_THIRD: u64 = 1 + 1 + 2 + 2 + 4 + 2 + 2;

systems! {
    /// three processes with a fanout of one: the first receiver picks the third process half of the time
    three_processes: verified(THREE, everyone_delivers(one_message(group(3, 1)), (1, 2)));
    /// four processes with a fanout of two
    four_processes: verified(7_769, everyone_delivers(one_message(group(4, 2)), (8, 9)));
    /// as `four_processes`, but a process other than the sender may crash at the worst moment
    crash: verified(
        15_392, everyone_delivers(one_message(group(4, 2)).crash_stop(Faults::at_most(1).among(1..4)), (4, 9)),
    );
    /// three processes with a fanout of five, which amounts to eager broadcast; one may crash
    full_fanout: verified(68_689, forgets(two_senders(guarantees(group(3, 5)).crash_stop(1))));
    /// as `full_fanout`, on a network that loses one message
    message_loss: verified(102_101, runs::one_loss(guarantees(group(3, 2))));
    /// a message is duplicated
    message_duplication: verified(
        28_588, happens::duplications(one_message(group(4, 2)).network(Network::unordered().duplication(1)), 1),
    );
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(936, runs::burst(guarantees(group(2, 1))));
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(186, invariant(runs::repeated(group(2, 1))));
    /// no process picks the third one: expects that it never receives the message
    low_fanout_breaks_agreement: violated(UP_TO_THE_THIRD, "agreement", 4, super::agreement(one_message(group(3, 1))));
    /// four processes with a fanout of two: expects that a process is missed with a probability above 1/10
    delivery_probability_too_low: violated(
        7_769, "every correct process delivers the message", 13, everyone_delivers(one_message(group(4, 2)), (9, 10)),
    );
    /// four processes broadcast six messages each at full fanout, with duplication and three crashes
    soak: soak(forgets(runs::soak_with_duplicates(guarantees(group(4, 3)), 3)));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |run, fanout, messages: &[Payload]| {
        Conformance::new("Gossip", run, logs::system(group(messages.len(), fanout), any_network(), messages), state)
    };
    let larger = [2, 1, 0, 1];
    Suite::new()
        .exhaustive(check("MCGossip", 1, &[1, 1, 0]).taking(5_471))
        .exhaustive(check("MCGossipFullFanout", 2, &[1, 0, 0]).taking(511))
        .sample(logs::resized(check("MCGossipFullFanout", 2, &larger), &larger))
}

/// Creates one process of a group of `processes`, with a fanout of two.
pub fn process<P: Data>(processes: usize) -> Gossip<P> {
    Gossip::new(processes, 2)
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<Gossip<P>> {
    runs::over_perfect_links(process(processes))
}

/// Returns a check that `actors` conform to the problem specification. Process `p` broadcasts the payloads in
/// `scripts[p]`, and any `stops` processes may crash.
pub fn conformance<A: Broadcasting>(actors: Vec<A>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    delivery::broadcasting("MCDelivery", actors, stops, scripts)
}

fn group(processes: usize, listeners: usize) -> Vec<Gossip<Payload>> {
    vec![Gossip::new(processes, listeners); processes]
}

/// Adds the invariant that every system has.
fn invariant<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    system
        .always("a process forwards a message to a peer only once")
        .messages(|all| BTreeSet::from_iter(all.iter()).len() == all.count())
}

/// Builds a system with the guarantees that hold if each process relays to all others.
fn guarantees<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    super::agreement(super::validity(invariant(super::system(actors))))
}

/// Process 0 broadcasts, and some run must deliver the message everywhere.
fn one_message<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(invariant(super::system(actors)), 0, [1]), 1)
}

/// Two of the processes broadcast.
fn two_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(broadcasting(system, 0, [1]), 1, [2]);
    happens::everything_arrives(happens::broadcast_is_cut_off(system), 2)
}

/// Asserts that a process discards a message once it has relayed it to enough others.
fn forgets(system: System<Gossip<Payload>, Deliveries>) -> System<Gossip<Payload>, Deliveries> {
    let is_done =
        |processes: Processes<'_, Gossip<Payload>>| processes.states().all(|(_, state)| state.telling.is_empty());
    system.finally("gossip terminates").processes(is_done)
}

/// Asserts that every correct process delivers the message of process 0 with probability at least `least`.
fn everyone_delivers<A: Broadcasting>(system: System<A, Deliveries>, least: (u64, u64)) -> System<A, Deliveries> {
    system.with_probability("every correct process delivers the message", least).history(|deliveries: &Deliveries| {
        !deliveries.broadcast.is_empty() && deliveries.delivered_by_the_correct(&deliveries.broadcast)
    })
}

/// The refinement mapping to `tla/broadcast/Gossip.tla`.
fn state(view: View<'_, Gossip<Payload>, Logs>) -> State {
    let msgs = view
        .messages
        .iter()
        .map(|sent| addressed("data", sent, [("message", logs::message(sent.message.sender, sent.message.payload))]));
    let forwarding = view.processes.iter().map(|(_, process)| {
        set(process.state().iter().flat_map(|state| state.telling.values()).map(|(message, peers)| {
            let peers = set(peers.iter().map(|peer| number(usize::from(*peer))));
            record([("message", logs::message(message.sender, message.payload)), ("peers", peers)])
        }))
    });
    variables([
        ("msgs", set(msgs)),
        ("forwarding", by_process(forwarding)),
        ("asked", view.history.asked()),
        ("delivered", view.history.delivered()),
        ("crashed", crashed(&view)),
    ])
}
