//! The store's recent changes, for watches and for reads at an earlier version.
//!
//! The history is not part of the replicated state: snapshots omit it, and comparisons of stores ignore it. It shares
//! its values with the log, which retains the recent commands anyway.

use super::super::held::weight;
use super::super::{Held, Key};
use imbl::OrdMap;
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::Bound;
use std::sync::Arc;

/// The maximum size of the history, in bytes. Each change counts as its key and values plus 256 bytes.
pub const HISTORY: u64 = 8 << 20;

/// A change to one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Changed {
    /// The key.
    pub key: Key,
    /// The value before the change, or `None` if the key did not exist.
    pub before: Option<Held>,
    /// The value after the change, or `None` if the key was deleted.
    pub after: Option<Held>,
}

/// All changes with the same version.
pub type Changes = Arc<[Changed]>;

/// The error returned when the requested history is no longer retained. Holds the newest discarded version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gone(pub u64);

/// The last changes, by version.
#[derive(Clone, Debug, Default)]
pub struct History {
    changes: OrdMap<u64, Changes>,
    /// The version up to which changes are forgotten.
    gone: u64,
    size: u64,
}

impl History {
    /// An empty history of a store that has reached this version.
    pub fn after(version: u64) -> Self {
        History { gone: version, ..History::default() }
    }

    /// Adds the changes of a version, and forgets the oldest if there are too many.
    pub fn add(&mut self, version: u64, changes: Vec<Changed>) {
        if changes.is_empty() {
            return;
        }
        self.size += weight_of(&changes);
        self.changes.insert(version, changes.into());
        while self.size > HISTORY
            && let Some((version, changes)) = self.changes.get_min().cloned()
        {
            self.changes.remove(&version);
            self.size -= weight_of(&changes);
            self.gone = version;
        }
    }

    /// All changes after this version, in order.
    pub fn since(&self, version: u64) -> Result<impl DoubleEndedIterator<Item = (u64, &Changes)>, Gone> {
        if version < self.gone {
            return Err(Gone(self.gone));
        }
        let later = self.changes.range((Bound::Excluded(version), Bound::Unbounded));
        Ok(later.map(|(version, changes)| (*version, changes)))
    }
}

fn weight_of(changes: &[Changed]) -> u64 {
    let held = |held: &Option<Held>| held.as_ref().map_or(0, |held| held.value.len() as u64);
    changes.iter().map(|change| weight(&change.key, &[]) + held(&change.before) + held(&change.after)).sum()
}

impl PartialEq for History {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for History {}

impl PartialOrd for History {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for History {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl Hash for History {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
