//! The messages between servers.

use super::votes::Votes;
use crate::consensus::replicated_log::snapshot::Part;
use crate::consensus::replicated_log::{Operation, Payload, Run, Turn};
use serde::{Deserialize, Serialize};

/// A message between servers, for commands `C` and snapshot parts `P`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message<C, P> {
    /// The ballot that the sender has promised.
    pub ballot: u64,
    /// The content of the message.
    pub body: Body<C, P>,
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
// With a one-byte tag, copies would read the fields at other offsets than they were written at, which stalls the CPU.
#[repr(u64)]
pub enum Body<C, P> {
    /// Phase 1, from a candidate: asks for a promise for all slots.
    Prepare,
    /// The response to `Prepare`: a promise, with the ballots of the sender's votes.
    Promise(Box<Votes>),
    /// From a candidate: requests the values that the receiver voted for in a range of slots.
    Fetch {
        /// The slot before the first requested slot.
        after: u64,
        /// The last requested slot.
        last: u64,
    },
    /// The response to `Fetch`: the values of the slots after the given one, as many as fit into a message.
    Fetched(u64, Run<Payload<C>>),
    /// Phase 2, from the leader: asks for votes. Without entries it is a heartbeat.
    Accept {
        /// The slot before the first entry.
        after: u64,
        /// The values of consecutive slots.
        entries: Run<Payload<C>>,
        /// The slot up to which all slots are decided.
        decided: u64,
    },
    /// The sender has voted up to this slot.
    Accepted(u64),
    /// The sender has voted up to this slot, and lacks the slots between it and those that it just received.
    Gap(u64),
    /// To a leader or a candidate: there is a higher ballot.
    Preempted,
    /// A part of a snapshot, sent in place of slots that the sender has compacted.
    Part(Box<Part<P>>),
    /// The response to `Part`: requests the part with this number.
    NeedsPart(u64),
    /// To the leader: forwards proposals, with the sequence number of the first.
    Propose(Turn, Vec<Operation<C>>),
    /// To the leader: requests the read index for the sender's reads up to this one.
    Read(Turn),
    /// The response to `Read`: the reads must wait until this slot is applied.
    MayRead(Turn, u64),
    /// From the leader: asks whether its ballot is still the highest. Carries the round number.
    Confirm(u64),
    /// The response to `Confirm`: the leader's ballot is still the highest.
    Confirmed(u64),
}
