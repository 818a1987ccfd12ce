//! Validates a declared symmetry, after a complete search of the representatives.
//!
//! A symmetry is given only by its representatives, and symmetric states may have different ones. So steps cannot be
//! compared one by one. What is exact is the consequence: a symmetry is false if a state that the search has skipped
//! decides a property that no representative has decided. A small model is therefore searched again without the
//! symmetry. A larger one is searched as far, and then from a sample of the states that representatives have replaced.

use super::search::{self, Outcome};
use super::space::{Space, kind};
use super::states::StateMap;
use super::store::Store;
use crate::check::Options;
use crate::check::conditions::decides;
use crate::check::refused::{refuse, refuse_after};
use crate::system::{NO_PANIC, caught, readable};
use stateright::Model;
use std::collections::VecDeque;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::atomic::Ordering::Relaxed;

/// The largest number of states without symmetry for which the validation is complete.
const STATES_MAX: u64 = 100_000;

/// The largest number of states that are searched from one replaced state.
const DETOUR_MAX: usize = 16;

const SAMPLED: &str = "each state behaves like its representative (validated on a sample of states)";

/// The assumption of a search that is not complete.
pub(super) const UNVALIDATED: &str = "each state behaves like its representative";

/// Searches the model without its symmetry. Returns the assumption that remains if the model is too large for that.
pub(super) fn search_unreduced<M>(space: &Space<'_, M>, reduced: &Outcome, options: &Options) -> Option<String>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    let model = space.model;
    let selection = space.selection.clone();
    let plain = Space { model, properties: model.properties(), selection, symmetry: None, visited: None };
    let options = Options {
        max_states: Some(STATES_MAX),
        max_time: options.max_time.map(|most| most.saturating_sub(reduced.totals.started.elapsed())),
        max_depth: None,
        progress: Some(Default::default()),
        ..options.clone()
    };
    let (store, outcome) = search::explore(&plain, &options);
    let mut decided = outcome.findings.decided.iter().zip(&reduced.findings.decided);
    let Some(missed) = decided.position(|(plain, reduced)| plain.is_some() && reduced.is_none()) else {
        let is_exact = outcome.is_complete && outcome.totals.unique.load(Relaxed) <= STATES_MAX;
        return (!is_exact).then(|| SAMPLED.to_string());
    };
    let name = space.properties.get(missed).map_or(NO_PANIC, |property| property.name);
    let (report, _) = super::conclude(&plain, &store, outcome, &options, None);
    match report.property(name).trace.clone() {
        Some(trace) => refuse_after(missed_by_representatives(name), "the run:", trace),
        None => refuse(missed_by_representatives(name), ""),
    }
}

/// Searches from a state that its representative has replaced, as far as the states have representatives that the
/// search has not found. Returns the number of steps, or a state that decides a property.
pub(super) fn search_detour<M>(
    space: &Space<'_, M>,
    store: &Store<'_, M>,
    reduced: &Outcome,
    start: M::State,
) -> Result<u64, Missed>
where
    M: Model<State: Clone + Debug + Hash + PartialEq>,
{
    let model = space.model;
    let mut seen = StateMap::new();
    let mut open = VecDeque::from([start]);
    let mut steps = 0;
    for _ in 0..DETOUR_MAX {
        let Some(state) = open.pop_front() else { break };
        let mut undecided = space.selected().filter(|(index, _)| reduced.findings.decided[*index].is_none());
        let mut successors = Vec::new();
        let missed = caught(|| {
            let mut actions = Vec::new();
            model.actions(&state, &mut actions);
            successors.extend(actions.into_iter().filter_map(|action| model.next_state(&state, action)));
            undecided.find(|(_, it)| decides(kind(it), (it.condition)(model, &state))).map(|(_, it)| it.name)
        });
        if let Some(property) = missed.unwrap_or(Some(NO_PANIC)) {
            return Err(Missed { property, state: readable(&state) });
        }
        for next in successors.into_iter().filter(|next| model.within_boundary(next)) {
            steps += 1;
            if store.identify(&space.represent(next.clone())).is_none() && !seen.contains(&next) {
                seen.get_or_insert_with(&next, || ());
                open.push_back(next);
            }
        }
    }
    Ok(steps)
}

/// A state that decides a property, although no representative does.
pub(super) struct Missed {
    property: &'static str,
    state: String,
}

impl Missed {
    pub fn refuse(self) -> ! {
        refuse(missed_by_representatives(self.property), format!("the state: {}", self.state))
    }
}

fn missed_by_representatives(property: &str) -> String {
    format!(
        "the symmetry is false: the representatives miss a state that decides \"{property}\"; correct the model or the \
         representative, or check the model without `Symmetric`"
    )
}
