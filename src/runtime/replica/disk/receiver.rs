//! The receiving side of a state transfer, and the mailbox that it shares with the applier.

use crate::runtime::replica::call::{Committed, Input};
use crate::runtime::replica::transfer::{Cursor, Item, Transfer};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::hash::{BuildHasher, RandomState};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};
use tokio::sync::mpsc::UnboundedSender;

/// The times to wait for an item. After each the request is repeated, and after the last the transfer is given up.
const TIMEOUTS: [Duration; 3] = [Duration::from_secs(2), Duration::from_secs(4), Duration::from_secs(8)];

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
    pub driver: UnboundedSender<Input<O>>,
}

impl<O> Mailbox<O> {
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

    /// Blocks until the next item arrives. Returns `None` if it does not, or the replica stops.
    pub fn next<O>(&mut self, mailbox: &mut Mailbox<O>) -> Option<Item> {
        for (attempt, timeout) in TIMEOUTS.into_iter().enumerate() {
            if attempt > 0 || self.cursor.item == 0 {
                self.request(mailbox);
            }
            let deadline = Instant::now() + timeout;
            loop {
                match mailbox.inbox.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
                    Ok(Work::Received(_, Transfer::Item(cursor, item))) if cursor == self.cursor => {
                        self.cursor.item += 1;
                        // The next item travels while this one is written.
                        if !matches!(item, Item::End | Item::Unknown) {
                            self.request(mailbox);
                        }
                        return Some(item);
                    }
                    Ok(Work::Committed(committed)) => mailbox.deferred.push_back(committed),
                    // Their senders repeat these.
                    Ok(Work::Behind(..) | Work::Received(..)) => {}
                    Err(RecvTimeoutError::Timeout) => break,
                    Err(RecvTimeoutError::Disconnected) => return None,
                }
            }
        }
        None
    }

    fn request<O>(&self, mailbox: &Mailbox<O>) {
        mailbox.send(Input::Send(self.peer, Transfer::Fetch(self.cursor)));
    }
}
