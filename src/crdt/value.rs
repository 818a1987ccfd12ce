//! The traits that a replicated data type implements.

use super::{Indication, Refusal};
use crate::broadcast::durable_causal::{BATCH, BYTES};
use crate::event::Data;
use crate::patch::Patch;
use crate::size;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::hash::Hash;

/// The unique ID of an edit: its author and a sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Dot {
    /// The process that made the edit.
    pub author: Id,
    /// The author's sequence number for the edit, starting at 1. The content of the initial value has number 0.
    pub number: u64,
}

impl Dot {
    /// Returns `true` if `version` includes this edit.
    pub fn is_in(self, version: &VectorClock) -> bool {
        self.number <= version.get(self.author)
    }
}

/// An operation-based CRDT. Updates that the broadcast may deliver in either order must commute.
pub trait Crdt: Data {
    /// An operation that the application requests.
    type Edit: Data;
    /// An edit in a form that every replica can apply.
    type Update: Data;
    /// A change of the value, as reported to the application.
    type Change: Data;

    /// Turns an edit into an update. Runs only at the edit's author.
    ///
    /// # Errors
    ///
    /// Returns an error if the edit is invalid for the current value.
    fn prepare(&self, dot: Dot, edit: Self::Edit) -> Result<Self::Update, Refusal>;

    /// Applies a delivered update and returns the changes. Runs at every replica, including the author's.
    fn apply(&mut self, dot: Dot, update: Self::Update) -> Vec<Self::Change>;

    /// Applies an update at its author before it is delivered, and returns the changes. The default returns `None`,
    /// which leaves the update until delivery. Only a type whose broadcast delays delivery to the sender needs this.
    fn anticipate(&mut self, _update: &Self::Update) -> Option<Vec<Self::Change>> {
        None
    }

    /// Returns the edit from which an update was prepared, if the update shows it. The default returns `None`.
    ///
    /// If an update changes when it is encoded and decoded, as a key with a rounded time does, a node prepares this
    /// edit in its place. Implement it if `prepare` looks up a part of the edit in the value.
    fn edit_of(_update: &Self::Update) -> Option<Self::Edit> {
        None
    }

    /// Turns a value that edits have built into an initial value with the same content. A type that stores [`Dot`]s
    /// must give them the number 0, because new edits reuse the others. The default returns the value unchanged.
    fn into_initial(self) -> Self {
        self
    }
}

/// A CRDT whose edits mean the same whatever their author has read, such as the increments of a counter.
///
/// A type whose edits replace or delete what their author has seen must implement [`Rebase`] instead.
#[diagnostic::on_unimplemented(
    message = "an edit of `{Self}` must name the value that its caller has read",
    label = "call `edit_from(&read, edit)`, with a value that `read()` has returned",
    note = "for your own CRDT, implement `crdt::Rebase`, or `crdt::BlindEdits` if its edits depend on no read"
)]
pub trait BlindEdits: Crdt {}

/// A CRDT whose edits replace or delete what their author has seen. A replica may have changed since the author read
/// it, so such an edit names the value that was read.
#[diagnostic::on_unimplemented(
    message = "an edit of `{Self}` does not depend on a read",
    label = "call `edit(edit)`",
    note = "for your own CRDT whose edits replace or delete what was read, implement `crdt::Rebase`"
)]
pub trait Rebase: Crdt {
    /// Turns an edit that was computed from `read` into an update of this value, as [`Crdt::prepare`] does for an edit
    /// of this value itself.
    ///
    /// The update must replace or delete only content that both values have. `read` may be older than this value, or
    /// come from a replica that is ahead of it.
    ///
    /// # Errors
    ///
    /// Returns an error if the edit is invalid for `read`, or cannot spare what `read` lacks.
    fn prepare_from(&self, read: &Self, dot: Dot, edit: Self::Edit) -> Result<Self::Update, Refusal>;
}

/// A CRDT that also supports state-based replication: whole states can be sent and merged.
pub trait Mergeable: Crdt {
    /// A part of the state that fits into one message.
    type Part: Data;

    /// Merges `other` into this value, whose version is `version`, and returns the changes. The result must include the
    /// updates of both.
    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<Self::Change>;

    /// Splits the state into parts.
    fn parts(&self) -> Vec<Self::Part>;

    /// Rebuilds a value from its parts.
    fn from_parts(parts: &[Self::Part]) -> Self;

    /// Splits the state into parts in a smaller form, which [`from_parts`](Self::from_parts) also reads, but earlier
    /// releases of Synod may not. The default returns the ordinary [`parts`](Self::parts).
    fn compact_parts(&self) -> Vec<Self::Part> {
        self.parts()
    }
}

/// Groups items into parts of up to [`BYTES`] bytes, as estimated by [`size::of`]. A larger item gets its own part.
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

/// Groups items into parts of up to [`BATCH`] items, regardless of their size. Prefer [`in_bounded_parts`].
pub fn in_parts<T>(mut items: impl Iterator<Item = T>) -> Vec<Vec<T>> {
    let part = || Vec::from_iter(items.by_ref().take(BATCH as usize));
    std::iter::repeat_with(part).take_while(|part| !part.is_empty()).collect()
}

/// A replica: a value with its version vector. It can also be used without an actor.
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
    /// The version vector: the number of edits that the value includes from each process.
    pub version: VectorClock,
    /// The value.
    pub value: T,
}

impl<T: Crdt> Versioned<T> {
    /// Creates a replica with no edits. All replicas must start from the same value, which may have content.
    pub fn new(value: T) -> Self {
        Versioned { version: VectorClock::default(), value: value.into_initial() }
    }

    /// Returns the ID of the next edit by `author`.
    pub fn next_of(&self, author: Id) -> Dot {
        Dot { author, number: self.version.get(author) + 1 }
    }

    /// Applies a local edit. Returns the update for the other replicas, and the changes to this one.
    ///
    /// # Errors
    ///
    /// Returns an error if the edit is invalid for the current value.
    pub fn edit(&mut self, author: Id, edit: T::Edit) -> Result<(T::Update, Vec<T::Change>), Refusal> {
        let update = self.value.prepare(self.next_of(author), edit)?;
        Ok((update.clone(), self.apply(author, update)))
    }

    /// Applies the next update by `author` and returns the changes. Each update must be applied exactly once, in the
    /// order that the type requires.
    pub fn apply(&mut self, author: Id, update: T::Update) -> Vec<T::Change> {
        let dot = self.next_of(author);
        self.version.tick(author);
        self.value.apply(dot, update)
    }

    /// Returns the indication that reports `changes` with the current version.
    pub fn changed(&self, changes: Vec<T::Change>) -> Indication<T, T::Change> {
        Indication::Changed { version: self.version.clone(), changes }
    }
}

impl<T: Mergeable> Versioned<T> {
    /// Merges another replica into this one and returns the changes. Merging is commutative, associative and
    /// idempotent.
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
