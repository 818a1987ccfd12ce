//! The end of a key transfer: a former replica deletes its keys, one batch at a time, once all new replicas hold them.

use super::storage::Batch;
use super::{Message, Outline, Step};
use crate::event::{Data, Emit};
use crate::merkle::digest;
use crate::time::vector::VectorClock;
use stateright::actor::Id;
use std::collections::BTreeSet;

/// A batch of keys that the node asks to delete.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Release<K> {
    outlines: Vec<(K, Outline)>,
    /// The replicas that have yet to confirm.
    awaited: BTreeSet<Id>,
}

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Asks the replicas about the first keys that this node holds but does not replicate.
    pub(super) fn release(&mut self) {
        let (tree, storage) = (&self.state.tree, &self.state.storage);
        let Some(&span) = self.state.layout.foreign.iter().find(|span| tree.summary(**span).count() > 0) else {
            return;
        };
        let entries = Batch::of(self.node.batch_bytes, tree.keys(span).map(|(_, key)| (key, &storage.data[key])));
        let outlines = Vec::from_iter(entries.into_iter().map(|(key, versions)| (key, versions.outline())));
        // A repeated request keeps its confirmations.
        let repeated = self.state.release.take().filter(|release| release.outlines == outlines);
        let release =
            repeated.unwrap_or(Release { outlines, awaited: BTreeSet::from_iter(self.replicas(span.last())) });
        let message = Message::Release(self.state.storage.membership.clone(), release.outlines.clone());
        self.out.wire_all(release.awaited.iter().copied(), &message);
        self.state.release = Some(release);
    }

    pub(super) fn on_release(&mut self, from: Id, membership: &VectorClock, outlines: &[(K, Outline)]) {
        let data = &self.state.storage.data;
        let holds_all = outlines.iter().all(|(key, outline)| data.get(key).is_some_and(|ours| ours.covers(outline)));
        // With different rings, two nodes could each delete a key because the other holds it.
        // Without this: mutants transfer_acked_despite_other_ring, transfer_acked_before_keys_pulled.
        if holds_all && *membership == self.state.storage.membership {
            self.out.wire(from, Message::Released(digest(&(membership, outlines))));
        }
    }

    pub(super) fn on_released(&mut self, from: Id, confirmed: u64) {
        let Some(release) = &mut self.state.release else { return };
        if confirmed != digest(&(&self.state.storage.membership, &release.outlines)) {
            return;
        }
        release.awaited.remove(&from);
        let Some(release) = self.state.release.take_if(|release| release.awaited.is_empty()) else { return };
        for (key, outline) in release.outlines {
            // Without this: mutant drops_key_written_after_transfer.
            if outline.covers(&self.state.storage.data[&key]) {
                self.delete(key);
            }
        }
        self.release();
    }

    fn delete(&mut self, key: K) {
        // The counter outlives the key, or the node could issue a dot twice.
        let counter = Some(self.last_counter(&key)).filter(|counter| *counter > 0);
        self.state.tree.remove(digest(&key), &key);
        self.storage().data.remove(&key);
        self.storage().counters.set(key, counter);
    }
}
