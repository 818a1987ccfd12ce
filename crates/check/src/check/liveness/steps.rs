//! Performs the steps of a state, with the fair actions that they take.

use crate::check::expander::Expander;
use crate::check::hash::Map;
use crate::check::rows::Row;
use crate::check::source::{NumberedStep, Promise, Source};
use crate::system::{Cells, Standing, Step};

/// The successor of a step.
pub(super) enum Next<'r> {
    /// The same state.
    Same,
    /// The state with this row, or one whose normal form has this row.
    Row(&'r Row),
    /// A state that a state constraint excludes.
    LeftOut,
}

impl Expander<'_> {
    /// Performs each step of the current state, including those that change nothing or lead to an excluded state.
    /// Passes the step's fair action, the step and its successor to `found`.
    pub(super) fn every_step(
        &mut self,
        promises: &mut Promises<'_>,
        mut found: impl FnMut(&NumberedStep, Option<Promise>, Next<'_>),
    ) {
        self.decode();
        let mut steps = std::mem::take(&mut self.steps);
        steps.clear();
        self.rules.enabled(&mut self.cells, &self.state, &mut steps);
        for enabled in &steps {
            let step = &enabled.step;
            let promise = promises.of(step, self.is_from_who_is_up(step));
            self.next.clone_from_state(&self.state);
            self.rules.perform_enabled(&mut self.cells, &mut self.next, enabled);
            if self.next == self.state {
                found(step, promise, Next::Same);
                continue;
            }
            self.encode_next();
            let is_explored = self.next_is_explored();
            found(step, promise, if is_explored { Next::Row(&self.row) } else { Next::LeftOut });
        }
        self.steps = steps;
    }

    /// Returns whether a step delivers a message whose sender is up.
    pub(super) fn is_from_who_is_up(&mut self, step: &NumberedStep) -> bool {
        self.decode();
        let Step::Deliver { envelope, .. } = step else { return false };
        let from = self.cells.ends(envelope).0;
        // An initial message may have a sender that is no process, which never goes down.
        let sender = self.state.processes.get(from);
        sender.is_none_or(|sender| self.cells.standing(sender) == Standing::Up)
    }
}

/// A cache of the fair actions of steps.
pub(super) struct Promises<'a> {
    source: &'a dyn Source,
    known: [Map<NumberedStep, Option<Promise>>; 2],
}

impl<'a> Promises<'a> {
    pub fn new(source: &'a dyn Source) -> Self {
        Promises { source, known: Default::default() }
    }

    pub fn of(&mut self, step: &NumberedStep, from_up: bool) -> Option<Promise> {
        let known = &mut self.known[usize::from(from_up)];
        if let Some(promise) = known.get(step) {
            return *promise;
        }
        let promise = self.source.fair_action(step, from_up);
        known.insert(step.clone(), promise);
        promise
    }
}
