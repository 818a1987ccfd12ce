//! ReadIndex: linearizable reads that add no entry to the log.
//!
//! 1. A leader knows the commit index only after it has committed an entry of its own term. Reads wait until then.
//! 2. The leader starts a numbered round of heartbeats. A server that confirms the round is still in the leader's term.
//!    Once a quorum confirms, no other leader was elected before the round started, so the leader knows every committed
//!    entry.
//! 3. A server that requested a read before the round started serves it after applying the log up to the leader's
//!    commit index.
//!
//! Any server can serve reads: a follower gets the index from the leader and reads its own state machine. Lost requests
//! are retransmitted.
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.3.5 (syncing leader logs: the no-op entry, and heartbeats
//! to a majority before the response); Ongaro's dissertation (2014), §6.4.
//!
//! Cost: 2(n-1) messages and one round trip for all pending reads, and two more messages for those at a follower.

use super::message::Body;
use super::server::Server;
use super::state::{Role, Timer};
use crate::consensus::replicated_log::{Indication, Refusal, StateMachine, Turn};
use stateright::actor::Id;

impl<M: StateMachine> Server<'_, M> {
    /// Handles a read request from the application.
    pub(super) fn read(&mut self, number: u64, query: M::Command) {
        let reason = match self.state.leader {
            None => Refusal::NoLeader,
            // Without this: mutant pending_reads_unbounded.
            Some(_) if self.state.reads.len() >= self.raft.window => Refusal::Full,
            Some(leader) => {
                self.state.reads.add(number, query);
                return self.ask_to_read(leader);
            }
        };
        self.refuse(number, reason);
    }

    /// Requests the read index for this server's pending reads from the leader.
    pub(super) fn ask_to_read(&mut self, leader: Id) {
        let Some(serial) = self.state.reads.unconfirmed() else { return };
        let turn = Turn { incarnation: self.state.durable.incarnation, serial };
        if leader == self.id {
            return self.on_read(self.id, turn);
        }
        self.send(leader, Body::Read { turn });
        // Without this: mutant read_request_not_retransmitted.
        self.set_timer(Timer::Read);
    }

    /// Retransmits the ReadIndex request, which may not have reached the leader.
    pub(super) fn ask_to_read_again(&mut self) {
        if let Some(leader) = self.state.leader {
            self.ask_to_read(leader);
        }
    }

    /// At the leader: handles a ReadIndex request. The next round confirms its leadership for these reads.
    pub(super) fn on_read(&mut self, from: Id, turn: Turn) {
        if let Role::Leader { rounds, .. } = &mut self.state.role {
            match rounds.enrol(from, turn) {
                Some((turn, index)) => self.let_read(from, turn, index),
                None => self.begin_round(),
            }
        }
    }

    /// Begins a round if one is needed, none is in flight, and an entry of the leader's own term is committed.
    pub(super) fn begin_round(&mut self) {
        let term = self.state.term();
        let Role::Leader { rounds, .. } = &mut self.state.role else { return };
        // Without this: mutant reads_before_commit_in_own_term.
        if rounds.is_due()
            && self.state.durable.log.term_at(self.state.commit) == Some(term)
            && let Some(round) = rounds.begin()
        {
            self.send_round();
            self.on_confirmed(self.id, round);
        }
    }

    /// Retransmits the current round, or ends it: in a new configuration, its confirmations may already be a quorum.
    pub(super) fn retry_round(&mut self) {
        let Role::Leader { rounds, .. } = &self.state.role else { return };
        let Some(current) = rounds.current() else { return };
        // Without this: mutant read_waits_for_removed_voter.
        if self.state.configurations.current().is_quorum(rounds.confirmed()) {
            return self.on_confirmed(self.id, current);
        }
        self.send_round();
    }

    /// Sends the current round to all voters that have not confirmed it.
    fn send_round(&mut self) {
        let Role::Leader { rounds, .. } = &self.state.role else { return };
        let Some(round) = rounds.current() else { return };
        let confirmed = rounds.confirmed();
        for voter in self.other_voters().difference(confirmed).iter() {
            self.send(voter, Body::Confirm { round });
        }
    }

    /// Confirms a round of the leader.
    pub(super) fn on_confirm(&mut self, from: Id, round: u64) {
        if !self.state.is_leader() {
            self.follow(from);
            self.send(from, Body::Confirmed { round });
        }
    }

    /// Records a confirmation, possibly the leader's own. Once a quorum has confirmed the round, its reads get their
    /// read index.
    pub(super) fn on_confirmed(&mut self, from: Id, round: u64) {
        let Role::Leader { rounds, .. } = &mut self.state.role else { return };
        rounds.confirm(round, from);
        let readers = rounds.end(self.state.configurations.current(), self.state.commit);
        if readers.is_empty() {
            return;
        }
        let index = self.state.commit;
        for (reader, turn) in readers {
            if reader == self.id {
                self.state.reads.confirm(turn.serial, index);
            } else {
                self.let_read(reader, turn, index);
            }
        }
        self.answer_reads();
        self.begin_round();
    }

    /// Sends the read index and the commit index to another server.
    fn let_read(&mut self, reader: Id, turn: Turn, index: u64) {
        self.send(reader, Body::MayRead { turn, index });
        self.tell_commit(reader);
    }

    /// Handles the leader's response with the read index for this server's reads.
    pub(super) fn on_may_read(&mut self, turn: Turn, index: u64) {
        // Without this: mutant read_index_of_earlier_incarnation.
        if turn.incarnation == self.state.durable.incarnation {
            self.state.reads.confirm(turn.serial, index);
            self.answer_reads();
        }
    }

    /// Serves the reads whose read index has been applied.
    pub(super) fn answer_reads(&mut self) {
        while let Some(read) = self.state.reads.take(self.state.commit) {
            let output = self.state.machine.read(&read.query);
            self.indicate(Indication::Answered { number: read.number, output });
            if self.state.reads.is_empty() {
                self.cancel_timer(Timer::Read);
            }
        }
    }
}
