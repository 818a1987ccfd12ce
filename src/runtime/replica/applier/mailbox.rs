//! The channels between the driver and the machine's thread.

use super::receiver::TIMEOUT;
use crate::runtime::env::thread::Receiver;
use crate::runtime::replica::call::{Call, Committed, Input};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::transfer::Transfer;
use stateright::actor::Id;
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;

pub(super) enum Work<O> {
    Committed(Committed<O>),
    /// A call that needs no consensus.
    Local(Call<O>),
    Behind(Id, u64),
    Received(Id, Transfer),
}

pub(super) struct Mailbox<O> {
    inbox: Receiver<Work<O>>,
    /// Work that arrived while a snapshot was being received.
    pub deferred: VecDeque<Work<O>>,
    driver: UnboundedSender<Input<O>>,
    pub shared: Arc<Shared>,
    /// The time without an item after which the receiver switches to another peer that offers its state. It doubles
    /// each time, since all machines may be equally slow.
    pub switch_timeout: Duration,
}

impl<O> Mailbox<O> {
    pub fn new(inbox: Receiver<Work<O>>, driver: UnboundedSender<Input<O>>, shared: Arc<Shared>) -> Self {
        Mailbox { inbox, deferred: VecDeque::new(), driver, shared, switch_timeout: TIMEOUT }
    }

    pub fn send(&self, input: Input<O>) {
        // The driver may have stopped.
        let _ = self.driver.send(input);
    }

    /// Waits for new work.
    pub fn receive(&mut self, timeout: Duration) -> Result<Work<O>, RecvTimeoutError> {
        self.inbox.recv_timeout(timeout)
    }
}
