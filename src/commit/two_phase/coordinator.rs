//! The coordinator of a transaction.

use super::{Begun, Message, State, Timer, TwoPhase, exactly};
use crate::commit::{Decision, Indication, Transaction, Vote};
use crate::event::Emit;
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Id, Out};
use std::collections::BTreeMap;

/// The phase that a transaction has reached, as its coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Round {
    /// Phase 1: votes are collected.
    Voting {
        /// The vote of each participant, or `None` until it arrives.
        votes: BTreeMap<Id, Option<Vote>>,
    },
    /// Phase 2: the decision is sent to the participants.
    Telling {
        /// The processes that have not acknowledged the decision.
        waiting: ProcessSet,
    },
}

impl Round {
    /// Returns the processes that have yet to acknowledge the decision of the transaction.
    pub(super) fn awaited(&self, transaction: Transaction) -> ProcessSet {
        match self {
            Round::Voting { votes } => votes.keys().copied().chain([transaction.coordinator]).collect(),
            Round::Telling { waiting } => *waiting,
        }
    }
}

/// Returns the decision that follows from the participants' votes: abort if any is no, commit if all are yes, and
/// `None` otherwise. It makes one pass over `votes`.
pub fn outcome(votes: impl IntoIterator<Item = Option<Vote>>) -> Option<Decision> {
    let mut missing = false;
    for vote in votes {
        match vote {
            Some(Vote::No) => return Some(Decision::Abort),
            Some(Vote::Yes) => {}
            // Without this: mutant missing_vote_counts_as_yes.
            None => missing = true,
        }
    }
    if missing { None } else { Some(Decision::Commit) }
}

impl TwoPhase {
    /// Begins phase 1: saves that the transaction has begun, then asks the participants for their votes.
    pub(super) fn begin(
        &self,
        id: Id,
        state: &mut State,
        transaction: Transaction,
        participants: ProcessSet,
        out: &mut Out<Self>,
    ) {
        // Without this: mutant repeated_request_begins_again.
        if let Some(last) = state.log.last.filter(|last| transaction <= *last) {
            return out.indicate(id, Indication::Refused { number: transaction.number, last: last.number });
        }
        state.log.last = Some(transaction);
        state.log.begun.insert(transaction, Begun { participants, decision: None });
        out.save(state.log.clone());
        let votes = participants.iter().map(|participant| (participant, None)).collect();
        state.rounds.insert(transaction, Round::Voting { votes });
        out.set_timer(Timer::Votes(transaction), exactly(self.timeout));
        out.wire_all(participants.iter(), &Message::Prepare { transaction });
        if participants.is_empty() {
            self.conclude(id, state, transaction, Decision::Commit, out);
        }
    }

    /// Counts a vote. Phase 1 ends with the last yes, or with the first no.
    pub(super) fn count(
        &self,
        id: Id,
        state: &mut State,
        from: Id,
        transaction: Transaction,
        vote: Vote,
        out: &mut Out<Self>,
    ) {
        // Without this: mutant vote_counted_for_wrong_transaction.
        let Some(Round::Voting { votes }) = state.rounds.get_mut(&transaction) else {
            return;
        };
        votes.insert(from, Some(vote));
        if let Some(decision) = outcome(votes.values().copied()) {
            self.conclude(id, state, transaction, decision, out);
        }
    }

    /// Begins phase 2: saves the decision, then sends it to the participants and the coordinator's own application.
    pub(super) fn conclude(
        &self,
        id: Id,
        state: &mut State,
        transaction: Transaction,
        decision: Decision,
        out: &mut Out<Self>,
    ) {
        let begun = state.log.begun.get_mut(&transaction).expect("a transaction is logged before its decision");
        begun.decision = Some(decision);
        out.save(state.log.clone());
        out.cancel_timer(Timer::Votes(transaction));
        self.announce(id, state, transaction, out);
    }

    /// Broadcasts a saved decision, and waits for the acknowledgements.
    fn announce(&self, id: Id, state: &mut State, transaction: Transaction, out: &mut Out<Self>) {
        let mut waiting = state.log.begun[&transaction].participants;
        waiting.insert(id);
        state.rounds.insert(transaction, Round::Telling { waiting });
        self.tell(state, transaction, out);
    }

    /// Sends the decision to the processes that have not acknowledged it, and sets the retransmission timer.
    pub(super) fn tell(&self, state: &State, transaction: Transaction, out: &mut Out<Self>) {
        if let Some(Round::Telling { waiting }) = state.rounds.get(&transaction) {
            for participant in waiting.iter() {
                self.answer(state, participant, transaction, out);
            }
            out.set_timer(Timer::Acknowledgements(transaction), exactly(self.interval));
        }
    }

    /// Sends the decision to one participant, if the transaction is decided.
    pub(super) fn answer(&self, state: &State, participant: Id, transaction: Transaction, out: &mut Out<Self>) {
        // Without this: mutant answers_abort_while_undecided.
        if let Some(Begun { decision: Some(decision), .. }) = state.log.begun.get(&transaction) {
            let mut earlier = state.rounds.range(..transaction);
            let unacknowledged = earlier.find(|(_, round)| round.awaited(transaction).contains(participant));
            let oldest = unacknowledged.map_or(transaction.number, |(oldest, _)| oldest.number);
            out.wire(participant, Message::Decision { transaction, decision: *decision, oldest });
        }
    }

    /// Records an acknowledgement. Phase 2 ends with the last one, since no participant can still be in doubt.
    pub(super) fn acknowledged(&self, state: &mut State, from: Id, transaction: Transaction, out: &mut Out<Self>) {
        let Some(Round::Telling { waiting }) = state.rounds.get_mut(&transaction) else {
            return;
        };
        waiting.remove(from);
        // Without this: mutant forgets_decision_after_one_ack.
        if waiting.is_empty() {
            state.rounds.remove(&transaction);
            state.log.begun.remove(&transaction);
            out.save(state.log.clone());
            out.cancel_timer(Timer::Acknowledgements(transaction));
        }
    }

    /// Recovers after a crash: resends saved decisions, and aborts undecided transactions.
    pub(super) fn resume_as_coordinator(&self, id: Id, state: &mut State, out: &mut Out<Self>) {
        for begun in state.log.begun.values_mut() {
            begun.decision = Some(begun.decision.unwrap_or(Decision::Abort));
        }
        if !state.log.begun.is_empty() {
            out.save(state.log.clone());
        }
        for transaction in Vec::from_iter(state.log.begun.keys().copied()) {
            self.announce(id, state, transaction, out);
        }
    }
}
