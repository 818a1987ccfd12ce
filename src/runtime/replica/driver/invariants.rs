//! What must hold for the driver's packs and requests.

use super::Driver;
use super::pending::Pending;
use crate::consensus::raft::Indication;
use crate::runtime::env::invariant;
use crate::runtime::replica::log::command::Output;
use crate::runtime::replica::log::engine::WINDOW;
use crate::runtime::replica::packs::Packable;
use crate::runtime::replica::shared::call::{Action, Committed};
use std::collections::{BTreeMap, BTreeSet};

impl Driver {
    /// Holds after each step.
    pub(super) fn check_invariants(&self) {
        let pending = self.requests.in_window();
        invariant!(pending <= WINDOW.get(), "{pending} pending requests must fit the engine's window");
        invariant!(
            self.unverified.is_none() || pending == 0,
            "nothing may be submitted while the machine may be ahead of the cluster"
        );
        invariant!(self.prober.passed <= self.arrivals, "a pack must not pass its probe before it arrives");
    }

    /// Also holds after each step, but visits all packs.
    pub(super) fn check_packs(&self) {
        if !invariant::is_checked() {
            return;
        }
        let mut places = BTreeSet::new();
        for (place, pack) in self.queues.iter().flatten() {
            invariant!(places.insert(*place), "pack {place} must be in one queue");
            invariant!(!pack.is_submitted(), "the callers of queued pack {place} must know that it has had no effect");
        }
        for (place, pack) in self.requests.packs() {
            invariant!(places.insert(place), "pack {place} must be in one queue");
            invariant!(pack.is_submitted(), "the callers of submitted pack {place} must not report it as not applied");
        }
    }

    /// Checks an answer of the engine before it is handled.
    pub(super) fn check_answer(&self, answer: &Indication<Output>, step: &Committed) {
        if !invariant::is_checked() {
            return;
        }
        let pending = self.requests.get(answer.number());
        let Some(Pending::Pack { pack, .. }) = pending else {
            let has_result =
                matches!(answer, Indication::Applied { .. } | Indication::Answered { .. } | Indication::Opened { .. });
            invariant!(
                !has_result || pending.is_some(),
                "{answer:?} must answer a request that was neither answered nor taken back"
            );
            return;
        };
        let end = step.last() + 1;
        let found = match answer {
            Indication::Applied { output: Output::Index(first), .. } => {
                let runs = step.runs().skip_while(|(index, run)| index + run.count() <= *first);
                let commands = runs.flat_map(|(index, run)| (index..).zip(run.commands()));
                BTreeMap::from_iter(commands.skip_while(|(index, _)| index < first).take(pack.submitted().len()))
            }
            _ => BTreeMap::new(),
        };
        let command_at = |index: u64| found.get(&index);
        let fits = |slot, action: &mut Action| match (answer, &*action) {
            (Indication::Applied { output: Output::Index(first), .. }, Action::Propose(own) | Action::Lock(own)) => {
                let found = pack.submitted().binary_search(&slot).ok().and_then(|it| command_at(first + it as u64));
                found.is_some_and(|found| found.command == own.command)
            }
            (Indication::Applied { output: Output::Index(index), .. }, Action::ProposeOnce { session, .. }) => {
                *index < end && command_at(*index).is_none_or(|found| found.command.session == *session)
            }
            (Indication::Applied { output: Output::Member(_), .. }, Action::Change(_)) => true,
            (Indication::Answered { output: Output::Index(index), .. }, Action::Read(_) | Action::ReadLocks) => {
                *index < end
            }
            (Indication::Opened { .. }, Action::OpenSession) => true,
            (Indication::Covered { .. }, action) => !action.kind().is_read(),
            (Indication::Refused { .. }, _) => true,
            _ => false,
        };
        invariant!(pack.all(fits), "{answer:?} must fit its calls, and the commands {:?} of its step", step.first..end);
    }
}
