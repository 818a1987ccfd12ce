//! Causal broadcast: a reliable broadcast that never delivers a message before one that may have caused it.

use super::Stage;
use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use super::uniform_broadcast::{NO_CREATION, NO_DUPLICATION, VALIDITY, scripted};
use crate::broadcast::{self, BroadcastActor, Deliveries};

const MEANINGS: Meanings = &[
    NO_CREATION,
    NO_DUPLICATION,
    ("causal order", "A process delivers a message only after all that its sender had broadcast or delivered before."),
    VALIDITY,
    ("agreement", "If a process that does not crash delivers a message, every process that does not crash does."),
];

const GOALS: &[Goal<Deliveries>] =
    &[("validity", |deliveries, _| deliveries.is_valid()), ("agreement", |deliveries, _| deliveries.is_agreed())];

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: BroadcastActor>(new: impl Fn(usize) -> A) -> Grader {
    let workload = |processes, scripts| scripted(broadcast::causal_system(actors(&new, processes)), scripts);
    let workloads = [
        ("two of three processes broadcast", workload(3, &[&[1], &[2]])),
        ("three processes broadcast, p0 three times", workload(3, &[&[1, 2, 3], &[1, 4], &[5]])),
        ("three of four processes broadcast", workload(4, &[&[1], &[2], &[3]])),
    ];
    Grader::new("causal_broadcast", MEANINGS, Scenario::all(Stage::CRASH_STOP, &workloads, GOALS))
}
