//! The messages between servers.

use crate::consensus::replicated_log::log::Conflict;
use crate::consensus::replicated_log::snapshot::Part;
use crate::consensus::replicated_log::{Operation, Payload, Position, Run, Turn};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};

/// A message, tagged with its sender's term.
///
/// Every message, including a pre-vote, carries a term that its sender has actually entered. The receiver adopts a
/// higher term, and ignores a message from a lower one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Message<C, P> {
    /// The term of the sender when it sent the message.
    pub term: u64,
    /// The content of the message.
    pub body: Body<C, P>,
}

/// The content of a message, for a state machine with commands `C` and snapshot parts `P`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
// With a one-byte tag, copies would read the fields at other offsets than they were written at, which stalls the CPU.
#[repr(u64)]
pub enum Body<C, P> {
    /// To all voters: asks whether they would vote for the sender in the next term.
    PreVote {
        /// The last position in the sender's log.
        last: Position,
    },
    /// The response to `PreVote`: the sender would currently vote for the receiver.
    PreVoteGranted,
    /// From a candidate to all voters: requests their votes.
    RequestVote {
        /// The last position in the candidate's log.
        last: Position,
    },
    /// The response to `RequestVote`: the sender votes for the receiver in this term.
    VoteGranted,
    /// From the leader: replicates log entries. A message without entries is a heartbeat.
    AppendEntries {
        /// The position before the first entry.
        previous: Position,
        /// The entries.
        entries: Run<Payload<C>>,
        /// The leader's commit index.
        commit: u64,
    },
    /// The response to a successful `AppendEntries`. A leader of an earlier term learns from it only that there is a
    /// later term.
    Appended {
        /// The index up to which the sender's log matches the leader's.
        matched: u64,
    },
    /// The response to a failed `AppendEntries`: the sender's log has no matching entry at `previous`.
    Rejected {
        /// The index of `previous`.
        previous: u64,
        /// The conflict at that index.
        conflict: Conflict,
    },
    /// From the leader: a part of the snapshot that replaces compacted entries. Also serves as a heartbeat.
    InstallSnapshot(Box<Part<P>>),
    /// The response to `InstallSnapshot`: requests the next part.
    Needs {
        /// The index of the last entry that the snapshot covers.
        last: u64,
        /// The number of the part that is needed next.
        number: u64,
    },
    /// From the leader: asks the receiver to start an election immediately.
    TimeoutNow,
    /// To the leader: proposes operations.
    Propose {
        /// The sequence number of the first operation. The others are numbered consecutively.
        first: Turn,
        /// The operations.
        operations: Vec<Operation<C>>,
    },
    /// To the leader: requests the read index (ReadIndex) for the sender's pending reads.
    Read {
        /// The sequence number of the sender's latest read.
        turn: Turn,
    },
    /// From the leader: a heartbeat that confirms its leadership for ReadIndex. The receiver responds immediately.
    Confirm {
        /// The number of the round.
        round: u64,
    },
    /// The response to `Confirm`: the sender is still in the leader's term.
    Confirmed {
        /// The number of the round.
        round: u64,
    },
    /// The response to `Read`: the reads up to `turn` can be served once the entries up to `index` are applied.
    MayRead {
        /// The sequence number of the last of these reads.
        turn: Turn,
        /// The read index.
        index: u64,
    },
}
