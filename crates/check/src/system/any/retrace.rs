//! Recovers the steps of a run from its trace, which holds only their text.
//!
//! Text only narrows the choice. Equal values may print their hash sets in different orders, and different values may
//! print alike. If several runs match, the properties decide among them.

use super::model::{AnyState, AnyStep, AnySystem};
use crate::system::{Kind, Trace, TraceStep, caught, format};
use crate::unordered::sort_entries;
use stateright::Model;
use std::collections::HashSet;

/// A run whose text matches a trace.
struct Match {
    steps: Vec<AnyStep>,
    /// How much of the trace's last state the run explains. A note, such as the message of a panic, may follow.
    explained: usize,
    /// For each property and for "no panic", whether the run is evidence against it or, for `sometimes`, for it.
    evidence: Vec<bool>,
}

impl AnySystem {
    /// Returns the steps of the run that `trace` describes, or `None` if the system has no such run. This is the
    /// inverse of [`AnySystem::trace`].
    ///
    /// If `Debug` omits data, runs that end in different states can have the same trace. Then the result is one that
    /// violates every property that any of them violates, and reaches every `sometimes` that any reaches. If there is
    /// no such run, the result is `None`.
    pub fn steps(&self, trace: &Trace) -> Option<Vec<AnyStep>> {
        let mut matches = self.matches(trace);
        let most = matches.iter().map(|it| it.explained).max()?;
        matches.retain(|it| it.explained == most);
        let covers = |one: &Match, other: &Match| one.evidence.iter().zip(&other.evidence).all(|(own, its)| own >= its);
        let best = matches.iter().position(|one| matches.iter().all(|other| covers(one, other)))?;
        Some(matches.swap_remove(best).steps)
    }

    /// Returns the runs with the text of `trace`. Of those that meet in a state, only one continues.
    fn matches(&self, trace: &Trace) -> Vec<Match> {
        let wanted_state = sort_entries(&trace.state);
        let mut open: Vec<_> = self.init_states().into_iter().map(|state| (0, None, state)).collect();
        let mut run = Vec::new();
        let mut states = Vec::new();
        let mut tried = HashSet::new();
        let mut matches = Vec::new();
        while let Some((depth, last, state)) = open.pop() {
            run.truncate(depth.max(1) - 1);
            run.extend(last);
            states.truncate(depth);
            states.push(state.clone());
            let Some(wanted) = trace.steps.get(depth) else {
                let text = sort_entries(&format!("{state:?}"));
                if wanted_state.starts_with(&text) {
                    let evidence = self.evidence(&states, trace.loop_start);
                    matches.push(Match { steps: run.clone(), explained: text.len(), evidence });
                }
                continue;
            };
            let mut enabled = Vec::new();
            self.actions(&state, &mut enabled);
            for step in enabled.into_iter().rev().filter(|step| self.is_described_by(step, wanted)) {
                if let Some(next) = self.next_state(&state, step.clone())
                    && tried.insert((depth, next.clone()))
                {
                    open.push((depth + 1, Some(step), next));
                }
            }
        }
        matches
    }

    /// Returns the [evidence](Match::evidence) of a run, and last whether its cycle closes.
    fn evidence(&self, states: &[AnyState], loop_start: Option<usize>) -> Vec<bool> {
        let last = &states[states.len() - 1];
        let mut has_panicked = self.has_panicked(last);
        let mut evidence = Vec::new();
        for (property, (_, kind)) in AnySystem::properties(self).into_iter().enumerate() {
            let holds = caught(|| self.as_stated(property, last));
            has_panicked |= holds.is_err();
            evidence.push(holds == Ok(kind == Kind::Sometimes));
        }
        evidence.push(has_panicked);
        evidence.push(loop_start.is_some_and(|start| states.get(start.saturating_sub(1)) == Some(last)));
        evidence
    }

    fn is_described_by(&self, step: &AnyStep, wanted: &TraceStep) -> bool {
        let words = self.in_words(step);
        if format::kind(&words) != wanted.kind {
            return false;
        }
        let sentence = sort_entries(&format::sentence(&words, &self.system.rules().network));
        // The time may precede the sentence, and the number of messages already sent may follow it.
        let says_it = |text: &str| sort_entries(text).ends_with(&sentence);
        let without_sent = wanted.text.strip_suffix(" already sent").and_then(|text| text.rsplit_once("; "));
        says_it(&wanted.text) || without_sent.is_some_and(|(text, _)| says_it(text))
    }
}
