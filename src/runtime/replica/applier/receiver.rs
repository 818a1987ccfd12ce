//! The receiving side of a state transfer.

use super::mailbox::{Mailbox, Work};
use crate::runtime::env::{self, Tunable};
use crate::runtime::replica::log::transfer::{Cursor, Item, Transfer};
use crate::runtime::replica::shared::call::Input;
use crate::runtime::transport::tcp::PeerRegistry;
use stateright::actor::Id;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;
use tokio::time::Instant;

/// The interval at which the request for an item is repeated. It doubles, up to [`MAX_RETRY`].
const RETRY: Tunable<Duration> =
    Tunable::new("fetch retry", Duration::from_secs(2), Duration::from_millis(500)..=Duration::from_secs(2));
const MAX_RETRY: Tunable<Duration> =
    Tunable::new("longest fetch retry", Duration::from_secs(8), Duration::from_secs(2)..=Duration::from_secs(8));

/// The time without an item after which a transfer from an unreachable peer is given up.
pub(super) const TIMEOUT: Tunable<Duration> =
    Tunable::new("fetch timeout", Duration::from_secs(14), Duration::from_secs(4)..=Duration::from_secs(20));

pub(super) struct Receiver {
    pub peer: Id,
    peeked: Option<Item>,
    /// The next item.
    cursor: Cursor,
    /// The longest wait for an item, or `None` for the state that a leader has offered.
    limit: Option<Duration>,
    /// The peer's incarnation before the first request.
    incarnation: Option<u64>,
}

impl Receiver {
    pub fn new(peer: Id, limit: Duration) -> Self {
        Receiver { limit: Some(limit), ..Self::from_leader(peer) }
    }

    pub fn from_leader(peer: Id) -> Self {
        let cursor = Cursor { transfer: env::random(), item: 0 };
        Receiver { peer, peeked: None, limit: None, incarnation: None, cursor }
    }

    /// Blocks until the next item arrives. Returns `None` if the transfer is given up, or the replica stops.
    ///
    /// A peer may take up to the limit for an item, as long as it is connected and no other peer offers its state. A
    /// leader has no limit, as long as no other leader is known.
    pub fn next(&mut self, mailbox: &mut Mailbox) -> Option<Item> {
        if let Some(item) = self.peeked.take() {
            return Some(item);
        }
        if self.cursor.item == 0 {
            self.incarnation = self.current_incarnation(mailbox);
            self.request(mailbox);
        }
        let start = Instant::now();
        let mut interval = RETRY.get();
        let mut retry = start + interval;
        loop {
            match mailbox.receive(retry.saturating_duration_since(Instant::now())) {
                Ok(Work::Received(_, Transfer::Item(cursor, item))) if cursor == self.cursor => {
                    // A restarted peer takes a repeated first request for a new transfer, and sends another snapshot.
                    if self.current_incarnation(mailbox) != self.incarnation {
                        return None;
                    }
                    self.cursor.item += 1;
                    // The next item travels while this one is written.
                    if !matches!(item, Item::End | Item::Unknown) {
                        self.request(mailbox);
                    }
                    return Some(item);
                }
                Ok(Work::Behind(other, _)) if other != self.peer && start.elapsed() > mailbox.switch_timeout => {
                    mailbox.switch_timeout *= 2;
                    return None;
                }
                Ok(work) => mailbox.defer(work),
                // The new leader may send entries instead of an offer, and this machine would never apply them.
                Err(RecvTimeoutError::Timeout)
                    if self.is_deposed(mailbox) && start.elapsed() > mailbox.switch_timeout =>
                {
                    mailbox.switch_timeout *= 2;
                    return None;
                }
                Err(RecvTimeoutError::Timeout) => {
                    let is_reachable = mailbox.shared.reachable().contains(self.peer);
                    let limit = if is_reachable { self.limit } else { Some(TIMEOUT.get()) };
                    if limit.is_some_and(|limit| start.elapsed() >= limit) {
                        return None;
                    }
                    self.request(mailbox);
                    interval = MAX_RETRY.get().min(2 * interval);
                    retry = Instant::now() + interval;
                }
                Err(RecvTimeoutError::Disconnected) => return None,
            }
        }
    }

    /// Like [`next`](Self::next), which then returns the same item.
    pub fn peek(&mut self, mailbox: &mut Mailbox) -> Option<&Item> {
        self.peeked = self.next(mailbox);
        self.peeked.as_ref()
    }

    /// Lets the sender release its snapshot and its spool.
    pub fn cancel(mut self, mailbox: &Mailbox) {
        self.cursor.item = Cursor::CANCEL;
        self.request(mailbox);
    }

    fn is_deposed(&self, mailbox: &Mailbox) -> bool {
        self.limit.is_none() && mailbox.shared.log.view.borrow().leader.is_some_and(|leader| leader != self.peer)
    }

    fn current_incarnation(&self, mailbox: &Mailbox) -> Option<u64> {
        mailbox.shared.members.last_seen(self.peer).map(|moment| moment.incarnation)
    }

    fn request(&self, mailbox: &Mailbox) {
        mailbox.send(Input::Send(self.peer, Transfer::Fetch(self.cursor)));
    }
}
