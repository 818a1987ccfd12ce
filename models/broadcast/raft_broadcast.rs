//! The systems of [`synod::broadcast::raft_broadcast`].

use super::{Broadcasting, Deliveries, Payload, broadcasting, delivery, happens, runs};
use crate::line::Line;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::broadcast::Broadcast;
use synod::broadcast::raft_broadcast::{Indication, Order, RaftBroadcast};
use synod::consensus::raft::{DurableOf, Role, StateOf, Timer};
use synod::event::{Data, Module};
use synod::stack::Linked;
use synod::stateright::actor::{Actor, Id};
use synod::system::{Faults, Limit, Network, Script, System, Timing};
use synod_models_common::pictures::replicated_log;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::soak;

pub use super::delivery::in_total_order as conformance;

/// Returns the registry entry for total order broadcast over Raft.
pub fn algorithm() -> Algorithm {
    Algorithm::new("raft_broadcast")
        .family("broadcast")
        .summary("total order broadcast over Raft: makes progress while a majority is up")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as(
            "total order broadcast over Raft",
            &["total-order", "total-order-broadcast", "atomic-broadcast", "tob", "agreed"],
        )
        .view(replicated_log)
}

systems! {
    /// two processes broadcast in a synchronous system, before or after a leader is elected
    two_senders: verified(474, two_senders(in_step(in_total_order(group(2)))));
    /// arbitrary loss, duplication and reordering: total order and FIFO order hold
    loss_and_duplication: verified(365, on_any_network(super::fifo_order(super::totally_ordered_system(group(2)))));
    /// the leader of three processes may crash: another process's broadcast is still delivered
    leader_crashes: verified(5_967, leader_stops(super::system(group(3))));
    /// a process restarts and delivers every message again
    recovers: verified(1_369, recovers(in_line(group(2))));
    /// a process restarts after log compaction, and learns how many messages it missed
    restart_after_compaction: verified(1_761, recovers(misses(in_line(forgetting(2)))));
    /// one of three processes intermittently loses its incoming messages while the others compact a message away
    lagging_follower_compaction: verified(18_731, away(misses(in_line(forgetting(3)))));
    /// the follower broadcasts before and after it restarts, on lossy links
    sender_restarts: verified(7_088, one_term(restarting(in_line(group(2)), 1)));
    /// liveness: a single process broadcasts before and after it restarts
    one_process: verified(51, alone());
    /// liveness: the follower broadcasts three times and the leader once; FIFO order holds
    burst_liveness: verified(
        1_844, runs::burst(in_step(super::fifo_order(in_total_order(group(2)))).network(Network::fifo())),
    );
    /// as `two_senders`, checking causal order
    causal_order: verified(474, happens::replies(two_senders(in_step(invariants(super::ordered_system(group(2)))))));
    /// a process restarts: expects that it delivers a message twice
    redelivered_after_restart: violated(173, "no duplication", 13, again(super::system(group(2))));
    /// one of two processes crashes, leaving no majority: expects that delivery stops
    quorum_loss_blocks_delivery: violated(
        739, "validity (liveness)", 4,
        two_senders(in_step(in_total_order(group(2))).crash_stop(Faults::at_most(1).among([1]))),
    );
    /// three processes broadcast ten messages each and compact their logs, with all faults
    soak: soak(soaked());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let asked = |processes, scripts| {
        let system = in_step(delivery::asking(group(processes), Network::unordered(), scripts));
        delivery::ordered("MCDeliveryTotal", system.crash_stop(Faults::at_most(1).among([0])))
    };
    Suite::in_full_view(
        asked(2, &[&[1], &[2]]).taking(70).besides("the log, and who leads"),
        asked(3, &[&[1, 3], &[2], &[]]),
    )
}

/// Creates one process of a group of `processes`.
pub fn process<P: Data>(processes: usize) -> RaftBroadcast<P> {
    RaftBroadcast::new(processes)
}

/// Creates one process of a group of `processes`, over perfect links.
pub fn over_links<P: Data>(processes: usize) -> Linked<RaftBroadcast<P>> {
    runs::over_perfect_links(process(processes))
}

/// The maximum message delay.
const DELAY: Duration = Duration::from_millis(1);

fn group(n: usize) -> Vec<RaftBroadcast<Payload>> {
    patient(vec![process(n); n])
}

/// Each process compacts a message out of its log as soon as it has delivered it.
fn forgetting(n: usize) -> Vec<RaftBroadcast<Payload, Indication<Payload>>> {
    patient(vec![RaftBroadcast::forgetting(n, 1, 0); n])
}

/// The election timeouts of the processes expire one after the other.
fn patient<I>(group: Vec<RaftBroadcast<Payload, I>>) -> Vec<RaftBroadcast<Payload, I>> {
    let in_turn = |(turn, process): (u32, RaftBroadcast<_, _>)| {
        process.election_timeout(8 * turn * DELAY..8 * turn * DELAY).heartbeat_interval(4 * DELAY)
    };
    (1..).zip(group).map(in_turn).collect()
}

fn in_step<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.timing(Timing::Synchronous { unit: DELAY })
}

/// Adds the liveness guarantees, which hold while a majority is up.
fn guarantees<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    super::uniform_agreement_eventually(super::validity_eventually(system))
}

fn in_total_order<A: Agreeing + Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    guarantees(invariants(super::totally_ordered_system(actors)))
}

/// The first two processes broadcast.
fn two_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1]), 1, [2]), 2)
}

/// Process 1 broadcasts, and the leader, process 0, may crash.
fn leader_stops<A: Agreeing + Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = in_step(guarantees(invariants(system))).crash_stop(Faults::at_most(1).among([0]));
    happens::everything_arrives(broadcasting(system, 1, [1]), 1)
        .sometimes("the followers deliver after the leader crashes")
        .everything(|view| {
            let (d, first) = (view.history, Id::from(0));
            let saved = view.processes.get(first).storage.as_ref();
            let has_led = saved.is_some_and(|saved| saved.ballot.vote == Some(first) && saved.log.last().index > 0);
            has_led && d.crashed.contains(first) && d.by(first).is_empty() && !d.by(Id::from(2)).is_empty()
        })
}

/// A process that runs Raft behind a different application interface.
trait Agreeing:
    Module + Actor<State = StateOf<Order<Payload>>, Storage = DurableOf<Order<Payload>>, Timer = Timer>
{
}
impl<A: Module + Actor<State = StateOf<Order<Payload>>, Storage = DurableOf<Order<Payload>>, Timer = Timer>> Agreeing
    for A
{
}

/// Adds the invariants that every system has.
fn invariants<A: Agreeing, H: Data>(system: System<A, H>) -> System<A, H> {
    system
        .durable(|state, saved| saved == Some(&state.durable))
        .always("a proposal is retransmitted only until it is applied")
        .processes(|p| {
            let mut idle = p.states().filter(|(_, state)| state.proposals.is_empty());
            idle.all(|(id, _)| !p.get(id).timers.contains_key(&Timer::Propose))
        })
        .always("a committed message is delivered at once")
        .processes(|p| p.states().all(|(_, state)| state.machine.news.is_empty()))
}

/// Allows unlimited loss, duplication and reordering, and a single term, in which only process 0 may lead.
fn led_once<A: Agreeing, H: Data>(system: System<A, H>) -> System<A, H> {
    one_term(system.network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited)))
}

fn one_term<A: Agreeing, H: Data>(system: System<A, H>) -> System<A, H> {
    system.explore_while("only process 0 is a candidate, and only once").processes(|processes| {
        let may_stand = |id, term| id == Id::from(0) && term == 0;
        processes
            .states()
            .all(|(id, state)| !matches!(state.role, Role::PreCandidate { .. }) || may_stand(id, state.term()))
    })
}

fn on_any_network<A: Agreeing + Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(led_once(invariants(system)), 1, [1, 2]), 2)
}

/// Asserts that all processes, including restarted ones, deliver the same messages at the same positions.
fn in_line<A: Agreeing + Module<Request = Broadcast<Payload>, Indication: Into<Indication<Payload>>>>(
    actors: Vec<A>,
) -> System<A, Line> {
    let first = Line::new(actors.len());
    let read = |indication: A::Indication| match indication.into() {
        Indication::Deliver(message) => Ok(message),
        Indication::Missed(count) => Err(count),
    };
    invariants(System::new(actors).observing(first, move |line, seen| line.observe(seen, read)))
        .always("a message has one position in the total order")
        .history(|line| BTreeSet::from_iter(line.messages.values()).len() == line.messages.len())
        .always("a sender keeps its message until it is delivered")
        .everything(|view| {
            view.processes.states().all(|(id, state)| {
                let undelivered = view.history.owed.iter().filter(|owed| owed.0 == id && !view.history.has(owed));
                undelivered.count() <= state.proposals.len()
            })
        })
        .always("total order")
        .history(|line| !line.is_broken)
        .always("each process tracks its position in the total order")
        .everything(|view| {
            let mut states = view.processes.states();
            states.all(|(id, state)| state.machine.committed == view.history.places[usize::from(id)])
        })
}

/// Process 0 broadcasts twice, and process 1 crashes and recovers.
fn recovers<A: Agreeing + Module<Request = Broadcast<Payload>>>(system: System<A, Line>) -> System<A, Line> {
    let system = system.crash_recovery(Faults::at_most(1).among([1]));
    led_once(system.script(0, Script::at_any_time([Broadcast(1), Broadcast(2)])))
        .sometimes("a recovered process catches up")
        .everything(|view| view.spent.crashes > 0 && view.history.places == [2, 2])
}

/// A process broadcasts before and after it restarts.
fn restarting(system: System<RaftBroadcast<Payload>, Line>, sender: usize) -> System<RaftBroadcast<Payload>, Line> {
    let system = system.network(Network::fifo().fair_loss().copies(1));
    let system = system.crash_recovery(Faults::at_most(1).among([sender])).fair_recovery();
    in_step(system.script(sender, Script::at_any_time([Broadcast(1), Broadcast(2)])))
        .sometimes("messages of both incarnations are delivered")
        .history(|line| line.owed.len() == 1 && line.places.iter().all(|place| *place == 2))
}

fn alone() -> System<RaftBroadcast<Payload>, Line> {
    restarting(in_line(group(1)), 0)
        .eventually_always("every message of a live sender is eventually delivered")
        .history(|line| line.owed.iter().all(|owed| line.has(owed)) && line.places == [line.messages.len() as u64])
}

/// Process 0 broadcasts, and process 1 crashes and recovers.
fn again<A: Agreeing + Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    broadcasting(led_once(system.crash_recovery(Faults::at_most(1).among([1]))), 0, [1])
}

/// Process 0 broadcasts, and any message to or from process 2 may be lost.
fn away<A: Agreeing + Module<Request = Broadcast<Payload>>>(system: System<A, Line>) -> System<A, Line> {
    in_step(system.omission(Faults::unlimited().among([2])).script(0, Script::at_any_time([Broadcast(1)])))
}

fn misses<A: Agreeing>(system: System<A, Line>) -> System<A, Line> {
    system
        .always("the log keeps no committed entry")
        .processes(|p| p.states().all(|(_, state)| state.durable.log.base().index == state.commit))
        .sometimes("a process misses a message")
        .history(|line| line.missed.contains(&Some(1)))
}

fn soaked() -> System<RaftBroadcast<Payload, Indication<Payload>>, Line> {
    let system = soak::restarting(in_line(vec![RaftBroadcast::forgetting(3, 4, 2); 3])).crash_stop(1);
    soak::scripted(system, |_| Script::at_any_time((1..=10).map(Broadcast)))
        .without_property("a sender keeps its message until it is delivered")
        .sometimes("a process misses a message")
        .history(|line| line.missed.iter().any(Option::is_some))
        .eventually_always("all proposals are committed, and all processes catch up")
        .everything(|view| {
            let last = view.history.places.iter().max();
            view.processes
                .states()
                .all(|(_, state)| state.proposals.is_empty() && Some(&state.machine.committed) == last)
        })
}
