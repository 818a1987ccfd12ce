//! What the store remembers of every state. It does not depend on the model's types.

use crate::check::hash::of_word;
use hashbrown::HashTable;

/// The number of independently locked parts of the store.
pub(super) const SHARDS: usize = 64;

/// A state's position in its shard times [`SHARDS`], plus the shard's number.
pub(super) type NodeId = u32;

/// No node, or no slot.
pub(super) const NONE: u32 = u32::MAX;

#[derive(Clone, Copy)]
pub(super) struct Node {
    pub hash: u32,
    /// A predecessor in the previous level.
    pub parent: NodeId,
    /// The index of the action that led here. It is only a hint, because actions may come from a hash set.
    pub action: u32,
    /// Where the shard holds the whole state, if it does.
    pub slot: u32,
    /// The [digest](super::determinism::Digest) of the state's expansion.
    pub digest: u32,
}

/// Where to find a state. Most lookups hit the cache, and so need not read the node.
#[derive(Clone, Copy)]
pub(super) enum Location {
    Cached { slot: usize },
    Evicted { position: usize },
}

/// Marks a position, as opposed to a slot, in an entry of the table.
const EVICTED: u32 = 1 << 31;

#[derive(Default)]
pub(super) struct Index {
    /// The hash and the location of each state.
    table: HashTable<(u32, u32)>,
    pub nodes: Vec<Node>,
}

impl Index {
    /// Returns the location of a state with this hash that is evicted, or whose slot `accepts` accepts.
    pub fn find(&self, hash: u32, accepts: &mut dyn FnMut(usize) -> bool) -> Option<Location> {
        let is_wanted = |&(other, at): &(u32, u32)| other == hash && (at >= EVICTED || accepts(at as usize));
        let (_, at) = *self.table.find(of_word(hash.into()), is_wanted)?;
        Some(match at.checked_sub(EVICTED) {
            Some(position) => Location::Evicted { position: position as usize },
            None => Location::Cached { slot: at as usize },
        })
    }

    /// Adds the node of a cached state.
    pub fn push(&mut self, node: Node) {
        assert!(self.nodes.len() < NONE as usize / SHARDS, "a model may have at most four billion states");
        self.nodes.push(node);
        self.table
            .insert_unique(of_word(node.hash.into()), (node.hash, node.slot), |(hash, _)| of_word((*hash).into()));
    }

    pub fn set_slot(&mut self, position: u32, slot: u32) {
        let node = &mut self.nodes[position as usize];
        let [old, new] =
            [node.slot, slot].map(|slot| (node.hash, if slot == NONE { EVICTED + position } else { slot }));
        *self.table.find_mut(of_word(node.hash.into()), |entry| *entry == old).expect("every node has an entry") = new;
        node.slot = slot;
    }

    pub fn bytes(&self) -> usize {
        self.table.capacity() * (size_of::<(u32, u32)>() + 1) + self.nodes.len() * size_of::<Node>()
    }
}
