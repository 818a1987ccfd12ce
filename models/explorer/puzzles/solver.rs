//! Searches every position of a puzzle, and knows how far each is from the goal.

use super::Puzzle;
use std::collections::{HashMap, VecDeque};
use std::sync::{Mutex, PoisonError};
use synod::stateright::{Expectation, Model};
use synod::system::cursor::Cursor;
use synod::system::{AnyState, AnyStep, AnySystem};

/// The moves that a puzzle allows, and its goal.
pub struct Rules {
    start: Cursor,
    holds: fn(&AnySystem, &AnyState) -> bool,
    without: &'static [&'static str],
    /// Whether each step is allowed. Describing a step costs more than taking it.
    allowed: Mutex<HashMap<AnyStep, bool>>,
}

impl Rules {
    pub fn new(puzzle: &Puzzle, start: Cursor) -> Result<Self, String> {
        let mut properties = Model::properties(start.system()).into_iter();
        let property = properties.find(|it| it.name == puzzle.property && it.expectation == Expectation::Always);
        let property = property.ok_or_else(|| format!("its system has no safety property {:?}", puzzle.property))?;
        Ok(Rules { start, holds: property.condition, without: puzzle.without, allowed: Mutex::default() })
    }

    pub fn is_goal(&self, state: &AnyState) -> bool {
        !(self.holds)(self.start.system(), state)
    }

    /// Returns each move as its index among the system's steps, with the state that it leads to. The goal has none.
    pub fn moves(&self, state: &AnyState) -> Vec<(usize, AnyState)> {
        let system = self.start.system();
        let mut steps = Vec::new();
        if !self.is_goal(state) {
            system.actions(state, &mut steps);
        }
        let allowed = steps.into_iter().enumerate().filter(|(_, step)| self.allows(step));
        let taken = allowed.filter_map(|(index, step)| Some((index, system.next_state(state, step)?)));
        taken.filter(|(_, next)| next != state && system.within_boundary(next)).collect()
    }

    fn allows(&self, step: &AnyStep) -> bool {
        // Crashes in the middle of a step would multiply the choices, and no puzzle needs one.
        if step.death().is_some() {
            return false;
        }
        let mut known = self.allowed.lock().unwrap_or_else(PoisonError::into_inner);
        *known.entry(step.clone()).or_insert_with(|| {
            let text = self.start.describe(step);
            let text = format!("{} {}", text.kind, text.sentence);
            !self.without.iter().any(|excluded| text.contains(excluded))
        })
    }
}

/// The result of a complete search. There is no partial one, so a position without a distance cannot be won.
pub struct Solver {
    /// The fewest moves to the goal, from each position that can reach it.
    distances: HashMap<AnyState, usize>,
    /// The number of positions, whether or not they can reach the goal.
    pub positions: usize,
}

impl Solver {
    /// Searches all positions. Fails if there are more than `limit`, or if the algorithm panics in one.
    pub fn new(rules: &Rules, limit: usize) -> Result<Self, String> {
        let graph = Graph::explore(rules, limit)?;
        let mut distances = Vec::from_iter(graph.states.iter().map(|state| rules.is_goal(state).then_some(0)));
        let goals = distances.iter().enumerate().filter_map(|(position, distance)| Some((position, (*distance)?)));
        let mut queue = VecDeque::from_iter(goals);
        while let Some((position, distance)) = queue.pop_front() {
            for &earlier in &graph.predecessors[position] {
                if distances[earlier].is_none() {
                    distances[earlier] = Some(distance + 1);
                    queue.push_back((earlier, distance + 1));
                }
            }
        }
        let positions = graph.states.len();
        let winnable = graph.states.into_iter().zip(distances).filter_map(|(state, distance)| Some((state, distance?)));
        Ok(Solver { distances: winnable.collect(), positions })
    }

    /// Returns the fewest moves from a position to the goal, or `None` if it cannot be reached.
    pub fn distance(&self, state: &AnyState) -> Option<usize> {
        self.distances.get(state).copied()
    }
}

/// The positions, and for each the indices of those that have a move to it.
struct Graph {
    states: Vec<AnyState>,
    predecessors: Vec<Vec<usize>>,
}

impl Graph {
    fn explore(rules: &Rules, limit: usize) -> Result<Self, String> {
        let mut graph = Graph { states: vec![rules.start.state()], predecessors: vec![Vec::new()] };
        let mut indices = HashMap::from([(rules.start.state(), 0)]);
        let mut position = 0;
        while let Some(state) = graph.states.get(position) {
            // WebAssembly cannot catch a panic, so such a puzzle would work everywhere except on the static site.
            if rules.start.system().has_panicked(state) {
                return Err("the algorithm panics in one of its positions".to_string());
            }
            for (_, next) in rules.moves(state) {
                let index = *indices.entry(next).or_insert_with_key(|next| {
                    graph.states.push(next.clone());
                    graph.predecessors.push(Vec::new());
                    graph.states.len() - 1
                });
                graph.predecessors[index].push(position);
            }
            if graph.states.len() > limit {
                return Err(format!("it has more than {limit} positions"));
            }
            position += 1;
        }
        Ok(graph)
    }
}
