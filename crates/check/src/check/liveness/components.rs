//! Strongly connected components of a part of a graph, after Tarjan (1972), without recursion.
//!
//! Memory: four bytes for each state of the graph, and at most twenty-four more for each state of the part while the
//! search is deep.

use super::bits::Bits;
use super::graph::{Graph, State};

/// The order of a state whose component is known.
const DONE: u32 = u32::MAX;

/// The part of a graph that the search for components needs.
pub(super) trait Edges {
    fn targets(&self, state: State) -> &[State];
    fn is_interrupted(&self) -> bool;
}

impl<G: Graph> Edges for G {
    fn targets(&self, state: State) -> &[State] {
        self.successors(state)
    }

    fn is_interrupted(&self) -> bool {
        self.is_given_up()
    }
}

/// The memory of the searches.
pub(super) struct Components {
    /// The order in which the search visited the states, from 1 on; zero for states that it has not visited.
    order: Vec<u32>,
    came_to: u32,
    /// The states whose component is not known yet.
    open: Vec<State>,
    path: Vec<Visit>,
}

/// A state on the path of the search.
struct Visit {
    state: State,
    /// The number of successors that were examined.
    looked_at: u32,
    /// The least order of an open state that is known to be reachable.
    low: u32,
    /// The place of the state among the open ones.
    place: usize,
}

impl Components {
    pub fn new(states: usize) -> Self {
        Components { order: vec![0; states], came_to: 0, open: Vec::new(), path: Vec::new() }
    }

    /// Passes each component of the part of the graph that is `inside` to `found`. A component comes after those that
    /// it reaches.
    pub fn each<G: Edges>(&mut self, graph: &mut G, inside: &Bits, mut found: impl FnMut(&mut G, &[State])) {
        self.forget();
        for root in inside.iter() {
            if self.order[root as usize] == 0 && !graph.is_interrupted() {
                self.search(graph, inside, root, &mut found);
            }
        }
    }

    /// Returns the component of a state in the part of the graph that is `inside`.
    pub fn of<G: Edges>(&mut self, graph: &mut G, inside: &Bits, state: State) -> Vec<State> {
        self.forget();
        let mut last = Vec::new();
        // A search finds the component of its first state last.
        self.search(graph, inside, state, &mut |_, members| {
            last.clear();
            last.extend_from_slice(members);
        });
        last
    }

    fn forget(&mut self) {
        self.order.fill(0);
        self.came_to = 0;
    }

    fn search<G: Edges>(
        &mut self,
        graph: &mut G,
        inside: &Bits,
        root: State,
        found: &mut impl FnMut(&mut G, &[State]),
    ) {
        self.enter(root);
        while let Some(visit) = self.path.last_mut() {
            match graph.targets(visit.state).get(visit.looked_at as usize) {
                Some(next) => {
                    visit.looked_at += 1;
                    match self.order[*next as usize] {
                        _ if !inside.has(*next) => {}
                        0 => self.enter(*next),
                        DONE => {}
                        order => visit.low = visit.low.min(order),
                    }
                }
                None => self.leave(graph, found),
            }
        }
    }

    fn enter(&mut self, state: State) {
        self.came_to += 1;
        self.order[state as usize] = self.came_to;
        self.path.push(Visit { state, looked_at: 0, low: self.came_to, place: self.open.len() });
        self.open.push(state);
    }

    fn leave<G: Edges>(&mut self, graph: &mut G, found: &mut impl FnMut(&mut G, &[State])) {
        let Visit { state, low, place, .. } = self.path.pop().expect("the path is left where it ends");
        if let Some(before) = self.path.last_mut() {
            before.low = before.low.min(low);
        }
        if low == self.order[state as usize] {
            let members = &self.open[place..];
            members.iter().for_each(|member| self.order[*member as usize] = DONE);
            found(graph, members);
            self.open.truncate(place);
        }
    }
}
