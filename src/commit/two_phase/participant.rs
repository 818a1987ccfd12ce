//! A participant of a transaction.

use super::{Joined, Message, State, Timer, TwoPhase, exactly};
use crate::commit::{Decision, Indication, Transaction, Vote};
use crate::event::Emit;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Id, Out};

/// The reason why a participant has not voted on a transaction that it knows of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Unvoted {
    /// The participant's application is ready to commit, but the coordinator has not asked.
    Ready,
    /// The participant's application was asked for a vote, and has not answered.
    Asked,
}

impl TwoPhase {
    /// Handles the coordinator's prepare request.
    pub(super) fn prepare(&self, id: Id, state: &mut State, transaction: Transaction, out: &mut Out<Self>) {
        // Without this: mutant late_prepare_reopens_transaction.
        if state.log.is_over(transaction) {
            return;
        }
        match (state.log.joined.get(&transaction), state.unvoted.get(&transaction)) {
            (Some(Joined::Decided(Decision::Abort)), _) => self.answer_no(transaction, out),
            (None, Some(Unvoted::Ready)) => self.promise(state, transaction, out),
            (None, None) => {
                self.wait_to_vote(state, transaction, Unvoted::Asked, out);
                out.indicate(id, Indication::Prepare { transaction });
            }
            _ => {}
        }
    }

    /// Handles the application's vote, which may precede the prepare request. If this process is the coordinator, such
    /// an early vote is ignored.
    pub(super) fn vote(&self, id: Id, state: &mut State, transaction: Transaction, vote: Vote, out: &mut Out<Self>) {
        let asked = state.unvoted.get(&transaction) == Some(&Unvoted::Asked);
        // Without this: mutants retracts_yes_vote, votes_after_aborting.
        let voted = state.log.joined.contains_key(&transaction) || state.log.is_over(transaction);
        // Without this: mutant accepts_unrequested_local_vote.
        if voted || (transaction.coordinator == id && !asked) {
            return;
        }
        match vote {
            Vote::No => self.refuse(id, state, transaction, out),
            // Without this: mutant votes_yes_before_prepare.
            Vote::Yes if asked => self.promise(state, transaction, out),
            Vote::Yes => self.wait_to_vote(state, transaction, Unvoted::Ready, out),
        }
    }

    fn wait_to_vote(&self, state: &mut State, transaction: Transaction, unvoted: Unvoted, out: &mut Out<Self>) {
        state.unvoted.insert(transaction, unvoted);
        out.set_timer(Timer::Unvoted(transaction), exactly(self.timeout));
    }

    /// Saves and sends a yes vote. From then on the process is in doubt.
    fn promise(&self, state: &mut State, transaction: Transaction, out: &mut Out<Self>) {
        state.unvoted.remove(&transaction);
        state.log.joined.insert(transaction, Joined::InDoubt);
        out.save(state.log.clone());
        out.cancel_timer(Timer::Unvoted(transaction));
        out.wire(transaction.coordinator, Message::Vote { transaction, vote: Vote::Yes });
        out.set_timer(Timer::Doubt(transaction), exactly(self.interval));
    }

    /// Votes no, which decides the transaction at this process.
    pub(super) fn refuse(&self, id: Id, state: &mut State, transaction: Transaction, out: &mut Out<Self>) {
        self.decide(id, state, transaction, Decision::Abort, out);
        self.answer_no(transaction, out);
    }

    fn answer_no(&self, transaction: Transaction, out: &mut Out<Self>) {
        out.wire(transaction.coordinator, Message::Vote { transaction, vote: Vote::No });
    }

    /// Asks the coordinator for the decision while in doubt, and sets the retry timer.
    pub(super) fn ask(&self, transaction: Transaction, out: &mut Out<Self>) {
        out.wire(transaction.coordinator, Message::Ask { transaction });
        out.set_timer(Timer::Doubt(transaction), exactly(self.interval));
    }

    /// Handles the coordinator's decision, which may be a duplicate. A process that has not voted also records the
    /// decision, and will never vote.
    pub(super) fn learn(
        &self,
        id: Id,
        state: &mut State,
        transaction: Transaction,
        decision: Decision,
        oldest: u64,
        out: &mut Out<Self>,
    ) {
        let decided = matches!(state.log.joined.get(&transaction), Some(Joined::Decided(_)));
        if !decided && !state.log.is_over(transaction) {
            state.log.over.entry(transaction.coordinator).or_default().insert_below(oldest);
            self.decide(id, state, transaction, decision, out);
        }
        out.wire(transaction.coordinator, Message::Acknowledge { transaction });
    }

    /// Saves the decision, and reports it to the application.
    fn decide(&self, id: Id, state: &mut State, transaction: Transaction, decision: Decision, out: &mut Out<Self>) {
        state.unvoted.remove(&transaction);
        state.log.joined.insert(transaction, Joined::Decided(decision));
        out.save(state.log.clone());
        out.cancel_timer(Timer::Unvoted(transaction));
        out.cancel_timer(Timer::Doubt(transaction));
        out.indicate(id, Indication::Decided { transaction, decision });
    }

    /// Garbage-collects a transaction whose decision the application has applied.
    pub(super) fn forget(&self, state: &mut State, transaction: Transaction, out: &mut Out<Self>) {
        // Without this: mutant forgets_in_doubt_transaction.
        if let Some(Joined::Decided(_)) = state.log.joined.get(&transaction) {
            state.log.joined.remove(&transaction);
            state.log.over.entry(transaction.coordinator).or_default().insert(transaction.number);
            out.save(state.log.clone());
        }
    }

    /// Recovers after a crash: asks for the decisions of in-doubt transactions, and reports unapplied decisions to the
    /// application again.
    pub(super) fn resume_as_participant(&self, id: Id, state: &State, out: &mut Out<Self>) {
        for (transaction, joined) in &state.log.joined {
            match *joined {
                Joined::InDoubt => self.ask(*transaction, out),
                Joined::Decided(decision) => {
                    out.indicate(id, Indication::Decided { transaction: *transaction, decision });
                }
            }
        }
    }
}
