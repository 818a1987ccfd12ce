//! Application requests: proposals are forwarded to the leader, and get a response when their slot is applied.

use super::server::Server;
use super::{Body, Role};
use crate::consensus::replicated_log::forwarding::{Trigger, forward_within};
use crate::consensus::replicated_log::operations::{carry_out, entries_of, weight_of_entry};
use crate::consensus::replicated_log::{
    Indication, Operation, Payload, Proposal, Refusal, Request, Run, Sessions, StateMachine, Turn,
};
use crate::event::Emit;
use crate::quorum::{ProcessSet, Quorums};
use stateright::actor::Id;

/// The placeholder term of all entries. Their ballots change, and are stored outside the log.
const TERM: u64 = 1;

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    pub(super) fn on_request(&mut self, request: Request<M::Command>) {
        match request {
            Request::Propose { number, command } => self.propose(number, [Operation::Apply(command)].into_iter()),
            Request::ProposeAll { number, commands } => {
                self.propose(number, commands.into_iter().map(Operation::Apply))
            }
            Request::Open { number } => {
                self.propose(number, [Operation::Open { limit: self.paxos.sessions }].into_iter())
            }
            Request::ProposeOnce { number, session, serial, command } => {
                self.propose(number, [Operation::ApplyOnce { session, serial, command }].into_iter());
            }
            Request::Read { number, query } => self.read(number, query),
            Request::Reconfigure { number, .. } | Request::Transfer { number, .. } => {
                self.refuse(number, Refusal::Unsupported)
            }
        }
    }

    pub(super) fn refuse(&mut self, number: u64, reason: Refusal) {
        self.out.indicate(self.id, Indication::Refused { number, reason });
    }

    pub(super) fn turn(&self, serial: u64) -> Turn {
        Turn { incarnation: self.state.acceptor.durable.incarnation, serial }
    }

    fn propose(&mut self, number: u64, operations: impl ExactSizeIterator<Item = Operation<M::Command>>) {
        if self.state.proposals.len() + operations.len() > self.paxos.window {
            return (number..).take(operations.len()).for_each(|number| self.refuse(number, Refusal::Full));
        }
        let serial = self.state.proposals.add_all(number, operations);
        self.submit_all(serial, Trigger::Added(serial));
    }

    /// Records the leader. If it is new, resubmits all pending proposals and reads.
    #[inline]
    pub(super) fn follow(&mut self, leader: Id) {
        if self.state.leader.replace(leader).is_none() {
            self.state.transfers.clear();
            self.submit_all(self.state.proposals.first(), Trigger::NewLeader);
            self.ask_to_read();
        }
    }

    pub(super) fn ask_leader_again(&mut self) {
        let (interval, timeout) = (self.paxos.heartbeat_interval, self.paxos.election_timeout.start);
        self.forward(Trigger::Tick { interval, timeout });
        self.ask_to_read();
    }

    /// Submits the pending proposals to the leader, starting at `serial`.
    fn submit_all(&mut self, serial: u64, trigger: Trigger) {
        let (first, proposals) = (self.turn(serial), &self.state.proposals);
        if let Role::Leader(leader) = &mut self.state.role {
            let operations = proposals.from(serial).map(|(_, operation)| operation.clone());
            let entries = admit(&mut leader.sessions, self.id, first, operations);
            return self.append(entries);
        }
        self.forward(trigger);
    }

    /// Forwards as many pending proposals to the leader as flow control allows.
    pub(super) fn forward(&mut self, trigger: Trigger) {
        let Some(leader) = self.state.leader else { return };
        let (limits, window) = (&self.paxos.limits, self.paxos.forwarded);
        for (serial, operations) in forward_within::<M>(&mut self.state.proposals, trigger, limits, window) {
            self.send(leader, Body::Propose(self.turn(serial), operations));
        }
    }

    pub(super) fn on_propose(&mut self, from: Id, first: Turn, operations: Vec<Operation<M::Command>>) {
        if let Role::Leader(leader) = &mut self.state.role {
            let entries = admit(&mut leader.sessions, from, first, operations.into_iter());
            self.append(entries);
        }
    }

    /// Applies the slots up to `decided`. Returns the servers whose proposals were applied.
    pub(super) fn apply(&mut self, decided: u64) -> ProcessSet {
        let (mut proposers, slots) = (ProcessSet::new(), self.state.decided() + 1..=decided);
        if slots.is_empty() {
            return proposers;
        }
        let state = &mut *self.state;
        let waited = state.proposals.len();
        for (slot, entry) in slots.clone().zip(state.acceptor.durable.log.entries(slots)) {
            state.uncompacted += weight_of_entry::<M>(&entry);
            let Payload::Command(Proposal { process, turn, operation }) = &entry.payload else { continue };
            // Adjacent slots may come from different leaders, so a proposal may be decided twice, or without its
            // predecessor.
            if state.applied.admit(*process, *turn) {
                proposers.insert(*process);
                let is_own = (*process, turn.incarnation) == (self.id, state.acceptor.durable.incarnation);
                let waiting = if is_own { state.proposals.applied(turn.serial) } else { None };
                if let Some(answer) = carry_out(&mut state.machine, &mut state.clients, slot, operation, waiting) {
                    self.out.indicate(self.id, answer);
                }
            }
        }
        state.acceptor.votes.decide(decided);
        if state.proposals.len() < waited && state.leader != Some(self.id) {
            self.forward(Trigger::Applied);
        }
        self.answer_reads();
        self.compact();
        proposers
    }
}

/// Returns entries for the proposals of `server` that continue its sequence in the log.
fn admit<C>(
    sessions: &mut Sessions,
    server: Id,
    first: Turn,
    mut operations: impl ExactSizeIterator<Item = Operation<C>>,
) -> Run<Payload<C>> {
    let known = sessions.admit_all(server, first, operations.len());
    // `skip` would hide the length, and the entries would be copied once more.
    operations.by_ref().take(known).for_each(drop);
    entries_of(TERM, server, Turn { serial: first.serial + known as u64, ..first }, operations).collect()
}
