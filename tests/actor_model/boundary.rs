//! Boundaries: states outside them are not explored.

use super::puppet::{NETWORKS, Puppet, Puppets, counted, model};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use synod::check::check;

/// Counts for ever.
fn endless(network: usize) -> Puppets {
    let counter = Puppet::sending(&[(0, 0)]).on_message(|it, me, message| it.send(me, message + 1));
    model([counter], NETWORKS[network](vec![]))
}

#[test]
fn states_outside_the_boundary_are_neither_kept_nor_counted() {
    // Messages 0 to 4, one at a time.
    let bounded = || endless(0).within_boundary(|(), state| state.network.iter_deliverable().all(|it| *it.msg < 5));
    let report = counted(bounded, 5, 5);
    assert!(report.assumptions.iter().any(|line| line.contains("boundary")), "{report}");
}

#[test]
fn a_model_without_a_boundary_reports_none() {
    let report = check(&model([Puppet::sending(&[(0, 0)])], NETWORKS[0](vec![]))).verified();
    assert!(report.assumptions.iter().all(|line| !line.contains("boundary")), "{report}");
}

#[test]
fn a_panic_in_the_boundary_is_a_violation() {
    let bounded = endless(0).within_boundary(|(), state| {
        assert!(state.network.iter_deliverable().all(|it| *it.msg < 3), "too far");
        true
    });
    let report = check(&bounded).threads(1).violates("no panic", 3);
    assert!(report.to_string().contains("too far"), "{report}");
}

#[test]
#[should_panic(expected = "excludes the initial state")]
fn a_boundary_that_excludes_the_initial_state_is_refused() {
    check(&endless(0).within_boundary(|(), _| false)).run();
}

/// Each of the 1,024 subsets of ten messages is reached by five steps on average.
#[test]
fn the_boundary_is_not_evaluated_for_each_step() {
    static CALLS: AtomicU64 = AtomicU64::new(0);
    let receiver = Puppet::sending(Vec::from_iter((0..10).map(|message| (0, message))).leak());
    let bounded = model([receiver.on_message(|it, _, _| _ = it.state.to_mut())], NETWORKS[0](vec![]))
        .within_boundary(|(), _| CALLS.fetch_add(1, Relaxed) < u64::MAX);
    let report = check(&bounded).threads(1).verified();
    assert_eq!((report.unique, report.generated), (1_024, 5_121));
    assert!(CALLS.load(Relaxed) < 3 * report.unique, "{CALLS:?}");
}
