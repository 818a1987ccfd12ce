//! Writing to the leader's disk in parallel: the messages that a leader may send before its own write is durable.
//!
//! A leader sends new entries while it writes them, so a command waits for the slower of two writes instead of both in
//! sequence. The leader counts itself only after its write completes, because it takes no further step until then. This
//! follows Ongaro's dissertation (2014), §10.2.1, except that a leader never commits an entry that it has not written.
//!
//! **Why no save is needed.** A leader that crashes between sending and saving an entry recovers without it. It never
//! leads that term again, so no other entry can appear with the same index and term. Followers may have the entry, and
//! the next leader replaces or commits it like any entry of a failed leader. This requires two conditions:
//!
//! - After the crash, the leader must know that the term is over or that it led the term. A server that needs only its
//!   own vote becomes leader in the step in which it enters the term.
//! - No commit may depend on the unsaved entry. A leader that is a quorum by itself commits an entry in the step that
//!   appends it.

use super::message::Body;
use super::{MessageOf, Raft};
use crate::consensus::replicated_log::{DurableOf, StateMachine};

impl<M: StateMachine> Raft<M> {
    /// Returns `true` if `message` may be sent before the current step's write is durable, given the previously
    /// `durable` state. Pass this [predicate](crate::step::MayPrecedeSave) to a
    /// [node](crate::runtime::node::Builder::sending_early) or a [`System`](crate::system::System::sending_early).
    pub fn may_precede_save(durable: Option<&DurableOf<M>>, message: &MessageOf<M>) -> bool {
        let (Some(durable), Body::AppendEntries { commit, .. }) = (durable, &message.body) else { return false };
        // Without the first condition: mutant `leads_before_own_vote_saved`; without the second: mutant
        // `commit_index_sent_before_save`.
        message.term == durable.ballot.term && *commit <= durable.log.last().index
    }
}
