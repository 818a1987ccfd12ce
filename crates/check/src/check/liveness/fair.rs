//! Finds the states that a fair run can visit infinitely often.
//!
//! The states that a run visits infinitely often lie in one strongly connected component. The fairest run in a
//! component visits all its states and takes all its steps infinitely often. If a weakly fair action is enabled in
//! every state of the component and never taken inside it, no run inside is fair. If a strongly fair action is enabled
//! in some states and never taken inside, a fair run must eventually avoid those states. They are removed, and the rest
//! is split into components again (after Streett; Emerson and Lei).
//!
//! Enabled actions are found by expanding a component's states again. Only components with several states need this.

use super::bits::Bits;
use super::components::Components;
use super::graph::{Graph, State};
use crate::check::hash::Map;
use crate::check::source::Promise;

/// Returns the states that a fair run within `region` can visit infinitely often, together with one of `required` if
/// given.
///
/// These states form strongly connected components. A run that takes every step of one infinitely often is fair.
pub(super) fn fair_states<G: Graph>(graph: &mut G, mut region: Bits, required: Option<&Bits>) -> Bits {
    let mut fair = Bits::none(graph.count());
    let mut components = Components::new(graph.count());
    let mut trial = Trial { members: Bits::none(graph.count()), required };
    while !region.is_empty() && !graph.is_given_up() {
        let mut left = Bits::none(graph.count());
        components.each(graph, &region, |graph, members| match trial.judge(graph, members) {
            Outcome::Fair => fair.extend(members.iter().copied()),
            Outcome::Unfair => {}
            Outcome::Avoids(actions) => trial.without(graph, members, &actions, &mut left),
        });
        region = left;
    }
    fair
}

struct Trial<'a> {
    /// The component being checked; empty otherwise.
    members: Bits,
    required: Option<&'a Bits>,
}

enum Outcome {
    Fair,
    Unfair,
    /// A fair run in the component avoids the states in which one of these actions is enabled.
    Avoids(Vec<u32>),
}

/// An action in a component.
struct Seen {
    strong: bool,
    /// The number of states in which the action is enabled.
    possible: usize,
    /// The last of these states.
    last: State,
    taken: bool,
}

impl Trial<'_> {
    fn judge<G: Graph>(&mut self, graph: &mut G, members: &[State]) -> Outcome {
        if self.required.is_some_and(|required| !members.iter().any(|state| required.has(*state))) {
            return Outcome::Unfair;
        }
        if let [state] = members {
            return if graph.may_stay(*state) { Outcome::Fair } else { Outcome::Unfair };
        }
        let actions = self.actions(graph, members);
        let neglected = || actions.iter().filter(|(_, seen)| !seen.taken);
        if neglected().any(|(_, seen)| !seen.strong && seen.possible == members.len()) {
            return Outcome::Unfair;
        }
        let avoided: Vec<u32> = neglected().filter(|(_, seen)| seen.strong).map(|(action, _)| *action).collect();
        if avoided.is_empty() { Outcome::Fair } else { Outcome::Avoids(avoided) }
    }

    fn actions<G: Graph>(&mut self, graph: &mut G, members: &[State]) -> Map<u32, Seen> {
        self.members.extend(members.iter().copied());
        let mut actions: Map<u32, Seen> = Map::default();
        for state in members {
            graph.steps(*state, &mut |_, promise, to| {
                let Some(Promise { action, strong, .. }) = promise else { return };
                let seen = actions.entry(action).or_insert(Seen { strong, possible: 0, last: *state, taken: false });
                if seen.possible == 0 || seen.last != *state {
                    seen.possible += 1;
                    seen.last = *state;
                }
                seen.taken |= to.is_some_and(|to| self.members.has(to));
            });
        }
        members.iter().for_each(|state| self.members.remove(*state));
        actions
    }

    /// Adds to `left` the members in which none of these actions is enabled.
    fn without<G: Graph>(&self, graph: &mut G, members: &[State], actions: &[u32], left: &mut Bits) {
        for state in members {
            let mut stays = true;
            graph.steps(*state, &mut |_, promise, _| {
                stays &= !promise.is_some_and(|promise| actions.contains(&promise.action));
            });
            if stays {
                left.insert(*state);
            }
        }
    }
}
