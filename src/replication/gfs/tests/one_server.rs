//! One chunk server whose tasks finish late or fail, while commands are repeated.

use super::super::chunk_server::{Request, Task};
use super::*;
use crate::step::{Change, Effects};

fn server(settings: Settings) -> Process<ChunkServer> {
    Process::new(ChunkServer::new(0.into(), settings).unwrap(), 1, 4)
}

/// Returns a server with version 1 of chunk 1.
fn holder() -> Process<ChunkServer> {
    holder_with(settings())
}

fn holder_with(settings: Settings) -> Process<ChunkServer> {
    let mut server = server(settings);
    server.request(Request::Clock(at(0)));
    let task = server.receive(0, advance(0, 1)).indications.remove(0);
    server.request(Request::Done(task, Ok(0)));
    server
}

fn advance(base: Version, version: Version) -> Message {
    Message::Advance { epoch: 1, handle: 1, base, version }
}

fn copy(version: Version) -> Message {
    Message::Copy { epoch: 1, handle: 1, version, sources: Vec::new() }
}

fn stored(version: Version) -> [(Id, Message); 1] {
    [(0.into(), Message::Stored { epoch: 1, handle: 1, version })]
}

/// Client 2 writes under version 1, whose secondary is server 3.
fn write(server: &mut Process<ChunkServer>, offset: u32, bytes: u32) -> Effects<ChunkServer> {
    let lease = Some(Lease::until(Duration::MAX));
    let location = Location { index: 0, handle: 1, version: 1, replicas: vec![1.into(), 3.into()], lease };
    let data = Attempt { client: 2.into(), ticket: Ticket::default(), number: 0 };
    server.receive(2, Message::Write { data, location, offset: Some(offset), bytes })
}

fn orders(server: &mut Process<ChunkServer>, offset: u32, bytes: u32) -> bool {
    !write(server, offset, bytes).indications.is_empty()
}

fn ordered(server: &mut Process<ChunkServer>) -> Mutation {
    let [Task::Write(mutation)] = write(server, 0, 1).indications[..] else { panic!("no mutation") };
    mutation
}

fn heartbeat(mut effects: Effects<ChunkServer>) -> Heartbeat {
    let Some((_, Message::Heartbeat(heartbeat))) = effects.sent.pop() else { panic!("no heartbeat") };
    heartbeat
}

/// The new session would repeat serial numbers, which old confirmations would match.
#[test]
fn a_late_command_does_not_revive_a_deleted_replica() {
    let mut server = holder();
    assert_eq!(server.receive(0, Message::Delete(1, 1)).indications, []);
    assert_eq!(server.receive(0, Message::Delete(1, 2)).indications, [Task::Delete(1)]);
    for late in [Message::Delete(1, 2), advance(0, 1), advance(2, 3)] {
        assert_eq!(server.receive(0, late).indications, []);
    }
    assert_eq!(server.receive(0, copy(3)).indications.len(), 1);
}

#[test]
fn the_chunk_of_a_deleted_file_leaves_nothing_behind() {
    let mut server = holder();
    assert_eq!(server.receive(0, Message::Delete(1, Version::MAX)).indications, [Task::Delete(1)]);
    assert!(server.state.deleted.is_empty() && server.state.replicas.is_empty());
}

#[test]
fn a_repeated_command_waits_for_its_task_and_restarts_it_only_after_a_failure() {
    for command in [advance(1, 2), copy(2)] {
        let mut server = holder();
        let task = server.receive(0, command.clone()).indications.remove(0);
        assert!(!orders(&mut server, 0, 1), "the old lease ends at once");
        for meanwhile in [command.clone(), Message::Delete(1, 2)] {
            let effects = server.receive(0, meanwhile);
            assert!(effects.indications.is_empty() && effects.sent.is_empty());
        }
        assert_eq!(server.request(Request::Done(task.clone(), Err(Failure::Full))).sent, []);
        assert_eq!(server.request(Request::Done(task.clone(), Ok(0))).sent, [], "the task is not running");
        assert_eq!(server.receive(0, command.clone()).indications, std::slice::from_ref(&task));
        let copied = [(0.into(), Message::Copied { epoch: 1, handle: 1, version: 2 })];
        let expected = if matches!(command, Message::Copy { .. }) { copied } else { stored(2) };
        assert_eq!(server.request(Request::Done(task, Ok(0))).sent, expected);
        assert_eq!(server.receive(0, command).sent, stored(2));
    }
}

#[test]
fn damage_starts_a_saved_epoch_unless_a_copy_replaces_the_replica() {
    let (mut damaged, mut replaced) = (holder(), holder());
    assert_eq!(damaged.request(Request::Damaged(1)).saved, Some(2));
    replaced.receive(0, copy(2));
    assert_eq!(replaced.request(Request::Damaged(1)).indications, []);
}

#[test]
fn a_write_must_end_within_the_chunk() {
    let mut server = holder();
    assert!(orders(&mut server, 1, 1) && !orders(&mut server, 1, 2));
    assert!(orders(&mut holder_with(Settings { chunk_bytes: 4, ..settings() }), 1, 3), "it may exceed a record");
}

#[test]
fn a_damaged_replica_is_deleted_and_reported_once_and_old_commands_are_void() {
    let mut server = holder();
    let damaged = server.request(Request::Damaged(1));
    assert_eq!(damaged.indications, [Task::Delete(1)]);
    assert!(matches!(heartbeat(damaged), Heartbeat { epoch: 2, replicas, .. } if replicas.is_empty()));
    assert!(!orders(&mut server, 0, 1));
    assert_eq!(server.request(Request::Damaged(1)).saved, None);
    for late in [advance(0, 1), copy(2)] {
        assert_eq!(server.receive(0, late).indications, []);
    }
}

#[test]
fn only_the_first_version_creates_a_replica_and_a_new_version_fences_the_old() {
    let advanced = |version, create| [Task::Advance { handle: 1, version, create }];
    assert_eq!(server(settings()).receive(0, advance(0, 1)).indications, advanced(1, true));
    let mut server = holder();
    let late = ordered(&mut server);
    assert_eq!(server.receive(0, advance(1, 2)).indications, advanced(2, false));
    let refusal = Message::Applied(late, Err(Failure::Refused));
    assert_eq!(server.receive(3, Message::Apply(late)).sent, [(3.into(), refusal)]);
}

#[test]
fn a_primary_waits_for_its_secondary_unless_it_acknowledges_early() {
    for acknowledge_early in [false, true] {
        let mut server = holder_with(Settings { acknowledge_early, ..settings() });
        let mutation = ordered(&mut server);
        let own = server.request(Request::Done(Task::Write(mutation), Ok(1))).sent;
        let secondary = server.receive(3, Message::Applied(mutation, Ok(()))).sent;
        let (acknowledgement, other) = if acknowledge_early { (own, secondary) } else { (secondary, own) };
        assert_eq!(acknowledgement, [(2.into(), Message::Written(mutation.data, Ok(mutation.extent)))]);
        assert_eq!(other, []);
    }
}

#[test]
fn the_failure_of_a_secondary_is_reported_at_once_and_is_final() {
    let mut server = holder();
    let mutation = ordered(&mut server);
    let failed = server.receive(3, Message::Applied(mutation, Err(Failure::Full)));
    assert_eq!(failed.sent, [(2.into(), Message::Written(mutation.data, Err(Failure::Full)))]);
    assert_eq!(server.request(Request::Done(Task::Write(mutation), Ok(1))).sent, []);
}

#[test]
fn a_restarted_server_reports_its_disk_in_adjacent_pages_under_a_new_epoch() {
    let mut server = server(settings());
    server.restart();
    let found = server.request(Request::Found((1..=300).map(|handle| (handle, 1)).collect()));
    assert_eq!(found.changes, [Change::SetTimer((), settings().heartbeat..settings().heartbeat)]);
    let pages = [found, server.step(Input::Timeout(()))].map(heartbeat);
    let summaries = pages.map(|heartbeat| (heartbeat.epoch, heartbeat.page, heartbeat.replicas.len()));
    assert_eq!(summaries, [(2, (0, 256), 256), (2, (257, Handle::MAX), 44)]);
}

#[test]
fn a_task_from_before_a_deletion_does_not_confirm_the_next_replica() {
    for is_damaged in [true, false] {
        let mut server = holder();
        let earlier = server.receive(0, advance(0, 2)).indications.remove(0);
        let deletion =
            if is_damaged { server.request(Request::Damaged(1)) } else { server.receive(0, Message::Delete(1, 3)) };
        assert_eq!(deletion.indications, [Task::Delete(1)]);
        let epoch = server.state.epoch;
        let again = Message::Advance { epoch, handle: 1, base: 0, version: 2 };
        server.receive(0, again.clone());
        assert_eq!(server.request(Request::Done(earlier, Ok(0))).sent, []);

        let later = server.receive(0, again).indications.remove(0);
        let confirmation = Message::Stored { epoch, handle: 1, version: 2 };
        assert_eq!(server.request(Request::Done(later, Ok(0))).sent, [(0.into(), confirmation)]);
    }
}

#[test]
fn a_failed_task_deletes_the_file_of_a_superseded_creation_but_no_replica() {
    for command in [advance(0, 3), copy(3)] {
        for (mut server, expected) in [(server(settings()), vec![Task::Delete(1)]), (holder(), vec![])] {
            let [first, second] =
                [advance(0, 2), command.clone()].map(|it| server.receive(0, it).indications.remove(0));
            server.request(Request::Done(first, Ok(0)));
            assert_eq!(server.request(Request::Done(second, Err(Failure::Full))).indications, expected);
        }
    }
}
