//! Assertions on single steps, which notice damage before a client does.

use super::disk::{ServerInput, ServerState};
use super::hosts::{ClientState, Wire, after as reading, push_fails};
use super::{Process, Setup};
use synod::replication::gfs::chunk_server::Task;
use synod::replication::gfs::{Answer, Handle, Location, Message, Query, Version, master};
use synod::stack::Either::{First, Second};
use synod::system::LocalStep;
use synod::time::lease::Lease;

type Step<'a> = LocalStep<'a, Process>;

/// The number of terms for which leases are compared.
const TERMS: u32 = 12;

pub(super) fn check(step: &Step<'_>, setup: Setup) {
    match (step.before(), step.after()) {
        (Some(First(before)), First(after)) => {
            assert!(after.targets.len() <= setup.copies, "concurrent copies must stay within the limit");
            check_files(after);
            check_progress(step, before, after);
            sent(step).for_each(|message| check_grant(message, before, after, setup));
        }
        (Some(Second(First(before))), Second(First(after))) => check_server(step, before, after),
        (Some(Second(Second(before))), Second(Second(after))) => check_client(step, before, after),
        _ => {}
    }
}

fn sent<'a>(step: &Step<'a>) -> impl Iterator<Item = &'a Message> + use<'a> {
    step.sent().filter_map(|(_, wire)| if let Wire::Control(message) = wire { Some(message) } else { None })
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

fn check_grant(message: &Message, before: &master::State, after: &master::State, setup: Setup) {
    let (handle, version, lease) = match message {
        Message::Extend(handle, version, lease) => (handle, version, lease),
        Message::Reply(_, Ok(Answer::Chunk(Location { handle, version, replicas, lease: Some(lease), .. }))) => {
            let are_live = replicas.iter().all(|replica| after.holders(*handle).contains(replica));
            assert!(are_live && replicas.len() >= setup.min_replicas, "a lease needs enough live replicas");
            (handle, version, lease)
        }
        _ => return,
    };
    assert!(lease.is_valid(after.now), "the master must not send an expired lease");
    assert_eq!(*version, before.saved.chunks[handle].proposed, "a lease must be for the latest version");
    let is_saved = after.saved.chunks[handle].primary().is_some_and(|(_, saved)| *lease <= saved);
    assert!(is_saved, "the master must save a lease before it sends it");
}

fn check_server(step: &Step<'_>, before: &ServerState, after: &ServerState) {
    if let Some(Second(First(ServerInput::Damage(handle)))) = step.request() {
        let is_replaced = after.tasks.iter().any(|task| matches!(task, Task::Copy(copied, ..) if copied == handle));
        assert!(is_replaced || !after.server.replicas.contains_key(handle), "a damaged replica must be dropped");
    }
    match step.message() {
        Some((_, Wire::Control(Message::Extend(handle, version, lease)))) => {
            check_lease(before, after, *handle, *version, *lease);
        }
        Some((_, Wire::Control(Message::Write { location, .. }))) => {
            check_lease(before, after, location.handle, location.version, location.lease.unwrap_or_default());
            let is_handled = |message: &Message| match message {
                Message::Apply(mutation) => after.server.is_primary(mutation.handle),
                message => matches!(message, Message::Written(_, Err(_))),
            };
            assert!(sent(step).any(is_handled), "a write must be ordered under a lease, or be refused");
        }
        _ => {}
    }
}

/// Checks the effect of a lease that a server has received, at each future time.
fn check_lease(before: &ServerState, after: &ServerState, handle: Handle, version: Version, lease: Lease) {
    let terms = |host: &ServerState| {
        let mut server = host.server.clone();
        let is_primary = |term: &u32| {
            server.now = reading(*term);
            server.is_primary(handle)
        };
        (0..TERMS).take_while(is_primary).count()
    };
    let (held, granted) = (terms(before), (0..TERMS).take_while(|term| lease.is_valid(reading(*term))).count());
    let expected = match before.server.replicas.get(&handle) == Some(&version) {
        true if held > 0 => held.max(granted)..=held.max(granted),
        // The session may have ended, or its disk may be full.
        true => 0..=granted,
        false => held..=held,
    };
    assert!(expected.contains(&terms(after)), "a primary must keep the longest lease of its version");
}

fn check_client(step: &Step<'_>, before: &ClientState, after: &ClientState) {
    let is_unpushed = |message: &Message| matches!(message, Message::Write { data, .. } if push_fails(*data));
    assert!(!sent(step).any(is_unpushed), "a client must not write data whose push has failed");
    if let (Some(earlier), Some(later)) = (&before.transfer, &after.transfer) {
        assert!(earlier == later || earlier.0 < later.0, "each transfer needs a new attempt");
    }
}
