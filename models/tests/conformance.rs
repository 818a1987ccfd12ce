//! The actors do nothing that their TLA+ specifications do not allow.
//!
//! Each algorithm has two tests: its instances are explored, and larger systems sampled by random walks, others in each
//! run. The report of a failure names the seed that repeats its walk: `SYNOD_SEED=17 cargo test -p synod-models --test
//! conformance uniform`.

use libtest_mimic::{Arguments, Trial};
use std::collections::BTreeSet;
use std::hash::{BuildHasher, RandomState};
use synod_models::conformance::{Instance, Manifest, Report, Walks};
use synod_models::{Algorithm, algorithms};

/// The specifications that many algorithms share: with constants of their own, so that no run of TLC is about one of
/// them.
const PROBLEMS: &[&str] = &["Delivery", "Histories", "Commit", "Generals", "Consensus", "Convergence", "Transactions"];

/// How long a walk is.
const STEPS: usize = 40;

fn main() {
    let mut tests = vec![Trial::test("every_algorithm_is_held_against_its_spec", || {
        every_algorithm_is_held_against_its_spec();
        Ok(())
    })];
    for algorithm in algorithms() {
        let (name, suite) = (algorithm.name, algorithm.conformance);
        tests.push(Trial::test(format!("{name}_conforms"), move || {
            explore(&suite().instances);
            Ok(())
        }));
        tests.push(Trial::test(format!("{name}_conforms_when_sampled"), move || {
            let seed = seed();
            println!("SYNOD_SEED={seed}");
            let suite = suite();
            for system in suite.sampled {
                let report = system.sample(Walks { seed, count: suite.walks, steps: STEPS });
                println!("{report}");
                report.is_not_refused();
            }
            Ok(())
        }));
    }
    libtest_mimic::run(&Arguments::from_args(), tests).exit();
}

/// Explores the instances of an algorithm, and holds what is found against what is pinned.
fn explore(instances: &[Instance]) {
    let manifest = Manifest::read();
    let reports: Vec<Report> = instances.iter().map(|instance| instance.conformance.explore()).collect();
    reports.iter().for_each(|report| println!("{report}"));
    Report::conform(&reports);
    for (report, instance) in reports.iter().zip(instances) {
        if !PROBLEMS.contains(&report.spec) {
            let pinned = manifest.run(report.config).mapped_states;
            assert_eq!(pinned, Some(report.mapped), "mapped_states of {} (found: right)", report.config);
        }
        let actions: Vec<_> = report.actions.iter().map(|(action, _)| action.as_str()).collect();
        assert_eq!(manifest.actions(report.spec), actions, "actions of {} (found: right)", report.spec);
        assert_eq!(report.pairs, instance.steps, "distinct steps of {} (found: left)", report.config);
        assert_eq!(
            report.unchanged > 0,
            instance.unseen.is_some(),
            "what is no step of the spec: {:?}",
            instance.unseen
        );
    }
}

/// The seed of this run: that of the environment, or else another each time.
fn seed() -> u64 {
    match std::env::var("SYNOD_SEED") {
        Ok(seed) => seed.parse().unwrap_or_else(|_| panic!("SYNOD_SEED is a number below 2^64, and not \"{seed}\"")),
        Err(_) => RandomState::new().hash_one("synod"),
    }
}

/// Nobody is left out: neither an algorithm, nor a number in the manifest.
fn every_algorithm_is_held_against_its_spec() {
    let mut explored = BTreeSet::new();
    for Algorithm { name, spec, conformance: suite, .. } in algorithms() {
        let instances = suite().instances;
        assert!(!instances.is_empty(), "{name} is held against no specification");
        for Instance { conformance, .. } in &instances {
            assert_eq!(format!("{}.tla", conformance.spec()), spec, "the specification of {name}");
            if !PROBLEMS.contains(&conformance.spec()) {
                explored.insert(conformance.config());
            }
        }
    }
    let manifest = Manifest::read();
    let pinned: BTreeSet<_> = manifest.mapped().map(|run| run.config.as_str()).collect();
    assert_eq!(pinned, explored, "the manifest's runs with mapped_states (found: right)");
}
