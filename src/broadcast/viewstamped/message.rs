//! The messages between replicas.

use crate::broadcast::primary_log::{Entries, Forwarded, Piece};
use crate::consensus::replicated_log::Position;
use serde::{Deserialize, Serialize};

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Message<P> {
    /// The sender's view number.
    pub view: u64,
    /// The content.
    pub body: Body<P>,
}

/// The content of a message. A [`Position`] is a viewstamp: the view that created an entry, and its op-number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Body<P> {
    /// To the primary: broadcasts to append.
    Request(Forwarded<P>),
    /// From the primary: new entries.
    Prepare {
        /// The entry before the first new one.
        previous: Position,
        /// The new entries.
        entries: Entries<P>,
        /// The commit-number.
        commit: u64,
    },
    /// The sender has the primary's log up to this op-number.
    PrepareOk(u64),
    /// The primary's heartbeat.
    Commit {
        /// The primary's last entry.
        last: Position,
        /// The commit-number.
        commit: u64,
    },
    /// The sender has left all earlier views.
    StartViewChange,
    /// To the new primary: a majority has left all earlier views.
    DoViewChange {
        /// The last view in which the sender's status was normal.
        last_normal: u64,
        /// The sender's last entry.
        last: Position,
    },
    /// From the new primary: the view starts with the log that ends here.
    StartView(Position),
    /// Requests the entries that a log with this last entry lacks.
    GetState(Position),
    /// The response to `GetState`.
    NewState(Piece<P>),
    /// The sender has restarted. The nonce is its incarnation number.
    Recovery(u64),
    /// The response to `Recovery`.
    RecoveryResponse {
        /// The nonce of the request.
        nonce: u64,
        /// The sender's last entry, if it is the primary.
        last: Option<Position>,
    },
    /// The response to a heartbeat of an earlier view. It also counts as `StartViewChange`.
    LaterView,
}
