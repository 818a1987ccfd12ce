//! The state machine that the engine replicates: the application's machine, the membership, and the command count.

use super::encoding::{self, Blob};
use super::error::catch_panic;
use super::members::{Role, Roster};
use crate::consensus::replicated_log::StateMachine;
use crate::consensus::replicated_log::operations::fitting;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::iter;
use std::sync::Arc;

/// The bytes of a part of a snapshot.
const CHUNK: usize = 512 << 10;

/// A state machine whose data can be stored and sent.
pub(super) trait Application:
    StateMachine<
        Command: Serialize + DeserializeOwned,
        Output: Serialize + DeserializeOwned,
        Part: Serialize + DeserializeOwned,
    >
{
}

impl<M> Application for M where
    M: StateMachine<
            Command: Serialize + DeserializeOwned,
            Output: Serialize + DeserializeOwned,
            Part: Serialize + DeserializeOwned,
        >
{
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Command {
    /// A command or a query of the application.
    Application(Blob),
    Member(usize, Role),
}

impl Command {
    pub fn weight(&self) -> u64 {
        match self {
            Command::Application(command) => command.weight(),
            Command::Member(_, role) => (size_of::<Command>() + role.address().map_or(0, str::len)) as u64,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Output<O> {
    /// The output of the command with this index, or of a query after it.
    Application(u64, O),
    Member(Result<(), String>),
    /// A query panicked with this message.
    Panicked(String),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Part {
    /// The first part, with the index of the last command.
    Head(u64, Arc<Roster>),
    /// A chunk of the application's snapshot.
    Chunk(Blob),
    /// Commands of the backlog. They matter only to the replica that took the snapshot: another installs it only once
    /// its machine has stored them all.
    Backlog(Vec<Blob>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Machine<M> {
    application: M,
    /// Whether the real machine is on disk, and `application` only stands in for it.
    pub is_on_disk: bool,
    /// The number of the application's commands that are applied.
    pub index: u64,
    pub roster: Arc<Roster>,
    /// The last commands, until they are indicated and a machine on disk has stored them.
    backlog: VecDeque<Blob>,
    pub backlog_bytes: u64,
    /// The size of `application` when it was last estimated, and the bytes of commands since.
    estimate: (u64, u64),
}

impl<M: Application> Machine<M> {
    pub fn new(application: M, is_on_disk: bool, founders: usize) -> Self {
        let (roster, backlog) = (Arc::new(Roster::new(founders)), VecDeque::new());
        Machine { application, is_on_disk, index: 0, roster, backlog, backlog_bytes: 0, estimate: (0, 0) }
    }

    /// Returns the commands of the backlog after this index.
    pub fn commands_after(&self, index: u64) -> Vec<Blob> {
        let count = self.index.saturating_sub(index).min(self.backlog.len() as u64) as usize;
        self.backlog.range(self.backlog.len() - count..).cloned().collect()
    }

    /// Removes the commands up to this index from the backlog.
    pub fn release(&mut self, index: u64) {
        let count = (self.backlog.len() as u64).saturating_sub(self.index.saturating_sub(index)) as usize;
        self.backlog_bytes -= self.backlog.drain(..count).map(|command| command.weight()).sum::<u64>();
    }

    /// The stand-in of a machine on disk has the command `()`, which takes no bytes.
    fn decode(&self, command: &Blob) -> M::Command {
        or_stop(encoding::decode(if self.is_on_disk { &[] } else { command.bytes() }))
    }

    fn push(&mut self, command: Blob) {
        self.backlog_bytes += command.weight();
        self.backlog.push_back(command);
    }

    /// Estimates the size again once commands of that size were applied, which takes constant time per byte.
    fn measure(&mut self, applied: u64) {
        self.estimate.1 += applied;
        if self.estimate.1 > self.estimate.0.max(CHUNK as u64) && self.application.size() == 0 {
            self.estimate = (crate::size::of(&self.application), 0);
        }
    }
}

/// Data that cannot be decoded must not be skipped, so the node stops.
fn or_stop<T>(result: Result<T, super::MachineError>) -> T {
    result.unwrap_or_else(|error| panic!("{error}"))
}

impl<M: Application> StateMachine for Machine<M> {
    type Command = Command;
    type Output = Output<M::Output>;
    type Part = Part;

    fn apply(&mut self, command: &Command) -> Self::Output {
        match command {
            Command::Application(command) => {
                let output = self.application.apply(&self.decode(command));
                self.index += 1;
                self.push(command.clone());
                self.measure(command.weight());
                Output::Application(self.index, output)
            }
            Command::Member(id, role) => Output::Member(Arc::make_mut(&mut self.roster).change(*id, role.clone())),
        }
    }

    fn read(&self, query: &Command) -> Self::Output {
        match query {
            Command::Application(query) => catch_panic(|| self.application.read(&self.decode(query)))
                .map_or_else(Output::Panicked, |output| Output::Application(self.index, output)),
            Command::Member(id, role) => Output::Member(Roster::clone(&self.roster).change(*id, role.clone())),
        }
    }

    fn weight(command: &Command) -> u64 {
        command.weight()
    }

    fn size(&self) -> u64 {
        self.application.size().max(self.estimate.0)
    }

    fn snapshot(&self) -> Vec<Part> {
        self.parts().collect()
    }

    fn parts(&self) -> Box<dyn Iterator<Item = Part> + Send> {
        let head = iter::once(Part::Head(self.index, self.roster.clone()));
        if !self.is_on_disk {
            let chunks = encoding::chunks(self.application.parts().map(Ok), CHUNK);
            return Box::new(head.chain(chunks.map(or_stop).map(Part::Chunk)));
        }
        let mut backlog = self.backlog.clone();
        Box::new(head.chain(iter::from_fn(move || {
            let count = fitting(CHUNK as u64, backlog.iter(), |command| command.weight()).count();
            (count > 0).then(|| Part::Backlog(backlog.drain(..count).collect()))
        })))
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Part>) {
        self.release(u64::MAX);
        let mut chunks = Vec::new();
        for part in parts {
            match part {
                Part::Head(index, roster) => (self.index, self.roster) = (*index, roster.clone()),
                Part::Chunk(chunk) => chunks.push(chunk.clone()),
                Part::Backlog(commands) => commands.iter().for_each(|command| self.push(command.clone())),
            }
        }
        self.estimate = (chunks.iter().map(Blob::weight).sum(), 0);
        let parts: Vec<M::Part> = encoding::parts(chunks.into_iter().map(Ok)).map(or_stop).collect();
        self.application.restore(parts.iter());
    }
}
