//! Simulates the soak systems of an algorithm, from fixed seeds.

use std::sync::atomic::AtomicBool;
use synod::system::Kind;
use synod_testkit::{Algorithm, Case, Explorable, Simulated};

pub fn briefly(algorithm: &Algorithm) {
    simulate(algorithm, synod_testkit::soak::BRIEF_EVENTS);
}

/// Also requires that every `sometimes` property is reached.
pub fn at_length(algorithm: &Algorithm) {
    for (case, simulated) in simulate(algorithm, 100_000) {
        let mut missed = case.system.properties();
        missed.retain(|(name, kind)| *kind == Kind::Sometimes && !simulated.reached.contains(name));
        assert!(missed.is_empty(), "{}/{} never reached {missed:?}", algorithm.name, case.name);
    }
}

fn simulate(algorithm: &Algorithm, events: u64) -> Vec<(&Case, Simulated)> {
    let mut results = Vec::new();
    for case in algorithm.systems.iter().filter(|case| case.system.is_soak()) {
        let name = format!("{}/{}", algorithm.name, case.name);
        let simulated = case.system.simulate(1, events, &AtomicBool::new(false));
        let simulated = simulated.unwrap_or_else(|why| panic!("{name}: {why}"));
        if let Some(violation) = simulated.fallen {
            panic!("{name}, from seed {}: {}", violation.seed, violation.shrunk);
        }
        let Simulated { runs, rests, .. } = simulated;
        // A crash may block a script, unless the system has a property that forbids it.
        let has_crashes = case.system.fault_kinds().iter().any(|kind| ["crash", "restart"].contains(kind));
        assert!(
            rests == runs || has_crashes && rests > 0,
            "{name}: only {rests} of {runs} runs completed their workload"
        );
        results.push((case, simulated));
    }
    assert!(!results.is_empty(), "{} has no soak system", algorithm.name);
    results
}
