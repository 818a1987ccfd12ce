//! The messages between clients, chunk servers and the master. None of them carries file data.

use super::namespace::{Answer, Error, Query};
use super::{Extent, Handle, Version};
use crate::time::lease::Lease;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The ID of one operation of a client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Ticket {
    /// The number of times that the client has started.
    pub incarnation: u64,
    /// The number of the operation in that incarnation.
    pub sequence: u64,
}

/// The ID of one attempt at an operation, and of the data that the client pushes for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Attempt {
    /// The client.
    pub client: Id,
    /// The operation.
    pub ticket: Ticket,
    /// The number of earlier attempts.
    pub number: u32,
}

/// The current replicas of a chunk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Location {
    /// The index of the chunk in its file.
    pub index: u32,
    /// The chunk.
    pub handle: Handle,
    /// A replica with a lower version is stale.
    pub version: Version,
    /// The chunk servers. If there is a lease, the first one is the primary.
    pub replicas: Vec<Id>,
    /// The primary's lease for this version, if the client has asked to write.
    pub lease: Option<Lease>,
}

/// A change of a chunk, which the primary has ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Mutation {
    /// The chunk.
    pub handle: Handle,
    /// The version of the primary's lease.
    pub version: Version,
    /// The position in the primary's order, from 0.
    pub serial: u64,
    /// The data that the client has pushed.
    pub data: Attempt,
    /// Where the data goes.
    pub extent: Extent,
}

/// The reason why a mutation has failed. Some replicas may have applied it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Failure {
    /// The lease has expired, or a replica has another version or lacks the data. A new lease helps.
    Refused,
    /// The disk of a replica is full.
    Full,
}

/// The periodic report of a chunk server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Heartbeat {
    /// A number that grows whenever the server may have lost a replica: at a restart, and when it finds damage.
    pub epoch: u64,
    /// The first and the last handle that this report covers. Successive heartbeats cover all.
    pub page: (Handle, Handle),
    /// The server's replicas in that range, in order.
    pub replicas: Vec<(Handle, Version)>,
    /// The leases that the server has used since its last heartbeat, and wants extended.
    pub renew: Vec<(Handle, Version)>,
    /// Whether the server has no room for another replica.
    pub is_full: bool,
}

/// A control message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message {
    /// Client to master: a query.
    Ask {
        /// The operation.
        ticket: Ticket,
        /// The client's oldest open change of the namespace. The master forgets the results of older ones.
        floor: Ticket,
        /// The client's user.
        user: u32,
        /// The query.
        query: Query,
    },
    /// Master to client: the response.
    Reply(Ticket, Result<Answer, Error>),
    /// Client to primary: orders a mutation whose data all replicas have received.
    Write {
        /// The data.
        data: Attempt,
        /// The master's grant.
        location: Location,
        /// The offset in the chunk, or `None` for a record append.
        offset: Option<u32>,
        /// The length of the data.
        bytes: u32,
    },
    /// Primary to client: the result.
    Written(Attempt, Result<Extent, Failure>),
    /// Primary to every replica: applies a mutation in its turn.
    Apply(Mutation),
    /// Replica to primary: the mutation is durable, or has failed.
    Applied(Mutation, Result<(), Failure>),
    /// Chunk server to master.
    Heartbeat(Heartbeat),
    /// Master to chunk server: asks for all pages of the heartbeat at once.
    Poll,
    /// Master to chunk server: raises the version of a replica, which ends any older lease there.
    Advance {
        /// The server's epoch. The message is void in any other.
        epoch: u64,
        /// The chunk.
        handle: Handle,
        /// The lowest version that is current. If it is 0, the server creates the replica.
        base: Version,
        /// The new version.
        version: Version,
    },
    /// Master to chunk server: copies a replica from another server.
    Copy {
        /// The server's epoch. The message is void in any other.
        epoch: u64,
        /// The chunk.
        handle: Handle,
        /// The version of the sources, and of the copy. It never has a lease.
        version: Version,
        /// The servers that have the chunk.
        sources: Vec<Id>,
    },
    /// Chunk server to master: an `Advance` or a `Copy` is durable.
    Stored {
        /// The server's epoch.
        epoch: u64,
        /// The chunk.
        handle: Handle,
        /// The version of the replica.
        version: Version,
    },
    /// Master to primary: extends the lease for this version.
    Extend(Handle, Version, Lease),
    /// Master to chunk server: deletes the replica if its version is below this one.
    Delete(Handle, Version),
    /// Chunk server to master: the replica has no room for the mutations of this version, and no longer is its primary.
    Full(Handle, Version),
    /// Client to primary: the data of a mutation under this version is still being pushed, so the lease is in use.
    Renew(Handle, Version),
    /// Chunk server to master: like `Stored`, after a `Copy`. The master then starts the next copies.
    Copied {
        /// The server's epoch.
        epoch: u64,
        /// The chunk.
        handle: Handle,
        /// The version of the replica.
        version: Version,
    },
}
