//! Performs the run that decides a property again, from new initial states, and writes its trace.
//!
//! Steps are found by comparing states with `==`. Neither the order of the actions nor any text identifies them.

use super::determinism::refuse_nondeterminism;
use super::space::{Space, Successor, kind};
use super::states::{StateMap, hash_of};
use crate::check::conditions::decides;
use crate::check::refused::refuse;
use crate::system::{Effects, Kind, Mark, Trace, TraceStep, caught, last_panic, readable};
use stateright::{Model, Property};
use std::fmt::Debug;
use std::hash::Hash;

/// A run of the model itself, without symmetry reduction.
pub(super) struct Run<S> {
    pub states: Vec<S>,
    /// The formatted action that leads to each state. That of the initial state is empty.
    actions: Vec<String>,
    loop_start: Option<usize>,
    pub panic: Option<String>,
}

/// Returns whether the states of a run violate a property or, for `sometimes`, satisfy it. `loop_start` is as in a
/// [`Trace`].
pub(in crate::check) fn decides_property<M: Model<State: PartialEq>>(
    model: &M,
    property: &Property<M>,
    states: &[M::State],
    loop_start: Option<usize>,
) -> bool {
    let holds = |state| (property.condition)(model, state);
    let Some(last) = states.last() else { return false };
    match (kind(property), loop_start) {
        (Kind::Eventually, Some(_)) if states.iter().any(holds) => false,
        (Kind::Eventually, Some(start)) if start < states.len() => states[start - 1] == *last,
        (Kind::Eventually, Some(_)) => {
            let mut actions = Vec::new();
            model.actions(last, &mut actions);
            let successors = Vec::from_iter(actions.into_iter().filter_map(|action| model.next_state(last, action)));
            successors.is_empty() || successors.contains(last)
        }
        (kind, _) => decides(kind, holds(last)),
    }
}

/// The run that the search has found for a property.
pub(super) struct Guide<S> {
    /// The index of the property. The one after the last is "no panic".
    pub property: usize,
    /// The states, which may be representatives. There are none if computing the initial states panics.
    pub states: Vec<S>,
    pub loop_start: Option<usize>,
}

/// A state that may become the next of a run.
struct Candidate<S> {
    /// The number of states before it.
    depth: usize,
    action: String,
    state: S,
    is_guided: bool,
}

impl<S: Clone + Debug + Hash + PartialEq> Guide<S> {
    /// Returns a run of the model that decides the property. Refuses the model if there is none.
    ///
    /// Without symmetry, the run has the states of the guide. With symmetry, it is a renaming of them. But symmetric
    /// states may have different representatives, as with stateright's own `ActorModelState`. Then no step may match
    /// the guide, and a depth-first search tries the others. Returns `None` if that search reaches a limit.
    pub fn follow<M: Model<State = S, Action: Debug>>(
        &self,
        space: &Space<'_, M>,
        is_within_limits: &dyn Fn() -> bool,
    ) -> Option<Run<S>> {
        let mut run = Run { states: Vec::new(), actions: Vec::new(), loop_start: self.loop_start, panic: None };
        if self.states.is_empty() {
            run.panic = Some(panic_of(|| drop(space.initial())).unwrap_or_else(|| self.refuse(space)));
            return Some(run);
        }
        let mut open = self.candidates(space, &run);
        // The least depth at which each representative was tried.
        let mut tried = StateMap::new();
        while let Some(Candidate { depth, action, state, is_guided }) = open.pop() {
            if !is_guided && !is_within_limits() {
                return None;
            }
            if let Some(representative) = space.symmetry {
                let least = tried.get_or_insert_with(&representative(&state), || usize::MAX);
                if *least <= depth {
                    continue;
                }
                *least = depth;
            }
            run.states.truncate(depth);
            run.states.push(state);
            run.actions.truncate(depth);
            run.actions.push(action);
            let is_full = run.states.len() == self.states.len();
            if (is_full || space.symmetry.is_some()) && self.is_reached(space, &mut run) {
                return Some(run);
            }
            if !is_full {
                open.extend(self.candidates(space, &run));
            }
        }
        self.refuse(space)
    }

    /// Returns the states that can continue `run`, the most promising last.
    fn candidates<M: Model<State = S, Action: Debug>>(&self, space: &Space<'_, M>, run: &Run<S>) -> Vec<Candidate<S>> {
        let model = space.model;
        let depth = run.states.len();
        let mut candidates = Vec::new();
        let mut add = |action, state| {
            if model.within_boundary(&state) {
                let is_guided = space.represent(state.clone()) == self.states[depth];
                if is_guided || space.symmetry.is_some() {
                    candidates.push(Candidate { depth, action, state, is_guided });
                }
            }
        };
        // A state that panics only has fewer candidates. The search has found no panic before the guide's last state.
        let _ = caught(|| match run.states.last() {
            None => model.init_states().into_iter().for_each(|state| add(String::new(), state)),
            Some(last) => {
                let mut actions = Vec::new();
                model.actions(last, &mut actions);
                for action in actions {
                    let text = model.format_action(&action);
                    if let Some(next) = model.next_state(last, action) {
                        add(text, next);
                    }
                }
            }
        });
        if space.symmetry.is_none() {
            candidates.truncate(1);
        }
        candidates.sort_by_cached_key(|candidate| (candidate.is_guided, hash_of(&candidate.state)));
        candidates
    }

    /// Returns whether `run` decides the property. For "no panic", records the panic.
    fn is_reached<M: Model<State = S>>(&self, space: &Space<'_, M>, run: &mut Run<S>) -> bool {
        let model = space.model;
        if let Some(property) = space.properties.get(self.property) {
            return caught(|| decides_property(model, property, &run.states, self.loop_start)) == Ok(true);
        }
        let last = run.states.last().expect("a run has an initial state");
        run.panic = panic_of(|| {
            space.selected().for_each(|(_, property)| _ = (property.condition)(model, last));
            let mut actions = Vec::new();
            model.actions(last, &mut actions);
            actions.into_iter().for_each(|action| drop::<Successor<S>>(space.successor(last, action)));
        });
        run.panic.is_some()
    }

    fn refuse<M: Model<State = S>>(&self, space: &Space<'_, M>) -> ! {
        let shown = self.states.last().map(|last| format!("no run could be repeated to: {}", readable(last)));
        if space.symmetry.is_some() {
            let why = "the symmetry is false, or the model is not deterministic: a run through representatives is no \
                       run of the model";
            refuse(why, shown.unwrap_or_default());
        }
        refuse_nondeterminism(shown.unwrap_or_default())
    }
}

/// Returns the place and the message of the panic of `call`, if it panics.
pub(super) fn panic_of(call: impl FnOnce()) -> Option<String> {
    caught(call).err().map(|message| last_panic().unwrap_or(message))
}

impl<S: Debug> Run<S> {
    pub fn trace(&self) -> Trace {
        let mut states = Vec::from_iter(self.states.iter().map(|state| readable(state)));
        let step = |number: usize| step(number, &self.actions[number], &states[number - 1], &states[number]);
        let steps = (1..states.len()).map(step).collect();
        let state = states.pop().unwrap_or_default();
        let mut trace = Trace { processes: 0, steps, in_flight: Vec::new(), state, loop_start: self.loop_start };
        if let Some(panic) = &self.panic {
            trace.add_panic(panic);
        }
        trace
    }
}

/// Returns a step of a trace, from the text of its action and of the states around it.
pub(super) fn step(number: usize, action: &str, before: &str, after: &str) -> TraceStep {
    let mut marks = vec![Mark::Global(action.to_string())];
    marks.extend(Effects::of_state(before, after));
    TraceStep { number, process: None, kind: "action", text: action.to_string(), sent: Vec::new(), marks }
}
