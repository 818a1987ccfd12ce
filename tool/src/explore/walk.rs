//! Runs of a system, identified by the index of each step among the enabled steps.

use synod::stateright::Model;
use synod::system::{AnyState, AnyStep, AnySystem, Trace};

/// A run from an initial state.
#[derive(Clone)]
pub struct Walk {
    /// The place of the initial state, and of each step among those that are possible in its state.
    pub places: Vec<usize>,
    /// The steps.
    pub steps: Vec<AnyStep>,
    /// The states: one more than there are steps.
    pub states: Vec<AnyState>,
}

impl Walk {
    /// Takes the steps at these places; `None` if there is no step at one of them.
    pub fn new(system: &AnySystem, places: &[usize]) -> Option<Self> {
        let (first, rest) = places.split_first()?;
        let first = system.init_states().into_iter().nth(*first)?;
        let mut walk = Walk { places: places.to_vec(), steps: Vec::new(), states: vec![first] };
        for place in rest {
            let step = possible(system, walk.last()).into_iter().nth(*place)?;
            let state = system.next_state(walk.last(), step.clone())?;
            walk.steps.push(step);
            walk.states.push(state);
        }
        Some(walk)
    }

    /// The last state.
    pub fn last(&self) -> &AnyState {
        self.states.last().expect("there is an initial state")
    }

    /// The run up to this number of steps.
    pub fn until(&self, steps: usize) -> Self {
        Walk {
            places: self.places[..=steps].to_vec(),
            steps: self.steps[..steps].to_vec(),
            states: self.states[..=steps].to_vec(),
        }
    }
}

/// The steps that are possible in a state, in their order.
pub fn possible(system: &AnySystem, state: &AnyState) -> Vec<AnyStep> {
    let mut steps = Vec::new();
    system.actions(state, &mut steps);
    steps
}

/// The places of the run that a trace describes; `None` if the system has no such run.
pub fn places(system: &AnySystem, trace: &Trace) -> Option<Vec<usize>> {
    let (mut state, mut places) = (system.init_states().into_iter().next()?, vec![0]);
    for step in system.steps(trace)? {
        places.push(possible(system, &state).iter().position(|possible| *possible == step)?);
        state = system.next_state(&state, step)?;
    }
    Some(places)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use synod::check::Options;

    #[test]
    fn a_run_that_was_found_can_be_walked() {
        let algorithms = samples::algorithms();
        let fails = algorithms[0].systems.iter().find(|case| case.name == "fails").expect("a sample");
        let report = fails.check(&Options::default());
        let trace = report.first_violation().and_then(|property| property.trace.as_ref()).expect("a run");
        let places = places(&fails.system, trace).expect("it is there");
        let walk = Walk::new(&fails.system, &places).expect("it can be walked");
        assert_eq!((fails.system.trace(&walk.steps), walk.states.len()), (trace.clone(), 3));
        assert_eq!(walk.until(1).last(), &walk.states[1]);
        let longer = Trace { steps: [trace.steps.clone(), trace.steps.clone()].concat(), ..trace.clone() };
        assert_eq!(super::places(&fails.system, &longer), None);
    }

    #[test]
    fn invalid_step_indices_give_no_walk() {
        let algorithms = samples::algorithms();
        let system = &algorithms[0].systems[0].system;
        for places in [&[][..], &[1], &[0, 99]] {
            assert!(Walk::new(system, places).is_none(), "{places:?}");
        }
        assert!(Walk::new(system, &[0, 0]).is_some());
    }
}
