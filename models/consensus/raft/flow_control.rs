//! Flow control at the byte limits: one command fills a message, and no entry is small enough to be repeated on a
//! heartbeat. Every loss must therefore be repaired by a probe or by a follower's backoff.

use super::asked::answered_eventually;
use super::catching_up::beside_a_learner;
use super::live::{everyone_applies, in_step, in_turn};
use super::*;
use synod::consensus::raft::Flow;
use synod::system::Faults;
use synod_testkit::view::Field;

/// Less than two entries, and less than one part of a snapshot.
const BATCH_BYTES: u64 = 40;

systems! {
    /// synchronous; heartbeats repeat no entry, and three messages are lost (candidates: 0)
    entry_retransmission_by_probe: verified(637, entries_are_probed());
    /// synchronous; a window of snapshot parts is in flight, and two messages are lost (candidates: 0)
    snapshot_retransmission_by_probe: verified(1_644, parts_are_probed());
    /// synchronous; a learner forwards one command at a time, and a message is lost (candidates: 0)
    forwarding_window_of_one: verified(410, proposals_are_held_back());
    /// synchronous; a forwarded command is heavier than a message may be, and a message is lost (candidates: 0)
    command_exceeds_batch_weight: verified(883, oversized(|server| server.max_message_weight(2)));
    /// synchronous; every entry is larger than a message may be, and a message is lost (candidates: 0)
    commands_exceed_batch_bytes: verified(
        1_006, oversized(|server| server.max_message_bytes(16).max_inflight_bytes(16)),
    );
    /// two messages with entries are in flight, on a network that reorders and duplicates them (candidates: 0)
    pipelining: verified(340, pipelining());
    /// synchronous; no forwarded command arrives, and the learner's backoff reaches its limit (candidates: 0)
    forwarding_backoff_limit: verified(441, backoff_limit());
}

/// Returns a sole voter and a learner.
fn limited(flight_bytes: u64) -> Vec<Server> {
    let limit = |server: Server| {
        server.max_inflight_messages(8).max_message_bytes(BATCH_BYTES).max_inflight_bytes(flight_bytes)
    };
    beside_a_learner().into_iter().map(limit).collect()
}

fn at_once(commands: &[u8]) -> Script<Request<u8>, Indication<usize>> {
    Script::at_any_time([Request::ProposeAll { number: 1, commands: commands.to_vec() }])
}

/// The leader receives two commands. Three messages may be lost, and the others are reordered.
fn entries_are_probed() -> System<Server, Answers> {
    let system = answered(in_turn(limited(1))).script(0, at_once(&[1, 2])).omission(Faults::at_most(3).among([1]));
    everyone_applies(in_step(system))
        .always("a message has at most one entry")
        .messages(|messages| {
            let is_long = |body: &_| matches!(body, Body::AppendEntries { entries, .. } if entries.len() > 1);
            !messages.iter().any(|envelope| is_long(&envelope.message.body))
        })
        .always("at most one message is in flight")
        .processes(|p| {
            let flow = p.states().find_map(|(_, state)| match &state.role {
                Role::Leader { followers, .. } => followers.values().next().map(|progress| &progress.flow),
                _ => None,
            });
            !matches!(flow, Some(Flow::Replicate { in_flight }) if in_flight.len() > 1)
        })
        .sometimes("a probe detects a lost message")
        .messages(|messages| messages.iter().any(|envelope| matches!(envelope.message.body, Body::Rejected { .. })))
}

/// The snapshot has four parts, of which the last two are in flight together. Two messages may be lost.
fn parts_are_probed() -> System<Server, Answers> {
    let mut servers = in_turn(limited(100));
    servers[0] = servers[0].clone().snapshots(5, 0);
    let system = answered(servers).script(0, at_once(&[1, 2, 3, 4])).omission(Faults::at_most(2).among([1]));
    everyone_applies(in_step(system.network(Network::fifo())))
        .sometimes("two snapshot parts are in flight")
        .messages(|messages| {
            let is_sent = |number| {
                let mut bodies = messages.iter().map(|envelope| &envelope.message.body);
                bodies.any(|body| matches!(body, Body::InstallSnapshot(part) if part.number == number))
            };
            is_sent(2) && is_sent(3)
        })
        .sometimes("a probe is answered")
        .messages(|messages| messages.iter().any(|envelope| matches!(envelope.message.body, Body::Confirmed { .. })))
}

/// The learner receives two commands, and may forward one at a time. One message may be lost.
fn proposals_are_held_back() -> System<Server, Answers> {
    let system = answered(in_turn(limited(1))).script(1, at_once(&[1, 2])).omission(Faults::at_most(1).among([1]));
    answered_eventually(in_step(system))
        .always("the second command waits for the first")
        .everything(|view| {
            let is_second = |body: &_| matches!(body, Body::Propose { first, .. } if first.serial == 2);
            let has_first = view.processes.states().all(|(_, state)| !state.machine.0.is_empty());
            has_first || !view.messages.iter().any(|envelope| is_second(&envelope.message.body))
        })
        .sometimes("the learner has both commands")
        .processes(|p| p.states().all(|(_, state)| state.machine.0.len() == 2))
}

fn backoff_limit() -> System<Server, Answers> {
    /// The learner's election timeout has four heartbeat intervals, and the backoff doubles it three times.
    const INTERVALS: usize = 4 << 3;

    let waited = |state: &Known| {
        Field::read(&state.proposals, |proposals| {
            // An idle follower omits the field.
            let forwarding = proposals.items().into_iter().find(|field| field.key() == "forwarding");
            forwarding.and_then(|forwarding| forwarding.get("waited").number()).unwrap_or(0)
        })
    };
    in_step(answered(in_turn(limited(1))).network(Network::fifo()).script(1, at_once(&[1])))
        .filter_messages("no command is forwarded", |_, _, message| !matches!(message.body, Body::Propose { .. }))
        .always("a command is retransmitted within eight election timeouts")
        .each_process(move |_, process| process.state().is_none_or(|state| waited(state) < INTERVALS))
        .sometimes("a retransmission waits for eight election timeouts")
        .processes(move |p| p.get(1.into()).state().is_some_and(|state| waited(state) == INTERVALS - 1))
}

/// The learner forwards a heavy command and a light one, and the leader sends them back as entries.
fn oversized(limit: fn(Server) -> Server) -> System<Server, Answers> {
    let propose = |command: u8| Request::Propose { number: command.into(), command };
    let system = answered(in_turn(beside_a_learner().into_iter().map(limit).collect()))
        .script(1, Script::at_any_time([propose(HEAVY), propose(1)]))
        .omission(Faults::at_most(1).among([1]));
    everyone_applies(answered_eventually(in_step(system)))
        .sometimes("the learner has the oversized command")
        .processes(|p| p.states().all(|(_, state)| state.machine.0.contains(&HEAVY)))
}

fn pipelining() -> System<Server, Answers> {
    let servers = servers(2).into_iter().map(|server| server.max_message_entries(1).max_inflight_messages(2)).collect();
    let system = contested(answered(servers).script(0, at_once(&[1, 2, 3])).firings(1), FIRST);
    properties::answers(system)
        .sometimes("an entry overtakes another")
        .messages(|messages| messages.iter().any(|envelope| matches!(envelope.message.body, Body::Rejected { .. })))
}
