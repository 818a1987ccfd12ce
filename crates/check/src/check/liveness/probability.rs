//! Computes the minimum probability, over all schedulers, that a run reaches a goal.
//!
//! In each state the scheduler either takes a step or resolves a pending random choice, whose value it does not
//! control. A state's probability is therefore the minimum over its steps and choices, where a choice counts as the
//! mean over its values. If all runs terminate, one backward pass from their final states computes it for every state.

use super::bits::Bits;
use super::components::Components;
use super::graph::{Graph, Leg, State};
use super::question::reachable;
use crate::check::report::Undecided;
use crate::system::Probability;
use std::collections::BTreeMap;

/// The least probability with which a run reaches a goal.
pub(super) struct Odds {
    pub probability: Probability,
    /// The outcome of each state under the worst-case scheduler.
    prospects: Vec<Prospect>,
}

/// The outcome that an adversarial scheduler can force from a state. The scheduler minimizes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Prospect {
    /// The least probability with which a run reaches the goal.
    probability: Probability,
    /// The length of a shortest run that misses the goal under the worst-case scheduler.
    steps: u32,
}

/// The memory for each state.
pub(super) const BYTES: usize = size_of::<Prospect>();

impl Prospect {
    /// The goal is reached.
    const GOAL: Self = Prospect { probability: Probability::ONE, steps: u32::MAX };
    /// The run ends before the goal.
    const END: Self = Prospect { probability: Probability::ZERO, steps: 0 };

    fn one_step_before(self) -> Self {
        Prospect { steps: self.steps.saturating_add(1), ..self }
    }
}

impl Odds {
    /// Computes the minimum probability that a run reaches the goal.
    ///
    /// # Errors
    ///
    /// Fails if a run may cycle before it reaches the goal, a state constraint truncates a run, or the fraction
    /// overflows.
    pub fn of<G: Graph>(graph: &mut G, goal: &Bits) -> Result<Self, Undecided> {
        let initial = graph.initial();
        let mut start = Bits::none(graph.count());
        start.insert(initial);
        let on_the_way = reachable(graph, &start, &goal.clone().complement(graph.count()));
        let mut prospects = vec![Prospect::GOAL; graph.count()];
        let mut outcome = Ok(());
        // A component comes after those that it reaches.
        Components::new(graph.count()).each(graph, &on_the_way, |graph, members| {
            if outcome.is_err() || graph.is_given_up() {
                return;
            }
            let found =
                if let [state] = members { prospect(graph, &prospects, *state) } else { Err(Undecided::Circle) };
            outcome = found.map(|found| prospects[members[0] as usize] = found);
        });
        outcome.map(|()| Odds { probability: prospects[initial as usize].probability, prospects })
    }

    /// Returns a shortest run that misses the goal under the worst-case scheduler, with the least favorable random
    /// values. Ties are broken by step order. Such a run exists unless the goal has probability 1.
    pub fn failing_run<G: Graph>(&self, graph: &mut G) -> Vec<Leg<G::Step>> {
        let prospect = |state: State| self.prospects[state as usize];
        let mut run: Vec<Leg<G::Step>> = Vec::new();
        let mut state = graph.initial();
        while prospect(state) != Prospect::END {
            let here = prospect(state);
            let leads = |leg: &Leg<G::Step>| prospect(leg.to).one_step_before().steps == here.steps;
            let moves = moves(graph, &self.prospects, state).expect("the state has a prospect").into_iter();
            let best = moves.filter(|(leg, prospect)| *prospect == here && leads(leg)).map(|(leg, _)| leg);
            let next = best.min_by(|one, other| graph.compare(&one.step, &other.step));
            run.push(next.expect("a run that fails goes on to where it does"));
            state = run[run.len() - 1].to;
        }
        run
    }
}

/// Returns the prospect of a state from those of its successors.
fn prospect<G: Graph>(graph: &mut G, prospects: &[Prospect], state: State) -> Result<Prospect, Undecided> {
    let end = graph.may_stay(state).then_some(Prospect::END);
    let moves = moves(graph, prospects, state)?;
    Ok(moves.into_iter().map(|(_, prospect)| prospect).chain(end).min().unwrap_or(Prospect::GOAL))
}

/// Returns the steps that leave a state, each with the prospect of scheduling it. The values of a random choice all
/// have the prospect of the whole choice.
fn moves<G: Graph>(
    graph: &mut G,
    prospects: &[Prospect],
    state: State,
) -> Result<Vec<(Leg<G::Step>, Prospect)>, Undecided> {
    let (mut legs, mut is_cut) = (Vec::new(), false);
    graph.steps(state, &mut |step, promise, to| match to {
        Some(to) => legs.push(Leg { step: step.clone(), promise, to }),
        None => is_cut = true,
    });
    if is_cut {
        return Err(Undecided::Cut);
    }
    // For each choice and each of its values: how often the value is listed, and the scheduler's best prospect with it.
    let mut choices: BTreeMap<u32, BTreeMap<u32, (u64, Prospect)>> = BTreeMap::new();
    for leg in &legs {
        let Some(chosen) = graph.chosen(&leg.step) else { continue };
        if leg.to == state {
            return Err(Undecided::Circle);
        }
        let values = choices.entry(chosen.choice).or_default();
        let (times, best) = values.entry(chosen.value).or_insert((0, Prospect::GOAL));
        *times += u64::from(!chosen.dies);
        *best = prospects[leg.to as usize].min(*best);
    }
    let mut of_choices = BTreeMap::new();
    for (choice, values) in choices {
        let all = values.values().map(|(times, best)| (best.probability, *times));
        let probability = Probability::mean(all).ok_or(Undecided::Digits)?;
        let steps = values.values().map(|(_, best)| best.steps).min().unwrap_or(u32::MAX);
        of_choices.insert(choice, Prospect { probability, steps });
    }
    // A step that changes nothing only delays the outcome.
    legs.retain(|leg| leg.to != state);
    let with_prospect = |leg: Leg<G::Step>| {
        let chosen = graph.chosen(&leg.step);
        let prospect = chosen.map_or(prospects[leg.to as usize], |chosen| of_choices[&chosen.choice]);
        (leg, prospect.one_step_before())
    };
    Ok(legs.into_iter().map(with_prospect).collect())
}
