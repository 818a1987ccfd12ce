//! The state machine that the engine replicates: the membership, the command count, and the commands that the
//! application's machine has not stored yet. That machine runs on [another thread](crate::runtime::replica::applier).

use super::command::{Command, Logged, Output};
use super::packed::Packed;
use super::retries::LastCommands;
use super::run::{self, Run};
use crate::consensus::replicated_log::operations::fitting;
use crate::consensus::replicated_log::{BATCH_BYTES, StateMachine};
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::replica::members::reuse::Generations;
use crate::runtime::replica::members::roster::Roster;
use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::versions::activation::Versions;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::iter;
use std::sync::Arc;

/// The bytes of a part of a snapshot.
const CHUNK: Tunable<u64> = Tunable::new("backlog part", 512 << 10, 128..=16 << 10);

/// The bytes of a part with client sessions.
const SESSION_PART: Tunable<u64> = Tunable::new("session part", BATCH_BYTES, 16..=256);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Part {
    /// The first part, with the index of the last command. For a machine in memory, only commit 28eb5bf0 writes it, and
    /// the chunks of the whole state follow.
    Head(u64, Arc<Roster>),
    /// A chunk of such a state. In a snapshot without one, these hold the [`LastCommands`].
    Chunk(Blob),
    /// Plain commands of the backlog, in the snapshots of earlier releases.
    Backlog(Vec<Blob>),
    /// The first part for a machine in memory. Commit 28eb5bf0 cannot decode it, and so cannot take it for an empty
    /// state. If the flag is set, the chunks of the state before the backlog follow.
    MemoryHead(u64, Arc<Roster>, bool),
    /// Commands of the backlog without envelopes, in the snapshots of earlier releases.
    TaggedBacklog(Vec<Tagged>),
    Versions(Arc<Versions>),
    /// A version that is confirmed, and not in effect yet. It follows the part with the versions.
    Confirmed(u32),
    /// The replicated time. This part exists only after the first envelope.
    Time(u64),
    /// Commands of the backlog. They matter only to the replica that took the snapshot: another installs it only once
    /// its machine has stored them all.
    LoggedBacklog(Vec<Logged>),
    /// Only a cluster that has reused an ID has this part.
    Generations(Arc<Generations>),
    /// Only a restored or recovered cluster has this part. The flag says that its indices have yet to jump.
    Numbering(Numbering, bool),
}

/// A whole state from a snapshot of commit 28eb5bf0.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Image {
    pub index: u64,
    pub chunks: Vec<Blob>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct StandIn {
    is_on_disk: bool,
    /// The number of the application's commands that are committed.
    pub index: u64,
    /// The time of the last command, in milliseconds since the Unix epoch. It is 0 until the first envelope.
    pub time: u64,
    pub roster: Arc<Roster>,
    pub generations: Arc<Generations>,
    pub numbering: Numbering,
    /// Whether the cluster was restored or recovered, and has had no command since.
    pub must_jump: bool,
    /// The state before the backlog, until the machine has stored it.
    pub image: Option<Image>,
    /// The last commands, until they are indicated and the machine has stored them.
    backlog: VecDeque<Run>,
    /// The number of those commands.
    backlog_count: u64,
    pub backlog_bytes: u64,
    pub last_commands: LastCommands,
    pub versions: Arc<Versions>,
    /// Not replicated.
    pub updates: Updates,
}

/// What the machine's thread has yet to learn, apart from commands.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Updates {
    pub versions: Option<Arc<Versions>>,
    /// The index of the command before the last [marker](Command::Compare).
    pub marker: Option<u64>,
    /// The time of a snapshot that was restored.
    pub time: Option<u64>,
    pub numbering: Option<Numbering>,
}

impl Updates {
    pub fn is_empty(&self) -> bool {
        self.versions.is_none() && self.marker.is_none() && self.time.is_none() && self.numbering.is_none()
    }
}

impl StandIn {
    pub fn new(is_on_disk: bool, founders: usize) -> Self {
        let (roster, backlog) = (Arc::new(Roster::new(founders)), VecDeque::new());
        StandIn {
            is_on_disk,
            index: 0,
            time: 0,
            roster,
            generations: Arc::default(),
            numbering: Numbering::default(),
            must_jump: false,
            image: None,
            backlog,
            backlog_count: 0,
            backlog_bytes: 0,
            last_commands: LastCommands::default(),
            versions: Arc::default(),
            updates: Updates::default(),
        }
    }

    /// Returns the commands of the backlog after this index, which must not be within a pack.
    pub fn commands_after(&self, index: u64) -> Vec<Run> {
        let mut missing = self.index.saturating_sub(index);
        let is_wanted = |run: &&Run| {
            let is_wanted = missing > 0;
            invariant!(!is_wanted || run.count() <= missing, "command {index} must not be within a pack");
            missing = missing.saturating_sub(run.count());
            is_wanted
        };
        let runs = self.backlog.iter().rev().take_while(is_wanted).count();
        self.backlog.range(self.backlog.len() - runs..).cloned().collect()
    }

    /// Returns the application's commands in the backlog.
    pub fn application_commands(&self) -> Vec<Tagged> {
        self.backlog_commands().filter(Logged::has_command).map(|logged| logged.command).collect()
    }

    /// Returns the index of the last command before the backlog.
    pub fn released(&self) -> u64 {
        self.index.saturating_sub(self.backlog_count)
    }

    /// Removes what a machine that has stored this index no longer needs.
    pub fn release(&mut self, index: u64) {
        self.image.take_if(|image| image.index <= index);
        let kept = self.index.saturating_sub(index);
        if self.backlog_count <= kept {
            return;
        }
        while let Some(surplus) = self.backlog_count.checked_sub(kept).filter(|surplus| *surplus > 0) {
            let run = self.backlog.pop_front().expect("the backlog has these commands");
            self.backlog_count -= run.count();
            self.backlog_bytes -= run.weight();
            // The machine may have flushed within a pack.
            if surplus < run.count() {
                for logged in Vec::from_iter(run.commands().skip(surplus as usize)).into_iter().rev() {
                    self.backlog_count += 1;
                    self.backlog_bytes += logged.weight();
                    self.backlog.push_front(Run::One(logged));
                }
            }
        }
        self.check_invariants();
    }

    fn backlog_commands(&self) -> impl Iterator<Item = Logged> {
        self.backlog.iter().flat_map(Run::commands)
    }

    fn check_invariants(&self) {
        invariant!(
            self.backlog_bytes == self.backlog.iter().map(Run::weight).sum::<u64>(),
            "{} bytes must be the weight of the backlog",
            self.backlog_bytes
        );
        invariant!(self.backlog_count == run::count(&self.backlog), "each command of the backlog must be counted");
        invariant!(self.backlog_count <= self.index, "the backlog must not exceed the {} commands", self.index);
    }

    /// Returns whether these parts restore everything that is replicated.
    fn is_restored_by(&self, parts: &[Part]) -> bool {
        let mut restored = StandIn::new(self.is_on_disk, 0);
        restored.restore(parts.iter());
        restored.updates = self.updates.clone();
        restored == StandIn { backlog: self.backlog_commands().map(Run::One).collect(), ..self.clone() }
    }

    fn push(&mut self, run: Run) {
        self.backlog_count += run.count();
        self.backlog_bytes += run.weight();
        self.backlog.push_back(run);
    }

    /// Gives the commands of a pack their indices, and returns the first.
    fn commit_pack(&mut self, packed: &Packed) -> Output {
        let first = self.index + 1;
        if self.must_jump {
            // The indices jump at the first command, with its own date.
            for logged in packed.commands() {
                self.commit(logged);
            }
        } else {
            let run = Run::Pack { packed: packed.clone(), earliest: self.time };
            self.index += run.count();
            self.time = run.time();
            self.push(run);
        }
        Output::Index(first)
    }

    /// Gives a command its index and its final time.
    fn commit(&mut self, mut logged: Logged) -> Output {
        if self.must_jump {
            self.must_jump = false;
            // The replicated time may be that of the backup, which is the same at each restore.
            self.numbering.jump(self.index, logged.time());
            self.updates.numbering = Some(self.numbering.clone());
        }
        self.index += 1;
        self.time = logged.raise_time(self.time);
        if logged.command.session > 0 {
            self.last_commands.record(self.index, &logged.command);
        }
        self.push(Run::One(logged));
        Output::Index(self.index)
    }
}

impl StateMachine for StandIn {
    type Command = Command;
    type Output = Output;
    type Part = Part;

    fn apply(&mut self, command: &Command) -> Output {
        match command {
            Command::Plain(bytes) => self.commit(Tagged::plain(bytes).into()),
            Command::Tagged(command) => self.commit(command.clone().into()),
            Command::Enveloped(envelope, command) => {
                self.commit(Logged { envelope: Some(Envelope::clone(envelope)), command: command.clone() })
            }
            Command::Pack(packed) => self.commit_pack(packed),
            Command::Join(join) => Output::Member(self.roster.joined(join).map(|new| self.roster = new.into())),
            Command::Report(report) => {
                Arc::make_mut(&mut self.versions).apply(
                    **report,
                    self.index,
                    self.roster.members(),
                    self.roster.version,
                );
                self.updates.versions = Some(self.versions.clone());
                Output::Member(Ok(()))
            }
            Command::Member(id, role) => {
                let is_first_holder = self.generations.check(*id, 0);
                let roster = Arc::make_mut(&mut self.roster);
                Output::Member(is_first_holder.and_then(|()| roster.change(*id, role.clone())))
            }
            Command::Reuse(reuse) => {
                let generations = Arc::make_mut(&mut self.generations);
                Output::Member(reuse.apply(Arc::make_mut(&mut self.roster), generations))
            }
            Command::Healing(healing) => {
                let generations = Arc::make_mut(&mut self.generations);
                Output::Member(healing.apply(Arc::make_mut(&mut self.roster), generations))
            }
            Command::Confirm(version) => {
                Arc::make_mut(&mut self.versions).confirm(*version);
                self.updates.versions = Some(self.versions.clone());
                Output::Member(Ok(()))
            }
            Command::Compare => {
                self.updates.marker = Some(self.index);
                Output::Member(Ok(()))
            }
        }
    }

    fn read(&self, _: &Command) -> Output {
        Output::Index(self.index)
    }

    fn weight(command: &Command) -> u64 {
        command.weight()
    }

    fn session_part_bytes() -> u64 {
        SESSION_PART.get()
    }

    fn snapshot(&self) -> Vec<Part> {
        let index = self.index;
        let roster = self.roster.clone();
        let mut backlog = VecDeque::from_iter(self.backlog_commands());
        let head = if self.is_on_disk {
            Part::Head(index, roster)
        } else {
            Part::MemoryHead(index, roster, self.image.is_some())
        };
        let chunks = self.image.clone().map_or_else(|| self.last_commands.encode(), |image| image.chunks);
        let backlog = iter::from_fn(|| {
            let count = fitting(CHUNK.get(), backlog.iter(), |logged| logged.weight()).count();
            (count > 0).then(|| Part::LoggedBacklog(backlog.drain(..count).collect()))
        });
        let versions = (*self.versions != Versions::default()).then(|| Part::Versions(self.versions.clone()));
        let versions = versions.into_iter().chain(self.versions.confirmed().map(Part::Confirmed));
        let time = (self.time > 0).then_some(Part::Time(self.time));
        let chunks = chunks.into_iter().map(Part::Chunk);
        let generations = (!self.generations.is_empty()).then(|| Part::Generations(self.generations.clone()));
        let is_renumbered = self.must_jump || !self.numbering.is_empty();
        let numbering = is_renumbered.then(|| Part::Numbering(self.numbering.clone(), self.must_jump));
        let front = iter::once(head).chain(versions).chain(time).chain(generations).chain(numbering);
        let parts = Vec::from_iter(front.chain(chunks).chain(backlog));
        // An image takes the place of the last commands.
        invariant!(
            self.image.is_some() || self.is_restored_by(&parts),
            "the snapshot at {index} must restore its state"
        );
        parts
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Part>) {
        self.release(u64::MAX);
        let (mut chunks, mut has_image) = (Vec::new(), false);
        for part in parts {
            match part {
                Part::Head(index, roster) => {
                    (self.index, self.roster, has_image) = (*index, roster.clone(), !self.is_on_disk)
                }
                Part::MemoryHead(index, roster, flag) => {
                    (self.index, self.roster, has_image) = (*index, roster.clone(), *flag)
                }
                Part::Versions(versions) => {
                    (self.versions, self.updates.versions) = (versions.clone(), Some(versions.clone()))
                }
                Part::Confirmed(version) => {
                    Arc::make_mut(&mut self.versions).confirm(*version);
                    self.updates.versions = Some(self.versions.clone());
                }
                Part::Generations(generations) => self.generations = generations.clone(),
                Part::Numbering(numbering, must_jump) => {
                    self.numbering = numbering.clone();
                    self.must_jump = *must_jump;
                    self.updates.numbering = Some(numbering.clone());
                }
                Part::Chunk(chunk) => chunks.push(chunk.clone()),
                Part::Backlog(commands) => {
                    commands.iter().for_each(|bytes| self.push(Run::One(Tagged::plain(bytes).into())))
                }
                Part::TaggedBacklog(commands) => {
                    commands.iter().for_each(|command| self.push(Run::One(command.clone().into())))
                }
                Part::LoggedBacklog(commands) => commands.iter().for_each(|logged| self.push(Run::One(logged.clone()))),
                Part::Time(time) => {
                    self.time = *time;
                    self.updates.time = Some(*time);
                }
            }
        }
        self.last_commands = if has_image { LastCommands::default() } else { LastCommands::decode(&chunks) };
        self.image = has_image.then(|| Image { index: self.released(), chunks });
        self.check_invariants();
    }
}

impl Part {
    /// Returns the index that the machine must have stored before a snapshot that begins with this part is installed.
    pub fn requires(&self, is_on_disk: bool) -> Option<u64> {
        match self {
            Part::Head(index, _) if is_on_disk => Some(*index),
            Part::MemoryHead(index, ..) => Some(*index),
            _ => None,
        }
    }
}
