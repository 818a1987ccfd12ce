//! The messages that a leader may send before what they tell is durable at itself.
//!
//! A leader sends new entries while its own disk writes them: then a command waits for the slower of two writes, and not for one
//! after the other. The leader counts itself only when its write is done, since it takes no further step before that. This is
//! "Writing to the leader's disk in parallel" in Ongaro's dissertation (2014), §10.2.1, without what is said last there: that a
//! leader may commit an entry that it has not written itself.
//!
//! **Why no save is needed.** A leader that crashes after it has sent an entry, and before it has saved it, recovers without it.
//! It will not lead that term again, so nobody ever hears of another entry at the same index of the same term. Others may have the
//! entry, and whoever leads next replaces or commits it, as it does with entries of any leader that is gone. That takes two things:
//!
//! - The leader must know after the crash that the term is over, or was led by itself. Where it needs no votes but its own, it
//!   begins to lead in the step in which it enters the term.
//! - Nothing may be called committed that rests on the entry. Where the leader alone is a quorum, it commits what it appends in the
//!   same step.

use super::message::Body;
use super::{MessageOf, Raft};
use crate::consensus::replicated_log::{DurableOf, StateMachine};

impl<M: StateMachine> Raft<M> {
    /// Returns whether a message may leave a server before what its step saves is durable, given what was durable before: the
    /// [declaration](crate::step::MayPrecedeSave) for a [node](crate::runtime::node::Builder::sending_early) and for a
    /// [`System`](crate::system::System::sending_early).
    pub fn may_precede_save(durable: Option<&DurableOf<M>>, message: &MessageOf<M>) -> bool {
        let (Some(durable), Body::AppendEntries { commit, .. }) = (durable, &message.body) else { return false };
        // Without the first condition: mutant `leads_before_its_vote`; without the second: mutant `commits_before_it_saves`.
        message.term == durable.ballot.term && *commit <= durable.log.last().index
    }
}
