//! What a call asks for, and the messages between the driver and the machine's thread.

use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::limits::Lane;
use crate::runtime::replica::log::command::{Command, Logged};
use crate::runtime::replica::log::run::{self, Run};
use crate::runtime::replica::log::stand_in::{Image, Updates};
use crate::runtime::replica::log::transfer::Transfer;
use crate::runtime::replica::machine::locks::table::Table;
use crate::runtime::replica::packs::Packable;
use crate::runtime::replica::packs::pack::{Pack, Room};
use crate::runtime::replica::values::encoding::Blob;
use stateright::actor::Id;
use std::any::Any;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::{Arc, Mutex};
use tokio::sync::oneshot;

/// A message to the driver.
pub(crate) enum Input {
    /// The machine is durable up to this index.
    Stored(u64),
    /// The machine has applied commands of this weight after that index, and will store them in its next snapshot.
    Deferred(u64),
    /// A command of the replica itself, which may be dropped.
    Propose(Command),
    /// The replica has withdrawn its report for another version, and may serve.
    Withdrawn,
    /// The locks that the machine has, which the driver has asked for.
    Locks(Box<LocksAt>),
    Send(Id, Transfer),
    TransferLeadership(Id, oneshot::Sender<Result<(), Error>>),
    Stop(Error),
}

/// The table of locks after the command at a position.
pub(crate) struct LocksAt {
    pub position: u64,
    /// The replicated time.
    pub time: u64,
    pub table: Table,
}

pub(crate) enum Action {
    Propose(Logged),
    /// A command that takes no index, such as a change of the members.
    Change(Command),
    ProposeOnce {
        session: u64,
        serial: u64,
        command: Logged,
        /// Whether equal commands can have their bytes in different orders.
        is_unordered: bool,
    },
    OpenSession,
    /// A task that waits until the machine has applied every acknowledged command.
    Read(Task),
    /// A task that runs at once.
    Local(Task),
    /// An operation on the locks. It is answered once the replica's table has it.
    Lock(Logged),
    /// Waits until that table has every acknowledged operation.
    ReadLocks,
}

/// Only calls of one kind share a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Proposal,
    Read,
    Local,
    Lock,
    LockRead,
}

/// Work for the machine's thread that leaves the state unchanged.
pub(crate) enum Task {
    /// A query of the command type.
    Read(Blob),
    /// A function of the application's machine, which sends the result itself.
    Query(Box<dyn FnOnce(&dyn Any) + Send>),
    Checkpoint,
    Export(Arc<Export>),
}

/// A backup in progress. Each of its tasks hands over one chunk, or `None` at the end.
#[derive(Default)]
pub(crate) struct Export {
    pub has_begun: AtomicBool,
    /// The replicated time of the snapshot, once it has begun.
    pub time: AtomicU64,
    pub chunk: Mutex<Option<Result<Blob, MachineError>>>,
}

impl Action {
    /// Returns the command, if it takes an index.
    pub fn command(&self) -> Option<&Logged> {
        match self {
            Action::Propose(command) | Action::ProposeOnce { command, .. } | Action::Lock(command) => Some(command),
            _ => None,
        }
    }

    /// Returns whether making the call again only repeats its answer.
    pub fn is_repeatable(&self) -> bool {
        match self {
            Action::Propose(command) => command.envelope.as_ref().is_some_and(|envelope| envelope.is_repeatable()),
            action => matches!(action, Action::ProposeOnce { .. }),
        }
    }
}

impl Packable for Action {
    type Reply = Reply;

    fn kind(&self) -> Kind {
        match self {
            Action::Propose(_) | Action::Change(_) | Action::ProposeOnce { .. } | Action::OpenSession => Kind::Proposal,
            Action::Read(_) => Kind::Read,
            Action::Local(_) => Kind::Local,
            Action::Lock(_) => Kind::Lock,
            Action::ReadLocks => Kind::LockRead,
        }
    }

    fn may_share_request(&self) -> bool {
        !matches!(self, Action::Change(_) | Action::ProposeOnce { .. } | Action::OpenSession)
    }

    fn weight(&self) -> u64 {
        match self {
            Action::Propose(command) | Action::ProposeOnce { command, .. } | Action::Lock(command) => command.weight(),
            Action::Change(command) => command.weight(),
            Action::Read(Task::Read(query)) | Action::Local(Task::Read(query)) => query.weight(),
            _ => 1,
        }
    }

    fn failed(error: Error) -> Reply {
        Err(error)
    }
}

impl Kind {
    pub const COUNT: usize = Kind::LockRead as usize + 1;

    pub fn is_read(self) -> bool {
        matches!(self, Kind::Read | Kind::Local | Kind::LockRead)
    }

    pub fn lane(self) -> Lane {
        if matches!(self, Kind::Lock | Kind::LockRead) { Lane::Locks } else { Lane::Application }
    }
}

/// An output of the machine. Only its thread and the handles know the type.
pub(crate) type AnyOutput = Box<dyn Any + Send>;

/// The index of the command, or of the last one before a task, or the ID of a new session; and the output, if any.
pub(crate) type Reply<O = AnyOutput> = Result<(u64, Option<O>), Error>;

/// The results of a step of the engine.
pub(crate) struct Committed {
    /// The index of the first command.
    pub first: u64,
    pub image: Option<Image>,
    pub commands: Vec<Run>,
    pub updates: Updates,
    /// The packs that have proposed some of them, or earlier ones, each with the index of its first command.
    pub proposals: Vec<(u64, Pack)>,
    /// The reads that may be answered once the commands are applied.
    pub reads: Vec<Pack>,
    /// The room of the operations on locks among the commands, which the driver answers.
    pub rooms: Vec<Room>,
    /// The driver's table of locks after the commands, if invariants are checked.
    pub locks: Option<Box<Table>>,
}

impl Committed {
    /// Returns the index of the last command, or of the one before the step if it has none.
    pub fn last(&self) -> u64 {
        self.first + run::count(&self.commands) - 1
    }

    /// Returns each run with the index of its first command.
    pub fn runs(&self) -> impl Iterator<Item = (u64, &Run)> {
        self.commands.iter().scan(self.first, |next, run| Some((std::mem::replace(next, *next + run.count()), run)))
    }

    /// Returns whether anything but the machine waits for the commands.
    pub fn is_awaited(&self) -> bool {
        !(self.proposals.is_empty() && self.reads.is_empty() && self.rooms.is_empty() && self.updates.is_empty())
    }
}
