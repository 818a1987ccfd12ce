//! The graph that a search explores: a model's states within its boundary, each replaced by its representative.

use super::states::StateMap;
use crate::check::selection::Selection;
use crate::system::Kind;
use stateright::{Expectation, Model, Property};
use std::hash::Hash;
use std::sync::{Mutex, PoisonError};

/// Maps a state to the representative of its symmetry class.
pub(super) type Symmetry<S> = fn(&S) -> S;

pub(super) struct Space<'a, M: Model> {
    pub model: &'a M,
    pub properties: Vec<Property<M>>,
    pub selection: Selection,
    pub symmetry: Option<Symmetry<M::State>>,
    /// After random walks, the states that they visited. All others count as outside.
    pub visited: Option<Mutex<StateMap<M::State, ()>>>,
}

/// The result of an action.
pub(super) enum Successor<S> {
    /// The model ignores the action.
    None,
    Outside,
    Inside(S),
}

pub(super) fn kind<M: Model>(property: &Property<M>) -> Kind {
    match property.expectation {
        Expectation::Always => Kind::Always,
        Expectation::Sometimes => Kind::Sometimes,
        Expectation::Eventually => Kind::Eventually,
    }
}

pub(super) fn kinds<M: Model>(properties: &[Property<M>]) -> Vec<(&'static str, Kind)> {
    properties.iter().map(|property| (property.name, kind(property))).collect()
}

impl<M: Model<State: Clone + Hash + PartialEq>> Space<'_, M> {
    /// Returns the initial states within the boundary, and whether there are others.
    pub fn initial(&self) -> (Vec<M::State>, bool) {
        let mut states = self.model.init_states();
        let count = states.len();
        states.retain(|state| self.model.within_boundary(state));
        let leaves_boundary = states.len() < count;
        (states.into_iter().map(|state| self.represent(state)).collect(), leaves_boundary)
    }

    pub fn successor(&self, state: &M::State, action: M::Action) -> Successor<M::State> {
        let Some(next) = self.model.next_state(state, action) else { return Successor::None };
        if !self.model.within_boundary(&next) {
            return Successor::Outside;
        }
        let next = self.represent(next);
        match &self.visited {
            Some(visited) if !visited.lock().unwrap_or_else(PoisonError::into_inner).contains(&next) => {
                Successor::Outside
            }
            _ => Successor::Inside(next),
        }
    }

    pub fn represent(&self, state: M::State) -> M::State {
        match self.symmetry {
            Some(representative) => representative(&state),
            None => state,
        }
    }

    /// Returns the selected properties with their indices.
    pub fn selected(&self) -> impl Iterator<Item = (usize, &Property<M>)> {
        self.properties.iter().enumerate().filter(|(index, _)| self.selection.contains(*index))
    }
}
