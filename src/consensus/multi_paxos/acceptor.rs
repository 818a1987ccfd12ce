//! The durable state of a server: its promise, and its votes.

use super::votes::{Span, Votes};
use crate::consensus::replicated_log::{Change, Durable, Payload, Run};
use crate::patch::Patch;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};

/// The durable state of a server, for commands `C` and snapshot parts `P`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Acceptor<C, P> {
    /// The snapshot, and the value of each later slot. Its term is the promised ballot; the terms of its entries are
    /// unused.
    pub durable: Durable<C, P>,
    /// The ballots in which those values were accepted. A decision is saved only with the next vote, because it can be
    /// learned again.
    pub votes: Votes,
}

impl<C, P> Default for Acceptor<C, P> {
    fn default() -> Self {
        Durable::default().into()
    }
}

/// Creates an acceptor whose whole log is decided, as after a restore from a backup.
impl<C, P> From<Durable<C, P>> for Acceptor<C, P> {
    fn from(durable: Durable<C, P>) -> Self {
        Acceptor { votes: Votes::from((durable.log.last().index, Vec::new())), durable }
    }
}

impl<C: Clone, P> Acceptor<C, P> {
    /// Returns the promised ballot. With n servers, server i owns the ballots n+i, 2n+i and so on.
    pub fn promised(&self) -> u64 {
        self.durable.ballot.term
    }

    /// Returns the last slot up to which every slot is decided or has a vote in the promised ballot.
    pub fn reached(&self) -> u64 {
        self.votes.reached(self.promised())
    }

    /// Accepts `entries` for the next slots, in the promised ballot.
    pub(super) fn vote(&mut self, entries: Run<Payload<C>>) {
        let reached = self.reached();
        let (last, log) = (reached + entries.len() as u64, &mut self.durable.log);
        // Unlike Raft, keep later slots: each is a separate Paxos instance, which its vote may have decided.
        let later = (last < log.last().index).then(|| log.run(last + 1, log.last().index));
        log.truncate(reached);
        log.append(entries);
        later.into_iter().for_each(|later| log.append(later));
        self.votes.vote(Span { ballot: self.promised(), last });
    }
}

/// A save has the same cost as in Raft.
impl<C, P> Patch for Acceptor<C, P>
where
    C: Clone + PartialEq + Serialize + DeserializeOwned,
    P: Clone + PartialEq + Serialize + DeserializeOwned,
{
    type Change = (Change<C, P>, Votes);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.durable.change_since(&before.durable)?, self.votes.clone()))
    }

    fn apply(&mut self, (change, votes): Self::Change) {
        self.durable.apply(change);
        self.votes = votes;
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        self.durable.piece(number)
    }

    fn without_pieces(&self) -> Self {
        Acceptor { durable: self.durable.without_pieces(), votes: self.votes.clone() }
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        self.durable.add_piece(piece)
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        self.durable.has_pieces_of(&other.durable)
    }

    fn coming(&self) -> Option<Self> {
        Some(Acceptor { durable: self.durable.coming()?, votes: self.votes.clone() })
    }
}
