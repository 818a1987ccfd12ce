//! Models of algorithms on physical time.
//!
//! Each process counts ticks with a timer, and so knows the true time whenever the timer fires. From that count it
//! derives a clock with some error. Clocks stop at a horizon, which keeps the systems finite.

#[macro_use]
extern crate synod_testkit;

use std::time::Duration;
use synod_testkit::conformance::Transition;
use tla_eval::State;

pub mod lease;
pub mod ntp;

/// The unit of true time, and the maximum delay of a message.
pub const TICK: Duration = Duration::from_millis(100);

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![ntp::algorithm(), lease::algorithm()]
}

/// Returns the intermediate states of a step: after the specification's `now` has advanced, and before a crash.
pub fn tick_first(step: &Transition<'_>) -> Vec<State> {
    let mut ticked = step.before().clone();
    ticked.insert("now".to_string(), step.after()["now"].clone());
    let mut states = Vec::from_iter([ticked].into_iter().chain(step.survived()));
    states.dedup();
    states.retain(|state| state != step.before() && state != step.after());
    states
}
