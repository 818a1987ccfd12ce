//! The assumptions that several searches list in their reports, or that a report looks for.

/// The assumptions that the reports on all of stateright's models share.
pub(super) const BOUNDARY: &str = "explored only within the model's boundary";
pub(super) const PROGRESS: &str = "a run continues while any step is enabled";

/// The line in the report of a search without the history.
pub(super) const UNREAD_HISTORY: &str =
    "the history is not recorded, because no selected property reads it: \"no panic\" does not cover the observer";

/// Parts of the line about the states just outside a state constraint.
pub(super) const EXCLUDED: &str = "excluding ";
pub(super) const VIOLATING: &str = ", with violations of ";

/// Returns `true` if the assumption names invariants that are violated just outside a state constraint.
pub(super) fn names_violations(assumption: &str) -> bool {
    assumption.starts_with(EXCLUDED) && assumption.contains(VIOLATING)
}
