//! Checks the conformance of a single run.

use super::Conformance;
use super::error::or_panic;
use super::explore::Comparison;
use super::report::Report;
use stateright::Model;
use synod::system::AnyStep;

/// A step that the system itself does not allow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotAStep {
    /// The step's zero-based index in the run.
    pub place: usize,
    /// A description of the step.
    pub step: String,
}

impl Conformance {
    /// Checks `run` against the specification, up to the first rejected step. Deliveries that change nothing are
    /// skipped, because the system may not offer them as steps.
    ///
    /// # Errors
    ///
    /// Returns [`NotAStep`] if the system itself does not allow a step.
    ///
    /// # Panics
    ///
    /// Panics in the same cases as [`Conformance::explore`].
    pub fn follow(&self, run: &[AnyStep]) -> Result<Report, NotAStep> {
        let specification = or_panic(self.specification());
        let mut comparison = or_panic(Comparison::new(self, &specification)).in_haste();
        let mut state = self.system.init_states().remove(0);
        let mut kept = or_panic(comparison.begin(&state));
        let mut enabled = Vec::new();
        for (place, step) in run.iter().enumerate() {
            let next = self.system.next_state(&state, step.clone());
            if next.as_ref() == Some(&state) {
                continue;
            }
            enabled.clear();
            self.system.actions(&state, &mut enabled);
            let Some(next) = next.filter(|_| enabled.contains(step)) else {
                return Err(NotAStep { place, step: self.system.format_action(step) });
            };
            let next_kept = or_panic(comparison.arrive(&next));
            if let Some(refused) = or_panic(comparison.judge_step(&state, step, kept, next_kept)) {
                or_panic(comparison.refuse(refused, &run[..=place], None));
                break;
            }
            (state, kept) = (next, next_kept);
        }
        Ok(comparison.report())
    }
}
