//! The steps that leave a state constraint.
//!
//! The states outside are not part of the system: a constraint may express an assumption, and then properties need not
//! hold there. TLC does check them, so the report says what it would find.

use super::conditions::Conditions;
use super::judge::Judge;
use super::source::{Numbers, Source};
use crate::system::{Kind, counted};

/// What one thread has seen outside the state constraints.
#[derive(Default)]
pub(super) struct Boundary {
    steps: u64,
    /// The invariants that have held in all those states.
    holding: Vec<usize>,
    broken: Vec<usize>,
}

impl Boundary {
    pub fn new(conditions: &Conditions) -> Self {
        let invariants = conditions.properties.iter().enumerate().filter(|(_, kind)| **kind == Kind::Always);
        Boundary { holding: invariants.map(|(index, _)| index).collect(), ..Boundary::default() }
    }

    /// Records a step to a state that a constraint excludes. A property may panic in such a state.
    pub fn cross(&mut self, judge: &mut Judge, source: &dyn Source, outside: &Numbers) {
        self.steps += 1;
        self.broken.extend(self.holding.extract_if(.., |index| judge.holds(*index, source, outside) == Ok(false)));
    }
}

/// Returns the assumption that the report lists, if any step leaves a constraint.
pub(super) fn assumption<'a>(conditions: &Conditions, threads: impl Iterator<Item = &'a Boundary>) -> Option<String> {
    let (mut steps, mut broken) = (0, std::collections::BTreeSet::<usize>::new());
    for boundary in threads {
        steps += boundary.steps;
        broken.extend(&boundary.broken);
    }
    let names: Vec<_> = broken.into_iter().map(|index| conditions.name(index)).collect();
    let broken = if names.is_empty() { String::new() } else { format!(", and violate {}", names.join(" and ")) };
    (steps > 0).then(|| {
        format!("states outside the constraint are excluded: they follow {}{broken}", counted(steps as usize, "step"))
    })
}
