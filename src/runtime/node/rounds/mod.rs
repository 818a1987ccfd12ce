//! Replication in rounds: a node of a replicated log gives all waiting proposals to its actor in one step.
//!
//! A node takes no steps while it syncs. If a leader began a sync for each proposal as it arrives, it would usually be
//! syncing when the acknowledgment of the previous one arrives, and so would its followers. A call would then wait for
//! three or four syncs in a row. In rounds, all nodes sync at the same time, and exchange messages between the syncs:
//!
//! 1. The leader appends all waiting proposals, sends them, and syncs. So do its followers.
//! 2. It handles acknowledgments and reads as they arrive, but *holds* new proposals, its own and forwarded ones.
//! 3. When the round is committed, the next one begins. [`pace`] decides when exactly.
//!
//! The application collects its own calls while the [`gate`] is closed, and submits them as one request.
//!
//! **Why this is safe.** Holding an input only delays it, which the algorithms allow at any time. The proposals of a
//! round form one step, whose declared messages leave before its save. A crash can thus undo several steps of the
//! actor; the systems in `model.rs` check Raft with such crashes.

mod gate;
#[cfg(all(test, feature = "check"))]
mod model;
mod pace;
#[cfg(test)]
mod tests;

pub(super) use gate::Gate;

use super::run::Ask;
use crate::consensus::multi_paxos::{self, MultiPaxos};
use crate::consensus::raft::{self, Raft, StateMachine};
use crate::event::Module;
use crate::quorum::Majority;
use crate::runtime::env::Tunable;
use crate::runtime::transport::Inbound;
use crate::size;
use pace::Pace;
use stateright::actor::Id;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// The bytes of proposals that fill a round. Writing more takes longer than a sync, so that waiting gains nothing.
const FULL: Tunable<u64> = Tunable::new("bytes of a full round", 256 << 10, 256..=64 << 10);

/// What a node must know about its actor to replicate in rounds.
#[doc(hidden)]
pub struct RoundRules<A: Module> {
    pub(crate) is_proposal: fn(&A::Request) -> bool,
    pub(crate) is_forwarded_proposal: fn(&A::Wire) -> bool,
    /// Returns whether the process leads, and has entries that its followers were writing during its own save.
    pub(crate) awaits_quorum: fn(&A::State) -> bool,
    /// Returns the election timer of a process that is a quorum by itself. It has no leader to wait for at its start.
    pub(crate) sole_election: fn(&A::State, Id) -> Option<A::Timer>,
}

impl<M: StateMachine> RoundRules<Raft<M>> {
    /// Returns the rules for Raft.
    pub fn raft() -> Self {
        RoundRules {
            is_proposal,
            is_forwarded_proposal: |message| matches!(message.body, raft::Body::Propose { .. }),
            awaits_quorum: |state| state.is_leader() && state.durable.log.last().index > state.commit,
            sole_election: |state, id| {
                is_sole_voter(state.configurations.current(), id).then_some(raft::Timer::Election)
            },
        }
    }
}

impl<M: StateMachine> RoundRules<MultiPaxos<M, Majority>> {
    /// Returns the rules for Multi-Paxos. Its leader sends only after its own save, so it batches, but never waits.
    pub fn multi_paxos() -> Self {
        RoundRules {
            is_proposal,
            is_forwarded_proposal: |message| matches!(message.body, multi_paxos::Body::Propose(..)),
            awaits_quorum: |_| false,
            sole_election: |state, id| is_sole_voter(state.members, id).then_some(multi_paxos::Timer::Election),
        }
    }
}

fn is_sole_voter(configuration: raft::Configuration, id: Id) -> bool {
    configuration.is_quorum([id].into_iter().collect())
}

fn is_proposal<C>(request: &raft::Request<C>) -> bool {
    use raft::Request::{Open, Propose, ProposeAll, ProposeOnce};
    matches!(request, Propose { .. } | ProposeAll { .. } | ProposeOnce { .. } | Open { .. })
}

/// The proposals of the next round.
pub(super) struct Held<A: Module> {
    pub forwarded: Vec<Inbound<A::Wire>>,
    pub own: Vec<Ask<A::Request, A::Indication>>,
    bytes: u64,
}

impl<A: Module> Held<A> {
    fn new() -> Self {
        Held { forwarded: Vec::new(), own: Vec::new(), bytes: 0 }
    }

    fn len(&self) -> usize {
        self.forwarded.len() + self.own.len()
    }
}

/// The rounds of a node. Without rules, it holds nothing, and its gate stays open.
pub(super) struct Rounds<A: Module> {
    rules: Option<RoundRules<A>>,
    held: Held<A>,
    pace: Pace,
    gate: Arc<Gate>,
    /// Whether the gate has just opened for an application that waits.
    expects_request: bool,
}

impl<A: Module> Rounds<A> {
    pub fn new(rules: Option<RoundRules<A>>) -> Self {
        Rounds { rules, held: Held::new(), pace: Pace::default(), gate: Arc::new(Gate::new()), expects_request: false }
    }

    pub fn gate(&self) -> &Arc<Gate> {
        &self.gate
    }

    /// Returns the number of held proposals.
    pub fn held(&self) -> usize {
        self.held.len()
    }

    /// Holds a request if it is a proposal, and returns it otherwise.
    pub fn hold_request(&mut self, ask: Ask<A::Request, A::Indication>) -> Option<Ask<A::Request, A::Indication>> {
        if !self.rules.as_ref().is_some_and(|rules| (rules.is_proposal)(&ask.request)) {
            return Some(ask);
        }
        self.held.bytes += ask.size;
        self.held.own.push(ask);
        None
    }

    /// Holds a message if it has proposals, and returns it otherwise.
    pub fn hold_message(&mut self, letter: Inbound<A::Wire>) -> Option<Inbound<A::Wire>> {
        if !self.rules.as_ref().is_some_and(|rules| (rules.is_forwarded_proposal)(&letter.message)) {
            return Some(letter);
        }
        self.held.bytes += size::of(&letter.message);
        self.held.forwarded.push(letter);
        None
    }

    /// Returns whether held proposals may begin a round now.
    pub fn is_due(&self) -> bool {
        self.held.len() > 0 && self.pace.is_open()
    }

    /// Returns the proposals of a round, if it is due, or has reached its bytes or `limit` proposals.
    pub fn begin(&mut self, limit: usize) -> Option<Held<A>> {
        let is_full = self.held.bytes >= FULL.get() || self.held.len() >= limit;
        if !self.is_due() && !is_full {
            return None;
        }
        self.pace.on_round(self.held.len(), is_full);
        Some(std::mem::replace(&mut self.held, Held::new()))
    }

    /// Calls that arrive during a save form one request, which is submitted afterwards.
    pub fn before_save(&mut self) {
        if self.rules.is_some() {
            self.gate.close();
        }
    }

    /// Must be called after each batch, before its callers are answered. `saved` is the duration of its save, if any.
    pub fn after_batch(&mut self, state: &A::State, saved: Option<Duration>) {
        let Some(rules) = &self.rules else { return };
        let awaits_quorum = (rules.awaits_quorum)(state);
        if let Some(duration) = saved {
            self.pace.on_save(duration, awaits_quorum, Instant::now());
        } else if !self.pace.is_open() {
            let has_proposals = self.held.len() > 0 || self.gate.is_awaited();
            self.pace.advance(awaits_quorum, has_proposals, Instant::now());
        }
        if self.pace.is_open() {
            self.expects_request = self.gate.open();
        } else {
            self.expects_request = false;
            // A suspension has opened it, if there was one.
            self.gate.close();
        }
    }

    /// Returns whether the application is about to submit the calls that have waited for the gate.
    pub fn expects_request(&self) -> bool {
        self.expects_request
    }

    /// Returns the time at which the node stops holding proposals.
    pub fn deadline(&self) -> Option<Instant> {
        self.pace.deadline()
    }
}

impl<A: Module> Drop for Rounds<A> {
    /// The application's next request then tells it that the node has stopped.
    fn drop(&mut self) {
        self.gate.open();
    }
}
