//! Conformance of leader election to the problem specification `tla/election/Election.tla`.

use super::{Electing, Reigns};
use synod::system::System;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Value};

/// Returns a check that `system` conforms to the specification, with the constants of the TLC configuration `config`.
pub fn conformance<A: Electing>(config: &'static str, system: System<A, Reigns>) -> Conformance {
    let processes = system.process_count();
    Conformance::new("Election", config, system, |view| {
        variables([("leader", leaders(view.history)), ("crashed", crashed(view.history))])
    })
    .constant("N", number(processes))
}

/// Returns the variable `leader`: the leader of each process according to its indications, as a set.
pub fn leaders(reigns: &Reigns) -> Value {
    by_process(reigns.leaders.iter().map(|leader| set(leader.map(process))))
}

/// Returns the variable `crashed`.
pub fn crashed(reigns: &Reigns) -> Value {
    set(reigns.stopped.iter().map(process))
}
