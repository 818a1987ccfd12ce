//! Checks that an algorithm's invariants hold under a driver that delays each process's messages to itself.

use synod::check::{Verdict, check};
use synod_testkit::{Algorithm, Expectation};

/// The systems with at most this many states are searched, and always the smallest.
const STATES_MAX: u64 = 2_000;
const SOAK_EVENTS: u64 = 2_000;

/// The algorithms, systems and properties that depend on the driver. The algorithm's header must say so.
pub const EXCEPTIONS: [(&str, &str, &str); 1] =
    [("dynamo", "read_from_slow_replica", "a read sees every completed write")];

pub fn delay(algorithm: &Algorithm) {
    let verified = || algorithm.systems.iter().filter(|case| case.expects == Expectation::Verified);
    let limit = verified().map(|case| case.unique).min().expect("a system is verified").max(STATES_MAX);
    let mut violations = Vec::new();
    for case in verified().filter(|case| case.unique <= limit) {
        let system = case.system.with_delayed_self_messages();
        let report = check(&system).threads(1).skip_excluded_states().max_states(100 * limit).run();
        let violation = report.first_violation().map(|property| (algorithm.name, case.name, property.name));
        let is_expected = violation.map_or(report.verdict == Verdict::Verified, |it| EXCEPTIONS.contains(&it));
        assert!(is_expected, "{}/{}: {report}", algorithm.name, case.name);
        violations.extend(violation);
    }
    assert_eq!(violations, Vec::from_iter(EXCEPTIONS.into_iter().filter(|(name, ..)| *name == algorithm.name)));
    for case in verified().filter(|case| case.system.is_soak()) {
        let simulation = case.system.with_delayed_self_messages().simulation().expect("its settings are consistent");
        if let Err(failure) = simulation.search(1, SOAK_EVENTS) {
            panic!("{}/{}: {}", algorithm.name, case.name, failure.shrink());
        }
    }
}
