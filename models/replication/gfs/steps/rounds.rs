//! The master's rounds: it must start one exactly when a chunk needs it, with the right servers.

use super::super::Setup;
use super::super::hosts::has_large_error;
use super::super::hosts::{MasterInput, Wire};
use super::{Step, received, sends, sent};
use synod::replication::gfs::master::{self, Round, Timer};
use synod::replication::gfs::{Answer, Error, Handle, Message, Query, Version};
use synod::stack::Either::First;
use synod::stateright::actor::Id;

pub(super) fn check(step: &Step<'_>, before: &master::State, after: &master::State, setup: Setup) {
    assert!(after.targets.len() <= setup.copies, "concurrent copies must stay within the limit");
    assert!(after.waiting.keys().all(|it| after.rounds.contains_key(it)), "a client must wait only for a round");
    check_rounds(step, before, after, setup);
    check_commands(step, before, after);
    check_repair(step, before, after, setup);
    check_completions(before, after);
    match received(step) {
        Some((from, &Message::Full(handle, version))) => {
            return check_full(from, (handle, version), before, after, setup);
        }
        Some((_, Message::Ask { query, .. })) => check_lease_request(step, query, before, after, setup),
        _ => {}
    }
    for (handle, round) in after.rounds.iter() {
        if before.saved.chunks.get(handle).is_none_or(|chunk| chunk.proposed < round.version) {
            check_plan((*handle, round), before, after, setup);
        }
    }
}

/// Returns the servers with room that are not among `taken`, from the least loaded.
fn spares(master: &master::State, taken: &[Id]) -> Vec<Id> {
    let mut spares = Vec::new();
    for (id, server) in master.servers.iter().filter(|(id, server)| !server.is_full && !taken.contains(id)) {
        let place = spares.partition_point(|other| master.servers[other].replicas.len() <= server.replicas.len());
        spares.insert(place, *id);
    }
    spares
}

/// Returns the servers that could store the next version of a chunk.
fn candidates(master: &master::State, handle: Handle) -> Vec<Id> {
    if master.saved.chunks[&handle].version == 0 { spares(master, &[]) } else { master.holders(handle) }
}

fn may_grant(master: &master::State, handle: Handle, members: &[Id], setup: Setup) -> bool {
    let previous = master.saved.chunks[&handle].primary();
    members.len() >= if master.is_settling { setup.replicas } else { setup.min_replicas }
        && !has_large_error(master.now)
        && previous.is_none_or(|(primary, lease)| members.contains(&primary) || lease.has_expired(master.now))
}

fn check_plan((handle, round): (Handle, &Round), before: &master::State, after: &master::State, setup: Setup) {
    let (chunk, candidates, target) =
        (&after.saved.chunks[&handle], candidates(after, handle), after.targets.get(&handle));
    assert_eq!(
        round.members.len(),
        candidates.len().min(setup.replicas),
        "a round must use all replicas that it needs"
    );
    assert!(round.members.iter().all(|member| candidates.contains(member)), "a member must have the chunk, or room");
    let has_excess = chunk.version > 0 && candidates.len() > setup.replicas;
    let grants = after.waiting.contains_key(&handle) && may_grant(after, handle, &round.members, setup);
    assert!(target.is_some() || has_excess || grants, "a round must copy, drop a replica or grant a lease");
    if let Some((primary, _)) = chunk.primary().filter(|(primary, _)| candidates.contains(primary)) {
        assert_eq!(round.members[0], primary, "a primary must stay the primary");
    }
    // The end of a round changes the loads.
    if before
        .rounds
        .keys()
        .all(|handle| after.rounds.get(handle).map(|it| it.version) == Some(before.rounds[handle].version))
    {
        assert!(chunk.version > 0 || candidates.starts_with(&round.members), "a chunk must go to the emptiest servers");
        assert!(
            target.is_none() || target == spares(after, &candidates).first(),
            "a copy must go to the emptiest server"
        );
    }
}

fn check_lease_request(step: &Step<'_>, query: &Query, before: &master::State, after: &master::State, setup: Setup) {
    let &Query::Lease { file, index, or_last, failed } = query else { return };
    let Ok(Answer::File(metadata)) = after.read(0, &Query::Stat(file)) else { return };
    let index = if or_last { index.max(metadata.chunks.saturating_sub(1)) } else { index };
    let Some(&handle) = after.saved.handles.get(&(file, index)) else { return };
    let replies = |result| sends(step, &|message| matches!(message, Message::Reply(_, sent) if *sent == result));
    let candidates = candidates(after, handle);
    if let Some((chunk, grant)) = before.saved.chunks.get(&handle).and_then(|it| Some((it, it.grant.as_ref()?))) {
        let is_usable = grant.version == chunk.proposed
            && failed != Some((handle, grant.version))
            && grant.lease.is_some_and(|lease| lease.is_valid(before.now))
            && grant.replicas.iter().all(|replica| candidates.contains(replica));
        assert_eq!(replies(Ok(Answer::Chunk(grant.clone()))), is_usable, "exactly a usable lease must be reused");
    }
    let is_new = after.saved.chunks[&handle].version == 0;
    let lacks_room = is_new && candidates.len() < setup.min_replicas.min(after.servers.len()) && !after.is_settling;
    if !after.rounds.contains_key(&handle) {
        assert_eq!(replies(Err(Error::Full)), lacks_room, "exactly a chunk without room must be refused as full");
    }
    let is_needless = replies(Err(Error::Unavailable)) && may_grant(after, handle, &candidates, setup);
    assert!(!is_needless, "a lease that can be granted must not be refused");
}

/// A replica without room to grow becomes stale, if the chunk can accept writes without it.
fn check_full(
    from: Id,
    (handle, version): (Handle, Version),
    before: &master::State,
    after: &master::State,
    setup: Setup,
) {
    let Some(server) = after.servers.get(&from) else { return };
    assert!(server.is_full, "the master must know which disks are full");
    let Some(chunk) = before.saved.chunks.get(&handle) else { return };
    let holders = before.holders(handle);
    let members = before.rounds.get(&handle).map_or(&holders, |round| &round.members);
    let others = Vec::from_iter(members.iter().copied().filter(|member| *member != from));
    let is_replaceable = members.len() >= setup.replicas && !spares(after, &holders).is_empty();
    let is_dispensable = spares(after, &[]).iter().filter(|it| others.contains(it)).count() >= setup.min_replicas;
    let is_current = chunk.grant.as_ref().is_some_and(|grant| grant.version == version) && members.contains(&from);
    let started = after.rounds.get(&handle).filter(|round| round.version > chunk.proposed).map(|round| &round.members);
    assert_eq!(
        started,
        (is_current && (is_replaceable || is_dispensable)).then_some(&others),
        "a full replica must be dropped exactly if others suffice"
    );
    if started.is_some() {
        let primary = chunk.primary().filter(|(primary, _)| *primary != from);
        assert_eq!(after.saved.chunks[&handle].primary(), primary, "exactly a full primary must give up its lease");
        assert!(!after.targets.contains_key(&handle), "a copy must end with its round");
    }
}

/// A round sends each command when it is new, and once for each heartbeat.
fn check_commands(step: &Step<'_>, before: &master::State, after: &master::State) {
    let reporter = received(step).and_then(|(from, message)| match message {
        Message::Heartbeat(report) if after.servers[&from].epoch == report.epoch => Some(from),
        _ => None,
    });
    let mut expected = Vec::new();
    for (&handle, round) in after.rounds.iter() {
        let is_new = before
            .rounds
            .get(&handle)
            .is_none_or(|it| (it.version, it.is_copying) != (round.version, round.is_copying));
        for to in round.pending.iter().filter(|to| is_new || reporter == Some(**to)) {
            let (epoch, base, version) = (after.servers[to].epoch, after.saved.chunks[&handle].version, round.version);
            expected.push((
                *to,
                match round.is_copying {
                    true => Message::Copy { epoch, handle, version, sources: round.members.clone() },
                    false => Message::Advance { epoch, handle, base, version },
                },
            ));
        }
        let has_room = |server: &Id| after.servers.get(server).is_some_and(|server| !server.is_full);
        let is_able =
            |it: &Id| after.holders(handle).contains(it) || after.saved.chunks[&handle].version == 0 && has_room(it);
        let is_viable = round.members.iter().all(is_able) && after.targets.get(&handle).is_none_or(has_room);
        assert!(is_viable || reporter.is_none(), "a round must end when a server has lost its replica or its room");
    }
    let commands =
        sent(step).filter(|message| matches!(message, Message::Advance { .. } | Message::Copy { .. })).count();
    let is_sent =
        |(to, command): &(Id, Message)| step.sent().any(|sent| sent == (*to, &Wire::Control(command.clone())));
    assert!(commands == expected.len() && expected.iter().all(is_sent), "the master must send exactly {expected:?}");
}

/// News about a chunk must start its repair, and the end of a copy that of the next chunks.
fn check_repair(step: &Step<'_>, before: &master::State, after: &master::State, setup: Setup) {
    let (mut examined, mut copied) = (Vec::new(), None);
    let is_current = |from: Id, epoch: u64| after.servers.get(&from).is_some_and(|server| server.epoch == epoch);
    match (received(step), step.request(), step.timeout()) {
        (Some((from, Message::Heartbeat(report))), ..) if is_current(from, report.epoch) => {
            examined.extend(report.replicas.iter().map(|(handle, _)| *handle));
            examined.extend(after.saved.chunks.keys().filter(|it| before.holders(**it) != after.holders(**it)));
        }
        (Some((from, &Message::Stored { epoch, handle, .. })), ..) if is_current(from, epoch) => examined.push(handle),
        (Some((from, &Message::Copied { epoch, handle, .. })), ..) if is_current(from, epoch) => {
            examined.push(handle);
            examined.extend(after.saved.chunks.keys().filter(|next| **next > handle).take(setup.page_chunks));
            copied = Some(handle);
        }
        (_, Some(First(MasterInput::Suspect(server))), _) | (.., Some(First(Some(Timer::Silent(server))))) => {
            examined.extend(after.saved.chunks.keys().filter(|handle| before.holders(**handle).contains(server)));
        }
        _ => {}
    }
    let has_room = after.targets.len() < setup.copies
        && before.targets.keys().all(|handle| after.targets.contains_key(handle) || copied == Some(*handle));
    for handle in examined.into_iter().filter(|handle| !after.rounds.contains_key(handle)) {
        let Some(1..) = after.saved.chunks.get(&handle).map(|chunk| chunk.version) else { continue };
        let holders = after.holders(handle);
        let can_copy = has_room && !after.is_settling && !holders.is_empty() && !spares(after, &holders).is_empty();
        assert!(holders.len() >= setup.replicas || !can_copy, "a missing replica must be copied");
        assert!(
            holders.len() <= setup.replicas || after.targets.len() == setup.copies,
            "an extra replica must be dropped"
        );
    }
}

fn check_completions(before: &master::State, after: &master::State) {
    for (handle, round) in before.rounds.iter() {
        let (old, Some(new)) = (&before.saved.chunks[handle], after.saved.chunks.get(handle)) else { continue };
        if old.version == new.version {
            continue;
        }
        assert!(new.version == round.version && !before.targets.contains_key(handle), "a copy must make nothing stale");
        assert!(after.holders(*handle).iter().all(|it| round.members.contains(it)), "other replicas must be stale");
        if let Some(grant) = new.grant.as_ref().filter(|grant| grant.version == round.version) {
            let first = if old.grant.is_none() { *handle as usize % round.members.len() } else { 0 };
            assert_eq!(grant.replicas[0], round.members[first], "first leases must spread, and later ones stay");
        }
    }
}

fn check_rounds(step: &Step<'_>, before: &master::State, after: &master::State, setup: Setup) {
    for (handle, round) in after.rounds.iter() {
        assert!(round.pending.iter().all(|id| after.servers.contains_key(id)), "a round must not await a dead server");
        assert!(!round.pending.is_empty(), "a round must end when it awaits no server");
        if before.rounds.get(handle).is_some_and(|it| (it.version, it.is_copying) == (round.version, round.is_copying))
        {
            continue;
        }
        if let Some(target) = after.targets.get(handle) {
            let is_useful = round.members.len() < setup.replicas && !round.members.contains(target);
            assert!(
                is_useful && !after.servers[target].is_full,
                "a copy must add a missing replica, where it has room"
            );
            assert!(round.is_copying || !after.is_settling, "a copy must wait for the reports of new servers");
        }
    }
    for message in sent(step) {
        let Message::Delete(handle, below) = message else { continue };
        let is_safe = after
            .saved
            .chunks
            .get(handle)
            .is_none_or(|chunk| *below <= chunk.version && before.holders(*handle).len() >= setup.replicas);
        assert!(is_safe, "the master must delete only stale replicas, of a chunk that has enough others");
    }
}
