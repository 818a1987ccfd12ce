//! The state of a process.

use super::client::Client;
use super::message::{Certificate, Content, Phase, Reply, Request, Signed, ViewChange, Vote, sequence_of};
use crate::consensus::replicated_log::StateMachine;
use crate::signature::Digest;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

pub(super) type ContentOf<M, S> =
    Content<<M as StateMachine>::Command, <M as StateMachine>::Output, <M as StateMachine>::Part, S>;

/// The state of a process with signatures `S`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<M: StateMachine, S> {
    /// The replica's view.
    pub view: u64,
    /// The last sequence number that it has executed.
    pub executed: u64,
    /// Its state machine.
    pub machine: M,
    pub(super) status: Status<S>,
    /// The number of view changes since the oldest pending request last executed.
    pub(super) failed_views: u32,
    /// The last view change of each replica, sorted by signer, unless that view has started or passed.
    pub view_changes: Vec<Signed<ViewChange<S>, S>>,
    pub(super) stable: Certificate<S>,
    /// The sequence numbers between the watermarks.
    pub(super) log: BTreeMap<u64, Slot<S>>,
    /// The batches and checkpoints from the stable checkpoint on, by sequence number and digest.
    pub(super) contents: BTreeMap<(u64, Digest), Content<M::Command, M::Output, M::Part, S>>,
    /// The content that is being fetched, and the replica that was asked.
    pub(super) fetch: Option<((u64, Digest), Id)>,
    /// The last unexecuted request of each client, oldest first, and whether this replica has proposed it in its view.
    pub(super) pending: Vec<(Signed<Request<M::Command>, S>, bool)>,
    /// The last reply to each client, sorted by client.
    pub(super) replies: Vec<Reply<M::Output>>,
    pub(super) client: Client<M::Command, M::Output, S>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Status<S> {
    /// The view has started, with this message unless it is the first.
    Active(Option<Signed<Vec<Signed<ViewChange<S>, S>>, S>>),
    /// The replica has sent its view change, and does not know of a quorum of them.
    Changing,
    /// A quorum has left the earlier views, so the primary must start this one in time.
    Awaiting,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Slot<S> {
    /// The votes of the current view and for a checkpoint, sorted. A replica has at most one in each phase.
    pub votes: Vec<Signed<Vote, S>>,
    /// The certificate of the last view in which the replica has prepared, or nothing.
    pub prepared: Certificate<S>,
    pub committed: Certificate<S>,
}

impl<S: Clone> Slot<S> {
    pub fn new() -> Self {
        Slot { votes: Vec::new(), prepared: Vec::new(), committed: Vec::new() }
    }

    pub fn vote_of(&self, signer: Id, phase: Phase) -> Option<Vote> {
        self.votes.iter().find(|vote| (vote.signer, vote.value.phase) == (signer, phase)).map(|vote| vote.value)
    }

    pub fn matching(&self, wanted: Vote) -> Certificate<S> {
        let mut votes = self.votes.clone();
        votes.retain(|vote| vote.value == wanted);
        votes
    }
}

/// A timer of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer {
    /// The client retransmits its request to all replicas.
    Request,
    /// The replica moves to the next view.
    View,
    /// The replica reports its status.
    Status,
    /// The replica fetches from the next peer.
    Fetch,
}

impl<M: StateMachine, S> State<M, S> {
    pub(super) fn new(machine: M) -> Self {
        State {
            view: 0,
            executed: 0,
            machine,
            status: Status::Active(None),
            failed_views: 0,
            view_changes: Vec::new(),
            stable: Vec::new(),
            log: BTreeMap::new(),
            contents: BTreeMap::new(),
            fetch: None,
            pending: Vec::new(),
            replies: Vec::new(),
            client: Client::new(),
        }
    }

    /// Returns `true` unless a view change is in progress.
    pub fn is_active(&self) -> bool {
        matches!(self.status, Status::Active(_))
    }

    /// Returns the sequence number of the stable checkpoint, which is the low watermark.
    pub fn stable(&self) -> u64 {
        sequence_of(&self.stable)
    }

    /// Returns the digest of the batch that is committed at `sequence`, if the log has it.
    pub fn committed(&self, sequence: u64) -> Option<Digest> {
        Some(self.log.get(&sequence)?.committed.first()?.value.digest)
    }

    /// Returns the votes in the log that are the replica's own, or do not yet belong to a certificate.
    pub fn votes(&self) -> Vec<&Signed<Vote, S>> {
        let mut votes = Vec::new();
        self.log.values().for_each(|slot| votes.extend(&slot.votes));
        votes
    }
}
