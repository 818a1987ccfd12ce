//! Phase 3: the leader proposes, and commits what a majority has saved.

use super::state::Role;
use super::{Body, Process, Timer};
use crate::broadcast::primary_log::{Entries, Forwarded};
use crate::consensus::replicated_log::{Position, forwarding::Trigger};
use crate::event::{Data, Emit};
use stateright::actor::Id;

impl<P: Data> Process<'_, P> {
    pub fn on_broadcast(&mut self, payload: P) {
        let added = self.state.client.broadcast(self.id, payload);
        self.forward(added);
    }

    /// Requests go only to a leader that has committed its initial history. This ensures primary integrity.
    fn forward(&mut self, trigger: Trigger) {
        let Some(leader) = self.state.leader else { return };
        for request in self.state.client.forward(trigger, &self.config.settings) {
            self.send(leader, Body::Request(request));
        }
    }

    /// Step l.3.1.
    pub fn on_request(&mut self, from: Id, request: Forwarded<P>) {
        let Role::Leading { client_table, .. } = &mut self.state.role else { return };
        let Some(entries) = request.admit(client_table, from, self.state.durable.promised) else { return };
        let previous = self.state.durable.history.last();
        self.state.durable.history.append(entries.clone());
        self.save();
        self.send_to_others(Body::Propose { previous, entries });
        self.acknowledge(self.id);
    }

    /// Step f.3.2. Handles any message that describes the leader's history, and first synchronizes if necessary.
    pub fn on_propose(&mut self, leader: Id, epoch: u64, previous: Position, entries: Entries<P>) {
        if epoch > self.epoch() {
            self.promise(epoch);
        }
        self.state.role = Role::Following;
        self.set_timer(Timer::Election);
        let is_behind = (self.state.durable.accepted, self.state.durable.history.last()) < (epoch, previous);
        if is_behind && self.state.transfer.is_none() {
            self.start_transfer(leader, previous);
        }
        if self.state.transfer.is_some() {
            return;
        }
        if previous == self.state.durable.history.last() && !entries.is_empty() {
            self.state.durable.history.append(entries);
            self.save();
        }
        self.acknowledge(leader);
    }

    pub fn acknowledge(&mut self, leader: Id) {
        self.send(leader, Body::Ack(self.state.durable.history.last().index));
    }

    /// Steps l.2.2 and l.3.2.
    pub fn on_ack(&mut self, from: Id, index: u64) {
        self.note_response(from);
        let Role::Leading { acknowledgements, .. } = &mut self.state.role else { return };
        let Some(committed) = acknowledgements.record(from, index) else { return };
        if self.state.leader.is_none() || committed > self.state.delivered() {
            self.send_to_others(Body::Commit(committed));
            self.on_commit(self.id, self.epoch(), committed);
        }
    }

    /// Postpones the leader's next election while a majority responds.
    pub fn note_response(&mut self, from: Id) {
        let Role::Leading { acknowledgements, .. } = &mut self.state.role else { return };
        if acknowledgements.confirms(self.id, from) {
            self.set_timer(Timer::Election);
        }
    }

    /// Steps f.2.2 and f.3.3.
    pub fn on_commit(&mut self, leader: Id, epoch: u64, index: u64) {
        if self.state.durable.accepted != epoch {
            return;
        }
        let mut has_own = false;
        for delivery in self.state.client.deliver(self.id, &self.state.durable.history, index) {
            has_own |= delivery.sender == self.id;
            self.out.indicate(self.id, delivery);
        }
        if self.state.leader.replace(leader).is_none() {
            self.forward(Trigger::NewLeader);
        } else if has_own {
            self.forward(Trigger::Applied);
        }
    }

    pub fn on_heartbeat(&mut self) {
        self.set_timer(Timer::Heartbeat);
        if matches!(self.state.role, Role::Leading { .. }) {
            let (last, commit) = (self.state.durable.history.last(), self.state.delivered());
            self.send_to_others(if self.state.leader.is_some() {
                Body::Ping { last, commit }
            } else {
                Body::NewLeader(last)
            });
            self.note_response(self.id);
        }
        let settings = &self.config.settings;
        self.forward(Trigger::Tick { interval: settings.heartbeat, timeout: settings.timeout.start });
    }
}
