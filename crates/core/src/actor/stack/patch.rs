//! Incremental saves of the storage of composed actors.

use super::{Either, Saved, Stored};
use crate::patch::{MapChange, PartChange, Patch};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::sync::Arc;

/// Compares only the data that the two values do not share, and writes the storage of each instance that has changed.
impl<K, S> Patch for Stored<K, S>
where
    K: Ord + Clone + Serialize + DeserializeOwned,
    S: PartialEq + Clone + Serialize + DeserializeOwned,
{
    /// The incarnation of the process, and the changes to the instances.
    type Change = (u64, MapChange<K, Arc<S>>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.incarnation, MapChange::between(&before.instances, &self.instances)))
    }

    fn apply(&mut self, (incarnation, change): Self::Change) {
        self.incarnation = incarnation;
        change.apply_to(&mut self.instances);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}

/// The storage of a [`Role`](super::Role).
impl<A: Patch, B: Patch> Patch for Either<A, B> {
    type Change = Either<A::Change, B::Change>;

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        match (self, before) {
            (Either::First(now), Either::First(before)) => now.change_since(before).map(Either::First),
            (Either::Second(now), Either::Second(before)) => now.change_since(before).map(Either::Second),
            _ => None,
        }
    }

    fn apply(&mut self, change: Self::Change) {
        match (self, change) {
            (Either::First(saved), Either::First(change)) => saved.apply(change),
            (Either::Second(saved), Either::Second(change)) => saved.apply(change),
            _ => {}
        }
    }
}

impl<L: Patch + Serialize + DeserializeOwned, B: Patch + Serialize + DeserializeOwned> Patch for Saved<L, B> {
    type Change = (PartChange<L, L::Change>, PartChange<B, B::Change>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        self.layer.change_since(&before.layer).zip(self.below.change_since(&before.below))
    }

    fn apply(&mut self, (layer, below): Self::Change) {
        self.layer.apply(layer);
        self.below.apply(below);
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    proptest! {
        #[test]
        fn a_patch_reproduces_the_storage_of_a_stack(
            maps in any::<[Option<BTreeMap<bool, u8>>; 2]>(),
            numbers in any::<[Option<u64>; 2]>(),
        ) {
            let same = Some(Arc::new(7_u64));
            let [mut saved, now] = [0, 1].map(|at| Saved {
                layer: maps[at].clone().map(crate::shared_map::SharedMap::from_iter).map(Arc::new),
                below: Some(Arc::new((numbers[at].map(Arc::new), same.clone()))),
            });
            saved.apply(now.change_since(&saved).expect("it can always say"));
            prop_assert_eq!(saved, now);
        }

        #[test]
        fn a_patch_reproduces_the_storage_of_instances(
            before in proptest::collection::btree_map(0..20u8, 0..3u8, 0..20),
            changes in proptest::collection::vec((0..20u8, proptest::option::of(0..3u8)), 0..20),
        ) {
            let shared = |(key, saved): (&u8, &u8)| (*key, Arc::new(*saved));
            let before = Stored { incarnation: 1, instances: before.iter().map(shared).collect() };
            let mut now = Stored { incarnation: 2, ..before.clone() };
            for (key, saved) in changes {
                match saved {
                    Some(saved) => _ = now.instances.insert(key, Arc::new(saved)),
                    None => _ = now.instances.remove(&key),
                }
            }
            let change = now.change_since(&before).expect("it can always say");
            let differ = |key: &u8| before.instances.get(key) != now.instances.get(key);
            prop_assert!(change.1.set.iter().all(|(key, _)| differ(key)));
            let mut follower = before.clone();
            follower.follow(&now, change.clone());
            prop_assert_eq!(&follower, &now);
            let mut stored = before;
            stored.apply(change);
            prop_assert_eq!(stored, now);
        }
    }
}
