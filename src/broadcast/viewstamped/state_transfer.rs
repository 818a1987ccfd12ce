//! State transfer (§5.2), which also carries the logs of view changes and recovery.

use super::{Body, Replica, Timer};
use crate::broadcast::primary_log::{Piece, Transfer};
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use stateright::actor::Id;

impl<P: Data> Replica<'_, P> {
    pub fn start_transfer(&mut self, source: Id, target: Position) {
        self.state.transfer = Some(Transfer::new(&self.state.log, source, target));
        self.continue_transfer();
    }

    pub fn continue_transfer(&mut self) {
        let Some(transfer) = &self.state.transfer else { return };
        if !transfer.is_complete() {
            self.send(transfer.source, Body::GetState(transfer.copy.last()));
            self.set_timer(Timer::Transfer);
            return;
        }
        self.state.log = transfer.copy.clone();
        self.end_transfer();
        if self.id == self.primary() {
            self.send_to_others(Body::StartView(self.state.log.last()));
        }
        self.acknowledge();
        if !self.state.is_normal() {
            self.become_normal();
        }
    }

    pub fn end_transfer(&mut self) {
        self.state.transfer = None;
        self.out.cancel_timer(Timer::Transfer);
    }

    pub fn on_get_state(&mut self, from: Id, last: Position) {
        self.note_response(from);
        self.send(from, Body::NewState(Piece::of(&self.state.log, last, &self.config.settings)));
    }

    pub fn on_new_state(&mut self, from: Id, piece: Piece<P>) {
        let Some(transfer) = &mut self.state.transfer else { return };
        if transfer.receive(from, piece) {
            self.set_timer(Timer::View);
            self.continue_transfer();
        } else {
            // The response is queued behind duplicates. Asking again would add to them.
            self.set_timer(Timer::Transfer);
        }
    }
}
