//! The forwarding of proposals, their admission to the log, and client sessions.

use super::{Content, Known, SESSIONS, Step, WINDOW, bytes};
use std::collections::BTreeMap;
use synod::consensus::raft::{Body, Clients, Indication, Operation, Payload, Refusal, Role, Sessions, Timer};
use synod::stateright::actor::Id;
use synod_testkit::view::Field;

/// The number of heartbeat intervals in the shortest election timeout.
const INTERVALS: u64 = 5;

pub(super) fn check(step: &Step<'_>) {
    let Step { local, before, after, .. } = *step;
    assert!(after.proposals.len().max(after.reads.len()) <= WINDOW, "pending requests must stay within the limit");
    let is_needed = !after.proposals.is_empty() && !after.is_leader();
    if after.leader.is_some() || !is_needed {
        assert_eq!(local.is_timer_pending(&Timer::Propose), is_needed, "exactly forwarded proposals must have a timer");
    }
    check_forwarding(step);
    check_admission(step);
    if before.commit < after.commit && !matches!(step.received, Some((_, Body::InstallSnapshot(_)))) {
        check_sessions(step);
    }
    if before.clients != after.clients {
        let restored = Clients::from_iter(after.clients.iter().map(|(session, client)| (session, client.clone())));
        assert!(restored == after.clients, "sessions must be restorable");
    }
}

fn check_forwarding(step: &Step<'_>) {
    let Step { before, after, settings, .. } = *step;
    let (first, end) = (after.proposals.first(), after.proposals.first() + after.proposals.len() as u64);
    let mut forwarded = Vec::new();
    for (to, body) in &step.sent {
        let Body::Propose { first: turn, operations } = body else { continue };
        let serials = turn.serial..turn.serial + operations.len() as u64;
        assert!(Some(*to) == after.leader && !serials.is_empty(), "proposals must go to the leader");
        assert!(settings.fit(operations.iter().map(Some)), "forwarded proposals must fit the limits of a message");
        let next = after.proposals.from(serials.end).next().filter(|_| serials.end >= first);
        let has_room = next.is_some_and(|(_, next)| settings.fit(operations.iter().chain([next]).map(Some)));
        assert!(!has_room, "a message of proposals must be filled");
        forwarded.extend(serials);
    }
    let has_timer = step.local.timer_set(&Timer::Propose).is_some();
    assert!(!has_timer || !forwarded.is_empty() || step.handles(Timer::Propose), "a retry must not be postponed");
    if after.is_leader() || after.leader.is_none() {
        return;
    }
    let pending_before = before.proposals.first()..before.proposals.first() + before.proposals.len() as u64;
    let is_new_leader = (before.term(), before.leader) != (after.term(), after.leader);
    if step.handles(Timer::Propose) {
        assert_eq!(
            forwarded.first(),
            is_retry_due(step).then_some(&first),
            "a retry must begin with the oldest, in time"
        );
    } else if settings.forwarded < WINDOW as u64 {
        let limit = first + settings.forwarded;
        assert!(forwarded.first().is_none_or(|serial| *serial < limit), "proposals in flight must be limited");
        let is_full = forwarding(after).0.is_none_or(|held| held >= limit);
        assert!(is_full || forwarded.is_empty() && first == pending_before.start, "the window must be refilled");
    } else if !settings.is_narrow() {
        let expected = if is_new_leader { pending_before } else { pending_before.end..end };
        assert!(forwarded.into_iter().eq(expected), "each leader must get each proposal once, without delay");
    } else if step.local.request().is_some() || is_new_leader || first > pending_before.start {
        check_load(step);
    }
}

/// Small proposals are retransmitted in every interval, and large ones after a growing number of election timeouts.
fn is_retry_due(step: &Step<'_>) -> bool {
    let (held, _, waited, doublings) = forwarding(step.before);
    let sent = step.before.proposals.from(0).filter(|(serial, _)| held.is_none_or(|held| *serial < held));
    let queued = sent.map(|(_, operation)| bytes(Some(operation))).sum::<u64>() / step.settings.message_bytes;
    let is_due = !step.settings.is_narrow() || waited + 1 >= INTERVALS * ((1 << doublings) + queued);
    if step.settings.is_narrow() {
        let (_, _, now_waited, now_doublings) = forwarding(step.after);
        let expected = if is_due { (0, 3.min(doublings + 1)) } else { (waited + 1, doublings) };
        assert_eq!((now_waited, now_doublings), expected, "the time between retries must double");
    }
    is_due
}

fn check_load(step: &Step<'_>) {
    let ((held, load, waited, _), proposals) = (forwarding(step.after), &step.after.proposals);
    let sent = proposals.from(0).filter(|(serial, _)| held.is_none_or(|held| *serial < held));
    let unapplied: u64 = sent.map(|(_, operation)| bytes(Some(operation))).sum();
    // A retry sends one message, and holds back the rest until a proposal is applied.
    let was_held = step.local.request().is_some() && forwarding(step.before).0.is_some();
    assert!(
        held.is_none() || was_held || load >= step.settings.inflight_bytes,
        "only a full window must hold proposals back"
    );
    assert!(load < step.settings.inflight_bytes + step.settings.message_bytes, "proposals in flight must be limited");
    assert!((unapplied..unapplied + step.settings.message_bytes).contains(&load), "the load must be that in flight");
    assert!(waited == 0 || step.local.request().is_some(), "progress must restart the wait for a retry");
}

/// Returns the first proposal that is held back, the bytes in flight, and the state of the backoff.
fn forwarding(state: &Known) -> (Option<u64>, u64, u64, u64) {
    Field::read(&state.proposals, |proposals| {
        let Some(it) = proposals.items().into_iter().find(|field| field.key() == "forwarding") else {
            return (None, 0, 0, 0);
        };
        let [held, load, waited, doublings] =
            ["held", "load.bytes", "waited", "doublings"].map(|path| it.get(path).number().map(|number| number as u64));
        (held, load.unwrap_or(0), waited.unwrap_or(0), doublings.unwrap_or(0))
    })
}

fn check_admission(step: &Step<'_>) {
    let Step { id, before, after, .. } = *step;
    let Role::Leader { sessions, .. } = &after.role else { return };
    let mut logged = after.applied.clone();
    for entry in after.durable.log.entries(after.commit + 1..=u64::MAX) {
        if let Payload::Command(proposal) = &entry.payload {
            assert!(logged.admit(proposal.process, proposal.turn), "the proposals of a server must be logged in order");
        }
    }
    assert_eq!(*sessions, logged, "a leader must know the last proposal of each server in its log");
    if before.handover.is_some() && after.handover.is_some() {
        let is_command = |payload: &Payload<u8>| matches!(payload, Payload::Command(_));
        let mut new = after.durable.log.entries(before.durable.log.last().index + 1..=u64::MAX);
        assert!(!new.any(|entry| is_command(&entry.payload)), "a leader must append no proposal during a transfer");
    } else if after.handover.is_none() {
        let own = after.proposals.from(0).last().map(|(serial, _)| serial);
        assert!(own.is_none() || own == logged.last(id).map(|turn| turn.serial), "a leader must log its own proposals");
        if let Some((from, body)) = step.received {
            assert!(!is_next(&logged, from, body), "a leader must log the proposals that are next");
        }
    }
}

fn is_next(logged: &Sessions, from: Id, body: &Content) -> bool {
    let Body::Propose { first, operations } = body else { return false };
    let last = logged.last(from).filter(|last| last.incarnation >= first.incarnation);
    let next = last.map_or(1, |last| if last.incarnation == first.incarnation { last.serial + 1 } else { 0 });
    (first.serial..first.serial + operations.len() as u64).contains(&next)
}

/// Compares the sessions and their refusals with a plain map, from which the least recently used session is evicted.
fn check_sessions(step: &Step<'_>) {
    let plain = |state: &Known| BTreeMap::from_iter(state.clients.iter().map(|(id, it)| (id, (it.index, it.serial))));
    let (mut sessions, mut refusals) = (plain(step.before), Vec::new());
    for index in step.before.commit + 1..=step.after.commit {
        let Some(Payload::Command(proposal)) = step.applied_entry(index).map(|entry| &entry.payload) else { continue };
        let is_own = proposal.process == step.id && proposal.turn.incarnation == step.after.durable.incarnation;
        match proposal.operation {
            Operation::Open { .. } => {
                let oldest = sessions.values().min().copied().filter(|_| sessions.len() as u64 == SESSIONS);
                sessions.retain(|_, used| Some(*used) != oldest);
                sessions.insert(index, (index, 0));
            }
            Operation::ApplyOnce { session, serial, .. } => match sessions.get_mut(&session) {
                Some(used) if serial > used.1 => *used = (index, serial),
                Some(used) => refusals.extend((is_own && serial < used.1).then_some(Refusal::Superseded)),
                None => refusals.extend(is_own.then_some(Refusal::NoSession)),
            },
            Operation::Apply(_) => {}
        }
    }
    assert_eq!(plain(step.after), sessions, "a new session must evict the least recently used one");
    let reported = step.local.indications().filter_map(|response| match response {
        Indication::Refused { reason: reason @ (Refusal::Superseded | Refusal::NoSession), .. } => Some(*reason),
        _ => None,
    });
    assert!(reported.eq(refusals), "exactly the commands without a session, or with an old number, must be refused");
}
