//! The handlers of proposals, and the application of committed entries to the state machine.

use super::message::Body;
use super::server::Server;
use super::state::{Role, State, Timer};
use crate::consensus::replicated_log::forwarding::{Trigger, forward_within};
use crate::consensus::replicated_log::operations::{carry_out, entries_of, weight_of_entry};
use crate::consensus::replicated_log::{
    Entry, Operation, Payload, Proposal, Refusal, Run, Sessions, StateMachine, Turn,
};
use crate::event::Emit;
use crate::quorum::ProcessSet;
use stateright::actor::Id;
use std::iter;

impl<M: StateMachine> Server<'_, M> {
    /// Handles the application's proposals: the leader appends them, and any other server forwards them to the leader.
    pub(super) fn propose(
        &mut self,
        number: u64,
        operations: impl IntoIterator<Item = Operation<M::Command>, IntoIter: ExactSizeIterator>,
    ) {
        let operations = operations.into_iter();
        let count = operations.len();
        let reason = match self.state.leader {
            None => Refusal::NoLeader,
            Some(_) if count > self.raft.window.saturating_sub(self.state.proposals.len()) => Refusal::Full,
            Some(leader) => {
                let serial = self.state.proposals.add_all(number, operations);
                return if self.state.handover.is_some() {
                    // The proposal waits for the next leader.
                } else if leader == self.id {
                    self.append_own(serial)
                } else {
                    self.forward(Trigger::Added(serial))
                };
            }
        };
        (number..).take(count).for_each(|number| self.refuse(number, reason));
    }

    /// Forwards as many pending proposals to the leader as flow control allows.
    pub(super) fn forward(&mut self, trigger: Trigger) {
        let Some(leader) = self.state.leader else { return };
        let messages = forward_within::<M>(&mut self.state.proposals, trigger, &self.raft.limits, self.raft.forwarded);
        match trigger {
            Trigger::Applied if self.state.proposals.is_empty() => self.cancel_timer(Timer::Propose),
            Trigger::Tick { .. } if !self.state.proposals.is_empty() => self.set_timer(Timer::Propose),
            // Without this: mutant proposal_not_retransmitted.
            _ if !messages.is_empty() => self.set_timer(Timer::Propose),
            _ => {}
        }
        for (serial, operations) in messages {
            let first = Turn { incarnation: self.state.durable.incarnation, serial };
            self.send(leader, Body::Propose { first, operations });
        }
    }

    /// Retransmits the oldest pending proposals when due, since they may not have reached the leader.
    pub(super) fn propose_again(&mut self) {
        self.forward(Trigger::Tick {
            interval: self.raft.heartbeat_interval,
            timeout: self.raft.election_timeout.start,
        });
    }

    /// Appends the leader's own proposals, starting at `serial`.
    pub(super) fn append_own(&mut self, serial: u64) {
        let entries = self.admit_own(serial).collect::<Run<_>>();
        if !entries.is_empty() {
            self.append(entries);
        }
    }

    /// Appends a new leader's first entries: a no-op, and the pending proposals of its own application.
    pub(super) fn begin_term(&mut self) {
        let nothing = Entry { term: self.state.term(), payload: Payload::Nothing };
        let entries = iter::once(nothing).chain(self.admit_own(0)).collect();
        self.append(entries);
    }

    /// Returns the entries that the leader will append for its own application, starting at `serial`.
    fn admit_own(&mut self, serial: u64) -> impl Iterator<Item = Entry<Payload<M::Command>>> {
        let State { durable, role, proposals, .. } = &mut *self.state;
        let serial = serial.max(proposals.first());
        let waiting = proposals.from(serial).len();
        let known = match role {
            Role::Leader { sessions, .. } => {
                sessions.admit_all(self.id, Turn { incarnation: durable.incarnation, serial }, waiting)
            }
            _ => waiting,
        };
        let first = Turn { incarnation: durable.incarnation, serial: serial + known as u64 };
        let operations = proposals.from(first.serial).map(|(_, operation)| operation.clone());
        entries_of(durable.ballot.term, self.id, first, operations)
    }

    /// At the leader: handles proposals forwarded by another server.
    pub(super) fn on_propose(&mut self, from: Id, first: Turn, mut operations: Vec<Operation<M::Command>>) {
        if self.state.handover.is_some() {
            // The sender will retransmit the proposals.
            return;
        }
        let term = self.state.term();
        let Role::Leader { sessions, .. } = &mut self.state.role else { return };
        let known = sessions.admit_all(from, first, operations.len());
        operations.drain(..known);
        let first = Turn { serial: first.serial + known as u64, ..first };
        if !operations.is_empty() {
            self.append(entries_of(term, from, first, operations.into_iter()).collect());
        }
    }

    /// Returns the last proposal of each process in the whole log, including uncommitted entries.
    pub(super) fn sessions_of_log(&self) -> Sessions {
        let mut sessions = self.state.applied.clone();
        for entry in self.state.durable.log.entries(self.state.commit + 1..=u64::MAX) {
            if let Payload::Command(proposal) = &entry.payload {
                sessions.admit(proposal.process, proposal.turn);
            }
        }
        sessions
    }

    /// Applies the entries up to `commit`, and reports the results of its own proposals to the application. Returns the
    /// other processes whose proposals were among the entries.
    pub(super) fn apply(&mut self, commit: u64) -> ProcessSet {
        let mut others = ProcessSet::new();
        if commit <= self.state.commit {
            return others;
        }
        let state = &mut *self.state;
        let waited = state.proposals.len();
        let mut configuration = None;
        let entries = state.durable.log.entries(state.commit + 1..=commit);
        for (index, entry) in (state.commit + 1..).zip(entries) {
            state.uncompacted = state.uncompacted.saturating_add(weight_of_entry::<M>(&entry));
            let Proposal { process, turn, operation } = match &entry.payload {
                Payload::Nothing => continue,
                Payload::Configuration(committed) => {
                    let asked = state.reconfiguration.as_ref().map(|change| change.next);
                    configuration = configuration.filter(|_| configuration == asked).or(Some(*committed));
                    continue;
                }
                Payload::Command(proposal) => proposal,
            };
            state.applied.admit(*process, *turn);
            // Without this: mutant response_ignores_incarnation.
            let is_own = *process == self.id && turn.incarnation == state.durable.incarnation;
            let waiting = if is_own { state.proposals.applied(turn.serial) } else { None };
            if *process != self.id {
                others.insert(*process);
            }
            if let Some(indication) = carry_out(&mut state.machine, &mut state.clients, index, operation, waiting) {
                self.out.indicate(self.id, indication);
            }
        }
        self.state.commit = commit;
        // A leader does not forward its proposals, so it has no retransmission timer.
        if self.state.proposals.len() < waited && !self.state.is_leader() {
            self.forward(Trigger::Applied);
        }
        if let Some(configuration) = configuration {
            self.end_change(configuration);
        }
        self.answer_reads();
        self.compact();
        others
    }
}
