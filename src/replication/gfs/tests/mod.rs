//! What the systems do not check: the source's examples, the namespace, limits, and long sequences of late messages.

mod full;
mod one_chunk;
mod one_client;
mod one_master;
mod one_server;

use super::chunk_server;
use super::client::{self, Indication, Operation};
use super::master::Timer;
use super::*;
use crate::by_hand::{Cluster, Process};
use crate::stack::{Either, Role};
use crate::step::Input;
use crate::time::clock::Reading;
use crate::time::lease::Lease;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::time::Duration;

fn settings() -> Settings {
    Settings { chunk_bytes: 2, record_bytes: 2, replicas: 2, ..Settings::default() }
}

fn at(seconds: u64) -> Reading {
    Reading::around(Duration::from_secs(seconds), Duration::ZERO)
}

fn path(path: &str) -> Path {
    path.parse().unwrap()
}

/// The master, chunk servers 1 to 3, and clients 4 and 5, which act for the users 4 and 5. File 1 exists.
struct Cell {
    cluster: Cluster<Role<Master, Role<ChunkServer, Client>>>,
    results: BTreeMap<u64, Result<Answer, Error>>,
    /// The transfers of operations other than 0, which the test completes.
    held: BTreeMap<u64, Attempt>,
}

impl Cell {
    fn new(settings: Settings) -> Self {
        let server = Role::Second(Role::First(ChunkServer::new(0.into(), settings).unwrap()));
        let client = |user| Role::Second(Role::Second(Client::new(0.into(), user, settings).unwrap()));
        let master = Role::First(Master::new(settings).unwrap());
        let cluster = Cluster::new(vec![master, server.clone(), server.clone(), server, client(4), client(5)]);
        let mut cell = Cell { cluster, results: BTreeMap::new(), held: BTreeMap::new() };
        cell.set_time(0);
        (1..=3).for_each(|server| cell.server(server, chunk_server::Request::Found(Vec::new())));
        cell.ask(4, Query::Create(path("/file"), Access::Write)).unwrap();
        cell.cluster.timeout(0, Either::First(Timer::Settled));
        cell
    }

    fn set_time(&mut self, seconds: u64) {
        self.cluster.request(0, Either::First(at(seconds)));
        (1..=3).for_each(|server| self.server(server, chunk_server::Request::Clock(at(seconds))));
    }

    fn server(&mut self, server: usize, request: chunk_server::Request) {
        self.cluster.request(server, Either::Second(Either::First(request)));
    }

    fn client(&mut self, client: usize, request: client::Request) {
        self.cluster.request(client, Either::Second(Either::Second(request)));
    }

    fn heartbeat(&mut self, server: usize) {
        self.cluster.timeout(server, Either::Second(Either::First(())));
        self.settle();
    }

    fn master(&self) -> &master::State {
        let Either::First(master) = &self.cluster.processes[0].state else { unreachable!() };
        master
    }

    /// Delivers all messages. Every task and transfer succeeds, and replicas are empty when their version changes.
    fn settle(&mut self) {
        let mut steps = 0;
        while !self.cluster.in_flight.is_empty() || self.cluster.told.iter().any(|told| !told.is_empty()) {
            steps += 1;
            assert!(steps < 2_000, "the processes do not become idle");
            self.cluster.deliver(0);
            for id in 1..=5 {
                for indication in std::mem::take(&mut self.cluster.told[id]) {
                    match indication {
                        Either::Second(Either::First(task)) => {
                            self.server(id, chunk_server::Request::Done(task, Ok(0)))
                        }
                        Either::Second(Either::Second(Indication::Transfer(0, attempt, _))) => {
                            self.client(id, client::Request::Transferred(attempt, true));
                        }
                        Either::Second(Either::Second(Indication::Transfer(number, attempt, _))) => {
                            self.held.insert(number, attempt);
                        }
                        Either::Second(Either::Second(Indication::Ended(number, result))) => {
                            self.results.insert(number, result);
                        }
                        _ => {}
                    }
                }
            }
        }
    }

    /// Returns [`Error::Unavailable`] if the operation waits.
    fn run(&mut self, client: usize, operation: Operation) -> Result<Answer, Error> {
        self.client(client, client::Request::Start(0, operation));
        self.settle();
        self.results.remove(&0).unwrap_or(Err(Error::Unavailable))
    }

    fn ask(&mut self, client: usize, query: Query) -> Result<Answer, Error> {
        self.run(client, Operation::Query(query))
    }

    fn write(&mut self, index: u32) -> Result<Answer, Error> {
        self.run(4, Operation::Write { file: 1, index, offset: 0, bytes: 1 })
    }
}

/// Figure 2.58 of the source: a chunk holds two records, and a rejected record is retried in the next chunk.
#[test]
fn six_appends_fill_three_chunks_in_the_order_of_arrival() {
    let mut cell = Cell::new(settings());
    (1..=6).for_each(|record| {
        cell.client(4 + record as usize % 2, client::Request::Start(record, Operation::Append(1, 1)))
    });
    // The order in which the records arrive at the first, the second and the third primary.
    for record in [&[1, 2, 3, 4, 5, 6][..], &[4, 5, 3, 6], &[6, 3]].concat() {
        cell.settle();
        cell.client(4 + record as usize % 2, client::Request::Transferred(cell.held[&record], true));
    }
    cell.settle();
    for (position, record) in (0..).zip([1, 2, 4, 5, 6, 3]) {
        assert_eq!(cell.results[&record], Ok(Answer::Written { index: position / 2, offset: position % 2 }));
    }
}

/// Figures 2.56 and 2.57 of the source: once the location is cached, the master takes no part.
#[test]
fn cached_operations_send_the_documented_number_of_messages() {
    let mut cell = Cell::new(Settings { replicas: 3, ..settings() });
    cell.write(0).and(cell.run(4, Operation::Read(1, 0))).unwrap();
    cell.client(4, client::Request::Start(1, Operation::Read(1, 0)));
    cell.client(4, client::Request::Start(2, Operation::Append(1, 1)));
    assert_eq!(cell.cluster.settle(), 0);
    cell.settle();
    cell.client(4, client::Request::Transferred(cell.held[&2], true));
    let mut messages = cell.cluster.settle();
    for server in 1..=3 {
        let Some(Either::Second(Either::First(task))) = cell.cluster.told[server].pop() else { panic!("no task") };
        cell.server(server, chunk_server::Request::Done(task, Ok(2)));
        messages += cell.cluster.settle();
    }
    assert_eq!(messages, 6);
    cell.cluster.timeout(4, Either::Second(Either::Second(client::Timer::Cache)));
    cell.client(4, client::Request::Start(3, Operation::Read(1, 0)));
    assert_eq!(cell.cluster.settle(), 2);
}

#[test]
fn a_lease_is_renewed_while_it_is_used_and_replaced_once_it_has_expired() {
    let mut cell = Cell::new(settings());
    let lease = |cell: &Cell| cell.master().saved.chunks[&1].grant.as_ref().map(|grant| (grant.version, grant.lease));
    let until = |version, seconds| Some((version, Some(Lease::until(Duration::from_secs(seconds)))));
    cell.write(0).unwrap();
    cell.set_time(50);
    cell.heartbeat(2);
    cell.set_time(100);
    cell.heartbeat(2);
    cell.write(0).unwrap();
    assert_eq!(lease(&cell), until(1, 110));
    cell.set_time(110);
    cell.write(0).unwrap();
    assert_eq!(lease(&cell), until(2, 170));
    cell.cluster.request(0, Either::First(at(5)));
    assert_eq!(cell.master().now, at(110));
    cell.cluster.request(0, Either::First(Reading { latest: Duration::MAX, ..at(110) }));
    assert_eq!(cell.write(1), Err(Error::Unavailable));
}

#[test]
fn the_namespace_enforces_rights_and_lists_in_pages() {
    let mut cell = Cell::new(settings());
    for (name, others) in
        [("/d/none", Access::None), ("/d/read", Access::Read), ("/d.", Access::Write), ("/e", Access::Write)]
    {
        cell.ask(4, Query::Create(path(name), others)).unwrap();
    }
    assert_eq!(cell.run(5, Operation::Read(2, 0)), Err(Error::Denied));
    assert_eq!(cell.run(4, Operation::Read(2, 0)), Ok(Answer::Hole));
    assert_eq!(cell.run(5, Operation::Read(3, 0)), Ok(Answer::Hole));
    assert_eq!(cell.run(5, Operation::Append(3, 1)), Err(Error::Denied));
    assert_eq!(cell.ask(5, Query::Rename(path("/d/read"), path("/x"))), Err(Error::Denied));
    assert_eq!(cell.ask(4, Query::Rename(path("/d/read"), path("/e"))), Err(Error::Exists));
    assert_eq!(cell.ask(4, Query::Delete(path("/x"))), Err(Error::NotFound));
    let list =
        |directory: &str, after: Option<&str>| Query::List { directory: Some(path(directory)), after: after.map(path) };
    assert_eq!(cell.ask(5, list("/d", None)), Ok(Answer::Paths(vec![path("/d/none"), path("/d/read")])));
    assert_eq!(cell.ask(5, list("/d", Some("/d/none"))), Ok(Answer::Paths(vec![path("/d/read")])));
    (0..300).for_each(|number| _ = cell.ask(4, Query::Create(path(&format!("/m/{number}")), Access::Read)));
    assert!(matches!(cell.ask(5, list("/m", None)), Ok(Answer::Paths(paths)) if paths.len() == LIST_MAX));
    assert!(crate::size::of(&cell.master().saved) < 305 * 80, "old results are forgotten");
}

#[test]
fn a_path_names_one_file_and_is_free_after_a_rename_or_a_deletion() {
    let mut cell = Cell::new(settings());
    let create = |name| Query::Create(path(name), Access::Read);
    let file = |id, others, chunks| Ok(Answer::File(Metadata { id, owner: 4, others, chunks }));
    assert_eq!(cell.ask(4, create("/file")), Err(Error::Exists));
    cell.write(2).unwrap();
    assert_eq!(cell.ask(4, Query::Rename(path("/file"), path("/new"))), file(1, Access::Write, 3));
    assert_eq!(cell.ask(4, create("/file")), file(2, Access::Read, 0));
    cell.ask(4, Query::Delete(path("/new"))).unwrap();
    assert_eq!(cell.ask(4, Query::Stat(1)), Err(Error::NotFound));
    assert!(cell.master().saved.handles.is_empty());
    assert_eq!(cell.ask(4, create("/new")), file(3, Access::Read, 0));
}

#[test]
fn an_append_goes_to_the_last_chunk_and_a_write_to_its_own() {
    let mut cell = Cell::new(settings());
    cell.write(2).unwrap();
    assert_eq!(cell.run(5, Operation::Append(1, 1)), Ok(Answer::Written { index: 2, offset: 1 }));
    assert_eq!(cell.write(0), Ok(Answer::Written { index: 0, offset: 0 }));
}

#[test]
fn invalid_paths_sizes_and_settings_are_refused() {
    use PathError::*;
    let bad =
        [("", Relative), ("a", Relative), ("/", EmptyComponent), ("/a/", EmptyComponent), ("/.", Dots), ("/\0", Nul)];
    bad.into_iter().for_each(|(path, error)| assert_eq!(path.parse::<Path>(), Err(error)));
    assert!("/a".repeat(512).parse::<Path>().is_ok() && "/..a/ü".parse::<Path>().is_ok());
    assert_eq!(("/a".repeat(512) + "a").parse::<Path>(), Err(TooLong(1025)));
    assert!(serde_json::from_str::<Path>("\"/..\"").is_err());
    let larger = Settings { chunk_bytes: 4, ..settings() };
    assert_eq!(Cell::new(larger).run(4, Operation::Append(1, 3)), Err(Error::Size { bytes: 3, limit: 2 }));
    let mut cell = Cell::new(settings());
    assert_eq!(cell.run(4, Operation::Append(1, 3)), Err(Error::Size { bytes: 3, limit: 2 }));
    assert_eq!(cell.run(4, Operation::Append(1, 0)), Err(Error::Size { bytes: 0, limit: 2 }));
    assert_eq!(
        cell.run(4, Operation::Write { file: 1, index: 0, offset: 1, bytes: 2 }),
        Err(Error::Size { bytes: 2, limit: 1 })
    );
    assert_eq!(cell.write(u32::MAX), Err(Error::FileTooLarge));
    let changes: [(&str, fn(&mut Settings)); 10] = [
        ("chunk_bytes (0)", |all| all.chunk_bytes = 0),
        ("chunk_bytes (67108865)", |all| all.chunk_bytes = CHUNK_BYTES_MAX + 1),
        ("record_bytes (3)", |all| all.record_bytes = 3),
        ("min_replicas (3)", |all| all.min_replicas = 3),
        ("copies (0)", |all| all.copies = 0),
        ("page_chunks (0)", |all| all.page_chunks = 0),
        ("heartbeat (0ns)", |all| all.heartbeat = Duration::ZERO),
        ("heartbeat (10s)", |all| all.heartbeat = all.timeout),
        ("heartbeat (1s)", |all| all.lease = all.heartbeat),
        ("deadline (10s)", |all| all.deadline = all.timeout),
    ];
    for (start, change) in changes {
        let mut settings = settings();
        change(&mut settings);
        assert!(Master::new(settings).unwrap_err().to_string().starts_with(start));
    }
}

#[test]
fn a_restarted_master_polls_all_pages_and_copies_few_replicas_at_a_time() {
    let mut cell = Cell::new(settings());
    (0..450).for_each(|index| _ = cell.write(index).unwrap());
    let counts = |cell: &Cell| Vec::from_iter(cell.master().servers.values().map(|server| server.replicas.len()));
    assert_eq!(counts(&cell), [300; 3]);
    cell.cluster.restart(0);
    (1..=3).for_each(|server| cell.heartbeat(server));
    assert_eq!(counts(&cell), [300; 3]);
    assert!(cell.master().saved.chunks.values().all(|chunk| chunk.proposed == 1), "no replica was taken for lost");
    cell.cluster.timeout(0, Either::First(Timer::Settled));
    cell.cluster.timeout(0, Either::First(Timer::Silent(1.into())));
    assert_eq!(cell.master().targets.len(), 4);
    (0..200).for_each(|round| cell.heartbeat(2 + round % 2));
    assert_eq!(counts(&cell), [450; 2]);
}

#[test]
fn full_servers_get_no_replica() {
    let mut cell = Cell::new(settings());
    for (full, result) in [(1, Ok(Answer::Written { index: 1, offset: 0 })), (2, Err(Error::Full))] {
        cell.server(full, chunk_server::Request::Full(true));
        cell.heartbeat(full);
        assert_eq!(cell.write(full as u32), result);
    }
    assert_eq!(cell.master().holders(1), [2, 3].map(Id::from));
    assert_eq!(cell.run(4, Operation::Read(1, 2)), Ok(Answer::Hole));
}

#[test]
fn a_client_turns_to_a_shadow_and_gives_up_at_its_deadline() {
    let mut client = Process::new(Client::new(0.into(), 0, settings()).unwrap(), 1, 2);
    let ticket = |sequence| Ticket { incarnation: 1, sequence };
    let stat = |number| client::Request::Start(number, Operation::Query(Query::Stat(1)));
    assert_eq!(client.request(stat(7)).indications, []);
    let retried = client.step(Input::Timeout(client::Timer::Retry(ticket(0))));
    assert_eq!(retried.indications, [Indication::Unanswered(7, ticket(0), Query::Stat(1))]);
    assert_eq!(client.request(stat(8)).indications, [Indication::Unanswered(8, ticket(1), Query::Stat(1))]);
    let shadowed = client.request(client::Request::Shadowed(ticket(1), Err(Error::NotFound)));
    assert_eq!(shadowed.indications, [Indication::Ended(8, Err(Error::NotFound))]);
    client.receive(0, Message::Reply(ticket(0), Err(Error::Unavailable)));
    assert_eq!(client.request(stat(9)).indications, []);
    let expired = client.step(Input::Timeout(client::Timer::Deadline(ticket(0))));
    assert_eq!(expired.indications, [Indication::Ended(7, Err(Error::TimedOut))]);
    assert_eq!(
        client.request(client::Request::Cancel(ticket(2))).indications,
        [Indication::Ended(9, Err(Error::TimedOut))]
    );
}
