//! The durable state of a node.

use crate::patch::Patch;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};

/// The durable state of a node. A log is saved [incrementally](Patch), and the storage of a single process whole.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Storage<A, L> {
    /// The storage of an unreplicated process.
    Actor(A),
    /// The storage of a replica.
    Log(L),
}

impl<A, L> Storage<A, L> {
    pub(super) fn log(&self) -> Option<&L> {
        match self {
            Storage::Actor(_) => None,
            Storage::Log(log) => Some(log),
        }
    }
}

impl<A: Clone, L: Patch> Patch for Storage<A, L> {
    type Change = L::Change;

    fn change_since(&self, before: &Self) -> Option<L::Change> {
        self.log()?.change_since(before.log()?)
    }

    fn apply(&mut self, change: L::Change) {
        if let Storage::Log(log) = self {
            log.apply(change);
        }
    }

    fn follow(&mut self, now: &Self, change: L::Change) {
        if let (Storage::Log(log), Storage::Log(now)) = (self, now) {
            log.follow(now, change);
        }
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        self.log()?.piece(number)
    }

    fn without_pieces(&self) -> Self {
        self.log().map_or_else(|| self.clone(), |log| Storage::Log(log.without_pieces()))
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        match self {
            Storage::Actor(_) => Err(D::Error::custom("the storage of an unreplicated process has no pieces")),
            Storage::Log(log) => log.add_piece(piece),
        }
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        match (self.log(), other.log()) {
            (Some(one), Some(other)) => one.has_pieces_of(other),
            (one, other) => one.is_none() && other.is_none(),
        }
    }

    fn coming(&self) -> Option<Self> {
        self.log()?.coming().map(Storage::Log)
    }
}
