//! Decides whether a search for [selected](super::Check::only) properties can do without the history.
//!
//! The history only watches a run, so a system has the same runs without it. If nothing reads it, states that differ
//! only in their histories therefore satisfy the same conditions, at the same depth. No declaration is trusted here:
//! the argument type of a condition determines what it reads.

use super::selection::{Scope, Selection};
use super::source::{Reduction, Source};
use crate::system::{Kind, Reads};

/// Returns whether the history can affect no verdict that `scope` asks for.
pub(super) fn is_history_unread(source: &dyn Source, scope: &Scope) -> bool {
    if scope.asks_for_panics() {
        return false;
    }
    // The history restricts what a Byzantine process may send, and a reduction maps whole states.
    if source.rules().byzantine.possible() || !matches!(source.reduction(), Reduction::None) {
        return false;
    }
    let mut conditions = source.conditions();
    let ignored = Selection::apply(scope, &mut conditions).ignored(&conditions);
    // A step that changes only the history counts for quiescence and fairness, on which all other kinds depend.
    let is_of_single_states = conditions.properties.iter().all(|kind| matches!(kind, Kind::Always | Kind::Sometimes));
    let mut evaluated = conditions.reads.iter().enumerate().filter(|(index, _)| !ignored.contains(index));
    is_of_single_states && evaluated.all(|(_, reads)| matches!(reads, Reads::Processes | Reads::Messages))
}
