//! Liveness properties are checked on complete runs, and results name what was not checked.

use synod::check::{Verdict, check};
use synod::runtime::simulation::{Conditions, Judging, Simulation};
use synod::system::{AnySystem, Network, Predicate, Processes, Script, System, processes};
use synod_tests::Toy;

/// Process 1 has seen this number.
fn has_seen(number: u8) -> Predicate<Toy, ()> {
    processes(move |all| all.get(1.into()).state().is_some_and(|seen: &Vec<u8>| seen.contains(&number)))
}

/// Returns a system for each kind of liveness property, in which process 1 must see message 2 after it was asked for 1.
fn claims(network: Network) -> [System<Toy>; 4] {
    let receiver = Toy::keeping().on_request(|it, number| it.keep_once(number));
    let system = System::new([Toy::sending([(1, 2)]), receiver]).network(network);
    let system = system.script(1, Script::at_any_time([1]));
    let arrived = |all: Processes<'_, Toy>| all.states().any(|(_, seen)| seen.contains(&2));
    [
        system.clone().eventually("arrives").processes(arrived),
        system.clone().eventually_always("arrives").processes(arrived),
        system.clone().always_possibly("arrives").processes(arrived),
        system.leads_to("arrives", has_seen(1), has_seen(2)),
    ]
}

/// Returns a simulation with mostly stepwise runs, and one with only timed runs.
fn simulations(system: &System<Toy>) -> [Simulation<Toy>; 2] {
    let simulation = || Simulation::new(system.clone()).unwrap();
    [simulation(), simulation().conditions(Conditions { loss: 0.5, ..Conditions::default() })]
}

#[test]
fn a_complete_run_that_violates_a_liveness_property_is_found_and_shrunk() {
    for system in claims(Network::unordered().loss(1)) {
        assert_eq!(check(&system).run().verdict, Verdict::Violated);
        for simulation in simulations(&system) {
            let failure = simulation.search(1, 10_000).unwrap_err();
            let trace = failure.shrink().trace.expect("the run can be replayed");
            // The request and the loss, in any order.
            assert_eq!((failure.property, trace.steps.len()), ("arrives", 2), "{trace}");
            assert_eq!(trace.continuation().as_deref(), Some("the run can stay in this state forever"));
        }
        assert_eq!(AnySystem::from(system).simulation().unwrap().search(1, 10_000).unwrap_err().property, "arrives");
    }
}

#[test]
fn complete_runs_of_a_correct_system_check_every_property() {
    for system in claims(Network::unordered()) {
        check(&system).verified();
        for simulation in simulations(&system) {
            assert_eq!(simulation.search(1, 5_000).unwrap().unchecked, [""; 0]);
        }
    }
}

#[test]
fn a_condition_that_has_held_once_satisfies_eventually_on_every_branch() {
    let system = System::new([Toy::sending([(1, 1), (1, 2), (1, 3)]), Toy::keeping()])
        .eventually("one is seen")
        .processes(|all| all.states().any(|(_, seen)| seen.len() == 1));
    for simulation in simulations(&system) {
        assert_eq!(simulation.search(1, 20_000).unwrap().unchecked, [""; 0]);
    }
}

#[test]
fn the_properties_that_no_run_has_checked_are_named() {
    let system = System::new([Toy::sending([(1, 1), (1, 2)]), Toy::keeping()]);
    let system = system.always("invariant").processes(|_| true).finally("at rest").processes(|_| true);
    let system =
        system.eventually("liveness").processes(|_| true).with_probability("chance", (1, 2)).processes(|_| true);
    for simulation in simulations(&system) {
        let cut_short = simulation.run(1, 1);
        assert_eq!(cut_short.unchecked, ["at rest", "liveness", "chance"]);
        assert!(cut_short.to_string().ends_with("; not checked: at rest, liveness, chance"), "{cut_short}");
        assert_eq!(simulation.search(1, 100).unwrap().unchecked, ["chance"]);
        assert_eq!(simulation.check_properties(Judging::Never).search(1, 100).unwrap().unchecked.len(), 4);
    }
    assert_eq!(Simulation::new(system.soak()).unwrap().search(1, 100).unwrap().unchecked, [""; 0]);
}
