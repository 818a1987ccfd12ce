//! `keep_going` and `only` give each property of a system the verdict that it has alone.

use synod::check::{Verdict, check};
use synod::system::{Kind, NO_PANIC, System};
use synod_tests::{Toy, sample};

fn with_properties(system: System<Toy, Vec<u8>>) -> System<Toy, Vec<u8>> {
    system
        .always("nothing is told")
        .history(Vec::is_empty)
        .always("at most one is told")
        .history(|told| told.len() <= 1)
        .always("at most three are in flight")
        .messages(|all| all.count() <= 3)
        .sometimes("a 7")
        .history(|told| told.contains(&7))
        .finally("somebody is told")
        .history(|told| !told.is_empty())
        .finally("no indication has been emitted")
        .history(Vec::is_empty)
        .eventually("something is told")
        .history(|told| !told.is_empty())
}

#[test]
fn each_property_has_the_verdict_that_it_has_alone() {
    let mut later_violations = 0;
    for (title, system) in sample::of_every_kind() {
        let system = with_properties(system);
        let all = check(&system).threads(3).keep_going().run();
        let declared = || all.properties.iter().filter(|property| property.name != NO_PANIC);
        for found in declared() {
            let selected = check(&system).threads(1).only([found.name]).run();
            let alone = selected.property(found.name);
            assert_eq!((found.verdict, found.steps), (alone.verdict, alone.steps), "{title}: {}", found.name);
            if found.verdict == Verdict::Violated {
                assert_eq!(found.trace, alone.trace, "{title}: {}", found.name);
                later_violations += usize::from(found.steps > all.first_violation().unwrap().steps);
            }
            // The liveness property stays, because removing it would change the steps of the system.
            let others = declared().filter(|other| other.name != found.name && other.kind != Kind::Eventually);
            let rest = others.fold(system.clone(), |system, other| system.without_property(other.name));
            assert_eq!(check(&rest).threads(1).run().property(found.name).verdict, found.verdict, "{title}");
        }
    }
    assert!(later_violations > 0);
}
