//! Checks that each system of an algorithm has its expected result.
//!
//! Slow systems are left to `synod check --slow`.

use crate::runs;
use synod::check::Options;
use synod_testkit::Algorithm;

pub fn check(algorithm: &Algorithm) {
    let mut reports = Vec::new();
    for case in algorithm.systems.iter().filter(|case| !case.slow) {
        let report = case.check(&Options::default());
        assert!(
            case.is_met_by(&report),
            "{}/{}: expected {:?} with {} states, but {report}",
            algorithm.name,
            case.name,
            case.expects,
            case.unique
        );
        reports.push((case, report));
    }
    runs::are_shown(algorithm, &reports);
}
