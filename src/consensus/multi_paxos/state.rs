//! The state of a server.

use super::acceptor::Acceptor;
use super::votes::Votes;
use crate::consensus::replicated_log::snapshot::{Arrival, Transfer};
use crate::consensus::replicated_log::{
    Clients, Configuration, Operation, PieceOf, Proposals, Reads, Rounds, Sessions, StateMachine,
};
use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The state of a server that replicates the state machine `M`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<M: StateMachine> {
    /// All servers.
    pub members: Configuration,
    /// The durable part of the state.
    pub acceptor: Acceptor<M::Command, PieceOf<M>>,
    /// The role of the server in the promised ballot.
    pub role: Role,
    /// The leader of that ballot, once known.
    pub leader: Option<Id>,
    /// The state machine, with all decided slots applied.
    pub machine: M,
    /// The client sessions, as of the last decided slot.
    pub clients: Clients<M::Output>,
    /// The last applied proposal of each server.
    pub applied: Sessions,
    /// The weight of the slots that were applied since the last snapshot.
    pub uncompacted: u64,
    /// The application's pending proposals.
    pub proposals: Proposals<Operation<M::Command>>,
    /// The application's pending reads.
    pub reads: Reads<M::Command>,
    /// The snapshots being sent to other servers.
    pub transfers: BTreeMap<Id, Transfer<PieceOf<M>>>,
    /// The snapshot being received.
    pub arrival: Arrival<PieceOf<M>>,
}

impl<M: StateMachine> State<M> {
    pub(super) fn new(acceptor: Acceptor<M::Command, PieceOf<M>>, machine: M, servers: usize) -> Self {
        let members = Configuration::new(ProcessSet::all(servers)).expect("there are servers");
        let (leader, clients, applied, uncompacted, proposals, reads, transfers, arrival) = Default::default();
        State {
            members,
            acceptor,
            role: Role::Follower,
            leader,
            machine,
            clients,
            applied,
            uncompacted,
            proposals,
            reads,
            transfers,
            arrival,
        }
    }

    /// Returns the last slot up to which every slot is decided and applied.
    pub fn decided(&self) -> u64 {
        self.acceptor.votes.decided
    }
}

/// The role of a server in a ballot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// The ballot belongs to another server, or to an earlier incarnation of this one.
    Follower,
    /// Phase 1: the server collects the promises of a read quorum.
    Candidate(BTreeMap<Id, Votes>),
    /// The server has a quorum of promises, and is fetching the values that they voted for.
    Recovering(BTreeMap<Id, Votes>),
    /// Phase 2: the server is the leader, and proposes values.
    Leader(Leader),
}

/// The state of a leader.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Leader {
    /// The progress of each server, including the leader, indexed by ID.
    pub followers: Vec<Follower>,
    /// The last slot that an earlier ballot may have decided.
    pub recovered: u64,
    /// The last proposal of each server in the log.
    pub sessions: Sessions,
    /// The rounds that confirm reads.
    pub rounds: Rounds,
}

/// The leader's view of a server's progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Follower {
    /// The slot up to which the server has voted.
    pub voted: u64,
    /// The last slot sent to the server.
    pub sent: u64,
}

/// A timer of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The election timeout: the server has not heard from a leader.
    Election,
    /// The heartbeat interval: retransmits messages that may have been lost.
    Heartbeat,
}
