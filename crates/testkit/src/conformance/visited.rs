//! The states that a search has visited.

use super::judge::Kept;
use ahash::HashMap;
use synod::system::{AnyState, AnyStep};

/// The states visited so far, and how each was reached first.
pub(super) struct Visited {
    pub(super) states: Vec<(AnyState, Kept)>,
    pub(super) places: HashMap<AnyState, usize>,
    /// The predecessor and the step from it; `None` for an initial state.
    origins: Vec<Option<(usize, AnyStep)>>,
}

impl Visited {
    pub(super) fn new() -> Self {
        Visited { states: Vec::new(), places: HashMap::default(), origins: Vec::new() }
    }

    pub(super) fn add(&mut self, state: AnyState, kept: Kept, origin: Option<(usize, AnyStep)>) {
        self.places.insert(state.clone(), self.states.len());
        self.states.push((state, kept));
        self.origins.push(origin);
    }

    /// The steps that lead to a state.
    pub(super) fn run_to(&self, place: usize) -> Vec<AnyStep> {
        let mut run = Vec::new();
        let mut place = place;
        while let Some((before, step)) = &self.origins[place] {
            run.push(step.clone());
            place = *before;
        }
        run.reverse();
        run
    }
}
