//! The engine's part of the status.

use super::stand_in::StandIn;
use crate::consensus::replicated_log::DurableOf;
use serde::Serialize;
use stateright::actor::Id;

/// The log indices that a restored or recovered cluster skips, which are more than any cluster uses. That tells the
/// locks of the restore, and sets its sessions apart from those of the previous release, whose IDs are log indices.
pub(crate) const SKIPPED: u64 = 1 << 40;

/// The role of a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Role {
    /// A voter that follows a leader, or waits for one.
    #[default]
    Follower,
    /// A voter that stands for election.
    Candidate,
    /// The leader.
    Leader,
    /// A replica that does not vote.
    Learner,
    /// The replica has stopped.
    Stopped,
}

/// It is updated after each batch, without allocating.
#[derive(Default)]
pub(crate) struct Figures {
    pub role: Role,
    pub term: u64,
    pub last_log_index: u64,
    pub committed_log_index: u64,
    /// The index of the application's last committed command.
    pub committed_index: u64,
    /// The position of that command.
    pub committed_position: u64,
    /// Whether the next command needs the date for its index.
    pub must_jump: bool,
    /// On the leader, the last entry that each follower has acknowledged.
    pub matched: Vec<(Id, u64)>,
}

impl Figures {
    /// Returns the number of restores and recoveries that have led to this cluster, unless the log is still empty.
    pub fn restores(&self) -> u64 {
        self.last_log_index / SKIPPED
    }

    pub fn set(&mut self, role: Role, durable: &DurableOf<StandIn>, commit: u64, machine: &StandIn) {
        self.role = role;
        self.term = durable.ballot.term;
        self.last_log_index = durable.log.last().index;
        self.committed_log_index = commit;
        self.committed_index = machine.numbering.index(machine.index);
        self.committed_position = machine.index;
        self.must_jump = machine.must_jump;
    }
}
