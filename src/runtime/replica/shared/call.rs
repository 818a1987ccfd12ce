//! A pending call from a handle to the state machine.

use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::log::command::{Command, Logged};
use crate::runtime::replica::log::stand_in::{Image, Updates};
use crate::runtime::replica::log::transfer::Transfer;
use crate::runtime::replica::values::encoding::Blob;
use stateright::actor::Id;
use std::any::Any;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use tokio::sync::{OwnedSemaphorePermit, oneshot};

/// A message to the driver.
pub(crate) enum Input<O> {
    Call(Call<O>),
    /// The machine is durable up to this index.
    Stored(u64),
    /// A command of the replica itself, which may be dropped.
    Propose(Command),
    /// The replica has withdrawn its report for another version, and may serve.
    Withdrawn,
    Send(Id, Transfer),
    TransferLeadership(Id, oneshot::Sender<Result<(), Error>>),
    Stop(Error),
}

impl<O> Input<O> {
    pub fn is_proposal(&self) -> bool {
        matches!(self, Input::Call(call) if !call.action.is_read())
    }
}

pub(crate) enum Action {
    Propose(Command),
    ProposeOnce {
        session: u64,
        serial: u64,
        command: Command,
        /// Whether equal commands can have their bytes in different orders.
        is_unordered: bool,
    },
    OpenSession,
    /// A task that waits until the machine has applied every acknowledged command.
    Read(Task),
    /// A task that runs at once.
    Local(Task),
}

/// Work for the machine's thread that leaves the state unchanged.
pub(crate) enum Task {
    /// A query of the command type.
    Read(Blob),
    /// A function of the application's machine, which sends the result itself.
    Query(Box<dyn FnMut(&dyn Any) + Send>),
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
    pub fn is_read(&self) -> bool {
        matches!(self, Action::Read(_) | Action::Local(_))
    }

    /// Returns whether making the call again only repeats its answer.
    pub fn is_repeatable(&self) -> bool {
        match self {
            Action::Propose(command) => command.envelope().is_some_and(|envelope| envelope.is_repeatable()),
            action => matches!(action, Action::ProposeOnce { .. }),
        }
    }

    /// Returns the bytes that the call counts for while it is in flight.
    pub fn weight(&self) -> u64 {
        match self {
            Action::Propose(command) | Action::ProposeOnce { command, .. } => command.weight(),
            Action::Read(Task::Read(query)) | Action::Local(Task::Read(query)) => query.weight(),
            _ => 1,
        }
    }
}

/// The index of the command, or of the last one before a task, or the ID of a new session; and the output, if any.
pub(crate) type Reply<O> = Result<(u64, Option<O>), Error>;

pub(crate) struct Call<O> {
    pub action: Action,
    pub claim: Claim,
    pub reply: oneshot::Sender<Reply<O>>,
    /// Held until the call is answered, even if the caller has stopped waiting.
    pub _room: OwnedSemaphorePermit,
}

impl<O> Call<O> {
    pub fn answer(self, answer: Reply<O>) {
        // The caller may have stopped waiting.
        let _ = self.reply.send(answer);
    }
}

/// Decides the race between the driver, which submits a call, and its caller, which gives up.
#[derive(Clone, Default)]
pub(crate) struct Claim(Arc<AtomicBool>);

impl Claim {
    /// Returns `true` unless the other side has the claim.
    pub fn take(&self) -> bool {
        !self.0.swap(true, SeqCst)
    }

    pub fn is_taken(&self) -> bool {
        self.0.load(SeqCst)
    }

    /// Gives up the driver's claim: the call was refused, and had no effect.
    pub fn release(&self) {
        self.0.store(false, SeqCst);
    }
}

/// The results of a step of the engine.
pub(crate) struct Committed<O> {
    /// The index of the first command.
    pub first: u64,
    pub image: Option<Image>,
    pub commands: Vec<Logged>,
    pub updates: Updates,
    /// The calls that proposed some of them, or earlier ones, each with the index of its command.
    pub proposals: Vec<(u64, Call<O>)>,
    /// The reads that may be answered once the commands are applied.
    pub reads: Vec<Call<O>>,
}
