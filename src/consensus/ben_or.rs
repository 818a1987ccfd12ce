//! Ben-Or's randomised consensus on one bit: it needs no leader, and no time-out.
//!
//! Each round has two phases, and in each a process sends a vote to all and waits for a majority. In the first it reports its estimate; in the
//! second it proposes the value that all those reports had, or none. Two majorities meet, so only one value is proposed in a round. A process
//! decides it if a whole majority proposes it, adopts it if anybody does, and otherwise tosses a coin.
//!
//! **Guarantees** agreement, validity and integrity. If a majority proposes and stays up, everyone that is up decides with a probability that
//! grows with each round, whatever the scheduler does. No number of rounds is certain to be enough.
//!
//! **Model**: asynchronous processes that crash for good; perfect links; a scheduler that does not know coins before they are tossed.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: named in Lynch, MIT 6.852 (2009), class 23, as a way around the impossibility of Fischer, Lynch and Paterson.
//!
//! **Cost** among n processes: 2n(n-1) messages in each round, and n(n-1) for the decision. Equal proposals take one round; otherwise the
//! expected number can grow exponentially with n. Nothing is saved.
//!
//! **Deviations.** A process that decides says so, and stops voting. A second proposal of an application is ignored.
//!
//! **Checked by** systems of two and three processes over a few rounds, with stops, and with the exact probability of a decision; what
//! their applications see against `tla/consensus/Consensus.tla`; errors put into its source, each of which must be noticed.
//! `docs/runs/ben_or.md` shows what it does not guarantee.

use crate::consensus::{Decide, Propose};
use crate::crash_stop;
use crate::event::{Emit, Event, others};
use crate::quorum::majority;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// A process that decides a bit.
#[derive(Clone, Debug)]
pub struct BenOr {
    processes: usize,
}

impl BenOr {
    /// Creates one of so many processes.
    pub fn new(processes: usize) -> Self {
        BenOr { processes }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// The vote of the sender in a phase: a report in phases 0, 2, 4 …, and a proposal in the others.
    Vote(u64, Option<bool>),
    /// The sender has decided this.
    Decided(bool),
}

/// The state of a process that has not decided yet.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The current phase, counted through all rounds.
    pub phase: u64,
    /// The vote of the process in that phase; `None` while it waits for its application or its coin.
    pub own: Option<Option<bool>>,
    /// The first votes of others in this phase and later ones: as many as are a majority with its own.
    pub votes: BTreeMap<u64, Vec<Option<bool>>>,
}

impl Actor for BenOr {
    type Msg = Event<Propose<bool>, Decide<bool>, Message>;
    type State = Option<State>;
    type Storage = ();
    type Timer = ();
    type Random = bool;

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> Option<State> {
        crash_stop::assume("ben_or", out);
        Some(State::default())
    }

    fn on_msg(&self, id: Id, undecided: &mut Cow<Option<State>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Some(state) = undecided.to_mut() else { return };
        match event {
            Event::Request(Propose(value)) if (state.phase, state.own) == (0, None) => {
                self.vote(id, state, Some(value), out)
            }
            Event::Wire(Message::Vote(phase, vote)) if phase >= state.phase => {
                let votes = state.votes.entry(phase).or_default();
                votes.push(vote);
                votes.truncate(majority(self.processes) - 1);
                self.end_phase(id, state, out);
            }
            Event::Wire(Message::Decided(value)) => {
                *undecided.to_mut() = None;
                out.wire_all(others(self.processes, id), &Message::Decided(value));
                out.indicate(id, Decide(value));
            }
            _ => {}
        }
    }

    fn on_random(&self, id: Id, undecided: &mut Cow<Option<State>>, coin: &bool, out: &mut Out<Self>) {
        if let Some(state) = undecided.to_mut() {
            self.vote(id, state, Some(*coin), out);
        }
    }

    fn name(&self) -> String {
        "Ben-Or".to_string()
    }
}

impl BenOr {
    fn vote(&self, id: Id, state: &mut State, vote: Option<bool>, out: &mut Out<Self>) {
        state.own = Some(vote);
        out.wire_all(others(self.processes, id), &Message::Vote(state.phase, vote));
        self.end_phase(id, state, out);
    }

    /// Goes on to the next phase, if a majority has voted in this one.
    fn end_phase(&self, id: Id, state: &mut State, out: &mut Out<Self>) {
        let votes: Vec<_> =
            state.own.iter().chain(state.votes.get(&state.phase).into_iter().flatten()).copied().collect();
        if votes.len() < majority(self.processes) {
            return;
        }
        let were_reports = state.phase.is_multiple_of(2);
        state.votes.remove(&state.phase);
        (state.phase, state.own) = (state.phase + 1, None);
        let any = votes.iter().find_map(|vote| *vote);
        let unanimous = any.filter(|_| votes.iter().all(|vote| *vote == any));
        match (were_reports, unanimous, any) {
            (true, ..) => self.vote(id, state, unanimous, out),
            (false, Some(value), _) => out.wire(id, Message::Decided(value)),
            (false, None, Some(_)) => self.vote(id, state, any, out),
            (false, None, None) => out.choose_random("coin", vec![false, true]),
        }
    }
}
