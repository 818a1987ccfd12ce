//! The replies to requests with an idempotency key. A retry gets the first attempt's reply and is not executed.
//!
//! A client that gets no response cannot know whether its request was executed, so it retries, possibly at another
//! node. The store keeps each reply in a [`Table`] for its whole retention. After that a retry looks like a new
//! request. The store still rejects it if the client supplied a version that the store had reached before the first
//! attempt.
//!
//! Until the first action with a [`Retention`], the store behaves as Synod 0.1.1 does, and has its snapshots: the
//! replies are numbered, and each one expires the one that is [`ANSWERS`] earlier.

use super::action::{Identity, Reply};
use super::{Beside, CHUNK};
use crate::service::idempotency::{Packed, Record, Retention, Table, Tick};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The number of replies that a store keeps until it applies an action with a [`Retention`].
pub const ANSWERS: usize = 10_000;

/// The size of the replies in one part of a snapshot, in bytes.
const PART_BYTES: u64 = 256 << 10;

/// The replies, by the names of their requests. The index of a record is the version that the store had reached.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Answers {
    table: Table<Arc<str>, Answer>,
    /// That of the last action that had one. The table has a clock exactly if this is set.
    retention: Option<Retention>,
    /// The highest store version of any expired reply.
    forgotten: Option<u64>,
    /// The number of the next reply, or 0 once there is a retention.
    next_number: u64,
}

/// The reply to a request with an idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The checksum of the request.
    checksum: u32,
    reply: Reply,
}

/// A reply in the snapshot of a store that has no [`Retention`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NumberedAnswer {
    /// The position of the reply in the order of all replies.
    number: u64,
    checksum: u32,
    /// The version that the store had reached when the reply was given.
    version: u64,
    reply: Reply,
}

impl Packed for Arc<str> {
    fn pack(&self) -> Vec<u8> {
        self.as_bytes().into()
    }

    fn unpack(bytes: &[u8]) -> Self {
        str::from_utf8(bytes).expect("it was packed").into()
    }
}

/// The length decides which keys are refused, so it must be the same in every build. It is that in a snapshot.
impl Packed for Answer {
    fn pack(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("it is plain data")
    }

    fn unpack(bytes: &[u8]) -> Self {
        postcard::from_bytes(bytes).expect("it was packed")
    }
}

impl Answers {
    pub fn table(&self) -> &Table<Arc<str>, Answer> {
        &self.table
    }

    /// Sets the retention of the next replies. The first one also covers the replies that the store has by then.
    pub fn set_retention(&mut self, retention: Retention) {
        if self.retention.replace(retention).is_none() {
            let numbered = std::mem::take(&mut self.table);
            self.next_number = 0;
            self.table.start(0, retention.millis());
            for (name, record) in numbered.iter() {
                self.table.keep(name, record.index, record.output, retention.millis());
            }
        }
        self.remove_expired();
    }

    pub fn tick(&mut self, tick: Tick) {
        self.table.tick(tick);
        self.remove_expired();
    }

    /// The reply to a request that must not be executed: it was executed before, may have been, or cannot be kept.
    pub fn find(&self, identity: &Identity) -> Option<Reply> {
        let may_be_forgotten = |since| self.forgotten.is_some_and(|forgotten| since <= forgotten);
        let is_full = self.retention.is_some_and(|retention| self.table.bytes() >= retention.bytes);
        match self.table.get(&identity.name).map(|record| record.output) {
            Some(answer) if answer.checksum == identity.checksum => Some(answer.reply),
            Some(_) => Some(Reply::Reused),
            None if identity.since.is_some_and(may_be_forgotten) => Some(Reply::Forgotten),
            None => is_full.then_some(Reply::TooManyKeys),
        }
    }

    /// Adds a reply that was given at this version.
    pub fn keep(&mut self, identity: &Identity, version: u64, reply: Reply) {
        let name = identity.name.clone();
        let answer = Answer { checksum: identity.checksum, reply };
        if let Some(retention) = self.retention {
            return self.table.keep(name, version, answer, retention.millis());
        }
        let number = self.next_number;
        self.next_number += 1;
        self.table.insert(name, Record { index: version, expires: number, output: answer });
        if let Some(oldest) = number.checked_sub(ANSWERS as u64) {
            self.forgotten = self.forgotten.max(self.table.remove_until(oldest));
        }
    }

    /// Returns the parts of a snapshot.
    pub fn parts(&self) -> Box<dyn Iterator<Item = Beside> + Send> {
        let forgotten = Beside::Forgotten(self.forgotten);
        if let Some((retention, clock)) = self.retention.zip(self.table.clock()) {
            let head = [forgotten, Beside::Retention(retention, clock)];
            return Box::new(head.into_iter().chain(self.table.chunks(PART_BYTES).map(Beside::Retained)));
        }
        let numbered = Vec::from_iter(self.table.iter().map(|(name, record)| {
            let Answer { checksum, reply } = record.output;
            (name, NumberedAnswer { number: record.expires, checksum, version: record.index, reply })
        }));
        let mut parts = vec![forgotten];
        parts.extend(numbered.chunks(CHUNK).map(|some| Beside::Answers(some.to_vec())));
        Box::new(parts.into_iter())
    }

    /// Takes over one of the [parts](Self::parts) of a snapshot.
    pub fn restore(&mut self, part: &Beside) {
        match part {
            Beside::Forgotten(version) => self.forgotten = *version,
            Beside::Answers(some) => {
                for (name, NumberedAnswer { number, checksum, version, reply }) in some.iter().cloned() {
                    self.next_number = self.next_number.max(number + 1);
                    let output = Answer { checksum, reply };
                    self.table.insert(name, Record { index: version, expires: number, output });
                }
            }
            Beside::Retention(retention, clock) => {
                self.retention = Some(*retention);
                self.table.restore_clock(*clock);
            }
            Beside::Retained(some) => some.iter().cloned().for_each(|(name, record)| self.table.insert(name, record)),
            Beside::Leases(_) | Beside::Ends(_) | Beside::Restored => {}
        }
    }

    fn remove_expired(&mut self) {
        self.forgotten = self.forgotten.max(self.table.remove_expired());
    }
}
