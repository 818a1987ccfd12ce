//! The state of a server.

use super::configurations::Configurations;
use super::followers::Followers;
use super::progress::Progress;
use super::vote::Tally;
use crate::consensus::replicated_log::limits::Load;
use crate::consensus::replicated_log::snapshot::{Arrival, Transfer};
use crate::consensus::replicated_log::{
    Clients, Configuration, Durable, Operation, Payload, Proposals, Reads, Rounds, Sessions,
};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// The state of a server that replicates a state machine `M` with commands `C`, outputs `O` and snapshot parts `P`.
///
/// Invariants: `commit` never decreases while the server is up, and never exceeds the last log index; `machine` is the
/// result of applying the entries up to `commit` to the initial state; a leader's `leader` is its own ID.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<C, M, O, P> {
    /// The durable part of the state, always equal to what is saved.
    pub durable: Durable<C, P>,
    /// The role of the server in its term.
    pub role: Role,
    /// The leader of the current term, if known. A follower clears it when its election timeout expires.
    pub leader: Option<Id>,
    /// The commit index, as far as this server knows. All entries up to it are applied.
    pub commit: u64,
    /// The weight of the entries that were applied since the last snapshot.
    pub uncompacted: u64,
    /// The replicated state machine.
    pub machine: M,
    /// The last applied proposal of each process.
    pub applied: Sessions,
    /// The client sessions, each with the output of its last command.
    pub clients: Clients<O>,
    /// The application's pending proposals.
    pub proposals: Proposals<Operation<C>>,
    /// The application's pending reads.
    pub reads: Reads<C>,
    /// The configurations in the log.
    pub configurations: Configurations,
    /// The pending membership change, if the application has requested one.
    pub reconfiguration: Option<Reconfiguration>,
    /// The pending leadership transfer, if the application has requested one.
    pub handover: Option<Handover>,
    /// The parts of the leader's snapshot received so far.
    pub arrival: Arrival<P>,
    /// The snapshots that this server is sending as leader.
    pub transfers: BTreeMap<Id, Transfer<P>>,
}

/// A requested membership change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Reconfiguration {
    /// The request ID.
    pub number: u64,
    /// The target configuration.
    pub next: Configuration,
    /// The index of the entry with the joint configuration, once the change has begun.
    pub joint: Option<u64>,
}

/// A requested leadership transfer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Handover {
    /// The request ID.
    pub number: u64,
    /// The target of the transfer.
    pub to: Id,
}

/// The role of a server in its term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Role {
    /// The server follows a leader, or waits for one.
    Follower,
    /// The server runs PreVote: it checks that it could win an election before it starts a new term.
    PreCandidate {
        /// The servers that have granted a pre-vote.
        tally: Tally,
    },
    /// The server is requesting votes.
    Candidate {
        /// The servers that have granted a vote.
        tally: Tally,
    },
    /// The server has won the election for its term.
    Leader {
        /// The progress of each other server.
        followers: Followers,
        /// The last proposal of each process in the leader's log, including uncommitted entries.
        sessions: Sessions,
        /// The servers that the leader has heard from since the last quorum check, if CheckQuorum is enabled.
        heard: ProcessSet,
        /// The ReadIndex rounds, in which the leader confirms its leadership.
        rounds: Rounds,
    },
}

/// The timers of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Timer {
    /// The election timeout. On a leader with CheckQuorum enabled, it triggers the quorum check.
    Election,
    /// The leader's heartbeat interval.
    Heartbeat,
    /// On a server other than the leader: retransmits forwarded proposals.
    Propose,
    /// On a server other than the leader: retransmits ReadIndex requests.
    Read,
}

impl Role {
    /// On a leader, returns the progress of `follower`.
    pub(super) fn progress(&self, follower: Id) -> Option<&Progress> {
        let Role::Leader { followers, .. } = self else { return None };
        followers.get(&follower)
    }

    /// On a leader, returns a mutable reference to the progress of `follower`.
    pub(super) fn progress_mut(&mut self, follower: Id) -> Option<&mut Progress> {
        let Role::Leader { followers, .. } = self else { return None };
        followers.get_mut(&follower)
    }

    /// On a leader, returns the progress of `follower` and the bytes in flight to it.
    #[inline]
    pub(super) fn progress_and_load(&mut self, follower: Id) -> Option<(&mut Progress, &mut Load)> {
        let Role::Leader { followers, .. } = self else { return None };
        followers.with_load(follower)
    }
}

impl<C, M, O, P> State<C, M, O, P> {
    /// Returns the server's current term.
    pub fn term(&self) -> u64 {
        self.durable.ballot.term
    }

    /// Returns `true` if an entry in `indices` is a proposal of `process`. All these entries must be applied.
    pub(super) fn proposes(&self, process: Id, indices: RangeInclusive<u64>) -> bool {
        let is_its =
            |payload: &Payload<C>| matches!(payload, Payload::Command(proposal) if proposal.process == process);
        self.applied.last(process).is_some() && self.durable.log.entries(indices).any(|entry| is_its(&entry.payload))
    }

    /// Returns `true` if the log of `follower` is known to match this leader's up to `index`.
    pub(super) fn has_matched(&self, follower: Id, index: u64) -> bool {
        self.role.progress(follower).is_some_and(|progress| progress.matched >= index)
    }

    /// Returns `true` if the server is the leader of its term.
    pub fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }
}
