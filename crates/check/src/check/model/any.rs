//! A stateright model without its types, and its runs as text.

use super::run::step;
use crate::check::options::Options;
use crate::check::refused::{Refused, refuse};
use crate::check::report::{Report, Walks};
use crate::check::selection::Scope;
use crate::system::{Kind, TraceStep};

/// A stateright model without its types, as [`check_model`](super::check_model) takes it. Implemented for every model
/// that qualifies.
pub trait AnyModel: Sync {
    /// Returns the report, and for each property the path of the run that decides it.
    #[doc(hidden)]
    fn search(&self, options: &Options) -> Result<(Report, Vec<Option<Vec<usize>>>), Refused>;

    /// Follows a path: the index of an initial state, and then that of each action in [`Replay::next`].
    #[doc(hidden)]
    fn replay(&self, path: &[usize]) -> Option<Replay>;

    #[doc(hidden)]
    fn property_kinds(&self) -> Vec<(&'static str, Kind)>;

    /// Decides the properties in `scope`, by a search or by random walks. A refusal unwinds.
    #[doc(hidden)]
    fn decide(&self, _options: &Options, _scope: &Scope, _walks: Option<Walks>) -> Report {
        refuse("this implementation of `AnyModel` can only be explored: check the stateright model itself", "")
    }

    /// Returns the model for the Explorer. It remembers how it has numbered the choices, so that a path keeps its
    /// meaning even if neither text nor hashes tell them apart.
    #[doc(hidden)]
    fn into_navigator(self) -> Box<dyn AnyModel + Send>
    where
        Self: Sized + Send + 'static,
    {
        Box::new(self)
    }
}

#[doc(hidden)]
#[non_exhaustive]
pub struct Replay {
    pub visits: Vec<Visit>,
    /// The actions that the last state enables.
    pub next: Vec<ActionText>,
    pub initial_states: usize,
}

/// A state, and the action that led to it.
#[doc(hidden)]
#[non_exhaustive]
pub struct Visit {
    pub action: Option<ActionText>,
    pub state: String,
    /// Whether the condition of each property holds. It ends before one that panics.
    pub holds: Vec<bool>,
    pub is_within_boundary: bool,
    /// The panic of a property, or of a step from here.
    pub panic: Option<String>,
}

#[doc(hidden)]
#[derive(Clone)]
#[non_exhaustive]
pub struct ActionText {
    pub debug: String,
    pub formatted: String,
}

impl Replay {
    /// Returns the step that leads to `visits[number]`, or `None` for the initial state.
    pub fn step(&self, number: usize) -> Option<TraceStep> {
        let action = self.visits[number].action.as_ref()?;
        Some(step(number, &action.formatted, &self.visits[number - 1].state, &self.visits[number].state))
    }
}
