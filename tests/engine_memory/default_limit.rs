//! Searches without a limit of their own. A ulimit makes the available memory small.

use super::huge;
use super::ulimit::under_ulimits;
use stateright::{Model, Property};
use synod::check::{Limit, Report, Verdict, Walks, available_memory, check, check_model};
use synod::consistency::Object;
use synod::consistency::models::{self, Finding, Recorded, check_history_within};
use synod::system::System;
use synod_testkit::conformance::{Conformance, value};
use synod_tests::Toy;

const MEBIBYTES: u64 = 64;

/// One process counts without end, in states of at least `bytes` bytes.
fn endless(bytes: usize) -> System<Toy> {
    System::new([Toy::with_timers([(1, 1..1)]).on_timeout(move |it, timer| {
        it.state.resize(bytes, 0);
        let count = u32::from_le_bytes(it.state[..4].try_into().expect("four bytes"));
        it.state[..4].copy_from_slice(&(count + 1).to_le_bytes());
        it.arm(timer, 1..1);
    })])
}

/// An endless binary tree, in states of at least this many bytes.
struct Tree(usize);

impl Model for Tree {
    type State = (u64, Vec<u8>);
    type Action = u64;

    fn init_states(&self) -> Vec<Self::State> {
        vec![(1, vec![1; self.0])]
    }

    fn actions(&self, _: &Self::State, actions: &mut Vec<u64>) {
        actions.extend([0, 1]);
    }

    fn next_state(&self, (node, payload): &Self::State, child: u64) -> Option<Self::State> {
        Some((2 * node + child, payload.clone()))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("positive", |_, (node, _)| *node > 0)]
    }
}

#[track_caller]
fn assert_reached_limit(report: Report, least_states: u64) {
    assert_eq!((report.verdict, report.limit), (Verdict::Incomplete, Some(Limit::Memory)), "{report}");
    assert!(report.unique > least_states, "{report}");
}

#[test]
fn one_thread_reaches_it() {
    under_ulimits(MEBIBYTES, || assert_reached_limit(check(&huge()).threads(1).run(), 100_000));
}

#[test]
fn several_threads_reach_it() {
    under_ulimits(2 * MEBIBYTES, || assert_reached_limit(check(&huge()).threads(200).run(), 100_000));
}

#[test]
fn a_higher_explicit_limit_does_not_exceed_a_ulimit() {
    under_ulimits(MEBIBYTES, || assert_reached_limit(check(&huge()).max_memory(1 << 40).run(), 100_000));
}

#[test]
fn small_and_large_local_states_reach_it() {
    under_ulimits(MEBIBYTES, || {
        assert_reached_limit(check(&endless(4)).threads(1).run(), 10_000);
        assert_reached_limit(check(&endless(50_000)).threads(1).run(), 100);
    });
}

#[test]
fn walks_reach_it() {
    let walks = Walks { seed: 0, count: u64::MAX, steps: 100 };
    under_ulimits(MEBIBYTES, || assert_reached_limit(check(&huge()).walk(walks), 10_000));
}

#[test]
fn small_and_large_states_of_any_model_reach_it() {
    under_ulimits(MEBIBYTES, || {
        assert_reached_limit(check_model(&Tree(0)).run(), 10_000);
        assert_reached_limit(check_model(&Tree(50_000)).run(), 100);
    });
}

#[test]
fn a_conformance_check_reaches_it() {
    const STILL: &str = "---- MODULE Still ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====";
    under_ulimits(MEBIBYTES / 2, || {
        let conformance = Conformance::from_modules("Still", &[("Still", STILL)], huge(), |_| {
            value::variables([("x", value::number(0))])
        });
        let error = conformance.try_explore(None).expect_err("the system is too large");
        assert!(error.is_limit() && error.is_memory_limit(), "{error}");
    });
}

/// A log that is never read, so that every order of its entries is another state.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Log(Vec<u8>);

impl Object for Log {
    type Operation = u8;
    /// Whether the log is long.
    type Answer = bool;

    fn apply(&mut self, entry: &u8) -> bool {
        self.0.push(*entry);
        self.0.len() > 100
    }

    fn changes_nothing(_: &u8) -> bool {
        false
    }
}

#[test]
fn the_search_for_an_order_of_operations_reaches_it() {
    // The last operation has an impossible response, which shows only after an order of all others.
    let concurrent =
        (0..20).map(|entry| Recorded { client: entry.into(), operation: entry, called: 0, answered: Some((1, false)) });
    let last = Recorded { client: 0, operation: 0, called: 2, answered: Some((3, true)) };
    let history: Vec<Recorded<Log>> = concurrent.chain([last]).collect();
    under_ulimits(MEBIBYTES / 8, || {
        let finding = check_history_within(&Log::default(), &history, models::Model::Linearizable, u64::MAX);
        assert_eq!(finding, Ok(Finding::Undecided { positions: u64::MAX }));
    });
}

/// Checks a thousand states.
fn assert_small_check_ends_by_itself() {
    let report = check(&endless(4)).threads(1).max_steps(999).run();
    assert_eq!((report.unique >= 1000, report.limit), (true, Some(Limit::Depth)), "{report}");
}

#[test]
fn a_small_check_fits_into_a_large_process() {
    under_ulimits(4 * MEBIBYTES, || {
        let available = available_memory().expect("it is always known");
        let _held = std::hint::black_box(vec![1_u8; available as usize / 10 * 9]);
        assert_small_check_ends_by_itself();
    });
}

#[test]
fn small_checks_are_unaffected_by_a_parallel_one_that_reaches_it() {
    under_ulimits(4 * MEBIBYTES, || {
        let large = std::thread::spawn(|| check(&endless(1000)).threads(1).run());
        while !large.is_finished() {
            assert_small_check_ends_by_itself();
        }
        assert_reached_limit(large.join().expect("it does not panic"), 10_000);
    });
}
