//! A pending call from a handle to the state machine.

use super::Error;
use super::encoding::Blob;
use super::machine::Command;
use super::transfer::Transfer;
use stateright::actor::Id;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use tokio::sync::{OwnedSemaphorePermit, oneshot};

/// A message to the driver.
pub(super) enum Input<O> {
    Call(Call<O>),
    /// The machine on disk is durable up to this index.
    Stored(u64),
    Send(Id, Transfer),
    TransferLeadership(Id, oneshot::Sender<Result<(), Error>>),
    Stop(Error),
}

pub(super) struct Call<O> {
    pub command: Command,
    pub is_read: bool,
    pub claim: Claim,
    /// Takes the output; a membership change has none.
    pub reply: oneshot::Sender<Result<Option<O>, Error>>,
    /// Held until the call is answered, even if the caller has stopped waiting.
    pub _room: OwnedSemaphorePermit,
}

impl<O> Call<O> {
    pub fn answer(self, answer: Result<Option<O>, Error>) {
        // The caller may have stopped waiting.
        let _ = self.reply.send(answer);
    }
}

/// Decides the race between the driver, which submits a call, and its caller, which gives up.
#[derive(Clone, Default)]
pub(super) struct Claim(Arc<AtomicBool>);

impl Claim {
    /// Returns `true` unless the other side has the claim.
    pub fn take(&self) -> bool {
        !self.0.swap(true, SeqCst)
    }

    /// Gives up the driver's claim: the call was refused, and had no effect.
    pub fn release(&self) {
        self.0.store(false, SeqCst);
    }
}

/// The results of a step of the engine, whose machine has outputs `R`.
pub(super) struct Committed<R, O> {
    /// The index of the first command.
    pub first: u64,
    pub commands: Vec<Blob>,
    /// The calls that proposed some of them, in order, with the index and the engine's output.
    pub proposals: Vec<(u64, R, Call<O>)>,
    /// The reads that may be answered once the commands are applied.
    pub reads: Vec<(R, Call<O>)>,
}
