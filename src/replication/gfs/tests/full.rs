//! Replicas that have no room to grow, and the pace of repairs.

use super::*;

/// Returns a cell whose first chunk is written, and in which these servers have reported that they are full.
fn written(replicas: usize, min_replicas: usize, full: &[usize]) -> Cell {
    let mut cell = Cell::new(Settings { replicas, min_replicas, ..settings() });
    cell.write(0).unwrap();
    for server in full {
        cell.server(*server, chunk_server::Request::Full(true));
        cell.heartbeat(*server);
    }
    cell
}

/// Reports a full replica, and returns the members of the chunk's round.
fn report(cell: &mut Cell, server: usize, version: Version) -> Vec<usize> {
    cell.cluster.act(0, |master| master.receive(server, Message::Full(1, version)));
    cell.master().rounds.get(&1).iter().flat_map(|round| &round.members).map(|id| usize::from(*id)).collect()
}

#[test]
fn a_full_replica_is_dropped_only_if_a_spare_or_enough_others_have_room() {
    for (replicas, min_replicas, full, members) in [
        (2, 2, &[][..], &[2][..]),
        (2, 2, &[3], &[]),
        (2, 1, &[3], &[2]),
        (3, 2, &[], &[2, 3]),
        (3, 2, &[3], &[]),
        (1, 1, &[], &[]),
    ] {
        let mut cell = written(replicas, min_replicas, full);
        assert_eq!(report(&mut cell, 1, 1), members, "{replicas} {min_replicas} {full:?}");
        assert!(cell.master().servers[&1.into()].is_full);
    }
}

#[test]
fn only_a_full_primary_ends_the_lease_and_other_reports_are_ignored() {
    for (server, version, members, has_lease) in [(1, 1, 1, true), (2, 1, 1, false), (2, 2, 0, true), (3, 1, 0, true)] {
        let mut cell = written(2, 2, &[]);
        assert_eq!(report(&mut cell, server, version).len(), members);
        assert_eq!(cell.master().saved.chunks[&1].primary().is_some(), has_lease);
    }
}

#[test]
fn a_full_replica_ends_a_copy_and_the_last_replica_is_kept() {
    let mut cell = written(3, 1, &[]);
    cell.cluster.timeout(0, Either::First(Timer::Silent(3.into())));
    cell.cluster.timeout(3, Either::Second(Either::First(())));
    assert_eq!(report(&mut cell, 1, 1), [2]);
    assert_eq!(report(&mut cell, 2, 1), [2]);
    let mut cell = written(3, 1, &[]);
    cell.server(3, chunk_server::Request::Damaged(1));
    cell.cluster.deliver(0);
    assert_eq!((report(&mut cell, 1, 1), cell.master().targets.len()), (vec![2], 0));
    let mut cell = written(2, 2, &[]);
    cell.server(1, chunk_server::Request::Damaged(1));
    cell.cluster.deliver(0);
    assert_eq!((cell.master().targets.len(), report(&mut cell, 2, 1)), (1, vec![2]));
    let mut cell = written(3, 2, &[]);
    cell.server(3, chunk_server::Request::Damaged(1));
    cell.cluster.deliver(0);
    assert_eq!(report(&mut cell, 1, 1), [2, 1], "only one replica at a time may be missing");
}

#[test]
fn a_full_primary_reports_once_and_accepts_no_lease_again() {
    let mut server = Process::new(ChunkServer::new(0.into(), settings()).unwrap(), 1, 3);
    let (lease, data) =
        (Lease::until(Duration::from_secs(9)), Attempt { client: 2.into(), ticket: Ticket::default(), number: 0 });
    server.request(chunk_server::Request::Clock(at(0)));
    server.receive(0, Message::Advance { epoch: 1, handle: 1, base: 0, version: 1 });
    server.receive(0, Message::Extend(1, 1, lease));
    let write = chunk_server::Task::Write(Mutation { handle: 1, version: 1, serial: 0, data, extent: place(0, 1, 2) });
    let reports = [(); 2].map(|()| server.request(chunk_server::Request::Done(write.clone(), Err(Failure::Full))).sent);
    assert_eq!(reports, [vec![(0.into(), Message::Full(1, 1))], vec![]]);
    server.receive(0, Message::Extend(1, 1, lease));
    assert!(!server.state.is_primary(1));

    (1..=2).for_each(|version| _ = server.receive(2, Message::Renew(1, version)));
    let heartbeat = server.step(Input::Timeout(())).sent;
    assert!(matches!(&heartbeat[..], [(_, Message::Heartbeat(it))] if it.renew == [(1, 1)]), "{heartbeat:?}");
}

#[test]
fn each_copy_starts_the_next_without_a_heartbeat() {
    let mut cell = Cell::new(settings());
    (0..30).for_each(|index| _ = cell.write(index).unwrap());
    cell.cluster.timeout(0, Either::First(Timer::Silent(1.into())));
    cell.cluster.act(0, |master| master.receive(3, Message::Copied { epoch: 0, handle: 1, version: 2 }));
    assert_eq!(cell.master().holders(1), [2.into()], "a report from an earlier epoch is void");
    cell.cluster.act(0, |master| master.receive(2, Message::Stored { epoch: 1, handle: 1, version: 2 }));
    cell.cluster.act(0, |master| master.receive(3, Message::Copied { epoch: 1, handle: 1, version: 2 }));
    assert_eq!((cell.master().targets.len(), cell.master().targets.contains_key(&1)), (4, false));
    cell.settle();
    assert!((1..=30).all(|handle| cell.master().holders(handle).len() == 2));
}
