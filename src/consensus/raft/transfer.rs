//! Leadership transfer to another voter, without waiting for an election timeout.
//!
//! 1. The leader stops appending proposals. Its own application's proposals wait, and forwarded ones are retransmitted.
//! 2. Once the target has the leader's whole log, the leader sends it `TimeoutNow`, and repeats that with every
//!    heartbeat.
//! 3. The target starts an election immediately. It skips PreVote, which servers that hear from a leader would deny.
//!    Its log is up to date, so every server can vote for it.
//! 4. The former leader sees the higher term, follows the new leader, and forwards its pending proposals.
//!
//! If this takes longer than an election timeout, the transfer fails and the leader resumes. Safety does not depend on
//! the transfer, because the target is elected like any other leader.
//!
//! A leader that steps down after its own removal transfers leadership to a voter that has its whole log, if there is
//! one.
//!
//! Source: Ongaro's dissertation (2014), §3.10.
//!
//! Cost: one message in addition to the election.

use super::message::Body;
use super::server::Server;
use super::state::{Handover, Role, Timer};
use crate::consensus::replicated_log::{Indication, Refusal, StateMachine};
use stateright::actor::Id;

impl<M: StateMachine> Server<'_, M> {
    /// Handles the application's request for a leadership transfer.
    pub(super) fn transfer(&mut self, number: u64, to: Id) {
        let refusal = match self.state.leader {
            None => Some(Refusal::NoLeader),
            Some(leader) if leader != self.id => Some(Refusal::NotLeader { leader }),
            // Without this: mutant transfer_rejection_not_reported.
            Some(_) if self.state.handover.is_some() => Some(Refusal::Changing),
            Some(_) if !self.state.configurations.current().voters().contains(to) => Some(Refusal::NoVoter),
            Some(_) => None,
        };
        if let Some(reason) = refusal {
            return self.refuse(number, reason);
        }
        if to == self.id {
            return self.indicate(Indication::Transferred { number });
        }
        self.state.handover = Some(Handover { number, to });
        // Without this: mutant leader_transfer_never_times_out.
        self.set_timer(Timer::Election);
        self.hand_over(to);
    }

    /// Step 2: sends `TimeoutNow` if `to` is the target of the transfer and has the leader's whole log.
    pub(super) fn hand_over(&mut self, to: Id) {
        let last = self.state.durable.log.last().index;
        let is_to_lead = self.state.handover.as_ref().is_some_and(|handover| handover.to == to);
        if is_to_lead && self.state.role.progress(to).is_some_and(|progress| progress.matched == last) {
            self.send(to, Body::TimeoutNow);
        }
    }

    /// Before the leader steps down, transfers leadership to a voter that has its whole log, if there is one.
    pub(super) fn hand_over_to_any(&mut self) {
        let Role::Leader { followers, .. } = &self.state.role else { return };
        let last = self.state.durable.log.last().index;
        let voters = self.state.configurations.current().voters();
        let heir = followers.iter().find(|(other, progress)| voters.contains(**other) && progress.matched == last);
        if let Some((&heir, _)) = heir {
            self.send(heir, Body::TimeoutNow);
        }
    }

    /// Step 3: starts an election. A server that is no longer a voter ignores the delayed message, so that it does not
    /// depose the leader, which has resumed.
    pub(super) fn on_timeout_now(&mut self) {
        if !self.state.is_leader() && self.state.configurations.current().voters().contains(self.id) {
            self.state.leader = None;
            self.become_candidate();
        }
    }

    /// Aborts a transfer that has timed out: the leader resumes, and appends the pending proposals.
    pub(super) fn keep_leading(&mut self) {
        if let Some(Handover { number, .. }) = self.state.handover.take() {
            self.refuse(number, Refusal::InVain);
            self.append_own(0);
        }
    }

    /// Step 4: ends the transfer once there is a new leader, which may or may not be the target.
    pub(super) fn end_handover(&mut self, leader: Id) {
        match self.state.handover.take() {
            Some(Handover { number, to }) if to == leader => self.indicate(Indication::Transferred { number }),
            Some(Handover { number, .. }) => self.refuse(number, Refusal::InVain),
            None => {}
        }
    }
}
