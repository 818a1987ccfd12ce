//! The actors do nothing that their TLA+ specifications do not allow.
//!
//! An algorithm's instances are explored, and its larger systems are sampled by random walks that differ in each
//! run. The report of a failure names the seed that repeats its walk: `SYNOD_SEED=17 cargo test --test models uniform`.

use std::hash::{BuildHasher, RandomState};
use std::sync::LazyLock;
use synod_testkit::conformance::{Instance, Manifest, Report, Suite, Walks};

/// The specifications that many algorithms share: with constants of their own, so that no run of TLC is about one of
/// them.
pub const PROBLEMS: &[&str] =
    &["Delivery", "Histories", "Commit", "Generals", "Consensus", "Convergence", "Transactions"];

static MANIFEST: LazyLock<Manifest> = LazyLock::new(Manifest::read);

/// How long a walk is.
const STEPS: usize = 40;

/// Checks random walks through the larger systems of a suite: one for every `divisor` that the suite asks for.
pub fn sample(suite: Suite, divisor: u64) {
    let (seed, count) = (seed(), suite.walks.div_ceil(divisor));
    println!("SYNOD_SEED={seed}");
    for system in suite.sampled {
        let report = system.sample(Walks { seed, count, steps: STEPS });
        println!("{report}");
        report.is_not_refused();
    }
}

/// Explores the instances of an algorithm, and holds what is found against what is pinned.
pub fn explore(instances: &[Instance]) {
    let reports: Vec<Report> = instances.iter().map(|instance| instance.conformance.explore()).collect();
    reports.iter().for_each(|report| println!("{report}"));
    Report::conform(&reports);
    for (report, instance) in reports.iter().zip(instances) {
        if !PROBLEMS.contains(&report.spec) {
            let pinned = MANIFEST.run(report.config).mapped_states;
            assert_eq!(pinned, Some(report.mapped), "mapped_states of {} (found: right)", report.config);
        }
        let actions: Vec<_> = report.actions.iter().map(|(action, _)| action.as_str()).collect();
        assert_eq!(MANIFEST.actions(report.spec), actions, "actions of {} (found: right)", report.spec);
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
