//! Properties that check that each allowed fault occurs, so that other properties are not vacuous.

use super::process::Life;
use super::{Limit, Rules, Spent, System};
use crate::event::{Data, Module};

/// Whether some process has each of the faulty statuses.
#[derive(Default)]
struct Statuses {
    stopped: bool,
    down: bool,
    byzantine: bool,
}

/// Returns whether a fault has occurred.
type HasOccurred = fn(&Statuses, &Spent) -> bool;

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
    pub fn sometimes_each_fault(mut self) -> Self {
        for &(name, has_occurred) in &allowed_faults(&self.rules) {
            self = self.sometimes(name).everything(move |view| {
                let (mut some, mut processes) = (Statuses::default(), view.processes.0);
                while let [process, rest @ ..] = processes {
                    some.stopped |= matches!(process.life, Life::Stopped);
                    some.down |= matches!(process.life, Life::Down);
                    some.byzantine |= matches!(process.life, Life::Byzantine);
                    processes = rest;
                }
                has_occurred(&some, view.spent)
            });
        }
        self
    }
}

#[inline(never)]
fn allowed_faults(rules: &Rules) -> Vec<(&'static str, HasOccurred)> {
    let may = |limit| limit != Limit::None;
    let is_counted = |limit| matches!(limit, Limit::Budget(_));
    let cuts = rules.network.cuts > 0;
    let faults: [(bool, &'static str, HasOccurred); 9] = [
        (may(rules.stops.total), "a permanent crash", |some, _| some.stopped),
        (may(rules.recoveries.total), "a crash", |some, _| some.down),
        (is_counted(rules.recoveries.total), "a recovery", |some, spent| spent.crashes > 0 && !some.down),
        (is_counted(rules.omissions.total), "an omission", |_, spent| spent.omissions > 0),
        (may(rules.byzantine.total), "a process turns Byzantine", |some, _| some.byzantine),
        (is_counted(rules.network.loss), "a loss", |_, spent| spent.losses > 0),
        (is_counted(rules.network.duplication), "a duplication", |_, spent| spent.duplications > 0),
        (cuts, "a partition", |_, spent| spent.cut.is_some()),
        (cuts, "a heal", |_, spent| spent.cuts > 0 && spent.cut.is_none()),
    ];
    faults
        .into_iter()
        .filter_map(|(is_allowed, name, has_occurred)| is_allowed.then_some((name, has_occurred)))
        .collect()
}
