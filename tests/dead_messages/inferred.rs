//! Without a declaration, the search drops dead messages and finds what the plain search finds.

use super::Epochs;
use super::sound::{environments, table};
use synod::check::{Options, Report, Verdict, Walks, check};
use synod::random::Random;
use synod::system::{Limit, Network, System};
use synod_tests::found::{Found, in_every_order};
use synod_tests::{Toy, is_in, keeps};

/// Process 0 sends 1 and then 2. Process 1 accepts the 2 only after the 1, and does not buffer it.
fn impatient() -> System<Toy> {
    let receiver = Toy::new().on_message(|it, _, message| {
        if usize::from(message) == it.state.len() + 1 {
            it.state.push(message);
        }
    });
    System::new([Toy::sending([(1, 1), (1, 2)]), receiver])
}

/// Process 0 sends 1 and 2. Process 1 keeps the first that arrives, and ignores the other forever.
fn first_wins() -> System<Toy> {
    let receiver = Toy::new().on_message(|it, _, message| {
        if it.state.is_empty() {
            it.state.push(message);
        }
    });
    System::new([Toy::sending([(1, 1), (1, 2)]), receiver])
}

#[test]
fn a_message_that_arrives_too_early_is_lost() {
    let system = impatient().finally("both arrive").that(is_in(1, [1, 2]));
    let report = check(&system).violates("both arrive", 2);
    let trace = report.property("both arrive").trace.as_ref().unwrap();
    assert!(trace.steps[0].effects().iter().any(|(kind, _)| *kind == "ignored"), "{trace}");
    assert_eq!(check(&system).walk(Walks { seed: 1, count: 20, steps: 5 }).verdict, Verdict::Violated);
    assert_eq!(check(&system).swarm(Walks { seed: 1, count: 2, steps: 5 }).verdict, Verdict::Violated);
    check(&system.network(Network::fifo())).verified();
}

#[test]
fn a_message_that_is_ignored_at_first_can_be_delayed() {
    // [] {1, 2}; [1] {2}; [1, 2]. No property could notice that the 2 is consumed.
    check(&impatient().sometimes("both arrive").that(is_in(1, [1, 2]))).unique_states(3).verified();
    let system = impatient().always("the 2 is rejected").processes(|all| all.states().all(|(_, it)| it.len() < 2));
    for network in [Network::unordered(), Network::unordered().duplication(Limit::Unlimited)] {
        let system = system.clone().network(network);
        check(&system).violates("the 2 is rejected", 2);
        check(&system).max_steps(2).violates("the 2 is rejected", 2);
    }
}

#[test]
fn a_property_of_the_messages_sees_dead_ones_and_their_consumption() {
    check(&first_wins().always("one stays").messages(|all| all.count() > 0)).violates("one stays", 2);
    let is_awaited = |view: synod::system::View<'_, Toy, ()>| {
        view.processes.states().all(|(_, state)| state.is_empty()) || view.messages.count() == 0
    };
    check(&first_wins().always("none is left").everything(is_awaited)).violates("none is left", 1);
    // [] {1, 2}; [1] {2}; [2] {1}. What holds for each message also holds after one is consumed.
    check(&first_wins().always("small").each_message(|sent, _| sent.message <= 2)).unique_states(3).verified();
    check(&first_wins().always("few").messages(|all| all.count() <= 2)).unique_states(5).verified();
}

#[test]
fn a_sometimes_of_the_messages_has_its_shortest_witness_and_costs_no_states() {
    let system = first_wins().sometimes("one").messages(|all| all.count() == 1).sometimes("kept").that(keeps(1, 2));
    let system = system.sometimes("none").messages(|all| all.count() == 0);
    let report = check(&system).unique_states(3).verified();
    let steps = Vec::from_iter(report.properties.iter().map(|property| (property.name, property.steps)));
    assert_eq!(steps, [("one", Some(1)), ("kept", Some(1)), ("none", Some(2)), ("no panic", None)]);
    assert_eq!(check(&system).max_steps(1).run().property("none").verdict, Verdict::Incomplete);
    assert_eq!(check(&system).only(["none"]).verified().properties.len(), 2);

    let report = check(&system.clone().sometimes("three").messages(|all| all.count() == 3)).run();
    assert_eq!((report.verdict, report.property("three").verdict), (Verdict::Violated, Verdict::Violated));
    let panicking = system.sometimes("panics").messages(|all| all.iter().next().expect("a message").message == 3);
    check(&panicking).violates("no panic", 2);
}

#[test]
fn walks_have_no_share_of_a_search_that_drops_messages() {
    let report = check(&first_wins()).unique_states(3).walk(Walks { seed: 1, count: 10, steps: 5 });
    let walked = report.walked.unwrap();
    assert_eq!((walked.has_dead_messages, walked.share), (true, None));
}

/// Adds a property of each kind that can hold or fail, depending on the protocol. `reader` selects one of the messages.
fn with_properties(system: System<Epochs, u8>, reader: usize) -> System<Epochs, u8> {
    let system = system.always("not every phase").history(|phases| *phases != 0b111);
    let system = system.sometimes("phase 2").history(|phases| phases & 0b100 != 0);
    let system = system.finally("no process stays in phase 1");
    let system = system.processes(|all| all.states().all(|(_, state)| state.phase != 1));
    match reader {
        0 => system,
        1 => system.sometimes("silence").everything(|view| *view.history != 0 && view.messages.count() == 0),
        2 => {
            system.always("recent").each_message(|sent, from| from.state().is_none_or(|it| it.epoch == sent.message.0))
        }
        3 => system.always("not three").messages(|all| all.count() != 3),
        _ => system.finally("a phase is entered").everything(|view| *view.history != 0),
    }
}

fn results(report: Report) -> impl std::fmt::Debug + PartialEq {
    let found = Found::from(report);
    (found.verdict, found.properties)
}

#[test]
fn verdicts_and_traces_are_those_of_the_plain_search() {
    let (mut reduced, mut violated) = (0, 0);
    for seed in 0..20 {
        let actor = Epochs::new(2, table(&mut Random::new(seed)));
        let partitioned = actor.clone().system(2).network(Network::unordered().partition([0], [1]));
        for (environment, system) in environments(&actor, 2).into_iter().chain([partitioned]).enumerate() {
            let system = with_properties(system, seed as usize % 5);
            for keeps_going in [false, true] {
                let [default, plain] = [system.clone(), system.clone().without_reduction()].map(|system| {
                    let check = check(&system).threads(1);
                    if keeps_going { check.keep_going() } else { check }.run()
                });
                reduced += usize::from(default.unique < plain.unique);
                violated += usize::from(plain.verdict == Verdict::Violated);
                assert_eq!(results(default), results(plain), "seed {seed}, environment {environment}");
            }
        }
    }
    assert!(reduced > 100 && violated > 100, "{reduced} reduced, {violated} violated");
}

#[test]
fn repeated_searches_depend_neither_on_threads_nor_on_symmetry() {
    for seed in 0..6 {
        let system = with_properties(Epochs::new(3, table(&mut Random::new(seed))).system(3), 0);
        let search = |system: &System<Epochs, u8>, options| check(system).options(options).keep_going().run();
        in_every_order("three processes", "phase 2", |options| search(&system, options));
        let system = system.without_property("not every phase").without_property("no process stays in phase 1");
        let states = search(&system, Options::default()).unique;
        assert_eq!(search(&system.interchangeable(0..3), Options::default()).orbits, Some(states.into()), "{seed}");
    }
}
