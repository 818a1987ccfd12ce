//! Conformance of failure detectors to the problem specification `tla/detector/Detector.tla`.

use super::{Detecting, Suspicions};
use synod::system::System;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// Returns a conformance suite that explores the system `two` exhaustively and samples the system `three`. Every
/// process may crash. `two` must take `steps` steps of the specification, which are all of its steps.
pub fn suite<A: Detecting>(two: System<A, Suspicions>, three: System<A, Suspicions>, steps: u64) -> Suite {
    let besides = "questions, answers, and the passing of time";
    Suite::in_full_view(
        conformance(two.crash_stop(2)).taking(steps).besides(besides),
        conformance(three.crash_stop(3)).constant("N", number(3)),
    )
}

/// Returns a check that a two-process system conforms to the specification of a perfect detector.
pub fn conformance<A: Detecting>(system: System<A, Suspicions>) -> Conformance {
    Conformance::new("Detector", "MCDetectorTwo", system, |view| state(view.history))
}

fn state(suspicions: &Suspicions) -> State {
    let processes = |all: &synod::quorum::ProcessSet| set(all.iter().map(process));
    variables([
        ("suspected", by_process(suspicions.suspected.iter().map(processes))),
        ("crashed", processes(&suspicions.stopped)),
    ])
}
