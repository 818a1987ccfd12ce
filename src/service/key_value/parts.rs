//! Splits a snapshot of the store into parts, which are created lazily.
//!
//! Part boundaries depend on the keys (content-defined chunking), and only the last part, which has no keys, holds the
//! write count. If few keys change between two snapshots, most parts are therefore identical and need not be written to
//! disk again.

use super::held::weight;
use super::packed_map::PackedMap;
use super::{Held, Key};
use serde::{Deserialize, Serialize};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Bound;

/// The maximum size of a snapshot part, in bytes. A part with a single key may be larger.
pub const PART: u64 = 1 << 20;

/// Once a part is more than half full, each key ends it with a probability of 1 in `LAST`.
const LAST: u64 = 16;

/// One part of a snapshot: a range of keys with their values, of at most about [`PART`] bytes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Part {
    /// The number of writes, if this is the last part. Earlier versions of synod have it in all parts, and read that of
    /// the last.
    pub(super) writes: u64,
    pub(super) entries: PackedMap<Key, Held>,
}

/// Creates the parts.
pub(super) struct Parts {
    entries: PackedMap<Key, Held>,
    /// The number of writes; `None` once the last part is created.
    writes: Option<u64>,
    /// The last key of the part before.
    last: Option<Key>,
}

impl Parts {
    /// Creates the parts of a store with these entries, which are shared, and this number of writes.
    pub fn of(entries: PackedMap<Key, Held>, writes: u64) -> Self {
        Parts { entries, writes: Some(writes), last: None }
    }
}

impl Iterator for Parts {
    type Item = Part;

    /// Returns the next part. Copies no value.
    fn next(&mut self) -> Option<Part> {
        let writes = self.writes?;
        let (mut count, mut size) = (0, 0);
        let after = self.last.as_ref().map_or(Bound::Unbounded, Bound::Excluded);
        for (key, held) in self.entries.range(after) {
            size += weight(key, &held.value);
            if size > PART && count > 0 {
                break;
            }
            count += 1;
            if size > PART / 2 && is_last(key) {
                break;
            }
        }
        let entries = self.entries.slice(after, count);
        self.last = entries.last().map(|(key, _)| key.clone());
        if self.last.is_some() {
            return Some(Part { writes: 0, entries });
        }
        self.writes = None;
        Some(Part { writes, entries })
    }
}

/// Returns whether this key ends a part that is long enough. Another release may choose other keys, which only reduces
/// the number of unchanged parts.
fn is_last(key: &Key) -> bool {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    hasher.finish().is_multiple_of(LAST)
}

#[cfg(test)]
mod tests {
    use super::super::{Bytes, Command, Condition, KeyValue, Output};
    use super::*;
    use crate::consensus::replicated_log::StateMachine;

    fn put(store: &mut KeyValue, key: &str, size: usize) -> Output {
        let value = Bytes::from(vec![7; size]);
        store.apply(&Command::Put { key: key.into(), value, condition: Condition::Always })
    }

    fn restored(parts: &[Part]) -> KeyValue {
        let mut store = KeyValue::default();
        store.restore(parts.iter());
        store
    }

    #[test]
    fn an_empty_store_keeps_its_write_count_across_a_snapshot() {
        let mut store = KeyValue::default();
        put(&mut store, "a", 1);
        store.apply(&Command::Delete { key: "a".into(), condition: Condition::Always });
        let parts = store.snapshot();
        assert_eq!(parts.len(), 1);
        assert_eq!(put(&mut restored(&parts), "a", 1), Output::Done { version: 3 });
    }

    #[test]
    fn parts_are_bounded() {
        let mut store = KeyValue::default();
        let large = PART as usize;
        for (key, size) in [("a", large), ("b", 400_000), ("c", 400_000), ("d", large)] {
            put(&mut store, key, size);
        }
        let keys = |part: &Part| part.entries.iter().map(|(key, _)| key.to_string()).collect::<String>();
        assert_eq!(store.snapshot().iter().map(keys).collect::<Vec<_>>(), ["a", "bc", "d", ""]);
    }

    #[test]
    fn few_writes_leave_most_parts_unchanged() {
        let mut store = KeyValue::default();
        for number in 0..6000 {
            put(&mut store, &format!("key-{number:05}"), 2000 + number % 1000);
        }
        let before = store.snapshot();
        assert!((12..40).contains(&before.len()), "{} parts", before.len());
        put(&mut store, "key-03000", 1);
        put(&mut store, "key-03000-and-a-half", 5000);
        let after = store.snapshot();
        let new = after.iter().filter(|part| !before.contains(part)).count();
        assert!(new <= 8, "{new} parts of {} are new", after.len());
        assert_eq!(restored(&after), store);
    }

    /// Earlier releases store the write count in every part.
    #[test]
    fn the_parts_of_an_earlier_release_are_restored() {
        let mut store = KeyValue::default();
        for key in ["a", "b"] {
            put(&mut store, key, PART as usize);
        }
        let mut parts = store.snapshot();
        parts.pop();
        parts.iter_mut().for_each(|part| part.writes = 2);
        assert_eq!(restored(&parts), store);
    }
}
