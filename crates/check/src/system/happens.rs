//! Properties that check that each allowed fault occurs, so that other properties are not vacuous.

use super::process::Life;
use super::property::View;
use super::{Limit, System};
use crate::event::{Data, Module};

/// Returns whether a fault has occurred, given a state.
type Struck<A, H> = fn(View<'_, A, H>) -> bool;

impl<A: Module, H: Data> System<A, H> {
    /// Adds a `sometimes` property for each allowed fault, to show that it occurs: "a permanent crash", "a crash", "a
    /// recovery", "an omission", "a process turns Byzantine", "a loss", "a duplication", "a partition" and "a heal".
    ///
    /// Unlimited losses, duplications and omissions, and recoveries from unlimited crashes, leave no record in the
    /// state and get no property. Call this after setting the network and the faults.
    ///
    /// # Panics
    ///
    /// Panics if the system already has a property with one of these names.
    pub fn sometimes_each_fault(self) -> Self {
        let rules = &self.rules;
        let may = |limit| limit != Limit::None;
        let is_counted = |limit| matches!(limit, Limit::Budget(_));
        let cuts = rules.network.cuts > 0;
        let claims: [(bool, &'static str, Struck<A, H>); 9] = [
            (may(rules.stops.total), "a permanent crash", |view| some(view, |life| matches!(life, Life::Stopped))),
            (may(rules.recoveries.total), "a crash", |view| some(view, |life| matches!(life, Life::Down))),
            (is_counted(rules.recoveries.total), "a recovery", |view| {
                view.spent.crashes > 0 && !some(view, |life| matches!(life, Life::Down))
            }),
            (is_counted(rules.omissions.total), "an omission", |view| view.spent.omissions > 0),
            (may(rules.byzantine.total), "a process turns Byzantine", |view| {
                some(view, |life| matches!(life, Life::Byzantine))
            }),
            (is_counted(rules.network.loss), "a loss", |view| view.spent.losses > 0),
            (is_counted(rules.network.duplication), "a duplication", |view| view.spent.duplications > 0),
            (cuts, "a partition", |view| view.spent.cut.is_some()),
            (cuts, "a heal", |view| view.spent.cuts > 0 && view.spent.cut.is_none()),
        ];
        let allowed = claims.into_iter().filter(|(allowed, _, _)| *allowed);
        allowed.fold(self, |system, (_, name, struck)| system.sometimes(name).everything(struck))
    }
}

/// Returns whether some process has a matching lifecycle state.
fn some<A: Module, H>(view: View<'_, A, H>, such: fn(&Life<A::State>) -> bool) -> bool {
    view.processes.iter().any(|(_, process)| such(&process.life))
}
