//! Normal operation (§4.1).

use super::state::Status;
use super::{Body, Replica, Timer};
use crate::broadcast::primary_log::{Acknowledgements, Entries, Forwarded};
use crate::consensus::replicated_log::{Position, forwarding::Trigger};
use crate::event::{Data, Emit};
use crate::quorum::Quorums;
use stateright::actor::Id;

impl<P: Data> Replica<'_, P> {
    /// Enters the current view, whose log the replica must have.
    pub fn become_normal(&mut self) {
        self.end_outage();
        self.state.last_normal = self.view();
        self.state.status = if self.id == self.primary() {
            let acknowledgements = Acknowledgements::new(self.config.quorums.processes());
            Status::Primary { acknowledgements, client_table: self.state.client.table_of(&self.state.log) }
        } else {
            Status::Backup
        };
        self.forward(Trigger::NewLeader);
    }

    pub fn on_broadcast(&mut self, payload: P) {
        let added = self.state.client.broadcast(self.id, payload);
        self.forward(added);
    }

    fn forward(&mut self, trigger: Trigger) {
        if self.state.is_normal() {
            for request in self.state.client.forward(trigger, &self.config.settings) {
                self.send(self.primary(), Body::Request(request));
            }
        }
    }

    pub fn on_request(&mut self, from: Id, request: Forwarded<P>) {
        let Status::Primary { client_table, .. } = &mut self.state.status else { return };
        let Some(entries) = request.admit(client_table, from, self.state.durable.view) else { return };
        let previous = self.state.log.last();
        self.state.log.append(entries.clone());
        self.send_to_others(Body::Prepare { previous, entries, commit: self.state.delivered() });
        self.acknowledge();
    }

    /// Handles any message that describes the primary's log.
    pub fn on_prepare(&mut self, previous: Position, entries: Entries<P>, commit: u64) {
        self.set_timer(Timer::View);
        if matches!(self.state.status, Status::ViewChange { .. }) {
            self.join(self.primary(), previous);
        } else if self.state.transfer.is_none() && previous > self.state.log.last() {
            self.start_transfer(self.primary(), previous);
        }
        if self.state.transfer.is_none() && previous == self.state.log.last() {
            self.state.log.append(entries);
        }
        if self.state.is_normal() {
            self.acknowledge();
            self.commit(commit);
        }
    }

    pub fn acknowledge(&mut self) {
        self.send(self.primary(), Body::PrepareOk(self.state.log.last().index));
    }

    pub fn on_prepare_ok(&mut self, from: Id, op: u64) {
        self.note_response(from);
        let Status::Primary { acknowledgements, .. } = &mut self.state.status else { return };
        let Some(committed) = acknowledgements.record(from, op) else { return };
        self.commit(committed);
    }

    /// Postpones the primary's view change while a majority responds.
    pub fn note_response(&mut self, from: Id) {
        let Status::Primary { acknowledgements, .. } = &mut self.state.status else { return };
        if acknowledgements.confirms(self.id, from) {
            self.set_timer(Timer::View);
        }
    }

    fn commit(&mut self, op: u64) {
        let mut has_own = false;
        for delivery in self.state.client.deliver(self.id, &self.state.log, op) {
            has_own |= delivery.sender == self.id;
            self.out.indicate(self.id, delivery);
        }
        if has_own {
            self.forward(Trigger::Applied);
        }
    }

    pub fn on_heartbeat(&mut self) {
        self.set_timer(Timer::Heartbeat);
        self.state.live_intervals = self.state.live_intervals.saturating_sub(1);
        if matches!(self.state.status, Status::Primary { .. }) {
            self.note_live_primary();
            self.send_to_others(Body::Commit { last: self.state.log.last(), commit: self.state.delivered() });
            self.note_response(self.id);
        }
        let settings = &self.config.settings;
        self.forward(Trigger::Tick { interval: settings.heartbeat, timeout: settings.timeout.start });
    }
}
