//! The nodes with consecutive numbers that one thread has found, and those of their states that are cached.
//!
//! Most steps lead to a state that was found shortly before. Storing states in the order of discovery therefore keeps
//! most comparisons within the processor's cache.

/// The number of nodes in a block.
pub(super) const BLOCK: usize = 128;

/// The number of a state's block times [`BLOCK`], plus its offset in the block.
pub(super) type NodeId = u32;

/// No node.
pub(super) const NONE: NodeId = NodeId::MAX;

/// The slot of a state that is not cached.
const EVICTED: u8 = u8::MAX;

/// What the store remembers of every state.
#[derive(Clone, Copy)]
pub(super) struct Node {
    /// The half of the state's hash that the table lacks.
    pub hash: u32,
    /// A predecessor in the previous level.
    pub parent: NodeId,
    /// The [digest](super::determinism::Digest) of the state's expansion.
    pub digest: u16,
    /// The index of the action that led here, modulo 256. It is only a hint, because actions may come from a hash set.
    pub action: u8,
    /// The index of the state in the block's cache.
    slot: u8,
}

/// The step by which a state was found.
#[derive(Clone, Copy)]
pub(super) struct Origin {
    pub parent: NodeId,
    pub parent_hash: u32,
    pub action: u8,
    /// The level that the step leads to if its state is new.
    pub level: u32,
}

impl Origin {
    pub const INITIAL: Origin = Origin { parent: NONE, parent_hash: 0, action: 0, level: 0 };
}

pub(super) struct Cached<S> {
    pub state: S,
    /// Whether the state must stay cached, because it could not be recomputed.
    pub is_pinned: bool,
    offset: u8,
    parent_hash: u32,
}

pub(super) struct Block<S> {
    nodes: Vec<Node>,
    cache: Vec<Cached<S>>,
    /// The level of the last node, and the offset of the first node of that level.
    level: u32,
    level_start: u8,
}

fn offset(node: NodeId) -> usize {
    node as usize % BLOCK
}

impl<S> Block<S> {
    pub fn new() -> Self {
        Block { nodes: Vec::new(), cache: Vec::new(), level: 0, level_start: 0 }
    }

    /// Returns `None` if no node has this number yet.
    pub fn get(&self, node: NodeId) -> Option<Node> {
        self.nodes.get(offset(node)).copied()
    }

    pub fn node(&mut self, node: NodeId) -> &mut Node {
        &mut self.nodes[offset(node)]
    }

    pub fn cached(&mut self, node: NodeId) -> Option<&mut Cached<S>> {
        self.cache.get_mut(usize::from(self.nodes[offset(node)].slot))
    }

    /// Adds the next node, and caches its state.
    pub fn push(&mut self, state: S, hash: u32, origin: Origin, is_pinned: bool) {
        let Origin { parent, parent_hash, action, level } = origin;
        let offset = self.nodes.len() as u8;
        if self.level != level {
            self.level = level;
            self.level_start = offset;
        }
        let remaining = BLOCK - self.nodes.len();
        self.nodes.reserve_exact(remaining);
        self.cache.reserve_exact(remaining);
        self.nodes.push(Node { hash, parent, digest: 0, action, slot: self.cache.len() as u8 });
        self.cache.push(Cached { state, is_pinned, offset, parent_hash });
    }

    /// Records another step to a cached state. The parent with the least hash wins, so that counterexamples do not
    /// depend on the order of threads.
    pub fn revisit(&mut self, node: NodeId, origin: Origin) {
        let is_new = self.level == origin.level && offset(node) >= usize::from(self.level_start);
        let node = &mut self.nodes[offset(node)];
        let cached = &mut self.cache[usize::from(node.slot)];
        if is_new && origin.parent_hash < cached.parent_hash {
            cached.parent_hash = origin.parent_hash;
            node.parent = origin.parent;
            node.action = origin.action;
        }
    }

    /// Caches the state of an expanded node, unless it is cached already.
    pub fn keep(&mut self, node: NodeId, state: S) {
        let offset = offset(node);
        if self.nodes[offset].slot == EVICTED {
            self.nodes[offset].slot = self.cache.len() as u8;
            self.cache.push(Cached { state, is_pinned: false, offset: offset as u8, parent_hash: 0 });
        }
    }

    /// Removes a state from the cache, unless it is pinned or evicted already.
    pub fn take(&mut self, node: NodeId) -> Option<S> {
        if self.cached(node)?.is_pinned {
            return None;
        }
        let slot = std::mem::replace(&mut self.node(node).slot, EVICTED);
        let taken = self.cache.swap_remove(slot.into());
        if let Some(moved) = self.cache.get(usize::from(slot)) {
            self.nodes[usize::from(moved.offset)].slot = slot;
        }
        Some(taken.state)
    }

    /// Frees the cache's unused memory after the eviction of `node`. Nodes are evicted in order, so it suffices to do
    /// that after the last one. Doing it earlier would fragment the heap.
    pub fn shrink_after(&mut self, node: NodeId) {
        if self.nodes.len() == BLOCK && (self.cache.is_empty() || offset(node) == BLOCK - 1) {
            self.cache.shrink_to_fit();
        }
    }

    pub fn bytes(&self) -> usize {
        size_of::<Self>() + size_of_val(&self.nodes[..]) + size_of_val(&self.cache[..])
    }
}
