//! Observed-remove set (OR-Set, add-wins set): a removal cancels only the additions that its author has seen.
//!
//! Use it for a set that replicas edit without coordination, such as a shopping cart.
//!
//! ```
//! use synod::crdt::Versioned;
//! use synod::crdt::or_set::{Edit, OrSet};
//!
//! let mut here = Versioned::new(OrSet::default());
//! here.edit(0.into(), Edit::Add("milk"))?;
//! let mut there = here.clone();
//! here.edit(0.into(), Edit::Remove("milk"))?;
//! there.edit(1.into(), Edit::Add("milk"))?;
//! assert_eq!(here.merge(&there), [("milk", true)]);
//! # Ok::<(), synod::crdt::Refusal>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `the value reflects exactly the edits that it has seen`: an element is present exactly if the replica has seen an
//!   addition that no removal it has seen had observed. So removed values stay removed, and no added element is lost.
//! - `replicas converge`: replicas that have seen the same edits have the same value.
//!
//! An addition wins over a concurrent removal, and a removed element can be added again.
//!
//! **Model**: a broadcast in causal order, or [whole states](super::state_based).
//!
//! **Faults**: crash, restart; others as the module below, except Byzantine.
//!
//! **Source**: the set is a [multi-value map](super::multi_value) without values, after Kleppmann, *Distributed
//! Systems* (Cambridge 2021/22), slide 95.
//!
//! **Cost**: a present element carries at most one ID per process. A removed element leaves nothing.
//!
//! **Checked by** systems of two and three processes, with losses and restarts; conformance of its steps to
//! `tla/crdt/OrSet.tla`; the harness `proofs/crdt.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::or_set) show what it does not guarantee.

#![doc(alias("OR-Set", "add-wins set", "AWSet", "ORSWOT"))]

use crate::crdt::multi_value::{MultiValue, Siblings};
use crate::crdt::{Crdt, Dot, Mergeable, MergeableMap, Put, Rebase, Refusal, Versioned};
use crate::event::Data;
use crate::patch::Patch;
use crate::shared_map::SharedMap;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// An observed-remove set of elements `T`. Cloning takes constant time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct OrSet<T: Ord + Clone>(MultiValue<T, ()>);

/// An edit of a set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Edit<T> {
    /// Adds an element. Even if it is present, this protects it from concurrent removals.
    Add(T),
    /// Removes an element, if it is present.
    Remove(T),
}

impl<T> Edit<T> {
    /// A `Put` cannot serve as the update, because JSON does not distinguish `Some(())` from `None`.
    fn into_put(self) -> Put<T, ()> {
        match self {
            Edit::Add(key) => Put { key, value: Some(()) },
            Edit::Remove(key) => Put { key, value: None },
        }
    }
}

impl<T: Data> Default for OrSet<T> {
    fn default() -> Self {
        OrSet(MultiValue::default())
    }
}

impl<T: Data> OrSet<T> {
    /// Returns `true` if the set contains `element`.
    pub fn contains(&self, element: &T) -> bool {
        self.entries().contains_key(element)
    }

    /// Returns the elements, in order.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.keys()
    }

    /// Returns the number of elements.
    pub fn len(&self) -> usize {
        self.entries().len()
    }

    /// Returns `true` if the set has no elements.
    pub fn is_empty(&self) -> bool {
        self.entries().is_empty()
    }
}

/// Keeps the changes of the map that add or remove a key.
fn membership_changes<T>(changes: Vec<(T, Vec<()>)>, was_present: &dyn Fn(&T) -> bool) -> Vec<(T, bool)> {
    let changes = changes.into_iter().map(|(element, additions)| (element, !additions.is_empty()));
    changes.filter(|(element, is_present)| *is_present != was_present(element)).collect()
}

impl<T: Data> Crdt for OrSet<T> {
    type Edit = Edit<T>;
    /// The edit, and the additions that it has observed.
    type Update = (Edit<T>, Vec<Dot>);
    /// An element that has entered (`true`) or left the set.
    type Change = (T, bool);

    fn prepare(&self, dot: Dot, edit: Edit<T>) -> Result<Self::Update, Refusal> {
        let (_, observed) = self.0.prepare(dot, edit.clone().into_put())?;
        Ok((edit, observed))
    }

    fn apply(&mut self, dot: Dot, (edit, observed): Self::Update) -> Vec<(T, bool)> {
        let put = edit.into_put();
        let was_present = self.contains(&put.key);
        membership_changes(Crdt::apply(&mut self.0, dot, (put, observed)), &|_| was_present)
    }

    fn edit_of((edit, _): &Self::Update) -> Option<Edit<T>> {
        Some(edit.clone())
    }

    fn into_initial(self) -> Self {
        OrSet(self.0.into_initial())
    }
}

impl<T: Data> Rebase for OrSet<T> {
    /// A removal cancels only the additions that `read` has.
    fn prepare_from(&self, read: &Self, dot: Dot, edit: Edit<T>) -> Result<Self::Update, Refusal> {
        // An addition keeps the element, so it may stand in for all earlier ones. That bounds their IDs.
        if matches!(edit, Edit::Add(_)) {
            return self.prepare(dot, edit);
        }
        let (_, observed) = self.0.prepare_from(&read.0, dot, edit.clone().into_put())?;
        Ok((edit, observed))
    }
}

/// Creates an initial value, which must be the same at all replicas.
impl<T: Data> FromIterator<T> for OrSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(elements: I) -> Self {
        OrSet(elements.into_iter().map(|element| (element, ())).collect())
    }
}

impl<T: Data> Mergeable for OrSet<T> {
    type Part = Vec<(T, Siblings<()>)>;

    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<(T, bool)> {
        let before = self.clone();
        let other = Versioned { version: other.version.clone(), value: other.value.0.clone() };
        membership_changes(self.0.merge(version, &other), &|element| before.contains(element))
    }

    fn parts(&self) -> Vec<Self::Part> {
        self.0.parts()
    }

    fn from_parts(parts: &[Self::Part]) -> Self {
        OrSet(MultiValue::from_parts(parts))
    }
}

impl<T: Data> MergeableMap for OrSet<T> {
    type Key = T;
    type Entry = Siblings<()>;

    fn entries(&self) -> &SharedMap<T, Siblings<()>> {
        self.0.entries()
    }

    fn from_entries(entries: SharedMap<T, Siblings<()>>) -> Self {
        OrSet(MultiValue::from_entries(entries))
    }
}

/// A save writes the elements that have changed.
impl<T: Data + Serialize + DeserializeOwned> Patch for OrSet<T> {
    type Change = <MultiValue<T, ()> as Patch>::Change;

    fn change_since(&self, before: &Self) -> Option<<Self as Patch>::Change> {
        self.0.change_since(&before.0)
    }

    fn apply(&mut self, change: <Self as Patch>::Change) {
        Patch::apply(&mut self.0, change);
    }

    fn follow(&mut self, now: &Self, _: <Self as Patch>::Change) {
        *self = now.clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::size;

    #[test]
    fn removed_elements_leave_no_metadata() {
        let [mut here, mut there] = [(); 2].map(|()| Versioned::new(OrSet::default()));
        let mut sizes = (0..1_000).map(|element| {
            here.edit(0.into(), Edit::Add(element)).unwrap();
            there.merge(&here);
            assert_eq!((there.value.len(), there.value.is_empty()), (1, false));
            there.edit(1.into(), Edit::Remove(element)).unwrap();
            here.merge(&there);
            assert!(here.value.is_empty());
            size::of(&here)
        });
        let first = sizes.next().unwrap();
        assert!(sizes.all(|size| size == first));
    }

    #[test]
    fn additions_from_one_read_keep_one_id() {
        let mut copy = Versioned::new(OrSet::default());
        for _ in 0..3 {
            let update = copy.value.prepare_from(&OrSet::default(), copy.next_of(0.into()), Edit::Add('x')).unwrap();
            copy.apply(0.into(), update);
        }
        assert_eq!(copy.value.entries()[&'x'].len(), 1);
    }

    #[test]
    fn the_removal_of_an_initial_element_survives_a_merge() {
        let mut built = Versioned::new(OrSet::from_iter([1]));
        built.edit(0.into(), Edit::Add(2)).unwrap();
        let [mut here, mut there] = [(); 2].map(|()| Versioned::new(built.value.clone()));
        there.edit(1.into(), Edit::Remove(2)).unwrap();
        assert_eq!((here.merge(&there), Vec::from_iter(here.value.iter())), (vec![(2, false)], vec![&1]));
    }
}
