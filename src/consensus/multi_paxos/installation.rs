//! Snapshots: each server takes its own, and sends it to a follower or candidate that needs compacted slots.
//!
//! The sender keeps a window of parts in flight. While a transfer makes progress, the sender does not switch to a newer
//! snapshot, or a slow receiver would never finish.

use super::server::Server;
use super::{Body, Role, State};
use crate::consensus::replicated_log::catch_up::CatchUp;
use crate::consensus::replicated_log::compaction::{Applied, restore};
use crate::consensus::replicated_log::forwarding::Trigger;
use crate::consensus::replicated_log::operations::covered;
use crate::consensus::replicated_log::sending::Retry;
use crate::consensus::replicated_log::snapshot::{Arrived, Header, Part, Transfer};
use crate::consensus::replicated_log::{PieceOf, SnapshotOf, StateMachine};
use crate::event::Emit;
use crate::quorum::Quorums;
use stateright::actor::Id;
use std::sync::Arc;

impl<M: StateMachine, Q: Quorums> Server<'_, M, Q> {
    pub(super) fn compact(&mut self) {
        let Some(compaction) = self.paxos.compaction else { return };
        if self.postpones_compaction() {
            return;
        }
        let State { members, acceptor, machine, clients, applied, uncompacted, .. } = &mut *self.state;
        let header = |last| Header { last, configuration: *members, sessions: applied.clone() };
        let applied = Applied { index: acceptor.votes.decided, machine, clients, uncompacted };
        if compaction.compact(self.id, &mut acceptor.durable, applied, header).is_some() {
            self.save();
        }
    }

    /// Returns whether a follower that is catching up from a snapshot still needs the log.
    fn postpones_compaction(&mut self) -> bool {
        let State { acceptor, role: Role::Leader(leader), uncompacted, machine, transfers, arrival, .. } =
            &mut *self.state
        else {
            return false;
        };
        let (durable, applied) = (&acceptor.durable, acceptor.votes.decided);
        CatchUp { durable, transfers, arrival, applied, uncompacted: *uncompacted, size: machine.size() }
            .postpones_compaction(|follower| Some(leader.followers.get(usize::from(follower))?.voted))
    }

    /// Restores the state machine, and all other state derived from the log, from the server's snapshot.
    pub(super) fn load_snapshot(&mut self) {
        let state = &mut *self.state;
        let Some(snapshot) = &state.acceptor.durable.snapshot else { return };
        (state.machine, state.applied, state.uncompacted) =
            (self.paxos.machine.clone(), snapshot.header.sessions.clone(), 0);
        state.clients = restore(&mut state.machine, snapshot);
        state.acceptor.votes.decide(snapshot.header.last.index);
    }

    /// Begins a transfer to a server, or retries the one in progress.
    #[cold]
    pub(super) fn send_snapshot(&mut self, to: Id) {
        match self.state.transfers.get_mut(&to).map(|transfer| transfer.retry(&self.paxos.limits)) {
            Some(Retry::Part(part)) => self.send_part(to, part),
            Some(Retry::Probe(round)) => self.send(to, Body::Confirm(round)),
            None => {
                let snapshot = self.state.acceptor.durable.snapshot.clone();
                let transfer =
                    Transfer { snapshot: snapshot.expect("a snapshot stands for what is forgotten"), number: 0 };
                self.send_part(to, transfer.part(0));
                self.state.transfers.insert(to, transfer);
            }
        }
    }

    /// Ends the snapshot transfer to a server that has caught up to that snapshot.
    pub(super) fn end_transfer(&mut self, to: Id, reached: u64) {
        if self.state.transfers.get(&to).is_some_and(|transfer| transfer.snapshot.header.last.index <= reached) {
            self.state.transfers.remove(&to);
        }
    }

    pub(super) fn send_part(&mut self, to: Id, part: Part<PieceOf<M>>) {
        self.send(to, Body::Part(Box::new(part)));
    }

    pub(super) fn on_needs_part(&mut self, from: Id, number: u64) {
        let Some(transfer) = self.state.transfers.get_mut(&from) else { return };
        for part in transfer.advance(number, &self.paxos.limits) {
            self.send_part(from, part);
        }
    }

    pub(super) fn on_part(&mut self, from: Id, part: Part<PieceOf<M>>) {
        if part.header.last.index <= self.state.acceptor.reached() {
            return;
        }
        self.await_leader();
        match self.state.arrival.take(part) {
            Arrived::Needs(number) => self.send(from, Body::NeedsPart(number)),
            Arrived::Whole(snapshot) => {
                self.install(snapshot);
                match self.state.role {
                    Role::Follower => self.send(from, Body::Accepted(self.state.decided())),
                    _ => self.recover(),
                }
            }
        }
    }

    fn install(&mut self, snapshot: SnapshotOf<M>) {
        self.state.acceptor.durable.log.begin_after(snapshot.header.last);
        self.state.acceptor.durable.snapshot = Some(Arc::new(snapshot));
        self.load_snapshot();
        self.save();
        let own = self.state.applied.last(self.id).filter(|turn| *turn == self.turn(turn.serial));
        while let Some(waiting) = own.and_then(|turn| self.state.proposals.take_up_to(turn.serial)) {
            self.out.indicate(self.id, covered(&self.state.clients, waiting));
        }
        self.forward(Trigger::Applied);
        self.answer_reads();
    }
}
