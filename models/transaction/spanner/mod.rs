//! The systems of [`synod::transaction::spanner`].
//!
//! Each group is an [ideal log](environment::IdealLog), in most systems a single process. Key `k` is on shard `k`,
//! modulo the number of shards. There is no global clock: each transaction chooses the upper bound of its reading, and
//! the history records whether one true time can lie within all readings.

pub mod environment;
mod invariants;
pub mod properties;
mod soak;
pub mod spec;

use super::Transaction;
use environment::{Application, Behavior, IdealLog, Kind, NO_TIME, Run, ServerClock, time};
use invariants::{has_blocked_read, invariants, with_prompt_reads};
use properties::{Database, History, Properties, observe, shards};
use std::time::Duration;
use synod::stack::{Either, Role, Stack};
use synod::system::{Faults, Limit, Network, Script, System, Timing};
use synod::transaction::spanner::{Client, Config, Error, Server, shard};
use synod_models_common::pictures::configured;
use synod_testkit::Algorithm;

/// Returns the registry entry for Spanner.
pub fn algorithm() -> Algorithm {
    let algorithm = Algorithm::new("spanner")
        .family("transaction")
        .summary("Spanner: replicated shards, wound-wait, two-phase commit, commit wait, snapshot reads, leader leases")
        .cases(Systems::all())
        .conformance("Spanner.tla", spec::suite)
        .known_as("Spanner", &["wound-wait", "safe-time"]);
    let replicas = |system: &str| match system {
        "soak" | "leader_clock_ahead" | "leader_without_time" => 3,
        "lease_takeover" | "follower_read" | "old_leader_regains_lease" => 2,
        "leader_change_during_commit" | "leader_misses_output" => 2,
        _ => 1,
    };
    configured(algorithm, replicas, |p, replicas| {
        if p.get("holder").exists() {
            crate::pictures::spanner_server(p, p.id() / replicas)
        } else {
            crate::pictures::spanner_client(p)
        }
    })
}

systems! {
    /// two clients write to different shards, and no message connects them: the later one gets the larger timestamp
    timestamps_respect_real_time: verified(
        58,
        calm(2, &[&[update(&[], &[0], &[4])], &[update(&[], &[1], &[2, 4, 6])]])
            .strict()
            .progressing(false)
            .sometimes("one transaction commits after another")
            .history(|history| {
                history.entries.values().any(|it| it.is_clock_right && it.ended.is_some() && !it.floor.is_zero())
            }),
    );
    /// three clients read and write one key
    no_lost_update: verified(
        2_809,
        calm(1, &[&[update(&[0], &[0], &[4])], &[update(&[0], &[0], &[2])], &[update(&[0], &[0], &[2])]])
            .strict()
            .progressing(true),
    );
    /// as `no_lost_update`, but two of the clients read for update, and take turns
    read_for_update: verified(
        3_044,
        database((1, 1), &[&[update(&[0], &[0], &[2])][..]; 3], 2, |_| leader(None))
            .firings(0)
            .terminating()
            .strict()
            .progressing(true)
            .always("one transaction at a time reads a key for update")
            .processes(|processes| shards(processes).all(|shard| {
                let updaters = shard.active().filter(|name| usize::from(name.client) <= 2);
                updaters.flat_map(|name| shard.read_locks(name)).count() <= 1
            })),
    );
    /// the first leader of three replicas has a clock that is far ahead; the majority contradicts it, and it steps down
    leader_clock_ahead: verified(16_946, with_sick_leader(1_000 * LEASE));
    /// the first leader of three replicas has no usable clock, and steps down
    leader_without_time: verified(16_946, with_sick_leader(NO_TIME));
    /// each of two clients reads on one shard and writes on the other
    no_write_skew: verified(
        1_897, calm(2, &[&[update(&[0], &[1], &[4])], &[update(&[1], &[0], &[2])]]).strict().progressing(true),
    );
    /// two clients write on both shards, so each can be prepared on one and wait on the other
    no_deadlock: verified(
        1_607, calm(2, &[&[update(&[], &[0, 1], &[4])], &[update(&[], &[0, 1], &[2])]]).strict().progressing(true),
    );
    /// one client writes on both shards, and another reads both without locks, twice
    snapshot_read: verified(
        1_035,
        calm(2, &[&[update(&[], &[0, 1], &[4])], &[snapshot(&[0, 1], &[2, 6]), snapshot(&[0], &[2, 8])]])
            .strict_with_right_clocks()
            .progressing(false),
    );
    /// as `no_write_skew`, and a third client reads both shards without locks
    snapshot_and_two_writers: verified(
        248_222,
        calm(2, &[&[update(&[0], &[1], &[4])], &[update(&[1], &[0], &[2, 6])], &[snapshot(&[0, 1], &[4, 8])]])
            .strict_with_right_clocks()
            .progressing(true),
    ).slow();
    /// a client crashes while it holds a read lock that another waits for, and nothing expires: a snapshot completes
    snapshot_not_blocked_by_locks: verified(
        736,
        single(1, &[&[update(&[0], &[0], &[2])], &[update(&[], &[0], &[2])], &[snapshot(&[0], &[6])]], None)
            .firings(0)
            .crash_stop(Faults::at_most(1).among([1]))
            .strict_with_right_clocks()
            .eventually("the read-only transaction completes")
            .history(|history| history.entries.values().any(|it| it.run.kind == Kind::ReadOnly && it.ended.is_some())),
    );
    /// a commit on two shards, on fair-loss links that duplicate
    fair_loss: verified(
        2_439,
        single(2, &[&[update(&[0], &[1], &[2])]], PERIOD)
            .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
            .strict()
            .progressing(false)
            .terminating(),
    );
    /// any process restarts during a commit on two shards and a read under their leases; any message may be lost
    restarts: verified(
        4_252,
        single(2, &[&[update(&[], &[0, 1], &[2])], &[snapshot(&[0, 1], &[6])]], None)
            .network(Network::unordered().loss(Limit::Unlimited))
            .firings(0)
            .crash_recovery(1)
            .strict_with_right_clocks(),
    );
    /// two replicas both believe that they lead, and one takes the lease from the other; a client writes and one reads
    lease_takeover: verified(
        7_498,
        replicated(1, &[0, 1], &[&[update(&[], &[0], &[2])], &[snapshot(&[0], &[16, LEASE + 6])]])
            .script(0, readings(&[10]))
            .strict_with_right_clocks(),
    );
    /// a follower serves a read in the past once the leader has advanced the safe time
    follower_read: verified(
        536,
        replicated(0, &[0], &[&[update(&[], &[0], &[2])], &[past(3, 1)]])
            .script(0, readings(&[2, 3]))
            .strict_with_right_clocks()
            .terminating(),
    );
    /// a client may crash while it holds a lock; the lock expires, and a younger transaction commits
    client_crashes_holding_lock: verified(
        2_289,
        single(1, &[&[update(&[0], &[0], &[2])], &[update(&[], &[0], &[40])]], PERIOD)
            .network(Network::unordered().copies(1))
            .crash_stop(Faults::at_most(1).among([1]))
            .script(0, readings(&[30]))
            .strict()
            .terminating()
            .sometimes("a transaction expires")
            .history(|history| history.has_error(|error| error == Error::Expired)),
    );
    /// a client may crash when only one of two shards has its commit request; the coordinator's timeout frees both
    client_crashes_during_commit: verified(
        4_967,
        single(2, &[&[update(&[], &[0, 1], &[2])]], PERIOD)
            .network(Network::unordered().copies(1))
            .crash_stop(Faults::at_most(1).among([2]))
            .script(0, readings(&[30]))
            .script(1, readings(&[30]))
            .strict()
            .terminating(),
    );
    /// versions and outcomes are discarded while a read in the past and duplicates are in flight
    garbage_collection: verified(
        2_503,
        single(1, &[&[update(&[], &[0], &[2]), update(&[], &[0], &[6])], &[past(3, 0)]], None)
            .network(Network::unordered().duplication(1))
            .firings(0)
            .script(0, readings(&[RETENTION + 8]))
            .strict_with_right_clocks()
            .terminating()
            .sometimes("a read is too old")
            .history(|history| history.has_error(|error| matches!(error, Error::TooOld { .. })))
            .eventually_always("old versions and outcomes are garbage-collected")
            .processes(|processes| shards(processes).all(|it| it.versions() <= 1 && it.outcomes().count() == 0)),
    );
    /// the coordinator discards its outcomes while a participant is prepared; a message is lost
    coordinator_discards_outcomes: verified(
        11_551,
        single(2, &[&[update(&[], &[0, 1], &[2])]], PERIOD)
            .network(Network::unordered().loss(1).copies(1))
            .script(0, readings(&[RETENTION + 8]))
            .strict()
            .always("a commit reaches both shards")
            .processes(|processes| {
                let stored = Vec::from_iter(shards(processes).map(|it| (it.versions(), it.is_idle())));
                !matches!(stored[..], [(1, _), (0, true)] | [(0, true), (1, _)])
            })
            .terminating(),
    );
    /// one shard has two keys: one client writes both, and two others read before they write one each
    two_keys: verified(
        3_149,
        calm(1, &[&[update(&[], &[0, 1], &[4])], &[update(&[0, 1], &[0], &[2])], &[update(&[1], &[1], &[2])]])
            .strict()
            .progressing(true),
    );
    /// a snapshot reads two keys of one shard, and a commit on two shards writes only the second of them
    two_key_snapshot: verified(
        6_598,
        calm(2, &[
            &[update(&[], &[0], &[2]), update(&[], &[1, 2], &[4])],
            &[snapshot(&[0, 1, 2], &[6])],
            &[snapshot(&[2], &[2])],
        ])
            .strict_with_right_clocks()
            .progressing(false),
    );
    /// a commit on three shards, and a snapshot of the two that do not coordinate it
    three_shards: verified(
        871,
        calm(3, &[&[update(&[], &[0, 1, 2], &[2])], &[snapshot(&[1, 2], &[6])]])
            .strict_with_right_clocks()
            .progressing(false),
    );
    /// a client writes and then reads on fair-loss links, and the shard restarts twice: both transactions complete
    progress_after_restart: verified(
        2_221,
        single(1, &[&[update(&[0], &[0], &[2]), snapshot(&[0], &[6, LEASE + 6])]], PERIOD)
            .network(Network::unordered().fair_loss().copies(1))
            .crash_recovery(Faults::at_most(2).among([0]))
            .fair_recovery()
            .strict_with_right_clocks()
            .progressing(false)
            .terminating(),
    );
    /// a shard restarts during a commit on two shards, on fair-loss links: the commit completes
    shard_restarts_during_commit: verified(
        4_233,
        single(2, &[&[update(&[], &[0, 1], &[2])]], PERIOD)
            .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
            .crash_recovery(Faults::at_most(1).among([0, 1]))
            .fair_recovery()
            .strict()
            .progressing(false)
            .terminating(),
    );
    /// as `lease_takeover`, and the first leader may take its lease back
    old_leader_regains_lease: verified(
        36_570,
        replicated(1, &[0, 1], &[&[update(&[], &[0], &[2])], &[snapshot(&[0], &[LEASE + 6])]])
            .script(0, readings(&[10]))
            .script(1, readings(&[12]))
            .strict_with_right_clocks(),
    );
    /// a snapshot has the same timestamp as a commit on two shards
    equal_timestamps: verified(
        214,
        calm(2, &[&[update(&[], &[0, 1], &[4])], &[snapshot(&[0, 1], &[4])]])
            .strict_with_right_clocks()
            .progressing(false)
            .sometimes("a read waits for a prepared writer")
            .processes(has_blocked_read),
    );
    /// the horizon passes the first of two writes: a read between them, and a later one, still find their versions
    reads_after_garbage_collection: verified(
        71,
        single(1, &[&[update(&[], &[0], &[2]), update(&[], &[0], &[12]), past(10, 0), snapshot(&[0], &[60])]], None)
            .firings(0)
            .script(0, readings(&[RETENTION + 8]))
            .strict_with_right_clocks()
            .terminating(),
    );
    /// a reading ends before the true time: expects that a read-only transaction misses a completed write
    clock_error_stale_read: violated(
        19, "strict serializability", 6, calm(1, &[&[update(&[], &[0], &[4])], &[snapshot(&[0], &[2])]]).strict(),
    );
    /// expects that a transaction, before it aborts, sees only one of another's two writes
    inconsistent_read_before_abort: violated(
        1_037,
        "every transaction reads a consistent state",
        11,
        calm(2, &[&[update(&[], &[0, 1], &[2])], &[update(&[0, 1], &[], &[2])]]).strict()
            .always("every transaction reads a consistent state")
            .history(|history| {
                let mut reads = history.entries.values().flat_map(|entry| &entry.ended).map(|ended| &ended.reads);
                reads.all(|reads| reads.len() < 2 || reads[&0] == reads[&1])
            }),
    );
    /// the coordinator's group loses its majority permanently: expects that a prepared participant blocks
    coordinator_group_loss_blocks: violated(
        24,
        "no transaction blocks",
        3,
        calm(2, &[&[update(&[], &[0, 1], &[2])]]).crash_stop(Faults::at_most(1).among([0])),
    );
    /// the leader of the coordinating group may crash at any point of a commit on two shards, and another replica takes
    /// over; safety only
    leader_change_during_commit: verified(85_509, leader_change());
    /// the leader misses an output of its log, with synchronous timeouts: a write and a read still complete
    leader_misses_output: verified(2_329, missing_output());
    /// a read waits for a prepared transaction, and the server misses the output that ends it
    blocked_read_misses_output: verified(
        13_160,
        with_log(Behavior::MissesOutput, (2, 1), &[&[update(&[], &[0, 1], &[2])], &[snapshot(&[1], &[6])]], 0, |_| {
            leader(PERIOD)
        })
            .network(Network::fifo())
            .timing(Timing::Synchronous { unit: Duration::from_millis(100) })
            .strict_with_right_clocks()
            .terminating(),
    );
    /// the leader restarts, and its log then applies the inputs of its earlier incarnation
    input_applied_after_restart: verified(
        9_853,
        write_and_read(Behavior::DelaysInputs, 1, |_| leader(None))
            .network(Network::unordered().loss(Limit::Unlimited))
            .script(0, readings(&[1]))
            .firings(1)
            .crash_recovery(Faults::at_most(1).among([0])),
    );
    /// three clients run random transactions of every kind on two shards of three Raft replicas, with changing clock
    /// errors and all faults
    soak: soak(soak::system(2, 3));
    /// three clients run random transactions of every kind on three shards of one replica, with changing clock errors
    /// and all faults
    soak_three_shards: soak(soak::system(3, 1));
    /// one unreplicated shard, on which transactions conflict often and results exceed their limit, with all faults
    soak_one_shard: soak(soak::system(1, 1));
}

const LEASE: u64 = 4 * environment::CLOCK_ERROR;
const LIFETIME: u64 = 20;
const RETENTION: u64 = 50;
const PERIOD: Option<Duration> = Some(Duration::from_millis(100));

/// A transaction of a script: its kind, the keys that it reads and writes, and the choices for its reading.
type Step = (Kind, &'static [usize], &'static [usize], &'static [u64]);

fn update(reads: &'static [usize], writes: &'static [usize], latest: &'static [u64]) -> Step {
    (Kind::ReadWrite, reads, writes, latest)
}

fn snapshot(reads: &'static [usize], latest: &'static [u64]) -> Step {
    (Kind::ReadOnly, reads, &[], latest)
}

fn past(timestamp: u64, replica: usize) -> Step {
    (Kind::Past(timestamp, replica), &[0], &[], &[LIFETIME])
}

fn readings<I>(times: &[u64]) -> Script<Either<u64, Run>, I> {
    Script::at_any_time(times.iter().copied().map(Either::First))
}

/// Returns shards of one process each, on perfect links, where no timer fires.
fn calm(shards: usize, scripts: &[&[Step]]) -> Database {
    single(shards, scripts, None).firings(0).terminating()
}

/// Returns shards of one process each, whose clocks repeat their readings with `period`.
fn single(shards: usize, scripts: &[&[Step]], period: Option<Duration>) -> Database {
    database((shards, 1), scripts, 0, |_| leader(period))
}

fn leader(period: Option<Duration>) -> (ServerClock, bool) {
    (ServerClock { start: Some(0), period }, true)
}

/// Returns one shard of two replicas. Replica `first` asks for the lease at startup, and `leaders` at each reading.
fn replicated(first: usize, leaders: &[usize], scripts: &[&[Step]]) -> Database {
    let server =
        |replica| (ServerClock { start: (replica == first).then_some(0), period: None }, leaders.contains(&replica));
    database((1, 2), scripts, 0, server).network(Network::fifo()).firings(0)
}

/// Returns one shard of three replicas with synchronous timeouts, whose first leader's clock shows `shown`. The true
/// time is beyond the first lease, so a commit needs a leader with a correct clock.
fn with_sick_leader(shown: u64) -> Database {
    const NOW: u64 = 3 * LEASE;
    let clock = |replica| ServerClock { start: Some(if replica == 0 { shown } else { NOW }), period: PERIOD };
    database((1, 3), &[&[update(&[], &[0], &[NOW])]], 0, |replica| (clock(replica), replica == 0))
        .network(Network::fifo())
        .timing(Timing::Synchronous { unit: Duration::from_millis(100) })
        .strict()
        .progressing(false)
        .terminating()
}

/// Returns the servers, and a client for each script. Each transaction writes its number plus one, which is unique. The
/// first `updaters` clients read for update.
fn database(
    layout: (usize, usize),
    scripts: &[&[Step]],
    updaters: usize,
    server: impl Fn(usize) -> (ServerClock, bool),
) -> Database {
    with_log(Behavior::Prompt, layout, scripts, updaters, server)
}

/// Like [`database`], with this `behavior` of each leader's log.
fn with_log(
    behavior: Behavior,
    (shards, replicas): (usize, usize),
    scripts: &[&[Step]],
    updaters: usize,
    server: impl Fn(usize) -> (ServerClock, bool),
) -> Database {
    let config = Config::new(shards, replicas, move |key: &usize| key % shards)
        .and_then(|config| config.clocks(time(LEASE), time(environment::CLOCK_ERROR)))
        .and_then(|config| config.expiry(time(LIFETIME), time(RETENTION)))
        .and_then(|config| config.timeouts(Duration::from_millis(100), None))
        .expect("the settings are valid");
    let servers = (0..config.servers()).map(|id| {
        let (clock, is_leader) = server(id % replicas);
        let behavior = if is_leader { behavior } else { Behavior::Prompt };
        let log = |shard, _| IdealLog { shard, replicas, is_leader, behavior };
        let server = Server::with_log(config.clone(), id, log);
        Role::First(Stack::new(clock, server.expect("the ID is that of a server")))
    });
    let client = |index| Stack::new(Application { updates: index < updaters }, Client::new(config.clone()));
    let clients = (0..scripts.len()).map(client).map(Role::Second);
    let system = System::new(servers.chain(clients)).observing(History::default(), observe).ordered();
    let mut system = invariants(system, shards, replicas);
    if scripts.iter().copied().flatten().any(|(kind, ..)| *kind != Kind::ReadWrite) {
        system = with_prompt_reads(system);
    }
    for (client, script) in scripts.iter().enumerate() {
        let positions = (client as u64..).step_by(scripts.len()).zip(*script).map(|(number, step)| runs(number, *step));
        system = system.script(config.servers() + client, Script::choosing(positions).waiting_for(|_, _| true));
    }
    system
}

fn runs(number: u64, (kind, reads, writes, latest): Step) -> impl Iterator<Item = Either<u64, Run>> {
    let transaction = reads.iter().fold(Transaction::default(), |transaction, key| transaction.read(*key));
    let transaction = writes.iter().fold(transaction, |it, key| it.write(*key, Some(number as u8 + 1)));
    latest.iter().map(move |&latest| Either::Second(Run { number, kind, transaction: transaction.clone(), latest }))
}

fn leader_change() -> Database {
    let server = |replica| (ServerClock { start: (replica == 1).then_some(0), period: None }, true);
    let is_prepared = |shard: &shard::State<usize, u8>| shard.active().any(|name| shard.prepared(name).is_some());
    database((2, 2), &[&[update(&[], &[0, 1], &[2])]], 0, server)
        .network(Network::fifo())
        .firings(0)
        .crash_stop(Faults::at_most(1).among([1]))
        .script(0, readings(&[10]))
        .strict()
        .sometimes("the leader crashes with a prepared transaction, which its successor commits")
        .everything(move |view| {
            let has_committed = view.history.entries.values().flat_map(|it| &it.ended).any(|it| it.outcome.is_ok());
            has_committed && view.spent.stops > 0 && shards(view.processes).nth(1).is_some_and(is_prepared)
        })
}

fn missing_output() -> Database {
    let server = |replica| (ServerClock { start: (replica == 1).then_some(0), period: PERIOD }, replica == 1);
    write_and_read(Behavior::MissesOutput, 2, server)
        .network(Network::fifo())
        .timing(Timing::Synchronous { unit: Duration::from_millis(100) })
        .terminating()
}

fn write_and_read(behavior: Behavior, replicas: usize, server: fn(usize) -> (ServerClock, bool)) -> Database {
    let scripts: [&[_]; 2] = [&[update(&[], &[0], &[2])], &[snapshot(&[0], &[6])]];
    with_log(behavior, (1, replicas), &scripts, 0, server).strict_with_right_clocks()
}
