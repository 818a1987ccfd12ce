//! Runs of a model as text, for traces and the Explorer. This is not a stable interface.

use crate::sort::sort_by;
use crate::system::{Effects, Mark, Trace, TraceStep, caught, last_panic, readable};
use stateright::Model;
use std::fmt::Debug;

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
#[non_exhaustive]
pub struct ActionText {
    pub debug: String,
    pub formatted: String,
}

/// Returns the steps of a state, sorted so that their indices do not depend on the order of a hash set.
fn steps<M: Model<Action: Debug>>(model: &M, state: &M::State) -> Vec<(ActionText, M::State)> {
    let mut actions = Vec::new();
    model.actions(state, &mut actions);
    let step = |action| {
        let text = ActionText { debug: readable(&action), formatted: model.format_action(&action) };
        Some((text, model.next_state(state, action)?))
    };
    let mut steps = Vec::from_iter(actions.into_iter().filter_map(step));
    sort_by(&mut steps, |(one, _), (other, _)| one.debug.cmp(&other.debug));
    steps
}

fn initial_states<M: Model<State: Debug>>(model: &M) -> Vec<M::State> {
    let mut states = model.init_states();
    states.sort_by_cached_key(|state| format!("{state:?}"));
    states
}

/// Returns the path through these states, if the model has one.
pub(super) fn path<M>(model: &M, run: impl Iterator<Item = Option<M::State>>) -> Option<Vec<usize>>
where
    M: Model<State: Debug + PartialEq, Action: Debug>,
{
    let (mut path, mut previous) = (Vec::new(), None);
    for state in run {
        let mut candidates = match &previous {
            None => initial_states(model),
            Some(previous) => steps(model, previous).into_iter().map(|(_, next)| next).collect(),
        };
        let index = candidates.iter().position(|candidate| Some(candidate) == state.as_ref())?;
        path.push(index);
        previous = Some(candidates.swap_remove(index));
    }
    Some(path)
}

pub(super) fn replay<M: Model<State: Debug, Action: Debug>>(model: &M, path: &[usize]) -> Option<Replay> {
    let mut candidates = Vec::from_iter(initial_states(model).into_iter().map(|state| (None, state)));
    let (initial_states, properties, mut visits) = (candidates.len(), model.properties(), Vec::new());
    for index in path {
        let (action, state) = std::mem::take(&mut candidates).into_iter().nth(*index)?;
        let (mut holds, mut is_within_boundary) = (Vec::new(), true);
        let examined = caught(|| {
            is_within_boundary = model.within_boundary(&state);
            properties.iter().for_each(|property| holds.push((property.condition)(model, &state)));
            candidates.extend(steps(model, &state).into_iter().map(|(action, next)| (Some(action), next)));
            // The search also attributes a panic of the boundary to the predecessor.
            candidates.iter().for_each(|(_, next)| _ = model.within_boundary(next));
        });
        let panic = examined.err().map(|message| last_panic().unwrap_or(message));
        visits.push(Visit { action, state: readable(&state), holds, is_within_boundary, panic });
    }
    Some(Replay { visits, next: candidates.into_iter().filter_map(|(action, _)| action).collect(), initial_states })
}

impl Replay {
    /// Returns the step that leads to `visits[number]`, or `None` for the initial state.
    pub fn step(&self, number: usize) -> Option<TraceStep> {
        let text = self.visits[number].action.as_ref()?.formatted.clone();
        let mut marks = vec![Mark::Global(text.clone())];
        marks.extend(Effects::of_state(&self.visits[number - 1].state, &self.visits[number].state));
        Some(TraceStep { number, process: None, kind: "action", text, sent: Vec::new(), marks })
    }

    pub(super) fn trace(&self, loop_start: Option<usize>) -> Trace {
        let steps = (0..self.visits.len()).filter_map(|number| self.step(number)).collect();
        let last = self.visits.last().expect("a run has an initial state");
        let mut trace = Trace { processes: 0, steps, in_flight: Vec::new(), state: last.state.clone(), loop_start };
        last.panic.iter().for_each(|panic| trace.add_panic(panic));
        trace
    }
}
