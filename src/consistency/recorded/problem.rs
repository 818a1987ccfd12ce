//! The linearization problem for one key, reduced to the differences that responses can reveal.
//!
//! A key's state is represented by the *patterns* that it matches, among those that some operation tests: that the key
//! is absent, has a given value, or has a given version. All states that are never observed are therefore merged.
//! Operations with the same precondition and effect form one *class*.

use super::numbered::Numbered;
use super::{Access, Expected, Outcome};
use crate::consistency::search::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// A condition that an operation may put on a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Pattern {
    Absent,
    Value(u32),
    Version(u32),
    Both(u32, u32),
}

/// The state that matches no pattern, and so is never observed.
pub(super) const UNSEEN: u32 = 0;

/// The common properties of some operations.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Class {
    /// The pattern that must hold when an operation takes effect.
    pub(super) needs: Option<u32>,
    /// The pattern that must not hold when an operation happens.
    pub(super) refutes: Option<u32>,
    /// The possible effects, of which an operation has exactly one. Empty if it is read-only.
    pub(super) effects: Vec<Effect>,
    /// The distinct patterns that may hold after its effects.
    pub(super) leaves: Vec<u32>,
}

/// An effect of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Effect {
    pub(super) state: u32,
    /// A resource that can be used once: a version that more than one operation may have been given.
    pub(super) takes: Option<u32>,
}

/// The linearization problem for the records of one key.
#[derive(Debug, Default)]
pub(super) struct Problem {
    /// The operations that matter, in invocation order, and the class of each.
    pub(super) entries: Vec<Entry>,
    pub(super) operations: Vec<u32>,
    pub(super) classes: Vec<Class>,
    /// The patterns that each state matches.
    pub(super) states: Vec<Vec<u32>>,
    /// The state before the first write.
    pub(super) first: u32,
    /// The number of patterns.
    pub(super) patterns: usize,
    /// The patterns that name each version; none if its writer is known.
    pub(super) unclaimed: Vec<Vec<u32>>,
}

impl Problem {
    /// Creates the problem for these records, which must be in invocation order.
    pub(super) fn new(records: &[Numbered]) -> Self {
        let mut names = Names::new(records);
        let mut problem = Problem::default();
        let first = names.state(&[Pattern::Absent]);
        let classes: Vec<_> = records.iter().map(|record| names.class(record)).collect();
        let futile = names.futile(records, &classes);
        for (record, class) in records.iter().zip(classes) {
            let answered = record.answered.as_ref().map(|(answered, _)| *answered);
            if answered.is_some() || !futile.contains(&class) {
                let (is_required, is_read_only) =
                    (answered.is_some(), names.classes[class as usize].effects.is_empty());
                problem.entries.push(Entry { called: record.called, answered, is_required, is_read_only });
                problem.operations.push(class);
            }
        }
        for (pattern, number) in &names.patterns {
            if let Pattern::Version(version) | Pattern::Both(_, version) = pattern
                && !names.claims.contains_key(version)
            {
                problem.unclaimed.resize(problem.unclaimed.len().max(*version as usize + 1), Vec::new());
                problem.unclaimed[*version as usize].push(*number);
            }
        }
        Problem { first, classes: names.classes, states: names.states, patterns: names.patterns.len(), ..problem }
    }
}

/// The IDs of the patterns and states that responses can distinguish.
struct Names {
    patterns: HashMap<Pattern, u32>,
    /// The versions whose writers are not known, by the value that was read with them; `None` if none was.
    unclaimed: BTreeMap<Option<u32>, BTreeSet<u32>>,
    /// The number of completed operations that were given each version.
    claims: HashMap<u32, u32>,
    states: Vec<Vec<u32>>,
    state_numbers: HashMap<Vec<u32>, u32>,
    classes: Vec<Class>,
    class_numbers: HashMap<Class, u32>,
    is_refuted: bool,
}

impl Names {
    fn new(records: &[Numbered]) -> Self {
        let mut names = Names {
            patterns: HashMap::new(),
            unclaimed: BTreeMap::new(),
            claims: HashMap::new(),
            states: vec![Vec::new()],
            state_numbers: HashMap::from([(Vec::new(), UNSEEN)]),
            classes: Vec::new(),
            class_numbers: HashMap::new(),
            is_refuted: false,
        };
        for record in records {
            if let Some((_, Outcome::Done { version: Some(version) })) = record.answered {
                *names.claims.entry(version).or_default() += 1;
            }
        }
        for record in records {
            let (needs, refutes) = asks(record);
            names.is_refuted |= refutes.is_some();
            for pattern in needs.into_iter().chain(refutes) {
                let next = names.patterns.len() as u32;
                names.patterns.entry(pattern).or_insert(next);
            }
            let (version, value) = match needs {
                Some(Pattern::Both(value, version)) => (version, Some(value)),
                Some(Pattern::Version(version)) => (version, None),
                _ => continue,
            };
            if !names.claims.contains_key(&version) {
                names.unclaimed.entry(value).or_default().insert(version);
            }
        }
        names
    }

    fn state(&mut self, matches: &[Pattern]) -> u32 {
        let mut state: Vec<u32> = matches.iter().filter_map(|pattern| self.patterns.get(pattern).copied()).collect();
        state.sort_unstable();
        let next = self.states.len() as u32;
        let number = *self.state_numbers.entry(state.clone()).or_insert(next);
        if number == next {
            self.states.push(state);
        }
        number
    }

    fn class(&mut self, record: &Numbered) -> u32 {
        let (needs, refutes) = asks(record);
        let [needs, refutes] = [needs, refutes].map(|pattern| pattern.map(|pattern| self.patterns[&pattern]));
        let effects = self.effects(record);
        let mut leaves = Vec::from_iter(effects.iter().flat_map(|effect| &self.states[effect.state as usize]).copied());
        leaves.sort_unstable();
        leaves.dedup();
        let class = Class { needs, refutes, effects, leaves };
        let next = self.classes.len() as u32;
        let number = *self.class_numbers.entry(class.clone()).or_insert(next);
        if number == next {
            self.classes.push(class);
        }
        number
    }

    fn effects(&mut self, record: &Numbered) -> Vec<Effect> {
        let outcome = record.answered.as_ref().map(|(_, outcome)| outcome);
        let value = match record.access {
            Access::Read => return Vec::new(),
            Access::Delete => return vec![Effect { state: self.state(&[Pattern::Absent]), takes: None }],
            Access::CompareAndSet { .. } if outcome == Some(&Outcome::Mismatch) => return Vec::new(),
            Access::Write(value) | Access::CompareAndSet { new: value, .. } => value,
        };
        if let Some(Outcome::Done { version: Some(version) }) = outcome {
            let takes = (self.claims[version] > 1).then_some(*version);
            return vec![Effect { state: self.versioned(value, *version), takes }];
        }
        let candidates = [Some(value), None].into_iter().filter_map(|value| self.unclaimed.get(&value)).flatten();
        let candidates: BTreeSet<u32> = candidates.copied().collect();
        let unnamed = Effect { state: self.state(&[Pattern::Value(value)]), takes: None };
        let named = candidates
            .into_iter()
            .map(|version| Effect { state: self.versioned(value, version), takes: Some(version) });
        [unnamed].into_iter().chain(named).collect()
    }

    fn versioned(&mut self, value: u32, version: u32) -> u32 {
        self.state(&[Pattern::Value(value), Pattern::Version(version), Pattern::Both(value, version)])
    }

    /// Returns the classes of pending operations that can be omitted, because no operation observes their effects. If
    /// an operation requires a pattern not to hold, any other effect may be needed for that.
    fn futile(&self, records: &[Numbered], classes: &[u32]) -> BTreeSet<u32> {
        let is_pending = |record: &&Numbered| record.answered.is_none();
        let pending: BTreeSet<u32> =
            records.iter().zip(classes).filter(|(record, _)| is_pending(record)).map(|(_, class)| *class).collect();
        let answered: BTreeSet<u32> =
            records.iter().zip(classes).filter(|(record, _)| !is_pending(record)).map(|(_, class)| *class).collect();
        let class = |number: &u32| &self.classes[*number as usize];
        let mut futile: BTreeSet<u32> =
            pending.iter().copied().filter(|number| class(number).effects.is_empty()).collect();
        if self.is_refuted {
            return futile;
        }
        loop {
            let kept = || pending.difference(&futile);
            let asked: BTreeSet<u32> = answered.iter().chain(kept()).filter_map(|number| class(number).needs).collect();
            let is_asked =
                |effect: &Effect| self.states[effect.state as usize].iter().any(|pattern| asked.contains(pattern));
            let more: Vec<u32> = kept().copied().filter(|number| !class(number).effects.iter().any(is_asked)).collect();
            if more.is_empty() {
                return futile;
            }
            futile.extend(more);
        }
    }
}

/// Returns the pattern that must hold when an operation happens, and the one that must not.
fn asks(record: &Numbered) -> (Option<Pattern>, Option<Pattern>) {
    let outcome = record.answered.as_ref().map(|(_, outcome)| outcome);
    match (&record.access, outcome) {
        (Access::Read, Some(Outcome::Found { value, version: Some(version) })) => {
            (Some(Pattern::Both(*value, *version)), None)
        }
        (Access::Read, Some(Outcome::Found { value, version: None })) => (Some(Pattern::Value(*value)), None),
        (Access::Read, Some(_)) => (Some(Pattern::Absent), None),
        (Access::CompareAndSet { expected, .. }, outcome) => {
            let expected = Some(match expected {
                Expected::Nothing => Pattern::Absent,
                Expected::Value(value) => Pattern::Value(*value),
                Expected::Version(version) => Pattern::Version(*version),
            });
            if outcome == Some(&Outcome::Mismatch) { (None, expected) } else { (expected, None) }
        }
        _ => (None, None),
    }
}
