//! One thread's access to the store during a search.

use super::block::{BLOCK, NONE, NodeId, Origin};
use super::store::{Key, Store};
use super::worker::Worker;
use stateright::Model;
use std::hash::Hash;
use std::sync::{PoisonError, RwLock, RwLockReadGuard};

/// The store cannot grow while another thread has a writer, so a writer must last only for one batch.
pub(super) struct Writer<'w, 'a, M: Model> {
    shared: &'w RwLock<Store<'a, M>>,
    /// It is `None` only while the store grows.
    store: Option<RwLockReadGuard<'w, Store<'a, M>>>,
    worker: &'w mut Worker,
    /// The number of states that were new.
    pub added: usize,
}

const LOCKED: &str = "a writer has locked the store";

impl<'w, 'a, M: Model<State: Clone + Hash + PartialEq>> Writer<'w, 'a, M> {
    pub fn new(shared: &'w RwLock<Store<'a, M>>, worker: &'w mut Worker) -> Self {
        let store = Some(shared.read().unwrap_or_else(PoisonError::into_inner));
        Writer { shared, store, worker, added: 0 }
    }

    pub fn store(&self) -> &Store<'a, M> {
        self.store.as_deref().expect(LOCKED)
    }

    /// Returns the state's node, or `None` if the model is not deterministic.
    pub fn insert(&mut self, state: M::State, Key { tag, hash }: Key, origin: Origin) -> Option<NodeId> {
        if self.worker.unused.is_empty() {
            self.reserve_block();
        }
        let store = self.store.as_deref().expect(LOCKED);
        let mut is_pinned = origin.parent == NONE;
        let mut probe = store.table.probe(tag);
        loop {
            let Some(node) = store.table.next(&mut probe) else {
                // Another thread may find the node as soon as it is in the table. The lock makes it wait for the state.
                let node = self.worker.unused.start;
                let mut block = store.lock(node);
                if !store.table.claim(&probe, node) {
                    continue;
                }
                block.push(state, hash, origin, is_pinned);
                self.worker.add_node();
                self.added += 1;
                return Some(node);
            };
            let mut block = store.lock(node);
            if block.node(node).hash != hash {
                continue;
            }
            let other = loop {
                if let Some(other) = block.cached(node) {
                    break other;
                }
                drop(block);
                store.restore(node, &mut |restored| self.worker.retained.push_back(restored))?;
                block = store.lock(node);
            };
            if other.state == state {
                block.revisit(node, origin);
                return Some(node);
            }
            other.is_pinned = true;
            is_pinned = true;
        }
    }

    #[cold]
    fn reserve_block(&mut self) {
        let first = self.store().reserve_block();
        if !self.store().has_room_for(first) {
            self.store = None;
            self.shared.write().unwrap_or_else(PoisonError::into_inner).grow_to(first);
            self.store = Some(self.shared.read().unwrap_or_else(PoisonError::into_inner));
        }
        self.worker.unused = first..first + BLOCK as NodeId;
    }

    /// Returns a state of the frontier and its hash.
    pub fn take(&self, node: NodeId) -> (M::State, u32) {
        let mut block = self.store().lock(node);
        let taken = block.take(node);
        let state = taken.unwrap_or_else(|| block.cached(node).expect("the frontier is cached").state.clone());
        if self.worker.retained.is_empty() {
            block.shrink_after(node);
        }
        (state, block.node(node).hash)
    }

    /// Drops a state that was [taken](Writer::take), or retains it in place of the oldest one.
    pub fn retire(&mut self, node: NodeId, state: M::State) {
        let Some(oldest) = self.worker.retained.pop_front() else { return };
        self.worker.retained.push_back(node);
        self.store().lock(node).keep(node, state);
        let mut block = self.store().lock(oldest);
        let _evicted = block.take(oldest);
        block.shrink_after(oldest);
        // Other threads need not wait while the state is dropped.
        drop(block);
    }
}
