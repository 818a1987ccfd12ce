//! A process during one step, and the dispatch of its messages.

use super::state::Role;
use super::{Body, Message, State, Timer, Zab};
use crate::event::{Data, Emit, others};
use crate::quorum::Quorums;
use stateright::actor::{Id, Out};

pub(super) struct Process<'a, P: Data> {
    pub config: &'a Zab<P>,
    pub id: Id,
    pub state: &'a mut State<P>,
    pub out: &'a mut Out<Zab<P>>,
}

impl<P: Data> Process<'_, P> {
    pub fn on_start(&mut self) {
        self.save();
        self.set_timer(Timer::Heartbeat);
        self.set_timer(Timer::Election);
    }

    pub fn on_message(&mut self, from: Id, Message { epoch, body }: Message<P>) {
        let is_outdated = epoch < self.epoch();
        match body {
            Body::Elect => self.on_elect(from),
            Body::CurrentEpoch => self.on_current_epoch(from, epoch),
            Body::NewEpoch => self.on_new_epoch(from, epoch),
            Body::Ping { .. } if is_outdated => self.send(from, Body::CurrentEpoch),
            _ if is_outdated => {}
            Body::AckEpoch { accepted, last } => self.on_ack_epoch(from, accepted, last),
            Body::NewLeader(last) => self.on_propose(from, epoch, last, [].into()),
            Body::Fetch(last) => self.on_fetch(from, last),
            Body::History(piece) => self.on_history(from, piece),
            Body::Request(request) => self.on_request(from, request),
            Body::Propose { previous, entries } => self.on_propose(from, epoch, previous, entries),
            Body::Ack(index) => self.on_ack(from, index),
            Body::Commit(index) => self.on_commit(from, epoch, index),
            Body::Ping { last, commit } => {
                self.on_propose(from, epoch, last, [].into());
                self.on_commit(from, epoch, commit);
            }
        }
    }

    pub fn epoch(&self) -> u64 {
        self.state.durable.promised
    }

    /// Drops the current iteration of the protocol.
    pub fn restart_as(&mut self, role: Role) {
        self.state.role = role;
        self.state.leader = None;
        self.end_transfer();
        self.set_timer(Timer::Election);
    }

    pub fn save(&mut self) {
        self.out.save(self.state.durable.clone());
    }

    pub fn send(&mut self, to: Id, body: Body<P>) {
        self.out.wire(to, Message { epoch: self.epoch(), body });
    }

    pub fn send_to_others(&mut self, body: Body<P>) {
        self.out.wire_all(others(self.config.quorums.processes(), self.id), &Message { epoch: self.epoch(), body });
    }

    pub fn set_timer(&mut self, timer: Timer) {
        let settings = &self.config.settings;
        let range = match timer {
            Timer::Heartbeat => settings.heartbeat..settings.heartbeat,
            Timer::Election => settings.timeout.clone(),
            Timer::Transfer => settings.timeout.start..settings.timeout.start,
        };
        self.out.set_timer(timer, range);
    }
}
