//! Checks symmetry reduction: the equivalence classes that the engine explores must cover exactly all states.

use std::collections::BTreeSet;
use synod::check::{Options, Verdict};
use synod_models::{Case, Explorable, StaterightChecker, algorithms, share};

/// Larger systems take too long without the reduction.
const STATES_MAX: u64 = 3_000_000;
/// Stateright is slower. Larger systems are also checked in rotation.
const STATES_MAX_OF_STATERIGHT: u64 = 100_000;

/// The systems with interchangeable processes of all algorithms, with their full names.
fn systems() -> Vec<(String, Case)> {
    let of_all = algorithms().into_iter().flat_map(|algorithm| {
        algorithm.systems.into_iter().map(move |case| (format!("{}/{}", algorithm.name, case.name), case))
    });
    of_all.filter(|(_, case)| case.orbits.is_some()).collect()
}

#[test]
fn several_algorithms_have_interchangeable_processes() {
    let algorithms: BTreeSet<String> =
        systems().iter().map(|(name, _)| name.split('/').next().unwrap_or(name).to_string()).collect();
    assert!(algorithms.len() >= 3, "{algorithms:?}");
}

/// Each system pins its number of classes and of states. This verifies the latter with an unreduced search.
#[test]
fn symmetry_classes_cover_all_states() {
    let mut counted = 0;
    for (index, (name, case)) in systems().into_iter().enumerate() {
        let orbits = case.orbits.expect("only such systems are looked at");
        if orbits > STATES_MAX_OF_STATERIGHT && !share::is_due(index) {
            continue;
        }
        let in_classes = case.check(&Options::default());
        assert!(case.is_met_by(&in_classes), "{name}: {in_classes}");
        assert!(in_classes.unique < orbits, "{name} is explored as if no processes were interchangeable");
        if orbits > STATES_MAX {
            continue;
        }
        let options = Options { max_states: Some(STATES_MAX), ..Options::default() };
        let one_by_one = case.system.check_every_state(&options).expect("it is well declared");
        // That search also keeps the dead messages, so the two have the same states only if there are none.
        assert!(one_by_one.unique >= orbits && one_by_one.verdict != Verdict::Violated, "{name}: {one_by_one}");
        for (alone, class) in one_by_one.properties.iter().zip(&in_classes.properties) {
            assert!(alone.verdict == Verdict::Incomplete || alone.steps == class.steps, "{name}: {}", alone.name);
        }
        if one_by_one.unique > orbits {
            continue;
        }
        assert_eq!((one_by_one.interchangeable, one_by_one.depth), (0, in_classes.depth), "{name}");
        if orbits <= STATES_MAX_OF_STATERIGHT {
            let (unique, _) = case.system.counts_only().count_with_stateright(StaterightChecker::Bfs);
            assert_eq!(unique, orbits, "{name}");
        }
        counted += 1;
    }
    assert!(counted >= 3, "{counted} systems were counted one by one");
}
