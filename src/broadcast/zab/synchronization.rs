//! Phase 2: the leader, and then each follower, replaces its history with the initial history of the epoch.

use super::state::Role;
use super::{Body, Process, Timer};
use crate::broadcast::primary_log::{Acknowledgements, Piece, Transfer};
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use crate::quorum::Quorums;
use stateright::actor::Id;

impl<P: Data> Process<'_, P> {
    pub fn start_transfer(&mut self, source: Id, target: Position) {
        self.state.transfer = Some(Transfer::new(&self.state.durable.history, source, target));
        self.continue_transfer();
    }

    /// Step f.2.1, once the history has arrived. It must be saved atomically with its epoch.
    pub fn continue_transfer(&mut self) {
        let Some(transfer) = &self.state.transfer else { return };
        let source = transfer.source;
        if !transfer.is_complete() {
            self.send(source, Body::Fetch(transfer.copy.last()));
            self.set_timer(Timer::Transfer);
            return;
        }
        self.state.durable.history = transfer.copy.clone();
        self.state.durable.accepted = self.epoch();
        self.save();
        self.end_transfer();
        match self.state.role {
            Role::Discovering { .. } => self.lead(),
            _ => self.acknowledge(source),
        }
    }

    /// Step l.2.1.
    fn lead(&mut self) {
        let history = &self.state.durable.history;
        let acknowledgements = Acknowledgements::new(self.config.quorums.processes());
        self.state.role = Role::Leading { acknowledgements, client_table: self.state.client.table_of(history) };
        self.send_to_others(Body::NewLeader(history.last()));
        self.acknowledge(self.id);
    }

    pub fn end_transfer(&mut self) {
        self.state.transfer = None;
        self.out.cancel_timer(Timer::Transfer);
    }

    pub fn on_fetch(&mut self, from: Id, last: Position) {
        self.note_response(from);
        self.send(from, Body::History(Piece::of(&self.state.durable.history, last, &self.config.settings)));
    }

    pub fn on_history(&mut self, from: Id, piece: Piece<P>) {
        let Some(transfer) = &mut self.state.transfer else { return };
        if transfer.receive(from, piece) {
            self.set_timer(Timer::Election);
            self.continue_transfer();
        } else {
            // The response is queued behind duplicates. Asking again would add to them.
            self.set_timer(Timer::Transfer);
        }
    }
}
