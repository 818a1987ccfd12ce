//! Conformance of leader election to the problem specification `tla/election/Election.tla`.

use super::{Electing, Reigns};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use synod::stateright::actor::Id;
use synod::system::System;
use tla_eval::State;

/// Returns a conformance suite that explores the system `two` exhaustively and samples the system `three`. Every
/// process may crash.
///
/// `two` uses the TLC configuration `run`, may replace only a crashed leader, and must take `steps` steps of the
/// specification. `three` may also replace a live leader.
pub fn suite<A: Electing, B: Electing>(
    run: &'static str,
    two: System<A, Reigns>,
    three: System<B, Reigns>,
    steps: u64,
) -> Suite {
    Suite::in_full_view(
        conformance(run, two.crash_stop(2)).taking(steps).besides("how stops are noticed"),
        conformance("MCElectionErring", three.crash_stop(3)),
    )
}

/// Returns a check that `system` conforms to the specification, with the constants of the TLC configuration `config`.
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
