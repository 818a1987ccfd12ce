//! Random models of an election, with hash containers in their states and actions.

use super::draw;
use stateright::util::{HashableHashMap, HashableHashSet};
use stateright::{Model, Property};
use std::collections::HashSet;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};

/// The seed determines the guards, the effects, the boundary and the properties.
pub struct Election(pub u64);

#[derive(Clone, Debug, PartialEq)]
pub struct State {
    round: u8,
    members: HashableHashSet<u8>,
    votes: HashableHashMap<u8, bool>,
    /// Whether the hash omits the containers, so that many states collide.
    has_weak_hash: bool,
}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.round.hash(hasher);
        if !self.has_weak_hash {
            (&self.members, &self.votes).hash(hasher);
        }
    }
}

impl State {
    /// Returns a number that identifies the state.
    fn code(&self) -> u64 {
        let votes: u64 = self.votes.iter().map(|(voter, is_yes)| (1 + u64::from(*is_yes)) << (2 * voter)).sum();
        u64::from(self.round) << 16 | votes << 8 | bits(&self.members)
    }
}

fn bits(set: &HashSet<u8, impl Sized>) -> u64 {
    set.iter().map(|member| 1 << member).sum()
}

pub enum Action {
    Reconfigure(HashSet<u8>),
    Vote(u8, bool),
    NextRound,
}

/// A vote hides its data, and the order of a set varies.
impl Debug for Action {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Action::Reconfigure(members) => members.fmt(f),
            _ => f.write_str("…"),
        }
    }
}

impl Action {
    fn code(&self) -> u64 {
        match self {
            Action::Reconfigure(members) => bits(members),
            Action::Vote(voter, is_yes) => 10 + u64::from(*voter) * 2 + u64::from(*is_yes),
            Action::NextRound => 20,
        }
    }
}

impl Election {
    /// Returns a pseudorandom predicate of a state, which holds in one case of `odds`.
    fn is_drawn(&self, purpose: u64, state: &State, odds: usize) -> bool {
        draw(&[self.0, purpose, state.code()], odds) == 0
    }
}

impl Model for Election {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let has_weak_hash = draw(&[self.0, 1], 4) == 0;
        let omitted = HashSet::<u8>::from_iter((0..2).map(|index| draw(&[self.0, 2, index], 3) as u8));
        let state = |omitted| {
            let members = (0..3).filter(|member| *member != omitted).collect();
            State { round: 0, members, votes: HashableHashMap::new(), has_weak_hash }
        };
        omitted.into_iter().map(state).collect()
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for member in state.members.iter().filter(|member| !state.votes.contains_key(member)) {
            actions.extend([Action::Vote(*member, true), Action::Vote(*member, false)]);
        }
        actions.extend([[0, 1], [0, 2], [1, 2]].map(|pair| Action::Reconfigure(pair.into())));
        actions.push(Action::NextRound);
        actions.retain(|action| self.is_drawn(100 + action.code(), state, 2));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = state.clone();
        match action {
            Action::Reconfigure(_) if state.votes.len() != 1 => return None,
            Action::Reconfigure(members) => next.members = members.into_iter().collect(),
            Action::Vote(voter, is_yes) => _ = next.votes.insert(voter, is_yes),
            Action::NextRound => {
                next.round = (state.round + 1) % (2 + draw(&[self.0, 3], 3) as u8);
                next.votes.clear();
            }
        }
        Some(next)
    }

    fn within_boundary(&self, state: &State) -> bool {
        state.round < 2
    }

    fn format_action(&self, action: &Action) -> String {
        action.code().to_string()
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("often false", |model: &Self, state| !model.is_drawn(4, state, 8)),
            Property::always("seldom false", |model: &Self, state| !model.is_drawn(5, state, 30)),
            Property::sometimes("seldom true", |model: &Self, state| model.is_drawn(6, state, 12)),
            Property::eventually("often true", |model: &Self, state| !model.is_drawn(7, state, 3)),
            Property::eventually("votes", |_, state: &State| !state.votes.is_empty()),
        ]
    }
}
