//! Collects the states that may be the deepest of a livelock, during the search.
//!
//! They include states whose steps to the next level were [skipped](crate::check::origins), which only costs time.
//!
//! With unlimited loss, a step to the next level does not show that a livelock goes on there: the step may deliver a
//! message that is lost in the livelock. Nearly every state would then be a dead end. But a livelock is also a cycle,
//! so its deepest state must have a step to the same or an earlier level. No step may be skipped in such a search.

use crate::check::source::NumberedStep;
use crate::check::visited::{Place, parts};
use crate::system::{Rules, Step};
use std::cell::Cell;
use std::ops::Range;

/// Whether a step from a state in a livelock is a step of that livelock.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Membership {
    Never,
    Maybe,
    Always,
}

/// Finds the dead ends among one thread's states, whose successors are inserted in batches.
pub(in crate::check) struct DeadEnds {
    /// For each thread, the place at which the next level begins in its arena.
    pub next_level: Vec<Place>,
    /// Whether any number of messages may be lost. A quiescent state can then be part of a livelock.
    pub has_unlimited_loss: bool,
    hides_losses: bool,
    /// The candidates in the batch, each with the rows of its successors.
    states: Vec<(Place, Range<usize>)>,
    /// For each row of the batch, whether it belongs to the next level.
    is_deeper: Vec<bool>,
    /// For each row of the batch, the membership of the step that leads to it.
    steps: Vec<Membership>,
}

impl DeadEnds {
    pub fn new(rules: &Rules) -> Self {
        DeadEnds {
            next_level: Vec::new(),
            has_unlimited_loss: rules.has_unlimited_loss(),
            hides_losses: rules.hides_losses(),
            states: Vec::new(),
            is_deeper: Vec::new(),
            steps: Vec::new(),
        }
    }

    /// Adds the step that leads to the batch's next row.
    #[inline]
    pub fn add_step(&mut self, step: &NumberedStep) {
        self.steps.push(match step {
            _ if step.is_fault() => Membership::Never,
            Step::Deliver { .. } if self.hides_losses => Membership::Maybe,
            // A tick drops the messages that are overdue.
            Step::Tick if self.has_unlimited_loss => Membership::Maybe,
            _ => Membership::Always,
        });
    }

    /// Adds a state that may be part of a livelock to the batch.
    pub fn add(&mut self, state: Place, successors: Range<usize>) {
        self.states.push((state, successors));
    }

    /// Returns a function that records the place of each row, for a batch of this size.
    pub fn recorder(&mut self, rows: usize) -> impl Fn(usize, Place) {
        self.is_deeper.resize(rows, false);
        let (is_deeper, next_level) =
            (Cell::from_mut(&mut self.is_deeper[..]).as_slice_of_cells(), &self.next_level[..]);
        move |row, place| is_deeper[row].set(place >= next_level[parts(place).0])
    }

    /// Ends a batch whose rows are all recorded, and adds its dead ends to `found`.
    pub fn finish(&mut self, found: &mut Vec<Place>) {
        let continues = |row: usize| self.is_deeper[row] && self.steps[row] == Membership::Always;
        let returns = |row: usize| !self.is_deeper[row] && self.steps[row] != Membership::Never;
        for (state, rows) in self.states.drain(..) {
            if !rows.clone().any(continues) && (!self.has_unlimited_loss || rows.clone().any(returns)) {
                found.push(state);
            }
        }
        self.steps.clear();
    }
}
