//! The systems of [`synod::replication::group`].
//!
//! With unbounded delays, a group is searched on an [ideal log](ideal). On Raft and Multi-Paxos, it is searched with
//! bounded delays. The soak and endless systems have real logs and all faults, and are meant for the simulation.

pub mod ideal;
pub mod invariants;
pub mod probe;
pub mod properties;
pub mod protocols;
pub mod spec;
mod steps;

use ideal::{Ideal, crashing};
use invariants::Durable;
use probe::Request::{self, Cancel, Ping, Roll, Set, SetBoth, Toss, Withdraw};
use probe::{Input, Probe, Timer, UNIT};
use properties::{Probed, Properties, safe};
use protocols::Lock;
use stateright::actor::Id;
use std::ops::Range;
use std::time::Duration;
use synod::commit::two_phase::TwoPhase;
use synod::consensus::multi_paxos::MultiPaxos;
use synod::consensus::raft::{Raft, compaction::Compaction};
use synod::event::{Data, Module};
use synod::quorum::Majority;
use synod::replication::group::{Group, Layout, Log, Machine, Replicable};
use synod::system::{Faults, Limit, Network, Processes, Script, System, Timing};
use synod_models_common::pictures::replicated_log;
use synod_testkit::Algorithm;
use synod_testkit::live::any_network;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for replicated groups.
pub fn algorithm() -> Algorithm {
    Algorithm::new("group")
        .family("replication")
        .summary("runs any actor on a Raft or Multi-Paxos group, as one process that never crashes")
        .cases(Systems::all())
        .conformance("Group.tla", spec::suite)
        .known_as("replicated group", &["replicated-actor", "paxos-group", "raft-group"])
        .view(|p| {
            if p.get("durable").exists() { replicated_log(p) } else { Picture::new("single process").row("state", **p) }
        })
}

systems! {
    /// ideal log; a timer is set at one of three replicas and cancelled at another; any replica crashes
    timer_set_and_canceled: verified(
        13_145, crashing(ideal(3, false, &[&[Set], &[Cancel]]), 3).live(3).handling(TIMEOUT),
    );
    /// ideal log; a choice is requested at one of three replicas and withdrawn at another; any replica crashes
    random_choice_withdrawn: verified(
        26_543, crashing(ideal(3, false, &[&[Toss], &[Withdraw]]), 3).live(3).handling(RANDOM),
    );
    /// ideal log; a live leader is replaced while a choice is requested twice
    leader_change_during_choice: verified(6_060, ideal(2, true, &[&[Toss], &[Toss]]).live(2).handling(RANDOM));
    /// ideal log; a pending choice is replaced by two others, and one of these is withdrawn
    choice_replaced: verified(5_484, ideal(2, false, &[&[Toss, Roll], &[Withdraw]]).live(2).handling(RANDOM));
    /// ideal log, bounded delays; a timer is reset while it fires, and a live leader is replaced
    timer_reset_while_firing: verified(
        160, timely(ideal(2, true, &[&[Set, SetBoth]])).live(2).punctual(2).handling(TIMEOUT),
    );
    /// ideal log; an unreplicated process pings a group whose leader stays: it gets exactly one pong
    ping_answered_once: verified(1_740, answered(answered_once(ideal(3, false, &[&[Set], &[], &[], &[], &[Ping]]))));
    /// Raft, bounded delays; a follower's request sets a timer; any of three replicas crashes
    over_raft: verified(3_023, timely(on_raft(3, timed, &[&[], &[Set]])).crash_stop(1).live(3).handling(TIMEOUT));
    /// as `over_raft`, on Multi-Paxos
    over_multi_paxos: verified(
        6_211,
        timely(on_multi_paxos(3, true, &[&[], &[Set]])).crash_stop(1).live(3).handling(TIMEOUT),
    );
    /// Raft with a snapshot after each input, bounded delays; the only replica restarts with a timer and a choice
    only_replica_restarts: verified(
        368, restarting(on_raft(1, timed_compacting, &[&[Set, Toss]])).fair_recovery().live(1),
    );
    /// Raft with a snapshot after each input, bounded delays; either of two replicas restarts; each timer fires twice
    either_replica_restarts: verified(
        125_820, restarting(on_raft(2, timed_compacting, &[&[Set], &[]])).firings(2),
    ).slow();
    /// Raft, bounded delays; a ping to a group of two replicas; a message is lost and one is duplicated
    loss_and_duplication: verified(
        4_250,
        timely(on_raft(2, timed, &[&[], &[], &[Ping]]))
            .network(Network::unordered().loss(1).duplication(1))
            .live(2)
            .handling(Input::Message(Id::from(1), probe::Message::Ping)),
    );
    /// Raft with a window of one, bounded delays; a follower's requests wait in a backlog of two, or are refused
    backlog_full: verified(
        230, refusing(timely(on_raft(2, narrow, &[&[], &[Cancel, Withdraw, Cancel, Withdraw]])).live(2)),
    );
    /// Raft, bounded delays; a learner's request sets a timer at the only voter
    request_at_learner: verified(44, timely(with_a_learner(&[&[], &[Set]])).live(2).handling(TIMEOUT));
    /// the lock server and its client are two groups on Raft, of one and two replicas; bounded delays
    two_groups: verified(1_314, two_groups());
    /// a group that begins at node 1 and a single node each start with a message and a timer; a replica may crash
    later_group: verified(782, later_group());
    /// two-phase commit on Raft, bounded delays; any of the coordinator's three replicas crashes, and nothing blocks
    replicated_two_phase_commit: verified(119_914, deciding(Layout::new().group(3).single()));
    /// the lock server on Raft, bounded delays; the server releases the lock to a client; its leader may crash
    replicated_lock_server: verified(174_772, granting(protocols::lock(locks(1, timed), [(1, 2), (3, 1)])));
    /// as `replicated_lock_server`, but the client releases the lock and the server waits for it
    replicated_lock_server_release: verified(
        672_937, granting(protocols::lock(locks(1, timed), [(1, 1), (3, 2)])),
    ).slow();
    /// Raft, bounded delays; the state of the only replica outgrows one part of a snapshot, which delays the next one
    state_outgrows_part: verified(14, outgrowing());
    /// three replicas on Raft with snapshots and small windows get random requests of every kind, with all faults
    soak: soak(soaked(on_raft(3, crowded, FOUR_NODES)).sending_early(Group::<Probe>::may_precede_save));
    /// as `soak`, with a state of up to 600 kB, so that a snapshot has several parts
    soak_large_state: soak(large_state());
    /// as `soak`, but one replica accepts no request or message, and the others only just accept them
    soak_input_limits: soak(soak::patching(soaked(on_raft(3, limited, FOUR_NODES))).assert_steps(steps::check_limits));
    /// three replicas on Multi-Paxos with snapshots get random requests of every kind, with all faults
    soak_multi_paxos: soak(soaked(on_multi_paxos(3, false, FOUR_NODES)));
    /// two-phase commit with two participants on Raft with snapshots, and all faults
    two_phase_commit_with_all_faults: endless(
        hostile(protocols::commit(Layout::new().group(3).singles(2), compacting)),
    );
    /// the lock server on Raft with snapshots, ten entries, and all faults
    lock_server_with_all_faults: endless(hostile(protocols::lock(locks(2, compacting), [(3, 10), (4, 10)])));
    /// ideal log, reliable network: expects that a message is lost when the leader changes
    leader_change_loses_message: violated(
        94, "the ping is answered", 6, answered(ideal(2, true, &[&[], &[], &[], &[Ping]])),
    );
    /// ideal log, reliable network: expects that a message is duplicated when the leader changes
    leader_change_duplicates_message: violated(
        170,
        "the ping is answered at most once",
        11,
        answered_once(ideal(2, true, &[&[], &[], &[], &[Ping]])),
    );
    /// as `replicated_two_phase_commit`, with an unreplicated coordinator: expects that the participant blocks
    unreplicated_coordinator_blocks: violated(75, "termination (liveness)", 5, deciding(Layout::new().singles(2)));
    /// Raft, bounded delays: expects that a group stops when one of its two replicas crashes
    blocks_without_majority: violated(
        84,
        "every request, timer and choice is handled",
        4,
        timely(on_raft(2, timed, &[&[Set]])).crash_stop(Faults::at_most(1).among([1])).live(2),
    );
}

const TIMEOUT: Input = Input::Timeout(Timer::Long);

const RANDOM: Input = Input::Random(1);
const FOUR_NODES: &[&[Request]] = &[&[], &[], &[], &[]];

/// Returns a system with a script for each node.
fn scripted<L: Log<Probe> + Durable>(
    nodes: Vec<Group<Probe, L>>,
    replicas: usize,
    scripts: &[&[Request]],
) -> Probed<L> {
    let add = |system: Probed<L>, (node, script): (usize, &&[Request])| {
        system.script(node, Script::at_any_time(script.to_vec()))
    };
    scripts.iter().enumerate().fold(safe(nodes, replicas).network(Network::fifo()), add)
}

/// Returns the replicas, the sequencer and an unreplicated process.
fn ideal(replicas: usize, rotates: bool, scripts: &[&[Request]]) -> Probed<Ideal<Probe>> {
    scripted(ideal::nodes(vec![Probe::default(); 2], replicas, rotates), replicas, scripts)
}

/// Returns the replicas, and an unreplicated process if it has a script.
fn layout(replicas: usize, scripts: &[&[Request]]) -> Layout {
    Layout::new().group(replicas).singles(scripts.len().saturating_sub(replicas))
}

fn on_raft(
    replicas: usize,
    tune: fn(Group<Probe>, Id) -> Group<Probe>,
    scripts: &[&[Request]],
) -> Probed<Raft<Machine<Probe>>> {
    let layout = layout(replicas, scripts);
    let create = |actor, layout: &Layout, node| tune(Group::raft(actor, layout, node), node);
    scripted(layout.replicate(vec![Probe::default(); layout.processes()], create), replicas, scripts)
}

fn on_multi_paxos(
    replicas: usize,
    is_timed: bool,
    scripts: &[&[Request]],
) -> Probed<MultiPaxos<Machine<Probe>, Majority>> {
    let layout = layout(replicas, scripts);
    let create = |actor, layout: &Layout, node| {
        Group::multi_paxos(actor, layout, node).configure(|paxos| match is_timed {
            true => paxos.heartbeat_interval(HEARTBEAT).election_timeout(election_timeout(node)),
            false => paxos.snapshots(Compaction { after: 1, keep: 0, ahead: 0 }),
        })
    };
    scripted(layout.replicate(vec![Probe::default(); layout.processes()], create), replicas, scripts)
}

const HEARTBEAT: Duration = Duration::from_millis(100);

/// The replicas stand for election in the order of their IDs, which saves states.
fn election_timeout(node: Id) -> Range<Duration> {
    let timeout = HEARTBEAT * (2 + usize::from(node) as u32);
    timeout..timeout
}

/// Takes a snapshot after each input.
fn compacting<A: Replicable>(group: Group<A>, _: Id) -> Group<A> {
    group.configure(|raft| raft.snapshots(2, 0))
}

fn timed<A: Replicable>(group: Group<A>, node: Id) -> Group<A> {
    group.configure(|raft| raft.heartbeat_interval(HEARTBEAT).election_timeout(election_timeout(node)))
}

fn timed_compacting(group: Group<Probe>, node: Id) -> Group<Probe> {
    compacting(timed(group, node), node)
}

fn narrow(group: Group<Probe>, node: Id) -> Group<Probe> {
    timed(group, node).backlog(2).configure(|raft| raft.max_pending_requests(1))
}

fn with_a_learner(scripts: &[&[Request]]) -> Probed<Raft<Machine<Probe>>> {
    let create = |actor, layout: &Layout, node| timed(Group::raft(actor, layout, node), node);
    scripted(Layout::new().group_with_learners(1, 1).replicate([Probe::default()], create), 2, scripts)
}

/// The IDs of the second group's nodes differ from their IDs in its log.
fn two_groups() -> System<Group<Lock>, protocols::Visits> {
    let create = |actor, layout: &Layout, node| timed(Group::raft(actor, layout, node), node);
    let nodes = Layout::new().group(1).group(2).replicate(protocols::locks(2), create);
    granting(protocols::lock(nodes, [(0, 2), (2, 1)])).crash_stop(Faults::none())
}

/// Returns a lock server with three replicas on Raft, and its clients.
fn locks(clients: usize, tune: fn(Group<Lock>, Id) -> Group<Lock>) -> Vec<Group<Lock>> {
    let create = |actor, layout: &Layout, node| tune(Group::raft(actor, layout, node), node);
    Layout::new().group(3).singles(clients).replicate(protocols::locks(1 + clients), create)
}

fn granting<A: Module>(system: System<A, protocols::Visits>) -> System<A, protocols::Visits> {
    timely(system)
        .network(Network::fifo())
        .crash_stop(Faults::at_most(1).among([0]))
        .eventually_always("a free lock is granted")
        .history(protocols::is_granted)
}

/// Returns a transaction in which a node of the coordinator crashes.
fn deciding(layout: Layout) -> System<Group<TwoPhase>, protocols::Outcomes> {
    let coordinator = 0..layout.nodes_of(Id::from(0)).len();
    timely(protocols::commit(layout, timed))
        .network(Network::fifo())
        .crash_stop(Faults::at_most(1).among(coordinator))
        .eventually_always("termination (liveness)")
        .history(protocols::everyone_decides)
}

/// Lets timers expire only when no message can be delivered.
fn timely<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.timing(Timing::Synchronous { unit: UNIT })
}

fn restarting<L: Log<Probe>>(system: Probed<L>) -> Probed<L> {
    skipping(timely(system).network(Network::fifo().loss(Limit::Unlimited)).crash_recovery(1))
}

fn skipping<L: Log<Probe>>(system: Probed<L>) -> Probed<L> {
    system.sometimes("a replica loads a snapshot").history(|history| history.has_skipped)
}

fn refusing<L: Log<Probe>>(system: Probed<L>) -> Probed<L> {
    system.sometimes("a request is refused").history(|history| history.has_refusal)
}

fn hostile<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.network(any_network()).crash_recovery(Faults::unlimited().among(0..3))
}

fn answered(system: Probed<Ideal<Probe>>) -> Probed<Ideal<Probe>> {
    let is_answered = |history: &properties::History| history.pongs > 0;
    system.finally("the ping is answered").history(is_answered).sometimes("a pong arrives").history(is_answered)
}

fn answered_once(system: Probed<Ideal<Probe>>) -> Probed<Ideal<Probe>> {
    system.always("the ping is answered at most once").history(|history| history.pongs <= 1)
}

/// The replicas take snapshots at different intervals.
fn crowded(group: Group<Probe>, node: Id) -> Group<Probe> {
    let after = 2 + 100 * usize::from(node) as u64;
    group.backlog(steps::BACKLOG).configure(|raft| raft.max_pending_requests(2).snapshots(after, after / 4))
}

fn soaked<L: Log<Probe>>(system: Probed<L>) -> Probed<L> {
    let script = |node| match node {
        3 => Script::choosing([[Ping, Set, Toss]; 12]),
        _ => Script::choosing([[Set, SetBoth, Cancel, Toss, Roll, Withdraw, probe::Request::Ignore]; 8]),
    };
    skipping(soak::scripted(soak::restarting(system.network(soak::lossy())).crash_stop(1), script))
        .live(3)
        .handling(TIMEOUT)
        .assert_steps(steps::check_timers)
}

fn large_state() -> Probed<impl Log<Probe>> {
    let pad = probe::Request::Pad(probe::Padding);
    let script = Script::at_any_time([pad, pad, Set, Toss, Set, Toss, Set, Toss]);
    (0..3).fold(soaked(on_raft(3, crowded, FOUR_NODES)), |system, node| system.replace_script(node, script.clone()))
}

/// A part has 256 KiB. Three paddings exceed it when encoded, and two ballasts by their estimated size.
fn outgrowing() -> Probed<Raft<Machine<Probe>>> {
    const PAD: Request = Request::Pad(probe::Padding);
    const WEIGH: Request = Request::Weigh(probe::Ballast);
    const SCRIPT: &[Request] = &[PAD, PAD, PAD, WEIGH, WEIGH, Request::Ignore];

    timely(on_raft(1, timed_compacting, &[SCRIPT]))
        .live(1)
        .always("exactly a state that is larger than a part delays a snapshot")
        .each_process(|_, process| {
            let log = process.state().and_then(|state| Some((state.log()?, state.actor().len())));
            // The term's no-op entry weighs 1, which makes no snapshot due.
            log.is_none_or(|(log, inputs)| (log.uncompacted > 1) == (inputs == SCRIPT.len()))
        })
        .sometimes("a snapshot has two parts of the state, and the next is delayed")
        .processes(|all| {
            let mut logs = all.states().filter_map(|(_, state)| state.log());
            logs.any(|log| log.uncompacted > 1 && log.durable.snapshot.as_ref().is_some_and(|it| it.parts().len() == 3))
        })
}

fn limited(group: Group<Probe>, node: Id) -> Group<Probe> {
    crowded(group, node).input_limit(steps::input_limit(node))
}

fn later_group() -> Probed<Raft<Machine<Probe>>> {
    let create = |actor, layout: &Layout, node| timed(Group::raft(actor, layout, node), node);
    let nodes = Layout::new().single().group(3).replicate([Probe { greets: true }; 2], create);
    let has_handled = |all: Processes<'_, Group<Probe>>, node: usize, input| {
        all.get(node.into()).state().is_none_or(|state| state.actor().contains(&input))
    };
    timely(safe(nodes.clone(), 0).network(Network::fifo()))
        .without_property("the inputs form a run of the unreplicated actor")
        .crash_stop(Faults::at_most(1).among([1]))
        .assert_steps(steps::check_first_messages)
        .assert_steps(move |step| steps::check_transfers(step, &nodes[usize::from(step.process())]))
        .eventually_always("the first timers fire")
        .processes(move |all| (0..4).all(|node| has_handled(all, node, Input::Timeout(Timer::Short))))
        .eventually_always("the group's first message arrives")
        .processes(move |all| has_handled(all, 0, Input::Message(1.into(), probe::Message::Pong)))
}
