//! Laws that relate the verdicts of seeded random protocols: with and without faults, and in a search and a soak.

use std::collections::BTreeMap;
use synod::check::{Verdict, check};
use synod::random::Random;
use synod::runtime::simulation::{End, Simulation};
use synod::system::{Faults, Limit, Network, Predicate, Script, System};
use synod_tests::{Toy, Turn, processes};

/// Two processes with three states each, whose reactions are drawn from `seed`. With one token, there is only one run.
fn protocol(seed: u64, tokens: usize) -> System<Toy> {
    let react = move |it: &mut Turn<'_>, input: u8| {
        let mut random = Random::new(seed << 16 | (it.me as u64) << 8 | u64::from(it.state[0] << 4 | input));
        it.state[0] = random.below(3) as u8;
        match random.below(8) {
            0 => {}
            1 | 2 => it.arm(2, 1..1),
            message => it.send(1 - it.me, message as u8 % 2),
        }
    };
    let start = move |it: &mut Turn<'_>, _| {
        it.state.push(0);
        if it.me < tokens {
            it.arm(2, 1..1);
        }
    };
    System::new([(); 2].map(|()| Toy::new().on_start(start).on_timeout(react).on_message(move |it, _, m| react(it, m))))
}

/// A crashed process satisfies it, so that a fault could be a way out.
fn is_in(id: usize, state: u8) -> Predicate<Toy, ()> {
    processes(move |all| all.states().count() < 2 || all.get(id.into()).state() == Some(&vec![state]))
}

fn with_each_kind(system: &System<Toy>) -> [(&'static str, System<Toy>); 5] {
    [
        ("finally", system.clone().finally("goal").that(is_in(0, 1))),
        ("eventually", system.clone().eventually("goal").that(is_in(0, 1))),
        ("eventually_always", system.clone().eventually_always("goal").that(is_in(0, 1))),
        ("always_possibly", system.clone().always_possibly("goal").that(is_in(0, 1))),
        ("leads_to", system.clone().leads_to("goal", is_in(1, 0), is_in(0, 1))),
    ]
}

fn is_violated(system: &System<Toy>) -> bool {
    check(system).threads(1).run().verdict == Verdict::Violated
}

#[test]
fn more_faults_never_remove_a_violation() {
    let faults: [fn(System<Toy>) -> System<Toy>; 11] = [
        |system| system.crash_stop(1),
        |system| system.omission(1),
        |system| system.byzantine(1, |_| Vec::new()),
        |system| system.network(Network::unordered().loss(1)),
        |system| system.network(Network::unordered().loss(Limit::Unlimited)),
        |system| system.network(Network::unordered().fair_loss()),
        |system| system.network(Network::unordered().fair_loss()).crash_recovery(1),
        |system| system.omission(Faults::unlimited().among([0])),
        |system| system.network(Network::unordered().duplication(1)),
        |system| system.network(Network::unordered().partition([0], [1])),
        |system| system.network(Network::unordered().loss(2)).crash_stop(2),
    ];
    let mut violations = BTreeMap::<_, u32>::new();
    for seed in 0..60 {
        for (kind, system) in with_each_kind(&protocol(seed, 1 + seed as usize % 2)) {
            if is_violated(&system) {
                *violations.entry(kind).or_default() += 1;
                assert_eq!(faults.iter().position(|add| !is_violated(&add(system.clone()))), None, "{kind} {seed}");
            }
            let lossy = system.network(Network::unordered().loss(Limit::Unlimited));
            assert!(!is_violated(&lossy) || is_violated(&lossy.crash_recovery(1)), "{kind} {seed}");
        }
    }
    assert!(violations.len() == 5 && violations.values().all(|count| *count >= 10), "{violations:?}");
}

#[test]
fn a_soak_has_the_verdict_of_the_search_if_there_is_only_one_run() {
    let mut outcomes = BTreeMap::<_, u32>::new();
    for seed in 0..80 {
        let systems = with_each_kind(&protocol(seed, 1));
        let mut expected = systems.each_ref().map(|(_, system)| is_violated(system));
        // A soak system need not become quiescent, so its `finally` means `eventually_always`.
        expected[0] = expected[2];
        for ((kind, system), is_violated) in systems.into_iter().zip(expected) {
            let run = Simulation::new(system.soak()).unwrap().run(seed, u64::MAX);
            assert_eq!(run.violated(), is_violated.then_some("goal"), "{kind} {seed}");
            *outcomes.entry((kind, is_violated)).or_default() += 1;
        }
    }
    assert!(outcomes.len() == 10 && outcomes.values().all(|count| *count >= 5), "{outcomes:?}");
}

#[test]
fn a_soak_refutes_a_probability_only_if_no_run_succeeds() {
    let search = |wanted| {
        let coin = Toy::new().on_start(|it, _| it.out.choose_random("coin", vec![0, 1]));
        let system = System::new([coin.on_choice(|it, side| it.state.push(side)), Toy::new()]);
        Simulation::new(system.with_probability("goal", (1, 2)).that(is_in(0, wanted)).soak()).unwrap().search(1, 50)
    };
    assert_eq!(search(1).unwrap().rests, 50);
    assert_eq!(search(2).unwrap_err().property, "goal");
}

#[test]
fn only_a_fault_may_block_a_script() {
    let soak = |ignored: u8, spins: bool, network| {
        let client = Toy::new().on_request(|it, number| it.send(1, number)).on_message(move |it, _, number| {
            if number != ignored {
                it.indicate(number);
            } else if spins {
                it.send(1, number);
            }
        });
        let system = System::new([client, Toy::new().on_message(|it, from, number| it.send(from, number))]);
        Simulation::new(system.network(network).script(0, Script::in_turn(1..=40, |a, b| a == b)).soak()).unwrap()
    };
    for network in [Network::unordered(), Network::unordered().fair_loss()] {
        for (seed, spins) in (0..6).zip([false, true].repeat(3)) {
            let failure = soak(40, spins, network.clone()).search(seed, 1).unwrap_err();
            assert_eq!(failure.property, "every script finishes");
            assert!(failure.shrink().trace.is_some());
        }
    }
    let lossy = soak(0, false, Network::unordered().fair_loss());
    let runs = Vec::from_iter((0..20).map(|seed| lossy.run(seed, u64::MAX)));
    assert!(runs.iter().all(|run| run.end == if run.counts.lost > 0 { End::Stalled } else { End::Rest }));
    assert!(runs.iter().any(|run| run.counts.lost > 0));
}
