//! Unlimited loss hides no livelock: neither one that needs no loss, nor one that begins with a loss.

use std::time::Duration;
use synod::check::{Report, Verdict, check};
use synod::random::Random;
use synod::system::{Faults, Limit, Network, Script, System, Timing};
use synod_tests::{Toy, Turn, processes};

fn settling(system: System<Toy>) -> System<Toy> {
    system.finally("settles").that(processes(|_| true))
}

fn note(report: &Report) -> &str {
    report.property("settles").trace.as_ref().unwrap().state.lines().last().unwrap()
}

fn with_unlimited_loss(system: &System<Toy>, network: &Network) -> [System<Toy>; 4] {
    [
        system.clone().network(network.clone().loss(Limit::Unlimited)),
        system.clone().network(network.clone().fair_loss()),
        system.clone().network(network.clone().fair_loss()).crash_recovery(1),
        system.clone().network(network.clone()).omission(Faults::unlimited().among([1])),
    ]
}

/// Answers each message with a 0, until it receives a 1.
fn echo() -> Toy {
    Toy::new().on_message(|it, from, message| match message {
        1 => it.keep_once(1),
        _ if it.state.is_empty() => it.send(from, 0),
        _ => {}
    })
}

#[test]
fn an_endless_exchange_is_a_livelock_on_every_network() {
    let system = System::new([echo().on_request(|it, _| it.send(1, 0)), echo()]).script(0, Script::at_any_time([0]));
    for network in [Network::unordered(), Network::unordered().copies(1), Network::fifo()] {
        for lossy in with_unlimited_loss(&settling(system.clone()), &network) {
            let report = check(&lossy).violates("settles", 0);
            assert_eq!(note(&report), "livelock: no quiescent state is reachable from here without a fault");
        }
    }
}

#[test]
fn a_tick_that_drops_a_message_is_no_way_out() {
    let first = echo().on_start(|it, _| {
        it.send(1, 0);
        it.arm(1, 1..1);
    });
    let system = System::new([first, echo()]).timing(Timing::Ticks { unit: Duration::from_secs(1) });
    check(&settling(system).network(Network::unordered().fair_loss())).violates("settles", 0);
}

#[test]
fn a_livelock_that_needs_one_message_lost_and_another_kept_is_found() {
    let start = |it: &mut Turn<'_>, _| (0..2).for_each(|message| it.send(1, message));
    let system = settling(System::new([echo().on_start(start), echo()]));
    check(&system).verified();
    check(&system.clone().network(Network::unordered().loss(1))).violates("settles", 1);
    for lossy in with_unlimited_loss(&system, &Network::unordered()) {
        let report = check(&lossy).violates("settles", 0);
        assert!(note(&report).ends_with("without a fault, once the network has lost 1 from p0 to p1"), "{report}");
    }
}

#[test]
fn a_timer_that_only_a_lost_message_stops_is_a_livelock_unless_that_is_retransmitted() {
    let waiting = || Toy::toggling().on_message(|it, _, _| it.out.cancel_timer(1));
    for network in [Network::unordered().copies(1), Network::unordered().duplication(Limit::Unlimited)] {
        let once = settling(System::new([Toy::sending([(1, 7)]), waiting()]));
        check(&once.clone().network(network.clone())).verified();
        check(&once.network(network.clone().fair_loss())).violates("settles", 0);
        let stubborn = settling(System::new([Toy::periodic(|it| it.send(1, 7)), waiting()]));
        check(&stubborn.network(network.fair_loss())).verified();
    }
}

#[test]
fn a_request_that_is_retransmitted_until_its_acknowledgment_is_no_livelock() {
    let client = || Toy::periodic(|it| it.send(0, 7)).on_message(|it, _, _| it.out.cancel_timer(1));
    let system = settling(System::new([Toy::new().on_message(|it, from, _| it.send(from, 8)), client(), client()]));
    for network in [Network::unordered().copies(1), Network::unordered().copies(2), Network::fifo().copies(1)] {
        for lossy in with_unlimited_loss(&system, &network) {
            check(&lossy).verified();
        }
    }
}

/// Two processes with three states each, whose reactions are drawn from `seed`. Two messages are in flight at first,
/// and for every other seed a third one that stops its receiver.
fn protocol(seed: u64) -> System<Toy> {
    const STOP: u8 = 3;
    let react = move |it: &mut Turn<'_>, input: u8| {
        let mut random = Random::new(seed << 16 | (it.me as u64) << 8 | u64::from(it.state[0] << 4 | input));
        if input == STOP {
            it.state[0] = STOP;
        }
        if it.state[0] == STOP || random.below(6) == 0 {
            return;
        }
        it.state[0] = random.below(3) as u8;
        for _ in 0..random.below(3) {
            match random.below(6) {
                0 => it.arm(2, 1..1),
                1 => it.out.cancel_timer(2),
                message => it.send(1 - it.me, message as u8 % 2),
            }
        }
    };
    let start = move |it: &mut Turn<'_>, _| {
        it.state.push(0);
        it.send(1 - it.me, it.me as u8);
        if it.me == 0 && seed.is_multiple_of(2) {
            it.send(1, STOP);
        }
    };
    let process = || Toy::new().on_start(start).on_timeout(react).on_message(move |it, _, message| react(it, message));
    settling(System::new([process(), process()]))
}

/// A budget makes each loss a step. With one that no shortest run exhausts, the verdict is that of unlimited loss.
#[test]
fn hidden_losses_give_the_verdict_of_explicit_ones_in_random_protocols() {
    let mut outcomes = [0; 3];
    for seed in 0..240 {
        let network = match seed % 3 {
            0 => Network::unordered().duplication(Limit::Unlimited),
            copies => Network::unordered().copies(copies as u8),
        };
        let run = |network, threads| check(&protocol(seed).network(network)).threads(threads).run();
        let explicit = run(network.clone().loss(8), 1).verdict;
        for lossy in [network.clone().fair_loss(), network.clone().loss(Limit::Unlimited)] {
            let [one, other] = [1, 3].map(|threads| run(lossy.clone(), threads));
            assert_eq!(one.verdict, explicit, "seed {seed}: {one}");
            assert_eq!(one.property("settles").trace, other.property("settles").trace, "seed {seed}");
        }
        let violations = [run(network, 1).verdict, explicit].into_iter().filter(|it| *it == Verdict::Violated);
        outcomes[violations.count()] += 1;
    }
    // Protocols without a livelock, with one that needs a loss, and with one that needs none.
    assert!(outcomes.iter().all(|count| *count >= 10), "{outcomes:?}");
}
