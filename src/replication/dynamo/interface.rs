//! The requests and indications of the application.

use super::{Clock, Error};
use crate::sharding::hash;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::fmt::{self, Display, Formatter};
use std::str::FromStr;

/// A request to any node. It gets one [`Indication`] with the same `number`, unless the node crashes first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request<K, V> {
    /// Reads a key from R replicas.
    Get {
        /// The application's number for the request.
        number: u64,
        /// The key.
        key: K,
    },
    /// Writes a value to W replicas. It replaces the values that were read with `context`, and joins all others.
    Put {
        /// The application's number for the request.
        number: u64,
        /// The key.
        key: K,
        /// The value.
        value: V,
        /// The context of the last read of the key, or the default for a new key.
        context: Context,
    },
    /// Deletes, on W replicas, the values that were read with `context`. Concurrent values remain.
    Delete {
        /// The application's number for the request.
        number: u64,
        /// The key.
        key: K,
        /// The context of the last read of the key.
        context: Context,
    },
    /// Adds a node to the ring. The response means that the change is durable here; gossip then spreads it.
    Join {
        /// The application's number for the request.
        number: u64,
        /// The node.
        node: Id,
    },
    /// Removes a node from the ring, like [`Request::Join`]. A live node must keep running until its [`Status`] shows
    /// neither keys nor hints.
    Leave {
        /// The application's number for the request.
        number: u64,
        /// The node.
        node: Id,
    },
    /// Asks for the node's [`Status`].
    Status {
        /// The application's number for the request.
        number: u64,
    },
}

/// The response to the [`Request`] with the same number, which is the first field.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication<V> {
    /// The distinct values of a key in ascending order, and the context for replacing them. There are several values
    /// after concurrent writes, and none if the key is absent or deleted.
    Values(u64, Vec<V>, Context),
    /// The write or the membership change has succeeded.
    Done(u64),
    /// The status of the node.
    Status(u64, Status),
    /// The request has failed.
    Failed(u64, Error),
}

impl<V> Indication<V> {
    /// Returns the number of the request.
    pub fn number(&self) -> u64 {
        let (Self::Values(number, ..) | Self::Done(number) | Self::Status(number, _) | Self::Failed(number, _)) = self;
        *number
    }
}

/// A node's view of the cluster, and the amount of its data.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Status {
    /// The nodes on the ring.
    pub members: Vec<Id>,
    /// The nodes that have let a request time out, and have sent nothing since.
    pub suspected: Vec<Id>,
    /// The number of stored keys, including deleted ones and excluding hints.
    pub keys: u64,
    /// The number of stored keys that the node no longer replicates, and has yet to transfer.
    pub transferring: u64,
    /// The number of hints: keys that the node holds for a replica that was unreachable.
    pub hints: u64,
}

/// The writes that a read has seen. It is valid only for the same key in the same cluster.
///
/// The default has seen nothing, and is valid for every key. [`Display`] and [`FromStr`] convert a context to and from
/// a token with a checksum, for clients outside the process. The token is not authenticated.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Context {
    /// The digest of the cluster name and the key.
    pub(super) scope: u64,
    pub(super) clock: Clock,
}

impl Context {
    /// Returns the writes that the read has seen.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Ties a context from an actor to the cluster with this ID, or unties one from a client. An actor refuses a
    /// context that another cluster has tied. The runtime's client does both by itself.
    #[must_use]
    pub fn masked(self, cluster: u64) -> Self {
        Context { scope: self.scope ^ cluster, ..self }
    }

    /// Returns the clock, if the context is well-formed, has this `scope` and names only IDs below `processes`.
    pub(super) fn validate(self, scope: u64, processes: usize) -> Result<Clock, Error> {
        let mut normalized = Clock::default();
        normalized.add(self.clock.runs());
        // Larger counters could overflow, and no node reaches them.
        let is_valid = |&(_, first, last): &(Id, u64, u64)| (1..=last).contains(&first) && last.leading_zeros() > 0;
        if normalized != self.clock || !normalized.runs().iter().all(is_valid) {
            return Err(Error::MalformedContext);
        }
        match normalized.runs().last() {
            Some(run) if self.scope != scope || usize::from(run.0) >= processes => Err(Error::ForeignContext),
            _ => Ok(normalized),
        }
    }
}

impl Display for Context {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let runs = self.clock.runs().iter().flat_map(|&(node, first, last)| [usize::from(node) as u64, first, last]);
        let body = String::from_iter([self.scope].into_iter().chain(runs).map(|number| format!("{number:x}.")));
        write!(f, "{body}{:08x}", hash(&body) as u32)
    }
}

impl FromStr for Context {
    type Err = Error;

    fn from_str(token: &str) -> Result<Self, Error> {
        let numbers: Result<Vec<_>, _> = token.split('.').map(|digits| u64::from_str_radix(digits, 16)).collect();
        let Ok([scope, runs @ .., _checksum]) = numbers.as_deref() else { return Err(Error::MalformedContext) };
        let runs = runs.as_chunks::<3>().0.iter().map(|run| (Id::from(run[0] as usize), run[1], run[2]));
        let context = Context { scope: *scope, clock: Clock(runs.collect()) };
        if context.to_string() == token { Ok(context) } else { Err(Error::MalformedContext) }
    }
}
