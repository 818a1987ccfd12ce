//! The receiving side of a state transfer, and the mailbox that it shares with the applier.

use crate::runtime::replica::call::{Committed, Input};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::transfer::{Cursor, Item, Transfer};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};
use tokio::sync::mpsc::UnboundedSender;

/// The interval at which the request for an item is repeated. It doubles, up to the second value.
const RETRY: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(8));

/// The time without an item after which a transfer from an unreachable peer is given up.
const TIMEOUT: Duration = Duration::from_secs(14);

pub(super) enum Work<O> {
    Committed(Committed<(), O>),
    Behind(Id, u64),
    Received(Id, Transfer),
}

/// The channels to and from the driver.
pub(super) struct Mailbox<O> {
    pub inbox: mpsc::Receiver<Work<O>>,
    /// Commands that were committed while a snapshot was being received.
    pub deferred: VecDeque<Committed<(), O>>,
    driver: UnboundedSender<Input<O>>,
    shared: Arc<Shared>,
    /// The time without an item after which the receiver switches to another peer that offers its state. It doubles
    /// each time, since all machines may be equally slow.
    switch_timeout: Duration,
}

impl<O> Mailbox<O> {
    pub fn new(inbox: mpsc::Receiver<Work<O>>, driver: UnboundedSender<Input<O>>, shared: Arc<Shared>) -> Self {
        Mailbox { inbox, deferred: VecDeque::new(), driver, shared, switch_timeout: TIMEOUT }
    }

    pub fn send(&self, input: Input<O>) {
        // The driver may have stopped.
        let _ = self.driver.send(input);
    }
}

pub(super) struct Receiver {
    peer: Id,
    /// The next item.
    cursor: Cursor,
}

impl Receiver {
    pub fn new(peer: Id) -> Self {
        Receiver { peer, cursor: Cursor { transfer: RandomState::new().hash_one(peer), item: 0 } }
    }

    /// Blocks until the next item arrives. Returns `None` if the transfer is given up, or the replica stops.
    ///
    /// A peer may take any time for an item, as long as it is connected and no other peer offers its state.
    pub fn next<O>(&mut self, mailbox: &mut Mailbox<O>) -> Option<Item> {
        if self.cursor.item == 0 {
            self.request(mailbox);
        }
        let (start, mut interval) = (Instant::now(), RETRY.0);
        let mut retry = start + interval;
        loop {
            match mailbox.inbox.recv_timeout(retry.saturating_duration_since(Instant::now())) {
                Ok(Work::Received(_, Transfer::Item(cursor, item))) if cursor == self.cursor => {
                    self.cursor.item += 1;
                    // The next item travels while this one is written.
                    if !matches!(item, Item::End | Item::Unknown) {
                        self.request(mailbox);
                    }
                    return Some(item);
                }
                Ok(Work::Committed(committed)) => mailbox.deferred.push_back(committed),
                Ok(Work::Behind(other, _)) if other != self.peer && start.elapsed() > mailbox.switch_timeout => {
                    mailbox.switch_timeout *= 2;
                    return None;
                }
                // Their senders repeat these.
                Ok(Work::Behind(..) | Work::Received(..)) => {}
                Err(RecvTimeoutError::Timeout) => {
                    if start.elapsed() >= TIMEOUT && !mailbox.shared.reachable().contains(self.peer) {
                        return None;
                    }
                    self.request(mailbox);
                    interval = RETRY.1.min(2 * interval);
                    retry = Instant::now() + interval;
                }
                Err(RecvTimeoutError::Disconnected) => return None,
            }
        }
    }

    fn request<O>(&self, mailbox: &Mailbox<O>) {
        mailbox.send(Input::Send(self.peer, Transfer::Fetch(self.cursor)));
    }
}
