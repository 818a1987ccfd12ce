//! An observed-remove set: replicas edit a set without waiting, and an addition wins over a concurrent removal.

mod history;

use super::Stage;
use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use history::History;
use std::collections::BTreeSet;
use synod::event::Module;
use synod::system::{Script, System};

/// Request: edits the set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Edit {
    /// Adds an element. Even if it is present, this protects it from concurrent removals.
    Add(u8),
    /// Cancels the additions of an element that this replica has seen.
    Remove(u8),
}

/// Indication: the elements of this replica's set. A replica must report them whenever they change, and when it
/// restarts. It may report them at any other time too.
pub type Elements = BTreeSet<u8>;

const MEANINGS: Meanings = &[
    ("immediate edits", "A replica reports the effect of its own edit in the step that handles the request."),
    ("add wins", "An element is present exactly if the replica has seen an addition and no removal that observed it."),
    ("convergence", "Replicas that stay up eventually see each other's edits, and report the same set."),
];

const GOALS: &[Goal<History>] = &[("convergence", History::has_converged)];

/// Creates the grader. `new` creates a replica, given the number of replicas.
pub fn grader<A: Module<Request = Edit, Indication = Elements>>(new: impl Fn(usize) -> A) -> Grader {
    use Edit::{Add, Remove};
    let workload = |scripts: &[&[Edit]]| {
        let mut system = System::new(actors(&new, scripts.len()))
            .observing(History::new(scripts.len()), History::observe)
            .always("immediate edits")
            .history(History::has_reported_edits)
            .always("add wins")
            .history(History::is_explained);
        for (process, edits) in scripts.iter().enumerate() {
            system = system.script(process, Script::at_any_time(edits.to_vec()));
        }
        system
    };
    let workloads = [
        ("p0 adds an element, and p1 removes it", workload(&[&[Add(1)], &[Remove(1)]])),
        (
            "two replicas add and remove the same element",
            workload(&[&[Add(1), Remove(1), Add(1)], &[Add(1), Remove(1)]]),
        ),
        (
            "three replicas edit two elements",
            workload(&[&[Add(1), Add(2), Add(1)], &[Remove(1), Add(2), Remove(2)], &[Add(1), Remove(2), Remove(1)]]),
        ),
    ];
    Grader::new("or_set", MEANINGS, Scenario::all(Stage::ALL, &workloads, GOALS))
}
