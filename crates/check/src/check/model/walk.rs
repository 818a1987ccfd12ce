//! Random walks through a model. They only collect states: a search of those then finds the shortest runs among them.

use super::run::panic_of;
use super::search::Totals;
use super::space::{Space, Successor, kind};
use super::states::{StateMap, hash_of};
use crate::check::conditions::decides;
use crate::check::{Options, Walked, Walks};
use crate::random::Random;
use stateright::Model;
use std::hash::Hash;

pub(super) struct Walker<'a, M: Model> {
    space: &'a Space<'a, M>,
    options: &'a Options,
    /// For each property, and then for "no panic", whether a state has decided it.
    decided: Vec<bool>,
    pub visited: StateMap<M::State, ()>,
    pub walked: Walked,
    pub totals: Totals,
    pub leaves_boundary: bool,
}

/// Makes the walks, until they have decided what the selection requires or reach a limit.
pub(super) fn walk<'a, M>(space: &'a Space<'a, M>, options: &'a Options, walks: Walks) -> Walker<'a, M>
where
    M: Model<State: Clone + Hash + PartialEq>,
{
    let mut walker = Walker {
        space,
        options,
        decided: vec![false; space.properties.len() + 1],
        visited: StateMap::new(),
        walked: Walked {
            walks,
            is_swarm: false,
            begun: 0,
            ended: 0,
            longest: 0,
            has_dead_messages: false,
            share: None,
        },
        totals: Totals::new(options),
        leaves_boundary: false,
    };
    // The search of the visited states finds the panic again.
    panic_of(|| walker.walk_all());
    walker
}

impl<M: Model<State: Clone + Hash + PartialEq>> Walker<'_, M> {
    fn walk_all(&mut self) {
        let (mut initial, leaves_boundary) = self.space.initial();
        self.leaves_boundary = leaves_boundary;
        // A walk must depend only on its seed, also if the states or actions come from a hash set.
        initial.sort_by_cached_key(hash_of);
        initial.iter().for_each(|state| self.visit(state, 0));
        let Walks { seed, count, .. } = self.walked.walks;
        while self.walked.begun < count && !initial.is_empty() && !self.is_over() {
            let mut random = Random::new(seed.wrapping_add(self.walked.begun));
            self.walked.begun += 1;
            let first = initial[random.below(initial.len())].clone();
            self.walk_from(first, &mut random);
        }
    }

    fn walk_from(&mut self, mut state: M::State, random: &mut Random) {
        let allowed = self.options.max_depth.map_or(usize::MAX, |depth| depth.saturating_sub(1));
        let mut actions = Vec::new();
        for steps in 1.. {
            let mut successors = Vec::new();
            self.space.model.actions(&state, &mut actions);
            for action in actions.drain(..) {
                match self.space.successor(&state, action) {
                    Successor::Inside(next) if next != state => successors.push(next),
                    Successor::Outside => self.leaves_boundary = true,
                    _ => {}
                }
            }
            if successors.is_empty() {
                self.walked.ended += 1;
                return;
            }
            if steps > self.walked.walks.steps.min(allowed) || self.is_over() {
                return;
            }
            successors.sort_by_cached_key(hash_of);
            state = successors.swap_remove(random.below(successors.len()));
            self.visit(&state, steps);
        }
    }

    fn visit(&mut self, state: &M::State, steps: usize) {
        let mut is_new = false;
        self.visited.get_or_insert_with(state, || is_new = true);
        self.walked.longest = self.walked.longest.max(steps);
        self.totals.add(usize::from(is_new), 1, steps + 1, self.options);
        if is_new {
            for (index, property) in self.space.selected() {
                self.decided[index] =
                    self.decided[index] || decides(kind(property), (property.condition)(self.space.model, state));
            }
        }
    }

    fn is_over(&self) -> bool {
        self.totals.limit.get().is_some() || self.space.selection.ends_search(&|property| self.decided[property])
    }
}
