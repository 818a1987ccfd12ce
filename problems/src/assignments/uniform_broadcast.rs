//! Uniform reliable broadcast: what any process delivers, every correct process delivers.

use super::Stage;
use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use crate::broadcast::{self, BroadcastActor, Deliveries, Payload};
use synod::system::System;

pub(super) const NO_CREATION: (&str, &str) =
    ("no creation", "A process delivers a message only if the named sender has broadcast it.");
pub(super) const NO_DUPLICATION: (&str, &str) =
    ("no duplication", "A process delivers a message at most as often as it was broadcast.");
pub(super) const VALIDITY: (&str, &str) =
    ("validity", "If the sender of a message does not crash, every process that does not crash delivers it.");

const MEANINGS: Meanings = &[
    NO_CREATION,
    NO_DUPLICATION,
    VALIDITY,
    ("uniform agreement", "If any process delivers a message, every process that does not crash delivers it."),
];

const GOALS: &[Goal<Deliveries>] = &[
    ("validity", |deliveries, _| deliveries.is_valid()),
    ("uniform agreement", |deliveries, _| deliveries.is_uniformly_agreed()),
];

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: BroadcastActor>(new: impl Fn(usize) -> A) -> Grader {
    let workload = |processes, scripts| scripted(broadcast::system(actors(&new, processes)), scripts);
    let workloads = [
        ("one of three processes broadcasts", workload(3, &[&[1]])),
        ("three processes broadcast, and p0 repeats a payload", workload(3, &[&[1, 1, 2], &[1], &[3]])),
        ("one of four processes broadcasts", workload(4, &[&[1]])),
        ("two of five processes broadcast", workload(5, &[&[1], &[2]])),
    ];
    Grader::new("uniform_broadcast", MEANINGS, Scenario::all(Stage::CRASH_STOP, &workloads, GOALS))
}

/// Makes each process broadcast the payloads at its index.
pub(super) fn scripted<A: BroadcastActor>(
    mut system: System<A, Deliveries>,
    scripts: &[&[Payload]],
) -> System<A, Deliveries> {
    for (process, payloads) in scripts.iter().enumerate() {
        system = broadcast::script(system, process, payloads.to_vec());
    }
    system
}
