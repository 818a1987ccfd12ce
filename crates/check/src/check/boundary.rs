//! The states just outside a state constraint.
//!
//! The states outside are not part of the system: a constraint may express an assumption, and then properties need not
//! hold there. TLC does check them, so the report says what it would find.

use super::common::Common;
use super::conditions::Conditions;
use super::determinism::refuse_unrepeatable;
use super::expander::{Expander, Fate};
use super::hash::{Mix, Set};
use super::judge::Judge;
use super::rows::{Mail, Row};
use super::source::{NumberedStep, Numbers};
use super::visited::Visited;
use crate::system::{Kind, counted};
use std::collections::BTreeSet;
use std::hash::{BuildHasher, BuildHasherDefault};

/// Counting stops here, which bounds each thread's memory to a few megabytes.
const COUNTED_MAX: usize = 100_000;

/// A thread forgets the excluded states that it has seen once they take this many bytes. A set that outgrows the CPU
/// cache costs more than the evaluations that it saves.
const EXCLUDED_BYTES: usize = 512 << 10;

const EXCLUDED: &str = "excluding ";
const VIOLATING: &str = ", with violations of ";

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

/// Returns whether some run leaves the state constraints before a state satisfies the property `goal`. `visited` must
/// be the result of a complete search. Also returns `true` if a limit is reached.
pub(super) fn is_left_before_goal(common: &Common<'_>, visited: &Visited, goal: usize) -> bool {
    const BETWEEN_LIMITS: usize = 1 << 12;
    let mut expander = Expander::new(common.source);
    let mut open = Vec::from_iter(expander.begin().and_then(|row| visited.find(row)));
    let mut seen = Set::from_iter(open.iter().copied());
    let mut mail = Mail::default();
    let mut successors = Vec::new();
    let mut expanded = 0_usize;
    while let Some(place) = open.pop() {
        expander.load(visited, place);
        if expander.holds(goal).unwrap_or_else(|_| refuse_unrepeatable()) {
            continue;
        }
        let mut leaves = false;
        let note: &mut dyn FnMut(&NumberedStep, Fate) = &mut |_, fate| leaves |= fate == Fate::LeftOut;
        mail.clear();
        expander.expand_into(&mut mail, note);
        expanded += 1;
        if leaves || (expanded.is_multiple_of(BETWEEN_LIMITS) && !common.allows(0)) {
            return true;
        }
        visited.find_all(&mail, &mut successors);
        let places = successors.iter().map(|place| place.unwrap_or_else(|| refuse_unrepeatable()));
        open.extend(places.filter(|place| seen.insert(*place)));
    }
    false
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

/// Returns the text of an [`assumption`] that names violated invariants.
pub(super) fn violations(assumption: &str) -> Option<&str> {
    (assumption.starts_with(EXCLUDED) && assumption.contains(VIOLATING)).then_some(assumption)
}
