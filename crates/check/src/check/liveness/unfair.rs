//! `eventually` without fairness, for stateright's models: a run continues while it can, with any enabled step.

use super::bits::Bits;
use super::components::{Components, Edges};
use super::graph::State;
use std::collections::VecDeque;

const UNSEEN: State = State::MAX;

/// The steps of the states in which some goal is pending. The numbers of states may have gaps.
#[derive(Default)]
pub(in crate::check) struct RunGraph {
    /// For each state: its number, the number of its successors, and the successors.
    rows: Vec<State>,
    /// Where the row of each state starts.
    starts: Vec<usize>,
    /// For each property, the states in which its goal does not hold.
    pending: Vec<Vec<State>>,
    /// The states with a step out of the boundary.
    truncated: Vec<State>,
}

pub(in crate::check) enum Goal {
    Reached,
    /// No run misses the goal, but some leave the boundary before it.
    Undecided,
    /// The states of a run that misses the goal, and the number of the first step that repeats.
    Missed(Vec<State>, usize),
}

impl Edges for RunGraph {
    fn targets(&self, state: State) -> &[State] {
        let start = self.starts[state as usize];
        &self.rows[start + 2..][..self.rows[start + 1] as usize]
    }

    fn is_interrupted(&self) -> bool {
        false
    }
}

impl RunGraph {
    pub fn mark_pending(&mut self, property: usize, state: State) {
        self.pending_of(property).push(state);
    }

    pub fn add(&mut self, state: State, successors: &[State], is_truncated: bool) {
        self.rows.extend([state, successors.len() as State]);
        self.rows.extend(successors);
        self.truncated.extend(is_truncated.then_some(state));
    }

    pub fn merge(&mut self, other: RunGraph) {
        self.rows.extend(other.rows);
        self.truncated.extend(other.truncated);
        for (property, states) in other.pending.into_iter().enumerate() {
            self.pending_of(property).extend(states);
        }
    }

    /// Decides whether every run from the `initial` states reaches a property's goal. The graph must be complete.
    pub fn check(&mut self, property: usize, initial: &[State]) -> Goal {
        let count = self.rows.iter().chain(initial).max().map_or(0, |last| *last as usize + 1);
        self.index_rows(count);
        let (pending, truncated) = (set(count, self.pending_of(property)), set(count, &self.truncated));
        let mut cyclic = Bits::none(count);
        Components::new(count).each(self, &pending, |graph, members| {
            if members.len() > 1 || graph.targets(members[0]).contains(&members[0]) {
                members.iter().for_each(|member| _ = cyclic.insert(*member));
            }
        });
        let is_terminal = |state| self.targets(state).is_empty() && !truncated.has(state);
        if let Some(mut run) = self.shortest(initial, &pending, &|state| cyclic.has(state) || is_terminal(state)) {
            let (loop_start, entry) = (run.len(), run[run.len() - 1]);
            run.extend(self.shortest(self.targets(entry), &pending, &|state| state == entry).unwrap_or_default());
            return Goal::Missed(run, loop_start);
        }
        self.shortest(initial, &pending, &|state| truncated.has(state)).map_or(Goal::Reached, |_| Goal::Undecided)
    }

    fn pending_of(&mut self, property: usize) -> &mut Vec<State> {
        if self.pending.len() <= property {
            self.pending.resize(property + 1, Vec::new());
        }
        &mut self.pending[property]
    }

    fn index_rows(&mut self, count: usize) {
        self.starts.resize(count, 0);
        let mut start = 0;
        while let [state, length, ..] = self.rows[start..] {
            self.starts[state as usize] = start;
            start += 2 + length as usize;
        }
    }

    /// Returns a shortest path that stays `inside`, from one of the `roots` to a state that `is_end` accepts.
    fn shortest(&self, roots: &[State], inside: &Bits, is_end: &dyn Fn(State) -> bool) -> Option<Vec<State>> {
        let (mut parents, mut queue) = (vec![UNSEEN; self.starts.len()], VecDeque::new());
        let (mut parent, mut states) = (None, roots);
        let end = loop {
            for state in states.iter().filter(|state| inside.has(**state)) {
                if parents[*state as usize] == UNSEEN {
                    parents[*state as usize] = parent.unwrap_or(*state);
                    queue.push_back(*state);
                }
            }
            let state = queue.pop_front()?;
            if is_end(state) {
                break state;
            }
            (parent, states) = (Some(state), self.targets(state));
        };
        let parent = |state: &State| Some(parents[*state as usize]).filter(|parent| parent != state);
        let mut path = Vec::from_iter(std::iter::successors(Some(end), parent));
        path.reverse();
        Some(path)
    }
}

fn set(count: usize, states: &[State]) -> Bits {
    let mut set = Bits::none(count);
    states.iter().for_each(|state| _ = set.insert(*state));
    set
}
