//! The systems of [`synod::replication::gfs`]. Process 0 is the master, then come the chunk servers, then the clients.
//!
//! The master is one process here. [`assembled`] replicates it, and is simulated.

use disk::{ServerHost, ServerInput};
use hosts::{ClientHost, DEADLINE, MasterHost, MasterInput, TERM, TIMEOUT, UNIT, Wire, after};
use properties::{DURABLE, FRESH, History, agreeing, current, ending, every_replica, restoring, safe};
use properties::{succeeding, without_retries};
use synod::by_hand;
use synod::replication::gfs::chunk_server::Request;
use synod::replication::gfs::client::Operation;
use synod::replication::gfs::{Access, Answer, ChunkServer, Client, Error, Failure, Master, Message, Query, Settings};
use synod::stack::{Either, Role};
use synod::stateright::actor::Id;
use synod::system::{Faults, Limit, Network, Parameter, Script, System, Timing};
use synod::time::clock::Reading;
use synod_testkit::Algorithm;
use timers::ClientTimers;

pub mod assembled;
mod directory;
pub mod disk;
pub mod hosts;
mod picture;
pub mod properties;
mod requests;
mod soak;
pub mod spec;
mod steps;
mod timers;

/// Returns the registry entry for GFS.
pub fn algorithm() -> Algorithm {
    Algorithm::new("gfs")
        .family("replication")
        .summary("GFS: a master grants leases on chunks, whose primaries order writes and record appends")
        .cases(Systems::all())
        .conformance("Gfs.tla", spec::suite)
        .known_as("Google File System", &["record-append", "distributed-file-system"])
        .view(picture::draw)
}

const APPEND: Operation = Operation::Append(1, 1);
const LARGE: Operation = Operation::Append(1, 2);
const READ: Operation = Operation::Read(1, 0);

/// One client or two, each with one append.
const ONE: &[&[Operation]] = &[&[APPEND]];
const TWO: &[&[Operation]] = &[&[APPEND], &[APPEND]];

const fn write(index: u32) -> Operation {
    Operation::Write { file: 1, index, offset: 0, bytes: 1 }
}

/// Returns the states of a client that sends `queries` at once over FIFO links. One precedes that. In the others, the
/// master has answered some, and the client has received some of those answers.
const fn pipelined(queries: u64) -> u64 {
    1 + (queries + 1) * (queries + 2) / 2
}

systems! {
    /// two clients append records to three replicas, and one reads
    concurrent_appends: verified(492,
        live(3, agreeing(Setup { replicas: 3, ..Setup::new(3) }.system(&[&[APPEND, READ], &[APPEND]]))));
    /// two clients append records that do not fit into one chunk
    append_overflows_chunk: verified(200, live(2, agreeing(Setup::new(2).system(&[&[APPEND], &[LARGE]]))));
    /// two clients overwrite the same byte
    concurrent_overwrites: verified(116, live(2, agreeing(Setup::new(2).system(&[&[write(0)], &[write(0)]]))));
    /// changes of the namespace are duplicated, and take effect once
    duplicated_namespace_changes: verified(237, namespace());
    /// a replica lacks the pushed data, and the client retries under a new lease
    write_fails: verified(2_438, live(2, failing(Failure::Refused, Setup::patient(2).system(TWO))));
    /// the disk of the primary fills up, and the master replaces that replica without waiting for its lease
    full_replica_replaced: verified(4_302, live(1, at_server(2, &[ServerInput::Fill], Setup::patient(3).system(ONE))));
    /// the disk of a replica is full, no server can take its place, and the client gets that error
    disk_full: verified(90, ending(at_server(1, &[ServerInput::Fill], Setup::patient(2).system(ONE)))
        .sometimes("an append fails").history(|history| history.errors.contains(&Error::Full)));
    /// a replica reports a full disk to a master that has restarted and does not know it yet; safety only
    disk_full_during_master_restart: verified(136, full_during_restart());
    /// a push over a slow link takes longer than the client's timeout, but advances
    slow_link: verified(26, without_retries(live(1, Setup { push_units: 3, ..Setup::patient(2) }.system(ONE))));
    /// the clock of the primary, and then that of one master of three, is far ahead
    fast_clock_outvoted: verified(48, without_retries(live(1, at_server(2,
        &[ServerInput::Clocks(60, [0; 3]), ServerInput::Clocks(0, [0, 60, 0])], Setup::new(2).system(ONE)))));
    /// the primary crashes, and its lease expires although the master's own clock has stopped
    stopped_clock_outvoted: verified(2_718, recovering(
        Setup { master_clock: |_| Some(after(0)), ..Setup::timed(3) }.system(ONE).crash_stop(among(2..=2))));
    /// the primary's lease ends unless its heartbeat has it extended; safety only
    lease_expires: verified(1_171, succeeding(2, expiring()));
    /// the primary is suspected falsely, and is replaced once its lease has expired; safety only
    primary_replaced: verified(10_520,
        succeeding(2, at_server(1, &[ServerInput::Clock(1)], at_server(2, &[ServerInput::Clock(1)], suspected(TWO)))));
    /// any chunk server crashes, with synchronous timeouts
    chunk_server_crashes: verified(5_308, recovering(Setup::timed(3).system(ONE).crash_stop(among(1..=3))));
    /// three replicas, of which two suffice for a write, as by default; any of them crashes
    one_of_three_replicas_crashes: resizable(14_303, [Parameter::new("processes", 5, 5..=7)], |[n]| {
        live(2, Setup { replicas: 3, ..Setup::timed(n - 2) }.system(&[&[APPEND, READ]]).crash_stop(among(1..=n - 2)))
    });
    /// a replica is damaged or unreadable, and is restored from the other
    replica_corrupted: verified(8_568, recovering(damaged(Setup::timed(2).system(ONE))));
    /// the primary restarts, and forgets its lease
    primary_restarts: verified(1_644, recovering(at_server(2, &[ServerInput::Restart], Setup::timed(2).system(ONE))));
    /// the master restarts, and rebuilds the locations from heartbeats
    master_restarts: verified(5_204,
        restoring(live(2, at_master(&[MasterInput::Restart], Setup::timed(2).system(&[&[APPEND, READ]])))));
    /// a server is suspected falsely, and the extra replica is deleted when it returns
    extra_replica_deleted: verified(17_887, recovering(at_master(&[suspect(1)], Setup::timed(3).system(ONE))));
    /// one message is lost
    message_loss: verified(1_773, live(1, Setup::timed(2).system(ONE).network(network().loss(1))));
    /// the primary is suspected falsely, and reports its replica after it has become stale; safety only
    stale_replica: verified(40_659, succeeding(2, at_server(2, &[ServerInput::Heartbeat], suspected(TWO))));
    /// a message is duplicated, and a replica is damaged; safety only
    duplication_and_corruption: verified(
        5_779, succeeding(1, damaged(Setup::new(2).system(ONE).network(network().duplication(1)))),
    );
    /// disks are slow, the client times out at any time, and a chunk server restarts; safety only
    slow_disks: verified(1_409,
        succeeding(1, crashing(1, Setup { slow_disks: true, ..Setup::new(2) }.retrying().system(ONE))));
    /// the master crashes at any time, and the client times out; safety only
    master_crashes: verified(3_972, succeeding(1,
        crashing(0, at_server(1, &[ServerInput::Heartbeat], Setup::new(2).degraded().retrying().system(ONE)))));
    /// a client restarts during or between two changes of the namespace, on fair-loss links
    client_restarts: verified(228, client_restarts());
    /// a file is deleted, and its replicas are collected
    file_deletion: verified(347, deletion());
    /// a server with replicas of two chunks crashes, and they are copied one at a time
    two_chunks_rereplicated: verified(13_976, restoring(live(2,
        Setup { copies: 1, ..Setup::timed(3) }.system(&[&[LARGE, LARGE]]).crash_stop(among(1..=1)))));
    /// a server crashes, and so does the server that gets the copy
    rereplication_target_crashes: verified(23_639,
        recovering(Setup::timed(4).system(ONE).crash_stop(Faults::at_most(2).among([1, 3]))));
    /// three replicas of the master, four chunk servers and three clients, with all faults; simulation only
    full_cluster_with_all_faults: endless(assembled::system());
    /// an append is retried: expects that the file has the record twice
    retry_duplicates_record: violated(47, "a record is stored once", 19, every_replica("a record is stored once",
        |cells| cells.len() < 2 || cells[0] != cells[1], failing(Failure::Refused, Setup::new(2).system(ONE))));
    /// a record does not fit: expects that the file has bytes that no client wrote
    append_leaves_padding: violated(19, "a file has no padding", 13, every_replica("a file has no padding",
        |cells| !cells.contains(&None), Setup::new(2).system(&[&[APPEND, LARGE]])));
    /// a client reads through its cache: expects that it misses a record, because its replica has become stale
    stale_read: violated(2_005, FRESH, 28, suspected(&[&[APPEND, READ, READ], &[APPEND]]));
    /// two clients write the same two chunks: expects that each chunk ends up with another client's data
    no_order_across_chunks: violated(232, "writes are totally ordered across chunks", 24, across_chunks());
    /// the primary acknowledges before the secondaries have applied: expects that a replica lacks the record
    early_ack_not_durable: violated(16, DURABLE, 9, Setup { early: true, ..Setup::new(2) }.system(ONE));
    /// the old primary's clock is outside its bound: expects two primaries
    slow_clock_two_primaries: violated(632, "a chunk has at most one primary", 16, suspected(TWO)
        .always("a chunk has at most one primary").processes(|all| properties::has_one_primary(&all, |_, _| true)));
    /// three clients make random operations of every kind on four chunk servers, with false suspicions, slow, full and
    /// damaged disks, restarts and unbounded delays
    soak: soak(soak::asynchronous());
    /// three clients make random operations of every kind on four chunk servers, with all timeouts, a permanent crash
    /// and all other faults, under partial synchrony
    soak_timeouts: soak(soak::with_timeouts());
    /// three clients create, write and delete files while replicas are copied, with the faults of `soak`
    soak_deletions: soak(soak::short_lived_files());
    /// three clients append while the disks of several chunk servers fill up and are freed
    soak_full_disks: soak(soak::full_disks());
    /// a client makes nine invalid requests, three of which it refuses itself
    invalid_requests: verified(pipelined(7), requests::invalid());
    /// a client lists a directory of two pages
    long_listing: verified(pipelined(4), requests::long_listing());
    /// a refused deletion is duplicated, and may arrive after another client has created the file
    refusal_duplicated: verified(72, requests::refusal_duplicated());
    /// three replicas of the master, four chunk servers and three clients, with damage, restarts, loss and duplication
    soak_replicated_master: soak(assembled::soaked());
}

/// A process: the master, a chunk server or a client.
pub type Process = Role<MasterHost, Role<ServerHost, ClientHost>>;

/// The type of all systems.
pub type Gfs = System<Process, History>;

/// The parameters of a system. A chunk has two bytes. The first chunk is on servers 1 and 2, and 2 is its primary.
#[derive(Clone, Copy)]
pub struct Setup {
    servers: usize,
    replicas: usize,
    min_replicas: usize,
    copies: usize,
    chunk_bytes: u32,
    page_chunks: usize,
    has_heartbeats: bool,
    /// Whether the master's timeouts expire. Otherwise only the script suspects a server.
    has_timeouts: bool,
    /// Whether a timer expires only when no message is in flight.
    is_synchronous: bool,
    client_timers: ClientTimers,
    slow_disks: bool,
    push_units: u32,
    master_clock: fn(Reading) -> Option<Reading>,
    early: bool,
}

impl Setup {
    /// Returns an asynchronous system with two replicas, in which a timer expires only when a script says so.
    pub fn new(servers: usize) -> Self {
        Setup {
            servers,
            replicas: 2,
            min_replicas: 2,
            copies: Settings::default().copies,
            chunk_bytes: 2,
            page_chunks: Settings::default().page_chunks,
            has_heartbeats: false,
            has_timeouts: false,
            is_synchronous: false,
            client_timers: ClientTimers::None,
            slow_disks: false,
            push_units: 0,
            master_clock: Some,
            early: false,
        }
    }

    /// Returns a system whose clients retry when nothing else can happen.
    fn patient(servers: usize) -> Self {
        Setup { is_synchronous: true, ..Setup::new(servers) }.retrying()
    }

    /// Returns a synchronous system with heartbeats, suspicions and retries.
    pub fn timed(servers: usize) -> Self {
        Setup { has_heartbeats: true, has_timeouts: true, ..Setup::patient(servers) }
    }

    fn retrying(self) -> Self {
        Setup { client_timers: ClientTimers::Retries, ..self }
    }

    /// Allows writes to one replica.
    fn degraded(self) -> Self {
        Setup { min_replicas: 1, ..self }
    }

    /// Returns the master, the chunk servers and this many clients.
    pub fn processes(self, clients: usize) -> Vec<Process> {
        const VALID: &str = "the settings are valid";
        let mut settings = Settings::default();
        (settings.chunk_bytes, settings.record_bytes, settings.acknowledge_early) = (self.chunk_bytes, 2, self.early);
        (settings.replicas, settings.min_replicas, settings.copies) = (self.replicas, self.min_replicas, self.copies);
        (settings.lease, settings.heartbeat, settings.timeout) = (TERM, UNIT, TIMEOUT);
        (settings.deadline, settings.cache, settings.page_chunks) = (DEADLINE, TERM, self.page_chunks);
        let server = ChunkServer::new(Id::from(0), settings).expect(VALID);
        let (_, first) = by_hand::Process::new(server.clone(), 1, 2).request(Request::Found(Vec::new())).sent.remove(0);
        let prologue = (1..=self.servers).map(|id| (Id::from(id), first.clone())).collect();
        let master = Master::new(settings).expect(VALID);
        let master = MasterHost { master, prologue, clock: self.master_clock };
        let server = ServerHost { server, is_slow: self.slow_disks };
        let client = Client::new(Id::from(0), 0, settings).expect(VALID);
        let client = ClientHost { client, push_units: self.push_units, background: Vec::new() };
        let mut processes = vec![Role::First(master)];
        processes.extend(vec![Role::Second(Role::First(server)); self.servers]);
        processes.extend(vec![Role::Second(Role::Second(client)); clients]);
        processes
    }

    /// Returns the system with the safety properties, and a client for each list of operations.
    pub fn system(self, clients: &[&[Operation]]) -> Gfs {
        let timing = if self.is_synchronous { Timing::Synchronous { unit: UNIT } } else { Timing::Asynchronous };
        let system = safe(self, self.processes(clients.len())).network(network()).timing(timing);
        (1 + self.servers..).zip(clients).fold(system, |system, (id, operations)| {
            let requests = operations.iter().map(|operation| Either::Second(Either::Second(operation.clone())));
            system.script(id, Script::in_turn(requests, |_, _| true))
        })
    }
}

fn network() -> Network {
    Network::unordered().copies(1)
}

fn among(processes: std::ops::RangeInclusive<usize>) -> Faults {
    Faults::at_most(1).among(processes)
}

fn live(operations: u32, system: Gfs) -> Gfs {
    ending(succeeding(operations, system))
}

fn at_master(inputs: &[MasterInput], system: Gfs) -> Gfs {
    system.script(0, Script::at_any_time(inputs.iter().copied().map(Either::First)))
}

fn at_server(id: usize, inputs: &[ServerInput], system: Gfs) -> Gfs {
    system.script(id, Script::at_any_time(inputs.iter().map(|input| Either::Second(Either::First(*input)))))
}

fn failing(failure: Failure, system: Gfs) -> Gfs {
    at_server(1, &[ServerInput::Fail(failure)], system)
}

fn full_during_restart() -> Gfs {
    at_master(&[MasterInput::Restart], at_server(1, &[ServerInput::Fill], Setup::new(2).system(ONE)))
        .sometimes("an unknown server reports a full disk")
        .everything(|view| {
            properties::master(&view.processes).is_some_and(|master| master.servers.is_empty())
                && view.messages.iter().any(|sent| matches!(sent.message, Wire::Control(Message::Full(..))))
        })
}

fn damaged(system: Gfs) -> Gfs {
    at_server(2, &[ServerInput::Damage(1)], system)
}

fn suspect(server: usize) -> MasterInput {
    MasterInput::Suspect(Id::from(server))
}

/// The client's timer expires once, at any time.
fn crashing(process: usize, system: Gfs) -> Gfs {
    system.firings(1).network(network().loss(Limit::Unlimited)).crash_recovery(among(process..=process))
}

/// The primary is suspected falsely, and the secondary alone may take writes.
fn suspected(clients: &[&[Operation]]) -> Gfs {
    at_master(&[suspect(2)], Setup::new(2).degraded().system(clients))
}

fn recovering(system: Gfs) -> Gfs {
    restoring(live(1, system))
}

fn expiring() -> Gfs {
    let system = Setup::new(2).system(&[&[APPEND, APPEND]]);
    at_master(&[MasterInput::Tick], at_server(2, &[ServerInput::Heartbeat, ServerInput::Clock(1)], system))
}

fn namespace() -> Gfs {
    let [old, new] = ["/old", "/new"].map(|path| path.parse().expect("the path is valid"));
    let create = Query::Create(Clone::clone(&old), Access::Read);
    let queries = [create.clone(), Query::Rename(old, Clone::clone(&new)), create, Query::Delete(new)];
    let system = Setup::new(0).system(&[&queries.map(Operation::Query)]).network(network().duplication(2));
    live(4, system).finally("each namespace change takes effect exactly once").processes(|all| {
        let listing =
            properties::master(&all).map(|master| master.read(0, &Query::List { directory: None, after: None }));
        format!("{listing:?}") == r#"Some(Ok(Paths(["/file", "/old"])))"#
    })
}

fn client_restarts() -> Gfs {
    let create = |path: &str| Operation::Query(Query::Create(path.parse().expect("the path is valid"), Access::Read));
    let system = Setup::new(0).retrying().system(&[&[create("/one"), create("/two")]]);
    let system = system.network(network().fair_loss()).crash_recovery(among(1..=1)).fair_recovery();
    live(2, system).always("each acknowledged file exists").everything(|view| {
        let list = Query::List { directory: None, after: None };
        let listing = properties::master(&view.processes).map(|master| master.read(0, &list));
        matches!(listing, Some(Ok(Answer::Paths(paths))) if paths.len() > view.history.ended as usize)
    })
}

fn deletion() -> Gfs {
    let delete = Operation::Query(Query::Delete("/file".parse().expect("the path is valid")));
    live(2, Setup::timed(2).system(&[&[APPEND, delete]]))
        .eventually_always("the replicas of a deleted file are collected")
        .processes(|all| properties::disks(&all).all(|(_, disk)| disk.replicas.is_empty()))
}

fn across_chunks() -> Gfs {
    let system = Setup { replicas: 1, ..Setup::new(2).degraded() }.system(&[&[write(0), write(1)][..]; 2]);
    system.finally("writes are totally ordered across chunks").processes(|all| {
        let writer =
            |handle| current(&all, handle).first().and_then(|replica| *replica.cells.first()?).map(|cell| cell.0);
        writer(1) == writer(2)
    })
}
