//! stateright's checkers give the same verdicts as the engine.

use stateright::{Checker, Model};
use synod::check::{Verdict, check};
use synod::system::{self, Kind, NO_PANIC, Predicate, Property, Script, System};
use synod_tests::sample;
use synod_tests::{Toy, everything, messages, processes};

type Told = Vec<u8>;

fn history(test: impl Fn(&Told) -> bool + Send + Sync + 'static) -> Predicate<Toy, Told> {
    system::history(test)
}

/// Properties of every kind on every part of a state. Some hold in all systems, some in none, most in some.
fn claims() -> Vec<Property<Toy, Told>> {
    let claim = Property::new;
    vec![
        claim("at most one is told", Kind::Always, history(|told| told.len() <= 1)),
        claim("at most four are told", Kind::Always, history(|told| told.len() <= 4)),
        claim("the second is up", Kind::Always, processes(|p| p.get(1.into()).is_up())),
        claim("at most three are in flight", Kind::Always, messages(|m| m.count() <= 3)),
        claim("nothing is lost", Kind::Always, everything(|view| view.spent.losses == 0)),
        claim("a 7", Kind::Sometimes, history(|told| told.contains(&7))),
        claim("a 9", Kind::Sometimes, history(|told| told.contains(&9))),
        claim("both have a 7", Kind::Sometimes, processes(|p| p.states().filter(|(_, s)| s.contains(&7)).count() == 2)),
        claim("two are in flight", Kind::Sometimes, messages(|m| m.count() == 2)),
        claim("it is cut twice", Kind::Sometimes, everything(|view| view.spent.cuts == 2)),
        claim("somebody is told", Kind::Finally, history(|told| !told.is_empty())),
        claim("both have a 2", Kind::Finally, processes(|p| p.states().all(|(_, s)| s.contains(&2)))),
        claim("nothing is in flight", Kind::Finally, messages(|m| m.count() == 0)),
        claim(
            "four are told at most",
            Kind::Finally,
            everything(|view: system::View<'_, _, Told>| view.history.len() <= 4),
        ),
    ]
}

/// Returns `true` if stateright finds a state that violates the property or, for `sometimes`, satisfies it.
fn decided_by_stateright<H: synod::event::Data>(system: &System<Toy, H>, name: &'static str) -> bool {
    system.clone().checker().spawn_bfs().join().discovery(name).is_some()
}

#[test]
fn every_verdict_matches_stateright() {
    let mut verdicts = Vec::new();
    for (name, system) in sample::of_every_kind() {
        for claim in claims() {
            let (property, kind) = (claim.name, claim.kind);
            let system = system.clone().property(claim);
            let verdict = check(&system).run().property(property).verdict;
            let decided = verdict == if kind == Kind::Sometimes { Verdict::Verified } else { Verdict::Violated };
            // stateright checks one state at a time, so it sees no livelock.
            let is_livelock = kind == Kind::Finally && name == sample::WITH_LIVELOCK;
            let expected = is_livelock || decided_by_stateright(&system, property);
            assert_eq!(decided, expected, "{name}: {property} is {verdict:?}");
            verdicts.push((kind, verdict));
        }
    }
    // Each kind of property was verified at least once and violated at least once.
    for kind in [Kind::Always, Kind::Sometimes, Kind::Finally] {
        assert!(verdicts.contains(&(kind, Verdict::Verified)) && verdicts.contains(&(kind, Verdict::Violated)));
    }
}

#[test]
fn each_property_keeps_its_own_predicate() {
    // Property `n` asserts that at most `n` of the six messages arrive.
    const NAMES: [&str; 12] = ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11"];
    let mut system = System::new([Toy::sending((0..6).map(|message| (1, message))), Toy::keeping_each_once()]);
    for (most, name) in NAMES.into_iter().enumerate() {
        let few = processes(move |p| p.states().all(|(_, kept)| kept.len() <= most));
        system = system.property(Property::new(name, Kind::Always, few));
    }
    let checker = system.checker().spawn_bfs().join();
    for (most, name) in NAMES.into_iter().enumerate() {
        assert_eq!(checker.discovery(name).is_some(), most < 6, "{name}");
    }
    assert!(checker.discovery(NO_PANIC).is_none());
}

#[test]
fn a_panic_is_found_by_stateright_too() {
    let picky = Toy::new().on_message(|_, _, message| assert!(message != 2, "no 2"));
    assert!(decided_by_stateright(&System::new([Toy::sending([(1, 1), (1, 2)]), picky]), NO_PANIC));
    let system = System::new([Toy::new()]).script(0, Script::at_any_time([1]));
    assert!(decided_by_stateright(&system.observing((), |(), _| panic!("the observer")), NO_PANIC));
}
