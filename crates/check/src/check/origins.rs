//! Remembers the step that found each unexpanded state, so that the search can skip most duplicate successors.
//!
//! Suppose that step `a` of process `p` has led from `r` to `s`, and that step `b` of a process with a lower ID leads
//! on to `t`. If the two steps commute, `b` leads from `r` to another state, from which `a` leads to `t`. The search
//! then counts `b` in `s`, but neither writes `t` nor looks it up.
//!
//! No state is lost or found later. If `t` belongs to the next level, that other state belongs to the level of `s`. So
//! among the steps from this level to `t`, one with the highest process ID is never skipped. That holds whichever step
//! is remembered for a state, and also if none is, as for the states that one thread takes over from another.
//!
//! The argument needs every intermediate state and fixed IDs, so it does not apply under a constraint or a reduction.
//! Neither does it once a message was dropped: if that message is not dead, the order of the two steps matters.

use super::rows::Word;
use super::visited::{Place, parts};
use std::collections::VecDeque;

/// A step that leads to a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Origin {
    /// The index of the move in this thread's cache.
    pub index: u32,
    /// The history before the step.
    pub history: Word,
}

impl Origin {
    const UNKNOWN: Origin = Origin { index: u32::MAX, history: 0 };
}

/// The origins of the states that one thread has found.
pub(super) struct Origins {
    /// The origin of the state that is being expanded.
    pub current: Option<Origin>,
    /// Whether each state must keep a successor without a fault, for the [livelock check](super::livelock).
    pub keeps_progress: bool,
    /// The origin of each successor in the current batch.
    batch: Vec<Origin>,
    /// The fields of each origin in the order of the arena, with the distance from the preceding row.
    queue: VecDeque<(u32, Word, u16)>,
    /// The places of the rows that were last removed from the queue and added to it.
    front: Place,
    back: Place,
}

impl Origins {
    /// Creates the origins for the arena that starts at `begin`.
    pub fn new(begin: Place, keeps_progress: bool) -> Self {
        Origins { current: None, keeps_progress, batch: Vec::new(), queue: VecDeque::new(), front: begin, back: begin }
    }

    /// Adds the origin of the batch's next row.
    #[inline]
    pub fn push(&mut self, origin: Origin) {
        self.batch.push(origin);
    }

    /// Sets the number of rows in the batch. The origins of additional rows are unknown.
    pub fn resize_batch(&mut self, rows: usize) {
        self.batch.resize(rows, Origin::UNKNOWN);
    }

    /// Keeps the origin of a row of the batch. The caller must report each row that it appends to the arena.
    #[inline]
    pub fn keep(&mut self, row: usize, place: Place) {
        let distance = (place - self.back).try_into().expect("successive rows are less than two blocks apart");
        self.queue.push_back((self.batch[row].index, self.batch[row].history, distance));
        self.back = place;
    }

    /// Makes the state at `place` the current one, and forgets the states before it.
    #[inline]
    pub fn advance(&mut self, place: Place) {
        self.current = None;
        while parts(place).0 == parts(self.front).0
            && let Some(&(index, history, distance)) = self.queue.front()
            && self.front + Place::from(distance) <= place
        {
            self.queue.pop_front();
            self.front += Place::from(distance);
            self.current = Some(Origin { index, history }).filter(|it| self.front == place && *it != Origin::UNKNOWN);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::visited::Visited;

    #[test]
    fn an_origin_belongs_to_its_row_although_other_threads_expand_some() {
        let visited = Visited::new(3, 0);
        let [lower, own, higher] = [0, 1, 2].map(|thread| visited.begin(thread));
        let mut origins = Origins::new(own, false);
        (0..4).for_each(|index| origins.push(Origin { index, history: 7 }));
        origins.resize_batch(5);
        [(2, 0), (0, 3), (3, 5_000), (4, 5_002)].into_iter().for_each(|(row, offset)| origins.keep(row, own + offset));
        let found = [own, higher + 3, lower + 3, own + 5_000, own + 5_002].map(|place| {
            origins.advance(place);
            origins.current.map(|origin| origin.index)
        });
        assert_eq!(found, [Some(2), None, None, Some(3), None]);
    }
}
