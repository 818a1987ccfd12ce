//! What a type has to offer so that it can be replicated.

use super::{Indication, Refusal};
use crate::broadcast::logged::{BATCH, BYTES};
use crate::event::Data;
use crate::patch::Patch;
use crate::size;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::hash::Hash;

/// The name of an edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Dot {
    /// The process that has made it.
    pub author: Id,
    /// Its number among those of the author, from 1 on. What the first value has is of number 0.
    pub number: u64,
}

impl Dot {
    /// Returns whether a copy of this version has had the edit.
    pub fn is_in(self, version: &VectorClock) -> bool {
        self.number <= version.get(self.author)
    }
}

/// A value whose updates travel. Those that the broadcast may deliver in either order have to commute.
pub trait Crdt: Data {
    /// What an application asks for.
    type Edit: Data;
    /// An edit in the form in which every copy can apply it.
    type Update: Data;
    /// What an application is told.
    type Change: Data;

    /// Returns the update of an edit, at its author.
    ///
    /// # Errors
    ///
    /// When the edit does not fit the value.
    fn prepare(&self, dot: Dot, edit: Self::Edit) -> Result<Self::Update, Refusal>;

    /// Applies an update that is delivered, also at its author.
    fn apply(&mut self, dot: Dot, update: Self::Update) -> Vec<Self::Change>;

    /// Shows an update to its author before it is delivered. Only a type whose broadcast lets the sender wait needs
    /// that.
    fn anticipate(&mut self, _update: &Self::Update) -> Option<Vec<Self::Change>> {
        None
    }
}

/// A value whose whole state can travel too.
pub trait Mergeable: Crdt {
    /// A part of the state, which fits into a message.
    type Part: Data;

    /// Turns a value of this version into the one that has had the other's updates too.
    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<Self::Change>;

    /// Returns the state, in parts.
    fn parts(&self) -> Vec<Self::Part>;

    /// Returns the value that has these parts.
    fn from_parts(parts: &[Self::Part]) -> Self;
}

/// Returns items in parts of up to [`BYTES`], as [`size::of`] estimates them. A larger item is a part of its own.
pub fn in_bounded_parts<T: Hash>(items: impl Iterator<Item = T>) -> Vec<Vec<T>> {
    let (mut parts, mut bytes) = (Vec::<Vec<T>>::new(), 0);
    for item in items {
        let size = size::of(&item);
        bytes += size;
        match parts.last_mut() {
            Some(part) if bytes <= BYTES as u64 && part.len() < PART_ITEMS => part.push(item),
            _ => {
                parts.push(vec![item]);
                bytes = size;
            }
        }
    }
    parts
}

/// The largest number of items in a part. The log spaces snapshots by their number of parts, so this bounds the
/// number of items that are copied for each update.
const PART_ITEMS: usize = 4_096;

/// Returns items in parts of [`BATCH`], whatever their size. Prefer [`in_bounded_parts`].
pub fn in_parts<T>(mut items: impl Iterator<Item = T>) -> Vec<Vec<T>> {
    let part = || Vec::from_iter(items.by_ref().take(BATCH as usize));
    std::iter::repeat_with(part).take_while(|part| !part.is_empty()).collect()
}

/// A copy, which can also be used without any actor.
///
/// ```
/// use synod::crdt::{Splice, Versioned, text::Text};
///
/// let [mut here, mut there] = ["BC"; 2].map(|first| Versioned::new(Text::from(first)));
/// here.edit(0.into(), Splice::insert(0, "A"))?;
/// there.edit(1.into(), Splice::insert(2, "D"))?;
/// assert_eq!(here.merge(&there), [Splice::insert(3, "D")]);
/// assert_eq!(here.value.to_string(), "ABCD");
/// # Ok::<(), synod::crdt::Refusal>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Versioned<T> {
    /// The number of edits of each process that the value has had.
    pub version: VectorClock,
    /// The value.
    pub value: T,
}

impl<T: Crdt> Versioned<T> {
    /// Creates a copy that has had no edit. All copies have to begin with the same value.
    pub fn new(value: T) -> Self {
        Versioned { version: VectorClock::default(), value }
    }

    /// Returns the name of the next edit of an author.
    pub fn next_of(&self, author: Id) -> Dot {
        Dot { author, number: self.version.get(author) + 1 }
    }

    /// Makes an edit. Returns its update for the other copies, and the changes of this one.
    ///
    /// # Errors
    ///
    /// When the edit does not fit the value.
    pub fn edit(&mut self, author: Id, edit: T::Edit) -> Result<(T::Update, Vec<T::Change>), Refusal> {
        let update = self.value.prepare(self.next_of(author), edit)?;
        Ok((update.clone(), self.apply(author, update)))
    }

    /// Applies the next update of an author. Each has to come once, and in the order that the type needs.
    pub fn apply(&mut self, author: Id, update: T::Update) -> Vec<T::Change> {
        let dot = self.next_of(author);
        self.version.tick(author);
        self.value.apply(dot, update)
    }

    /// Returns the indication of the changes that have led to this copy.
    pub fn changed(&self, changes: Vec<T::Change>) -> Indication<T, T::Change> {
        Indication::Changed { version: self.version.clone(), changes }
    }
}

impl<T: Mergeable> Versioned<T> {
    /// Adds the edits of another copy. That is commutative, associative and idempotent.
    pub fn merge(&mut self, other: &Self) -> Vec<T::Change> {
        let changes = self.value.merge(&self.version, other);
        self.version.merge(&other.version);
        changes
    }
}

/// A save writes the version, and the change of the value.
impl<T: Patch> Patch for Versioned<T> {
    type Change = (VectorClock, T::Change);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.version.clone(), self.value.change_since(&before.value)?))
    }

    fn apply(&mut self, (version, change): Self::Change) {
        self.version = version;
        self.value.apply(change);
    }

    fn follow(&mut self, now: &Self, (version, change): Self::Change) {
        self.version = version;
        self.value.follow(&now.value, change);
    }
}
