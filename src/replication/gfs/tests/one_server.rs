//! One chunk server whose tasks finish late or fail, while commands are repeated.

use super::super::chunk_server::{Request, Task};
use super::*;

/// Returns a server with version 1 of chunk 1.
fn holder() -> Process<ChunkServer> {
    let mut server = Process::new(ChunkServer::new(0.into(), settings()).unwrap(), 1, 3);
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

/// Returns `true` if the server, as the only replica, orders a write under version 1.
fn orders(server: &mut Process<ChunkServer>, offset: u32, bytes: u32) -> bool {
    let lease = Some(Lease::until(Duration::MAX));
    let location = Location { index: 0, handle: 1, version: 1, replicas: vec![1.into()], lease };
    let data = Attempt { client: 2.into(), ticket: Ticket::default(), number: 0 };
    !server.receive(2, Message::Write { data, location, offset: Some(offset), bytes }).indications.is_empty()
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
        assert_eq!(server.request(Request::Done(task, Ok(0))).sent, stored(2));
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
}
