//! The master's rounds for one chunk: when it grants a lease, copies a replica, and gives up a round.

use super::*;
use crate::step::Effects;

const CLIENT: usize = 5;

/// What the master has sent in one step.
#[derive(Debug, PartialEq)]
enum Sent {
    Advance(usize, Version),
    Copy(usize, Version),
    Extend(usize, Version),
    Delete(usize, Version),
    /// The version, and the replicas with the primary first.
    Grant(Version, Vec<usize>),
    Refusal(Error),
}
use Sent::*;

/// A master whose chunk servers have had time to report. File 1 exists, and only its first chunk is used.
struct Rounds(Process<Master>);

impl Rounds {
    fn new(settings: Settings, servers: &[usize]) -> Self {
        let mut master = Rounds(Process::new(Master::new(settings).unwrap(), 0, CLIENT + 1));
        master.0.request(at(0));
        servers.iter().for_each(|server| _ = master.report(*server, 1, None));
        master.0.step(Input::Timeout(Timer::Settled));
        master.0.receive(CLIENT, ask(Query::Create(path("/a"), Access::Write)));
        master
    }

    /// The first two servers have version 1, and the second has the lease until second 60.
    fn leased(settings: Settings, servers: &[usize]) -> Self {
        let mut master = Rounds::new(settings, servers);
        master.lease(None);
        assert_eq!(master.store(&servers[..2], 1), [Grant(1, vec![servers[1], servers[0]])]);
        master
    }

    fn lease(&mut self, failed: Option<Version>) -> Vec<Sent> {
        let failed = failed.map(|version| (1, version));
        sent(self.0.receive(CLIENT, ask(Query::Lease { file: 1, index: 0, or_last: false, failed })))
    }

    fn store(&mut self, servers: &[usize], version: Version) -> Vec<Sent> {
        let stored = Message::Stored { epoch: 1, handle: 1, version };
        servers.iter().flat_map(|server| sent(self.0.receive(*server, stored.clone()))).collect()
    }

    fn send(&mut self, server: usize, heartbeat: Heartbeat) -> Vec<Sent> {
        sent(self.0.receive(server, Message::Heartbeat(heartbeat)))
    }

    fn report(&mut self, server: usize, epoch: u64, version: Option<Version>) -> Vec<Sent> {
        self.send(server, heartbeat(epoch, version))
    }

    fn fill(&mut self, server: usize) -> Vec<Sent> {
        self.send(server, Heartbeat { is_full: true, ..heartbeat(1, None) })
    }

    fn renew(&mut self, server: usize, version: Version) -> Vec<Sent> {
        self.send(server, Heartbeat { renew: vec![(1, version)], ..heartbeat(1, None) })
    }

    fn suspect(&mut self, server: usize) -> Vec<Sent> {
        sent(self.0.step(Input::Timeout(Timer::Silent(server.into()))))
    }

    fn holders(&self) -> Vec<usize> {
        self.0.state.holders(1).into_iter().map(usize::from).collect()
    }

    fn saved(&self) -> &Chunk {
        &self.0.storage.as_ref().unwrap().chunks[&1]
    }
}

fn ask(query: Query) -> Message {
    Message::Ask { ticket: Ticket::default(), floor: Ticket::default(), user: 0, query }
}

fn heartbeat(epoch: u64, version: Option<Version>) -> Heartbeat {
    let replicas = Vec::from_iter(version.map(|version| (1, version)));
    Heartbeat { epoch, page: (0, Handle::MAX), replicas, renew: Vec::new(), is_full: false }
}

fn sent(effects: Effects<Master>) -> Vec<Sent> {
    let summarize = |(to, message): (Id, Message)| match message {
        Message::Advance { version, .. } => Advance(to.into(), version),
        Message::Copy { version, .. } => Copy(to.into(), version),
        Message::Extend(_, version, _) => Extend(to.into(), version),
        Message::Delete(_, below) => Delete(to.into(), below),
        Message::Reply(_, Ok(Answer::Chunk(Location { version, replicas, .. }))) => {
            Grant(version, replicas.into_iter().map(usize::from).collect())
        }
        Message::Reply(_, Err(error)) => Refusal(error),
        other => panic!("unexpected: {other:?}"),
    };
    effects.sent.into_iter().map(summarize).collect()
}

#[test]
fn a_new_chunk_needs_the_minimum_of_servers_with_room() {
    let mut master = Rounds::new(Settings { replicas: 3, ..settings() }, &[1, 2, 3]);
    master.fill(1);
    assert_eq!(master.lease(None), [Advance(2, 1), Advance(3, 1)]);
    assert_eq!(master.fill(2), [Refusal(Error::Full)]);
    assert_eq!(Rounds::new(settings(), &[1]).lease(None), [Refusal(Error::Unavailable)]);
}

#[test]
fn a_new_chunk_starts_over_if_a_member_loses_it() {
    let mut master = Rounds::new(settings(), &[1, 2]);
    master.lease(None);
    master.store(&[1], 1);
    assert_eq!(master.report(1, 2, None), [Advance(1, 2), Advance(2, 2)]);
}

#[test]
fn an_uncertain_clock_neither_starts_a_round_nor_grants_a_lease_at_its_end() {
    let [mut before, mut during] = [(); 2].map(|()| Rounds::new(settings(), &[1, 2, 3]));
    during.lease(None);
    for master in [&mut before, &mut during] {
        master.0.request(Reading { latest: Duration::MAX, ..at(0) });
    }
    assert_eq!(before.lease(None), [Refusal(Error::Unavailable)]);
    assert_eq!(during.store(&[1, 2], 1), [Refusal(Error::Unavailable)]);
}

#[test]
fn a_clock_that_is_uncertain_by_less_than_the_term_grants_a_lease() {
    let mut master = Rounds::new(settings(), &[1, 2]);
    master.0.request(Reading { latest: settings().lease / 2, ..at(0) });
    assert_eq!(master.lease(None), [Advance(1, 1), Advance(2, 1)]);
}

#[test]
fn a_lease_is_shared_until_it_fails_or_expires_and_stays_with_its_primary() {
    let mut master = Rounds::leased(settings(), &[1, 2]);
    assert_eq!(master.lease(None), [Grant(1, vec![2, 1])]);
    assert_eq!(master.lease(Some(1)), [Advance(2, 2), Advance(1, 2)]);
    assert_eq!(master.lease(None), [], "the round has ended the lease");
    assert_eq!(master.store(&[1, 2], 2), [Grant(2, vec![2, 1])]);
    assert_eq!(master.saved().version, 2);
    assert_eq!(master.lease(Some(1)), [Grant(2, vec![2, 1])]);
    master.0.request(at(60));
    assert_eq!(master.lease(None), [Advance(2, 3), Advance(1, 3)]);
}

#[test]
fn only_the_current_lease_is_extended_and_the_extension_is_saved() {
    let mut master = Rounds::leased(settings(), &[1, 2]);
    master.0.request(at(10));
    assert_eq!(master.renew(2, 1), [Extend(2, 1)]);
    assert_eq!(master.saved().primary(), Some((2.into(), Lease::until(Duration::from_secs(70)))));
    master.lease(Some(1));
    master.store(&[2], 2);
    assert_eq!(master.renew(2, 1), []);
    master.store(&[1], 2);
    assert_eq!(master.renew(2, 1), []);
}

#[test]
fn a_suspected_primary_is_replaced_only_after_its_lease() {
    let mut master = Rounds::leased(Settings { min_replicas: 1, ..settings() }, &[1, 2]);
    assert_eq!(master.suspect(2), []);
    master.0.request(at(59));
    assert_eq!(master.lease(None), [Refusal(Error::Unavailable)]);
    master.0.request(at(60));
    assert_eq!(master.lease(None), [Advance(1, 2)]);
    assert_eq!(master.store(&[1], 2), [Grant(2, vec![1])]);
}

#[test]
fn a_chunk_that_lacks_replicas_is_unavailable_and_no_copy_starts() {
    let mut master = Rounds::leased(settings(), &[1, 2, 3]);
    master.fill(3);
    assert_eq!(master.suspect(1), []);
    assert_eq!(master.lease(None), [Refusal(Error::Unavailable)]);
    assert_eq!(master.report(2, 2, None), []);
    assert!(master.0.state.rounds.is_empty());
    assert_eq!(master.0.state.read(0, &Query::Locate(1, 0)), Err(Error::Unavailable));
}

#[test]
fn a_heartbeat_repeats_the_command_until_its_server_has_the_new_version() {
    let mut master = Rounds::leased(settings(), &[1, 2]);
    master.lease(Some(1));
    assert_eq!(master.report(1, 1, Some(1)), [Advance(1, 2)]);
    assert_eq!(master.report(1, 1, Some(2)), []);
    assert_eq!(master.report(2, 1, Some(2)), [Grant(2, vec![2, 1])]);
}

#[test]
fn a_lost_replica_is_copied_after_the_others_have_a_new_version() {
    let mut master = Rounds::leased(settings(), &[1, 2]);
    assert_eq!(master.report(1, 2, None), [Advance(2, 2)]);
    assert_eq!(master.store(&[2], 2), [Copy(1, 2)]);
    assert_eq!(master.report(1, 2, Some(2)), []);
    assert!(master.0.state.rounds.is_empty() && master.holders() == [1, 2]);
}

#[test]
fn a_round_starts_over_if_a_member_loses_its_replica_or_the_target_fails_or_is_full() {
    let mut master = Rounds::leased(settings(), &[1, 2, 3, 4]);
    master.lease(Some(1));
    assert_eq!(master.report(1, 2, None), [Advance(2, 3)]);
    assert_eq!(master.suspect(1), [Advance(2, 4)]);
    assert_eq!(master.store(&[2], 4), [Copy(3, 4)]);
    assert_eq!(master.fill(3), [Advance(2, 5)]);
    assert_eq!(master.store(&[2], 5), [Copy(4, 5)]);
}

#[test]
fn an_extra_replica_becomes_stale_and_is_deleted_only_while_the_chunk_has_enough() {
    let mut master = Rounds::leased(Settings { min_replicas: 1, ..settings() }, &[2, 3]);
    assert_eq!(master.report(1, 1, Some(1)), [Advance(3, 2), Advance(1, 2)], "the primary stays");
    assert_eq!(master.store(&[1, 3], 2), []);
    assert_eq!(master.report(2, 1, Some(1)), [Delete(2, 2)]);
    assert_eq!(master.holders(), [1, 3]);
    master.suspect(1);
    assert_eq!(master.report(2, 1, Some(1)), []);
}

/// A second copy would fail for lack of room, and the chunk would get no lease until files are deleted.
#[test]
fn a_round_does_not_wait_for_a_target_that_an_earlier_copy_has_filled() {
    let mut master = Rounds::leased(settings(), &[1, 2, 3]);
    master.suspect(1);
    assert_eq!(master.store(&[2], 2), [Copy(3, 2)]);
    master.suspect(3);
    master.report(3, 1, None);
    master.0.step(Input::Timeout(Timer::Settled));
    assert_eq!(master.lease(None), [Advance(2, 3)]);
    master.store(&[3], 2);
    assert_eq!(master.store(&[2], 3), [Copy(3, 3)]);
    assert_eq!(master.fill(3), [Advance(2, 4), Advance(3, 4)]);
    assert_eq!(master.store(&[2, 3], 4), [Grant(4, vec![2, 3])]);
}
