//! The systems of [`synod::consensus::pbft`]. `docs/use/pbft.md` states their restrictions.

mod adversary;
mod forgeries;
mod node;
mod properties;
mod replays;
mod service;
mod soak;
pub mod spec;
mod steps;

use adversary::{batch, byzantine, new_views, view_changes, votes};
use node::{Disk, Node, Wire};
use properties::{Model, live, one_quorum_at_a_time, system};
use stateright::actor::Id;
use std::time::Duration;
use synod::consensus::pbft::message::{Message, Phase};
use synod::consensus::pbft::{Pbft, Timer};
use synod::consensus::replicated_log::Request;
use synod::quorum::Byzantine;
use synod::signature::Ideal;
use synod::system::{Faults, Network, Script, Timing};
use synod_models_common::pictures::{cells, configured};
use synod_testkit::Algorithm;
use synod_testkit::live::any_network;

/// Returns the registry entry for PBFT.
pub fn algorithm() -> Algorithm {
    let algorithm = Algorithm::new("pbft")
        .family("consensus")
        .summary("a replicated state machine that tolerates Byzantine replicas, fewer than a third")
        .cases(Systems::all())
        .conformance("Pbft.tla", spec::suite)
        .known_as("Practical Byzantine Fault Tolerance (PBFT)", &["bft"]);
    let replicas = |system: &str| match system {
        _ if system.contains("seven") => 7,
        _ if system.contains("client_restart") || system.contains("diskless") => 1,
        _ => 4,
    };
    configured(algorithm, replicas, |p, replicas| match crate::pictures::pbft_process(p, replicas, "") {
        client if client.role() == "client" => client,
        replica => replica.log("applied commands", cells(p.get("machine").item(0)), &[]),
    })
}

systems! {
    /// four replicas serve one command of a client, with loss and duplication; two replies can arrive
    one_command: verified(68_645, one_command());
    /// the Byzantine primary gives its successor another command than the rest, and hides its certificate
    equivocating_primary: verified(7_025, equivocating_primary());
    /// the Byzantine primary sends any vote for two commands, and replays any certificate in its view change
    byzantine_primary: verified(3_381_195, byzantine_primary()).slow();
    /// a Byzantine backup becomes the primary, replays any quorum of view changes, and proposes another command
    byzantine_successor: verified(158_376, byzantine_successor()).slow();
    /// the Byzantine primary also proposes a sequence number above the high watermark
    watermarks: verified(716, watermarks());
    /// a replica misses a command and its checkpoint, and fetches the state
    state_transfer: verified(878, state_transfer(1));
    /// the state has three parts, of which the replica must fetch two in one round trip
    pipelined_transfer: verified(974, service::pipelined_transfer());
    /// liveness: the primary is silent or crashes, and its successor serves the client; messages are timely
    silent_primary: verified(1_796, silent_primary());
    /// the Byzantine primary offers two commands to a backup that restarts
    backup_restart: verified(1_277, service::backup_restart());
    /// the durable client of one replica restarts between or during two commands, with loss and duplication
    client_restart: verified(126, service::client_restart(Disk::Empty).network(any_network()));
    /// the client of one replica restarts without storage; messages are reordered, but not duplicated
    diskless_client_restart: verified(
        169, service::client_restart(Disk::Wiped).network(Network::unordered().fair_loss()),
    );
    /// the network replays all replies to a client that restarts without storage: expects a wrong response
    replay_misleads_diskless_client: violated(
        136, "linearizability", 12, service::client_restart(Disk::Wiped).network(any_network()),
    );
    /// liveness: a deposed primary replies first, and names its old view; messages are timely
    reply_with_old_view: verified(2_660, service::reply_with_old_view());
    /// a Byzantine client sends a request with more commands than the limit
    oversized_request: verified(74, service::oversized_request());
    /// a backup is cut off while it awaits a command; messages are timely
    isolated_backup: verified(1_709, service::isolated_backup());
    /// two of four replicas are Byzantine: expects that the other two apply different commands
    two_byzantine_replicas_break_agreement: violated(90, "agreement", 10, two_byzantine());
    /// three clients make all kinds of requests, with frequent checkpoints, loss, duplication and a crash
    soak: soak(soak::crashing());
    /// three clients make all kinds of requests, and replica 0 falsifies its proposals, votes, replies, view changes
    /// and state
    soak_falsifying_replica: soak(soak::falsifying());
    /// three clients make all kinds of requests, and replica 0 turns Byzantine: it only repeats a proposal
    soak_byzantine: soak(soak::silent());
    /// three clients make all kinds of requests, and any number of replicas and clients restart
    soak_restarts: soak(soak::restarting());
    /// seven replicas, of which one falsifies its messages and one crashes
    soak_seven_replicas: soak(soak::seven_replicas());
    /// replica 0 has a twin with its key, and each follows the protocol with the messages that it gets
    soak_twins: soak(soak::twins());
}

/// The first four processes are replicas.
fn nodes(count: usize) -> Vec<Node> {
    cluster(4, count)
}

fn cluster(replicas: usize, count: usize) -> Vec<Node> {
    let quorums = Byzantine::new(replicas, (replicas - 1) / 3).expect("fewer than a third are faulty");
    let pbft = |id: usize| Pbft::new(quorums, Default::default(), Ideal(id.into())).max_inflight_batches(1);
    (0..count)
        .map(|id| Node { pbft: pbft(id), falsifies: false, reports_signatures: false, disk: Disk::Unused, twin: None })
        .collect()
}

fn safe(nodes: Vec<Node>, interval: u32) -> Model {
    one_quorum_at_a_time(system(nodes, interval)).network(any_network()).firings(1)
}

fn proposing(system: Model, client: usize) -> Model {
    system.script(client, Script::at_any_time([Request::Propose { number: 1, command: Some(1) }]))
}

fn without_timers(system: Model) -> Model {
    system.filter_timers("no timer fires", |_, _| false)
}

fn one_command() -> Model {
    proposing(without_timers(safe(nodes(5), 8)), 4)
        .filter_messages("only p2 and p3 reach the client", |from, to, _| to < 4 || from > 1)
}

fn agreement_only(system: Model) -> Model {
    system.filter_messages("no Request, Reply or Fetch of a correct process arrives", |_, _, message| {
        !matches!(message, Message::Request(_) | Message::Reply(_) | Message::Fetch(..))
    })
}

/// Commits affect only their receiver, so few replicas get them. View changes go only to the next primary.
fn is_observed(to: usize, message: &Wire) -> bool {
    match message {
        Message::Vote(vote) if vote.value.phase == Phase::Commit(0) => to == 0 || to == 3,
        Message::Vote(vote) if vote.value.phase == Phase::Commit(1) => to == 2,
        Message::ViewChange(_) => to == 1,
        _ => true,
    }
}

fn observed(to: usize, mut messages: Vec<Wire>) -> Vec<Wire> {
    messages.retain(|message| is_observed(to, message));
    messages
}

fn changing_views() -> Model {
    let nodes = nodes(4).into_iter().map(|node| Node { reports_signatures: true, ..node });
    let observers = "commits reach only p0 and p3 in view 0 and p2 in view 1, and view changes only p1";
    agreement_only(safe(nodes.collect(), 8))
        .filter_messages(observers, |_, to, message| is_observed(to, message))
        .filter_timers("only view timers fire", |_, timer| *timer == Timer::View)
        .sometimes("replicas of both views have executed a batch")
        .processes(|all| {
            (0..2).all(|view| all.states().any(|(_, it)| it.view == view && it.is_active() && it.executed > 0))
        })
}

fn equivocating_primary() -> Model {
    byzantine(changing_views().filter_timers("p3 never times out", |id, _| id < 3), &[0], |id, to| {
        let mut lies = votes(id, 0, 1, batch(id, if to == 1 { 2 } else { 1 }));
        lies.push(Message::ViewChange(view_changes(id, id, &[]).remove(0)));
        if to < 3 {
            lies.extend([1, 2].map(|command| votes(id, 1, 1, batch(id, command))).concat());
        }
        observed(to, lies)
    })
}

fn any_votes(id: Id) -> Vec<Wire> {
    [(0, 1), (0, 2), (1, 1), (1, 2)].map(|(view, command)| votes(id, view, 1, batch(id, command))).concat()
}

fn byzantine_primary() -> Model {
    byzantine(changing_views(), &[0], |id, to| {
        let changes = view_changes(id, id, &[1, 2]);
        observed(to, [any_votes(id), changes.into_iter().map(Message::ViewChange).collect()].concat())
    })
}

fn byzantine_successor() -> Model {
    byzantine(changing_views(), &[1], |id, to| {
        let mut lies = [(0, 1), (1, 1), (1, 2)].map(|(view, command)| votes(id, view, 1, batch(id, command))).concat();
        lies.extend((to == 0).then(|| Message::Request(batch(id, 1).remove(0))));
        observed(to, [lies, new_views()].concat())
    })
}

fn watermarks() -> Model {
    byzantine(agreement_only(without_timers(safe(nodes(4), 1))), &[0], |id, to| {
        let mut lies = vec![votes(id, 0, 1, batch(id, 1)).remove(0)];
        lies.extend((to == 1).then(|| votes(id, 0, 3, Vec::new()).remove(0)));
        lies
    })
    .sometimes("a checkpoint raises the high watermark")
    .processes(|all| all.states().any(|(_, state)| state.votes().iter().any(|vote| vote.value.sequence == 3)))
}

fn state_transfer(parts: u8) -> Model {
    let links = |_, to, message: &Wire| match message {
        Message::Status { .. } => to == 0,
        Message::Proof(_) | Message::Content(_) => true,
        Message::Reply(_) => false,
        _ => to != 3,
    };
    let request = match parts {
        1 => Request::Propose { number: 1, command: Some(1) },
        _ => Request::ProposeAll { number: 1, commands: (1..=parts).map(Some).collect() },
    };
    safe(nodes(4), 1)
        .script(0, Script::at_any_time([request]))
        .filter_timers("only the status timer of p3 fires", |id, timer| (id, *timer) == (3, Timer::Status))
        .filter_messages("p3 gets only Proof and Content, only p0 gets Status, and no Reply arrives", links)
        .sometimes("the replica fetches a checkpoint")
        .processes(|all| all.states().any(|(_, state)| state.stable() > state.executed))
        .sometimes("all replicas have the checkpoint")
        .processes(move |all| all.states().all(|(_, it)| it.stable() == 1 && it.machine.0.len() == usize::from(parts)))
}

fn timely(client: usize) -> Model {
    let timing = Timing::Synchronous { unit: Duration::from_millis(100) };
    live(proposing(system(nodes(4), 8), client)).network(Network::fifo()).timing(timing)
}

fn silent_primary() -> Model {
    isolated_primary().crash_stop(Faults::at_most(1).among([0]))
}

fn isolated_primary() -> Model {
    timely(1)
        .filter_timers("no status timer fires", |_, timer| *timer != Timer::Status)
        .filter_messages("p0 is isolated", |from, to, _| from != 0 && to != 0)
}

fn two_byzantine() -> Model {
    let system = safe(nodes(4), 8).filter_messages("no message of a correct process arrives", |_, _, _| false);
    byzantine(without_timers(system), &[0, 3], |id, to| {
        if to % 3 == 0 { Vec::new() } else { votes(id, 0, 1, batch(0.into(), to as u8)) }
    })
}
