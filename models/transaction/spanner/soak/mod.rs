//! The soak systems of Spanner: the whole database on Raft, in true time.

mod application;
mod client;
mod history;
mod locks;
mod steps;
mod strays;

use application::{Host, Input, Operation, Program, Report};
use history::History;
use std::num::NonZeroUsize;
use std::time::Duration;
use synod::random::Random;
use synod::replication::group::{Group, Layout};
use synod::size;
use synod::stack::{Either, Role};
use synod::system::{Faults, Script, System, View};
use synod::transaction::spanner::{Client, Config, Error, Server};
use synod_models_common::true_time::Timed;
use synod_testkit::soak;

/// The number of keys. Larger keys have no shard.
const KEYS: usize = 4;
const CLIENTS: usize = 3;
const LIFETIME: Duration = millis(600);
const RETRANSMISSION: Duration = millis(100);
const TIMEOUT: Duration = millis(300);
const RETENTION: Duration = millis(900);
const LIMIT: NonZeroUsize = NonZeroUsize::new(2).unwrap();

const fn millis(count: u64) -> Duration {
    Duration::from_millis(count)
}

/// The limit admits exactly three writes, and the keys of any snapshot.
fn write_bytes() -> u64 {
    3 * size::of(&(0_usize, Some(0_u8)))
}

/// The limit admits exactly two values.
fn read_bytes() -> u64 {
    2 * size::of(&(0_usize, Some(Some(0_u8))))
}

pub(super) fn system(shards: usize, replicas: usize) -> System<Timed<Host>, History> {
    let config = |timeout| {
        Config::new(shards, replicas, move |key: &usize| if *key < KEYS { key % shards } else { shards })
            .and_then(|config| config.clocks(millis(400), millis(50)))
            .and_then(|config| config.expiry(LIFETIME, RETENTION))
            .and_then(|config| config.timeouts(RETRANSMISSION, timeout))
            .and_then(|config| config.max_bytes(write_bytes(), read_bytes()))
            .expect("the settings are valid")
            .limits(LIMIT, LIMIT)
    };
    let log = |shard, replica: usize| {
        let raft = Group::raft(shard, &Layout::new().group(replicas), replica.into()).backlog(4);
        raft.configure(|raft| raft.check_quorum().max_pending_requests(6).snapshots(600, 200 * replica as u64))
    };
    let servers = shards * replicas;
    // A timeout would hide a transaction that blocks, so only one client has one.
    let client = |id| Role::Second(Client::new(config((id == servers).then_some(TIMEOUT))));
    let host = |id| Host(Server::with_log(config(None), id, log).map_or_else(|_| client(id), Role::First));
    let hosts = Vec::from_iter((0..servers + CLIENTS).map(host));
    let system =
        System::new((0..servers + CLIENTS).map(host).map(Timed)).observing(History::default(), History::observe);
    let system =
        soak::patching_part(system, |(_, saved)| if let Some(Either::First(it)) = saved { Some(it) } else { None });
    let mortal = if replicas > 1 { 0 } else { servers }..servers + CLIENTS;
    let script = |id: usize| id.checked_sub(servers).map_or_else(|| readings(replicas > 1 && id == 0), programs);
    soak::responsive(soak::scripted(soak::restarting(system), script))
        .crash_stop(Faults::at_most(1).among(mortal))
        .assert_steps(move |step| steps::check(step, shards, replicas))
        .assert_steps(move |step| strays::check(step, &hosts, shards, replicas))
        .always("clients and shards agree on each outcome")
        .history(|history| !history.has_disagreement)
        .always("strict serializability")
        .history(History::is_serial)
        .eventually_always("every replica ends idle, with exactly the latest committed values")
        .everything(move |view| is_settled(view, shards, replicas))
        .sometimes("ten transactions commit")
        .history(|history| history.commits() >= 10)
        .sometimes("a transaction is wounded")
        .history(|history| history.has_error(|error| error == Error::Conflict))
        .sometimes("a transaction expires")
        .history(|history| history.has_error(|error| error == Error::Expired))
        .sometimes("a request is too large")
        .history(|history| history.has_error(|error| error == Error::TooLarge))
        .sometimes("a read is too old")
        .history(|history| history.has_error(|error| matches!(error, Error::TooOld { .. })))
}

type Workload = Script<(Duration, Input), (Duration, Report)>;

/// Returns the unusual readings of a server, some of which follow a pause.
fn readings(may_be_wrong: bool) -> Workload {
    let mut inputs =
        vec![(millis(0), Input::Reading(300, 0)), (millis(300), Input::Tick), (millis(1_000), Input::Tick)];
    for ticks in [1, 16] {
        inputs.push((millis(0), Input::Fault(ticks, None)));
        inputs.extend(may_be_wrong.then_some((millis(0), Input::Fault(ticks, Some(2_000)))));
    }
    Script::choosing(vec![inputs; 8])
}

/// Returns the workload of a client: six times, it runs two transactions at once.
fn programs(client: usize) -> Workload {
    let mut random = Random::new(client as u64);
    let mut places = Vec::new();
    for first in (20 * client as u8..).step_by(2).take(6) {
        let run = |lag| (millis(1), Input::Run(lag, [first, first + 1].map(|number| program(number, &mut random))));
        places.push(Vec::from_iter((0..=100).step_by(5).map(run)));
    }
    Script::choosing(places).waiting_for(|_, (_, report)| matches!(report, Report::Ended { is_last: true, .. }))
}

fn program(number: u8, random: &mut Random) -> Program {
    use Operation::*;
    if random.below(3) == 0 {
        let keys = (0..KEYS).filter(|_| random.below(4) > 0).collect();
        let age = [None, None, None, Some(100), Some(850), Some(1_500)][random.below(6)];
        return Program {
            number,
            operations: [Snapshot { keys, age, replica: random.below(4).checked_sub(1) }].into(),
        };
    }
    let mut operations = vec![Begin];
    operations.extend([BeginAgain, BeginAgain, Cancel, Cancel, LoseClock].into_iter().nth(random.below(20)));
    operations.splice(..0, [BeginWithoutTime, ReadFuture].into_iter().nth(random.below(10)));
    if random.below(8) == 0 {
        operations.extend([Write(0), Write(1), Delete(0), Write(0), Write(2), Write(random.below(KEYS))]);
    }
    for _ in 0..random.below(6) {
        let key = random.below(KEYS);
        operations.push(match random.below(40) {
            0..10 => Read(key),
            10..14 => ReadForUpdate(key),
            14..28 => Write(key),
            28..34 => Delete(key),
            34..38 => Pause,
            38 => Read(KEYS),
            _ => Abort,
        });
    }
    operations.push(Commit);
    Program { number, operations: operations.into() }
}

fn is_settled(view: View<'_, Timed<Host>, History>, shards: usize, replicas: usize) -> bool {
    view.processes.states().all(|(id, state)| match &state.actor {
        Either::First(server) => {
            let (shard, keys) = (server.log().actor(), (usize::from(id) / replicas..KEYS).step_by(shards));
            let value = |key| shard.version(&key, Duration::MAX).and_then(|(_, value)| *value);
            shard.is_idle()
                && shard.outcomes().next().is_none()
                && shard.versions() == keys.clone().filter_map(value).count()
                && keys.clone().all(|key| view.history.is_latest(key, value(key)))
                && soak::has_released(server, &["submitted", "reads.keys", "reads.early", "reads.blocked"])
        }
        Either::Second(client) => client.is_idle() && state.timers.is_empty(),
    })
}
