//! Linearizable reads that use no slot. A write quorum confirms that it has promised no higher ballot, so no later
//! leader had a read quorum when the read was requested. The read then waits until everything that this leader has
//! decided is applied.

use super::server::Server;
use super::{Body, Role};
use crate::consensus::replicated_log::{Indication, Refusal, StateMachine, Turn};
use crate::event::Emit;
use crate::quorum::Quorums;
use stateright::actor::Id;

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    pub(super) fn read(&mut self, number: u64, query: M::Command) {
        if self.state.reads.len() >= self.paxos.window {
            return self.refuse(number, Refusal::Full);
        }
        self.state.reads.add(number, query);
        self.ask_to_read();
    }

    pub(super) fn ask_to_read(&mut self) {
        if let (Some(leader), Some(serial)) = (self.state.leader, self.state.reads.unconfirmed()) {
            self.send(leader, Body::Read(self.turn(serial)));
        }
    }

    pub(super) fn on_read(&mut self, from: Id, turn: Turn) {
        let Role::Leader(leader) = &mut self.state.role else { return };
        match leader.rounds.enrol(from, turn) {
            Some((turn, slot)) => self.send(from, Body::MayRead(turn, slot)),
            None => self.begin_round(),
        }
    }

    /// Starts a confirmation round once all recovered slots are decided. Until then the leader does not know which of
    /// them a read must see, and a read that waited for all would block forever if the next leader recovers fewer.
    pub(super) fn begin_round(&mut self) {
        let decided = self.state.decided();
        let Role::Leader(leader) = &mut self.state.role else { return };
        // Without this: mutant reads_before_recovery_completes.
        if decided >= leader.recovered
            && let Some(round) = leader.rounds.begin()
        {
            self.send_to_others(&Body::Confirm(round));
            self.on_confirmed(self.id, round);
        }
    }

    pub(super) fn on_confirmed(&mut self, from: Id, round: u64) {
        let decided = self.state.decided();
        let Role::Leader(leader) = &mut self.state.role else { return };
        leader.rounds.confirm(round, from);
        // Without this: mutant leader_read_without_quorum.
        if self.paxos.quorums.is_write_quorum(leader.rounds.confirmed()) {
            for (reader, turn) in leader.rounds.serve(decided) {
                self.send(reader, Body::MayRead(turn, decided));
                self.send_heartbeat(reader);
            }
            self.begin_round();
        }
    }

    pub(super) fn on_may_read(&mut self, turn: Turn, slot: u64) {
        // Without this: mutant read_index_of_earlier_incarnation.
        if turn == self.turn(turn.serial) {
            self.state.reads.confirm(turn.serial, slot);
            self.answer_reads();
        }
    }

    pub(super) fn answer_reads(&mut self) {
        while let Some(read) = self.state.reads.take(self.state.acceptor.votes.decided) {
            let output = self.state.machine.read(&read.query);
            self.out.indicate(self.id, Indication::Answered { number: read.number, output });
        }
    }
}
