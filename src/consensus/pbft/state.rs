//! The state of a process.

use super::client::Client;
use super::fetch::Fetch;
use super::message::{Certificate, Content, Reply, Request, Signed, ViewChange, Vote, sequence_of};
use super::status::Silence;
use super::storage::{Header, Key, NewView, Slot, Storage};
use crate::consensus::replicated_log::StateMachine;
use crate::quorum::ProcessSet;
use crate::shared_map::SharedMap;
use crate::signature::Digest;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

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
    pub(super) log: SharedMap<u64, Arc<Slot<S>>>,
    /// The votes of other replicas that do not yet belong to a certificate, sorted. Each has at most one in a phase.
    pub(super) received: BTreeMap<u64, Vec<Signed<Vote, S>>>,
    /// The batches and checkpoints from the stable checkpoint on, and their parts.
    pub(super) contents: SharedMap<Key, Arc<Content<M::Command, M::Output, M::Part, S>>>,
    /// The parts that the replica lacks, of the last checkpoint that it has fetched.
    pub(super) missing_parts: BTreeSet<Digest>,
    pub(super) fetch: Option<Fetch>,
    pub(super) silence: Option<Silence>,
    /// The replicas whose status has recently had a response.
    pub(super) answered: ProcessSet,
    /// The last unexecuted request of each client, oldest first, and whether this replica has proposed it in its view.
    pub(super) pending: Vec<(Signed<Request<M::Command>, S>, bool)>,
    /// The last reply to each client, sorted by client.
    pub(super) replies: Vec<Reply<M::Output>>,
    pub(super) client: Client<M::Command, M::Output, S>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Status<S> {
    /// The view has started, with this message unless it is the first.
    Active(Option<Arc<NewView<S>>>),
    /// The replica has sent its view change, and does not know of a quorum of them.
    Changing,
    /// A quorum has left the earlier views, so the primary must start this one in time.
    Awaiting,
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
    /// The replica responds to each peer's status again.
    Throttle,
}

impl<M: StateMachine, S> State<M, S> {
    pub(super) fn new(machine: M, saved: Storage<M::Command, M::Output, M::Part, S>) -> Self {
        let Storage { header: Header { view, new_view, stable, restart_timestamp }, log, contents } = saved;
        State {
            view,
            executed: 0,
            machine,
            status: if view == 0 || new_view.is_some() { Status::Active(new_view) } else { Status::Changing },
            failed_views: 0,
            view_changes: Vec::new(),
            stable,
            log,
            received: BTreeMap::new(),
            contents,
            missing_parts: BTreeSet::new(),
            fetch: None,
            silence: None,
            answered: ProcessSet::new(),
            pending: Vec::new(),
            replies: Vec::new(),
            client: Client::new(restart_timestamp),
        }
    }

    /// Returns what a durable process has saved in this state.
    pub fn storage(&self) -> Storage<M::Command, M::Output, M::Part, S>
    where
        S: Clone,
    {
        let new_view = if let Status::Active(new_view) = &self.status { new_view.clone() } else { None };
        let (stable, restart_timestamp) = (self.stable.clone(), self.client.restart_timestamp);
        let header = Header { view: self.view, new_view, stable, restart_timestamp };
        Storage { header, log: self.log.clone(), contents: self.contents.clone() }
    }

    pub(super) fn content(&self, key: Key) -> Option<&ContentOf<M, S>> {
        Some(self.contents.get(&key)?)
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
        self.received.values().for_each(|received| votes.extend(received));
        votes
    }
}
