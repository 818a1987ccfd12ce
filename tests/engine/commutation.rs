//! Skipping commuting steps changes no result. A shuffled search performs every step, and is the reference.

use synod::check::{Options, Verdict, check};
use synod::random::Random;
use synod::system::{Faults, Limit, Network, Observation, System};
use synod_tests::found::Found;
use synod_tests::{Toy, Turn, processes};

/// Three processes whose reactions are drawn from `seed`. Only some indications commute in the history.
fn protocol(seed: u64) -> System<Toy, u8> {
    let react = move |it: &mut Turn<'_>, input: u8| {
        let mut random = Random::new(seed << 16 | (it.me as u64) << 8 | u64::from(it.state[0] << 4 | input));
        it.state[0] = random.below(3) as u8;
        for _ in 0..random.below(3) {
            it.send((it.me + 1 + random.below(2)) % 3, random.below(2) as u8);
        }
        match random.below(6) {
            0 => it.arm(2, 1..1),
            1 | 2 => it.indicate(random.below(3) as u8),
            _ => {}
        }
    };
    let start = |it: &mut Turn<'_>, _| {
        it.state.push(0);
        it.send((it.me + 1) % 3, 0);
    };
    let toy = |()| Toy::new().on_start(start).on_timeout(react).on_message(move |it, _, message| react(it, message));
    System::new([(); 3].map(toy)).observing(0, |history, seen| match seen {
        Observation::Indication { indication: 0, .. } => *history = 0,
        Observation::Indication { indication, .. } => *history |= indication,
        _ => {}
    })
}

#[test]
fn every_network_and_fault_has_the_same_states_at_the_same_depths() {
    let networks = [
        Network::unordered(),
        Network::unordered().copies(1).loss(1),
        Network::unordered().duplication(1).partition([0], [1, 2]),
        Network::unordered().duplication(Limit::Unlimited).loss(2),
        Network::fifo(),
        Network::fifo().copies(1).loss(1),
    ];
    let faults: [fn(System<Toy, u8>, Network) -> System<Toy, u8>; 7] = [
        |system, _| system,
        |system, _| system.omission(1).eventually("goal").history(|history| *history == 3),
        |system, _| system.crash_stop(2),
        |system, _| system.crash_stop(2).crash_notifications(|id| usize::from(id) as u8),
        |system, network| system.network(network.loss(Limit::Unlimited)).crash_recovery(Faults::at_most(3).at_once(1)),
        |system, network| system.network(network.loss(Limit::Unlimited)).crash_recovery(2).crash_stop(1),
        |system, _| system.byzantine(1, |_| vec![(0.into(), 1)]).restrict_byzantine(|history, _| *history > 0),
    ];
    for seed in 0..10 {
        for (network, (index, add)) in networks.iter().flat_map(|it| [it].into_iter().cycle().zip((0..).zip(faults))) {
            let system = add(protocol(seed).network(network.clone()), network.clone());
            let system = system.finally("not both").history(|history| *history != 3);
            let [skipping, reference] = [None, Some(1)].map(|shuffle| {
                Found::from(
                    check(&system).options(Options { shuffle, ..Options::default() }).threads(1).max_steps(6).run(),
                )
            });
            assert_eq!(skipping, reference, "seed {seed}, faults {index}, {network:?}");
        }
    }
}

/// Only the counters' steps, which are skipped, lead from the end of the last process's cycle to the next level. So the
/// search finds thousands of dead ends, and stops skipping midway.
#[test]
fn a_search_that_stops_skipping_finds_all_states_and_the_livelock() {
    // The last process cycles through two states. It has one more after it stops, and two more if it fails to.
    for (has_trap, states, verdict, steps) in
        [(false, 3, Verdict::Verified, None), (true, 5, Verdict::Violated, Some(2))]
    {
        let last = Toy::with_timers([(1, 1..1), (2, 1..1)]).on_timeout(move |it, timer| {
            let was_set = it.state.pop().is_some();
            if timer == 1 {
                it.state.extend((!was_set).then_some(1));
                it.arm(1, 1..1);
            } else if !(has_trap && was_set) {
                it.out.cancel_timer(1);
            }
        });
        let system = System::new([Toy::counting_to(100), Toy::counting_to(100), last]);
        let system = system.finally("done").that(processes(|_| true));
        for threads in [1, 2] {
            let report = check(&system).threads(threads).run();
            let found = (report.unique, report.verdict, report.property("done").steps);
            assert_eq!(found, (101 * 101 * states, verdict, steps), "{threads} threads: {report}");
        }
    }
}
