//! Incremental saves (deltas): saving the change to a value instead of the whole value.

#![doc(alias("delta"))]

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize};
use std::collections::BTreeMap;
use std::collections::btree_map;
use std::sync::Arc;

/// A value that can compute its difference from an earlier value, so that a save costs only as much as the change.
///
/// If `now.change_since(&before)` returns a change, applying that change to `before` must produce `now`.
///
/// ```
/// use synod::patch::Patch;
///
/// /// A log of which the end may be replaced.
/// #[derive(Clone)]
/// struct Log(Vec<u64>);
///
/// impl Patch for Log {
///     /// How many entries stay, and what follows them.
///     type Change = (usize, Vec<u64>);
///
///     fn change_since(&self, before: &Log) -> Option<(usize, Vec<u64>)> {
///         let same = self.0.iter().zip(&before.0).take_while(|(now, before)| now == before).count();
///         Some((same, self.0[same..].to_vec()))
///     }
///
///     fn apply(&mut self, (same, new): (usize, Vec<u64>)) {
///         self.0.truncate(same);
///         self.0.extend(new);
///     }
/// }
///
/// let (before, now) = (Log(vec![1, 2, 3]), Log(vec![1, 2, 4, 5]));
/// let mut log = before.clone();
/// log.apply(now.change_since(&before).unwrap());
/// assert_eq!(log.0, now.0);
/// ```
///
/// This example compares all entries on every save. A log that tracks its last change needs to compare only the newer
/// ones.
///
/// # Pieces
///
/// A large value that mostly stays unchanged can also implement the methods after [`follow`](Self::follow); other types
/// keep the defaults. Storage then writes and reads the value piece by piece, and writes only new pieces. If the value
/// also announces its next pieces ([`coming`](Self::coming)), storage writes them between other saves, so that no save
/// takes long.
///
/// [Adding](Self::add_piece) a value's [pieces](Self::piece), in order, to the value [without
/// pieces](Self::without_pieces) must reproduce the value.
pub trait Patch: Clone {
    /// The change from one value to another.
    type Change: Serialize + DeserializeOwned;

    /// Returns the change that turns `before` into this value, or `None` to save the whole value instead.
    fn change_since(&self, before: &Self) -> Option<Self::Change>;

    /// Rewrites a change since this value in a shorter form for storage, and returns whether it did. Recordings keep
    /// the long form, which a replay compares.
    #[doc(hidden)]
    fn shorten_change(&self, _change: &mut Self::Change) -> bool {
        false
    }

    /// Applies a change. The change is read from disk, so this method must not panic if it does not match the value.
    fn apply(&mut self, change: Self::Change);

    /// Applies `change`, which turns this value into `now`. A type that is cheap to clone can clone `now` instead.
    fn follow(&mut self, now: &Self, change: Self::Change) {
        let _ = now;
        self.apply(change);
    }

    /// Returns the piece at the zero-based index `number`, or `None` past the last piece.
    fn piece(&self, number: usize) -> Option<impl Serialize> {
        let _ = number;
        None::<()>
    }

    /// Returns the value without its pieces.
    fn without_pieces(&self) -> Self {
        self.clone()
    }

    /// Adds the next piece. The piece is read from disk, so this method must not panic if it does not match the value.
    ///
    /// # Errors
    ///
    /// Returns an error if the piece cannot be deserialized.
    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        let _ = piece;
        Err(D::Error::custom("values of this type have no pieces"))
    }

    /// Returns `true` if `other` has the same pieces. Storage calls this on every save, so it should be fast when they
    /// are the same.
    fn has_pieces_of(&self, other: &Self) -> bool {
        let _ = other;
        true
    }

    /// Returns this value with its pieces replaced by those of an upcoming value, if they are already known. A value
    /// that [follows](Self::follow) this one must know them too.
    ///
    /// The changes that turn this value into the upcoming one must also turn the returned value into it.
    fn coming(&self) -> Option<Self> {
        None
    }
}

/// The difference between two maps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MapChange<K, V> {
    /// The entries that were inserted or updated.
    pub set: Vec<(K, V)>,
    /// The keys that were removed.
    pub removed: Vec<K>,
}

// Public because the mutants of `stack` are compiled outside this crate.
impl<K: Ord + Clone, V: PartialEq + Clone> MapChange<K, V> {
    #[doc(hidden)]
    pub fn between(before: &OrdMap<K, V>, now: &OrdMap<K, V>) -> Self {
        let mut change = MapChange { set: Vec::new(), removed: Vec::new() };
        for difference in before.diff(now) {
            match difference {
                DiffItem::Add(key, value) | DiffItem::Update { new: (key, value), .. } => {
                    change.set.push((key.clone(), value.clone()));
                }
                DiffItem::Remove(key, _) => change.removed.push(key.clone()),
            }
        }
        change
    }

    #[doc(hidden)]
    pub fn apply_to(self, map: &mut OrdMap<K, V>) {
        for key in &self.removed {
            map.remove(key);
        }
        map.extend(self.set);
    }
}

/// Compares all keys and values on every save, and writes only those that differ.
impl<K, V> Patch for BTreeMap<K, V>
where
    K: Ord + Clone + Serialize + DeserializeOwned,
    V: PartialEq + Clone + Serialize + DeserializeOwned,
{
    type Change = MapChange<K, V>;

    fn change_since(&self, before: &Self) -> Option<MapChange<K, V>> {
        let mut change = MapChange { set: Vec::new(), removed: Vec::new() };
        let mut old = before.iter().peekable();
        for (key, value) in self {
            change.removed.extend(keys_below(key, &mut old));
            let unchanged = old.next_if(|(other, _)| *other == key).is_some_and(|(_, before)| before == value);
            if !unchanged {
                change.set.push((key.clone(), value.clone()));
            }
        }
        change.removed.extend(old.map(|(key, _)| key.clone()));
        Some(change)
    }

    fn apply(&mut self, change: MapChange<K, V>) {
        for key in &change.removed {
            self.remove(key);
        }
        self.extend(change.set);
    }
}

/// The change to the storage of one layer of a stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PartChange<T, C> {
    /// The layer has saved nothing new.
    Same,
    /// The layer's storage has changed by this difference.
    Changed(C),
    /// The layer's storage is replaced by this value.
    Whole(Option<Arc<T>>),
}

/// The storage of one component of a [`Stack`](crate::stack::Stack) or of [`Both`](crate::stack::Both).
impl<T: Patch + Serialize + DeserializeOwned> Patch for Option<Arc<T>> {
    type Change = PartChange<T, T::Change>;

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        let change = self.as_ref().zip(before.as_ref()).and_then(|(now, before)| match Arc::ptr_eq(now, before) {
            true => Some(PartChange::Same),
            false => now.change_since(before).map(PartChange::Changed),
        });
        change.or_else(|| Some(PartChange::Whole(self.clone())))
    }

    fn apply(&mut self, change: Self::Change) {
        match (self, change) {
            (Some(saved), PartChange::Changed(change)) => Arc::make_mut(saved).apply(change),
            (saved, PartChange::Whole(whole)) => *saved = whole,
            _ => {}
        }
    }
}

impl<A: Patch, B: Patch> Patch for (A, B) {
    type Change = (A::Change, B::Change);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        self.0.change_since(&before.0).zip(self.1.change_since(&before.1))
    }

    fn apply(&mut self, (first, second): Self::Change) {
        self.0.apply(first);
        self.1.apply(second);
    }
}

/// Lets small values be written whole, as parts of a stack of which others are large.
#[doc(hidden)]
#[macro_export]
macro_rules! written_whole {
    ($($Small:ty),*) => {$(
        impl $crate::patch::Patch for $Small {
            type Change = ();

            fn change_since(&self, _before: &Self) -> Option<()> {
                None
            }

            fn apply(&mut self, (): ()) {}
        }
    )*};
}
#[doc(hidden)]
pub use written_whole;

written_whole!((), u64);

/// Takes the entries whose keys are less than `key` off the front, and returns the keys.
fn keys_below<'a, K: Ord + Clone, V>(
    key: &'a K,
    entries: &'a mut std::iter::Peekable<btree_map::Iter<'_, K, V>>,
) -> impl Iterator<Item = K> + 'a {
    std::iter::from_fn(move || entries.next_if(|(other, _)| *other < key).map(|(other, _)| other.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_map_patch_contains_only_the_changed_entries() {
        let before =
            BTreeMap::from([(1, "a"), (2, "b"), (3, "c"), (5, "e")].map(|(key, value)| (key, value.to_string())));
        let mut now = before.clone();
        now.remove(&1);
        now.remove(&5);
        now.insert(2, "B".to_string());
        now.insert(4, "d".to_string());
        let set = vec![(2, "B".to_string()), (4, "d".to_string())];
        assert_eq!(now.change_since(&before), Some(MapChange { set, removed: vec![1, 5] }));
    }

    proptest! {
        #[test]
        fn a_change_turns_one_map_into_the_other(
            before in proptest::collection::btree_map(0..20u8, 0..3u8, 0..20),
            now in proptest::collection::btree_map(0..20u8, 0..3u8, 0..20),
        ) {
            let mut map = before.clone();
            map.apply(now.change_since(&before).expect("a map can always say"));
            prop_assert_eq!(map, now);
        }
    }
}
