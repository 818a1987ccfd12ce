//! The value from which the caller of an edit has computed it.

use crate::crdt::{Crdt, Dot, Rebase, Refusal};
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};

type PrepareFrom<T> = fn(&T, &T, Dot, <T as Crdt>::Edit) -> Result<<T as Crdt>::Update, Refusal>;

/// A value that was read. It carries the type's way to edit from it, because the node also runs types that have none.
#[derive(Clone, Debug)]
pub(super) struct Basis<T: Crdt> {
    read: T,
    prepare_from: PrepareFrom<T>,
}

impl<T: Crdt> Basis<T> {
    pub fn new(read: T) -> Self
    where
        T: Rebase,
    {
        Basis { read, prepare_from: T::prepare_from }
    }

    /// Turns the edit into an update of `current`.
    pub fn prepare(&self, current: &T, dot: Dot, edit: T::Edit) -> Result<T::Update, Refusal> {
        (self.prepare_from)(current, &self.read, dot, edit)
    }
}

/// A node measures a request by what it hashes. The value is neither sent nor saved, so it must not count.
impl<T: Crdt> Hash for Basis<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T: Crdt> PartialEq for Basis<T> {
    fn eq(&self, other: &Self) -> bool {
        self.read == other.read
    }
}

impl<T: Crdt> Eq for Basis<T> {}

impl<T: Crdt> PartialOrd for Basis<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T: Crdt> Ord for Basis<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.read.cmp(&other.read)
    }
}
