//! An exact set of states that holds only some of them whole. A [`Writer`](super::writer::Writer) fills it.
//!
//! Every state has a [`Node`] with a predecessor, and a hash of 64 bits. When a successor has the hash of a state that
//! was evicted, that one is recomputed from its nearest cached ancestor, and the two are compared. States that share a
//! hash are never evicted, so a hash identifies an evicted state among its parent's successors.

use super::block::{BLOCK, Block, NONE, Node, NodeId};
use super::space::{Space, Successor};
use super::states::hash_of;
use super::table::Table;
use crate::check::arena::Apart;
use crate::system::caught;
use stateright::Model;
use std::hash::Hash;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

pub(super) struct Store<'a, M: Model> {
    space: &'a Space<'a, M>,
    pub table: Table,
    /// As many blocks as the table has room for. The locks also let threads compare states that are not `Sync`.
    blocks: Vec<Apart<Mutex<Block<M::State>>>>,
    /// The number of blocks that writers have reserved.
    reserved: Apart<AtomicUsize>,
}

/// The two halves of a state's hash.
#[derive(Clone, Copy)]
pub(super) struct Key {
    /// The half in the table.
    pub tag: u32,
    /// The half in the node.
    pub hash: u32,
}

impl Key {
    pub fn of(state: &impl Hash) -> Self {
        let hash = hash_of(state);
        Key { tag: hash as u32, hash: (hash >> 32) as u32 }
    }
}

impl<'a, M: Model<State: Clone + Hash + PartialEq>> Store<'a, M> {
    pub fn new(space: &'a Space<'a, M>) -> Self {
        Store { space, table: Table::new(), blocks: Vec::new(), reserved: Apart::default() }
    }

    /// Returns the first node of an unused block. The store may have to [grow](Store::grow_to) before it is used.
    pub fn reserve_block(&self) -> NodeId {
        let number = self.reserved.0.fetch_add(1, Relaxed);
        assert!(number < NONE as usize / BLOCK, "a model may have at most four billion states");
        (number * BLOCK) as NodeId
    }

    pub fn has_room_for(&self, node: NodeId) -> bool {
        node as usize / BLOCK < self.blocks.len()
    }

    pub fn grow_to(&mut self, node: NodeId) {
        while node as usize / BLOCK >= self.table.capacity() / BLOCK {
            self.table.grow();
        }
        let count = self.table.capacity() / BLOCK;
        self.blocks.reserve_exact(count - self.blocks.len());
        self.blocks.resize_with(count, || Apart(Mutex::new(Block::new())));
    }

    /// Returns the block of a node.
    pub fn lock(&self, node: NodeId) -> MutexGuard<'_, Block<M::State>> {
        self.blocks[node as usize / BLOCK].0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the node of a state. An evicted state is recognized by its hash alone.
    pub fn identify(&self, state: &M::State) -> Option<NodeId> {
        let key = Key::of(state);
        let mut probe = self.table.probe(key.tag);
        std::iter::from_fn(|| self.table.next(&mut probe)).find(|node| {
            let mut block = self.lock(*node);
            block.node(*node).hash == key.hash && block.cached(*node).is_none_or(|other| other.state == *state)
        })
    }

    /// Returns a number above that of every node.
    pub fn id_limit(&self) -> u64 {
        (self.reserved.0.load(Relaxed) * BLOCK) as u64
    }

    /// Returns the parent of a node, or `None` if no node has this number.
    pub fn parent(&self, node: NodeId) -> Option<NodeId> {
        if !self.has_room_for(node) {
            return None;
        }
        Some(self.lock(node).get(node)?.parent)
    }

    pub fn digest(&self, node: NodeId) -> u16 {
        self.lock(node).node(node).digest
    }

    /// Returns any state, or `None` if the model is not deterministic. No writer may be active.
    pub fn state(&self, node: NodeId) -> Option<M::State> {
        self.restore(node, &mut |_| {})?;
        Some(self.lock(node).cached(node)?.state.clone())
    }

    /// Caches a state and its evicted ancestors, and passes each of these nodes to `on_restored`. Returns `None` if the
    /// model is not deterministic.
    pub fn restore(&self, mut id: NodeId, on_restored: &mut dyn FnMut(NodeId)) -> Option<()> {
        let mut evicted = Vec::new();
        let mut state = loop {
            let mut block = self.lock(id);
            if let Some(cached) = block.cached(id) {
                break cached.state.clone();
            }
            let node = *block.node(id);
            evicted.push((id, node));
            id = node.parent;
        };
        let mut actions = Vec::new();
        let mut restored = None;
        let mut keep = |id: Option<NodeId>, state| {
            if let Some(id) = id {
                self.lock(id).keep(id, state);
                on_restored(id);
            }
        };
        for (id, node) in evicted.into_iter().rev() {
            // This step did not panic the first time.
            let next = caught(|| self.successor(&state, id, node, &mut actions)).ok()??;
            keep(restored.replace(id), std::mem::replace(&mut state, next));
        }
        keep(restored, state);
        Some(())
    }

    /// Recomputes the state of a node from that of its parent.
    fn successor(&self, parent: &M::State, id: NodeId, node: Node, actions: &mut Vec<M::Action>) -> Option<M::State> {
        self.space.model.actions(parent, actions);
        for (front, hinted) in (usize::from(node.action)..actions.len()).step_by(1 << u8::BITS).enumerate() {
            actions.swap(front, hinted);
        }
        actions.drain(..).find_map(|action| {
            let Successor::Inside(next) = self.space.successor(parent, action) else { return None };
            let key = Key::of(&next);
            (key.hash == node.hash && self.table.contains(key.tag, id)).then_some(next)
        })
    }

    /// Returns a shortest run to a node. For [`NONE`], it is empty.
    pub fn ancestry(&self, last: NodeId) -> Vec<NodeId> {
        let ancestors = std::iter::successors(Some(last), |node| self.parent(*node));
        let mut run = Vec::from_iter(ancestors.take_while(|node| *node != NONE));
        run.reverse();
        run
    }

    /// Returns the size of the store, without what the cached states have allocated.
    pub fn bytes(&self) -> usize {
        let blocks = (0..self.blocks.len()).map(|number| self.lock((number * BLOCK) as NodeId).bytes());
        self.table.bytes() + blocks.sum::<usize>()
    }
}
