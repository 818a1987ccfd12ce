//! Conformance of failure detectors to the problem specification `tla/detector/Detector.tla`.

use super::{Detecting, Suspicions};
use synod::system::System;
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::State;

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
