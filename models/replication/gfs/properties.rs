//! The history of a run, and the properties of GFS.

use super::directory::Directory;
use super::disk::{Cell, Disk, Replica, ServerState};
use super::hosts::{Outcome, Record};
use super::{Gfs, Process, Setup};
use std::collections::{BTreeMap, BTreeSet};
use synod::replication::gfs::client::Operation;
use synod::replication::gfs::{Answer, Error, Handle, Query, master};
use synod::stack::Either;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, Processes, System, View};

/// The name of the main safety property.
pub const DURABLE: &str = "an acknowledged record is on every current replica";

/// The name of the property that a cached location can violate.
pub const FRESH: &str = "a read returns all previously acknowledged records";

/// What the clients have seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    /// The acknowledged records.
    pub records: BTreeSet<Record>,
    /// The clients with an open operation. For a read, the records that it must return.
    pub open: BTreeMap<Id, Vec<Record>>,
    /// The errors with which operations have ended.
    pub errors: BTreeSet<Error>,
    /// The number of operations that have ended.
    pub ended: u32,
    /// Whether a read has missed a record.
    pub has_stale_read: bool,
    /// The bytes that a write may change, by chunk index and offset. The records that cover them are not tracked.
    overwritten: BTreeSet<(u32, u32)>,
    /// The clients' own directories.
    pub(super) directories: BTreeMap<Id, Directory>,
}

impl Record {
    fn overlaps(&self, bytes: &BTreeSet<(u32, u32)>) -> bool {
        bytes.range((self.index, self.offset)..(self.index, self.offset + self.bytes)).next().is_some()
    }

    /// Returns `true` if `cells` have the whole record at its offset.
    pub fn is_in(&self, cells: &[Cell]) -> bool {
        let expected = |byte| Some((self.data.client, self.data.ticket, byte));
        (0..self.bytes).all(|byte| cells.get((self.offset + byte) as usize) == Some(&expected(byte)))
    }
}

impl History {
    /// Records the start of an operation.
    pub fn start(&mut self, client: Id, operation: &Operation) {
        let is_read = |record: &&Record| matches!(operation, Operation::Read(1, index) if *index == record.index);
        self.open.insert(client, self.records.iter().filter(is_read).copied().collect());
        match *operation {
            Operation::Query(ref query) if Directory::covers(query) => {
                self.directories.entry(client).or_default().start(query)
            }
            Operation::Query(Query::Delete(_)) => self.records.clear(),
            Operation::Write { file: 1, index, offset, bytes } => {
                self.overwritten.extend((offset..offset + bytes).map(|offset| (index, offset)));
                self.records.retain(|record| !record.overlaps(&self.overwritten));
                self.open.values_mut().for_each(|expected| expected.retain(|record| self.records.contains(record)));
            }
            _ => {}
        }
    }

    /// Records the end of an operation.
    pub fn end(&mut self, client: Id, outcome: &Outcome) {
        let expected = self.open.remove(&client).unwrap_or_default();
        self.ended += 1;
        match outcome {
            Outcome::Appended(record) if record.overlaps(&self.overwritten) => {}
            Outcome::Appended(record) => _ = self.records.insert(*record),
            Outcome::Read(_, cells) => self.has_stale_read |= !expected.iter().all(|record| record.is_in(cells)),
            Outcome::Other(result) => {
                self.errors.extend(result.as_ref().err());
                self.directories.entry(client).and_modify(|directory| directory.end(result));
            }
        }
    }

    /// Returns `true` if each record is on every replica that has at least the version under which it was written.
    /// That includes every current replica, because the master's version is never lower.
    pub fn is_on(&self, disk: &Disk) -> bool {
        self.records.iter().all(|record| {
            let replica = disk.replicas.get(&record.handle).filter(|replica| replica.version >= record.version);
            replica.is_none_or(|replica| record.is_in(&replica.cells))
        })
    }

    fn observe(&mut self, seen: &ObservationOf<Process>) {
        match seen {
            Observation::Request { process, request: Either::Second(Either::Second(operation)) } => {
                self.start(*process, operation);
            }
            Observation::Indication { process, indication: Either::Second(Either::Second(outcome)) } => {
                self.end(*process, outcome);
            }
            Observation::Crash { process } => {
                self.open.remove(process);
                self.directories.entry(*process).and_modify(|directory| directory.end(&Err(Error::TimedOut)));
            }
            _ => {}
        }
    }
}

/// Returns the state of the master, if it is up.
pub fn master<'a>(processes: &Processes<'a, Process>) -> Option<&'a master::State> {
    if let Some(Either::First(master)) = processes.get(Id::from(0)).state() { Some(master) } else { None }
}

/// Returns the state of a chunk server, if it is up.
pub fn server<'a>(processes: &Processes<'a, Process>, id: Id) -> Option<&'a ServerState> {
    if let Some(Either::Second(Either::First(server))) = processes.get(id).state() { Some(server) } else { None }
}

/// Returns the disks of all chunk servers, up or down.
pub fn disks<'a>(processes: &Processes<'a, Process>) -> impl Iterator<Item = (Id, &'a Disk)> + use<'a> {
    processes.stored().filter_map(|(id, stored)| match stored {
        Either::Second(Either::First(disk)) => Some((id, disk)),
        _ => None,
    })
}

/// Returns the replicas of a chunk whose servers are up and whose version the master accepts.
pub fn current<'a>(processes: &Processes<'a, Process>, handle: Handle) -> Vec<&'a Replica> {
    let version = master(processes).and_then(|master| Some(master.saved.chunks.get(&handle)?.version));
    let live = disks(processes).filter(|(id, _)| server(processes, *id).is_some());
    live.filter_map(|(_, disk)| disk.replicas.get(&handle)).filter(|replica| Some(replica.version) >= version).collect()
}

/// A replica that is missing is not stale: the client tries another.
fn hands_out_no_stale_replica(view: View<'_, Process, History>) -> bool {
    let Some(master) = master(&view.processes) else { return true };
    view.history.records.iter().all(|record| match master.read(0, &Query::Locate(1, record.index)) {
        Ok(Answer::Chunk(location)) => disks(&view.processes)
            .filter(|(id, _)| location.replicas.contains(id))
            .filter_map(|(_, disk)| disk.replicas.get(&location.handle))
            .all(|replica| record.is_in(&replica.cells)),
        result => result == Err(Error::Unavailable),
    })
}

/// Returns `true` if each chunk has at most one primary among the servers whose clock `counts`, given the master's.
pub fn has_one_primary(processes: &Processes<'_, Process>, counts: fn(&ServerState, &master::State) -> bool) -> bool {
    let Some(master) = master(processes) else { return true };
    let servers = || processes.iter().filter_map(|(id, _)| server(processes, id)).filter(|host| counts(host, master));
    master.saved.chunks.keys().all(|handle| servers().filter(|host| host.server.is_primary(*handle)).count() <= 1)
}

/// The master's belief about a replica may be out of date only if it was reported in an earlier epoch.
fn locations_are_true(processes: Processes<'_, Process>) -> bool {
    let Some(master) = master(&processes) else { return true };
    disks(&processes).all(|(id, disk)| {
        let known = master.servers.get(&id).into_iter().flat_map(|known| known.replicas.iter());
        known.filter(|(_, epoch)| **epoch >= disk.epoch).all(|(handle, _)| {
            let versions = disk.replicas.get(handle).zip(master.saved.chunks.get(handle));
            versions.is_some_and(|(replica, chunk)| replica.version >= chunk.version)
        })
    })
}

fn versions_are_durable(processes: Processes<'_, Process>) -> bool {
    disks(&processes).all(|(id, disk)| {
        let mut known = server(&processes, id).into_iter().flat_map(|host| host.server.replicas.iter());
        known.all(|(handle, version)| disk.replicas.get(handle).is_some_and(|replica| replica.version >= *version))
    })
}

fn versions_were_proposed(processes: Processes<'_, Process>) -> bool {
    let Some(Either::First((saved, _))) = &processes.get(Id::from(0)).storage else { return false };
    saved.chunks.iter().all(|(handle, chunk)| {
        let replicas = disks(&processes).filter_map(|(_, disk)| disk.replicas.get(handle));
        replicas.map(|replica| replica.version).chain([chunk.version]).all(|version| version <= chunk.proposed)
    })
}

/// A round is about the latest version of a chunk, and every copy and every waiting client has a round.
fn rounds_are_current(master: &master::State) -> bool {
    let proposed = |handle: &Handle| master.saved.chunks.get(handle).map(|chunk| chunk.proposed);
    master.rounds.iter().all(|(handle, round)| proposed(handle) == Some(round.version))
        && master.targets.keys().chain(master.waiting.keys()).all(|handle| master.rounds.contains_key(handle))
}

/// Returns a system with the safety properties.
pub fn safe(setup: Setup, processes: Vec<Process>) -> Gfs {
    setup
        .restrict(System::new(processes), |timer| Some(timer))
        .observing(History::default(), |history: &mut History, seen| history.observe(seen))
        .always(DURABLE)
        .everything(|view| disks(&view.processes).all(|(_, disk)| view.history.is_on(disk)))
        .always("the master hands out no stale replica")
        .everything(hands_out_no_stale_replica)
        .always(FRESH)
        .history(|history| !history.has_stale_read)
        // A server's reading and the master's cannot both contain the true time if the former ends earlier.
        .always("a chunk has at most one primary with a correct clock")
        .processes(|all| has_one_primary(&all, |host, master| host.server.now.latest >= master.now.earliest))
        .durable(|state, saved| match (state, saved) {
            (Either::First(master), Some(Either::First((namespace, _)))) => master.saved == *namespace,
            (Either::Second(Either::First(host)), Some(Either::Second(Either::First(disk)))) => {
                host.server.epoch == disk.epoch
            }
            (Either::Second(Either::Second(host)), Some(Either::Second(Either::Second(incarnation)))) => {
                host.client.incarnation() == *incarnation
            }
            _ => false,
        })
        .always("the master's replica locations are accurate")
        .processes(locations_are_true)
        .always("a server reports only durable versions")
        .processes(versions_are_durable)
        .always("every version was proposed by the master")
        .processes(versions_were_proposed)
        .always("the master's rounds are current")
        .processes(|all| master(&all).is_none_or(rounds_are_current))
}

/// Requires that all `operations` can end, and that none fails.
pub fn succeeding(operations: u32, system: Gfs) -> Gfs {
    system
        .always("no operation fails")
        .history(|history| history.errors.is_empty())
        .sometimes("all operations succeed")
        .history(move |history| history.ended == operations)
}

/// Requires that no client needs a second attempt.
pub fn without_retries(system: Gfs) -> Gfs {
    system.always("no operation is retried").processes(|all| {
        all.iter().all(|(id, _)| match all.get(id).state() {
            Some(Either::Second(Either::Second(host))) => host.transfer.iter().all(|(attempt, _)| attempt.number == 0),
            _ => true,
        })
    })
}

/// Requires that every operation ends.
pub fn ending(system: Gfs) -> Gfs {
    system.eventually_always("all operations complete").history(|history| history.open.is_empty())
}

/// Requires that a chunk with records eventually has exactly two replicas on live servers, both current.
pub fn restoring(system: Gfs) -> Gfs {
    system.eventually_always("lost replicas are restored, and stale ones deleted").everything(|view| {
        let live = || disks(&view.processes).filter(|(id, _)| server(&view.processes, *id).is_some());
        view.history.records.iter().all(|Record { handle, .. }| {
            let stored = live().filter(|(_, disk)| disk.replicas.contains_key(handle)).count();
            (current(&view.processes, *handle).len(), stored) == (2, 2)
        })
    })
}

/// Requires that all replicas of each chunk end up equal.
pub fn agreeing(system: Gfs) -> Gfs {
    system.finally("the replicas of a chunk are equal").processes(|all| {
        (1..=3).all(|handle| current(&all, handle).windows(2).all(|pair| pair[0].cells == pair[1].cells))
    })
}

/// Requires that `holds` is true of the content of every replica.
pub fn every_replica(name: &'static str, holds: fn(&[Cell]) -> bool, system: Gfs) -> Gfs {
    let is_true = move |disk: &Disk| disk.replicas.values().all(|replica| holds(&replica.cells));
    system.always(name).processes(move |all| disks(&all).all(|(_, disk)| is_true(disk)))
}
