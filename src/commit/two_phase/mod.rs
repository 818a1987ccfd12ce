//! Two-phase commit (2PC): the coordinator collects votes, decides, and retransmits the decision until every
//! participant has acknowledged it.
//!
//! Use it to commit a transaction at all its participants, or at none. [`process`] creates a process, and
//! `runtime::commit::open_two_phase` starts a durable node.
//!
//! ```
//! use synod::commit::{Decision, Indication, Request, Transaction, Vote, two_phase};
//! use synod::{by_hand::Cluster, quorum::ProcessSet};
//!
//! let mut cluster = Cluster::new(vec![two_phase::process(); 3]);
//! let transaction = Transaction { coordinator: 0.into(), number: 1 };
//! cluster.request(0, Request::Commit { number: 1, participants: ProcessSet::all(3) });
//! cluster.settle();
//! for id in 0..3 {
//!     assert_eq!(cluster.indications(id), [Indication::Prepare { transaction }]); // No decision precedes the votes.
//!     cluster.request(id, Request::Vote { transaction, vote: Vote::Yes });
//!     cluster.settle();
//! }
//! assert_eq!(cluster.indications(2)[1], Indication::Decided { transaction, decision: Decision::Commit });
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: no two processes decide differently, even if one of them crashes.
//! - `validity`: commit is decided only if every participant has voted yes.
//! - `stability`: a process never changes its decision.
//! - `non-triviality`: if all participants vote yes, and nothing fails or times out, the decision is commit.
//! - `termination`: every process decides once the coordinator and all other crashed processes have been up again for
//!   long enough.
//!
//! Atomicity, validity and stability hold in every execution. The protocol blocks while the coordinator is down: a
//! participant that has voted yes is *in doubt*. It can neither commit nor abort, so it keeps asking for the decision.
//!
//! **Model**: asynchronous crash-recovery processes with stable storage; a network that loses, duplicates and reorders
//! messages, but does not forge them. Any number of processes may be down. Timing affects only the outcome: late votes
//! cause an abort.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.1; Rudder, *Distributed Systems* (BU
//! CS351, 2025), §2.6.2, with its table of timeouts; Cambridge lecture slides on elections, commit and replication.
//!
//! | waiting process | on timeout |
//! | --- | --- |
//! | the coordinator, for votes | aborts |
//! | a participant, for the prepare request or for its application's vote | votes no |
//! | a participant that has voted no | does not wait: it has aborted |
//! | a participant that has voted yes, for the decision | asks the coordinator and keeps waiting |
//! | the coordinator, for acknowledgements | retransmits the decision |
//!
//! **Cost** of a transaction with n participants besides the coordinator, without failures: 4n messages (prepare, vote,
//! decision, acknowledgement); two message delays until the coordinator decides, one more until all participants have
//! decided, and one more until the coordinator may discard the transaction. The coordinator writes three times (start,
//! decision, end), a participant twice (vote, decision), and each process once more when its application has applied
//! the decision.
//!
//! A step takes time logarithmic in the open transactions. In the reference version, [`TwoPhase`], it takes linear
//! time, because each save copies and writes the whole [`Log`].
//!
//! **Memory**: a process keeps the transactions that are open or whose decision is not yet applied. For each
//! coordinator, a participant also keeps the numbers of finished transactions, from the oldest one it has not
//! acknowledged onward, so that a late message cannot restart one. A transaction that waits for an unreachable
//! participant adds no cost at the other participants.
//!
//! **Deviations.** In Rudder and the slides, the coordinator saves the votes and, after a crash, asks again for the
//! missing ones. Here, as in Kleppmann, it saves only that the transaction has begun, and aborts undecided transactions
//! on recovery, so votes need not be durable at the coordinator. A participant saves a no vote as an abort decision.
//! Acknowledgements come from the slides. In addition, the application reports each decision that it has applied;
//! otherwise no process could ever discard one.
//!
//! **Checked by** systems of one to eight processes, with crashes, recoveries, losses, duplicates and partitions;
//! conformance of its steps to `tla/commit/TwoPhase.tla`; the harness `proofs/commit/two_phase.rs`; and mutation
//! testing. [Counterexamples](crate::counterexamples::two_phase) show what it does not guarantee.

#![doc(alias("2PC", "two-phase commit"))]

mod backlog;
mod coordinator;
mod log;
mod participant;
pub mod scalable;
#[cfg(test)]
mod tests;

pub use coordinator::{Round, outcome};
pub use log::{Begun, Joined, Log};
pub use participant::Unvoted;

use crate::commit::{Decision, Indication, Request, Transaction, Vote};
use crate::event::Event;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

/// Creates a process that waits 5 s for votes, and retransmits every 100 ms. It coordinates the transactions that its
/// application asks to commit, and participates in those of other processes.
///
/// For other timeouts, use `TwoPhase::new(timeout, interval).scalable()`.
pub fn process() -> scalable::Scalable {
    TwoPhase::new(Duration::from_secs(5), Duration::from_millis(100)).scalable()
}

/// The reference version of two-phase commit, whose handlers [`process`] runs. Use it only for a few open transactions.
#[derive(Clone, Debug)]
pub struct TwoPhase {
    timeout: Duration,
    interval: Duration,
}

impl TwoPhase {
    /// Creates a process with the vote `timeout` and the retransmission interval `interval`.
    ///
    /// `timeout` should be well above one round trip plus the time that an application takes to vote. A premature
    /// timeout is safe, but aborts the transaction.
    pub fn new(timeout: Duration, interval: Duration) -> Self {
        TwoPhase { timeout, interval }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message {
    /// Phase 1, to the participants: asks for their votes.
    Prepare {
        /// The transaction to vote on.
        transaction: Transaction,
    },
    /// Phase 1, to the coordinator: the sender's vote.
    Vote {
        /// The transaction that is voted on.
        transaction: Transaction,
        /// The vote.
        vote: Vote,
    },
    /// Phase 2, to the participants: the transaction is decided.
    Decision {
        /// The transaction that is decided.
        transaction: Transaction,
        /// The decision.
        decision: Decision,
        /// A low-water mark: the receiver has acknowledged all of this coordinator's transactions with a smaller number
        /// in which it participates.
        oldest: u64,
    },
    /// Phase 2, to the coordinator: the sender has saved the decision.
    Acknowledge {
        /// The transaction whose decision is acknowledged.
        transaction: Transaction,
    },
    /// To the coordinator, from a participant in doubt: asks for the decision.
    Ask {
        /// The transaction that is in doubt.
        transaction: Transaction,
    },
}

/// The timers, which bound how long a process waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Timer {
    /// The coordinator is waiting for votes.
    Votes(Transaction),
    /// The coordinator is waiting for acknowledgements.
    Acknowledgements(Transaction),
    /// A participant is waiting for the prepare request or for its application's vote.
    Unvoted(Transaction),
    /// A participant is in doubt, and is waiting for the decision.
    Doubt(Transaction),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct State {
    /// The durable part of the state, always equal to what is saved.
    pub log: Log,
    /// The phase of each transaction that the process coordinates.
    pub rounds: BTreeMap<Transaction, Round>,
    /// The transactions on which the process has yet to vote.
    pub unvoted: BTreeMap<Transaction, Unvoted>,
}

impl Actor for TwoPhase {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = Log;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Log>, out: &mut Out<Self>) -> State {
        let log = storage.clone().unwrap_or_default();
        let mut state = State { log, rounds: BTreeMap::new(), unvoted: BTreeMap::new() };
        self.resume_as_coordinator(id, &mut state, out);
        self.resume_as_participant(id, &state, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Request::Commit { number, participants }) => {
                self.begin(id, state, Transaction { coordinator: id, number }, participants, out);
            }
            Event::Request(Request::Vote { transaction, vote }) => self.vote(id, state, transaction, vote, out),
            Event::Request(Request::Applied { transaction }) => self.forget(state, transaction, out),
            Event::Wire(Message::Prepare { transaction }) => self.prepare(id, state, transaction, out),
            Event::Wire(Message::Vote { transaction, vote }) => self.count(id, state, from, transaction, vote, out),
            Event::Wire(Message::Decision { transaction, decision, oldest }) => {
                self.learn(id, state, transaction, decision, oldest, out);
            }
            Event::Wire(Message::Acknowledge { transaction }) => self.acknowledged(state, from, transaction, out),
            Event::Wire(Message::Ask { transaction }) => self.answer(state, from, transaction, out),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        match *timer {
            Timer::Votes(transaction) => self.conclude(id, state.to_mut(), transaction, Decision::Abort, out),
            Timer::Acknowledgements(transaction) => self.tell(state, transaction, out),
            Timer::Unvoted(transaction) => self.refuse(id, state.to_mut(), transaction, out),
            Timer::Doubt(transaction) => self.ask(transaction, out),
        }
    }

    fn name(&self) -> String {
        "Two-phase commit".to_string()
    }
}

/// Returns a timer range without jitter. None is needed: an early timeout only causes a retransmission.
fn exactly(duration: Duration) -> std::ops::Range<Duration> {
    duration..duration
}
