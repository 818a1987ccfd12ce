//! Atomic commit by total order broadcast, as a layer on a failure detector and a broadcast. All votes are broadcast,
//! as is a no on behalf of each suspected participant. Only the first delivered vote of a participant counts.
//!
//! Use it for non-blocking commit in a system that already has total order broadcast.
//!
//! ```
//! use std::time::Duration;
//! use synod::commit::{Decision, Indication, Request, Transaction, Vote, first_vote::FirstVote};
//! use synod::stack::{Both, Stack};
//! use synod::{broadcast::sequencer::Sequencer, by_hand::Cluster, detector::ping::Ping, quorum::ProcessSet};
//!
//! let below = Both::new(Ping::new(3, Duration::from_millis(10)), Sequencer::new(3));
//! let mut cluster = Cluster::new(vec![Stack::new(FirstVote, below); 3]);
//! let transaction = Transaction { coordinator: 0.into(), number: 1 };
//! cluster.request(0, Request::Commit { number: 1, participants: ProcessSet::all(3) });
//! cluster.settle();
//! (0..2).for_each(|id| cluster.request(id, Request::Vote { transaction, vote: Vote::Yes }));
//! cluster.crash(2); // It has not voted, so the others vote no on its behalf.
//! cluster.run_for(Duration::from_secs(1));
//! assert!(cluster.indications(1).contains(&Indication::Decided { transaction, decision: Decision::Abort }));
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: no two processes decide differently, even if one of them crashes.
//! - `validity`: commit is decided only if every participant has voted yes.
//! - `stability`: a process never changes its decision.
//! - `termination`: as long as the broadcast delivers, every live process decides, whichever processes crash.
//!
//! Atomicity, validity and stability hold regardless of the detector's accuracy, but a false suspicion may abort a
//! transaction.
//!
//! **Model**: crash-stop processes; FIFO-total order broadcast; a failure detector that eventually suspects every
//! crashed process.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.1, slides 126 and 127.
//!
//! **Cost** with k participants: k+1 broadcasts, with a latency of two broadcasts. A transaction is discarded once its
//! votes decide it.
//!
//! **Deviations.** The source sends the prepare request over links, and a process ignores votes until it has received
//! that request. One process may then count a later vote than the others do, and abort a transaction that they commit.
//! Here the request is broadcast, so it precedes all votes.
//!
//! **Checked by** systems of two and three processes on a sequencer, with crashes and false suspicions; conformance of
//! every step to `tla/commit/FirstVote.tla`, which refines `tla/commit/Commit.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::first_vote) show what it does not guarantee.

#![doc(alias("fault-tolerant two-phase commit"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::commit::{Decision, Indication, Request, Transaction, Vote, Voter};
use crate::detector;
use crate::quorum::ProcessSet;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The atomic commit layer. It runs on `Both::new(detector, broadcast)`.
#[derive(Clone, Copy, Debug)]
pub struct FirstVote;

/// A message that is broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Asks the given participants to vote.
    Prepare(Transaction, ProcessSet),
    /// The vote of the given participant, or a no on its behalf.
    Vote(Transaction, Id, Vote),
}

/// A transaction that this process coordinates or participates in.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Open {
    /// The voting state of the local application.
    pub voter: Voter,
    /// The participants whose vote has not been delivered. Empty until the participants are known.
    pub missing: ProcessSet,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The transactions that the delivered votes have not yet decided.
    pub open: BTreeMap<Transaction, Open>,
    /// The number of each coordinator's last transaction.
    pub last: BTreeMap<Id, u64>,
    /// The processes that are suspected.
    pub suspected: ProcessSet,
}

impl Layer for FirstVote {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Either<detector::Request, Broadcast<Message>>;
    type IndicationBelow = Either<detector::Indication, Deliver<Message>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("first_vote");
        State::default()
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request, out: &mut Outputs<Self>) {
        match request {
            Request::Commit { number, participants } => {
                broadcast(Message::Prepare(Transaction { coordinator: me, number }, participants), out);
            }
            Request::Vote { transaction, vote }
                if state.is_new(transaction) || state.open.contains_key(&transaction) =>
            {
                let voter = &mut state.open.entry(transaction).or_default().voter;
                if let Some(vote) = voter.vote(vote) {
                    broadcast(Message::Vote(transaction, me, vote), out);
                } else if state.suspected.contains(transaction.coordinator) {
                    out.indicate_all(voter.withdraw(transaction));
                }
            }
            Request::Vote { .. } | Request::Applied { .. } => {}
        }
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(detector::Indication::Suspect(process)) => state.suspect(process, out),
            Either::First(detector::Indication::Restore(process)) => {
                state.suspected.remove(process);
            }
            Either::Second(Deliver { payload, .. }) => match payload {
                Message::Prepare(transaction, participants) => state.prepare(me, transaction, participants, out),
                Message::Vote(transaction, participant, vote) => state.count(transaction, participant, vote, out),
            },
        }
    }

    fn name(&self) -> String {
        "Commit by the first vote".to_string()
    }
}

impl State {
    fn is_new(&self, transaction: Transaction) -> bool {
        self.last.get(&transaction.coordinator) < Some(&transaction.number)
    }

    fn prepare(&mut self, me: Id, transaction: Transaction, participants: ProcessSet, out: &mut Outputs<FirstVote>) {
        if !self.is_new(transaction) {
            // The broadcast may delay an earlier request, so only its delivery shows that a number is too small.
            if me == transaction.coordinator {
                out.indicate(Indication::Refused { number: transaction.number, last: self.last[&me] });
            }
            return;
        }
        self.last.insert(transaction.coordinator, transaction.number);
        let mut voter = self.open.remove(&transaction).unwrap_or_default().voter;
        if participants.contains(me) {
            match voter.prepare() {
                Some(vote) => broadcast(Message::Vote(transaction, me, vote), out),
                None => out.indicate(Indication::Prepare { transaction }),
            }
        } else if me != transaction.coordinator {
            return;
        } else if participants.is_empty() {
            return out.indicate_all(voter.decide(transaction, Decision::Commit));
        }
        self.open.insert(transaction, Open { voter, missing: participants });
        for suspect in participants.intersection(self.suspected).iter() {
            broadcast(Message::Vote(transaction, suspect, Vote::No), out);
        }
    }

    fn suspect(&mut self, suspect: Id, out: &mut Outputs<FirstVote>) {
        self.suspected.insert(suspect);
        for (transaction, open) in &mut self.open {
            if open.missing.contains(suspect) {
                broadcast(Message::Vote(*transaction, suspect, Vote::No), out);
            } else if transaction.coordinator == suspect {
                out.indicate_all(open.voter.withdraw(*transaction));
            }
        }
    }

    fn count(&mut self, transaction: Transaction, participant: Id, vote: Vote, out: &mut Outputs<FirstVote>) {
        let Some(open) = self.open.get_mut(&transaction) else { return };
        // Without this: mutant ignores_votes_before_own_vote.
        if !open.missing.remove(participant) {
            return;
        }
        let decision = match vote {
            Vote::No => Decision::Abort,
            // Without this: mutant commits_on_first_yes.
            Vote::Yes if open.missing.is_empty() => Decision::Commit,
            Vote::Yes => return,
        };
        out.indicate_all(open.voter.decide(transaction, decision));
        self.open.remove(&transaction);
    }
}

fn broadcast(message: Message, out: &mut Outputs<FirstVote>) {
    out.request(Either::Second(Broadcast(message)));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broadcast::sequencer::Sequencer;
    use crate::by_hand::Process;
    use crate::detector::oracle::{CrashNotification, Oracle};
    use crate::stack::{Both, Stack};

    #[test]
    fn an_early_vote_is_withdrawn_only_if_the_coordinator_is_suspected() {
        let mut process = Process::new(Stack::new(FirstVote, Both::new(Oracle::new(), Sequencer::new(3))), 0, 3);
        let transaction = Transaction { coordinator: Id::from(1), number: 1 };
        process.request(Request::Vote { transaction, vote: Vote::Yes });
        let told = [2, 1].map(|id| process.receive(id, Either::First(CrashNotification(Id::from(id)))).indications);
        assert_eq!(told, [vec![], vec![Indication::Decided { transaction, decision: Decision::Abort }]]);
    }
}
