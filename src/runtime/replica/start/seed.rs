//! New clusters that begin with a backup, or with the log of a survivor.

use super::options::Options;
use crate::consensus::replicated_log::operations::carry_out;
use crate::consensus::replicated_log::snapshot::Header as SnapshotHeader;
use crate::consensus::replicated_log::{
    Ballot, Durable, DurableOf, Log, Payload, Piece, Position, Sessions, Snapshot, StateMachine, compaction,
};
use crate::runtime::host::Members;
use crate::runtime::node::hosting::Site;
use crate::runtime::replica::calls::handle::Replica;
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::log::engine::{Consensus, founding};
use crate::runtime::replica::log::figures::SKIPPED;
use crate::runtime::replica::log::stand_in::StandIn;
use crate::runtime::replica::machine::application::{self, Application};
use crate::runtime::replica::machine::runtime_state::without_time;
use crate::runtime::replica::members::roster::Roster;
use crate::runtime::replica::storage::journal::CHUNK;
use crate::runtime::replica::storage::state_file::{Header, Medium, open_backup};
use crate::runtime::replica::storage::{DIGEST, INITIAL, RECORD, STATE};
use crate::runtime::replica::values::encoding;
use crate::runtime::replica::values::numbering::{NUMBERING, Numbering};
use crate::runtime::replica::versions::program::{PROGRAM, Program};
use crate::runtime::store::disk::{Changes, owner_of};
use crate::runtime::store::{Disk, Owner};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The field of the member record with the [`Recovery`].
const RECOVERY: &str = "recovery";

/// The state with which a new cluster begins.
#[derive(Clone, Debug)]
pub(crate) enum Seed {
    Backup { file: PathBuf, resets_time: bool },
    Survivor(PathBuf),
}

/// What a [recovery](Options::recover_with_data_loss) has kept. Its `Display` says what may be lost.
///
/// To choose between survivors, recover from each into its own directory, and keep the greatest result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Recovery {
    /// With Raft, the term of the last entry in the survivor's log.
    pub term: u64,
    /// The index of the last command that was recovered.
    pub index: u64,
}

impl fmt::Display for Recovery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "recovered the commands up to index {} from one replica; commands that were acknowledged without it are \
             lost, and the last recovered ones may never have been acknowledged",
            self.index
        )
    }
}

impl<C, O> Replica<C, O> {
    /// Returns what was recovered, if this replica has founded its cluster from a
    /// [survivor](Options::recover_with_data_loss).
    pub fn recovery(&self) -> Option<Recovery> {
        self.shared.members.get(RECOVERY)
    }
}

impl Seed {
    /// Returns whether a cluster with this recorded seed was founded from this one. A backup may be deleted since.
    pub fn matches(&self, recorded: Option<u64>) -> bool {
        match (self, recorded) {
            (Seed::Backup { file, resets_time }, Some(recorded)) => {
                open_backup(file).ok().is_none_or(|(_, backup, _)| seed_of(backup.id, *resets_time) == recorded)
            }
            (_, recorded) => recorded.is_some(),
        }
    }
}

/// Founders compare this number. One that has not reset the time begins with another state.
fn seed_of(backup: u64, resets_time: bool) -> u64 {
    if resets_time { !backup } else { backup }
}

/// Restores the machine from a backup, and returns the log of the new cluster.
pub(crate) fn restore<A: Application>(
    file: &Path,
    resets_time: bool,
    machine: &mut A,
    program: &mut Program,
    options: &Options,
) -> Result<DurableOf<StandIn>, Error> {
    let mut restore = || -> Result<_, MachineError> {
        let (header, backup, mut reader) = open_backup(file)?;
        let Header { index, tag, .. } = header;
        let upgrades = program.reader(tag, &backup.types, &options.upgrades)?;
        machine.renumber(backup.numbering.clone());
        // An interrupted start may have restored it already.
        if ![0, index].contains(&machine.applied()?) {
            return Err("the state machine is not empty; if an earlier attempt has filled it, delete its files".into());
        }
        if resets_time && backup.time.is_some() && !A::IS_ON_DISK {
            let parts = encoding::parts(reader.chunks()).map(|part| without_time(part?));
            application::restore(machine, (index, tag), &upgrades, &mut encoding::rechunk(parts, CHUNK.get()))?;
        } else {
            application::restore(machine, (index, tag), &upgrades, &mut reader.chunks())?;
        }
        program.seed = Some(seed_of(backup.id, resets_time));
        program.common_version = tag.version;
        program.format_in_effect = (tag.version < program.version()).then_some(backup.types);
        let mut stand_in = StandIn::new(A::IS_ON_DISK, options.founders);
        stand_in.index = index;
        stand_in.numbering = backup.numbering;
        stand_in.must_jump = true;
        stand_in.time = backup.time.filter(|_| !resets_time).unwrap_or(0);
        Ok(first_log(&stand_in, options.founders, backup.log_index))
    };
    restore().map_err(|error| Error::Invalid(format!("cannot restore {}: {error}", file.display())))
}

/// What a stopped replica has left.
pub(crate) struct Survivor {
    pub program: Option<Program>,
    pub machine: StandIn,
    last: Position,
}

/// Reads the survivor's log, and copies the files of its machine.
pub(crate) fn read_survivor<E: Consensus>(survivor: &Path, site: &Site, is_on_disk: bool) -> Result<Survivor, Error> {
    let recover = || -> Result<_, MachineError> {
        let storage = Site::storage_in(survivor);
        let owner = Owner { algorithm: site.owner.algorithm.clone(), ..owner_of(&storage)? };
        let saved = Disk::<E::Storage, Changes>::read(&storage, &owner)?.ok_or("that replica has never run")?;
        let record = Members::read(&survivor.join(RECORD), owner)?.ok_or("it has no member record")?;
        for name in [STATE, INITIAL, DIGEST] {
            Medium(survivor.join(name)).copy_to(&site.directory.join(name))?;
        }
        let durable = E::durable(&saved);
        let mut machine = apply_all(durable, StandIn::new(is_on_disk, record.founders()));
        // A machine that has fetched a snapshot may know a jump that the log lacks.
        if let Some(numbering) = record.get::<Numbering>(NUMBERING).filter(|it| it.extends(&machine.numbering)) {
            machine.numbering = numbering;
        }
        Ok(Survivor { program: record.get(PROGRAM), machine, last: durable.log.last() })
    };
    recover().map_err(|error| Error::Invalid(format!("cannot recover from {}: {error}", survivor.display())))
}

impl Survivor {
    /// Returns the log of the new cluster. A machine that has fetched a snapshot may have `applied` more than the log.
    pub fn recover(mut self, applied: u64, members: &Members) -> DurableOf<StandIn> {
        self.machine.release(applied);
        (self.machine.index, self.machine.roster) = (self.machine.index.max(applied), Arc::new(Roster::new(1)));
        self.machine.generations = Arc::default();
        self.machine.versions = self.machine.versions.without_reports().into();
        self.machine.must_jump = true;
        let recovery = Recovery { term: self.last.term, index: self.machine.numbering.index(self.machine.index) };
        tracing::warn!("{recovery}");
        members.set(RECOVERY, recovery);
        first_log(&self.machine, 1, self.last.index)
    }
}

/// A replica alone cannot know which of its last entries were committed, and any of them may have been acknowledged.
pub(super) fn apply_all(durable: &DurableOf<StandIn>, mut machine: StandIn) -> StandIn {
    let (mut clients, mut proposed, mut first) = (Default::default(), Sessions::default(), 1);
    if let Some(snapshot) = &durable.snapshot {
        clients = compaction::restore(&mut machine, snapshot);
        (proposed, first) = (snapshot.header.sessions.clone(), snapshot.header.last.index + 1);
    }
    for (index, entry) in (first..).zip(durable.log.entries(first..=u64::MAX)) {
        if let Payload::Command(proposal) = &entry.payload
            && proposed.admit(proposal.process, proposal.turn)
        {
            carry_out(&mut machine, &mut clients, index, &proposal.operation, None);
        }
    }
    machine
}

/// Returns a log that consists of a snapshot, so that a replica that joins fetches the state.
fn first_log(machine: &StandIn, founders: usize, old_log_index: u64) -> DurableOf<StandIn> {
    let last = Position { term: 1, index: old_log_index + SKIPPED };
    let header = SnapshotHeader { last, configuration: founding(founders), sessions: Sessions::default() };
    let snapshot = Snapshot::new(header, machine.snapshot().into_iter().map(Piece::Machine));
    let ballot = Ballot { term: last.term, vote: None };
    Durable { incarnation: 0, ballot, snapshot: Some(Arc::new(snapshot)), log: Log::after(last) }
}
