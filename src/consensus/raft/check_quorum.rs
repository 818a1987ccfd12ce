//! CheckQuorum: a leader that does not hear from a quorum steps down.
//!
//! Such a leader cannot commit, and would keep its application waiting long after the others have elected a new leader.
//! Once it steps down, the application learns that there is no leader and can try another server. Safety does not
//! depend on this check, because the entries that such a leader appends are not committed.
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.3.1 (the leader's out-beats are answered by in-beats);
//! Ongaro's dissertation (2014), §6.2.

use super::server::Server;
use super::state::{Role, Timer};
use crate::consensus::replicated_log::StateMachine;
use stateright::actor::Id;

impl<M: StateMachine> Server<'_, M> {
    /// Records that `from` is up and in the leader's term.
    pub(super) fn hear(&mut self, from: Id) {
        if self.raft.check_quorum
            && let Role::Leader { heard, .. } = &mut self.state.role
        {
            heard.insert(from);
        }
    }

    /// Steps down unless the leader has heard from a quorum, including itself. Runs one election timeout after the
    /// election or the previous check.
    pub(super) fn check_quorum(&mut self) {
        let Role::Leader { heard, .. } = &mut self.state.role else { return };
        if !self.raft.check_quorum {
            return;
        }
        let mut present = std::mem::take(heard);
        present.insert(self.id);
        if self.state.configurations.current().is_quorum(present) {
            self.set_timer(Timer::Election);
        } else {
            self.step_down();
        }
    }

    /// Stops leading, and waits for the next leader.
    pub(super) fn step_down(&mut self) {
        self.cancel_timer(Timer::Heartbeat);
        self.set_timer(Timer::Election);
        self.state.role = Role::Follower;
        self.state.leader = None;
        self.state.transfers.clear();
        if self.state.reconfiguration.as_ref().is_some_and(|change| change.joint.is_none()) {
            self.withdraw_change();
        }
    }
}
