//! The channels between the driver and the machine's thread.

use super::receiver::TIMEOUT;
use crate::runtime::env::thread::Receiver;
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::transfer::{Item, Transfer};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Call, Committed, Input};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;
use tokio::time::Instant;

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
    /// The time without an item after which the receiver switches to another peer that offers its state, or leads. It
    /// doubles each time, since all machines may be equally slow.
    pub switch_timeout: Duration,
}

impl<O> Mailbox<O> {
    pub fn new(inbox: Receiver<Work<O>>, driver: UnboundedSender<Input<O>>, shared: Arc<Shared>) -> Self {
        Mailbox { inbox, deferred: VecDeque::new(), driver, shared, switch_timeout: TIMEOUT.get() }
    }

    pub fn send(&self, input: Input<O>) {
        // The driver may have stopped.
        let _ = self.driver.send(input);
    }

    /// Waits for new work.
    pub fn receive(&mut self, timeout: Duration) -> Result<Work<O>, RecvTimeoutError> {
        self.inbox.recv_timeout(timeout)
    }

    /// Takes work while the machine waits for a peer's state. That peer may be waiting for this one's.
    pub fn defer(&mut self, work: Work<O>) {
        match work {
            Work::Committed(_) | Work::Local(_) => self.deferred.push_back(work),
            Work::Received(peer, Transfer::Fetch(at)) => {
                self.send(Input::Send(peer, Transfer::Item(at, Item::Unknown)))
            }
            // Their senders repeat these.
            Work::Behind(..) | Work::Received(..) => {}
        }
    }

    /// Defers all work for a while. Fails if the replica stops.
    pub fn pause(&mut self, duration: Duration) -> Result<(), Error> {
        let end = Instant::now() + duration;
        while Instant::now() < end {
            match self.receive(end - Instant::now()) {
                Ok(work) => self.defer(work),
                Err(RecvTimeoutError::Timeout) => break,
                Err(RecvTimeoutError::Disconnected) => return Err(node::Error::ShutDown.into()),
            }
        }
        Ok(())
    }
}
