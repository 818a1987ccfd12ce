//! Completes the validation of a symmetry with many permutations, if the system is small.
//!
//! During the search, such a symmetry is tested on a sample, which depends on the threads. Whether the whole orbits fit
//! into the budget depends only on the states found, and a large search pays nothing for it.

use super::classes::Classes;
use super::equivariance::Equivariance;
use super::guard::{Ground, Guard};
use super::images::PERMUTATIONS_MAX;
use super::permutation::Members;
use crate::check::common::Common;
use crate::check::interned::Interned;
use crate::check::judge::Judge;
use crate::check::report::Limit;
use crate::check::rows::Row;
use crate::check::selection::Selection;
use crate::check::share::Explored;
use crate::check::source::{Numbers, Reduction, Renames};
use crate::check::state::Codec;

/// The budget: the largest number of states in all orbits together that are validated one by one.
const STATES_MAX: u128 = 100_000;

/// Validates the conditions and the steps on the whole orbit of each state found, unless the search has done so.
/// Refuses the system if the symmetry is false. Returns the assumption for the report if the budget does not suffice.
pub(in crate::check) fn validate_orbits(
    common: &Common<'_>,
    selection: &Selection,
    explored: &Explored,
) -> Option<String> {
    let Reduction::Symmetry(renames) = common.source.reduction() else { return None };
    if Members::new(common.source.rules().processes, renames.groups()).permutations() <= PERMUTATIONS_MAX {
        return None;
    }
    let reason = match validate(common, selection, explored, renames) {
        Ok(()) => return None,
        Err(Unfinished::Budget) => format!("with more than {STATES_MAX} states in all orbits"),
        Err(Unfinished::Limit) => "in a search that reached a limit".to_string(),
    };
    Some(format!("the declared symmetry holds: {reason} it is validated on a sample"))
}

/// The reason why some orbits are not validated.
enum Unfinished {
    Budget,
    Limit,
}

fn validate<'a>(
    common: &Common<'a>,
    selection: &Selection,
    explored: &Explored,
    renames: &'a dyn Renames,
) -> Result<(), Unfinished> {
    // The other limits ask for an end now, or stop the threads at arbitrary states.
    if !matches!(common.limit(), None | Some(Limit::Depth | Limit::Walks | Limit::Swarm)) {
        return Err(Unfinished::Limit);
    }
    if explored.shares.iter().any(|share| share.orbits.1 > STATES_MAX) {
        return Err(Unfinished::Budget);
    }
    let source = common.source;
    let rules = source.rules();
    let mut cells = Interned::new(source).reduced();
    let mut classes = Classes::new(rules, renames);
    let states = representatives(explored, &Codec::new(rules), &mut classes, &mut cells)?;
    let guard = Guard::new(source);
    let mut equivariance = Equivariance::exhaustive(rules);
    let mut judge = Judge::new(source, &common.conditions);
    judge.ignore(selection.ignored(&common.conditions));
    for state in &states {
        guard.orbit(&mut classes, &mut Ground { rules, cells: &mut cells, judge: &mut judge }, state);
        equivariance.validate(&mut classes, &mut cells, state);
    }
    Ok(())
}

/// Returns all states found, if their orbits fit into the budget. The search has counted only those that it expanded.
fn representatives(
    explored: &Explored,
    codec: &Codec,
    classes: &mut Classes<'_>,
    cells: &mut Interned<'_>,
) -> Result<Vec<Numbers>, Unfinished> {
    let visited = &explored.visited;
    let mut states = Vec::new();
    let mut represented = 0;
    let mut row = Row::default();
    for place in (0..visited.threads()).flat_map(|thread| visited.places(visited.begin(thread)..visited.end(thread))) {
        let mut state = Numbers::blank();
        visited.read(place, &mut row);
        codec.decode(&row, &mut state);
        represented += classes.represent(cells, &mut state);
        if represented > STATES_MAX {
            return Err(Unfinished::Budget);
        }
        states.push(state);
    }
    Ok(states)
}
