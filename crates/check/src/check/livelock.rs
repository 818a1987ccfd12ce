//! Looks for livelocks: states from which no quiescent state is reachable, where a `finally` property is never checked.
//! A fault need not occur, so only the other steps count here.
//!
//! Building the state graph would double the time of a search, and is rarely needed. A livelock is closed under steps,
//! so its deepest state has no successor in the next breadth-first level. The search collects these few *dead ends*. If
//! each of them reaches a quiescent state, there is no livelock. They include states whose steps to the next level were
//! [skipped](super::origins), which only costs time.

use super::common::Common;
use super::expander::{Expander, Fate};
use super::hash::Set;
use super::rows::Mail;
use super::share::Explored;
use super::visited::{Place, Visited, parts};
use std::cell::Cell;
use std::ops::Range;

/// Finds the dead ends among one thread's states, whose successors are inserted in batches.
#[derive(Default)]
pub(super) struct DeadEnds {
    /// For each thread, the place at which the next level begins in its arena.
    pub next_level: Vec<Place>,
    /// The states of the batch that are not quiescent, each with the rows of its successors.
    states: Vec<(Place, Range<usize>)>,
    /// For each row of the batch, whether it belongs to the next level.
    is_deeper: Vec<bool>,
    /// For each row of the batch, whether a fault leads to it.
    pub is_fault: Vec<bool>,
}

impl DeadEnds {
    /// Adds a state that is not quiescent to the batch.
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
        let continues = |row: usize| self.is_deeper[row] && !self.is_fault[row];
        found.extend(self.states.drain(..).filter(|(_, rows)| !rows.clone().any(continues)).map(|(state, _)| state));
        self.is_fault.clear();
    }
}

/// Returns `true` if every state of a complete search reaches a quiescent state or leaves the state constraint. `false`
/// is inconclusive: this search gives up when it has cost as much as the state graph would.
pub(super) fn is_ruled_out(common: &Common<'_>, explored: &Explored) -> bool {
    let mut search = Search {
        visited: &explored.visited,
        expander: Expander::new(common.source),
        mail: Mail::default(),
        settling: Set::default(),
        budget: explored.visited.count(),
    };
    let mut dead_ends = explored.shares.iter().flat_map(|share| share.dead_ends.iter().rev());
    dead_ends.all(|state| search.settles(common, *state))
}

/// A depth-first search for a quiescent state.
struct Search<'a> {
    visited: &'a Visited,
    expander: Expander<'a>,
    mail: Mail,
    /// The states that are known to reach one.
    settling: Set<Place>,
    /// The number of states that may still be expanded.
    budget: usize,
}

impl Search<'_> {
    fn settles(&mut self, common: &Common<'_>, start: Place) -> bool {
        const BETWEEN_LIMITS: usize = 1 << 12;
        // Each entry is a state and its distance from the start.
        let (mut open, mut path, mut seen) = (vec![(start, 0)], Vec::new(), Set::default());
        while let Some((state, distance)) = open.pop() {
            if !seen.insert(state) {
                continue;
            }
            if self.budget == 0 || (self.budget.is_multiple_of(BETWEEN_LIMITS) && !common.allows(0)) {
                return false;
            }
            path.truncate(distance);
            path.push(state);
            let Some(successors) = self.successors_unless_settling(state) else {
                self.settling.extend(path);
                return true;
            };
            open.extend(successors.into_iter().map(|next| (next, distance + 1)));
        }
        false
    }

    fn successors_unless_settling(&mut self, state: Place) -> Option<Vec<Place>> {
        if self.settling.contains(&state) {
            return None;
        }
        self.budget -= 1;
        self.mail.clear();
        self.expander.load(self.visited, state);
        let (mut leaves, mut is_fault, mut places) = (false, Vec::new(), Vec::new());
        let (_, quiescent) = self.expander.expand_into(&mut self.mail, |step, fate| {
            leaves |= fate == Fate::LeftOut && !step.is_fault();
            is_fault.extend((fate == Fate::Written).then(|| step.is_fault()));
        });
        self.visited.find_all(&self.mail, &mut places);
        let ordinary = places.into_iter().zip(is_fault).filter(|(_, is_fault)| !is_fault);
        let successors: Vec<_> = ordinary.filter_map(|(place, _)| place).collect();
        (!quiescent && !leaves && !successors.iter().any(|next| self.settling.contains(next))).then_some(successors)
    }
}
