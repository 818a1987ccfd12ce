//! Reduces each kind of liveness property to the search for a fair run in a region of a graph.

use super::bits::Bits;
use super::components::Components;
use super::cycle::fair_cycle;
use super::fair::fair_states;
use super::graph::{Graph, Leg};
use super::route::{Land, Point, least_way};

/// A query for a fair run that reaches a trigger and then stays in a region forever.
pub(super) struct Question {
    pub triggers: Bits,
    pub region: Bits,
    /// Whether the run may leave the region before it reaches the trigger. Otherwise it begins at a trigger.
    pub anywhere_before: bool,
    /// The run must visit at least one of these states infinitely often.
    pub required: Option<Bits>,
}

/// A run that consists of a prefix and a cycle repeated forever. With an empty cycle, it stutters after the prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Lasso<S> {
    pub prefix: Vec<Leg<S>>,
    pub circle: Vec<Leg<S>>,
}

/// Returns the question of `eventually`: is there a run that stays where the property does not hold?
pub(super) fn eventually<G: Graph>(graph: &G, holds: &Bits) -> Question {
    let mut triggers = Bits::none(graph.count());
    triggers.insert(graph.initial());
    let region = holds.clone().complement(graph.count());
    Question { triggers: triggers.and(&region), region, anywhere_before: false, required: None }
}

/// Returns the question of `leads to`: is there a run that reaches a state with the premise, and from there on stays
/// where the conclusion does not hold?
pub(super) fn leads_to<G: Graph>(graph: &G, premise: &Bits, conclusion: &Bits) -> Question {
    let region = conclusion.clone().complement(graph.count());
    Question { triggers: premise.clone().and(&region), region, anywhere_before: true, required: None }
}

/// Returns the query for `eventually always`: is there a run in which the property is false infinitely often?
pub(super) fn eventually_always<G: Graph>(graph: &G, holds: &Bits) -> Question {
    let mut triggers = Bits::none(graph.count());
    triggers.insert(graph.initial());
    let required = Some(holds.clone().complement(graph.count()));
    Question { triggers, region: Bits::all(graph.count()), anywhere_before: false, required }
}

impl<S> Lasso<S> {
    fn length(&self) -> usize {
        self.prefix.len() + self.circle.len()
    }
}

/// Returns a short run that satisfies the query.
///
/// It is the shortest of three runs: with its cycle at the nearest fair state, with its cycle at the nearest required
/// fair state, or stuttering at the nearest state that allows it.
pub(super) fn fair_run<G: Graph>(graph: &mut G, question: &Question) -> Option<Lasso<G::Step>> {
    let reachable = reachable(graph, &question.triggers, &question.region);
    let fair = fair_states(graph, reachable, question.required.as_ref());
    if fair.is_empty() || graph.is_given_up() {
        return None;
    }
    let required = question.required.as_ref().map_or(fair.clone(), |required| fair.clone().and(required));
    let mut resting = Bits::none(graph.count());
    resting.extend(required.iter().filter(|state| graph.may_stay(*state)));
    let mut lassos = Vec::new();
    for entries in [&fair, &required, &resting] {
        if !entries.is_empty() {
            lassos.push(lasso(graph, question, &fair, entries));
        }
    }
    lassos.into_iter().min_by_key(Lasso::length)
}

/// Returns the run that begins its cycle at the nearest of these entries.
fn lasso<G: Graph>(graph: &mut G, question: &Question, fair: &Bits, entries: &Bits) -> Lasso<G::Step> {
    let Question { triggers, region, anywhere_before, required } = question;
    let land = Land { triggers, region };
    let initial = graph.initial();
    let calm = anywhere_before.then_some(Point { state: initial, roused: false });
    let roused = triggers.has(initial).then_some(Point { state: initial, roused: true });
    let starts = calm.into_iter().chain(roused).collect();
    let entry_points = |_: &mut G, points: &[Point]| {
        points.iter().filter(|point| point.roused && entries.has(point.state)).copied().collect()
    };
    let prefix = least_way(graph, &land, starts, entry_points).expect("triggers are in reach, and from there the rest");
    let entry = prefix.last().map_or(initial, |leg| leg.to);
    let circle = fair_cycle(graph, fair, entry, required.as_ref());
    Lasso { prefix, circle }
}

/// Returns the states that are reachable from the triggers within a region. Triggers outside the region are left out.
pub(super) fn reachable<G: Graph>(graph: &G, triggers: &Bits, region: &Bits) -> Bits {
    let mut reached = triggers.clone().and(region);
    let mut open: Vec<_> = reached.iter().collect();
    while let Some(state) = open.pop() {
        for next in graph.successors(state) {
            if region.has(*next) && reached.insert(*next) {
                open.push(*next);
            }
        }
    }
    reached
}

/// Returns the states from which none of `good` is reachable. A component comes after those that it reaches, so the
/// graph need not be reversed.
pub(super) fn hopeless<G: Graph>(graph: &mut G, good: &Bits) -> Bits {
    let mut hopeful = good.clone();
    let all = Bits::all(graph.count());
    Components::new(graph.count()).each(graph, &all, |graph, members| {
        let leads_to_good = |state: &u32| graph.successors(*state).iter().any(|next| hopeful.has(*next));
        if members.iter().any(|state| hopeful.has(*state) || leads_to_good(state)) {
            hopeful.extend(members.iter().copied());
        }
    });
    hopeful.complement(graph.count())
}

/// Returns the least shortest path to one of these states, if any.
pub(super) fn way_to<G: Graph>(graph: &mut G, states: &Bits) -> Option<Vec<Leg<G::Step>>> {
    let all = Bits::all(graph.count());
    let land = Land { triggers: &all, region: &all };
    let start = Point { state: graph.initial(), roused: true };
    let among = |_: &mut G, points: &[Point]| points.iter().filter(|point| states.has(point.state)).copied().collect();
    least_way(graph, &land, vec![start], among)
}
