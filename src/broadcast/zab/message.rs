//! The messages between processes.

use crate::broadcast::primary_log::{Entries, Forwarded, Piece};
use crate::consensus::replicated_log::Position;
use serde::{Deserialize, Serialize};

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Message<P> {
    /// The last epoch that the sender has promised.
    pub epoch: u64,
    /// The content.
    pub body: Body<P>,
}

/// The content of a message. A [`Position`] is a zxid: the epoch of a proposal, and its index in the history.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Body<P> {
    /// The sender has no leader, and offers to lead.
    Elect,
    /// Reports the sender's epoch (CEPOCH), to a prospective leader or to an outdated one.
    CurrentEpoch,
    /// A prospective leader proposes its epoch.
    NewEpoch,
    /// The sender promises to accept nothing from earlier epochs (ACK-E).
    AckEpoch {
        /// The epoch of the last leader whose history the sender has accepted.
        accepted: u64,
        /// The sender's last zxid.
        last: Position,
    },
    /// The leader proposes the initial history of its epoch, which ends here.
    NewLeader(Position),
    /// Requests the proposals that a history with this last zxid lacks.
    Fetch(Position),
    /// The response to `Fetch`.
    History(Piece<P>),
    /// To the leader: broadcasts to propose.
    Request(Forwarded<P>),
    /// From the leader: new proposals.
    Propose {
        /// The zxid before the first new one.
        previous: Position,
        /// The proposals.
        entries: Entries<P>,
    },
    /// The sender has saved the leader's history up to this index (ACK and ACK-LD).
    Ack(u64),
    /// The history is committed up to this index (COMMIT and COMMIT-LD).
    Commit(u64),
    /// The heartbeat of an established leader.
    Ping {
        /// The leader's last zxid.
        last: Position,
        /// The index up to which the history is committed.
        commit: u64,
    },
}
