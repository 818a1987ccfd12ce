//! The JSON of stateright's Explorer: `/.states` and `/.status`.

use super::searches::{self, Known};
use serde::Serialize;
use std::any::type_name;
use std::hash::{DefaultHasher, Hash, Hasher};
use synod::stateright::{Expectation, Model, Path};
use synod::system::{AnyState, AnyStep, AnySystem};
use synod_testkit::run::Run;

/// The claim and the name of a property, and the path to a state that decides it, where that is known.
type Property = (Expectation, String, Option<String>);

/// A state, and the step that leads to it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct StateView {
    #[serde(skip_serializing_if = "Option::is_none")]
    action: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<String>,
    state: String,
    fingerprint: String,
    properties: Vec<Property>,
    #[serde(skip_serializing_if = "Option::is_none")]
    svg: Option<String>,
    action_index: usize,
}

/// The progress of a search.
#[derive(Serialize)]
pub struct Status {
    done: bool,
    model: &'static str,
    state_count: u64,
    unique_state_count: u64,
    max_depth: usize,
    properties: Vec<Property>,
    recent_path: Option<String>,
}

/// The initial states, or the states that can follow a walk.
pub fn states(system: &AnySystem, known: &Known, walk: Option<&Run>) -> Vec<StateView> {
    let Some(walk) = walk else {
        let all = system.init_states().into_iter().enumerate();
        return all.map(|(place, state)| view(system, known, None, (place, state.clone()), (state, &[]))).collect();
    };
    let (first, last) = (walk.moments[0].cursor.state(), walk.last().cursor.state());
    let follow = |(place, step): (usize, AnyStep)| {
        let next = system.next_state(&last, step.clone())?;
        let steps = [&walk.steps()[..], std::slice::from_ref(&step)].concat();
        Some(view(system, known, Some((&last, step)), (place, next), (first.clone(), &steps)))
    };
    let (choices, enabled) = walk.last().choices();
    choices[..*enabled].iter().cloned().enumerate().filter_map(follow).collect()
}

fn view(
    system: &AnySystem,
    known: &Known,
    step: Option<(&AnyState, AnyStep)>,
    (action_index, state): (usize, AnyState),
    (first, steps): (AnyState, &[AnyStep]),
) -> StateView {
    let mut hasher = DefaultHasher::new();
    state.hash(&mut hasher);
    StateView {
        action: step.as_ref().map(|(_, step)| system.format_action(step)),
        outcome: step.and_then(|(before, step)| system.format_step(before, step)),
        state: format!("{state:#?}"),
        fingerprint: hasher.finish().to_string(),
        properties: properties(system, known),
        svg: Path::from_actions(system, first, steps).and_then(|path| system.as_svg(path)),
        action_index,
    }
}

/// The progress of the search of a system.
pub fn status(system: &AnySystem, known: &Known) -> Status {
    let report = known.report.as_deref();
    let progress = known.search.as_ref().map(|search| &search.progress);
    let number = |found: Option<u64>, so_far: Option<u64>| so_far.or(found).unwrap_or(1);
    Status {
        done: report.is_some() && progress.is_none(),
        model: type_name::<AnySystem>(),
        state_count: number(report.map(|report| report.generated), progress.map(|progress| progress.generated())),
        unique_state_count: number(report.map(|report| report.unique), progress.map(|progress| progress.states())),
        max_depth: progress.map(|progress| progress.depth()).or(report.map(|report| report.depth)).unwrap_or(1),
        properties: properties(system, known),
        recent_path: None,
    }
}

fn properties(system: &AnySystem, known: &Known) -> Vec<Property> {
    let names = searches::properties(system);
    let discovery = |name: &str| {
        let place = names.iter().position(|(known, _)| *known == name)?;
        let places: Vec<String> =
            known.runs.get(&place)?.as_ref().ok()?.places.iter().map(ToString::to_string).collect();
        Some(places.join("/"))
    };
    // The entries that mark liveness as unchecked do not apply, because the search is not stateright's.
    let all = Model::properties(system).into_iter().filter(|it| names.iter().any(|(name, _)| *name == it.name));
    all.map(|property| (property.expectation, property.name.to_string(), discovery(property.name))).collect()
}
