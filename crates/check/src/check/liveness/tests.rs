//! Tests the algorithms on small graphs, against the definitions.
//!
//! Whether a run is fair depends on the states that it visits infinitely often, and on the steps that it takes between
//! them. In a small graph all sets of states can be tried.

use super::bits::Bits;
use super::graph::{Chosen, Graph, Leg, State};
use super::probability::Odds;
use super::question::{self, Lasso, Question};
use crate::check::report::Undecided;
use crate::check::source::Promise;
use crate::random::Random;
use crate::system::Probability;
use std::cmp::Ordering;

/// A step: its name, its fair action, and its successor unless a state constraint excludes it.
type Arrow = (u32, Option<Promise>, Option<State>);

#[derive(Clone, Debug)]
struct Sketch {
    initial: State,
    steps: Vec<Vec<Arrow>>,
    successors: Vec<Vec<State>>,
}

impl Sketch {
    fn new(initial: State, steps: Vec<Vec<Arrow>>) -> Self {
        let successors = |arrows: &Vec<Arrow>| arrows.iter().filter_map(|(_, _, to)| *to).collect();
        Sketch { initial, successors: steps.iter().map(successors).collect(), steps }
    }

    fn promises(&self, state: State) -> impl Iterator<Item = Promise> + '_ {
        self.steps[state as usize].iter().filter_map(|(_, promise, _)| *promise)
    }

    /// Returns the states that are reachable from these within a region.
    fn reach(&self, from: &[State], region: &Bits) -> Vec<State> {
        let mut reached: Vec<State> = from.iter().copied().filter(|state| region.has(*state)).collect();
        let mut place = 0;
        while place < reached.len() {
            for next in &self.successors[reached[place] as usize] {
                if region.has(*next) && !reached.contains(next) {
                    reached.push(*next);
                }
            }
            place += 1;
        }
        reached
    }
}

impl Graph for Sketch {
    type Step = u32;

    fn count(&self) -> usize {
        self.steps.len()
    }

    fn initial(&self) -> State {
        self.initial
    }

    fn successors(&self, state: State) -> &[State] {
        &self.successors[state as usize]
    }

    fn steps(&mut self, state: State, found: &mut dyn FnMut(&u32, Option<Promise>, Option<State>)) {
        self.steps[state as usize].iter().for_each(|(step, promise, to)| found(step, *promise, *to));
    }

    fn may_stay(&self, state: State) -> bool {
        let steps = &self.steps[state as usize];
        let stays = |promise| steps.iter().any(|(_, other, to)| *other == Some(promise) && *to == Some(state));
        self.promises(state).all(stays)
    }

    /// Steps from 100 on make a random choice. Their digits are its number, its value, and whether the process crashes.
    fn chosen(&self, step: &u32) -> Option<Chosen> {
        (*step >= 100).then(|| Chosen { choice: step / 100, value: step / 10 % 10, dies: !step.is_multiple_of(10) })
    }

    fn compare(&self, one: &u32, other: &u32) -> Ordering {
        one.cmp(other)
    }

    fn is_given_up(&self) -> bool {
        false
    }
}

/// Returns whether a run that visits these states and takes these actions infinitely often is fair by definition.
fn is_fair(graph: &Sketch, states: &[State], taken: &[Promise]) -> bool {
    let possible = |promise: &Promise, state: &State| graph.promises(*state).any(|other| other == *promise);
    states.iter().flat_map(|state| graph.promises(*state)).all(|promise| {
        let neglected = promise.strong || states.iter().all(|state| possible(&promise, state));
        taken.contains(&promise) || !neglected
    })
}

/// Returns, by brute force, each set of states that some fair run visits infinitely often.
fn fair_sets(graph: &Sketch, region: &Bits, required: Option<&Bits>) -> Vec<Vec<State>> {
    let count = graph.count() as u32;
    let sets = (1_u32..1 << count).map(|set| (0..count).filter(|state| set >> state & 1 == 1).collect::<Vec<_>>());
    let fair = |set: &Vec<State>| {
        let mut inside = Bits::none(graph.count());
        inside.extend(set.iter().copied());
        let connected = set.iter().all(|state| graph.reach(&[*state], &inside).len() == set.len());
        let steps = set.iter().flat_map(|state| &graph.steps[*state as usize]);
        let taken: Vec<Promise> = steps
            .filter(|(_, _, to)| to.is_some_and(|to| inside.has(to)))
            .filter_map(|(_, promise, _)| *promise)
            .collect();
        let required = required.is_none_or(|required| set.iter().any(|state| required.has(*state)));
        set.iter().all(|state| region.has(*state)) && connected && required && is_fair(graph, set, &taken)
    };
    sets.filter(fair).collect()
}

/// Returns the length of the shortest prefix after which a fair run stays in the region, by the definition; `None` if
/// there is no such run.
fn shortest_prefix(graph: &Sketch, question: &Question) -> Option<usize> {
    let fair: Vec<State> = fair_sets(graph, &question.region, question.required.as_ref()).concat();
    // Paths of each length: their last state, and whether they have been triggered.
    let initial = graph.initial;
    let mut ends = vec![(initial, question.triggers.has(initial))];
    if question.anywhere_before {
        ends.push((initial, false));
    }
    for length in 0..=2 * graph.count() {
        if ends.iter().any(|(state, roused)| *roused && fair.contains(state)) {
            return Some(length);
        }
        let mut next = Vec::new();
        for (state, roused) in ends {
            for to in graph.successors(state) {
                match roused {
                    true if question.region.has(*to) => next.push((*to, true)),
                    false if question.anywhere_before => next.extend([(*to, false), (*to, question.triggers.has(*to))]),
                    _ => {}
                }
            }
        }
        next.sort_unstable();
        next.dedup();
        ends = next;
    }
    None
}

/// Follows a path, and returns its states.
fn walk(graph: &Sketch, from: State, way: &[Leg<u32>]) -> Vec<State> {
    let mut states = vec![from];
    for Leg { step, promise, to } in way {
        let here = &graph.steps[*states.last().unwrap() as usize];
        assert!(here.contains(&(*step, *promise, Some(*to))), "no such step");
        states.push(*to);
    }
    states
}

/// Asserts that a lasso is a run, answers its question, and is fair.
fn answers(graph: &Sketch, question: &Question, lasso: &Lasso<u32>) {
    let prefix = walk(graph, graph.initial, &lasso.prefix);
    let entry = *prefix.last().unwrap();
    let circle = walk(graph, entry, &lasso.circle);
    assert_eq!(circle.last(), Some(&entry), "the circle is closed");
    let stays = |states: &[State]| states.iter().all(|state| question.region.has(*state));
    let begins = |place: &usize| question.triggers.has(prefix[*place]) && stays(&prefix[*place..]);
    let before = if question.anywhere_before { prefix.len() } else { 1 };
    assert!((0..before).any(|place| begins(&place)) && stays(&circle));
    let taken: Vec<Promise> = lasso.circle.iter().filter_map(|leg| leg.promise).collect();
    assert!(is_fair(graph, &circle, &taken), "the circle is fair");
    assert!(question.required.as_ref().is_none_or(|required| circle.iter().any(|state| required.has(*state))));
}

/// Asserts that the answer to a question is that of the definition, and returns it.
fn judged(graph: &mut Sketch, question: &Question) -> Option<Lasso<u32>> {
    let lasso = question::fair_run(graph, question);
    let shortest = shortest_prefix(graph, question);
    assert_eq!(lasso.is_some(), shortest.is_some(), "{graph:?}");
    lasso.inspect(|lasso| {
        assert!(lasso.prefix.len() >= shortest.unwrap());
        answers(graph, question, lasso);
    })
}

/// Asks every kind of question about these states, and returns the answers.
fn judge_all(graph: &mut Sketch, holds: &Bits, premise: &Bits) -> [Option<Lasso<u32>>; 3] {
    let questions = [
        question::eventually(graph, holds),
        question::leads_to(graph, premise, holds),
        question::eventually_always(graph, holds),
    ];
    let out_of_reach: Vec<State> = question::hopeless(graph, holds).iter().collect();
    let all = Bits::all(graph.count());
    let hopeless = |state: &State| !graph.reach(&[*state], &all).iter().any(|reached| holds.has(*reached));
    assert_eq!(out_of_reach, (0..graph.count() as State).filter(hopeless).collect::<Vec<_>>());
    questions.map(|question| judged(graph, &question))
}

fn set(count: usize, bits: u64) -> Bits {
    let mut set = Bits::none(count);
    set.extend((0..count as State).filter(|state| bits >> state & 1 == 1));
    set
}

const WEAK: Option<Promise> = Some(Promise { action: 0, strong: false, by_data: false });
const STRONG: Option<Promise> = Some(Promise { action: 1, strong: true, by_data: false });

fn is_reachable_throughout(graph: &Sketch) -> bool {
    graph.reach(&[graph.initial], &Bits::all(graph.count())).len() == graph.count()
}

#[test]
fn all_graphs_of_three_states_with_a_weak_and_a_strong_action() {
    // Between any two states (and from each to itself) there is no step, one that is weakly fair, or one that is
    // strongly fair.
    let mut verdicts = [0; 6];
    for number in 0..3_usize.pow(9) {
        let arrow = |place: usize| [None, Some(WEAK), Some(STRONG)][number / 3_usize.pow(place as u32) % 3];
        let arrows = |from: usize| {
            let to = |to: usize| Some((to as u32, arrow(from * 3 + to)?, Some(to as State)));
            (0..3).filter_map(to).collect()
        };
        let mut graph = Sketch::new(0, (0..3).map(arrows).collect());
        if !is_reachable_throughout(&graph) {
            continue;
        }
        for holds in 0..8 {
            let answers = judge_all(&mut graph, &set(3, holds), &set(3, 0b010));
            for (kind, answer) in answers.iter().enumerate() {
                verdicts[2 * kind + usize::from(answer.is_some())] += 1;
            }
        }
    }
    // Of each kind, some were violated and some were not.
    assert!(verdicts.iter().all(|count| *count > 1000), "{verdicts:?}");
}

/// Draws random graphs.
struct Dice(Random);

impl Dice {
    fn below(&mut self, most: u64) -> u64 {
        self.0.next_number() % most
    }

    /// Returns a graph of up to seven states, all reachable, with up to four fair actions. Some steps lead to excluded
    /// states, and some pairs of states have several steps.
    fn graph(&mut self) -> Sketch {
        let count = 1 + self.below(7) as usize;
        let strong: Vec<bool> = (0..4).map(|_| self.below(2) == 0).collect();
        let mut steps: Vec<Vec<Arrow>> = vec![Vec::new(); count];
        let mut name = 0;
        let mut add = |dice: &mut Dice, from: usize, to: Option<State>| {
            let action = dice.below(6) as usize;
            let promise =
                strong.get(action).map(|strong| Promise { action: action as u32, strong: *strong, by_data: false });
            steps[from].push((name, promise, to));
            name += 1;
        };
        for state in 1..count {
            let from = self.below(state as u64) as usize;
            add(self, from, Some(state as State));
        }
        for _ in 0..self.below(2 * count as u64 + 1) {
            let from = self.below(count as u64) as usize;
            let to = (self.below(12) > 0).then(|| self.below(count as u64) as State);
            add(self, from, to);
        }
        Sketch::new(0, steps)
    }
}

/// Returns the same graph with other numbers for its states and actions.
fn renumbered(graph: &Sketch, dice: &mut Dice) -> (Sketch, Vec<State>) {
    let count = graph.count();
    let mut numbers: Vec<State> = (0..count as State).collect();
    for place in (1..count).rev() {
        numbers.swap(place, dice.below(place as u64 + 1) as usize);
    }
    let mut steps = vec![Vec::new(); count];
    for (state, arrows) in graph.steps.iter().enumerate() {
        let other = |promise: Promise| Promise { action: 100 - promise.action, ..promise };
        let renumber = |(name, promise, to): &Arrow| (*name, promise.map(other), to.map(|to| numbers[to as usize]));
        // The order in which steps are found does not count either.
        steps[numbers[state] as usize] = arrows.iter().rev().map(renumber).collect();
    }
    (Sketch::new(numbers[graph.initial as usize], steps), numbers)
}

#[test]
fn results_on_random_graphs_do_not_depend_on_state_numbering() {
    let mut dice = Dice(Random::new(0x5EED_1234_ABCD_0001));
    let mut verdicts = [0; 6];
    let mut longest = 0;
    for _ in 0..20_000 {
        let mut graph = dice.graph();
        let count = graph.count();
        let (holds, premise) = (set(count, dice.below(1 << count)), set(count, dice.below(1 << count)));
        let answers = judge_all(&mut graph, &holds, &premise);
        let (mut other, numbers) = renumbered(&graph, &mut dice);
        let mapped = |states: &Bits| {
            let mut mapped = Bits::none(count);
            mapped.extend(states.iter().map(|state| numbers[state as usize]));
            mapped
        };
        let others = judge_all(&mut other, &mapped(&holds), &mapped(&premise));
        let names = |answer: &Option<Lasso<u32>>| {
            let names = |way: &[Leg<u32>]| way.iter().map(|leg| leg.step).collect::<Vec<_>>();
            answer.as_ref().map(|lasso| (names(&lasso.prefix), names(&lasso.circle)))
        };
        for (kind, (one, other)) in answers.iter().zip(&others).enumerate() {
            assert_eq!(names(one), names(other), "{graph:?}");
            verdicts[2 * kind + usize::from(one.is_some())] += 1;
            longest = longest.max(one.as_ref().map_or(0, |lasso| lasso.circle.len()));
        }
    }
    assert!(verdicts.iter().all(|count| *count > 1000) && longest >= 6, "{verdicts:?}, {longest}");
}

#[test]
fn strong_fairness_removes_states_until_the_rest_is_fair() {
    // 0 ⇄ 1 ⇄ 2, with strongly fair steps from 2 to 3 and from 1 to 3. Cycling through 2 is unfair, so 2 is removed.
    // Cycling through 1 is then unfair too. Only 0 remains, where the run may stutter.
    let strong = |action| Some(Promise { action, strong: true, by_data: false });
    let steps = vec![
        vec![(0, None, Some(1))],
        vec![(1, None, Some(0)), (2, None, Some(2)), (3, strong(1), Some(3))],
        vec![(4, None, Some(1)), (5, strong(2), Some(3))],
        vec![],
    ];
    let mut graph = Sketch::new(0, steps.clone());
    let lasso = judge_all(&mut graph, &set(4, 0b1000), &set(4, 0))[0].clone().expect("it may stay in 0");
    assert!(lasso.prefix.is_empty() && lasso.circle.is_empty());
    // If it has to leave 0, it has nowhere to stay.
    let mut leaving = steps;
    leaving[0] = vec![(0, WEAK, Some(1))];
    assert_eq!(judge_all(&mut Sketch::new(0, leaving), &set(4, 0b1000), &set(4, 0))[0], None);
}

#[test]
fn a_deep_graph_needs_no_deep_stack() {
    // A ring of 300,000 states: one component, and one cycle through all of it that takes the only fair step.
    let count = 300_000;
    let step = |state: u32| vec![(state, if state + 1 == count { WEAK } else { None }, Some((state + 1) % count))];
    let mut graph = Sketch::new(0, (0..count).map(step).collect());
    let nowhere = Bits::none(count as usize);
    let question = question::eventually(&graph, &nowhere);
    let lasso = question::fair_run(&mut graph, &question);
    // The run may stutter where no fair action is enabled: in the first state.
    assert_eq!(lasso, Some(Lasso { prefix: vec![], circle: vec![] }));
    let mut rare = Bits::none(count as usize);
    rare.insert(count - 1);
    let question = question::eventually_always(&graph, &rare.complement(count as usize));
    let lasso = question::fair_run(&mut graph, &question).expect("it comes by the last state again and again");
    assert_eq!((lasso.prefix.len(), lasso.circle.len()), (0, count as usize));
}

/// Returns an acyclic graph of up to five states, of which the last two are terminal. The others have one or two random
/// choices, in which the process may crash, and perhaps a plain step.
fn game(dice: &mut Dice) -> Sketch {
    let count = 3 + dice.below(3) as State;
    let mut steps = vec![Vec::new(); count as usize];
    for state in 0..count - 2 {
        let later = |dice: &mut Dice| Some(state + 1 + dice.below(u64::from(count - state - 1)) as State);
        let arrows = &mut steps[state as usize];
        if dice.below(3) == 0 {
            arrows.push((0, WEAK, later(dice)));
        }
        for choice in 1..=1 + dice.below(2) as u32 {
            let promise = (dice.below(8) > 0).then_some(Promise { action: choice, strong: false, by_data: false });
            for value in 0..2 + dice.below(2) as u32 {
                arrows.push((choice * 100 + value * 10, promise, later(dice)));
                if dice.below(4) == 0 {
                    arrows.push((choice * 100 + value * 10 + 1, None, later(dice)));
                }
            }
        }
    }
    Sketch::new(0, steps)
}

/// Returns the probability of reaching the goal with one scheduler, which decides in each state by the digits of a
/// number; and what is left of the number.
fn with_scheduler(graph: &Sketch, goal: &Bits, mut number: usize) -> (Probability, usize) {
    let mut pick = |options: usize| {
        let picked = number % options;
        number /= options;
        picked
    };
    let mut values = vec![Probability::ONE; graph.count()];
    for state in (0..graph.count() as State).rev().filter(|state| !goal.has(*state)) {
        let arrows = &graph.steps[state as usize];
        let after = |(_, _, to): &Arrow| values[to.expect("nothing is left out") as usize];
        let mut options: Vec<_> = arrows.iter().filter(|(name, ..)| *name < 100).map(after).collect();
        options.extend(graph.may_stay(state).then_some(Probability::ZERO));
        for choice in 1..=2 {
            let ways = |value: u32| arrows.iter().filter(move |(name, ..)| name / 10 == choice * 10 + value);
            let fall = (0..3).filter(|value| ways(*value).next().is_some());
            let falls: Vec<_> = fall.map(|value| ways(value).map(after).collect::<Vec<_>>()).collect();
            options.extend(Probability::mean(falls.iter().map(|ways| (ways[pick(ways.len())], 1))));
        }
        values[state as usize] = options[pick(options.len())];
    }
    (values[0], number)
}

#[test]
fn the_probability_is_the_minimum_over_all_schedulers() {
    let mut dice = Dice(Random::new(0x5EED_1234_ABCD_0003));
    let (mut between, mut longest) = (0, 0);
    for _ in 0..1_000 {
        let mut graph = game(&mut dice);
        let goal = set(graph.count(), 1 << (graph.count() - 1));
        let schedulers = (0..).map(|number| with_scheduler(&graph, &goal, number));
        let least = schedulers.take_while(|(_, left)| *left == 0).map(|(probability, _)| probability).min();
        let odds = Odds::of(&mut graph, &goal).expect("no run goes round in a circle");
        assert_eq!(Some(odds.probability), least, "{graph:?}");
        if odds.probability < Probability::ONE {
            let run = odds.failing_run(&mut graph);
            let end = run.last().map_or(0, |leg| leg.to);
            assert!(graph.may_stay(end) && run.iter().all(|leg| !goal.has(leg.to)), "{graph:?}: {run:?}");
            between += usize::from(odds.probability > Probability::ZERO);
            longest = longest.max(run.len());
        }
    }
    assert!(between > 200 && longest >= 3, "{between}, {longest}");
}

#[test]
fn a_cycle_or_truncation_before_the_goal_leaves_the_probability_undecided() {
    let goal = set(3, 0b100);
    let odds = |first: Vec<Arrow>, second: Vec<Arrow>| {
        Odds::of(&mut Sketch::new(0, vec![first, second, vec![(0, None, Some(0))]]), &goal).map(|odds| odds.probability)
    };
    // What comes after the goal does not count.
    assert_eq!(odds(vec![(0, WEAK, Some(1))], vec![(0, WEAK, Some(2))]), Ok(Probability::ONE));
    assert_eq!(odds(vec![(0, WEAK, Some(1))], vec![(0, WEAK, Some(2)), (1, None, Some(0))]), Err(Undecided::Circle));
    assert_eq!(odds(vec![(0, WEAK, Some(1))], vec![(0, WEAK, Some(2)), (1, None, None)]), Err(Undecided::Cut));
    // A step that changes nothing only waits; a coin that is tossed again does not.
    assert_eq!(odds(vec![(0, WEAK, Some(2)), (1, None, Some(0))], vec![]), Ok(Probability::ONE));
    assert_eq!(odds(vec![(100, WEAK, Some(2)), (110, WEAK, Some(0))], vec![]), Err(Undecided::Circle));
}
