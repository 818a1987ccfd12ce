//! The soak systems of GFS. Only chunk server 1 loses replicas, so that every chunk keeps one.

use super::disk::ServerInput::{self, Clock, Damage, Exhaust, Fail, Fill, Free, Heartbeat};
use super::hosts::MasterInput::{LargeError, LateReading, Tick};
use super::hosts::{LAST_FILE, UNIT};
use super::properties::{self, FRESH, History, current, disks, ending, safe};
use super::timers::ClientTimers;
use super::{APPEND, Gfs, LARGE, Process, Setup, among, steps, suspect};
use synod::replication::gfs::client::Operation;
use synod::replication::gfs::{Access, Answer, Error, Failure, Message, Path, Query, Ticket};
use synod::stack::Either::{First, Second};
use synod::stack::Role;
use synod::system::{self, Script, Timing, View};
use synod_testkit::soak;
use synod_testkit::view::Field;

const SERVERS: usize = 4;
/// The most results of changes that the master may keep, on average for each client. A client makes up to 14.
const RESULTS_MAX: usize = 8;

fn setup() -> Setup {
    Setup { replicas: 3, copies: 2, chunk_bytes: 5, page_chunks: 2, slow_disks: true, ..Setup::timed(SERVERS) }
}

/// Timers fire at any time here, so only the script suspects a server, and operations have no deadline.
pub(super) fn untimed() -> Setup {
    Setup { client_timers: ClientTimers::AllButDeadlines, has_timeouts: false, ..setup() }
}

pub(super) fn asynchronous() -> Gfs {
    appending(untimed())
}

/// Each client creates a file, writes its chunks in any order, and deletes it, while other clients' chunks are copied.
pub(super) fn short_lived_files() -> Gfs {
    let operations = |client| {
        let write = |index| Operation::Write { file: LAST_FILE, index, offset: 1, bytes: 1 };
        let writes = vec![write(0), write(1), write(2), Operation::Append(LAST_FILE, 2)];
        let [create, delete] = [Query::Create(home(client, "/a"), Access::Write), Query::Delete(home(client, "/a"))]
            .map(|query| vec![Operation::Query(query)]);
        [create, writes.clone(), writes, delete].into_iter().cycle().take(15).collect()
    };
    system(untimed(), operations, faults, 56)
        .sometimes("two chunks are copied at once")
        .processes(|all| properties::master(&all).is_some_and(|master| master.targets.len() == 2))
}

/// The clients append to one file, and every disk is full for a part of each round.
pub(super) fn full_disks() -> Gfs {
    let operations = |_| vec![vec![APPEND, LARGE]; 12];
    let faults = |_| {
        let round = [Heartbeat, Fill, Heartbeat, Heartbeat, Free, Heartbeat];
        round
            .into_iter()
            .map(|input| if input == Fill { vec![Fill, Exhaust] } else { vec![input] })
            .cycle()
            .take(60)
            .collect()
    };
    system(untimed(), operations, faults, 56).sometimes("the master knows of two full disks").processes(|all| {
        properties::master(&all).is_some_and(|it| it.servers.values().filter(|it| it.is_full).count() > 1)
    })
}

fn appending(setup: Setup) -> Gfs {
    system(setup, operations, faults, 14).sometimes("ten records are acknowledged").history(|it| it.records.len() >= 10)
}

fn home(client: usize, name: &str) -> Path {
    format!("/home/{client}{name}").parse().expect("the path is valid")
}

/// A `Stat` that times out leaves the cached locations, so reads may be stale.
pub(super) fn with_timeouts() -> Gfs {
    appending(Setup { client_timers: ClientTimers::All, push_units: 1, ..setup() })
        .timing(Timing::PartiallySynchronous { unit: UNIT })
        .crash_stop(among(1..=1))
        .without_property(FRESH)
}

/// Adds a read-only file of another user, which each client accesses concurrently with its own operations.
fn add_foreign_file(processes: &mut [Process]) {
    let path = "/foreign".parse::<Path>().expect("the path is valid");
    for process in processes {
        match process {
            Role::First(master) => {
                let (ticket, query) = (Ticket::default(), Query::Create(path.clone(), Access::Read));
                master.prologue.push((1.into(), Message::Ask { ticket, floor: ticket, user: 1, query }));
            }
            Role::Second(Role::Second(client)) => {
                client.background = vec![
                    (Operation::Query(Query::Delete(path.clone())), Err(Error::Denied)),
                    (Operation::Append(2, 1), Err(Error::Denied)),
                    (Operation::Append(1, 3), Err(Error::Size { bytes: 3, limit: 2 })),
                    (Operation::Read(2, 0), Ok(Answer::Hole)),
                ];
            }
            Role::Second(Role::First(_)) => {}
        }
    }
}

fn system(
    setup: Setup,
    operations: fn(usize) -> Vec<Vec<Operation>>,
    faults: fn(usize) -> Vec<Vec<ServerInput>>,
    master_faults: usize,
) -> Gfs {
    let mut processes = setup.processes(3);
    add_foreign_file(&mut processes);
    let script = |id| match id {
        0 => Script::choosing(vec![
            [Tick, LargeError, LateReading, suspect(1), suspect(2), suspect(3), suspect(4)]
                .map(First);
            master_faults
        ]),
        1..=SERVERS => Script::choosing(faults(id).into_iter().map(|all| all.into_iter().map(First).map(Second))),
        _ => Script::choosing(operations(id).into_iter().map(|all| all.into_iter().map(Second).map(Second)))
            .waiting_for(|_, _| true),
    };
    ending(soak::scripted(soak::restarting(safe(setup, processes)), script))
        .assert_steps(move |step| steps::check(step, setup, setup.has_timeouts))
        .always("each namespace change takes effect exactly once")
        .history(|history| history.directories.values().all(|directory| !directory.has_wrong_response))
        .always("operations fail only for the expected reasons")
        .history(|history| !history.errors.contains(&Error::Unavailable) && !history.errors.contains(&Error::Denied))
        .eventually_always("each chunk has three current replicas, and all others are deleted")
        .everything(is_repaired)
        .eventually_always("an idle process holds no operations")
        .processes(|all| all.iter().all(|(_, process)| is_idle(process)))
}

/// A script does not wait, so the heartbeats spread the faults over the run.
fn faults(server: usize) -> Vec<Vec<ServerInput>> {
    let mut faults = vec![Fail(Failure::Refused), Fill, Exhaust, Clock(2), Heartbeat];
    faults.extend((1..=5).map(Damage).filter(|_| server == 1));
    let round = [vec![Heartbeat], vec![Heartbeat], faults, vec![Heartbeat], vec![Free], vec![Clock(0)]];
    round.into_iter().cycle().take(36).collect()
}

/// Files 3 and 4 are among those that the clients create and delete.
fn operations(client: usize) -> Vec<Vec<Operation>> {
    let path = |name: &str| home(client, name);
    let list = |after| Query::List { directory: Some(path("")), after };
    let mut queries = vec![list(None), list(Some(path("/a")))];
    for (one, other) in [("/a", "/b"), ("/b", "/a")] {
        let [one, other] = [one, other].map(path);
        queries.extend([Query::Create(one.clone(), Access::Write), Query::Delete(one.clone())]);
        queries.extend([Query::Open(one.clone()), Query::Rename(one, other)]);
    }
    let mut places = vec![vec![Operation::Query(Query::Create(path("/a"), Access::Write))]];
    for index in 0..3 {
        let write = |offset, bytes| Operation::Write { file: 1, index, offset, bytes };
        places.extend([
            vec![APPEND, LARGE],
            vec![write(0, 1), write(4, 1), write(4, 2), Operation::Append(3, 2), Operation::Append(4, 1)],
            vec![APPEND, LARGE],
            queries.iter().cloned().map(Operation::Query).collect(),
            // `Stat` clears the cached locations, so the read must be fresh.
            vec![Operation::Query(Query::Stat(1))],
            (0..=2 * index + 1).map(|index| Operation::Read(1, index)).collect(),
        ]);
    }
    places
}

fn is_idle(process: &system::Process<Process>) -> bool {
    match process.state() {
        Some(First(master)) => Field::inspect(&master.saved, &|saved| {
            let (floors, results) = (saved.get("floors").items(), saved.get("results").items());
            results.len() <= RESULTS_MAX * floors.len()
        }),
        Some(Second(First(host))) => soak::has_released(&host.server, &["copying", "used_leases"]),
        Some(Second(Second(host))) => {
            process.timers.is_empty() && soak::has_released(&host.client, &["open", "changes", "cache"])
        }
        None => true,
    }
}

fn is_repaired(view: View<'_, Process, History>) -> bool {
    let Some(master) = properties::master(&view.processes) else { return false };
    let live = || disks(&view.processes).filter(|(id, _)| view.processes.get(*id).is_up());
    let mut written = master.saved.chunks.iter().filter(|(_, chunk)| chunk.version > 0);
    (master.rounds.is_empty() && master.waiting.is_empty())
        && live().all(|(_, disk)| disk.replicas.keys().all(|handle| master.saved.chunks.contains_key(handle)))
        && written.all(|(handle, _)| {
            let stored = live().filter(|(_, disk)| disk.replicas.contains_key(handle)).count();
            [current(&view.processes, *handle).len(), stored, master.holders(*handle).len()] == [3; 3]
        })
}
