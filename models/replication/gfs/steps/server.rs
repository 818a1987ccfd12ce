//! A chunk server's reports, leases, and responses to the master and to primaries.

use super::super::Setup;
use super::super::disk::{ServerInput, ServerState};
use super::super::hosts::{Wire, after as reading};
use super::{Step, received, sends, sent};
use synod::replication::gfs::chunk_server::Task;
use synod::replication::gfs::{Failure, Handle, Message, Mutation, Version};
use synod::stack::Either::{First, Second};
use synod::time::lease::Lease;
use synod_testkit::view::Field;

/// The number of terms for which leases are compared.
const TERMS: u32 = 12;

pub(super) fn check(step: &Step<'_>, before: &ServerState, after: &ServerState, setup: Setup) {
    check_server(step, before, after);
    check_reports(step, after, setup);
    check_damage(step, before, after);
    if let Some((_, message)) = received(step) {
        check_command(step, message, before, after);
        check_mutation(step, message, before, after);
    } else if let Some(task) = before.tasks.front().filter(|task| after.tasks.front() != Some(task)) {
        check_result(step, task, before, after);
    }
}

/// The private state that a server keeps for one chunk.
#[derive(Default)]
struct Session {
    version: Option<Version>,
    is_full: bool,
    /// The serial number of each mutation that some replicas have not confirmed, with their number.
    unapplied: Vec<(u64, usize)>,
    /// Whether the next heartbeats will ask to renew the lease of this version.
    is_used: bool,
    is_copying: bool,
}

fn session(host: &ServerState, handle: Handle) -> Session {
    Field::read(&host.server, |server| {
        let is_copying = server.get("copying").items().iter().any(|it| it.number() == Some(handle as usize));
        let Some(session) = server.get("sessions").items().into_iter().find(|it| it.key() == handle.to_string()) else {
            return Session { is_copying, ..Session::default() };
        };
        let (version, unapplied) = (session.get("version"), session.get("unapplied").items());
        let key = format!("({handle}, {})", version.text());
        Session {
            version: version.number().map(|version| version as Version),
            is_full: session.get("is_full").text() == "true",
            unapplied: unapplied.iter().filter_map(|it| Some((it.key().parse().ok()?, it.items().len()))).collect(),
            is_used: server.get("used_leases").items().iter().any(|used| used.text() == key),
            is_copying,
        }
    })
}

fn stored(host: &ServerState, handle: Handle) -> Version {
    host.server.replicas.get(&handle).copied().unwrap_or(0)
}

/// A server carries out each command of its epoch at most once, and confirms those that it has carried out.
fn check_command(step: &Step<'_>, message: &Message, before: &ServerState, after: &ServerState) {
    let is_new = |handle, version| {
        let Session { version: begun, is_copying, .. } = session(before, handle);
        !is_copying && begun < Some(version) && before.server.deleted.get(&handle) < Some(&version)
    };
    let (task, is_confirmed) = match *message {
        Message::Advance { epoch, .. } | Message::Copy { epoch, .. } if epoch != before.server.epoch => (None, None),
        Message::Advance { handle, version, .. } | Message::Copy { handle, version, .. }
            if stored(before, handle) >= version =>
        {
            (None, Some(Message::Stored { epoch: before.server.epoch, handle, version: stored(before, handle) }))
        }
        Message::Advance { handle, base, version, .. } if stored(before, handle) >= base && is_new(handle, version) => {
            (Some(Task::Advance { handle, version, create: base == 0 }), None)
        }
        Message::Copy { handle, version, ref sources, .. } if is_new(handle, version) => {
            assert_eq!(session(after, handle).version, None, "a replica that is being replaced must accept no write");
            (Some(Task::Copy(handle, version, sources.clone())), None)
        }
        Message::Delete(handle, below) if (1..below).contains(&stored(before, handle)) && is_new(handle, below) => {
            let remembered = if below == Version::MAX {
                before.server.deleted.get(&handle)
            } else {
                before.server.replicas.get(&handle)
            };
            assert_eq!(after.server.deleted.get(&handle), remembered, "exactly a stale version must be remembered");
            assert_eq!(stored(after, handle), 0, "a deleted replica must not be reported");
            (Some(Task::Delete(handle)), None)
        }
        Message::Advance { .. } | Message::Copy { .. } | Message::Delete(..) => (None, None),
        _ => return,
    };
    assert!(after.tasks.iter().skip(before.tasks.len()).eq(&task), "the task for {message:?} must be {task:?}");
    assert!(sent(step).eq(&is_confirmed), "the response to {message:?} must be {is_confirmed:?}");
}

fn check_mutation(step: &Step<'_>, message: &Message, before: &ServerState, after: &ServerState) {
    match *message {
        Message::Apply(mutation) => {
            let refuses = sends(step, &|sent| *sent == Message::Applied(mutation, Err(Failure::Refused)));
            let is_current = session(before, mutation.handle).version == Some(mutation.version);
            assert_eq!(refuses, !is_current, "exactly a mutation of another version must be refused");
        }
        Message::Applied(Mutation { handle, version, serial, data, extent, .. }, result) => {
            let awaited = |host| {
                let session = session(host, handle);
                session.unapplied.iter().find(|it| it.0 == serial && session.version == Some(version)).map(|it| it.1)
            };
            let (earlier, later) = (awaited(before), awaited(after));
            assert!(later != Some(0) && (result.is_ok() || later.is_none()), "a mutation must end with its result");
            let response =
                (earlier.is_some() && later.is_none()).then_some(Message::Written(data, result.map(|()| extent)));
            assert!(sent(step).eq(&response), "a client must get one response to its write");
        }
        Message::Write { ref location, .. } if sends(step, &|sent| matches!(sent, Message::Apply(_))) => {
            assert!(session(after, location.handle).is_used, "a lease that is in use must be renewed");
        }
        Message::Renew(handle, version) => {
            let session = session(after, handle);
            assert!(
                if session.version == Some(version) { session.is_used } else { before == after },
                "a push must renew its lease"
            );
        }
        _ => {}
    }
}

fn check_result(step: &Step<'_>, task: &Task, before: &ServerState, after: &ServerState) {
    let (handle, epoch) = (task.handle(), after.server.epoch);
    let version = stored(after, handle);
    match task {
        Task::Advance { .. } if stored(before, handle) < version => {
            assert!(
                sends(step, &|sent| *sent == Message::Stored { epoch, handle, version }),
                "a version must be confirmed"
            );
        }
        Task::Copy(..) if stored(before, handle) != version => {
            assert!(
                sends(step, &|sent| *sent == Message::Copied { epoch, handle, version }),
                "a copy must be confirmed"
            );
        }
        Task::Write(mutation) => {
            let (earlier, later) = (session(before, handle), session(after, handle));
            let is_current = earlier.version == Some(mutation.version);
            let has_no_room = is_current && before.is_full && before.failure.is_none();
            assert_eq!(later.is_full, earlier.is_full || has_no_room, "a server must note a write that finds no room");
            let reports = sends(step, &|sent| *sent == Message::Full(handle, mutation.version));
            assert_eq!(reports, has_no_room && !earlier.is_full, "a full replica must be reported once");
        }
        _ => {}
    }
}

fn check_damage(step: &Step<'_>, before: &ServerState, after: &ServerState) {
    let Some(&Second(First(ServerInput::Damage(handle)))) = step.request() else {
        return assert_eq!(before.server.epoch, after.server.epoch, "only the loss of a replica may start an epoch");
    };
    let is_lost = stored(before, handle) > 0 && !session(before, handle).is_copying;
    let reports = sends(step, &|sent| matches!(sent, Message::Heartbeat(_)));
    assert_eq!((after.server.epoch > before.server.epoch, reports), (is_lost, is_lost), "a loss must start an epoch");
}

fn check_reports(step: &Step<'_>, after: &ServerState, setup: Setup) {
    let mut next = 0;
    for message in sent(step) {
        let Message::Heartbeat(report) = message else { continue };
        let stored = after.server.replicas.range(report.page.0..=report.page.1).map(|(handle, at)| (*handle, *at));
        assert!(stored.eq(report.replicas.iter().copied()), "a heartbeat must report all replicas of its page");
        assert_eq!((report.epoch, report.is_full), (after.server.epoch, after.is_full), "a heartbeat must be true");
        assert!(report.replicas.len().max(report.renew.len()) <= setup.page_chunks, "a heartbeat must fit its page");
        if report.page.0 == next {
            next = report.page.1.saturating_add(1);
        }
    }
    let is_poll = matches!(step.message(), Some((_, Wire::Control(Message::Poll))));
    assert!(!is_poll || next == Handle::MAX, "a poll must get all pages");
}

fn check_server(step: &Step<'_>, before: &ServerState, after: &ServerState) {
    let copies = |host: &ServerState| host.tasks.iter().filter(|task| matches!(task, Task::Copy(..))).count();
    if copies(before) != copies(after) {
        let copying = Field::read(&after.server, |server| server.get("copying").items().len());
        assert_eq!(copying, copies(after), "a server must track exactly the copies in progress");
    }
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
        true => match session(before, handle) {
            Session { version: Some(current), is_full: false, .. } if current == version => granted..=granted,
            _ => 0..=0,
        },
        false => held..=held,
    };
    assert!(expected.contains(&terms(after)), "a primary must keep the longest lease of its version");
}
