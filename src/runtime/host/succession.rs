//! The storage of a replica that was assigned the ID of a removed one.
//!
//! It has the generation of that assignment, so its peers forget the former holder's storage and reject it. The safety
//! of the log does not rest on this, because a host may learn of the assignment late.

use super::Members;
use super::record::Record;
use crate::quorum::ProcessSet;

/// What the cluster says about a reused ID when it assigns it.
#[derive(Clone, Copy, Debug)]
pub(in crate::runtime) struct Succession {
    /// The version of the membership that has assigned the ID.
    pub generation: u64,
    /// The cluster's ID. Without it, the new storage could displace a member of another cluster of the same name.
    pub cluster: Option<u64>,
}

impl Record {
    /// Returns whether node `own` is an initial member, and not a later holder of such an ID.
    pub fn is_founder(&self, own: usize) -> bool {
        own < self.founders && !self.reuses_id
    }

    /// Returns whether this version of the membership says something about an earlier holder of this node's ID.
    pub fn is_before_assignment(&self, version: u64) -> bool {
        self.reuses_id && version < self.generation
    }

    pub fn generation_of(&self, peer: usize) -> u64 {
        self.generations.get(&peer).copied().unwrap_or(0)
    }
}

impl Members {
    /// Returns whether this node is an initial member.
    pub(in crate::runtime) fn is_founder(&self) -> bool {
        self.record().is_founder(self.id())
    }

    /// Returns the generation of this node's storage.
    pub(in crate::runtime) fn generation(&self) -> u64 {
        self.record().generation
    }

    /// Returns the cluster's ID, if this node knows it.
    pub(in crate::runtime) fn cluster(&self) -> Option<u64> {
        self.record().cluster
    }

    /// Notes that an ID has a holder of this generation, and forgets any earlier one. If that is this node, it is gone.
    pub(in crate::runtime) fn learn_generation(&self, id: usize, generation: u64) {
        if id == self.id() {
            if generation > self.generation() {
                self.set_gone();
            }
            return;
        }
        let mut record = self.record();
        if id >= ProcessSet::LIMIT || generation <= record.generation_of(id) {
            return;
        }
        record.generations.insert(id, generation);
        // The new storage is then recorded like any first one: durably, before its handshake ends.
        record.stores.remove(&id);
        record.seen.remove(&id);
        record.features.forget(id);
        drop(record);
        let mut live = self.live();
        live.introductions.remove(&id);
        live.connected.remove(&id);
        drop(live);
        self.notify();
    }
}
