//! The channels between the driver and the machine's thread.

use super::receiver::TIMEOUT;
use crate::runtime::env::thread::Receiver;
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::transfer::{Item, Transfer};
use crate::runtime::replica::packs::pack::Pack;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Committed, Input};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;
use tokio::time::Instant;

pub(super) enum Work {
    Committed(Committed),
    /// Calls that need no consensus.
    Local(Pack),
    ReportLocks,
    Behind(Id, u64),
    Received(Id, Transfer),
}

pub(super) struct Mailbox {
    inbox: Receiver<Work>,
    /// Work that arrived while a snapshot was being received.
    pub deferred: VecDeque<Work>,
    driver: UnboundedSender<Input>,
    pub shared: Arc<Shared>,
    /// The time without an item after which the receiver switches to another peer that offers its state, or leads. It
    /// doubles each time, since all machines may be equally slow.
    pub switch_timeout: Duration,
}

impl Mailbox {
    pub fn new(inbox: Receiver<Work>, driver: UnboundedSender<Input>, shared: Arc<Shared>) -> Self {
        Mailbox { inbox, deferred: VecDeque::new(), driver, shared, switch_timeout: TIMEOUT.get() }
    }

    pub fn send(&self, input: Input) {
        // The driver may have stopped.
        let _ = self.driver.send(input);
    }

    /// Waits for new work.
    pub fn receive(&mut self, timeout: Duration) -> Result<Work, RecvTimeoutError> {
        self.inbox.recv_timeout(timeout)
    }

    /// Takes work while the machine waits for a peer's state. That peer may be waiting for this one's.
    pub fn defer(&mut self, work: Work) {
        match work {
            Work::Committed(_) | Work::Local(_) | Work::ReportLocks => self.deferred.push_back(work),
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
