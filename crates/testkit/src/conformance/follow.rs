//! Checks the conformance of a single run.

use super::Conformance;
use super::error::or_panic;
use super::explore::Comparison;
use super::report::Report;
use ahash::HashMap;
use stateright::Model;
use synod::system::{AnyState, AnyStep};

/// The steps after which a check [forgets](Conformance::forgetting). That maps a state again, so it is not worth doing
/// for the few values that one step adds.
const FORGETTING_STEPS: u32 = 8;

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
    /// skipped, because the system may not offer them as steps. The run may duplicate any message.
    ///
    /// Once the specification has allowed a delivery to remove its message, the messages that the run ignores or never
    /// delivers are removed too, between two steps. The time for a step then does not grow with the run. If the
    /// network [keeps](synod::system::AnySystem::keeps_messages) all messages, each step takes longer than the last,
    /// unless the check is [`forgetting`](Self::forgetting).
    ///
    /// Old states are forgotten, so the report may count a state or step of the specification more than once.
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
        let mut deliveries = Deliveries::of(run);
        let mut removes_messages = false;
        let mut remembered_steps = 0;
        for (place, step) in run.iter().enumerate() {
            deliveries.take(step);
            let not_a_step = || NotAStep { place, step: self.system.format_action(step) };
            match self.successor(&state, step).ok_or_else(not_a_step)? {
                Successor::Same => continue,
                Successor::Ignored(_) if !removes_messages => continue,
                Successor::Ignored(next) => {
                    state = next;
                    kept = or_panic(comparison.arrive(&state));
                }
                Successor::Step(next) => {
                    let next_kept = or_panic(comparison.arrive(&next));
                    if let Some(refused) = or_panic(comparison.judge_step(&state, step, kept, next_kept)) {
                        or_panic(comparison.refuse(refused, &run[..=place], None));
                        break;
                    }
                    removes_messages |= step.delivery().as_ref() == Some(step) && !self.system.keeps_messages();
                    state = next;
                    kept = next_kept;
                    remembered_steps += 1;
                }
            }
            let rest = match &self.forget {
                Some(forget) if remembered_steps >= FORGETTING_STEPS => {
                    remembered_steps = 0;
                    Some(forget(&deliveries.without_lost_messages(&state)))
                }
                _ => removes_messages.then(|| deliveries.without_lost_messages(&state)),
            };
            if let Some(rest) = rest.filter(|rest| *rest != state) {
                state = rest;
                kept = or_panic(comparison.arrive(&state));
            }
            kept = or_panic(comparison.forget_all_but(kept));
        }
        Ok(comparison.report())
    }

    /// Returns `None` if the system does not allow the step.
    fn successor(&self, state: &AnyState, step: &AnyStep) -> Option<Successor> {
        let system = &self.system;
        let delivery = step.delivery();
        if delivery.is_some() && !system.keeps_messages() && !state.has_message_of(step) {
            return None;
        }
        let next = system.next_state(state, step.clone())?;
        if next == *state {
            return Some(Successor::Same);
        }
        if system.is_unnoticed(state, step) {
            return Some(Successor::Ignored(next));
        }
        let mut enabled = Vec::new();
        system.actions(state, &mut enabled);
        let offered = delivery.filter(|_| step.death().is_none());
        enabled.contains(offered.as_ref().unwrap_or(step)).then_some(Successor::Step(next))
    }
}

/// The state after a step of a run.
enum Successor {
    Same,
    /// The receiver ignores the message, which needs no action of the specification.
    Ignored(AnyState),
    Step(AnyState),
}

/// How often the rest of a run delivers each message.
struct Deliveries(HashMap<AnyStep, usize>);

impl Deliveries {
    fn of(run: &[AnyStep]) -> Self {
        let mut counts = HashMap::default();
        for delivery in run.iter().filter_map(AnyStep::delivery) {
            *counts.entry(delivery).or_default() += 1;
        }
        Deliveries(counts)
    }

    fn take(&mut self, step: &AnyStep) {
        if let Some(count) = step.delivery().and_then(|delivery| self.0.get_mut(&delivery)) {
            *count -= 1;
        }
    }

    /// Returns the state without the copies of messages that the rest of the run cannot deliver.
    fn without_lost_messages(&self, state: &AnyState) -> AnyState {
        let mut copies = HashMap::<AnyStep, usize>::default();
        state.with_messages(|delivery| {
            let copies = copies.entry(delivery.clone()).or_default();
            *copies += 1;
            self.0.get(delivery).is_some_and(|deliveries| *copies <= *deliveries)
        })
    }
}
