//! Recovery (§4.3).

use super::state::Status;
use super::{Body, Replica};
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use crate::quorum::{ProcessSet, Quorums, majority};
use crate::recovery::Report;
use stateright::actor::Id;

/// The number of rounds of recovery requests without a majority to answer them, after which the failure is reported.
const FAILED_ROUNDS: u8 = 10;

impl<P: Data> Replica<'_, P> {
    /// The request carries the saved view, so it moves replicas that are behind to that view.
    pub fn request_recovery(&mut self) {
        self.send_to_others(Body::Recovery(self.state.durable.incarnation));
    }

    pub fn on_recovery(&mut self, from: Id, nonce: u64) {
        if self.state.is_normal() {
            let last = (self.id == self.primary()).then_some(self.state.log.last());
            self.send(from, Body::RecoveryResponse { nonce, last });
        } else if let Some(outage) = &mut self.state.outage {
            outage.recovering.insert(from);
        }
    }

    /// A report changes nothing in the protocol, and is withdrawn if delayed responses end the recovery after all.
    pub fn check_outage(&mut self) {
        if self.state.is_normal() {
            return;
        }
        let (replicas, is_recovering) = (self.config.quorums.processes(), self.state.is_recovering());
        let outage = self.state.outage.get_or_insert_default();
        let lost = outage.recovering.len() + usize::from(is_recovering);
        if lost + majority(replicas) <= replicas || outage.rounds == FAILED_ROUNDS {
            return;
        }
        (outage.recovering, outage.rounds) = (ProcessSet::new(), outage.rounds + 1);
        if outage.rounds == FAILED_ROUNDS {
            let reason = format!(
                "{lost} of {replicas} replicas of Viewstamped Replication have restarted, so no majority has the log; \
                 start a new group, and restart one replica at a time"
            );
            Report::Failed(reason).send(self.out);
        }
    }

    pub fn end_outage(&mut self) {
        let has_failed = self.state.outage.take().is_some_and(|outage| outage.rounds == FAILED_ROUNDS);
        if has_failed || self.state.is_recovering() && self.state.durable.incarnation > 0 {
            Report::Ended.send(self.out);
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
