//! The reply cache for requests with an idempotency key. A retry gets the first attempt's reply and is not executed.
//!
//! A client that gets no response cannot know whether its request was executed, so it retries, possibly at another
//! node. The store caches the last [`ANSWERS`] replies. Once a reply is evicted, a retry looks like a new request. The
//! store still rejects it if the client supplied a version that the store had reached before the first attempt.

use super::action::{Identity, Reply};
use imbl::OrdMap;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The number of replies that are cached for deduplication.
pub const ANSWERS: usize = 10_000;

/// The replies, by the names of their requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Answers {
    given: OrdMap<Arc<str>, Answer>,
    /// The idempotency keys, in the order of their replies.
    names: OrdMap<u64, Arc<str>>,
    /// The highest store version of any evicted reply.
    forgotten: Option<u64>,
}

/// A cached reply to a request with an idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The position of the reply in the order of all replies.
    number: u64,
    /// The checksum of the request.
    checksum: u32,
    /// The version that the store had reached when the reply was given.
    version: u64,
    reply: Reply,
}

impl Answers {
    /// The reply to a request that must not be executed, because it was executed before or may have been.
    pub fn find(&self, identity: &Identity) -> Option<Reply> {
        match self.given.get(&identity.name) {
            Some(answer) if answer.checksum == identity.checksum => Some(answer.reply.clone()),
            Some(_) => Some(Reply::Reused),
            None => {
                let may_be_forgotten = |since| self.forgotten.is_some_and(|forgotten| since <= forgotten);
                identity.since.is_some_and(may_be_forgotten).then_some(Reply::Forgotten)
            }
        }
    }

    /// Adds a reply that was given at this version, and forgets the oldest if there are too many.
    pub fn keep(&mut self, identity: &Identity, version: u64, reply: Reply) {
        let number = self.names.get_max().map_or(0, |(last, _)| last + 1);
        self.put(identity.name.clone(), Answer { number, checksum: identity.checksum, version, reply });
        while self.names.len() > ANSWERS
            && let Some((number, name)) = self.names.get_min().cloned()
        {
            self.names.remove(&number);
            let oldest = self.given.remove(&name).map(|answer| answer.version);
            self.forgotten = self.forgotten.max(oldest);
        }
    }

    /// All replies, for a snapshot.
    pub fn iter(&self) -> impl Iterator<Item = (&Arc<str>, &Answer)> {
        self.given.iter()
    }

    /// The latest version at which a forgotten reply was given, for a snapshot.
    pub fn forgotten(&self) -> Option<u64> {
        self.forgotten
    }

    /// Takes over a reply from a snapshot.
    pub fn put(&mut self, name: Arc<str>, answer: Answer) {
        self.names.insert(answer.number, name.clone());
        self.given.insert(name, answer);
    }

    /// Takes over from a snapshot which replies are forgotten.
    pub fn forget(&mut self, version: Option<u64>) {
        self.forgotten = version;
    }
}
