//! ReadIndex: rounds of confirmations, and the requests of followers.

use super::{Content, Step, progress};
use synod::consensus::raft::{Body, Role, Timer, Turn};
use synod::consensus::replicated_log::limits::is_probe;

pub(super) fn check(step: &Step<'_>) {
    let Step { local, before, after, .. } = *step;
    assert!(after.reads.clone().take(after.commit).is_none(), "a read must be served when its index is applied");
    let is_pending = local.is_timer_pending(&Timer::Read);
    assert!(!is_pending || !(after.reads.is_empty() || after.is_leader()), "only the reads of a follower need a timer");
    if let Some(leader) = after.leader.filter(|_| !after.is_leader()) {
        let is_due = step.handles(Timer::Read)
            || after.reads.len() > before.reads.len()
            || (before.term(), before.leader) != (after.term(), after.leader);
        let request = |serial| Body::Read { turn: Turn { incarnation: after.durable.incarnation, serial } };
        let expected = after.reads.unconfirmed().map(request);
        assert!(expected.is_none() || is_pending, "a read must be retransmitted");
        let asked = step.receivers(&|body| matches!(body, Body::Read { .. }));
        assert_eq!(
            asked,
            Vec::from_iter(expected.as_ref().filter(|_| is_due).map(|_| leader)),
            "reads must be forwarded"
        );
        assert!(
            asked.is_empty() || step.sent.iter().any(|(_, body)| Some(*body) == expected.as_ref()),
            "one request must cover all reads"
        );
    }
    match step.received {
        Some((from, &Body::Confirm { round })) => {
            assert_eq!(step.sent.last(), Some(&(from, &Body::Confirmed { round })), "a round must be confirmed");
        }
        Some((_, Body::MayRead { turn, .. })) if turn.incarnation == after.durable.incarnation => {
            assert!(after.reads.unconfirmed() != Some(turn.serial), "a read index must be recorded");
        }
        _ => {}
    }
    check_rounds(step);
}

fn check_rounds(step: &Step<'_>) {
    let Step { id, before, after, .. } = *step;
    let Role::Leader { rounds, .. } = &after.role else { return };
    let earlier = if let Role::Leader { rounds, .. } = &before.role { rounds.current() } else { None };
    let has_committed = after.durable.log.term_at(after.commit) == Some(after.term());
    assert!(!(rounds.is_due() && has_committed), "a round must begin as soon as it can");
    let is_served = rounds.is_due() || rounds.current().is_some();
    assert!(after.reads.unconfirmed().is_none() || is_served, "a leader's own reads must be in a round");

    let (current, confirmed) = (rounds.current(), rounds.confirmed());
    let is_due = current.is_some() && (current != earlier || step.handles(Timer::Heartbeat));
    let asked = step.receivers(&|body| matches!(body, Body::Confirm { round } if !is_probe(*round)));
    if before.configurations == after.configurations {
        let silent = after.configurations.current().voters().difference(confirmed);
        assert_eq!(asked, Vec::from_iter(silent.iter().filter(|_| is_due)), "only silent voters must be asked again");
    }
    assert!(current.is_none() || confirmed.contains(id), "a leader must confirm its own round");
    let is_open = !after.configurations.current().is_quorum(confirmed);
    assert!(current.is_none() || is_open || !step.handles(Timer::Heartbeat), "a confirmed round must end");
    if let (Role::Leader { rounds: ended, .. }, true) = (&before.role, earlier.is_some() && current != earlier) {
        for (reader, turn) in ended.clone().serve(after.commit) {
            let is_served = match reader == id {
                true => after.reads.len() < before.reads.len() || before.reads.unconfirmed() != Some(turn.serial),
                false => step.sent_to(reader).contains(&&Body::MayRead { turn, index: after.commit }),
            };
            assert!(is_served, "the end of a round must reach its readers at once");
        }
    }
    match step.received {
        Some((from, &Body::Confirmed { round })) if current == Some(round) => {
            assert!(confirmed.contains(from) && is_open, "a round must end with a quorum of confirmations");
        }
        Some((from, &Body::Read { turn })) => {
            let mut again = rounds.clone();
            let response = again.enrol(from, turn).map(|(turn, index)| Body::MayRead { turn, index });
            assert!(again == *rounds, "a read must be in a round, or have been served");
            let sent = step.sent_to(from).into_iter().find(is_grant);
            assert_eq!(sent, response.as_ref(), "a read that has been served must get its index again");
            let is_stale = matches!(sent, Some(Body::MayRead { turn: served, .. }) if *served < turn);
            assert!(!is_stale, "a read index must cover the read that asks for it");
        }
        _ => {}
    }
    for reader in step.receivers(&|body| is_grant(&body)) {
        let is_known = progress(after, reader).is_some_and(|it| it.matched >= after.durable.log.base().index);
        let has_commit = step.sent_to(reader).iter().any(|body| matches!(body, Body::AppendEntries { .. }));
        assert_eq!(has_commit, is_known, "a reader must learn the commit index with its read index");
    }
}

fn is_grant(body: &&Content) -> bool {
    matches!(body, Body::MayRead { .. })
}
