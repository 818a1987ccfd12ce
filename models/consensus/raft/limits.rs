//! A server's configured limits: batch size, in-flight messages, pending requests and retained log entries.

use super::catching_up::beside_a_learner;
use super::outcomes::{Outcomes, keeping};
use super::reads::read;
use super::{FIRST, HEAVY, Journal, Known, Server, contested, servers};
use synod::consensus::raft::{Body, Flow, Indication, Payload, Piece, PieceOf, Refusal, Request, Role, StateMachine};
use synod::system::{Messages, Script, System};

/// The maximum number of entries in a message.
const BATCH: u64 = 2;
/// The maximum total weight of those entries.
const WEIGHT: u64 = 4;
/// The maximum number of in-flight messages with entries, per follower.
const FLIGHT: usize = 1;
/// The maximum number of pending proposals.
const WINDOW: usize = 3;
/// The applied weight that triggers a snapshot.
const AFTER: u64 = 4;
/// The weight of the entries that the log retains behind a snapshot.
const KEEP: u64 = 3;

systems! {
    /// limits on batch size, in-flight messages, pending requests and retained log entries (candidates: 0)
    batch_and_window_limits: verified(17_653, limits(limited()));
    /// the limit on pending requests, for reads (candidates: 0)
    pending_read_limit: verified(2_625, limits_of_reads(one_waits()));
    /// three sessions are opened on a server that keeps at most two (candidates: 0)
    session_eviction: verified(65, sessions_make_room(two_sessions()));
}

/// Returns a sole voter and a learner.
fn limited() -> Vec<Server> {
    let limited = |server: Server| {
        server
            .max_message_entries(BATCH)
            .max_message_weight(WEIGHT)
            .max_inflight_messages(FLIGHT)
            .max_pending_requests(WINDOW)
    };
    beside_a_learner().into_iter().map(|server| limited(server).snapshots(AFTER, KEEP)).collect()
}

/// The learner receives a batch of three commands, which is too heavy for one message, and then a fourth command.
fn limits(servers: Vec<Server>) -> System<Server, Outcomes> {
    let requests =
        [Request::ProposeAll { number: 1, commands: vec![1, 2, HEAVY] }, Request::Propose { number: 4, command: 4 }];
    let is_read = |indication: &_| matches!(indication, Indication::Refused { reason: Refusal::Full, .. });
    contested(keeping(servers, is_read), FIRST)
        .script(1, Script::at_any_time(requests))
        .firings(1)
        .always("message size stays within the limit")
        .messages(|messages| loads(messages).all(|load| load.len() == 1 || load.iter().sum::<u64>() <= WEIGHT))
        .always("entries per message stay within the limit")
        .messages(|messages| entries(messages).all(|entries| entries as u64 <= BATCH))
        .always("in-flight messages stay within the limit")
        .processes(|p| p.states().all(|(_, state)| on_the_way(state) <= FLIGHT))
        .always("pending proposals stay within the limit")
        .processes(|p| p.states().all(|(_, state)| state.proposals.len() <= WINDOW))
        .always("snapshots and log retention follow the settings")
        .processes(|p| p.states().all(|(_, state)| state.uncompacted < AFTER && is_due(state) && keeps_enough(state)))
        .sometimes("a message reaches the entry limit")
        .messages(|messages| entries(messages).any(|entries| entries as u64 == BATCH))
        .sometimes("an oversized command is sent in its own message")
        .messages(|messages| loads(messages).any(|load| load == [Journal::weight(&HEAVY)]))
        .sometimes("two commands reach the message size limit")
        .messages(|messages| loads(messages).any(|load| load.len() == 2 && load.iter().sum::<u64>() == WEIGHT))
        .sometimes("a command is refused at the proposal limit")
        .history(|outcomes: &Outcomes| !outcomes.told.is_empty())
        .sometimes("the log begins after a snapshot")
        .processes(|p| p.states().any(|(_, state)| state.durable.log.base().index > 0))
}

/// Returns a leader and a learner that allow one pending request.
fn one_waits() -> Vec<Server> {
    beside_a_learner().into_iter().map(|server| server.max_pending_requests(1)).collect()
}

/// The learner receives two reads.
fn limits_of_reads(servers: Vec<Server>) -> System<Server, Outcomes> {
    let is_read = |indication: &_| matches!(indication, Indication::Refused { reason: Refusal::Full, .. });
    contested(keeping(servers, is_read), FIRST)
        .script(1, Script::at_any_time([read(1), read(2)]))
        .firings(1)
        .always("at most one read is pending")
        .processes(|p| p.states().all(|(_, state)| state.reads.len() <= 1))
        .sometimes("the second read is refused")
        .history(|outcomes: &Outcomes| outcomes.told.keys().eq(&[2]))
}

/// Returns the weights of the entries or commands in each message.
fn loads<'a>(messages: Messages<'a, Server>) -> impl Iterator<Item = Vec<u64>> + use<'a> {
    messages.iter().filter_map(|envelope| match &envelope.message.body {
        Body::AppendEntries { entries, .. } => Some(entries.iter().map(|entry| weight(&entry.payload)).collect()),
        Body::Propose { operations, .. } => {
            Some(operations.iter().map(|operation| operation.command().map_or(1, Journal::weight)).collect())
        }
        _ => None,
    })
}

fn weight(payload: &Payload<u8>) -> u64 {
    match payload {
        Payload::Command(proposal) => proposal.operation.command().map_or(1, Journal::weight),
        Payload::Nothing | Payload::Configuration(_) => 1,
    }
}

/// Returns the number of entries in each message of a leader.
fn entries<'a>(messages: Messages<'a, Server>) -> impl Iterator<Item = usize> + use<'a> {
    messages.iter().filter_map(|envelope| match &envelope.message.body {
        Body::AppendEntries { entries, .. } => Some(entries.len()),
        _ => None,
    })
}

/// Returns the largest number of messages with entries that a leader has in flight to one follower.
fn on_the_way(state: &Known) -> usize {
    let Role::Leader { followers, .. } = &state.role else { return 0 };
    let in_flight = followers.values().map(|progress| match &progress.flow {
        Flow::Replicate { in_flight } => in_flight.len(),
        Flow::Probe { awaiting } | Flow::Snapshot { awaiting } => usize::from(*awaiting),
    });
    in_flight.max().unwrap_or(0)
}

/// Returns `true` unless the server's first snapshot covers less than [`AFTER`], counting its commands and the term's
/// no-op entry.
fn is_due(state: &Known) -> bool {
    let weight = |piece: &PieceOf<Journal>| match piece {
        Piece::Machine(command) => Journal::weight(command),
        Piece::Clients(_) => 0,
    };
    state.durable.snapshot.as_ref().is_none_or(|snapshot| 1 + snapshot.parts().map(weight).sum::<u64>() >= AFTER)
}

/// Returns `true` if a leader's log retains just enough entries behind its snapshot to reach [`KEEP`].
fn keeps_enough(state: &Known) -> bool {
    let (base, snapshot) = (state.durable.log.base().index, &state.durable.snapshot);
    let Some(snapshot) = snapshot.as_ref().filter(|_| state.is_leader() && base > 0) else { return true };
    let kept = state.durable.log.entries(base + 1..=snapshot.header.last.index);
    let kept: Vec<u64> = kept.map(|entry| weight(&entry.payload)).collect();
    kept.iter().sum::<u64>() >= KEEP && kept.iter().skip(1).sum::<u64>() < KEEP
}

/// Returns a single server that keeps at most two sessions.
fn two_sessions() -> Vec<Server> {
    servers(1).into_iter().map(|server| server.sessions(2)).collect()
}

/// Three clients open a session each, the last after the first has used its own, so the second session is evicted.
fn sessions_make_room(servers: Vec<Server>) -> System<Server, Outcomes> {
    let once = |number, session, serial| Request::ProposeOnce { number, session, serial, command: number as u8 };
    let open = |number| Request::Open { number };
    let requests = [
        open(1),
        open(2),
        once(3, 2, 2),
        open(4),
        once(5, 3, 1),
        once(6, 2, 2),
        once(7, 2, 1),
        once(8, 2, 3),
        once(9, 5, 0),
    ];
    let opened = |number, session| Indication::Opened { number, session };
    let applied = |number, index, output| Indication::Applied { number, index, output };
    let refused = |number, reason| Indication::Refused { number, reason };
    let outcomes = [
        opened(1, 2),
        opened(2, 3),
        applied(3, 4, 1),
        opened(4, 5),
        refused(5, Refusal::NoSession),
        applied(6, 4, 1),
        refused(7, Refusal::Superseded),
        applied(8, 9, 2),
        refused(9, Refusal::Superseded),
    ];
    contested(keeping(servers, |_| true), FIRST)
        .script(0, Script::at_any_time(requests))
        .always("open sessions stay within the limit")
        .processes(|p| p.states().all(|(_, state)| state.clients.iter().len() <= 2))
        .sometimes("each client gets the expected responses")
        .history(move |Outcomes { told, .. }| told.values().eq(&outcomes))
}
