//! View changes (§4.2).

use super::state::Status;
use super::{Body, Replica, Timer};
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use crate::quorum::{ProcessSet, Quorums};
use stateright::actor::Id;

impl<P: Data> Replica<'_, P> {
    pub fn on_view_timeout(&mut self) {
        self.set_timer(Timer::View);
        self.check_outage();
        match self.state.status {
            Status::Recovering { .. } => self.request_recovery(),
            Status::ViewChange { started, .. } if !self.config.quorums.is_read_quorum(started) => {
                self.send_to_others(Body::StartViewChange);
            }
            _ => self.advance_view(self.view() + 1),
        }
    }

    /// The primary stops counting as live just before the first backup can time out. Its next heartbeat may
    /// arrive after two of the backup's own intervals have ended.
    pub fn note_live_primary(&mut self) {
        let settings = &self.config.settings;
        let intervals = settings.timeout.start.as_nanos() / settings.heartbeat.as_nanos();
        self.state.live_intervals = u32::try_from(intervals - 1).unwrap_or(u32::MAX).max(3);
    }

    /// The replica cannot return to the primary's view, so the primary must follow it.
    pub fn on_stale_heartbeat(&mut self, from: Id) {
        if matches!(self.state.status, Status::ViewChange { .. }) {
            self.send(from, Body::LaterView);
        }
    }

    /// Leaves all views before `view` permanently.
    pub fn advance_view(&mut self, view: u64) {
        self.state.durable.view = view;
        self.out.save(self.state.durable);
        self.state.live_intervals = 0;
        self.end_transfer();
        if let Status::Recovering { target, .. } = &mut self.state.status {
            *target = None;
            return;
        }
        self.state.status = Status::ViewChange { started: ProcessSet::new(), reported: ProcessSet::new(), best: None };
        self.set_timer(Timer::View);
        self.send_to_others(Body::StartViewChange);
        self.on_start_view_change(self.id);
    }

    pub fn on_start_view_change(&mut self, from: Id) {
        let Status::ViewChange { started, .. } = &mut self.state.status else { return };
        let quorums = self.config.quorums;
        if quorums.is_read_quorum(*started) {
            return;
        }
        started.insert(from);
        if quorums.is_read_quorum(*started) {
            let report = Body::DoViewChange { last_normal: self.state.last_normal, last: self.state.log.last() };
            self.send(self.primary(), report);
        }
    }

    pub fn on_do_view_change(&mut self, from: Id, last_normal: u64, last: Position) {
        let Status::ViewChange { reported, best, .. } = &mut self.state.status else { return };
        reported.insert(from);
        *best = Some((last_normal, last, from)).max(*best);
        let Some((_, last, source)) = *best else { return };
        if self.config.quorums.is_read_quorum(*reported) {
            self.join(source, last);
        }
    }

    /// Enters the current view once the replica has the log of `source` up to `last`.
    pub fn join(&mut self, source: Id, last: Position) {
        self.state.status = Status::Joining;
        self.start_transfer(source, last);
    }
}
