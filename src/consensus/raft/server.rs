//! The context of the handlers during a step, and event dispatch.

use super::message::{Body, Message};
use super::state::Timer;
use super::{BodyOf, MessageOf, Outputs, Raft, StateOf};
use crate::consensus::replicated_log::limits::is_probe;
use crate::consensus::replicated_log::{Indication, Operation, Refusal, Request, StateMachine};
use crate::event::Emit;
use stateright::actor::Id;

/// The context of a server during one step. The handlers are its methods.
pub(super) struct Server<'s, M: StateMachine> {
    /// The settings of the server.
    pub raft: &'s Raft<M>,
    /// The id of the server.
    pub id: Id,
    /// The state of the server.
    pub state: &'s mut StateOf<M>,
    /// The outputs of the step, in order.
    pub out: &'s mut Outputs<M>,
}

impl<M: StateMachine> Server<'_, M> {
    /// Starts a new incarnation of the server from its durable state.
    pub(super) fn on_start(&mut self) {
        self.state.durable.incarnation += 1;
        self.save();
        self.set_timer(Timer::Election);
        if let Some(snapshot) = self.state.durable.snapshot.clone() {
            self.load(&snapshot);
        }
        let base = self.state.durable.log.base().index;
        let commit = self.state.commit;
        assert!(base <= commit, "the log begins after entry {base}, but no snapshot covers the earlier entries");
    }

    /// Handles a request of the application.
    pub(super) fn on_request(&mut self, request: Request<M::Command>) {
        match request {
            Request::Propose { number, command } => self.propose(number, [Operation::Apply(command)]),
            Request::ProposeAll { number, commands } => {
                self.propose(number, commands.into_iter().map(Operation::Apply));
            }
            Request::Open { number } => self.propose(number, [Operation::Open { limit: self.raft.sessions }]),
            Request::ProposeOnce { number, session, serial, command } => {
                self.propose(number, [Operation::ApplyOnce { session, serial, command }]);
            }
            Request::Read { number, query } => self.read(number, query),
            Request::Reconfigure { number, configuration } => self.reconfigure(number, configuration),
            Request::Transfer { number, to } => self.transfer(number, to),
        }
    }

    /// Handles a message. First adopts a higher term, or ignores the message if its term is lower.
    pub(super) fn on_message(&mut self, from: Id, message: MessageOf<M>) {
        let Message { term, body } = message;
        if term > self.state.term() {
            self.enter_term(term);
        }
        // Without this: mutant stale_term_vote_counted.
        if term < self.state.term() {
            return self.on_earlier_term(from, &body);
        }
        self.hear(from);
        match body {
            Body::PreVote { last } => self.on_pre_vote(from, last),
            Body::PreVoteGranted => self.on_pre_vote_granted(from),
            Body::RequestVote { last } => self.on_request_vote(from, last),
            Body::VoteGranted => self.on_vote_granted(from),
            Body::AppendEntries { previous, entries, commit } => {
                self.on_append_entries(from, previous, entries, commit)
            }
            Body::Appended { matched } => self.on_appended(from, matched),
            Body::Rejected { previous, conflict } => self.on_rejected(from, previous, conflict),
            Body::InstallSnapshot(part) => self.on_install_snapshot(from, *part),
            Body::Needs { last, number } => self.on_needs(from, last, number),
            Body::TimeoutNow => self.on_timeout_now(),
            Body::Propose { first, operations } => self.on_propose(from, first, operations),
            Body::Read { turn } => self.on_read(from, turn),
            Body::Confirm { round } => self.on_confirm(from, round),
            Body::Confirmed { round } if is_probe(round) => self.on_echo(from, round),
            Body::Confirmed { round } => self.on_confirmed(from, round),
            Body::MayRead { turn, index } => self.on_may_read(turn, index),
        }
    }

    /// Handles an expired timer.
    pub(super) fn on_timeout(&mut self, timer: Timer) {
        match timer {
            Timer::Election if self.state.is_leader() => {
                self.keep_leading();
                self.check_quorum();
            }
            Timer::Election => self.on_election_timeout(),
            Timer::Heartbeat => self.send_heartbeats(),
            Timer::Propose => self.propose_again(),
            Timer::Read => self.ask_to_read_again(),
        }
    }

    /// Sends a message in the server's term.
    #[inline(always)]
    pub(super) fn send(&mut self, to: Id, body: BodyOf<M>) {
        self.out.wire(to, Message { term: self.state.term(), body });
    }

    /// Saves the durable state, which has changed.
    #[inline(always)]
    pub(super) fn save(&mut self) {
        self.out.save(self.state.durable.clone());
    }

    /// Sets or resets the timer.
    pub(super) fn set_timer(&mut self, timer: Timer) {
        let range = match timer {
            Timer::Election => self.raft.election_timeout.clone(),
            Timer::Heartbeat | Timer::Propose | Timer::Read => {
                self.raft.heartbeat_interval..self.raft.heartbeat_interval
            }
        };
        self.out.set_timer(timer, range);
    }

    /// Disarms the timer, if it is armed.
    pub(super) fn cancel_timer(&mut self, timer: Timer) {
        self.out.cancel_timer(timer);
    }

    /// Sends an indication to the application.
    pub(super) fn indicate(&mut self, indication: Indication<M::Output>) {
        self.out.indicate(self.id, indication);
    }

    /// Notifies the application that its request is refused.
    pub(super) fn refuse(&mut self, number: u64, reason: Refusal) {
        self.indicate(Indication::Refused { number, reason });
    }
}
