//! The oracle: a plain search of any model, and a replay of printed traces. It shares no code with the checkers.

use stateright::{Expectation, Model, Property};
use std::collections::HashMap;
use std::fmt::Debug;
use std::hash::{BuildHasher, Hash, RandomState};
use synod::check::Verdict;
use synod::system::Trace;

/// The reachable states of a model, in breadth-first order.
pub struct Graph<S> {
    pub nodes: Vec<Node<S>>,
    /// The number of initial states and steps within the boundary.
    pub generated: u64,
}

pub struct Node<S> {
    state: S,
    depth: usize,
    successors: Vec<usize>,
    leaves_boundary: bool,
}

/// Returns the formatted action and the successor of each step, also of those that leave the boundary.
fn steps<M: Model<Action: Debug>>(model: &M, state: &M::State) -> Vec<(String, M::State)> {
    let mut actions = Vec::new();
    model.actions(state, &mut actions);
    let step = |action| Some((model.format_action(&action), model.next_state(state, action)?));
    actions.into_iter().filter_map(step).collect()
}

impl<S: Hash + PartialEq> Graph<S> {
    /// Returns `None` if the model has no state, or more than `limit`.
    pub fn of<M: Model<State = S, Action: Debug>>(model: &M, limit: usize) -> Option<Self> {
        let hasher = RandomState::new();
        let mut buckets = HashMap::<u64, Vec<usize>>::new();
        let mut add = |graph: &mut Self, state: S, depth| {
            graph.generated += 1;
            let bucket = buckets.entry(hasher.hash_one(&state)).or_default();
            if let Some(known) = bucket.iter().find(|index| graph.nodes[**index].state == state) {
                return *known;
            }
            bucket.push(graph.nodes.len());
            graph.nodes.push(Node { state, depth, successors: Vec::new(), leaves_boundary: false });
            graph.nodes.len() - 1
        };
        let mut graph = Graph { nodes: Vec::new(), generated: 0 };
        for state in model.init_states().into_iter().filter(|state| model.within_boundary(state)) {
            add(&mut graph, state, 0);
        }
        for index in 0..limit {
            let depth = graph.nodes.get(index)?.depth;
            for (_, next) in steps(model, &graph.nodes[index].state) {
                if model.within_boundary(&next) {
                    let successor = add(&mut graph, next, depth + 1);
                    graph.nodes[index].successors.push(successor);
                } else {
                    graph.nodes[index].leaves_boundary = true;
                }
            }
            if index + 1 == graph.nodes.len() {
                return Some(graph);
            }
        }
        None
    }

    pub fn leaves_boundary(&self) -> bool {
        self.nodes.iter().any(|node| node.leaves_boundary)
    }

    /// Returns the verdict on a property. Unless it is `eventually`, also returns the length of its shortest run.
    pub fn decide<M: Model<State = S>>(&self, model: &M, property: &Property<M>) -> (Verdict, Option<usize>) {
        let holds = Vec::from_iter(self.nodes.iter().map(|node| (property.condition)(model, &node.state)));
        let nearest = |wanted| holds.iter().position(|holds| *holds == wanted).map(|index| self.nodes[index].depth);
        match (&property.expectation, nearest(false), nearest(true)) {
            (Expectation::Always, None, _) => (Verdict::Verified, None),
            (Expectation::Always, steps, _) => (Verdict::Violated, steps),
            (Expectation::Sometimes, _, None) => (Verdict::Violated, None),
            (Expectation::Sometimes, _, steps) => (Verdict::Verified, steps),
            (Expectation::Eventually, ..) => (self.eventually(&holds), None),
        }
    }

    fn eventually(&self, is_goal: &[bool]) -> Verdict {
        if self.can_avoid(is_goal, |node| node.successors.is_empty() && !node.leaves_boundary) {
            Verdict::Violated
        } else if self.can_avoid(is_goal, |node| node.leaves_boundary) {
            Verdict::Incomplete
        } else {
            Verdict::Verified
        }
    }

    /// Returns whether a run avoids the goal forever, or until a state that `is_end` accepts.
    fn can_avoid(&self, is_goal: &[bool], is_end: fn(&Node<S>) -> bool) -> bool {
        let mut avoids = Vec::from_iter(is_goal.iter().map(|is_goal| !is_goal));
        let is_stuck = |node: &Node<S>, avoids: &[bool]| !is_end(node) && !node.successors.iter().any(|it| avoids[*it]);
        while let Some(index) = (0..avoids.len()).find(|it| avoids[*it] && is_stuck(&self.nodes[*it], &avoids)) {
            avoids[index] = false;
        }
        self.nodes.iter().zip(avoids).any(|(node, avoids)| node.depth == 0 && avoids)
    }
}

/// Returns whether the model has a run with the text of `trace` that decides `property`.
pub fn replays<M>(model: &M, property: &Property<M>, trace: &Trace) -> bool
where
    M: Model<State: Clone + Debug + PartialEq, Action: Debug>,
{
    let mut runs = Vec::from_iter(model.init_states().into_iter().map(|state| vec![state]));
    for step in &trace.steps {
        let wanted = normalize(&step.text);
        let extend = |run: &Vec<M::State>| {
            let matching = steps(model, &run[run.len() - 1]).into_iter().filter(|(text, _)| normalize(text) == wanted);
            Vec::from_iter(matching.map(|(_, next)| [&run[..], &[next]].concat()))
        };
        runs = runs.iter().flat_map(extend).collect();
    }
    runs.iter().any(|run| {
        let last = &run[run.len() - 1];
        let holds = |state| (property.condition)(model, state);
        let decides = match (&property.expectation, trace.loop_start) {
            (Expectation::Always, None) => !holds(last),
            (Expectation::Sometimes, None) => holds(last),
            (Expectation::Eventually, Some(start)) if start < run.len() => {
                !run.iter().any(holds) && run[start - 1] == *last
            }
            (Expectation::Eventually, Some(_)) => {
                let next = steps(model, last);
                !run.iter().any(holds) && (next.is_empty() || next.iter().any(|(_, next)| next == last))
            }
            _ => false,
        };
        let is_inside = run.iter().all(|state| model.within_boundary(state));
        decides && is_inside && normalize(&format!("{last:?}")) == normalize(&trace.state)
    })
}

/// Sorts the entries within braces, and writes IDs as traces do.
fn normalize(text: &str) -> String {
    let text = (0..4).fold(text.replace(' ', ""), |text, id| text.replace(&format!("Id({id})"), &format!("p{id}")));
    let mut open = vec![vec![String::new()]];
    for letter in text.chars() {
        let mut piece = letter.to_string();
        match letter {
            '{' | '(' | '[' => open.push(vec![String::new()]),
            '}' | ')' | ']' => {
                let mut entries = open.pop().unwrap();
                if letter == '}' {
                    entries.sort();
                }
                piece = entries.join(",") + &piece;
            }
            ',' => open.last_mut().unwrap().push(String::new()),
            _ => {}
        }
        if !"{([,".contains(letter) {
            open.last_mut().unwrap().last_mut().unwrap().push_str(&piece);
        }
    }
    open.concat().join(",")
}
