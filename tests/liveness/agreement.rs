//! `eventually` and `finally` agree if runs terminate and the predicate is stable.

use synod::check::{Verdict, check};
use synod::system::{Kind, Predicate, Property, System, history};
use synod_tests::sample;

type Told = Vec<u8>;

/// The final history is the same whether or not no-op deliveries are steps. All systems but one have finite budgets, so
/// every fair run reaches a quiescent state, where `finally` is checked.
#[test]
fn eventually_agrees_with_finally() {
    let mut verdicts = Vec::new();
    for (name, system) in sample::of_every_kind() {
        for (claim, told) in [("two", vec![1, 2]), ("seven", vec![7]), ("nothing", vec![]), ("nine", vec![9])] {
            let told = || -> Predicate<_, Told> {
                let told = told.clone();
                history(move |all: &Told| told.iter().all(|one| all.contains(one)))
            };
            let verdict = |kind| {
                // A trivial liveness property gives all variants the same state space.
                let live = |system: System<_, Told>| system.always_possibly("anything").history(|_| true);
                let system = live(system.clone()).property(Property::new("told", kind, told()));
                check(&system).run().property("told").verdict
            };
            let [eventually, always, finally] = [Kind::Eventually, Kind::EventuallyAlways, Kind::Finally].map(verdict);
            let at_rest = if name == sample::WITH_LIVELOCK { Verdict::Violated } else { eventually };
            assert_eq!((always, finally), (eventually, at_rest), "{name}: {claim}");
            // Without liveness there are fewer states, but the verdict is the same.
            let plain = system.clone().finally("told").that(told());
            assert_eq!(check(&plain).run().property("told").verdict, finally, "{name}: {claim}");
            verdicts.push(finally);
        }
    }
    for verdict in [Verdict::Verified, Verdict::Violated] {
        assert!(verdicts.iter().filter(|other| **other == verdict).count() > 10, "{verdicts:?}");
    }
}

/// The liveness check uses the same steps that stateright sees.
#[test]
fn systems_of_every_kind_have_the_same_states_for_stateright() {
    for (name, system) in sample::of_every_kind() {
        let plain = check(&system).run();
        let live = system.eventually("seven").history(|told| told.contains(&7));
        let report = super::judged(&live);
        assert!(report.unique >= plain.unique, "{name}: {report}");
    }
}
