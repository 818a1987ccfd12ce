//! The coordinator of a write, which gives the value its dot.

use super::{Clock, Message, Step, Tag, Versions};
use crate::crdt::Dot;
use crate::event::Data;
use stateright::actor::Id;
use std::sync::Arc;

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Gives a new write its dot, stores it for `replica`, and returns the response to the `contact` node.
    pub(super) fn coordinate(
        &mut self,
        contact: Id,
        tag: Tag,
        replica: Id,
        key: K,
        value: V,
        context: Clock,
    ) -> Message<K, V> {
        let known = self.versions(&key);
        let concurrent = known.siblings().iter().filter(|(dot, _)| !context.contains(*dot));
        if concurrent.count() >= self.node.max_siblings {
            return Message::Refused(tag);
        }
        let dot = Dot { author: self.id, number: self.last_counter(&key) + 1 };
        // Without this: mutant fallback_counter_not_saved.
        if replica != self.id {
            self.storage().counters.insert(key.clone(), dot.number);
        }
        // The contact node may have failed over. A copy here would then outlive the deletion of the one that it chose.
        // Without this: mutant late_coordinator_stores_its_copy.
        if replica == contact && contact != self.id {
            return Message::Coordinated(tag, dot);
        }
        // The write replaces only what its client has read, not what this node knows.
        self.store_for(replica, key, &Arc::new(Versions::put(context, dot, value)));
        Message::Coordinated(tag, dot)
    }

    /// Returns the counter of the last write to `key` that this node has coordinated, or 0.
    pub(super) fn last_counter(&self, key: &K) -> u64 {
        let stored = self.state.storage.data.get(key).map(|versions| versions.clock().last(self.id));
        stored.max(self.state.storage.counters.get(key).copied()).unwrap_or(0)
    }
}
