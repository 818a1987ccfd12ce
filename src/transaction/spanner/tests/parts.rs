//! Tests of a client or a server in isolation, and of the server's storage.

use super::super::server::{Leading, Storage};
use super::super::{Message, Name, WRITE_LIMIT};
use super::*;
use crate::by_hand::Process;
use crate::consensus::raft;
use crate::event::Module;
use crate::patch::Patch;
use crate::replication::group::{self, Group};
use crate::step::{Change, Effects, Input as Step};
use crate::transaction::Values;

type Alone = Client<String, u8, ()>;

/// Returns the client of one shard with three replicas, which gives up at its second timeout.
fn client() -> Process<Alone> {
    let config = Config::new(1, 3, |_: &String| 0).unwrap().timeouts(ms(100), Some(ms(200))).unwrap();
    Process::new(Client::new(config), 3, 4)
}

fn read_only(number: u64, key: &str) -> Request<String, u8> {
    Request::ReadOnly { number, now: reading(5, 5), keys: [key.to_string()].into(), at: None, replica: None }
}

fn response(number: u64, at: u64, is_leader: bool) -> Either<Message<String, u8>, ()> {
    Either::First(Message::Snapshot { number, timestamp: ms(at), result: Ok((Values::new(), None)), is_leader })
}

fn receivers(effects: Effects<Alone>) -> Vec<usize> {
    effects.sent.into_iter().map(|(to, _)| to.into()).collect()
}

#[test]
fn a_client_caches_the_leader_until_a_timeout() {
    let mut client = client();
    assert_eq!(receivers(client.request(read_only(1, "k"))), [0, 1, 2]);
    assert!(!client.state.is_idle());
    assert_eq!(client.receive(0, response(1, 4, false)).indications, [], "it answers an earlier use of the number");
    assert_eq!(client.receive(0, response(1, 5, false)).indications.len(), 1);
    assert_eq!(receivers(client.request(read_only(2, "k"))), [0, 1, 2]);
    client.receive(1, response(2, 5, true));
    assert_eq!(receivers(client.request(read_only(3, "k"))), [1]);
    assert_eq!(receivers(client.step(Step::Timeout(3))), [0, 1, 2]);
    assert_eq!(client.step(Step::Timeout(3)).indications, [Indication::Failed(3, Error::Unavailable)]);
}

#[test]
fn the_retransmission_timer_runs_while_an_operation_is_pending() {
    let mut client = client();
    assert_eq!(client.request(read_only(1, "k")).changes, [Change::SetTimer(1, ms(100)..ms(100))]);
    assert_eq!(client.receive(0, response(1, 5, true)).changes, [Change::CancelTimer(1)]);
}

#[test]
fn only_the_first_response_of_a_shard_to_a_snapshot_counts() {
    let mut client: Process<Alone> = Process::new(Client::new(Config::new(2, 2, String::len).unwrap()), 4, 5);
    let keys = ["", "k"].map(String::from).into();
    client.request(Request::ReadOnly { number: 1, now: reading(5, 5), keys, at: None, replica: None });
    client.receive(0, response(1, 5, true));
    let result = Err(Error::TooOld { oldest: ms(6) });
    client.receive(1, Either::First(Message::Snapshot { number: 1, timestamp: ms(5), result, is_leader: false }));
    assert_eq!(client.receive(2, response(1, 5, true)).indications, [Indication::Snapshot(1, ms(5), Values::new())]);
}

#[test]
fn the_limit_on_keys_and_writes_is_inclusive() {
    type Make = fn(String) -> Request<String, u8>;
    // A string has a terminator, a set a length, and an option a tag.
    let requests: [(Make, usize); 3] =
        [(|key| Request::Read(1, key), 1), (|key| read_only(2, &key), 9), (|key| Request::Write(1, key, None), 9)];
    for ((request, overhead), excess) in requests.into_iter().flat_map(|request| [(request, 0), (request, 1)]) {
        let mut client = client();
        client.request(Request::Begin { number: 1, now: reading(5, 5), first_begun: None });
        assert!(!client.state.is_idle());
        let effects = client.request(request("k".repeat(WRITE_LIMIT as usize - overhead + excess)));
        assert_eq!(matches!(effects.indications[..], [Indication::Failed(_, Error::TooLarge)]), excess == 1);
    }
}

#[test]
fn only_the_earliest_commit_wait_requests_a_clock_reading() {
    let mut database = Database::new();
    for (number, demands) in [(20, 1), (30, 0), (10, 1)] {
        database.begin(number, reading(0, number), &[]);
        assert_eq!(database.call(Request::Commit(number)).len(), demands);
    }
}

#[test]
fn a_response_for_an_earlier_use_of_a_number_is_ignored() {
    let mut database = Database::new();
    database.begin(1, reading(5, 5), &[]);
    database.submit(Request::Read(1, X));
    database.submit(Request::Abort(1));
    database.submit(Request::Begin { number: 1, now: reading(6, 6), first_begun: None });
    assert_eq!(database.settle(), [Indication::Failed(1, Error::NotOpen), Indication::Done(1)]);
    assert_eq!(database.call(Request::Read(1, X)), [Indication::Value(1, None)]);
    assert!(Error::Conflict.is_retryable() && !Error::Unknown.is_retryable());
}

type Replica = Server<u32, String, Group<Shard<u32, String>>>;

/// Returns two shards of three replicas on Raft, led by processes 0 and 3, and a client.
fn replicated() -> Cluster<Role<Replica, Client<u32, String, <Group<Shard<u32, String>> as Module>::Wire>>> {
    let config = Config::new(2, 3, |key: &u32| (key / Y) as usize).unwrap();
    let process = |id| Server::new(config.clone(), id).map_or(Role::Second(Client::new(config.clone())), Role::First);
    let mut cluster = Cluster::new((0..7).map(process).collect());
    for leader in [0, 3] {
        cluster.timeout(leader, Either::First(group::Timer::Log(raft::Timer::Election)));
        cluster.settle();
        cluster.request(leader, Either::First(reading(0, 0)));
        cluster.settle();
        assert_eq!(cluster.told[leader], [Either::First(Leading { is_leader: true })]);
    }
    cluster
}

#[test]
fn a_server_caches_other_leaders_until_its_next_clock_reading() {
    let mut cluster = replicated();
    for (number, votes) in [(1, 3), (3, 1), (5, 3)] {
        let begin = Request::Begin { number, now: reading(0, 1), first_begun: None };
        for request in
            [begin, Request::Write(number, X, None), Request::Write(number, Y, None), Request::Commit(number)]
        {
            cluster.request(6, Either::Second(request));
        }
        let mut sent = 0;
        while let Some((_, _, message)) = cluster.in_flight.front() {
            sent += usize::from(matches!(message, Either::First(Message::Vote(..))));
            cluster.deliver(0);
        }
        assert_eq!(sent, votes);
        if number == 3 {
            cluster.request(0, Either::First(reading(0, 0)));
        }
    }
}

#[test]
fn only_a_leader_with_a_valid_reading_feeds_the_log() {
    let mut cluster = replicated();
    cluster.request(1, Either::First(reading(1, 1)));
    cluster.request(0, Either::First(reading(2, 1)));
    let name = Name { begun: ms(1), client: 6.into(), number: 1, first_begun: ms(1) };
    cluster.act(1, |follower| follower.receive(6, Either::First(Message::Read(name, X))));
    assert_eq!(cluster.in_flight.len(), 0);
    cluster.timeout(4, Either::First(group::Timer::Log(raft::Timer::Election)));
    let (_, _, of_another_shard) = cluster.in_flight.pop_front().unwrap();
    cluster.restart(2);
    assert!(cluster.processes[2].receive(4, of_another_shard.clone()).is_empty());
    assert!(!cluster.processes[2].receive(1, of_another_shard).is_empty());
}

/// A list of pieces, and a counter.
#[derive(Clone, Debug, PartialEq)]
struct Pieces(Vec<u8>, u8);

impl Patch for Pieces {
    type Change = u8;

    fn change_since(&self, _: &Self) -> Option<u8> {
        Some(self.1)
    }

    fn apply(&mut self, counter: u8) {
        self.1 = counter;
    }

    fn piece(&self, number: usize) -> Option<impl serde::Serialize> {
        self.0.get(number)
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

#[test]
fn the_storage_of_a_server_changes_as_that_of_its_log_does() {
    let storage = |incarnation, log| Storage { incarnation, log };
    let (before, now) = (storage(1, Some(Pieces(vec![7], 0))), storage(2, Some(Pieces(vec![7], 5))));
    let (mut applied, mut followed, change) = (before.clone(), before.clone(), now.change_since(&before).unwrap());
    applied.apply(change);
    followed.follow(&now, change);
    assert_eq!([&applied, &followed], [&now, &now]);
    let (none, empty) = (storage(1, None), storage(1, Some(Pieces(Vec::new(), 0))));
    assert!(now.has_pieces_of(&before) && none.has_pieces_of(&empty) && now.change_since(&none).is_none());
    assert!(!now.has_pieces_of(&empty) && !now.has_pieces_of(&none) && !none.has_pieces_of(&now));
}

#[test]
fn a_repeated_read_does_not_queue_behind_a_writer() {
    let mut database = Database::new();
    (1..=3).for_each(|number| database.begin(number, reading(number, number), &[]));
    database.call(Request::Read(1, X));
    database.submit(Request::Read(3, X));
    database.0.settle_but(|_, to| to == CLIENT);
    database.call(Request::Write(2, X, None));
    assert_eq!(database.call(Request::Commit(2)), []);
    database.0.timeout(CLIENT, Either::Second(3));
    assert_eq!(database.settle(), [Indication::Value(3, None)]);
}

#[test]
fn a_coordinator_is_busy_until_the_acknowledgement_even_at_the_horizon() {
    let mut database = Database::new();
    database.begin(1, reading(0, 0), &[(X, "x"), (Y, "y")]);
    database.submit(Request::Commit(1));
    database.0.settle_but(|from, to| (from, to) == (1, 0));
    assert_eq!((database.shard(1).versions(), database.shard(1).is_idle()), (1, false));
}

#[test]
fn a_release_wakes_a_reader_before_a_younger_writer_and_other_keys_do_not_conflict() {
    let mut database = Database::new();
    database.begin(1, reading(1, 1), &[(X + 1, "x"), (Y, "y")]);
    database.submit(Request::Commit(1));
    database.0.settle_but(|from, to| (from, to) == (0, 1));
    database.begin(2, reading(2, 2), &[]);
    assert_eq!(database.call(Request::Read(2, X)), [Indication::Value(2, None)]);
    assert_eq!(database.call(Request::Read(2, X + 1)), []);
    database.begin(3, reading(3, 3), &[(X + 1, "z")]);
    assert_eq!(database.call(Request::Commit(3)), []);
    assert_eq!(database.tick(0), [Indication::Committed(1, ms(1)), Indication::Value(2, Some("x".into()))]);
}

#[test]
fn an_outcome_is_kept_while_a_duplicate_would_be_admitted() {
    let mut database = Database::new();
    database.write_at(10, &[(X, "x")]);
    database.tick(60_010);
    assert_eq!(database.shard(0).outcomes().count(), 1);
}
