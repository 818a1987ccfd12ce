//! Client sessions: a client retries a command on a second server, or after a crash.

use super::catching_up::{beside_a_learner, with_a_learner};
use super::live::{self, everyone_applies, in_step};
use super::outcomes::{Outcomes, keeping};
use super::{FIRST, Known, Server, contested, properties, servers};
use synod::consensus::raft::{Indication, Operation, Payload, Proposal, Refusal, Request};
use synod::stateright::actor::Id;
use synod::system::{Network, Script, System, View};

/// The session ID, if its entry directly follows the term's no-op entry.
const SESSION: u64 = 2;
/// The requests of the client.
const OPEN: u64 = 1;
const ONCE: u64 = 2;
const AGAIN: u64 = 3;

systems! {
    /// a client sends the same command to two servers, and it is applied once (candidates: 0)
    client_sessions: verified(11_622, sessions(servers(2)));
    /// `client_sessions`, and one server crashes and recovers (candidates: 0)
    client_sessions_with_restart: verified(138_276, sessions_with_a_crash());
    /// a client sends a command to two servers, and one may learn the result from a snapshot (candidates: 0)
    session_result_from_snapshot: verified(13_810, sessions_by_a_snapshot(with_a_learner()));
    /// a client retries, possibly after its server has recovered from a snapshot (candidates: 0, 0)
    session_retry_after_restart: verified(103, sessions_in_a_snapshot(compacting()));
    /// synchronous; a learner receives two sessions in a snapshot, and a third session evicts one (candidates: 0)
    session_eviction_after_snapshot: verified(664, two_sessions_in_a_snapshot());
}

fn once(number: u64) -> Request<u8> {
    Request::ProposeOnce { number, session: SESSION, serial: 1, command: 1 }
}

/// Each request of the client waits for the response to the previous one.
fn in_turn<const N: usize>(requests: [Request<u8>; N]) -> Script<Request<u8>, Indication<usize>> {
    Script::in_turn(requests, |request, indication: &Indication<usize>| {
        let (Request::Open { number } | Request::ProposeOnce { number, .. }) = request else { return false };
        *number == indication.number()
    })
}

/// The client opens a session and sends a command at a follower, and sends the same command to the leader.
fn asked_of_two(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = contested(keeping(servers, is_read), FIRST)
        .script(1, in_turn([Request::Open { number: OPEN }, once(ONCE)]))
        .script(0, Script::at_any_time([once(AGAIN)]));
    applied_once(system)
}

/// The leader compacts its log, so the other server may learn of the command only from a snapshot.
fn sessions_by_a_snapshot(servers: Vec<Server>) -> System<Server, Outcomes> {
    asked_of_two(servers).firings(1).sometimes("a snapshot supplies a pending command's result").everything(
        |view: View<'_, Server, Outcomes>| {
            let learner = view.processes.get(Id::from(1)).state();
            let by_a_snapshot = learner.is_some_and(|state| state.durable.log.base().index > SESSION);
            by_a_snapshot && view.history.told.contains_key(&ONCE)
        },
    )
}

/// Like [`sessions_by_a_snapshot`], without log compaction.
fn sessions(servers: Vec<Server>) -> System<Server, Outcomes> {
    asked_of_two(servers)
        .firings(2)
        .sometimes("a command is committed twice in one log")
        .processes(|p| p.states().any(|(_, state)| twice(state)))
        .sometimes("a request in an unknown session is refused")
        .history(|outcomes: &Outcomes| outcomes.any(|outcome| matches!(outcome, Indication::Refused { .. })))
}

/// Like [`sessions`], but the server that the client contacts first may crash.
fn sessions_with_a_crash() -> System<Server, Outcomes> {
    let system = properties::recoveries(sessions(servers(2)).crash_recovery(1));
    system.sometimes("a second server answers a retry after the first crashes").everything(
        |view: View<'_, Server, Outcomes>| {
            let first = view.processes.get(Id::from(1)).state();
            let crashed = first.is_some_and(|state| state.durable.incarnation == 2 && state.proposals.is_empty());
            let told = applied(view.history).map(Indication::number).eq([AGAIN]);
            crashed && told && view.processes.states().any(|(_, state)| twice(state))
        },
    )
}

/// Returns a single server that takes a snapshot once it has applied the client's command.
fn compacting() -> Vec<Server> {
    servers(1).into_iter().map(|server| server.snapshots(3, 0)).collect()
}

/// The client retries, perhaps after the server has recovered from a snapshot.
fn sessions_in_a_snapshot(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = contested(keeping(servers, is_read), &[&[0], &[0]])
        .script(0, in_turn([Request::Open { number: OPEN }, once(ONCE), once(AGAIN)]))
        .crash_recovery(1);
    applied_once(system).sometimes("a snapshot restores the cached response").everything(
        |view: View<'_, Server, Outcomes>| {
            // The snapshot ends with the command, and the second term begins right after it: the retry comes later.
            let recovered = |state: &Known| {
                let (log, command) = (&state.durable.log, SESSION + 1);
                (log.base().index, log.base().term, log.term_at(command + 1)) == (command, 1, Some(2))
            };
            applied(view.history).count() == 2 && view.processes.states().any(|(_, state)| recovered(state))
        },
    )
}

/// The first session is used after the second was opened, so the order of use differs from the order of the IDs.
fn two_sessions_in_a_snapshot() -> System<Server, Outcomes> {
    let servers = beside_a_learner().into_iter().map(|server| server.sessions(2).snapshots(4, 0)).collect();
    let open = |number| Request::Open { number };
    let requests = in_turn([open(OPEN), open(4), once(ONCE), open(5), once(AGAIN)]);
    let system = keeping(live::in_turn(servers), is_read).network(Network::fifo()).script(0, requests);
    applied_once(everyone_applies(in_step(system)))
        .sometimes("a snapshot with two sessions is sent")
        .processes(|p| p.states().any(|(_, state)| !state.transfers.is_empty() && state.clients.iter().len() == 2))
}

fn applied_once(system: System<Server, Outcomes>) -> System<Server, Outcomes> {
    system
        .always("a session's command is applied at most once")
        .processes(|p| p.states().all(|(_, state)| state.machine.0.len() <= 1))
        .always("a retry gets the cached response")
        .history(are_alike)
        .sometimes("both requests are answered")
        .history(|outcomes: &Outcomes| applied(outcomes).count() == 2)
}

/// Selects the results of the client's command, and refusals for lack of a session.
fn is_read(indication: &Indication<usize>) -> bool {
    matches!(indication, Indication::Applied { .. } | Indication::Refused { reason: Refusal::NoSession, .. })
}

fn applied(outcomes: &Outcomes) -> impl Iterator<Item = &Indication<usize>> {
    outcomes.told.values().filter(|outcome| matches!(outcome, Indication::Applied { .. }))
}

fn are_alike(outcomes: &Outcomes) -> bool {
    let answer = |outcome: &Indication<usize>| match outcome {
        Indication::Applied { index, output, .. } => Some((*index, *output)),
        _ => None,
    };
    let mut answers = applied(outcomes).map(answer);
    answers.next().is_none_or(|first| answers.all(|answer| answer == first))
}

fn twice(state: &Known) -> bool {
    let is_once = |payload: &Payload<u8>| {
        matches!(payload, Payload::Command(Proposal { operation: Operation::ApplyOnce { .. }, .. }))
    };
    // Without a session, both entries are refused and the machine stays empty.
    !state.machine.0.is_empty()
        && state.durable.log.entries(1..=state.commit).filter(|entry| is_once(&entry.payload)).count() == 2
}
