//! The election, and phase 1: a prospective leader gets a new epoch promised, and finds the most recent history.

use super::state::Role;
use super::{Body, Process};
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use crate::quorum::{ProcessSet, Quorums};
use stateright::actor::Id;

impl<P: Data> Process<'_, P> {
    pub fn on_election_timeout(&mut self) {
        self.restart_as(Role::Electing { supporters: ProcessSet::new(), highest: 0 });
        self.send_to_others(Body::Elect);
        self.on_elect(self.id);
    }

    /// Step f.1.1. A process that has a leader does not respond, so an isolated process deposes no leader.
    pub fn on_elect(&mut self, from: Id) {
        if matches!(self.state.role, Role::Looking | Role::Electing { .. }) {
            self.send(from, Body::CurrentEpoch);
        }
    }

    /// Step l.1.1.
    pub fn on_current_epoch(&mut self, from: Id, epoch: u64) {
        match &mut self.state.role {
            Role::Electing { supporters, highest } => {
                supporters.insert(from);
                *highest = epoch.max(*highest);
                if self.config.quorums.is_read_quorum(*supporters) {
                    let highest = *highest;
                    self.propose_epoch_after(highest);
                }
            }
            // The sender has promised an epoch that has no leader, and can follow only a later one.
            Role::Leading { .. } if epoch > self.state.durable.promised => self.propose_epoch_after(epoch),
            _ => {}
        }
    }

    fn propose_epoch_after(&mut self, highest: u64) {
        self.on_new_epoch(self.id, highest + 1);
        self.state.role = Role::Discovering { promisers: ProcessSet::new(), best: None };
        self.send_to_others(Body::NewEpoch);
    }

    /// Step f.1.2. A process acknowledges an epoch only once, so an epoch has at most one leader.
    pub fn on_new_epoch(&mut self, from: Id, epoch: u64) {
        // Without this: mutant epoch_acknowledged_twice.
        if epoch > self.epoch() {
            self.promise(epoch);
            let durable = &self.state.durable;
            self.send(from, Body::AckEpoch { accepted: durable.accepted, last: durable.history.last() });
        }
    }

    pub fn promise(&mut self, epoch: u64) {
        self.state.durable.promised = epoch;
        self.save();
        self.restart_as(Role::Following);
    }

    /// Step l.1.2.
    pub fn on_ack_epoch(&mut self, from: Id, accepted: u64, last: Position) {
        let (Role::Discovering { promisers, best }, None) = (&mut self.state.role, &self.state.transfer) else {
            return;
        };
        promisers.insert(from);
        *best = Some((accepted, last, from)).max(*best);
        let Some((_, last, source)) = *best else { return };
        if self.config.quorums.is_read_quorum(*promisers) {
            self.start_transfer(source, last);
        }
    }
}
