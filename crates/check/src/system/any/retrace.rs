//! Recovers the steps of a run from its trace, which holds only their text.

use super::model::{AnyStep, AnySystem};
use crate::system::{Trace, TraceStep, format};
use stateright::Model;
use std::collections::HashSet;

impl AnySystem {
    /// Returns the steps of the run that `trace` describes, or `None` if the system has no such run. This is the
    /// inverse of [`AnySystem::trace`].
    pub fn steps(&self, trace: &Trace) -> Option<Vec<AnyStep>> {
        // Different values can have the same text, so the search backtracks.
        let mut open: Vec<_> = self.init_states().into_iter().map(|state| (0, None, state)).collect();
        let (mut run, mut tried) = (Vec::new(), HashSet::new());
        while let Some((before, last, state)) = open.pop() {
            run.truncate(before);
            run.extend(last);
            let Some(wanted) = trace.steps.get(run.len()) else {
                // The message of a panic may follow the last state.
                if trace.state.starts_with(&format!("{state:?}")) {
                    return Some(run);
                }
                continue;
            };
            let mut enabled = Vec::new();
            self.actions(&state, &mut enabled);
            for step in enabled.into_iter().rev().filter(|step| self.is_described_by(step, wanted)) {
                let next = self.next_state(&state, step.clone())?;
                if tried.insert((run.len(), next.clone())) {
                    open.push((run.len(), Some(step), next));
                }
            }
        }
        None
    }

    fn is_described_by(&self, step: &AnyStep, wanted: &TraceStep) -> bool {
        let words = self.in_words(step);
        let sentence = format::sentence(&words, &self.system.rules().network);
        // The time may precede the sentence, and the number of messages already sent may follow it.
        let says_it = |text: &str| text.ends_with(&sentence);
        let without_sent = wanted.text.strip_suffix(" already sent").and_then(|text| text.rsplit_once("; "));
        format::kind(&words) == wanted.kind
            && (says_it(&wanted.text) || without_sent.is_some_and(|(text, _)| says_it(text)))
    }
}
