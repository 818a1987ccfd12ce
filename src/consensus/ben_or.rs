//! Ben-Or's randomized binary consensus, which needs neither a leader nor timeouts.
//!
//! It shows how coin flips circumvent the FLP impossibility result.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::consensus::{Propose, ben_or::BenOr};
//!
//! let mut cluster = Cluster::new(vec![BenOr::new(3); 3]);
//! cluster.crash(2);
//! cluster.request(0, Propose(true));
//! cluster.request(1, Propose(false));
//! cluster.run_for(Duration::from_secs(1)); // Coin flips break the tie.
//! assert_eq!(cluster.indications(0).len(), 1);
//! assert_eq!(cluster.indications(0), cluster.indications(1));
//! ```
//!
//! Each round has two phases. In each phase a process broadcasts a vote and waits for a majority. In the first it
//! reports its estimate. In the second it proposes the value that all those reports contained, or no value if they
//! differed. Majorities intersect, so at most one value is proposed per round. A process decides that value if a whole
//! majority proposes it, adopts it if any process does, and otherwise flips a coin.
//!
//! **Guarantees**:
//!
//! - `agreement`: no two processes decide different values.
//! - `validity`: a decided value was proposed.
//! - `integrity`: a process decides at most once.
//! - `all processes decide`: if a majority proposes and stays up, every live process decides with a probability that
//!   grows with each round, under any schedule.
//! - `termination`: a run in which the processes have nothing left to do ends with a decision at every live process.
//!
//! The number of rounds is unbounded.
//!
//! **Model**: asynchronous crash-stop processes; perfect links; a scheduler that cannot predict coin flips.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: mentioned in Lynch, MIT 6.852 (2009), class 23, as a way around the impossibility result of Fischer,
//! Lynch and Paterson.
//!
//! **Cost** with n processes: 2n(n-1) messages per round, and n(n-1) for the decision. Equal proposals take one round;
//! otherwise the expected number of rounds can grow exponentially with n. No storage writes.
//!
//! **Deviations.** A process that decides announces its decision and stops voting. An application's second proposal is
//! ignored.
//!
//! **Checked by** systems of one to five processes over a few rounds, with crashes, including the exact probability of
//! a decision; conformance to `tla/consensus/BenOr.tla`; the harness `proofs/consensus/ben_or.rs`; and mutation
//! testing. [Counterexamples](crate::counterexamples::ben_or) show what it does not guarantee.

#![doc(alias("randomized consensus"))]

use crate::consensus::{Decide, Propose};
use crate::crash_stop;
use crate::event::{Emit, Event, loopback, others};
use crate::link_model::{self, Links};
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
    /// Creates a process for a group of size `processes`. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        BenOr { processes }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// The sender's vote in a phase: a report in even phases, and a proposal in odd phases.
    Vote(u64, Option<bool>),
    /// The sender has decided this value.
    Decided(bool),
}

/// The state of a process that has not decided yet.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The current phase, numbered consecutively across rounds.
    pub phase: u64,
    /// The process's vote in that phase, or `None` while it waits for the application's proposal or for a coin flip.
    pub own: Option<Option<bool>>,
    /// The first votes received for this phase and later ones: enough to form a majority with the process's own.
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
        link_model::assume("ben_or", Links::PERFECT, out);
        Some(State::default())
    }

    fn on_msg(&self, id: Id, undecided: &mut Cow<Option<State>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, undecided, event, out);
        // A process that has decided must not enter the next round.
        loopback(id, out, |event, out| self.handle(id, undecided, event, out));
    }

    fn on_random(&self, id: Id, undecided: &mut Cow<Option<State>>, coin: &bool, out: &mut Out<Self>) {
        if let Some(state) = undecided.to_mut() {
            self.vote(id, state, Some(*coin), out);
        }
        loopback(id, out, |event, out| self.handle(id, undecided, event, out));
    }

    fn name(&self) -> String {
        "Ben-Or".to_string()
    }
}

impl BenOr {
    fn handle(&self, id: Id, undecided: &mut Cow<Option<State>>, event: <Self as Actor>::Msg, out: &mut Out<Self>) {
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

    fn vote(&self, id: Id, state: &mut State, vote: Option<bool>, out: &mut Out<Self>) {
        state.own = Some(vote);
        out.wire_all(others(self.processes, id), &Message::Vote(state.phase, vote));
        self.end_phase(id, state, out);
    }

    /// Advances to the next phase if a majority has voted in this one.
    fn end_phase(&self, id: Id, state: &mut State, out: &mut Out<Self>) {
        let votes: Vec<_> =
            state.own.iter().chain(state.votes.get(&state.phase).into_iter().flatten()).copied().collect();
        if votes.len() < majority(self.processes) {
            return;
        }
        let were_reports = state.phase.is_multiple_of(2);
        state.votes.remove(&state.phase);
        (state.phase, state.own) = (state.phase + 1, None);
        let (unanimous, any) = tally(&votes);
        match (were_reports, unanimous, any) {
            (true, ..) => self.vote(id, state, unanimous, out),
            (false, Some(value), _) => out.wire(id, Message::Decided(value)),
            (false, None, Some(_)) => self.vote(id, state, any, out),
            (false, None, None) => out.choose_random("coin", vec![false, true]),
        }
    }
}

/// Returns the value of `votes` if all of them have it, and the first value among them. Public for the harness.
#[doc(hidden)]
pub fn tally(votes: &[Option<bool>]) -> (Option<bool>, Option<bool>) {
    let any = votes.iter().find_map(|vote| *vote);
    (any.filter(|_| votes.iter().all(|vote| *vote == any)), any)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::without_loopback;
    use crate::step::Input;

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = BenOr::new(1);
        let inputs = [Input::Request(Propose(true))];
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Decide(true)]));
        let vote = |(phase, vote)| Input::Wire { from: 1.into(), message: Message::Vote(phase, vote) };
        let votes = [(0, Some(false)), (1, None), (2, Some(true)), (3, Some(true))].map(vote);
        let inputs = [&inputs[..], &votes, &[Input::Random(true)]].concat();
        assert_eq!(without_loopback(&BenOr::new(3), 3, &inputs), [Decide(true)]);
    }
}
