//! Tests that the model checker catches every mutant as pinned, and that the specifications reject those marked so.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::sync::Barrier;
use std::thread;
use synod::check::{Options, Verdict, check};
use synod_models::{Algorithm, Explorable, Mutant};
use synod_mutants::{algorithms, head, suite, with_mutant, wrong};

#[test]
fn every_mutant_is_caught() {
    let mut others = Vec::new();
    for algorithm in algorithms() {
        assert!(!algorithm.mutants.is_empty(), "{} has no mutants", algorithm.name);
        for mutant in &algorithm.mutants {
            let Mutant { name, about, property, steps, last, .. } = mutant;
            let system = match mutant.system() {
                Ok(system) => system,
                Err(why) => {
                    others.push(format!("{name} cannot be made: {why}"));
                    continue;
                }
            };
            let report = system.try_check(&mutant.tracing(&Options::default())).expect("it can be checked");
            if !mutant.is_caught_by(&report) {
                let expected = format!("expected \"{property}\" to fall in {steps} steps, the last {last:?}");
                others.push(format!("{}/{name} ({about}): {expected}, but {report}", algorithm.name));
            }
        }
    }
    assert!(others.is_empty(), "{} are not caught as pinned:\n{}", others.len(), others.join("\n"));
}

#[test]
fn mutants_violate_the_further_properties_that_they_name() {
    let mut others = Vec::new();
    for algorithm in algorithms() {
        for mutant in &algorithm.mutants {
            // `every_mutant_is_caught` reports a mutant that cannot be made.
            let Some(head) = head(algorithm.name, mutant.name) else { continue };
            let Ok(system) = mutant.system() else { continue };
            for property in head.further_properties() {
                let place = format!("{}/{}", algorithm.name, mutant.name);
                let report = check(system).only([property]).try_run().unwrap_or_else(|why| panic!("{place}: {why}"));
                let found = report.property(property);
                // A vacuous property counts as violated too, and so does a `finally` property after a panic.
                if found.verdict != Verdict::Violated || found.steps.is_none() || report.panic.is_some() {
                    others.push(format!("{place}: expected a counterexample to \"{property}\", but {report}"));
                }
            }
        }
    }
    assert!(others.is_empty(), "{} are not violated:\n{}", others.len(), others.join("\n"));
}

#[test]
fn specs_reject_mutants() {
    let mut others = Vec::new();
    for algorithm in algorithms() {
        let refused = suite(&algorithm).mutants;
        assert!(!refused.is_empty(), "{} has no mutant that its spec refuses", algorithm.name);
        for mutant in refused {
            let report = mutant.instance.explore();
            let (step, action) = mutant.refused;
            if !report.is_refused(step, action) {
                others.push(format!("{}/{}: expected {step}, {action}, but {report}", algorithm.name, mutant.name));
            }
        }
    }
    assert!(others.is_empty(), "{} are not refused as pinned:\n{}", others.len(), others.join("\n"));
}

/// What a user of the tool types must name one thing.
#[test]
fn names_are_unique_and_mutants_alter_systems_that_exist() {
    let mut names = BTreeSet::new();
    for algorithm in algorithms() {
        assert!(names.insert(algorithm.name.to_string()));
        let systems: BTreeSet<_> = algorithm.systems.iter().map(|case| case.name).collect();
        assert_eq!(systems.len(), algorithm.systems.len(), "{} has two systems of one name", algorithm.name);
        let mutants: BTreeSet<_> = algorithm.mutants.iter().map(|mutant| mutant.name).collect();
        assert_eq!(mutants.len(), algorithm.mutants.len(), "{} has two mutants of one name", algorithm.name);
        for mutant in &algorithm.mutants {
            assert!(systems.contains(mutant.alters), "{} alters no system of {}", mutant.name, algorithm.name);
        }
    }
}

/// The mutants of one algorithm share their code, and each search has worker threads of its own.
#[test]
fn mutants_of_one_algorithm_are_searched_concurrently() {
    let all = algorithms();
    let mutants = &Algorithm::find(&all, "uniform").expect("the algorithm exists").mutants;
    let mutants: Vec<_> = mutants.iter().filter(|mutant| mutant.steps <= 7).collect();
    assert!(mutants.len() >= 4, "too few mutants have short counterexamples");
    let start = Barrier::new(mutants.len());
    thread::scope(|scope| {
        for mutant in mutants {
            let (start, system) = (&start, mutant.system().expect("the mutant is built"));
            scope.spawn(move || {
                start.wait();
                let options = mutant.tracing(&Options { threads: NonZeroUsize::new(3), ..Options::default() });
                for system in [system.clone(), system.without_reduction()] {
                    let report = system.try_check(&options).expect("it can be checked");
                    assert!(report.violates(mutant.property, mutant.steps), "{}: {report}", mutant.name);
                }
            });
        }
    });
}

#[test]
fn the_soak_system_of_raft_catches_mutants() {
    for name in [
        "responds_before_commit",
        "commits_without_quorum",
        "match_indexes_not_sorted",
        "entries_not_saved",
        "prev_log_term_not_checked",
        "leader_read_without_quorum",
        "reads_before_commit_in_own_term",
        "session_commands_not_deduplicated",
        "snapshot_without_sessions",
        "proposals_not_deduplicated",
        "votes_for_outdated_log",
    ] {
        let soak = || wrong::raft::switched::soak::Systems::soak().system.simulation().expect("it is consistent");
        let is_caught = with_mutant("raft", name, || soak().search(1, 300_000).is_err());
        assert_eq!(is_caught, Some(true), "{name}");
    }
}
