//! The messages between servers.

use crate::consensus::replicated_log::log::Conflict;
use crate::consensus::replicated_log::snapshot::Part;
use crate::consensus::replicated_log::{Operation, Payload, Position, Run, Turn};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};

/// A message, and the term of its sender.
///
/// The term of a message, whatever its kind, is one that a server has entered. The receiver enters it too if it is
/// larger than its own, and ignores the message if it is smaller.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Message<C, P> {
    /// The term of the sender when it sent the message.
    pub term: u64,
    /// The content of the message.
    pub body: Body<C, P>,
}

/// The content of a message, of a machine with commands `C` and snapshots in parts `P`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
// Behind a tag of one byte the fields would be copied out of line with how they were written, for which the processor
// waits.
#[repr(u64)]
pub enum Body<C, P> {
    /// To all voters: asks whether they would vote for the sender in the next term.
    PreVote {
        /// The last position in the sender's log.
        last: Position,
    },
    /// The response to `PreVote`: the sender would currently vote for the receiver.
    PreVoteGranted,
    /// To all voters: asks for their votes.
    RequestVote {
        /// The last position in the candidate's log.
        last: Position,
    },
    /// The answer: the sender votes for the receiver in this term.
    VoteGranted,
    /// From the leader: entries of the log. Without entries, a heartbeat.
    AppendEntries {
        /// The position before the first entry.
        previous: Position,
        /// The entries.
        entries: Run<Payload<C>>,
        /// The index up to which the log is committed.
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
    /// The answer: asks for the next part.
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
        /// The number of the first operation; the others follow it.
        first: Turn,
        /// The operations.
        operations: Vec<Operation<C>>,
    },
    /// To the leader: requests the read index (ReadIndex) for the sender's pending reads.
    Read {
        /// The number of the last read that the sender's application has asked for.
        turn: Turn,
    },
    /// From the leader, to confirm that it still leads: a heartbeat to be answered at once.
    Confirm {
        /// The number of the round.
        round: u64,
    },
    /// The answer: the sender is in the same term.
    Confirmed {
        /// The number of the round.
        round: u64,
    },
    /// From the leader: the reads up to this one may be answered when the entries up to `index` are applied.
    MayRead {
        /// The number of the last of these reads.
        turn: Turn,
        /// The read index.
        index: u64,
    },
}
