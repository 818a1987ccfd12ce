//! Conformance of leader election to the problem specification `tla/election/Election.tla`.

use super::{Electing, Reigns};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use synod::stateright::actor::Id;
use synod::system::System;
use tla_eval::State;

/// Two processes are explored that replace only a leader that has stopped, with the constants of this run, and three
/// sampled that may err. All may stop. The two take so many steps of the specification.
pub fn suite<A: Electing, B: Electing>(
    run: &'static str,
    two: System<A, Reigns>,
    three: System<B, Reigns>,
    steps: u64,
) -> Suite {
    Suite {
        instances: vec![conformance(run, two.crash_stop(2)).taking(steps).besides("how stops are noticed")],
        walks: 100,
        sampled: vec![conformance("MCElectionErring", three.crash_stop(3))],
        mutants: Vec::new(),
    }
}

/// Holds a system against the specification, with the constants of a run of TLC.
pub fn conformance<A: Electing>(config: &'static str, system: System<A, Reigns>) -> Conformance {
    Conformance::new("Election", config, system, |view| state(view.history))
}

fn state(reigns: &Reigns) -> State {
    let named = |leader: &Option<Id>| set(leader.iter().copied().map(process));
    variables([
        ("leader", by_process(reigns.leaders.iter().map(named))),
        ("crashed", set(reigns.stopped.iter().map(process))),
    ])
}
