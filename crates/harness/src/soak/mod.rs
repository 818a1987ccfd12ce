//! The tests of an algorithm's soak systems: a property test with generated plans, and a long simulation.

mod plans;
mod property;
#[cfg(test)]
mod tests;

use property::Counterexample;
use std::sync::atomic::AtomicBool;
use synod::runtime::simulation::SoakPlan;
use synod::system::{AnySystem, Kind};
use synod_testkit::{Algorithm, Explorable};

/// The number of events after which the property test of a system begins no further run.
const PLANNED_EVENTS: u64 = 5_000;

/// Runs generated plans. `SYNOD_SEED` sets the first seed, and `SYNOD_EVENTS` the events of each system.
pub fn with_plans(algorithm: &Algorithm) {
    let first = setting("SYNOD_SEED", 1);
    let events = setting("SYNOD_EVENTS", PLANNED_EVENTS);
    for (name, system) in systems(algorithm) {
        let search = property::search(system, first, events);
        let summary = search.unwrap_or_else(|counterexample| panic!("{name}: {}", report(algorithm, &counterexample)));
        // A few runs may all have a crash that blocks a script. That must not hide a workload that never completes.
        if summary.rests == 0 && has_crashes(system) {
            assert_completes_without_faults(&name, system, first);
        } else {
            assert_workloads_complete(&name, system, summary.runs, summary.rests);
        }
    }
}

/// Makes the runs of `synod simulate`, and requires that they reach every `sometimes` property.
pub fn at_length(algorithm: &Algorithm) {
    for (name, system) in systems(algorithm) {
        let simulated = system.simulate(1, 100_000, &AtomicBool::new(false));
        let simulated = simulated.unwrap_or_else(|why| panic!("{name}: {why}"));
        if let Some(violation) = simulated.fallen {
            panic!("{name}, from seed {}: {}", violation.seed, violation.shrunk);
        }
        assert_workloads_complete(&name, system, simulated.runs, simulated.rests);
        let mut missed = system.properties();
        missed.retain(|(name, kind)| *kind == Kind::Sometimes && !simulated.reached.contains(name));
        assert!(missed.is_empty(), "{name} never reached {missed:?}");
    }
}

fn systems(algorithm: &Algorithm) -> Vec<(String, &AnySystem)> {
    let soaks = algorithm.systems.iter().filter(|case| case.system.is_soak());
    let systems = Vec::from_iter(soaks.map(|case| (format!("{}/{}", algorithm.name, case.name), &case.system)));
    assert!(!systems.is_empty(), "{} has no soak system", algorithm.name);
    systems
}

fn setting(variable: &str, default: u64) -> u64 {
    let parse = |text: String| text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}"));
    std::env::var(variable).map_or(default, parse)
}

fn report(algorithm: &Algorithm, Counterexample { seed, plan, run }: &Counterexample) -> String {
    let package = format!("synod-models-{}", algorithm.family.replace('_', "-"));
    let command =
        format!("SYNOD_SEED={seed} cargo test -p {package} --test models -- --exact {}::soak", algorithm.name);
    format!("{run}\nThe shrunk plan:\n{plan}\n\nTo repeat it: {command}")
}

fn has_crashes(system: &AnySystem) -> bool {
    system.fault_kinds().iter().any(|kind| ["crash", "restart"].contains(kind))
}

/// A crash may block a script, unless the system has a property that forbids it.
fn assert_workloads_complete(name: &str, system: &AnySystem, runs: u64, rests: u64) {
    let is_enough = rests == runs || has_crashes(system) && rests > 0;
    assert!(is_enough, "{name}: only {rests} of {runs} runs completed their workload");
}

fn assert_completes_without_faults(name: &str, system: &AnySystem, seed: u64) {
    let simulation = system.simulation().unwrap_or_else(|why| panic!("{name}: {why}"));
    let search = simulation.search_plans([SoakPlan::new(seed, Vec::new())], 1);
    let summary = search.unwrap_or_else(|failure| panic!("{name}, without faults: {}", failure.shrink()));
    assert_eq!(summary.rests, 1, "{name}: a run without faults did not complete its workload");
}
