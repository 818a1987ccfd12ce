//! Single-decree Paxos (the Synod protocol).
//!
//! Use it to agree on one value despite crashes and message loss. For a sequence of values, use
//! [`multi_paxos`](super::multi_paxos).
//!
//! ```
//! use synod::consensus::{Decide, Propose, paxos::Paxos};
//! use synod::{by_hand::Cluster, quorum::Majority};
//!
//! let mut cluster = Cluster::new(vec![Paxos::new(Majority::new(3)); 3]);
//! cluster.request(0, Propose("tea"));
//! cluster.settle_but(|_, to| to == 2); // A majority chooses tea, unknown to process 2.
//! cluster.crash(0);
//! cluster.request(2, Propose("coffee"));
//! cluster.settle();
//! assert_eq!(cluster.indications(2), [Decide("tea")]);
//! ```
//!
//! **Guarantees**:
//!
//! - `agreement`: no two processes decide different values.
//! - `validity`: a decided value was proposed.
//! - `integrity`: a process decides at most once.
//! - `termination`: every correct process decides once a single process starts ballots, gives each enough time, and can
//!   reach a read quorum and a write quorum.
//!
//! Agreement, validity and integrity hold in every execution.
//!
//! **Model**: asynchronous crash-recovery processes with stable storage; a network that loses, duplicates and reorders
//! messages, but does not forge them. Any number of processes may be down; ballots succeed while a read quorum and a
//! write quorum are up.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23, "safe algorithm, distributed version"; Lamport, *The Part-Time
//! Parliament* (1998). Every process is proposer, acceptor and learner.
//!
//! **Cost** of a successful ballot with n processes: 5(n-1) messages (prepare, promise, accept, accepted, decided), two
//! round trips until the proposer decides and one more message delay for the others; one storage write per promise and
//! per vote.
//!
//! **Deviations.** The source does not consider crashes that erase memory. Here promises and votes are saved before
//! they are sent, and a proposer promises its own ballot in the step that starts it, so it never reuses a ballot. The
//! source ends when the proposer decides; here the proposer notifies the others. As with the source's *BallotTrigger*,
//! the application chooses which process starts ballots and when, by proposing again after a timeout. Each request
//! starts a ballot higher than any that the process has promised.
//!
//! **Checked by** systems of one to seven processes, with crashes, restarts, message loss, duplication and partitions;
//! conformance to `tla/consensus/Paxos.tla`; the harness `proofs/consensus/paxos.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::paxos) show what it does not guarantee.

mod acceptor;
mod ballot;
mod proposal;

pub use acceptor::Acceptor;
pub use ballot::{Ballot, Vote};
pub use proposal::{Phase, Proposal, choose};

use crate::consensus::{Decide, Propose};
use crate::event::{Data, Emit, Event, loopback, processes};
use crate::quorum::Quorums;
use crate::rename::Rename;
use crate::stack::Instance;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A single-decree Paxos process that decides a value `V`, using the quorum system `Q`.
#[derive(Clone, Debug)]
pub struct Paxos<V, Q> {
    quorums: Q,
    values: PhantomData<fn() -> V>,
}

impl<V, Q: Quorums> Paxos<V, Q> {
    /// Creates a process. All processes must use the same quorum system.
    pub fn new(quorums: Q) -> Self {
        Paxos { quorums, values: PhantomData }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Message<V> {
    /// Phase 1a: the sender starts a ballot.
    Prepare {
        /// The new ballot.
        ballot: Ballot,
    },
    /// Phase 1b: the sender promises to cast no further vote in any lower ballot.
    Promise {
        /// The promised ballot.
        ballot: Ballot,
        /// The last vote of the sender, if it has ever voted.
        vote: Option<Vote<V>>,
    },
    /// Phase 2a: the sender asks all processes to vote for a value.
    Accept {
        /// The ballot to vote for.
        ballot: Ballot,
        /// The value of the ballot.
        value: V,
    },
    /// Phase 2b: the sender votes for the ballot.
    Accepted {
        /// The ballot that the sender voted for.
        ballot: Ballot,
    },
    /// To all: a value is decided.
    Decided {
        /// The decided value.
        value: V,
    },
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<V> {
    /// The last promise and the last vote, always equal to what is saved.
    pub acceptor: Acceptor<V>,
    /// The ballot that this process is running as proposer, until it succeeds or the next one replaces it.
    pub proposal: Option<Proposal<V>>,
    /// The decided value. Once set, it stays until the process crashes.
    pub decided: Option<V>,
}

impl<V: Data, Q: Quorums> Actor for Paxos<V, Q> {
    type Msg = Event<Propose<V>, Decide<V>, Message<V>>;
    type State = State<V>;
    type Storage = Acceptor<V>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<Acceptor<V>>, _out: &mut Out<Self>) -> State<V> {
        State { acceptor: storage.clone().unwrap_or_default(), proposal: None, decided: None }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // A proposer that had not yet promised its own ballot could use it again for another value.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "Paxos".to_string()
    }
}

impl<V: Data, Q: Quorums> Instance for Paxos<V, Q> {}

impl<V: Data, Q: Quorums> Paxos<V, Q> {
    fn handle(&self, id: Id, state: &mut Cow<State<V>>, from: Id, event: <Self as Actor>::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Propose(value)) => self.start_ballot(id, state, value, out),
            Event::Wire(Message::Prepare { ballot }) => self.promise(state, from, ballot, out),
            Event::Wire(Message::Promise { ballot, vote }) => {
                self.collect(state, from, ballot, vote, out);
            }
            Event::Wire(Message::Accept { ballot, value }) => {
                self.vote(state, from, ballot, value, out);
            }
            Event::Wire(Message::Accepted { ballot }) => self.count(state, from, ballot, out),
            Event::Wire(Message::Decided { value }) => self.decide(id, state, value, out),
            Event::Indication(_) => {}
        }
    }

    fn everyone(&self) -> impl Iterator<Item = Id> + use<V, Q> {
        processes(self.quorums.processes())
    }

    /// Begins phase 1: broadcasts a new ballot, which has no value yet.
    ///
    /// The broadcast includes this process, so it has durably promised the ballot before any other process receives it.
    fn start_ballot(&self, id: Id, state: &mut State<V>, value: V, out: &mut Out<Self>) {
        let ballot = Ballot::after(state.acceptor.promised, id);
        state.proposal = Some(Proposal::new(ballot, value));
        out.wire_all(self.everyone(), &Message::Prepare { ballot });
    }

    /// Phase 1b: promises not to vote in any lower ballot, and reports the acceptor's last vote.
    fn promise(&self, state: &mut State<V>, from: Id, ballot: Ballot, out: &mut Out<Self>) {
        // Without this: mutant promises_lower_ballot.
        if Some(ballot) <= state.acceptor.promised {
            return;
        }
        state.acceptor.promised = Some(ballot);
        out.save(state.acceptor.clone());
        let vote = state.acceptor.vote.clone();
        out.wire(from, Message::Promise { ballot, vote });
    }

    /// Records a promise. With a read quorum of promises, chooses the ballot's value and begins phase 2.
    fn collect(&self, state: &mut State<V>, from: Id, ballot: Ballot, vote: Option<Vote<V>>, out: &mut Out<Self>) {
        // Without this: mutant stale_ballot_promise_counted.
        let Some(proposal) = state.proposal.as_mut().filter(|own| own.ballot == ballot) else {
            return;
        };
        let Phase::Preparing { answers } = &mut proposal.phase else {
            return;
        };
        answers.insert(from, vote);
        // Without this: mutants waits_for_all_promises, half_is_a_quorum, phase_1_uses_write_quorum.
        if self.quorums.is_read_quorum(answers.keys().copied().collect()) {
            let value = choose(&proposal.value, answers.values());
            proposal.phase = Phase::voting(value.clone());
            out.wire_all(self.everyone(), &Message::Accept { ballot, value });
        }
    }

    /// Phase 2b: votes in a ballot, unless the acceptor has promised a higher one.
    fn vote(&self, state: &mut State<V>, from: Id, ballot: Ballot, value: V, out: &mut Out<Self>) {
        // Without this: mutant votes_below_promised_ballot.
        if Some(ballot) < state.acceptor.promised {
            return;
        }
        state.acceptor = Acceptor { promised: Some(ballot), vote: Some(Vote { ballot, value }) };
        out.save(state.acceptor.clone());
        out.wire(from, Message::Accepted { ballot });
    }

    /// Records a vote. With a write quorum of votes, the ballot succeeds.
    fn count(&self, state: &mut State<V>, from: Id, ballot: Ballot, out: &mut Out<Self>) {
        // Without this: mutant stale_ballot_vote_counted.
        let Some(proposal) = state.proposal.as_mut().filter(|own| own.ballot == ballot) else {
            return;
        };
        let Phase::Voting { value, votes } = &mut proposal.phase else {
            return;
        };
        votes.insert(from);
        // Without this: mutants half_is_a_quorum, phase_2_uses_read_quorum.
        if self.quorums.is_write_quorum(*votes) {
            out.wire_all(self.everyone(), &Message::Decided { value: value.clone() });
            state.proposal = None;
        }
    }

    /// Decides the value of a successful ballot, regardless of its owner.
    fn decide(&self, id: Id, state: &mut State<V>, value: V, out: &mut Out<Self>) {
        // Without this: mutant decides_more_than_once.
        if state.decided.is_none() {
            state.decided = Some(value.clone());
            out.indicate(id, Decide(value));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::without_loopback;
    use crate::step::Input;

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = Paxos::new(crate::quorum::Majority::new(1));
        let inputs = [Input::Request(Propose(7))];
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Decide(7)]));
    }
}
