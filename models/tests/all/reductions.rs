//! The systems, against their searches without any reduction; and the systems with parameters, at other sizes.

use synod::check::{Options, Report, Verdict};
use synod_models::{Case, Explorable, algorithms, share};

/// The full search of a system with more reduced states takes too long.
const REDUCED_MAX: u64 = 25_000;
/// Systems with more reduced states are checked in rotation.
const REDUCED_OF_ALL: u64 = 2_000;
/// A full search stops here. What it has decided by then is still compared.
const FULL_MAX: u64 = 100_000;

fn systems() -> impl Iterator<Item = (String, Case)> {
    algorithms().into_iter().flat_map(|algorithm| {
        algorithm.systems.into_iter().map(move |case| (format!("{}/{}", algorithm.name, case.name), case))
    })
}

fn resized(name: &str, values: &[(&str, usize)]) -> Case {
    let (_, case) = systems().find(|(other, _)| other == name).expect("the system exists");
    case.resize(values).expect("it accepts the values")
}

/// Returns the reports of the reduced and the full search, which must agree on every property that both decide.
fn compare(name: &str, case: &Case) -> (Report, Report) {
    let reduced = case.check(&Options::default());
    assert!(case.is_met_by(&reduced), "{name}: {reduced}");
    let full = case.system.check_every_state(&Options { max_states: Some(FULL_MAX), ..Options::default() }).unwrap();
    for (reduced, full) in reduced.properties.iter().zip(&full.properties) {
        if full.verdict != Verdict::Incomplete {
            assert_eq!((reduced.verdict, reduced.steps), (full.verdict, full.steps), "{name}: {}", full.name);
        }
        if let (Some(reduced), Some(full)) = (&reduced.trace, &full.trace) {
            assert!(case.orbits.is_some() || reduced == full, "{name}:\n{reduced}\n{full}");
        }
    }
    (reduced, full)
}

#[test]
fn dropping_dead_messages_changes_no_verdict() {
    // A normal form may be what makes a system finite.
    let has_normal_form = |case: &Case| case.system.assumptions().iter().any(|line| line.contains("normal form"));
    let small = systems().filter(|(_, case)| case.unique <= REDUCED_MAX && !has_normal_form(case));
    let mut smaller = 0;
    for (index, (name, case)) in small.enumerate() {
        if case.unique <= REDUCED_OF_ALL || share::is_due(index) {
            let (reduced, full) = compare(&name, &case);
            smaller += usize::from(case.orbits.is_none() && reduced.unique < full.unique);
        }
    }
    assert!(smaller >= 50, "only {smaller} systems are reduced");
}

#[test]
fn clusters_combine_symmetry_with_dead_messages() {
    for (name, values) in
        [("raft/cluster", &[("terms", 1)][..]), ("paxos/cluster", &[("acceptors", 4), ("ballots", 2)])]
    {
        let (reduced, full) = compare(name, &resized(name, values));
        let orbits = reduced.orbits.expect("some processes are interchangeable");
        assert_eq!(full.verdict, Verdict::Verified, "{name}");
        assert!(u128::from(reduced.unique) < orbits && orbits < full.unique.into(), "{name}: {reduced}");
    }
}

/// Simulation and mutation testing rely on the meaning of the first parameter.
#[test]
fn every_parameter_takes_its_least_and_greatest_value_and_the_first_counts_processes() {
    for (name, case) in systems() {
        for (place, parameter) in case.system.parameters().iter().enumerate() {
            for value in [*parameter.range().start(), *parameter.range().end()] {
                let resized = case.resize(&[(parameter.name(), value)]).unwrap_or_else(|why| panic!("{name}: {why}"));
                assert!(place > 0 || resized.system.trace(&[]).processes == value, "{name}: {parameter}");
            }
        }
    }
}
