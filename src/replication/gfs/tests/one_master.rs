//! One master: what it saves, its timers, deletion during a round, and messages that come late.

use super::*;
use crate::step::{Change, Effects};

/// Returns a master with file 1, and the chunk servers 1 and 2 in their second epoch.
fn master() -> Process<Master> {
    let mut master = Process::new(Master::new(settings()).unwrap(), 0, 4);
    master.request(at(0));
    [1, 2].into_iter().for_each(|server| _ = master.receive(server, heartbeat(2, &[])));
    assert!(ask(&mut master, 1, Query::Create(path("/a"), Access::Write)).saved.is_some());
    master
}

fn heartbeat(epoch: u64, replicas: &[(Handle, Version)]) -> Message {
    let (page, replicas) = ((0, Handle::MAX), replicas.to_vec());
    Message::Heartbeat(Heartbeat { epoch, page, replicas, renew: Vec::new(), is_full: false })
}

/// The client's first change stays open.
fn ask(master: &mut Process<Master>, sequence: u64, query: Query) -> Effects<Master> {
    let (ticket, floor) = (Ticket { incarnation: 1, sequence }, Ticket { incarnation: 1, sequence: 0 });
    master.receive(3, Message::Ask { ticket, floor, user: 0, query })
}

fn lease(master: &mut Process<Master>) -> Effects<Master> {
    ask(master, 9, Query::Lease { file: 1, index: 0, or_last: false, failed: None })
}

fn store(master: &mut Process<Master>, server: usize, epoch: u64) -> Effects<Master> {
    master.receive(server, Message::Stored { epoch, handle: 1, version: 1 })
}

#[test]
fn a_repeated_change_gets_its_first_result_even_after_a_restart() {
    let mut master = master();
    for (sequence, query) in (2..).zip([Query::Rename(path("/a"), path("/b")), Query::Delete(path("/b"))]) {
        let first = ask(&mut master, sequence, query.clone()).sent;
        assert!(matches!(first[..], [(_, Message::Reply(_, Ok(_)))]));
        master.restart();
        assert_eq!(ask(&mut master, sequence, query).sent, first);
    }
}

#[test]
fn a_chunk_and_a_version_are_saved_before_a_server_learns_of_them() {
    let (mut ready, mut restarted) = (master(), master());
    assert_eq!(lease(&mut ready).saved.unwrap().chunks[&1].proposed, 1);
    restarted.restart();
    assert_eq!(lease(&mut restarted).saved.unwrap().chunks[&1].proposed, 0);
}

#[test]
fn a_deletion_ends_the_round_and_only_known_handles_are_collected() {
    let mut master = master();
    lease(&mut master);
    store(&mut master, 1, 2);
    let replies = ask(&mut master, 2, Query::Delete(path("/a"))).sent;
    assert!(matches!(replies[..], [_, (_, Message::Reply(_, Err(Error::NotFound)))]));
    assert!(master.state.rounds.is_empty() && master.state.holders(1).is_empty());
    assert_eq!(master.receive(1, heartbeat(2, &[(1, 1), (2, 1)])).sent, [(1.into(), Message::Delete(1, Version::MAX))]);
}

#[test]
fn late_reports_neither_add_nor_remove_a_replica() {
    let mut master = master();
    lease(&mut master);
    store(&mut master, 1, 1);
    master.receive(1, heartbeat(1, &[(1, 1)]));
    assert_eq!(master.state.holders(1), []);
    store(&mut master, 1, 2);
    master.receive(1, heartbeat(2, &[]));
    assert_eq!(master.state.holders(1), [1.into()]);
    master.receive(1, heartbeat(3, &[]));
    assert_eq!(master.state.holders(1), []);
}

#[test]
fn an_open_change_is_made_although_a_later_one_has_overtaken_it() {
    let replies = ask(&mut master(), 0, Query::Create(path("/b"), Access::Write)).sent;
    assert!(matches!(replies[..], [(_, Message::Reply(_, Ok(_)))]), "{replies:?}");
}

#[test]
fn a_change_below_the_floor_is_ignored_although_its_result_is_forgotten() {
    let mut master = master();
    let ticket = Ticket { incarnation: 1, sequence: 2 };
    master.receive(3, Message::Ask { ticket, floor: ticket, user: 0, query: Query::Delete(path("/a")) });
    assert_eq!(ask(&mut master, 1, Query::Create(path("/a"), Access::Write)).sent, []);
    assert_eq!(master.state.read(0, &Query::Open(path("/a"))), Err(Error::NotFound));
}

#[test]
fn a_first_heartbeat_starts_the_timers_and_needs_no_poll_if_it_is_complete() {
    let (mut master, timeout) = (master(), settings().timeout);
    master.restart();
    let joined = master.receive(1, heartbeat(2, &[]));
    let set = |timer, after| Change::SetTimer(timer, after..after);
    assert_eq!(joined.changes, [set(Timer::Settled, timeout / 2), set(Timer::Silent(1.into()), timeout)]);
    assert_eq!(joined.sent, []);
}
