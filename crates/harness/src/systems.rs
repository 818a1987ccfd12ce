//! Checks that each system of an algorithm has its expected result.
//!
//! Slow systems are left to `synod check --slow`.

use crate::{runs, witnesses};
use std::cmp::Reverse;
use std::num::NonZero;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use synod::check::Report;
use synod_testkit::{Algorithm, Case, Expectation};

pub fn check(algorithm: &Algorithm) {
    let cases = Vec::from_iter(algorithm.systems.iter().filter(|case| !case.slow));
    let reports = Vec::from_iter(cases.iter().copied().zip(search(&cases)));
    for (case, report) in &reports {
        assert!(
            case.is_met_by(report),
            "{}/{}: expected {:?} with {} states, but {report}",
            algorithm.name,
            case.name,
            case.expects,
            case.unique
        );
        witnesses::contain_their_events(algorithm, case, report);
    }
    runs::are_shown(algorithm, &reports);
}

/// Searches one system per core, the largest first. The threads of a single search would wait for each other, and
/// evaluate the same unoptimized properties.
fn search(cases: &[&Case]) -> Vec<Report> {
    let reports = Vec::from_iter(cases.iter().map(|_| OnceLock::new()));
    let mut queue = Vec::from_iter(cases.iter().zip(&reports));
    queue.sort_by_key(|(case, _)| Reverse(case.unique));
    let next = AtomicUsize::new(0);
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(|| {
                while let Some((case, report)) = queue.get(next.fetch_add(1, Ordering::Relaxed)) {
                    report.get_or_init(|| search_one(case));
                }
            });
        }
    });
    reports.into_iter().map(|report| report.into_inner().expect("every system was searched")).collect()
}

/// No expectation concerns the states outside a constraint.
fn search_one(case: &Case) -> Report {
    let check = synod::check::check(&case.system).threads(1).skip_excluded_states();
    match case.expects {
        Expectation::Verified => check.run(),
        Expectation::Violated { property, .. } => check.trace(property).run(),
    }
}
