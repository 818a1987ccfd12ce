//! The default simulation: every kind of system, its bounds, and runs that depend on their seeds alone.

use super::mapping::hold_against_system;
use super::systems::{consensus, three_acceptors};
use stateright::actor::Id;
use std::cell::Cell;
use std::time::Duration;
use synod::runtime::simulation::{Conditions, End, Simulation, Summary};
use synod::system::{AnySystem, NO_PANIC, Script, System, Timing};
use synod_tests::Toy;

/// Returns the violated property and the length of its shrunk run, which must not depend on type erasure.
fn violation(system: System<Toy>) -> Option<(&'static str, usize)> {
    let typed = Simulation::new(system.clone()).expect("the system is consistent").search(1, 2_000).err();
    let erased = AnySystem::from(system).simulation().expect("the system is consistent").search(1, 2_000).err();
    let typed = typed.map(|failure| (failure.run.seed, failure.shrink()));
    assert_eq!(typed, erased.map(|failure| (failure.run.seed, failure.shrink())));
    typed.map(|(_, shrunk)| (shrunk.property, shrunk.trace.expect("the system allows the run").steps.len()))
}

#[test]
fn byzantine_processes_send_only_what_the_system_allows() {
    let system =
        System::new([Toy::keeping(), Toy::keeping()]).byzantine(1, |_| vec![(Id::from(1), 7), (Id::from(1), 8)]);
    let system = system.always("no 8").processes(|p| p.states().all(|(_, kept)| !kept.contains(&8)));
    assert_eq!(violation(system.clone()), Some(("no 8", 2)));
    assert_eq!(violation(system.restrict_byzantine(|(), lie| lie.message != 8)), None);
}

#[test]
fn omissions_stay_within_their_budget() {
    let received = |least| {
        let system = System::new([Toy::sending([(1, 1), (1, 2), (1, 3)]), Toy::keeping()]).omission(2);
        system.finally("enough arrive").processes(move |p| p.states().any(|(_, kept)| kept.len() >= least))
    };
    assert_eq!(violation(received(1)), None);
    assert_eq!(violation(received(2)), Some(("enough arrive", 3)));
}

#[test]
fn a_synchronous_timer_waits_for_the_messages() {
    let with = |timing| {
        let waiting = Toy::keeping().on_start(|it, _| it.arm(0, 2..2)).on_timeout(|it, _| it.state.push(0));
        let system = System::new([Toy::sending([(1, 7)]), waiting]).timing(timing);
        violation(system.always("in time").processes(|p| p.states().all(|(_, kept)| kept.first() != Some(&0))))
    };
    let unit = Duration::from_secs(1);
    assert_eq!(with(Timing::Synchronous { unit }), None);
    assert_eq!(with(Timing::PartiallySynchronous { unit }), Some(("in time", 1)));
}

#[test]
fn only_default_runs_stay_within_the_bounds_of_the_system() {
    let counter = Toy::new().on_start(|it, _| it.arm(0, 1..1)).on_timeout(|it, _| {
        it.state.push(0);
        it.arm(0, 1..1);
    });
    let system = System::new([counter]).explore_while("at most 3").processes(|p| p.states().all(|(_, s)| s.len() <= 3));
    let below = |limit| system.clone().always("below").processes(move |p| p.states().all(|(_, s)| s.len() < limit));
    assert_eq!((violation(below(3)), violation(below(4))), (Some(("below", 3)), None));

    let simulation = Simulation::new(below(4)).expect("the system is consistent");
    let run = simulation.run(1, 100);
    assert_eq!((run.end, run.events), (End::Stalled, 3));
    assert_eq!(simulation.conditions(Conditions::default()).run(1, 100).violated(), Some("below"));
}

#[test]
fn a_byzantine_message_to_an_unknown_process_is_reported() {
    let system = System::new([Toy::keeping()]).byzantine(1, |_| vec![(Id::from(1), 7)]);
    let failure = Simulation::new(system).expect("the system is consistent").search(1, 100).expect_err("it panics");
    assert_eq!(failure.property, NO_PANIC);
    assert!(failure.to_string().ends_with("a process that does not exist"), "{failure}");
    assert_eq!(failure.shrink().trace.map(|trace| trace.steps.len()), Some(1));
}

#[test]
fn a_search_equals_the_sum_of_its_runs() {
    let simulation = Simulation::new(consensus(three_acceptors())).expect("the system is consistent");
    let search = |seeds| simulation.search_seeds(seeds, u64::MAX).expect("Paxos is correct");
    let (all, each) = (search(0..40), Vec::from_iter((0..40).map(|seed| search(seed..seed + 1))));
    let sum = |of: fn(&Summary) -> u64| each.iter().map(of).sum::<u64>();
    assert_eq!((all.runs, all.events, all.rests), (40, sum(|run| run.events), sum(|run| run.rests)));
}

#[test]
fn a_type_erased_system_records_the_run_that_it_makes() {
    let simulation = AnySystem::from(consensus(three_acceptors())).simulation().expect("the system is consistent");
    for seed in 0..20 {
        let record = simulation.record(seed, 40);
        assert_eq!(simulation.run(seed, 40), record.run);
        hold_against_system(&record).unwrap_or_else(|refusal| panic!("{refusal}"));
    }
}

#[test]
fn timed_runs_draw_their_delays_relative_to_the_timers() {
    // Under the fixed default conditions, a message takes milliseconds, and no timer of a minute can overtake it.
    let waiting = Toy::keeping().on_start(|it, _| it.arm(0, 60..60)).on_timeout(|it, _| it.state.push(0));
    let system = System::new([Toy::sending([(1, 7)]), waiting]);
    let system = system.always("in time").processes(|p| p.states().all(|(_, kept)| kept.first() != Some(&0)));
    let timed = || Simulation::new(system.clone()).expect("the system is consistent").requests(|_, _| None);
    let late =
        |simulation: Simulation<Toy>| (0..100).filter(|seed| simulation.run(*seed, 10).violated().is_some()).count();
    assert_eq!(late(timed().conditions(Conditions::default())), 0);
    assert!((1..50).contains(&late(timed())), "{}", late(timed()));
}

#[test]
fn a_scoped_system_is_simulated_and_shrunk_inside_its_scope() {
    thread_local!(static IS_MUTATED: Cell<bool> = const { Cell::new(false) });
    let toy = Toy::new().on_request(|it, request| it.state.extend(IS_MUTATED.get().then_some(request)));
    let system = System::new([toy]).script(0, Script::at_any_time([1]));
    let system = AnySystem::from(system.always("empty").processes(|p| p.states().all(|(_, kept)| kept.is_empty())));
    let mutant = system.clone().scoped(|call| {
        let before = IS_MUTATED.replace(true);
        call();
        IS_MUTATED.set(before);
    });
    let simulation = mutant.simulation().expect("the system is consistent");
    assert!((0..50).all(|seed| simulation.run(seed, 10).violated() == Some("empty")));
    let shrunk = simulation.search(1, 100).expect_err("the mutant is found").shrink();
    assert_eq!(shrunk.trace.map(|trace| trace.steps.len()), Some(1));
    assert!(system.simulation().expect("the system is consistent").search(1, 100).is_ok());
}

#[test]
fn a_branching_run_is_reproducible_and_records_a_run_of_the_system() {
    let simulation = Simulation::new(consensus(three_acceptors())).expect("the system is consistent");
    // Only abandoned branches make a stepwise run, which has no batches, longer than its steps.
    let has_branched = |seed: &u64| {
        let record = simulation.record(*seed, 100);
        record.batches.is_empty() && record.run.events > record.steps.len() as u64
    };
    let seed = (0..500).find(has_branched).expect("some run branches");
    let record = simulation.record(seed, 1_000);
    assert_eq!(simulation.run(seed, 1_000), record.run);
    assert!(record.steps.len() < 100 && record.run.events > 200, "{}", record.run);
    hold_against_system(&record).unwrap_or_else(|refusal| panic!("{refusal}"));
}
