//! Tests that the model checker catches every mutant as pinned, and that the specifications reject those marked so.

use std::collections::BTreeSet;
use synod::check::Options;
use synod_models::{Explorable, Mutant};
use synod_mutants::{algorithms, suite};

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
fn specs_refuse_mutants() {
    for algorithm in algorithms() {
        let refused = suite(&algorithm).mutants;
        assert!(!refused.is_empty(), "{} has no mutant that its spec refuses", algorithm.name);
        for mutant in refused {
            let report = mutant.instance.explore();
            println!("{}:\n{report}", mutant.name);
            let (step, action) = mutant.refused;
            assert!(report.is_refused(step, action), "{} of {}", mutant.name, algorithm.name);
        }
    }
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
