//! The positions that a search has visited.
//!
//! A position is stored as a 128-bit hash of its state and its applied operations, except for the optional ones. The
//! probability of a collision among ten million positions is less than 10⁻²⁴.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::iter::successors;

/// The end of a list.
const END: u32 = u32::MAX;
/// The number of comparisons that cost as much as one position.
const COMPARISONS: u64 = 16;

pub(super) struct Visited {
    /// The last visit of each position.
    positions: HashMap<[u32; 4], u32>,
    /// For each visit, the last of its `uses` and the previous visit of the position.
    visits: Vec<(u32, u32)>,
    /// A tree of the optional operations that the search has applied: each with the use before it.
    uses: Vec<(u32, u32)>,
    /// The use of each optional operation in the current order, and the last of those.
    current: Vec<u32>,
    last: u32,
    /// The exclusive or of the hashes of the other applied operations.
    applied: u128,
    compared: u64,
}

impl Visited {
    pub(super) fn new(operations: usize) -> Self {
        let (positions, current) = (HashMap::new(), vec![END; operations]);
        Visited { positions, visits: Vec::new(), uses: Vec::new(), current, last: END, applied: 0, compared: 0 }
    }

    pub(super) fn clear(&mut self) {
        (self.positions, self.visits) = (HashMap::new(), Vec::new());
    }

    /// Returns the bytes of the table of positions.
    pub(super) fn table_bytes(&self) -> u64 {
        (self.positions.capacity() / 7 * 8 * (size_of::<([u32; 4], u32)>() + 1)) as u64
    }

    /// Returns the bytes that the table allocates for the next position.
    pub(super) fn next_allocation(&self) -> u64 {
        if self.positions.len() == self.positions.capacity() { 2 * self.table_bytes() } else { 0 }
    }

    /// Notes that an operation was applied, or that the last one was undone.
    pub(super) fn note(&mut self, operation: u32, is_optional: bool, is_applied: bool) {
        if !is_optional {
            self.applied ^= hash(operation);
        } else if is_applied {
            self.uses.push((operation, self.last));
            self.last = self.uses.len() as u32 - 1;
            self.current[operation as usize] = self.last;
        } else {
            self.last = self.uses[self.last as usize].1;
            self.current[operation as usize] = END;
        }
    }

    /// Records a visit, unless an earlier one used only optional operations that are spent now. Returns whether it did.
    pub(super) fn insert(&mut self, state: impl Hash, is_spent: impl Fn(u32) -> bool) -> bool {
        let hash = hash((self.applied, state));
        let latest = self.positions.entry([0, 32, 64, 96].map(|shift| (hash >> shift) as u32)).or_insert(END);
        for (_, (last_use, _)) in list(&self.visits, *latest) {
            let uses = list(&self.uses, last_use).map(|(index, (operation, _))| (index, operation));
            // The uses before one that is part of the current order are part of it too.
            let mut others = uses.take_while(|(index, operation)| self.current[*operation as usize] != *index);
            if others.all(|(_, operation)| {
                self.compared += 1;
                is_spent(operation)
            }) {
                return false;
            }
        }
        self.visits.push((self.last, *latest));
        *latest = self.visits.len() as u32 - 1;
        true
    }

    /// Returns the cost of the comparisons since the last call, in positions.
    pub(super) fn take_cost(&mut self) -> u64 {
        let cost = self.compared / COMPARISONS;
        self.compared %= COMPARISONS;
        cost
    }
}

/// Returns the nodes of a linked list with their indices.
fn list(nodes: &[(u32, u32)], head: u32) -> impl Iterator<Item = (u32, (u32, u32))> {
    let node = |index: u32| Some((index, *nodes.get(index as usize)?));
    successors(node(head), move |(_, (_, next))| node(*next))
}

fn hash(value: impl Hash) -> u128 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    let low = hasher.finish();
    hasher.write_u8(0);
    u128::from(hasher.finish()) << 64 | u128::from(low)
}
