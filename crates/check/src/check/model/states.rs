//! A map whose keys are whole states. The standard one would require `Eq`.

use crate::check::hash::Mix;
use hashbrown::HashTable;
use std::hash::{Hash, Hasher};

/// Returns a hash that is the same in every process.
pub(super) fn hash_of(state: &impl Hash) -> u64 {
    let mut hasher = Mix::default();
    state.hash(&mut hasher);
    hasher.finish()
}

pub(super) struct StateMap<S, V>(HashTable<(u64, S, V)>);

impl<S: Clone + Hash + PartialEq, V> StateMap<S, V> {
    pub fn new() -> Self {
        StateMap(HashTable::new())
    }

    pub fn contains(&self, state: &S) -> bool {
        self.0.find(hash_of(state), |(_, other, _)| other == state).is_some()
    }

    pub fn get_or_insert_with(&mut self, state: &S, value: impl FnOnce() -> V) -> &mut V {
        let hash = hash_of(state);
        let entry = self.0.entry(hash, |(_, other, _)| other == state, |(hash, ..)| *hash);
        &mut entry.or_insert_with(|| (hash, state.clone(), value())).into_mut().2
    }
}
