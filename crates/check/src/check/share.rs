//! The results of a search, and of each of its threads.

use super::boundary::Boundary;
use super::conditions::{Conditions, decides};
use super::expander::Expander;
use super::visited::{Place, Visited};
use crate::system::Kind;
use std::ops::Range;

/// The results of a search.
pub(super) struct Explored {
    pub visited: Visited,
    /// The results of each thread.
    pub shares: Vec<Share>,
}

impl Explored {
    /// Returns the first level with a state that decides a property: the length of a shortest run to it.
    pub fn deciding_level(&self, property: usize) -> Option<usize> {
        let levels = self.shares.iter().filter_map(|share| share.decided[property].as_ref());
        levels.map(|(level, _)| *level).min()
    }

    /// Returns the ranges of places that make up a level: one for each thread that has written some of it.
    pub fn level(&self, level: usize) -> impl Iterator<Item = Range<Place>> {
        self.shares.iter().enumerate().map(move |(thread, share)| {
            share.levels[level]..share.levels.get(level + 1).copied().unwrap_or(self.visited.end(thread))
        })
    }
}

/// The results of one thread, from the states that it has visited.
pub(super) struct Share {
    /// The beginning of each level in the thread's arena.
    pub levels: Vec<Place>,
    pub generated: u64,
    /// For each property, and last for the absence of panics: the first level with a state that decides it (violates
    /// it, or for `sometimes` reaches it), and those states.
    pub decided: Vec<Option<(usize, Vec<Place>)>>,
    /// The properties whose premise no state has satisfied yet, each with the index of that condition.
    pub unmet: Vec<(usize, usize)>,
    pub quiescent: bool,
    /// The states that are not quiescent and have no successor in the next level, if there is a `finally` property.
    pub dead_ends: Vec<Place>,
    pub boundary: Boundary,
    /// The number of visited states, and the number of states without symmetry that they represent.
    pub orbits: (usize, u128),
    pub panic: Option<String>,
}

impl Share {
    /// Creates the results of a thread that has visited no state.
    pub fn new(conditions: &Conditions, begin: Place) -> Self {
        Share {
            levels: vec![begin],
            generated: 0,
            decided: vec![None; conditions.properties.len() + 1],
            unmet: conditions.to_be_met(),
            quiescent: false,
            dead_ends: Vec::new(),
            boundary: Boundary::default(),
            orbits: (0, 0),
            panic: None,
        }
    }

    /// Returns whether [checking](Share::judge) the current state in the next level would record anything.
    pub fn is_decisive(&self, expander: &mut Expander<'_>, properties: &[Kind]) -> bool {
        let mut open = properties.iter().enumerate().filter(|(index, _)| self.decided[*index].is_none());
        expander.panic_of_a_cut().is_some()
            || open.any(|(index, kind)| expander.holds(index).ok().is_none_or(|holds| decides(*kind, holds)))
            || self.unmet.iter().any(|(_, premise)| expander.holds(*premise) == Ok(true))
            || expander.has_panicked()
    }

    /// Checks the state at `place` in `level`, which has just been expanded.
    pub fn judge(
        &mut self,
        expander: &mut Expander<'_>,
        properties: &[Kind],
        level: usize,
        place: Place,
        quiescent: bool,
    ) {
        let mut panic = expander.panic_of_a_cut();
        for index in expander.unchecked() {
            let kind = &properties[index];
            let settled = self.decided[index].as_ref().is_some_and(|(at, _)| *at < level);
            if settled || (*kind == Kind::Finally && !quiescent) {
                continue;
            }
            match expander.holds(index) {
                Ok(holds) if decides(*kind, holds) => self.decide(index, level, place),
                Ok(_) => {}
                Err(message) => panic = panic.or(Some(message)),
            }
        }
        // The panic of a premise is reported as that of its property.
        self.unmet.retain(|(_, premise)| expander.holds(*premise) != Ok(true));
        if panic.is_some() || expander.has_panicked() {
            self.decide(properties.len(), level, place);
        }
        self.panic = self.panic.take().or(panic);
    }

    fn decide(&mut self, index: usize, level: usize, place: Place) {
        let (first, places) = self.decided[index].get_or_insert((level, Vec::new()));
        if *first == level && places.last() != Some(&place) {
            places.push(place);
        }
    }

    /// Tests the declared reduction on a state, counts the states that it represents, and notes quiescence.
    pub fn watch(&mut self, expander: &mut Expander<'_>, quiescent: bool) {
        self.quiescent |= quiescent;
        let (states, orbits) = self.orbits;
        self.orbits = (states + 1, orbits.saturating_add(expander.watch(quiescent)));
    }

    /// Returns whether a state violates a property.
    pub fn has_violation(&self, properties: &[Kind]) -> bool {
        let mut decided = self.decided.iter().enumerate();
        decided.any(|(index, decided)| decided.is_some() && properties.get(index) != Some(&Kind::Sometimes))
    }
}
