//! The store's recent changes, for watches and for reads at an earlier version.
//!
//! The history is not part of the replicated state: snapshots omit it, and comparisons of stores ignore it. It shares
//! its values with the store and the log.
//!
//! Large values can displace at most half of the history. Beyond that, the oldest are discarded and only their keys are
//! kept, so that readers of other keys can tell that they have missed nothing.

use super::super::held::weight;
use super::super::packed_map::PackedMap;
use super::super::{Held, Key};
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::Bound;
use std::sync::Arc;

/// The default size of the history, in bytes. Each change counts as its key and values plus 256 bytes.
pub const HISTORY: u64 = 8 << 20;

/// A version is large if its old and new values have more bytes than this.
const LARGE: u64 = 4 << 10;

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
#[derive(Clone, Debug)]
pub struct History {
    /// A change without a value before or after stands for one whose values were discarded.
    changes: PackedMap<u64, Changes>,
    /// The large versions that still have their values.
    large: PackedMap<u64, ()>,
    /// The version up to which changes are discarded.
    gone: u64,
    /// The newest version whose values are discarded.
    stripped: u64,
    size: u64,
    /// The part of `size` that is due to the values of large versions.
    large_size: u64,
    limit: u64,
}

impl Default for History {
    fn default() -> Self {
        History::new(HISTORY, 0)
    }
}

impl History {
    /// Creates an empty history of at most `limit` bytes, for a store that has reached `version`.
    pub fn new(limit: u64, version: u64) -> Self {
        let (changes, large) = Default::default();
        History { changes, large, gone: version, stripped: 0, size: 0, large_size: 0, limit }
    }

    pub fn limit(&self) -> u64 {
        self.limit
    }

    /// Adds the changes of a version, and discards old ones while the history exceeds its limit.
    pub fn add(&mut self, version: u64, changes: Vec<Changed>) {
        if changes.is_empty() {
            return;
        }
        let values = size_of_values(&changes);
        self.size += size_of_keys(&changes) + values;
        if values > LARGE {
            self.large.insert(version, ());
            self.large_size += values;
        }
        self.changes.insert(version, changes.into());
        while self.size > self.limit {
            if self.large_size > self.limit / 2 {
                self.strip_oldest_large();
            } else {
                self.discard_oldest();
            }
        }
    }

    fn strip_oldest_large(&mut self) {
        let &(version, ()) = self.large.first().expect("large_size is positive");
        let changes = self.remove(version);
        self.size += size_of_keys(&changes);
        let keys = changes.iter().map(|change| Changed { key: change.key.clone(), before: None, after: None });
        self.changes.insert(version, keys.collect());
        self.stripped = version;
    }

    fn discard_oldest(&mut self) {
        let &(version, _) = self.changes.first().expect("size is positive");
        self.remove(version);
        self.gone = version;
    }

    fn remove(&mut self, version: u64) -> Changes {
        let changes = self.changes.remove(&version).expect("the version is retained");
        let values = size_of_values(&changes);
        self.size -= size_of_keys(&changes) + values;
        if values > LARGE {
            self.large.remove(&version);
            self.large_size -= values;
        }
        changes
    }

    /// Returns all changes after `version`, in order, if they all have their values.
    pub fn since(&self, version: u64) -> Result<impl DoubleEndedIterator<Item = (u64, &Changes)>, Gone> {
        if version < self.stripped {
            return Err(self.discarded());
        }
        self.retained_since(version)
    }

    /// Returns all changes after `version`, in order, including those whose values were discarded.
    pub fn retained_since(&self, version: u64) -> Result<impl DoubleEndedIterator<Item = (u64, &Changes)>, Gone> {
        if version < self.gone {
            return Err(self.discarded());
        }
        Ok(self.changes.range(Bound::Excluded(&version)).map(|(version, changes)| (*version, changes)))
    }

    /// Returns the changes after `version` to keys with `prefix`, one item per version that has any.
    pub fn under<'a>(
        &'a self,
        prefix: &'a str,
        version: u64,
    ) -> Result<impl DoubleEndedIterator<Item = Result<(u64, Vec<&'a Changed>), Gone>>, Gone> {
        Ok(self.retained_since(version)?.filter_map(move |(version, changes)| {
            let matching: Vec<_> = changes.iter().filter(|change| change.key.starts_with(prefix)).collect();
            let is_stripped = matching.first().map(|change| change.before.is_none() && change.after.is_none())?;
            Some(if is_stripped { Err(self.discarded()) } else { Ok((version, matching)) })
        }))
    }

    fn discarded(&self) -> Gone {
        Gone(self.gone.max(self.stripped))
    }
}

fn size_of_keys(changes: &[Changed]) -> u64 {
    changes.iter().map(|change| weight(&change.key, &[])).sum()
}

fn size_of_values(changes: &[Changed]) -> u64 {
    let values = changes.iter().flat_map(|change| [&change.before, &change.after]).flatten();
    values.map(|held| held.value.len() as u64).sum()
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
