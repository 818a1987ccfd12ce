//! The whole system, whose master is a [`Group`] of three replicas. It is too large to explore, so it is simulated.

use super::disk::{Disk, ServerInput};
use super::properties::{DURABLE, FRESH, History};
use super::timers::ClientTimers;
use super::{APPEND, LARGE, Process, Setup};
use synod::replication::gfs::client::Operation;
use synod::replication::gfs::{Failure, Query};
use synod::replication::group::{Group, Layout, Storage, Timer};
use synod::stack::Either;
use synod::system::{Faults, Limit, Network, Observation, ObservationOf, Processes, Script, System};
use synod_testkit::soak;

/// The number of operations of all clients.
const OPERATIONS: u32 = 3 * 4 * 2;

/// Returns the disks of the chunk servers.
fn disks<'a>(processes: &Processes<'a, Group<Process>>) -> impl Iterator<Item = &'a Disk> + use<'a> {
    processes.stored().filter_map(|(_, stored)| match stored {
        Storage::Actor(Either::Second(Either::First(disk))) => Some(disk),
        _ => None,
    })
}

fn observe(history: &mut History, seen: &ObservationOf<Group<Process>>) {
    match seen {
        Observation::Request { process, request: Either::Second(Either::Second(operation)) } => {
            history.start(*process, operation);
        }
        Observation::Indication { process, indication } => {
            if let Some(Either::Second(Either::Second(outcome))) = indication.inner() {
                history.end(*process, outcome);
            }
        }
        _ => {}
    }
}

/// Returns the system. Nodes 0 to 2 are the master, 3 to 6 the chunk servers, and 7 to 9 the clients.
pub fn system() -> System<Group<Process>, History> {
    let setup =
        Setup { replicas: 3, chunk_bytes: 9, slow_disks: true, client_timers: ClientTimers::All, ..Setup::timed(4) };
    replicated(setup)
}

/// Returns the soak system. Timers fire at any time in it, so no server is suspected and operations have no deadline.
pub(super) fn soaked() -> System<Group<Process>, History> {
    soak::responsive(replicated(super::soak::untimed()).network(soak::lossy()))
        .crash_recovery(Faults::at_most(u8::MAX).among(0..7))
        .fair_recovery()
}

fn replicated(setup: Setup) -> System<Group<Process>, History> {
    let nodes = Layout::new().group(3).singles(7).replicate(setup.processes(3), Group::raft);
    // A script does not wait, so the heartbeats spread the faults over the run.
    let pause = [ServerInput::Heartbeat; 20];
    let faults = |handle| pause.into_iter().chain([ServerInput::Damage(handle), ServerInput::Fail(Failure::Refused)]);
    let faults = (1..=2).flat_map(faults).map(|fault| Either::Second(Either::First(fault)));
    // `Stat` clears the cached locations, so the read must be fresh.
    let round = |index| [APPEND, LARGE, Operation::Query(Query::Stat(1)), Operation::Read(1, index)];
    let operations = || (0..2).flat_map(round).map(|operation| Either::Second(Either::Second(operation)));
    let system = setup
        .restrict(System::new(nodes), |timer| if let Timer::Actor(timer) = timer { Some(timer) } else { None })
        .observing(History::default(), observe)
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(Faults::at_most(6).among(0..7))
        .script(3, Script::at_any_time(faults))
        .always(DURABLE)
        .everything(|view| disks(&view.processes).all(|disk| view.history.is_on(disk)))
        .always("an acknowledged record has a replica")
        .everything(|view| {
            view.history.records.iter().all(|record| {
                disks(&view.processes)
                    .filter_map(|disk| disk.replicas.get(&record.handle))
                    .any(|it| record.is_in(&it.cells))
            })
        })
        .always(FRESH)
        .history(|history| !history.has_stale_read)
        .sometimes("all operations complete")
        .history(|history| history.ended == OPERATIONS);
    (7..10).fold(system, |system, client| system.script(client, Script::in_turn(operations(), |_, _| true)))
}
