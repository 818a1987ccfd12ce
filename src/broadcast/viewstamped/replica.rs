//! A replica during one step, and the dispatch of its messages.

use super::{Body, Message, State, Timer, Viewstamped};
use crate::event::{Data, Emit, others};
use crate::quorum::Quorums;
use crate::recovery::Report;
use stateright::actor::{Id, Out};

pub(super) struct Replica<'a, P: Data> {
    pub config: &'a Viewstamped<P>,
    pub id: Id,
    pub state: &'a mut State<P>,
    pub out: &'a mut Out<Viewstamped<P>>,
}

impl<P: Data> Replica<'_, P> {
    pub fn on_start(&mut self, is_restart: bool) {
        self.out.save(self.state.durable);
        self.set_timer(Timer::Heartbeat);
        self.set_timer(Timer::View);
        if is_restart {
            Report::Started.send(self.out);
            self.request_recovery();
        } else {
            self.become_normal();
        }
    }

    pub fn on_message(&mut self, from: Id, Message { view, body }: Message<P>) {
        if view > self.view() {
            // Without this: mutant joins_any_view_change.
            if body == Body::StartViewChange && self.state.live_intervals > 0 && from != self.primary() {
                return;
            }
            self.advance_view(view);
        }
        match body {
            Body::Recovery(nonce) => self.on_recovery(from, nonce),
            Body::Commit { .. } if view < self.view() => self.on_stale_heartbeat(from),
            _ if view < self.view() => {}
            Body::RecoveryResponse { nonce, last } => self.on_recovery_response(from, nonce, last),
            Body::NewState(piece) => self.on_new_state(from, piece),
            _ if self.state.is_recovering() => {}
            Body::Request(request) => self.on_request(from, request),
            Body::Prepare { previous, entries, commit } => self.on_prepare(previous, entries, commit),
            Body::Commit { last, commit } => {
                self.note_live_primary();
                self.on_prepare(last, [].into(), commit);
            }
            Body::PrepareOk(op) => self.on_prepare_ok(from, op),
            Body::StartViewChange | Body::LaterView => self.on_start_view_change(from),
            Body::DoViewChange { last_normal, last } => self.on_do_view_change(from, last_normal, last),
            Body::StartView(last) => self.on_prepare(last, [].into(), 0),
            Body::GetState(last) => self.on_get_state(from, last),
        }
    }

    pub fn view(&self) -> u64 {
        self.state.durable.view
    }

    pub fn primary(&self) -> Id {
        Id::from((self.view() % self.config.quorums.processes() as u64) as usize)
    }

    pub fn send(&mut self, to: Id, body: Body<P>) {
        self.out.wire(to, Message { view: self.view(), body });
    }

    pub fn send_to_others(&mut self, body: Body<P>) {
        self.out.wire_all(others(self.config.quorums.processes(), self.id), &Message { view: self.view(), body });
    }

    pub fn set_timer(&mut self, timer: Timer) {
        let settings = &self.config.settings;
        let range = match timer {
            Timer::Heartbeat => settings.heartbeat..settings.heartbeat,
            Timer::View => settings.timeout.clone(),
            Timer::Transfer => settings.timeout.start..settings.timeout.start,
        };
        self.out.set_timer(timer, range);
    }
}
