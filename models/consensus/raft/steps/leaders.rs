//! A leader's flow control, heartbeats and commit index.

use super::{Content, Known, Step, bytes, followers, operation, progress};
use synod::consensus::raft::log::Conflict;
use synod::consensus::raft::{Body, Flow, Payload, Progress, Timer};
use synod::stateright::actor::Id;

/// The most bytes that a heartbeat retransmits, with the default limits.
const SMALL_BYTES: u64 = 1_024;

pub(super) fn check(step: &Step<'_>) {
    let Some(all) = followers(step.after) else { return };
    for (&follower, progress) in all.iter() {
        check_window(step, progress);
        step.sent_to(follower).into_iter().for_each(|body| check_message(step, body));
        if let Some(earlier) = super::progress(step.before, follower).filter(|_| step.was_leader) {
            check_response(step, follower, earlier, progress);
            check_heartbeat(step, follower, earlier);
        }
    }
    check_commit(step);
}

fn check_window(step: &Step<'_>, Progress { matched, next, flow }: &Progress) {
    let (log, settings) = (&step.after.durable.log, step.settings);
    assert!(matched < next && *next <= log.last().index + 1, "the next index must follow the match index");
    let is_blocked = match flow {
        Flow::Probe { awaiting } | Flow::Snapshot { awaiting } => *awaiting,
        Flow::Replicate { in_flight } => {
            let ends = Vec::from_iter([matched].into_iter().chain(in_flight).copied());
            assert!(ends.is_sorted_by(|a, b| a < b) && ends.last() == Some(&(next - 1)), "the window must be exact");
            assert!(in_flight.len() <= settings.inflight_messages, "the messages in flight must stay within the limit");
            // The first message in flight may begin before the match index, and entries may be compacted.
            let size = |after: u64, last: u64| log.entries(after + 1..=last).map(operation).map(bytes).sum::<u64>();
            let before_last = ends[ends.len().saturating_sub(2)];
            assert!(
                size(*matched, before_last) < settings.inflight_bytes,
                "the bytes in flight must stay within the limit"
            );
            in_flight.len() == settings.inflight_messages
                || in_flight.len() as u64 * settings.message_bytes >= settings.inflight_bytes
        }
    };
    assert!(is_blocked || *next > log.last().index, "a leader must send all that flow control allows");
}

fn check_message(step: &Step<'_>, body: &Content) {
    let Body::AppendEntries { previous, entries, commit } = body else { return };
    assert!((step.before.commit..=step.after.commit).contains(commit), "a message must carry the commit index");
    let (count, settings) = (entries.len() as u64, step.settings);
    assert!(count <= settings.entries && settings.fit(entries.iter().map(operation)), "a message must fit its limits");
    if let Some(next) = step.before.durable.log.get(previous.index + count + 1).filter(|_| count > 0) {
        let has_room = count < settings.entries && settings.fit(entries.iter().chain([next]).map(operation));
        assert!(!has_room, "a message must be filled");
    }
}

fn check_response(step: &Step<'_>, follower: Id, before: &Progress, after: &Progress) {
    let is_pipelined = |progress: &Progress| matches!(progress.flow, Flow::Replicate { .. });
    let needs_snapshot = matches!(after.flow, Flow::Snapshot { .. });
    match step.received.filter(|(from, _)| *from == follower).map(|(_, body)| body) {
        Some(&Body::Appended { matched }) => {
            assert_eq!(after.matched, before.matched.max(matched), "an acknowledgment must be recorded");
            let ends_probe = matches!(before.flow, Flow::Probe { .. }) && matched + 1 >= before.next;
            let is_current = matched > before.matched || ends_probe || is_pipelined(before);
            assert!(needs_snapshot || is_pipelined(after) == is_current, "only a current one must start pipelining");
            if let Some(Body::AppendEntries { previous, .. }) = step.sent_to(follower).into_iter().find(has_entries) {
                let unsent = if is_pipelined(before) { before.next - 1 } else { 0 };
                assert_eq!(previous.index, after.matched.max(unsent), "a leader must continue without a gap or repeat");
            }
        }
        Some(&Body::Rejected { previous, conflict }) => {
            let was_sent = match before.flow {
                Flow::Probe { .. } => previous + 1 == before.next,
                Flow::Replicate { .. } => previous < before.next,
                Flow::Snapshot { .. } => false,
            };
            if !was_sent || previous <= before.matched {
                return assert!(before == after && step.sent.is_empty(), "a stale rejection must be ignored");
            }
            let agreeing = last_agreeing(step.before, previous, conflict).max(before.matched);
            assert!(!is_pipelined(after) && after.next == agreeing + 1, "a rejection must skip the conflicting term");
            assert!(!step.sent.is_empty(), "a rejection must be followed by a retry");
        }
        _ => assert_eq!(after.matched, before.matched, "only an acknowledgment must advance the match index"),
    }
}

fn has_entries(body: &&Content) -> bool {
    matches!(body, Body::AppendEntries { entries, .. } if !entries.is_empty())
}

/// Returns the last index before `rejected` at which the follower's log can still match.
fn last_agreeing(leader: &Known, rejected: u64, conflict: Conflict) -> u64 {
    let log = &leader.durable.log;
    let may_agree = |index: &u64| match conflict {
        Conflict::Missing { last } => *index <= last,
        Conflict::Other { term, first } => {
            log.term_at(*index) == Some(term) || (*index < first && log.term_at(*index) < Some(term))
        }
    };
    (log.base().index..rejected).rfind(may_agree).unwrap_or(log.base().index.min(rejected - 1))
}

fn check_heartbeat(step: &Step<'_>, follower: Id, before: &Progress) {
    let (log, sent) = (&step.before.durable.log, step.sent_to(follower));
    if !step.handles(Timer::Heartbeat) {
        return;
    }
    let is_heartbeat = |body: &&Content| matches!(body, Body::AppendEntries { .. } | Body::InstallSnapshot(_));
    let first = sent.iter().copied().find(is_heartbeat).expect("every follower must get a heartbeat");
    let acknowledged = if let Flow::Replicate { .. } = before.flow { before.matched } else { before.next - 1 };
    if acknowledged >= log.base().index {
        let missing: u64 = log.entries(acknowledged + 1..=u64::MAX).map(operation).map(bytes).sum();
        let retransmits = missing > 0 && missing <= SMALL_BYTES && !step.settings.is_narrow();
        let expected = (if retransmits { acknowledged } else { before.next - 1 }, retransmits);
        assert!(
            !retransmits || sent.iter().copied().filter(is_heartbeat).all(|it| has_entries(&it)),
            "entries must suffice as a heartbeat"
        );
        let Body::AppendEntries { previous, .. } = first else {
            panic!("a snapshot must replace only missing entries")
        };
        assert_eq!(
            (previous.index, has_entries(&first)),
            expected,
            "a heartbeat must retransmit little, or else probe"
        );
    }
}

fn check_commit(step: &Step<'_>) {
    let Step { id, before, after, .. } = *step;
    let (log, configuration) = (&after.durable.log, after.configurations.current());
    let has = |server: Id, index: u64| server == id || progress(after, server).is_some_and(|it| it.matched >= index);
    let is_stored =
        |index: u64| configuration.is_quorum(configuration.voters().iter().filter(|it| has(*it, index)).collect());
    let mut own = (after.commit + 1..=log.last().index).filter(|index| log.term_at(*index) == Some(after.term()));
    assert!(!own.next().is_some_and(is_stored), "an entry that a quorum has must be committed at once");
    let is_own = before.commit == after.commit || log.term_at(after.commit) == Some(after.term());
    assert!(is_own, "a leader must not commit an entry of an earlier term by counting");

    let is_plain = before.configurations == after.configurations && before.durable.snapshot == after.durable.snapshot;
    let (Some((from, Body::Appended { .. })), true) = (step.received, is_plain && step.was_leader) else { return };
    for follower in followers(after).into_iter().flat_map(|all| all.ids()) {
        let (Some(old), Some(new)) = (progress(before, follower), progress(after, follower)) else { continue };
        let proposes = |after: u64, last: u64| {
            log.entries(after + 1..=last)
                .any(|it| matches!(&it.payload, Payload::Command(it) if it.process == follower))
        };
        let is_waiting = (new.matched >= after.commit && proposes(before.commit, after.commit))
            || (follower == from && proposes(old.matched, new.matched.min(before.commit)));
        let is_notice = |body: &&Content| matches!(body, Body::AppendEntries { .. }) && !has_entries(body);
        let is_notified = step.sent_to(follower).iter().any(is_notice);
        assert!(
            is_notified == is_waiting || after.transfers.contains_key(&follower),
            "only proposers must learn of a commit at once"
        );
    }
}
