//! The states just outside a state constraint.
//!
//! The states outside are not part of the system: a constraint may express an assumption, and then properties need not
//! hold there. TLC does check them, so the report says what it would find.

use super::assumptions::{EXCLUDED, VIOLATING};
use super::conditions::Conditions;
use super::hash::{Mix, Set};
use super::judge::Judge;
use super::rows::Row;
use super::source::Numbers;
use super::visited::Visited;
use crate::system::{Kind, counted};
use std::collections::BTreeSet;
use std::hash::{BuildHasher, BuildHasherDefault};

/// Counting stops here, which bounds each thread's memory to a few megabytes.
const COUNTED_MAX: usize = 100_000;

/// A thread forgets the excluded states that it has seen once they take this many bytes. A set that outgrows the CPU
/// cache costs more than the evaluations that it saves.
const EXCLUDED_BYTES: usize = 512 << 10;

/// The excluded states that a thread has seen recently. Several steps lead to each, and one evaluation is enough.
#[derive(Default)]
pub(super) struct Excluded(Option<Visited>);

impl Excluded {
    pub fn contains(&self, row: &Row) -> bool {
        self.0.as_ref().is_some_and(|rows| rows.find(row).is_some())
    }

    /// Adds a state, and returns whether it is new.
    pub fn insert(&mut self, row: &Row) -> bool {
        self.0.take_if(|rows| rows.bytes() > EXCLUDED_BYTES);
        self.0.get_or_insert_with(|| Visited::new(1, 0)).add(row).1
    }
}

/// What one thread has seen outside the state constraints.
#[derive(Default)]
pub(super) struct Boundary {
    /// The hashes of the states.
    states: Set<u64>,
    /// For each property, whether it is an invariant that has held in all those states.
    holding: Vec<bool>,
    broken: Vec<usize>,
}

impl Boundary {
    pub fn new(conditions: &Conditions) -> Self {
        Boundary {
            holding: conditions.properties.iter().map(|kind| *kind == Kind::Always).collect(),
            ..Boundary::default()
        }
    }

    /// Records a step to a state that a constraint excludes. A property may panic in such a state.
    pub fn cross(&mut self, judge: &mut Judge<'_>, outside: &Numbers) {
        if self.states.len() < COUNTED_MAX {
            self.states.insert(BuildHasherDefault::<Mix>::default().hash_one(outside));
        }
        for index in judge.unchecked(&outside.processes, outside.history) {
            if self.holding[index] && judge.holds(index, outside) == Ok(false) {
                self.holding[index] = false;
                self.broken.push(index);
            }
        }
    }
}

/// Returns the assumption that the report lists, if any step leaves a constraint.
pub(super) fn assumption<'a>(conditions: &Conditions, threads: impl Iterator<Item = &'a Boundary>) -> Option<String> {
    let (mut states, mut broken) = (Set::<u64>::default(), BTreeSet::<usize>::new());
    for boundary in threads {
        states.extend(&boundary.states);
        broken.extend(&boundary.broken);
    }
    let count = match states.len() {
        0 => return None,
        COUNTED_MAX.. => format!("at least {COUNTED_MAX} states"),
        count => counted(count, "state"),
    };
    let names: Vec<_> = broken.into_iter().map(|index| conditions.name(index)).collect();
    let broken = if names.is_empty() { String::new() } else { format!("{VIOLATING}{}", names.join(" and ")) };
    Some(format!("{EXCLUDED}{count} just outside the constraint{broken}"))
}
