//! The lock table of a shard.

use super::super::Name;
use crate::shared_map::SharedMap;
use serde::{Deserialize, Serialize};
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Mode {
    Shared,
    Exclusive,
    /// A read lock of a transaction that intends to write.
    Update,
}

impl Mode {
    pub(super) fn conflicting(self) -> &'static [Mode] {
        match self {
            Mode::Shared => &[Mode::Exclusive],
            Mode::Exclusive => &[Mode::Shared, Mode::Exclusive, Mode::Update],
            Mode::Update => &[Mode::Exclusive, Mode::Update],
        }
    }
}

/// The priority of a transaction under wound-wait. The smaller rank is the older transaction.
pub(super) type Rank = (Duration, Name);

pub(super) fn rank(name: Name) -> Rank {
    (name.first_begun, name)
}

/// A set of locks, either held or awaited. It is flat, so that no operation copies the queue of a busy key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Locks<K: Ord + Clone>(SharedMap<(K, Mode, Rank), ()>);

impl<K: Ord + Clone> Default for Locks<K> {
    fn default() -> Self {
        Locks(SharedMap::default())
    }
}

impl<K: Ord + Clone> Locks<K> {
    pub(super) fn insert(&mut self, key: &K, mode: Mode, name: Name) {
        self.0.insert((key.clone(), mode, rank(name)), ());
    }

    pub(super) fn remove(&mut self, key: &K, mode: Mode, name: Name) {
        self.0.remove(&(key.clone(), mode, rank(name)));
    }

    /// Returns the mode in which a transaction with a read lock on `key` has it.
    pub(super) fn read_mode(&self, key: &K, name: Name) -> Mode {
        if self.0.contains_key(&(key.clone(), Mode::Update, rank(name))) { Mode::Update } else { Mode::Shared }
    }

    /// Returns the transactions with a lock on `key` in `mode`, oldest first.
    pub(super) fn on<'a>(&'a self, key: &'a K, mode: Mode) -> impl Iterator<Item = Name> + 'a {
        let locks = self.0.range((key.clone(), mode, rank(Name::least()))..).map(|(lock, ())| lock);
        locks.take_while(move |lock| (&lock.0, lock.1) == (key, mode)).map(|(.., (_, name))| *name)
    }

    /// Returns `true` if a transaction older than `name` has a lock on `key` that conflicts with `mode`.
    pub(super) fn has_older(&self, key: &K, mode: Mode, name: Name) -> bool {
        mode.conflicting().iter().any(|mode| self.on(key, *mode).next().is_some_and(|first| rank(first) < rank(name)))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
