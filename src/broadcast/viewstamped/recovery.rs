//! Recovery (§4.3).

use super::state::Status;
use super::{Body, Replica};
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use crate::quorum::Quorums;
use stateright::actor::Id;

impl<P: Data> Replica<'_, P> {
    /// The request carries the saved view, so it moves replicas that are behind to that view.
    pub fn request_recovery(&mut self) {
        self.send_to_others(Body::Recovery(self.state.durable.incarnation));
    }

    pub fn on_recovery(&mut self, from: Id, nonce: u64) {
        if self.state.is_normal() {
            let last = (self.id == self.primary()).then_some(self.state.log.last());
            self.send(from, Body::RecoveryResponse { nonce, last });
        }
    }

    pub fn on_recovery_response(&mut self, from: Id, nonce: u64, last: Option<Position>) {
        let Status::Recovering { responded, target } = &mut self.state.status else { return };
        if nonce != self.state.durable.incarnation || self.state.transfer.is_some() {
            return;
        }
        responded.insert(from);
        *target = target.or(last);
        let Some(target) = *target else { return };
        if self.config.quorums.is_read_quorum(*responded) {
            self.start_transfer(self.primary(), target);
        }
    }
}
