//! When a read may report that a key has no value. A node can lack a key merely because it is a new replica, a former
//! one, or a fallback.

use super::requests::Operation;
use super::{Message, Step, Tag, Timer};
use crate::event::{Data, Emit, processes};
use crate::time::vector::VectorClock;
use stateright::actor::Id;

/// The rounds of gossip for which a replica must be silent, before a fallback that lacks a key can answer for it.
const REPLICA_TIMEOUT: u8 = 3;
/// The rounds of gossip for which a former member must be silent, before reads assume that it was shut down.
const FORMER_MEMBER_TIMEOUT: u8 = 8;

/// The progress of a read under strict quorums. The later stages have the membership under which the search began.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Stage {
    /// It asks the replicas.
    First,
    /// It asks all nodes, because the key may not have reached its new replicas yet.
    Search(VectorClock),
    /// It asks the replicas again, because the key may have moved to them during the search.
    Confirm(VectorClock),
}

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Returns `true` if reads are strict, and keys may have moved.
    fn must_search(&self) -> bool {
        !self.node.is_sloppy && !self.state.storage.membership.at_most(&VectorClock::default())
    }

    pub(super) fn on_fetch(&mut self, from: Id, tag: Tag, key: &K) {
        let versions = self.versions(key);
        // The reader may not know of the change under which this node has transferred the key.
        // Without this: mutant former_replica_hides_the_change.
        if versions.siblings().is_empty() && self.must_search() {
            self.out.wire(from, Message::Alive(self.state.storage.membership.clone()));
        }
        self.out.wire(from, Message::Fetched(tag, versions));
    }

    /// Returns the stage that follows for a read that has its quorum but no value, or `None` if the key is absent.
    pub(super) fn next_stage(&self, operation: &Operation<K, V>) -> Option<Stage> {
        let membership = &self.state.storage.membership;
        match &operation.stage {
            // Without this: mutant search_not_confirmed.
            Stage::Search(searched) if searched == membership => Some(Stage::Confirm(membership.clone())),
            Stage::Confirm(searched) if searched == membership => None,
            // Without this: mutant new_replicas_report_absence.
            _ => self.must_search().then(|| Stage::Search(membership.clone())),
        }
    }

    /// Returns the members, and the former members that may still be running.
    pub(super) fn possible_holders(&self) -> Vec<Id> {
        let is_running = |node: &Id| self.state.silence.get(node) != Some(&FORMER_MEMBER_TIMEOUT);
        let mut nodes = self.state.layout.members.clone();
        nodes.extend(self.former_members().filter(is_running));
        nodes
    }

    fn former_members(&self) -> impl Iterator<Item = Id> {
        let known = processes(self.node.processes).filter(|id| self.node.is_known(&self.state.storage.membership, *id));
        known.filter(|id| !self.state.layout.members.contains(id))
    }

    /// Returns `true` if a suspected replica may only be slow. Without gossip, nothing measures its silence.
    pub(super) fn may_be_slow(&mut self, replica: Id) -> bool {
        self.node.duration(Timer::Gossip).is_some() && *self.state.silence.entry(replica).or_default() < REPLICA_TIMEOUT
    }

    pub(super) fn probe_silent_nodes(&mut self) {
        let timeout = if self.node.is_sloppy { REPLICA_TIMEOUT } else { FORMER_MEMBER_TIMEOUT };
        for former in Vec::from_iter(self.former_members().filter(|_| !self.node.is_sloppy)) {
            self.state.silence.entry(former).or_default();
        }
        for (node, rounds) in self.state.silence.iter_mut().filter(|(_, rounds)| **rounds < timeout) {
            *rounds += 1;
            if *node != self.state.gossip_peer {
                self.out.wire(*node, Message::Gossip(self.state.storage.membership.clone()));
            }
        }
    }
}
