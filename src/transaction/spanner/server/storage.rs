//! The durable state of a server.

use crate::patch::Patch;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};

/// What a server saves: the number of its starts, and the storage `S` of its log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Storage<S> {
    pub(in super::super) incarnation: u64,
    pub(in super::super) log: Option<S>,
}

impl<S> Storage<S> {
    /// Creates the storage of a server that replaces another, whose incarnations must all be below `incarnation`.
    pub fn replacement(incarnation: u64, log: S) -> Self {
        Storage { incarnation, log: Some(log) }
    }

    /// Returns the storage of the log, if it has saved any.
    pub fn log(&self) -> Option<&S> {
        self.log.as_ref()
    }

    /// Returns the number of times that the server has started.
    pub fn incarnation(&self) -> u64 {
        self.incarnation
    }
}

impl<S: Patch> Patch for Storage<S> {
    type Change = (u64, S::Change);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.incarnation, self.log.as_ref()?.change_since(before.log.as_ref()?)?))
    }

    fn apply(&mut self, (incarnation, change): Self::Change) {
        self.incarnation = incarnation;
        if let Some(log) = &mut self.log {
            log.apply(change);
        }
    }

    fn follow(&mut self, now: &Self, (incarnation, change): Self::Change) {
        self.incarnation = incarnation;
        if let (Some(log), Some(now)) = (&mut self.log, &now.log) {
            log.follow(now, change);
        }
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        self.log.as_ref()?.piece(number)
    }

    fn without_pieces(&self) -> Self {
        Storage { log: self.log.as_ref().map(S::without_pieces), ..*self }
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        self.log.as_mut().ok_or_else(|| D::Error::custom("a server without a log has no pieces"))?.add_piece(piece)
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        match (&self.log, &other.log) {
            (Some(log), Some(other)) => log.has_pieces_of(other),
            _ => self.piece(0).is_none() && other.piece(0).is_none(),
        }
    }

    fn coming(&self) -> Option<Self> {
        Some(Storage { log: Some(self.log.as_ref()?.coming()?), ..*self })
    }
}
