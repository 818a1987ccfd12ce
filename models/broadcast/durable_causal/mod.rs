//! The systems of [`synod::broadcast::durable_causal`].

mod application;
mod properties;
pub mod spec;
mod steps;

use self::application::{Collector, Part, Process};
use self::properties::{Incarnations, invariants, safety};
use self::steps::Settings;
use super::{Deliveries, Payload, agreement, broadcasting, happens, ordered_system, uniform_agreement, validity};
use std::time::Duration;
use synod::broadcast::durable_causal::{Body, DurableCausal, INTERVAL, Log};
use synod::stack::Stack;
use synod::system::{Faults, Limit, Network, Processes, System, Timing};
use synod_models_common::pictures::vector_clock;
use synod_testkit::Algorithm;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for crash-recovery causal broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("durable_causal")
        .family("broadcast")
        .summary("crash-recovery causal broadcast: each process logs messages and fetches those it is missing")
        .cases(Systems::all())
        .conformance("Logged.tla", spec::suite)
        .known_as("crash-recovery causal broadcast", &["logged-broadcast", "durable-broadcast", "logged"])
        .view(|p| vector_clock(Picture::new("member"), "delivered", p.get("log.version"), p.count()))
}

/// The states of `two_processes`: the update is not yet broadcast, is in flight, or is delivered.
const PAIR: u64 = 3;

systems! {
    /// one of two processes broadcasts, and no timer fires; the state count is derived by hand
    two_processes: verified(PAIR, sending(group(2, NEVER), &[&[1]]).firings(0));
    /// two of three processes broadcast, one of them twice, and messages are reordered
    dependent_messages: verified(15_074, sending(group(3, NEVER), &[&[1, 3], &[2]]).firings(0));
    /// one of three processes broadcasts and may crash, on lossy links: the others get the update from each other
    relay_after_sender_crash: verified(
        3_522, sending(group(3, NEVER), &[&[1]]).network(fair_links()).crash_stop(Faults::at_most(1).among([0])),
    );
    /// one of two processes broadcasts twice, with loss and duplication; either may restart
    recovers: verified(27_431, agreeing(recovering(group(2, NEVER), &[&[1, 2]])));
    /// two of three processes broadcast, any one may restart, and no timer fires
    three_processes: verified(707, recovering(group(3, NEVER), &[&[1], &[2]]).firings(0));
    /// as `recovers`, with a snapshot after each update: a process two updates behind receives a snapshot in chunks
    snapshot_catch_up: verified(327_922, snapshots());
    /// one of two processes broadcasts twice, with loss and duplication; a message holds one update, so probes are
    /// answered with offers
    one_update_per_message: verified(229, offers());
    /// liveness with offers: one of two processes broadcasts twice over fair-loss links, and either may restart
    liveness: verified(3_533, eventually());
    /// liveness: a process broadcasts three times and takes snapshots with large parts, and three messages may be lost
    snapshot_transfer: verified(4_102, progress(large_parts(), Network::fifo().loss(3)));
    /// as `snapshot_transfer`, with any losses; the sender may restart during a transfer
    snapshot_sender_restarts: verified(6_634, interrupted(large_parts(), 0));
    /// as `snapshot_transfer`, with any losses; the receiver may restart during a transfer
    snapshot_receiver_restarts: verified(5_637, interrupted(large_parts(), 1));
    /// two processes broadcast, and take snapshots with a delay: one has two snapshots, neither of which includes the
    /// other, and may restart
    concurrent_snapshots: verified(53_245, concurrent_snapshots());
    /// three processes take a snapshot of one update, and two messages may be lost: the update is discarded once all
    /// have it
    log_compaction: verified(4_445, discards());
    /// the sender crashes permanently: expects that a message it delivered reaches no other process
    no_uniform_agreement: violated(
        24, "uniform agreement", 2,
        uniform_agreement(sending(group(2, NEVER), &[&[1]])).network(fair_links()).crash_stop(1),
    );
    /// four processes with different snapshot periods and message sizes broadcast six updates each, with all faults
    soak: soak(soaked(mixed_limits(), 6));
    /// the sender may crash at any time: the other two processes eventually deliver the same updates
    crash_liveness: verified(5_582, crashing_sender());
    /// three processes exchange snapshots with parts of 64 KiB, with all faults
    soak_large_parts: soak(soaked(largest_parts(), 2));
}

/// A period that does not end.
const NEVER: u64 = u64::MAX;

fn group(n: usize, period: u64) -> Vec<Process> {
    vec![Stack::new(Collector::default(), DurableCausal::new(n).period(period)); n]
}

fn one_per_message(n: usize, period: u64) -> DurableCausal<Payload, Part> {
    DurableCausal::new(n).period(period).weighing(|_| 1, 1)
}

fn fair_links() -> Network {
    Network::unordered().fair_loss().duplication(Limit::Unlimited)
}

fn sending(actors: Vec<Process>, scripts: &[&[Payload]]) -> System<Process, Deliveries> {
    let updates = scripts.concat().len();
    let system = if updates > 1 { ordered_system(actors) } else { super::system(actors) };
    let system = (0..).zip(scripts).fold(system, |system, (id, script)| broadcasting(system, id, script.to_vec()));
    invariants(happens::everything_arrives(agreement(validity(system)), updates as u8))
}

fn recovering(actors: Vec<Process>, scripts: &[&[Payload]]) -> System<Process, Incarnations> {
    restarting(safety(actors, scripts).network(fair_links()), 1)
}

fn restarting(system: System<Process, Incarnations>, faults: impl Into<Faults>) -> System<Process, Incarnations> {
    system.crash_recovery(faults).fair_recovery()
}

fn agreeing(system: System<Process, Incarnations>) -> System<Process, Incarnations> {
    system.finally("agreement").history(|seen| seen.delivered.iter().all(|delivered| *delivered == seen.delivered[0]))
}

fn snapshots() -> System<Process, Incarnations> {
    agreeing(recovering(group(2, 1), &[&[1, 2]]))
        .finally("the logs are empty")
        .processes(|p| p.states().all(|(_, state)| state.below.log.updates.is_empty()))
        .sometimes("a second part is sent")
        .messages(|all| all.iter().any(|sent| matches!(sent.message.body, Body::Part { number: 1, .. })))
}

fn offers() -> System<Process, Deliveries> {
    let process = Stack::new(Collector::default(), one_per_message(2, NEVER));
    sending(vec![process; 2], &[&[1, 2]])
        .network(fair_links())
        .sometimes("an update is offered without its payload")
        .messages(|all| all.iter().any(|sent| matches!(sent.message.body, Body::Part { part: None, .. })))
}

/// Makes a system synchronous, which keeps few messages in flight.
fn in_step(system: System<Process, Incarnations>, network: Network) -> System<Process, Incarnations> {
    system.network(network.copies(1)).timing(Timing::Synchronous { unit: INTERVAL })
}

/// Adds the liveness properties.
fn progress(system: System<Process, Incarnations>, network: Network) -> System<Process, Incarnations> {
    in_step(system, network)
        .eventually_always("every update is eventually delivered")
        .history(Incarnations::is_complete)
        .eventually_always("every transfer eventually ends")
        .processes(is_idle)
}

/// Lets a process restart, and requires that progress stays possible. Fair-loss FIFO links do not guarantee it, because
/// they may lose the same message in every round.
fn interrupted(system: System<Process, Incarnations>, process: usize) -> System<Process, Incarnations> {
    restarting(in_step(system, Network::fifo().fair_loss()), Faults::at_most(1).among([process]))
        .always_possibly("all updates and transfers can complete")
        .everything(|view| view.history.is_complete() && is_idle(view.processes))
}

/// Returns `true` if no snapshot is being transferred.
fn is_idle(processes: Processes<'_, Process>) -> bool {
    let mut peers = processes.states().flat_map(|(_, state)| state.below.peers.values());
    peers.all(|peer| peer.leaving.is_none() && peer.arriving.is_none())
}

fn eventually() -> System<Process, Incarnations> {
    let process = Stack::new(Collector::default(), one_per_message(2, NEVER));
    restarting(progress(safety(vec![process; 2], &[&[1, 2], &[]]), Network::unordered().fair_loss()), 1)
}

fn large_parts() -> System<Process, Incarnations> {
    let process = |period| Stack::new(Collector { delay: None, padding: 2 }, one_per_message(2, period));
    safety(vec![process(1), process(NEVER)], &[&[1, 2, 3], &[]])
        .always("the log holds at most two updates")
        .processes(|p| p.states().all(|(id, state)| id != 0.into() || state.below.log.updates.len() <= 2))
        .sometimes("a later snapshot overtakes a transfer")
        .processes(|p| {
            p.states().any(|(_, state)| {
                let mut leaving = state.below.peers.values().flat_map(|peer| &peer.leaving);
                leaving.any(|snapshot| !state.below.log.snapshots.contains(snapshot))
            })
        })
}

fn concurrent_snapshots() -> System<Process, Incarnations> {
    let process = |delay| Stack::new(Collector { delay, padding: 0 }, DurableCausal::new(2).period(1));
    let actors = vec![process(None), process(Some(Duration::ZERO))];
    interrupted(safety(actors, &[&[1, 2], &[3]]), 1).sometimes("a process is down with two snapshots").processes(|p| {
        let has_two = |log: &Log<Payload, Part>| log.snapshots.len() == 2;
        p.stored().any(|(id, saved)| !p.get(id).is_up() && saved.below.as_deref().is_some_and(has_two))
    })
}

fn discards() -> System<Process, Incarnations> {
    progress(safety(group(3, 1), &[&[], &[1], &[]]), Network::fifo().loss(2))
        .without_property("an update has a causal predecessor")
        .always("an update is discarded only when all processes have it")
        .processes(|p| {
            let logs = || p.states().map(|(_, state)| &state.below.log);
            logs().all(|log| logs().all(|other| log.forgotten.at_most(&other.version)))
        })
        .eventually_always("the logs are eventually empty")
        .processes(|p| p.states().all(|(_, state)| state.below.log.updates.is_empty()))
}

/// The process of `mixed_limits` whose application takes time to provide a snapshot.
const SLOW: usize = 1;

fn mixed_limits() -> Vec<(Collector, Settings)> {
    vec![
        (Collector::default(), Settings { period: 2, batch: None }),
        (Collector { delay: Some(INTERVAL), padding: 0 }, Settings { period: 3, batch: Some(2) }),
        (Collector { delay: None, padding: 2 }, Settings { period: 1, batch: Some(1) }),
        (Collector::default(), Settings { period: 8, batch: Some(3) }),
    ]
}

/// Returns three processes whose parts are too large to fetch from two peers at once.
fn largest_parts() -> Vec<(Collector, Settings)> {
    vec![(Collector { delay: None, padding: 64 }, Settings { period: 1, batch: Some(1) }); 3]
}

fn soaked(all: Vec<(Collector, Settings)>, updates_each: usize) -> System<Process, Incarnations> {
    let actors = Vec::from_iter(all.iter().map(|(collector, it)| Stack::new(collector.clone(), it.actor(all.len()))));
    let updates = Vec::from_iter((1..).take(actors.len() * updates_each));
    let system = soak::restarting(safety(actors, &Vec::from_iter(updates.chunks(updates_each))));
    soak::patching_part(soak::patching(system), |saved| saved.below.as_deref())
        .always("a prompt application replaces two snapshots by one")
        .processes(|p| p.states().all(|(id, state)| id == SLOW.into() || state.below.log.snapshots.len() <= 1))
        .assert_steps(move |step| steps::check(step, all[usize::from(step.process())].1))
        .crash_stop(1)
        .eventually_always("all live processes deliver the same updates")
        .processes(|p| p.states().all(|(_, a)| p.states().all(|(_, b)| a.below.log.version == b.below.log.version)))
        .eventually_always("without a permanent crash, every transfer ends")
        .everything(|view| view.spent.stops > 0 || (view.history.is_complete() && is_idle(view.processes)))
}

fn crashing_sender() -> System<Process, Incarnations> {
    safety(vec![Stack::new(Collector::default(), DurableCausal::new(3)); 3], &[&[1, 2]])
        .network(Network::fifo())
        .timing(Timing::Synchronous { unit: INTERVAL })
        .crash_stop(Faults::at_most(1).among([0]))
        .eventually_always("all live processes deliver the same updates")
        .processes(|p| p.states().all(|(_, a)| p.states().all(|(_, b)| a.below.log.version == b.below.log.version)))
}
