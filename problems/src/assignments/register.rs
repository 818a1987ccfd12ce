//! A replicated register: linearizable reads and writes at any process, while a majority is up.

use super::Stage;
use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use crate::register::workloads::{PAIR, Scripts, TWO_READERS};
use crate::register::{Atomic, RegisterActor, atomic, sequential};
use synod::consistency::HistoryChecker;
use synod::consistency::Operation::{Read, Write};

const MEANINGS: Meanings = &[
    ("atomicity", "Each operation gets one response, and appears to take effect at one instant before that."),
    ("no creation", "A read returns only a value that some process was asked to write."),
    ("no refusal", "A process does not refuse a request, because its application waits for each response."),
    ("termination", "Every operation gets a response, unless its process crashes."),
];

const GOALS: &[Goal<Atomic>] = &[("termination", |operations, _| operations.judge.is_idle())];

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: RegisterActor>(new: impl Fn(usize) -> A) -> Grader {
    let workload = |processes, scripts: Scripts| {
        let mut system = atomic(actors(&new, processes)).always("no refusal").history(|history| !history.refused);
        for (process, script) in scripts.iter().enumerate() {
            system = sequential(system, process, script);
        }
        system
    };
    // The values do not increase, so that they cannot serve as timestamps.
    let mixed: Scripts = &[&[Write(4), Write(1), Read, Read], &[Write(3), Read, Write(2), Read], &[Read, Read, Read]];
    let workloads = [
        ("of three processes, one writes and one reads", workload(3, PAIR)),
        ("of three processes, one writes and two read", workload(3, TWO_READERS)),
        ("of three processes, two write twice and all read", workload(3, mixed)),
        (
            "of three processes, one writes three times",
            workload(3, &[&[Write(3), Write(2), Write(1)], &[Read, Read, Read]]),
        ),
        (
            "of five processes, two write and three read",
            workload(5, &[&[Write(2)], &[Write(1), Read], &[Read], &[Read]]),
        ),
    ];
    Grader::new("register", MEANINGS, Scenario::all(Stage::ALL, &workloads, GOALS))
}
