//! Random models of three interchangeable processes.

use super::draw;
use stateright::{Model, Property};

/// Each process has a phase, and a flag that others may flip. The seed determines the steps and the properties.
pub struct Peers(pub u64);

type State = [(u8, bool); 3];

pub fn sort_whole(state: &State) -> State {
    let mut sorted = *state;
    sorted.sort();
    sorted
}

/// Leaves symmetric states with different representatives, as stateright's `ActorModelState` does.
pub fn sort_by_phase(state: &State) -> State {
    let mut sorted = *state;
    sorted.sort_by_key(|(phase, _)| *phase);
    sorted
}

impl Peers {
    fn is_drawn(&self, purpose: u64, state: &State, odds: usize) -> bool {
        let code =
            sort_whole(state).iter().fold(0, |code, (phase, flag)| code * 8 + u64::from(phase * 2 + u8::from(*flag)));
        draw(&[self.0, purpose, code], odds) == 0
    }
}

impl Model for Peers {
    type State = State;
    /// A process, and the one whose flag it flips.
    type Action = (usize, usize);

    fn init_states(&self) -> Vec<State> {
        vec![[(0, false); 3]]
    }

    fn actions(&self, _: &State, actions: &mut Vec<(usize, usize)>) {
        actions.extend((0..3).flat_map(|one| (0..3).map(move |other| (one, other))));
    }

    fn next_state(&self, state: &State, (one, other): (usize, usize)) -> Option<State> {
        let (phase, flag) = state[one];
        let outcome = draw(&[self.0, phase.into(), flag.into(), state[other].0.into(), (one == other).into()], 5);
        let mut next = *state;
        next[one].0 = outcome as u8;
        next[other].1 ^= true;
        (outcome < 3).then_some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("often false", |model: &Self, state| !model.is_drawn(0, state, 15)),
            Property::always("seldom false", |model: &Self, state| !model.is_drawn(1, state, 50)),
            Property::sometimes("seldom true", |model: &Self, state| model.is_drawn(2, state, 40)),
        ]
    }
}
