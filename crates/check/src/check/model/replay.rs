//! Runs of a model as text, for the Explorer. This is not a stable interface.

use super::any::{ActionText, AnyModel, Replay, Visit};
use super::determinism::refuse_nondeterminism;
use super::run::panic_of;
use super::space::kinds;
use super::states::{StateMap, hash_of};
use crate::check::refused::unless_refused;
use crate::check::{Options, Refused, Report};
use crate::system::{Kind, readable};
use crate::unordered::sort_entries;

use stateright::Model;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::{Mutex, PoisonError};

/// A report, and for each of its properties the states of the run that decides it.
pub(in crate::check) type Found<S> = (Report, Vec<Option<Vec<S>>>);

/// A report, and for each of its properties the path of the run that decides it.
pub(super) type Paths = (Report, Vec<Option<Vec<usize>>>);

/// Returns a model that `search` checks, and whose paths keep their meaning for as long as it lives.
pub(in crate::check) fn navigator<M>(
    model: M,
    search: impl Fn(&M, &Options) -> Found<M::State> + Send + Sync + 'static,
) -> Box<dyn AnyModel + Send>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Send + Sync + 'static,
{
    Box::new(Navigator { model, search: Box::new(search), numbering: Numbering::new() })
}

struct Navigator<M: Model> {
    model: M,
    search: Box<dyn Fn(&M, &Options) -> Found<M::State> + Send + Sync>,
    numbering: Numbering<M>,
}

impl<M> AnyModel for Navigator<M>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    fn search(&self, options: &Options) -> Result<Paths, Refused> {
        self.numbering.paths(&self.model, &|| (self.search)(&self.model, options))
    }

    fn replay(&self, path: &[usize]) -> Option<Replay> {
        self.numbering.replay(&self.model, path)
    }

    fn property_kinds(&self) -> Vec<(&'static str, Kind)> {
        kinds(&self.model.properties())
    }
}

/// Numbers the choices of a model. It keeps those that it has numbered, because a second call may return them in
/// another order, and neither their text nor their hashes need identify them.
pub(super) struct Numbering<M: Model>(Mutex<Menus<M::State>>);

struct Menus<S> {
    initial: Option<Menu<S>>,
    steps: StateMap<S, Menu<S>>,
}

/// The initial states, or the steps of a state.
#[derive(Clone)]
struct Menu<S> {
    choices: Vec<(Option<ActionText>, S)>,
    panic: Option<String>,
}

impl<M: Model<State: Clone + Debug + Hash + PartialEq, Action: Debug>> Numbering<M> {
    pub fn new() -> Self {
        Numbering(Mutex::new(Menus { initial: None, steps: StateMap::new() }))
    }

    /// Returns the steps of a state, or with `None` the initial states.
    fn menu(&self, model: &M, state: Option<&M::State>) -> Menu<M::State> {
        let mut menus = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match state {
            None => menus.initial.get_or_insert_with(|| Self::new_menu(model, None)).clone(),
            Some(key) => menus.steps.get_or_insert_with(key, || Self::new_menu(model, state)).clone(),
        }
    }

    fn new_menu(model: &M, state: Option<&M::State>) -> Menu<M::State> {
        let mut choices = Vec::new();
        let mut actions = Vec::new();
        let mut panic = panic_of(|| match state {
            None => choices.extend(model.init_states().into_iter().map(|state| (None, state))),
            Some(state) => model.actions(state, &mut actions),
        });
        for action in actions {
            // One action that panics must not hide the others.
            let of_step = panic_of(|| {
                let text = ActionText { debug: readable(&action), formatted: model.format_action(&action) };
                let Some(next) = state.and_then(|state| model.next_state(state, action)) else { return };
                choices.push((Some(text), next));
                // The search attributes a panic of the boundary to the predecessor.
                model.within_boundary(&choices[choices.len() - 1].1);
            });
            panic = panic.or(of_step);
        }
        // This order is easy to read, and lets a bookmark outlive the server.
        choices.sort_by_cached_key(|(action, state)| {
            let text = action.as_ref().map_or_else(|| format!("{state:?}"), |action| action.debug.clone());
            (sort_entries(&text), hash_of(state))
        });
        Menu { choices, panic }
    }

    fn path(&self, model: &M, states: &[M::State]) -> Vec<usize> {
        let predecessors = [None].into_iter().chain(states.iter().map(Some));
        let index = |(predecessor, state)| {
            let index = self.menu(model, predecessor).choices.iter().position(|(_, choice)| choice == state);
            index.unwrap_or_else(|| refuse_nondeterminism(String::new()))
        };
        predecessors.zip(states).map(index).collect()
    }

    /// Runs `search`, and turns its runs into paths.
    pub fn paths(&self, model: &M, search: &dyn Fn() -> Found<M::State>) -> Result<Paths, Refused> {
        unless_refused(|| {
            let (report, runs) = search();
            let path = |run: Option<Vec<M::State>>| run.filter(|run| !run.is_empty()).map(|run| self.path(model, &run));
            (report, runs.into_iter().map(path).collect())
        })
    }

    pub fn replay(&self, model: &M, path: &[usize]) -> Option<Replay> {
        let properties = model.properties();
        let mut menu = self.menu(model, None);
        let initial_states = menu.choices.len();
        let mut visits = Vec::new();
        for index in path {
            let (action, state) = menu.choices.into_iter().nth(*index)?;
            let mut holds = Vec::new();
            let mut is_within_boundary = true;
            let panic = panic_of(|| {
                is_within_boundary = model.within_boundary(&state);
                properties.iter().for_each(|property| holds.push((property.condition)(model, &state)));
            });
            menu = self.menu(model, Some(&state));
            let panic = panic.or(menu.panic.take());
            visits.push(Visit { action, state: readable(&state), holds, is_within_boundary, panic });
        }
        let next = menu.choices.into_iter().filter_map(|(action, _)| action).collect();
        Some(Replay { visits, next, initial_states })
    }
}
