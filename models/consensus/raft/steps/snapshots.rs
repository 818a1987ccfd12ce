//! Compaction, and the transfer of snapshots.

use super::super::responses::check_arrival;
use super::{Content, Journal, Known, Step, progress};
use synod::consensus::raft::snapshot::{Piece, Transfer};
use synod::consensus::raft::{Body, Flow, Indication, Operation, PieceOf, Refusal, StateMachine, Timer};
use synod::consensus::replicated_log::Waiting;
use synod::consensus::replicated_log::client_sessions::Client;
use synod::consensus::replicated_log::limits::is_probe;
use synod::stateright::actor::Id;
use synod_testkit::view::Field;

pub(super) fn check(step: &Step<'_>) {
    let Step { before, after, .. } = *step;
    check_arrival(&before.arrival, &after.arrival, before.term() < after.term());
    match step.received {
        Some((from, Body::InstallSnapshot(part))) => {
            check_part(step, from, part.header.last.index, part.number);
            check_foreign_part(step, part.header.last.index, part.number);
            check_covered_proposals(step);
        }
        // A leader that leaves a joint configuration may commit twice in one step.
        _ if before.is_leader() && before.configurations.current() != after.configurations.current() => {}
        _ => check_compaction(step),
    }
    for (follower, transfer) in &after.transfers {
        let is_needed = progress(after, *follower).is_some_and(|it| it.matched < transfer.snapshot.header.last.index);
        assert!(is_needed, "a transfer must end when its follower has the snapshot, or has left");
        check_transfer(step, *follower);
    }
}

fn covered(state: &Known) -> u64 {
    state.durable.snapshot.as_ref().map_or(0, |snapshot| snapshot.header.last.index)
}

fn check_compaction(step: &Step<'_>) {
    let Step { before, after, settings, .. } = *step;
    let (applied, size) = (before.uncompacted + after.commit - before.commit, StateMachine::size(&after.machine));
    let is_taken = covered(before) != covered(after);
    if before.commit == after.commit {
        return assert!(!is_taken && after.uncompacted == applied, "only an applied entry must count for compaction");
    }
    assert!(
        is_taken || after.uncompacted < size.max(settings.after).max(settings.ahead),
        "a due snapshot must be taken"
    );
    let kept = after.commit.saturating_sub(settings.keep).min(covered(after));
    let base = before.durable.log.base().index.max(if is_taken { kept } else { 0 });
    assert_eq!(after.durable.log.base().index, base, "a snapshot must leave the configured number of entries");
    if let Some(snapshot) = after.durable.snapshot.as_ref().filter(|_| is_taken) {
        let sessions = |piece: &_| if let Piece::Clients(some) = piece { Some(some.len()) } else { None };
        let counts = Vec::from_iter(snapshot.parts().filter_map(sessions));
        assert!(matches!(counts[..], [] | [0..=2] | [2, 1]), "a part must have as many sessions as fit");
        let is_written = covered(before) == 0 || after.commit - covered(after) >= settings.ahead;
        let is_overdue = applied >= 2 * size.max(settings.after + settings.ahead);
        assert!(is_written || is_overdue, "a background snapshot must not take effect before it is written");
    }
    if settings.ahead > 0 {
        return assert!([0, applied].contains(&after.uncompacted), "all entries since the last snapshot must count");
    }
    assert_eq!(after.uncompacted, after.commit - covered(after), "all entries since the last snapshot must count");
    let is_due = applied >= settings.after.max(size / 2);
    let is_awaited = |follower: Id| progress(after, follower).is_some_and(|it| it.matched < after.commit);
    let may_postpone = applied < size && after.arrival != Default::default() && before.is_leader();
    assert!(is_taken == is_due || (is_due && may_postpone), "only a follower that catches up must postpone a snapshot");
    let is_receiving = |(follower, transfer): (&Id, &Transfer<PieceOf<Journal>>)| {
        transfer.number > 0
            && transfer.snapshot.header.last.index >= before.durable.log.base().index
            && is_awaited(*follower)
    };
    let must_postpone =
        applied < size && before.transfers.iter().any(|it| is_receiving(it) && after.transfers.contains_key(it.0));
    assert!(!(is_taken && must_postpone), "a leader must keep the entries that follow a snapshot in transfer");
}

fn check_part(step: &Step<'_>, from: Id, last: u64, number: u64) {
    let Step { before, after, .. } = *step;
    let response = step.sent.last().filter(|(to, _)| *to == from).map(|(_, body)| *body);
    match response.expect("a part must get a response") {
        Body::Appended { matched } => {
            assert!(*matched == after.commit && *matched == last.max(before.commit), "a snapshot must be installed");
            assert!(after.arrival == Default::default() || last > before.commit, "obsolete parts must be discarded");
        }
        &Body::Needs { last: named, number: next } => {
            assert!(named == last && last > after.commit, "a follower must ask only for a snapshot that it lacks");
            assert!(next != number || number == 0, "a follower must not ask for the part that it has received");
        }
        other => panic!("{other:?} must not be the response to a part"),
    }
    if before.commit < after.commit {
        let has_last = before.durable.log.position_at(last) == after.durable.log.position_at(last);
        let end = if has_last { before.durable.log.last().index } else { last };
        assert_eq!(after.durable.log.last().index, end, "the entries after a snapshot must stay if they continue it");
        assert_eq!((after.uncompacted, after.durable.log.base().index), (0, last), "a snapshot must replace the log");
    }
}

/// The parts of two journals are mostly equal, so a mixture of them would go unnoticed.
fn check_foreign_part(step: &Step<'_>, last: u64, number: u64) {
    let Step { before, after, .. } = *step;
    let begun = Field::read(&before.arrival, |arrival| {
        let snapshot = arrival.get("snapshot");
        let position = (!snapshot.is_empty()).then(|| snapshot.get("header.last").text())?;
        Some(position.split_once('.').and_then(|(_, index)| index.parse::<u64>().ok()).expect("it is `term.index`"))
    });
    let Some(begun) = begun.filter(|_| before.term() == after.term() && last > before.commit) else { return };
    let is_foreign = last < begun || (last > begun && number > 0);
    if is_foreign || (last, number) == (begun, 0) {
        assert!(before.arrival == after.arrival, "only a new part of the same snapshot must be added");
    }
    let asks_for_more = step.sent.iter().any(|(_, body)| matches!(body, Body::Needs { number: 1.., .. }));
    assert!(!(is_foreign && asks_for_more), "a part of another snapshot must restart that transfer");
}

fn check_covered_proposals(step: &Step<'_>) {
    let mut proposals = step.before.proposals.clone();
    while let Some(Waiting { number, command }) = proposals.take_up_to(step.after.proposals.first() - 1) {
        let refusal = |reason| Indication::Refused { number, reason };
        let expected = match command {
            Operation::ApplyOnce { session, serial, .. } => {
                match step.after.clients.iter().find(|(id, _)| *id == session).map(|(_, client)| client) {
                    Some(&Client { serial: last, index, output: Some(output) }) if last == serial => {
                        Indication::Applied { number, index, output }
                    }
                    Some(client) if client.serial >= serial => refusal(Refusal::Superseded),
                    _ => refusal(Refusal::NoSession),
                }
            }
            _ => Indication::Covered { number },
        };
        assert!(step.local.indications().any(|it| *it == expected), "a covered proposal must get its true outcome");
    }
}

fn check_transfer(step: &Step<'_>, follower: Id) {
    let (transfer, sent) = (&step.after.transfers[&follower], step.sent_to(follower));
    let (last, count) = (transfer.snapshot.header.last.index, transfer.snapshot.parts().len() as u64);
    let part = |body: &&Content| if let Body::InstallSnapshot(part) = body { Some(part.number) } else { None };
    let parts = Vec::from_iter(sent.iter().filter_map(part));
    let window = transfer.number..count.min(2 * transfer.number).max(transfer.number + 1);
    let earlier = step.before.transfers.get(&follower).filter(|it| it.snapshot.header.last.index == last);
    let is_sending = progress(step.before, follower).is_some_and(|it| matches!(it.flow, Flow::Snapshot { .. }));
    let (Some(earlier), true) = (earlier, is_sending) else { return };
    assert!(parts.iter().all(|part| window.contains(part)), "a leader must send only the parts of its window");
    assert!(parts.is_sorted_by(|a, b| a + 1 == *b), "a leader must send parts in order");
    match step.received.filter(|(from, _)| *from == follower).map(|(_, body)| body) {
        Some(&Body::Needs { last: named, number }) if named == last && number != earlier.number => {
            assert_eq!(transfer.number, number, "a transfer must continue where the follower is");
            let has_restarted = number < earlier.number && number <= 1;
            assert!(!has_restarted || parts.first() == Some(&number), "a follower that starts over must get the part");
            let is_full = parts.last().is_none_or(|last| *last == window.end - 1);
            assert!(is_full || step.settings.is_narrow(), "an acknowledgment must refill the window");
            assert!(!step.settings.is_narrow() || parts.len() <= 2, "the parts in flight must stay within the limit");
        }
        Some(Body::Needs { .. }) => assert!(parts.is_empty() && earlier == transfer, "a stale request must be ignored"),
        _ if step.handles(Timer::Heartbeat) => {
            let probes = sent.iter().any(|body| matches!(body, Body::Confirm { round } if is_probe(*round)));
            assert!(probes == parts.is_empty() && parts.len() <= 1, "a heartbeat must repeat one part, or probe");
            assert!(probes || !step.settings.is_narrow(), "a large part must not be repeated without a probe");
            let is_outdated = last < step.before.durable.log.base().index;
            assert!(
                !probes || (earlier != transfer) == is_outdated,
                "exactly an outdated transfer must count its stall"
            );
        }
        Some(&Body::Confirmed { round }) if is_probe(round) => {
            assert_eq!(parts.is_empty(), earlier == transfer, "a probe must have its part repeated only once");
        }
        Some(Body::Appended { .. }) => assert!(parts.len() <= 1, "a late acknowledgment must repeat at most one part"),
        _ => assert!(parts.is_empty(), "only a response or a heartbeat must make a leader send parts"),
    }
}
