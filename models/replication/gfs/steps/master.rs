//! The master's namespace, its knowledge of the chunk servers, and its leases.

use super::super::Setup;
use super::super::hosts::{MasterInput, TERM, UNIT, Wire, has_large_error};
use super::{Step, received, sends, sent};
use synod::replication::gfs::master::{self, Timer};
use synod::replication::gfs::{Answer, Handle, Heartbeat, Location, Message, Query, Ticket, Version};
use synod::stack::Either::First;
use synod::stateright::actor::Id;
use synod::time::lease::Lease;
use synod_testkit::view::Field;

pub(super) fn check(step: &Step<'_>, before: &master::State, after: &master::State, setup: Setup, has_timeouts: bool) {
    assert!(before.now.earliest <= after.now.earliest, "a late reading must not turn the clock back");
    check_files(after);
    check_progress(step, before, after);
    check_responses(step, before, after);
    check_settling(step, before, after);
    sent(step).for_each(|message| check_grant(message, before, after, setup));
    let epoch = |server: Id| before.servers.get(&server).map(|server| server.epoch);
    let is_late = match received(step) {
        Some((from, Message::Heartbeat(report))) if Some(report.epoch) >= epoch(from) => {
            let timeout = step.timer_set(&First(Some(Timer::Silent(from)))).map(|range| range.start);
            assert!(
                !has_timeouts || timeout == Some(2 * UNIT),
                "a heartbeat must postpone the suspicion of its server"
            );
            check_report(step, (from, report), before, after, setup);
            false
        }
        Some((_, Message::Heartbeat(_))) => true,
        Some((from, Message::Stored { epoch: of, .. } | Message::Copied { epoch: of, .. })) => epoch(from) != Some(*of),
        _ => false,
    };
    assert!(!is_late || before == after && sent(step).next().is_none(), "a report of another epoch must be ignored");
    if let Some(First(MasterInput::Suspect(server))) = step.request() {
        assert!(!after.servers.contains_key(server), "a suspected server must be dropped");
    }
}

fn check_settling(step: &Step<'_>, before: &master::State, after: &master::State) {
    let settled = First(Some(Timer::Settled));
    let has_joined = after.servers.len() > before.servers.len();
    let is_settling = has_joined || before.is_settling && step.timeout() != Some(&settled);
    assert_eq!(after.is_settling, is_settling, "the master must wait for other reports after a server has joined");
    let period = (has_joined && !before.is_settling).then_some(UNIT);
    assert_eq!(step.timer_set(&settled).map(|range| range.start), period, "further servers must not prolong the wait");
}

fn check_report(
    step: &Step<'_>,
    (from, report): (Id, &Heartbeat),
    before: &master::State,
    after: &master::State,
    setup: Setup,
) {
    for &(handle, version) in &report.replicas {
        let deletes = |below| sends(step, &|message| *message == Message::Delete(handle, below));
        let Some(chunk) = before.saved.chunks.get(&handle) else {
            assert!(deletes(Version::MAX), "the replicas of a deleted file must be deleted");
            continue;
        };
        if version < chunk.version {
            let others = before.holders(handle).into_iter().filter(|holder| *holder != from).count();
            assert!(others < setup.replicas || deletes(chunk.version), "a stale replica must be deleted");
        } else if after.saved.chunks[&handle].version == chunk.version {
            assert!(after.holders(handle).contains(&from), "the master must record a current replica");
        }
    }
    let known = before.servers.get(&from).into_iter().flat_map(|server| server.replicas.iter());
    for (handle, epoch) in known.filter(|(handle, _)| before.saved.chunks[*handle] == after.saved.chunks[*handle]) {
        let is_doubted = *epoch < report.epoch && (report.page.0..=report.page.1).contains(handle);
        assert!(
            is_doubted || after.holders(*handle).contains(&from),
            "a late or partial report must remove no replica"
        );
    }
    for &(handle, version) in &report.renew {
        let is_held = before.saved.chunks.get(&handle).is_some_and(|chunk| {
            chunk.proposed == version
                && chunk.grant.as_ref().is_some_and(|it| it.version == version && it.lease.is_some())
        });
        let extends =
            sends(step, &|message| matches!(*message, Message::Extend(of, at, _) if (of, at) == (handle, version)));
        assert_eq!(extends, is_held, "exactly the current lease must be renewed");
    }
}

fn check_files(master: &master::State) {
    assert_eq!(master.saved.handles.len(), master.saved.chunks.len(), "each chunk must belong to one file");
    for (file, index) in master.saved.handles.keys() {
        let is_inside = matches!(master.read(0, &Query::Stat(*file)), Ok(Answer::File(file)) if *index < file.chunks);
        assert!(is_inside, "a file's length must cover its chunks");
    }
}

fn check_progress(step: &Step<'_>, before: &master::State, after: &master::State) {
    for (id, server) in &after.servers {
        assert!(before.servers.get(id).is_none_or(|it| it.epoch <= server.epoch), "epochs must not decrease");
    }
    for (handle, earlier) in before.saved.chunks.iter() {
        let Some(later) = after.saved.chunks.get(handle) else { continue };
        assert!(earlier.version <= later.version && earlier.proposed <= later.proposed, "versions must not decrease");
        if let (Some((primary, _)), None) = (earlier.primary(), later.primary()) {
            let has_resigned =
                matches!(step.message(), Some((from, Wire::Control(Message::Full(..)))) if from == primary);
            assert!(has_resigned, "the master must not forget a lease that is still held");
        }
        let (Some((old, lease)), Some((new, next))) = (earlier.primary(), later.primary()) else { continue };
        assert!(lease <= next, "a lease must never shrink");
        let has_resigned = before.rounds.get(handle).is_some_and(|round| round.members.contains(&old));
        assert!(old == new || has_resigned || lease.has_expired(after.now), "a chunk must not have two primaries");
        if lease < next && earlier.version == later.version {
            let extension = Message::Extend(*handle, later.version, next);
            assert!(sent(step).any(|message| *message == extension), "a primary must be told of a renewal");
        }
    }
}

fn check_responses(step: &Step<'_>, before: &master::State, after: &master::State) {
    let is_served = |client: Id, ticket: Ticket| {
        let is_reply = |wire: &Wire| matches!(wire, Wire::Control(Message::Reply(answered, _)) if *answered == ticket);
        step.sent().any(|(to, wire)| to == client && is_reply(wire))
            || after.waiting.values().flatten().any(|waiting| (waiting.0, waiting.1) == (client, ticket))
    };
    let mut waiting = before.waiting.values().flatten();
    assert!(waiting.all(|(client, ticket, _)| is_served(*client, *ticket)), "a waiting client must get a response");
    match step.message() {
        Some((from, Wire::Control(Message::Ask { ticket, query, .. }))) => {
            let is_change = !query.is_read_only() && !matches!(query, Query::Lease { .. });
            let is_obsolete = || {
                let floors = Field::read(&before.saved, |saved| {
                    let own = saved.get("floors").items().into_iter().find(|it| it.key() == format!("{from:?}"));
                    own.map(|floor| ["incarnation", "sequence"].map(|field| floor.get(field).number()))
                });
                floors > Some([ticket.incarnation, ticket.sequence].map(|it| Some(it as usize)))
            };
            assert!(is_served(from, *ticket) || is_change && is_obsolete(), "a query must get a response");
            for message in sent(step).filter(|_| matches!(query, Query::Delete(_))) {
                let Message::Reply(_, Ok(Answer::File(file))) = message else { continue };
                assert!(after.read(0, &Query::Stat(file.id)).is_err(), "a deleted file must be gone");
            }
        }
        Some((from, Wire::Control(Message::Heartbeat(report)))) if after.servers[&from].epoch == report.epoch => {
            let known = &after.servers[&from];
            assert_eq!(known.is_full, report.is_full, "the master must know which disks are full");
            let mut page = known.replicas.range(report.page.0..=report.page.1);
            assert!(page.all(|(_, epoch)| *epoch == report.epoch), "a report must replace those of earlier epochs");
            let is_new = before.servers.get(&from).is_none_or(|earlier| earlier.epoch < report.epoch);
            let polls = sent(step).any(|message| *message == Message::Poll);
            assert_eq!(polls, is_new && report.page != (0, Handle::MAX), "each epoch needs one full report");
        }
        _ => {}
    }
}

fn check_grant(message: &Message, before: &master::State, after: &master::State, setup: Setup) {
    let (handle, version, lease) = match message {
        Message::Extend(handle, version, lease) => {
            assert!(*lease >= Lease::starting(after.now, TERM), "a renewal must last a whole term");
            (handle, version, lease)
        }
        Message::Reply(_, Ok(Answer::Chunk(Location { handle, version, replicas, lease: Some(lease), .. }))) => {
            let are_live = replicas.iter().all(|replica| after.holders(*handle).contains(replica));
            assert!(are_live && replicas.len() >= setup.min_replicas, "a lease needs enough live replicas");
            (handle, version, lease)
        }
        _ => return,
    };
    // The primary's clock may be good enough to use a renewal.
    let is_uncertain = matches!(message, Message::Extend(..)) && has_large_error(after.now);
    assert!(lease.is_valid(after.now) || is_uncertain, "the master must not send an expired lease");
    assert_eq!(*version, before.saved.chunks[handle].proposed, "a lease must be for the latest version");
    let is_saved = after.saved.chunks[handle].primary().is_some_and(|(_, saved)| *lease <= saved);
    assert!(is_saved, "the master must save a lease before it sends it");
}
