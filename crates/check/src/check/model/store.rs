//! An exact set of states that holds only some of them whole.
//!
//! Every state has a [`Node`] with its hash and a predecessor. When a new state has the hash of one that was evicted,
//! that one is recomputed from its nearest cached ancestor, and the two are compared. States that share a hash are
//! never evicted, so a hash identifies an evicted state among its parent's successors.
//!
//! The cache grows until that is rare, so a model with many long cycles keeps most of its states whole.

use super::determinism::Digest;
use super::index::{Index, Location, NONE, Node, NodeId, SHARDS};
use super::space::{Space, Successor};
use super::states::hash_of;
use stateright::Model;
use std::hash::Hash;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

pub(super) struct Store<'a, M: Model> {
    space: &'a Space<'a, M>,
    shards: Vec<Mutex<Shard<M::State>>>,
    /// The level that is being expanded.
    pub level: AtomicU32,
    /// The number of states that were recomputed.
    pub recomputed: AtomicU64,
}

/// The step by which a state was found.
#[derive(Clone, Copy)]
pub(super) struct Origin {
    pub parent: NodeId,
    pub parent_hash: u32,
    pub action: u32,
}

impl Origin {
    pub const INITIAL: Origin = Origin { parent: NONE, parent_hash: 0, action: 0 };
}

struct Shard<S> {
    index: Index,
    cache: Vec<Option<Cached<S>>>,
    free: Vec<u32>,
}

struct Cached<S> {
    state: S,
    position: u32,
    /// The last level that needed the state. For a new state, the level in which it will be expanded.
    used: u32,
    parent_hash: u32,
    is_pinned: bool,
}

impl<S> Shard<S> {
    fn cached(&mut self, position: usize) -> Option<&mut Cached<S>> {
        self.cache.get_mut(self.index.nodes[position].slot as usize)?.as_mut()
    }

    /// Returns the slot.
    fn keep(&mut self, cached: Cached<S>) -> u32 {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.cache.push(None);
            self.cache.len() as u32 - 1
        });
        self.cache[slot as usize] = Some(cached);
        slot
    }

    /// Records another step to a cached state, and returns the state's position.
    fn revisit(&mut self, slot: usize, origin: Origin, level: u32) -> usize {
        let cached = self.cache[slot].as_mut().expect("the index has only occupied slots");
        cached.used = cached.used.max(level);
        // The least parent wins, so that counterexamples do not depend on the order of threads.
        if cached.used > level && origin.parent_hash < cached.parent_hash {
            let node = &mut self.index.nodes[cached.position as usize];
            (cached.parent_hash, node.parent, node.action) = (origin.parent_hash, origin.parent, origin.action);
        }
        cached.position as usize
    }

    fn evict(&mut self, slot: u32, used_before: u32) -> Option<S> {
        let cached = self.cache[slot as usize].take_if(|cached| !cached.is_pinned && cached.used < used_before)?;
        self.index.set_slot(cached.position, NONE);
        self.free.push(slot);
        Some(cached.state)
    }
}

/// Returns a state's shard, and its hash within the shard.
fn locate(state: &impl Hash) -> (usize, u32) {
    let hash = hash_of(state);
    (hash as usize % SHARDS, (hash >> 32) as u32)
}

impl<'a, M: Model<State: Clone + Hash + PartialEq>> Store<'a, M> {
    pub fn new(space: &'a Space<'a, M>) -> Self {
        let shard = |_| Mutex::new(Shard { index: Index::default(), cache: Vec::new(), free: Vec::new() });
        Store { space, shards: (0..SHARDS).map(shard).collect(), level: 0.into(), recomputed: 0.into() }
    }

    /// Returns a node's shard and its position there.
    fn lock(&self, node: NodeId) -> (MutexGuard<'_, Shard<M::State>>, usize) {
        let shard = self.shards[node as usize % SHARDS].lock().unwrap_or_else(PoisonError::into_inner);
        (shard, node as usize / SHARDS)
    }

    /// Returns the state's node, its hash and whether it is new, or `None` if the model is not deterministic. `parent`
    /// is the state of the origin, which may have left the cache.
    pub fn insert(&self, state: M::State, origin: Origin, parent: Option<&M::State>) -> Option<(NodeId, u32, bool)> {
        let ((number, hash), level) = (locate(&state), self.level.load(Relaxed));
        if hash == origin.parent_hash && parent == Some(&state) {
            return Some((origin.parent, hash, false));
        }
        let id = |position: usize| (position * SHARDS + number) as NodeId;
        loop {
            let (mut shard, _) = self.lock(id(0));
            let (Shard { index, cache, .. }, mut is_pinned) = (&mut *shard, parent.is_none());
            let location = index.find(hash, &mut |slot| match &mut cache[slot] {
                Some(other) if other.state != state => {
                    (other.is_pinned, is_pinned) = (true, true);
                    false
                }
                _ => true,
            });
            match location {
                Some(Location::Cached { slot }) => return Some((id(shard.revisit(slot, origin, level)), hash, false)),
                Some(Location::Evicted { position }) => {
                    drop(shard);
                    self.state(id(position))?;
                }
                None => {
                    let (position, Origin { parent, parent_hash, action }) = (index.nodes.len() as u32, origin);
                    let slot = shard.keep(Cached { state, position, used: level + 1, parent_hash, is_pinned });
                    shard.index.push(Node { hash, parent, action, slot, digest: 0 });
                    return Some((id(position as usize), hash, true));
                }
            }
        }
    }

    /// Returns the node of a state. An evicted state is recognized by its hash alone.
    pub fn identify(&self, state: &M::State) -> Option<NodeId> {
        let (number, hash) = locate(state);
        let (shard, _) = self.lock(number as NodeId);
        let is_equal = &mut |slot: usize| shard.cache[slot].as_ref().is_some_and(|other| other.state == *state);
        let position = match shard.index.find(hash, is_equal)? {
            Location::Cached { slot } => shard.cache[slot].as_ref()?.position as usize,
            Location::Evicted { position } => position,
        };
        Some((position * SHARDS + number) as NodeId)
    }

    /// Returns a number above that of every node.
    pub fn id_limit(&self) -> u64 {
        let longest = (0..SHARDS as NodeId).map(|number| self.lock(number).0.index.nodes.len()).max();
        (longest.unwrap_or(0) * SHARDS) as u64
    }

    /// Returns the parent of a node, or `None` if no node has this number.
    pub fn parent(&self, node: NodeId) -> Option<NodeId> {
        let (shard, position) = self.lock(node);
        Some(shard.index.nodes.get(position)?.parent)
    }

    pub fn digest(&self, node: NodeId) -> u32 {
        let (shard, position) = self.lock(node);
        shard.index.nodes[position].digest
    }

    pub fn set_digest(&self, node: NodeId, digest: Digest) {
        let (mut shard, position) = self.lock(node);
        shard.index.nodes[position].digest = digest.finish();
    }

    /// Returns a state of the frontier and its hash.
    pub fn take(&self, node: NodeId, stays_cached: bool) -> (M::State, u32) {
        let (mut shard, position) = self.lock(node);
        let Node { hash, slot, .. } = shard.index.nodes[position];
        let evicted = if stays_cached { None } else { shard.evict(slot, u32::MAX) };
        (evicted.unwrap_or_else(|| shard.cached(position).expect("the frontier is cached").state.clone()), hash)
    }

    /// Returns any state, which it leaves in the cache, or `None` if the model is not deterministic.
    pub fn state(&self, mut id: NodeId) -> Option<M::State> {
        let (mut evicted, level) = (Vec::new(), self.level.load(Relaxed));
        let mut state = loop {
            let (mut shard, position) = self.lock(id);
            if let Some(cached) = shard.cached(position) {
                cached.used = cached.used.max(level);
                break cached.state.clone();
            }
            evicted.push((id, shard.index.nodes[position]));
            id = shard.index.nodes[position].parent;
        };
        self.recomputed.fetch_add(evicted.len() as u64, Relaxed);
        for (id, node) in evicted.into_iter().rev() {
            state = self.successor(&state, id, node)?;
            let (mut shard, position) = self.lock(id);
            if shard.cached(position).is_none() {
                let (state, position) = (state.clone(), position as u32);
                let slot = shard.keep(Cached { state, position, used: level, parent_hash: 0, is_pinned: false });
                shard.index.set_slot(position, slot);
            }
        }
        Some(state)
    }

    fn successor(&self, parent: &M::State, id: NodeId, node: Node) -> Option<M::State> {
        let mut actions = Vec::new();
        self.space.model.actions(parent, &mut actions);
        if (node.action as usize) < actions.len() {
            actions.swap(0, node.action as usize);
        }
        actions.into_iter().find_map(|action| match self.space.successor(parent, action) {
            Successor::Inside(next) if locate(&next) == (id as usize % SHARDS, node.hash) => Some(next),
            _ => None,
        })
    }

    /// Evicts the states that were last used before this level. Returns the number of slots examined.
    pub fn evict(&self, used_before: u32) -> usize {
        let sweep = |number| {
            let (mut shard, _) = self.lock(number);
            (0..shard.cache.len() as u32).for_each(|slot| drop(shard.evict(slot, used_before)));
            shard.cache.len()
        };
        (0..SHARDS as u32).map(sweep).sum()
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
        let bytes = |number| {
            let (shard, _) = self.lock(number);
            shard.index.bytes() + size_of_val(&shard.cache[..])
        };
        (0..SHARDS as u32).map(bytes).sum()
    }
}
