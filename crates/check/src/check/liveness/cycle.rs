//! Finds fair cycles that are short enough to be read.

use super::bits::Bits;
use super::components::Components;
use super::graph::{Graph, Leg, State};
use super::route::{Land, Point, least_way};
use crate::check::hash::Map;
use crate::check::source::Promise;
use std::rc::Rc;

/// The maximum length of a cycle that is searched for detours.
const LOOKED_THROUGH: usize = 500;

/// Returns a fair cycle from `entry` within its component of the states that are `fair`, and through a `required` state
/// if those are given. `fair` is the result of [`fair_states`](super::fair::fair_states). The cycle is empty when the
/// run may stay at `entry`.
///
/// The cycle is built step by step: it goes to the nearest place that satisfies something that fairness still misses.
/// Then detours are removed. So it is short, though not always shortest, and does not depend on the numbers of states.
pub(super) fn fair_cycle<G: Graph>(
    graph: &mut G,
    fair: &Bits,
    entry: State,
    required: Option<&Bits>,
) -> Vec<Leg<G::Step>> {
    let mut members = Bits::none(graph.count());
    members.extend(Components::new(graph.count()).of(graph, fair, entry));
    let mut terrain = Terrain { members, required, possible: Map::default() };
    let mut circle: Vec<Leg<G::Step>> = Vec::new();
    loop {
        let here = circle.last().map_or(entry, |leg| leg.to);
        let missing = terrain.missing(graph, entry, &circle);
        if !missing.is_nothing() {
            let way = terrain.make_good(graph, here, &missing);
            circle.extend(way);
        } else if here != entry {
            let home = |_: &mut Terrain<'_>, _: &mut G, state| state == entry;
            circle.extend(terrain.way(graph, here, home));
        } else {
            break;
        }
    }
    terrain.without_detours(graph, entry, circle)
}

/// The fairness conditions that a cycle does not satisfy yet.
struct Missing {
    /// The fair actions that it must take. A weakly fair one is also satisfied by a state in which it is disabled.
    actions: Vec<Promise>,
    /// Whether it must visit a required state.
    required: bool,
}

impl Missing {
    fn is_nothing(&self) -> bool {
        self.actions.is_empty() && !self.required
    }
}

/// The component of the cycle.
struct Terrain<'a> {
    members: Bits,
    required: Option<&'a Bits>,
    /// A cache of the fair actions enabled in each state.
    possible: Map<State, Rc<[Promise]>>,
}

impl Terrain<'_> {
    /// Returns the conditions left unsatisfied by the run that starts at `entry` and repeats `way` forever.
    fn missing<G: Graph>(&mut self, graph: &mut G, entry: State, way: &[Leg<G::Step>]) -> Missing {
        let mut states: Vec<State> = way.iter().map(|leg| leg.to).chain([entry]).collect();
        states.sort_unstable();
        states.dedup();
        let mut taken: Vec<Promise> = way.iter().filter_map(|leg| leg.promise).collect();
        taken.sort_unstable();
        let mut counts: Map<Promise, usize> = Map::default();
        for state in &states {
            for promise in self.possible(graph, *state).iter() {
                *counts.entry(*promise).or_insert(0) += 1;
            }
        }
        let owed = |(promise, count): &(Promise, usize)| {
            (promise.strong || *count == states.len()) && taken.binary_search(promise).is_err()
        };
        let actions = counts.into_iter().filter(owed).map(|(promise, _)| promise).collect();
        let required = self.required.is_some_and(|required| !states.iter().any(|state| required.has(*state)));
        Missing { actions, required }
    }

    fn possible<G: Graph>(&mut self, graph: &mut G, state: State) -> Rc<[Promise]> {
        let possible = self.possible.entry(state).or_insert_with(|| {
            let mut possible = Vec::new();
            graph.steps(state, &mut |_, promise, _| possible.extend(promise));
            possible.sort_unstable();
            possible.dedup();
            possible.into()
        });
        possible.clone()
    }

    /// Returns the least shortest path from `from` to the nearest state or step that satisfies a missing condition.
    fn make_good<G: Graph>(&mut self, graph: &mut G, from: State, missing: &Missing) -> Vec<Leg<G::Step>> {
        let mut way = self.way(graph, from, |terrain, graph, state| {
            terrain.is_made_good_at(graph, state, missing)
                || terrain.step_that_makes_good(graph, state, missing).is_some()
        });
        let end = way.last().map_or(from, |leg| leg.to);
        if !self.is_made_good_at(graph, end, missing) {
            way.extend(self.step_that_makes_good(graph, end, missing));
        }
        way
    }

    /// Returns whether visiting a state satisfies a missing condition.
    fn is_made_good_at<G: Graph>(&mut self, graph: &mut G, state: State, missing: &Missing) -> bool {
        let possible = self.possible(graph, state);
        missing.required && self.required.is_some_and(|required| required.has(state))
            || missing.actions.iter().any(|promise| !promise.strong && possible.binary_search(promise).is_err())
    }

    /// Returns the least step from a state that takes a missing action.
    fn step_that_makes_good<G: Graph>(&self, graph: &mut G, state: State, missing: &Missing) -> Option<Leg<G::Step>> {
        let mut steps = Vec::new();
        graph.steps(state, &mut |step, promise, to| {
            let inside = to.filter(|to| self.members.has(*to));
            if let (Some(action), Some(to)) = (promise, inside)
                && missing.actions.contains(&action)
            {
                steps.push(Leg { step: step.clone(), promise, to });
            }
        });
        steps.into_iter().min_by(|one, other| graph.compare(&one.step, &other.step))
    }

    /// Returns the least shortest path from `from` to a target.
    fn way<G: Graph>(
        &mut self,
        graph: &mut G,
        from: State,
        mut is_target: impl FnMut(&mut Self, &mut G, State) -> bool,
    ) -> Vec<Leg<G::Step>> {
        let region = self.members.clone();
        let land = Land { triggers: &region, region: &region };
        let start = Point { state: from, roused: true };
        let targets = |graph: &mut G, points: &[Point]| {
            points.iter().copied().filter(|point| is_target(self, graph, point.state)).collect()
        };
        least_way(graph, &land, vec![start], targets).expect("all of a component is in reach, and it is fair")
    }

    /// Removes every inner loop that fairness does not need.
    fn without_detours<G: Graph>(
        &mut self,
        graph: &mut G,
        entry: State,
        mut circle: Vec<Leg<G::Step>>,
    ) -> Vec<Leg<G::Step>> {
        let mut start = 0;
        while start < circle.len() && circle.len() <= LOOKED_THROUGH {
            let from = if start == 0 { entry } else { circle[start - 1].to };
            let shorter = (start..circle.len()).rev().filter(|end| circle[*end].to == from).find_map(|end| {
                let shorter = [&circle[..start], &circle[end + 1..]].concat();
                self.missing(graph, entry, &shorter).is_nothing().then_some(shorter)
            });
            match shorter {
                Some(shorter) => circle = shorter,
                None => start += 1,
            }
        }
        circle
    }
}
