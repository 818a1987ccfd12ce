//! What must hold for the driver's calls and requests.

use super::Driver;
use super::pending::Pending;
use crate::consensus::raft::Indication;
use crate::runtime::env::invariant;
use crate::runtime::replica::log::command::Output;
use crate::runtime::replica::log::engine::WINDOW;
use crate::runtime::replica::shared::call::{Action, Committed};
use std::collections::BTreeSet;

impl<O> Driver<O> {
    /// Holds after each step.
    pub(super) fn check_invariants(&self) {
        let pending = self.requests.in_window();
        invariant!(pending <= WINDOW.get(), "{pending} pending requests must fit the engine's window");
        invariant!(
            self.unverified.is_none() || pending == 0,
            "nothing may be submitted while the machine may be ahead of the cluster"
        );
        invariant!(self.prober.passed <= self.arrivals, "a call must not pass its probe before it arrives");
    }

    /// Also holds after each step, but visits all calls.
    pub(super) fn check_calls(&self) {
        if !invariant::is_checked() {
            return;
        }
        let mut places = BTreeSet::new();
        for (place, call) in self.requests.calls() {
            invariant!(places.insert(place) && !self.queue.contains_key(&place), "call {place} must be in one queue");
            invariant!(call.claim.is_taken(), "the caller of submitted call {place} must not report it as not applied");
        }
        let calls = self.queue.values().chain(self.requests.calls().map(|(_, call)| call));
        let limits = self.shared.limits;
        let bytes: u64 = calls.map(|call| u64::from(limits.share(call.action.weight()))).sum();
        let taken = limits.in_flight() - self.shared.room.available_permits() as u64;
        invariant!(bytes <= taken, "calls of {bytes} bytes must hold their room, of which {taken} bytes are taken");
    }

    /// Checks an answer of the engine before it is handled.
    pub(super) fn check_answer(&self, answer: &Indication<Output>, step: &Committed<O>) {
        if !invariant::is_checked() {
            return;
        }
        let pending = self.requests.get(answer.number());
        let Some(Pending::Call { call, .. }) = pending else {
            let has_result =
                matches!(answer, Indication::Applied { .. } | Indication::Answered { .. } | Indication::Opened { .. });
            invariant!(
                !has_result || pending.is_some(),
                "{answer:?} must answer a request that was neither answered nor taken back"
            );
            return;
        };
        let end = step.first + step.commands.len() as u64;
        let command_at = |index: u64| step.commands.get(index.checked_sub(step.first)? as usize);
        let fits = match (answer, &call.action) {
            (Indication::Applied { output: Output::Index(index), .. }, Action::Propose(command)) => {
                command_at(*index).zip(command.logged()).is_some_and(|(found, own)| found.command == own.command)
            }
            (Indication::Applied { output: Output::Index(index), .. }, Action::ProposeOnce { session, .. }) => {
                *index < end && command_at(*index).is_none_or(|found| found.command.session == *session)
            }
            (Indication::Applied { output: Output::Member(_), .. }, Action::Propose(command)) => {
                command.logged().is_none()
            }
            (Indication::Answered { output: Output::Index(index), .. }, Action::Read(_)) => *index < end,
            (Indication::Opened { .. }, Action::OpenSession) => true,
            (Indication::Covered { .. }, action) => !action.is_read(),
            (Indication::Refused { .. }, _) => true,
            _ => false,
        };
        invariant!(fits, "{answer:?} must fit its call, and the commands {:?} of its step", step.first..end);
    }
}
