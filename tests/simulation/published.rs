//! The default simulation finds known protocol bugs within a budget of events, and accepts their fixes.

use super::kafka::{self, Cut, KEPT, SAME};
use std::ops::RangeInclusive;
use synod::system::AnySystem;
use synod_tests::view_change::{self, Adopt, DURABLE};

/// Searches from `searches` distant seeds. Each must find a violation within `events`, and shrink it to a run of the
/// system whose length is within `steps`. With the fewest replicas, that range starts at the shortest counterexample.
fn finds(system: impl Into<AnySystem>, property: &str, steps: RangeInclusive<usize>, searches: u64, events: u64) {
    let simulation = system.into().simulation().expect("the system is consistent");
    for search in 0..searches {
        let failure = simulation.search(1 + (search << 32), events).expect_err("the bug is found");
        let trace = failure.shrink().trace.expect("the system allows the run");
        println!("{property}: {} events, {} steps", failure.events_before + failure.run.events, trace.steps.len());
        assert_eq!(failure.property, property);
        assert!(steps.contains(&trace.steps.len()), "{trace}");
    }
}

#[test]
fn truncation_to_the_high_watermark_loses_a_record() {
    finds(kafka::system(Cut::Watermark, 2, 1, 1, 1), KEPT, 8..=12, 5, 10_000);
}

#[test]
fn truncation_after_one_epoch_query_lets_logs_diverge() {
    finds(kafka::system(Cut::Kip101, 2, 2, 2, 0), SAME, 10..=15, 5, 10_000);
}

#[test]
fn a_view_change_that_adopts_the_longest_log_loses_an_operation() {
    finds(view_change::system(3, Adopt::Longest), DURABLE, 13..=20, 3, 100_000);
}

#[test]
fn the_bugs_are_found_with_five_replicas() {
    finds(kafka::system(Cut::Watermark, 5, 1, 1, 1), KEPT, 8..=50, 3, 100_000);
    finds(kafka::system(Cut::Kip101, 5, 2, 2, 0), SAME, 10..=50, 3, 100_000);
    finds(view_change::system(5, Adopt::Longest), DURABLE, 13..=50, 3, 1_000_000);
}

#[test]
fn the_fixed_protocols_raise_no_alarm() {
    let fixed: [AnySystem; 2] =
        [kafka::system(Cut::Kip279, 2, 2, 2, 1).into(), view_change::system(3, Adopt::Latest).into()];
    for system in fixed {
        let summary = system.simulation().expect("the system is consistent").search(1, 20_000).expect("it is correct");
        assert_eq!(summary.reached.len(), 1, "an operation is committed");
    }
}
