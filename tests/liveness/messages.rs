//! Fairness of deliveries: loss, retransmission, early messages, faulty senders and head-of-line blocking.

use super::{AT_REST, fails, holds, judged, keeps};
use synod::check::check;
use synod::system::{Fair, Fairness, Faults, Limit, Network, Script, System};
use synod_tests::{Toy, Turn, everything, is_in};

/// Process 0 sends 7 once, on start. Process 1 records what it receives.
fn once(network: Network) -> System<Toy> {
    System::new([Toy::sending([(1, 7)]), Toy::keeping_each_once()]).network(network)
}

/// Process 0 sends 7 whenever its timer fires. Process 1 records what it receives.
fn again_and_again(network: Network) -> System<Toy> {
    let sender = Toy::periodic(|it| it.send(1, 7));
    System::new([sender, Toy::keeping_each_once()]).network(network)
}

fn received(system: System<Toy>) -> System<Toy> {
    system.eventually("received").that(is_in(1, [7]))
}

const LOST: &str = "p0 → p1  7  is lost";
const SENT: &str = "p0 times out: 1";

#[test]
fn a_message_sent_once_over_fair_loss_may_be_lost() {
    // never_repeats: {7}; received; lost. Loss must be a step, because strong fairness of deliveries does not
    // compensate for a sender that does not retransmit.
    let report = fails(received(once(Network::unordered().fair_loss())), "received", &[LOST], AT_REST);
    assert_eq!((report.unique, report.generated), (3, 3));
    holds(received(once(Network::unordered())));
}

#[test]
fn a_retransmitted_message_arrives_over_fair_loss() {
    // repeats: {} and {7}, before and after it was received. Steps: the timer fires in each, the 7 arrives or is lost.
    let fair = || received(again_and_again(Network::unordered().fair_loss().copies(1)));
    let report = holds(fair());
    assert_eq!((report.unique, report.generated), (4, 9));
    // `finally` agrees although steps never stop, because later deliveries are ignored.
    holds(fair().finally("received in the end").that(is_in(1, [7])));
    // Each loss disables the delivery, so weak fairness is not enough.
    let weak = fair().fairness(Fair::Deliveries, Fairness::Weak);
    fails(weak, "received", &[SENT, LOST], "the run repeats forever from step 1");
    // Neither is unfair loss. A timer without fairness need not fire at all.
    let unfair = received(again_and_again(Network::unordered().loss(Limit::Unlimited).copies(1)));
    fails(unfair, "received", &[SENT, LOST], "the run repeats forever from step 1");
    fails(fair().fairness(Fair::Timers, Fairness::None), "received", &[], AT_REST);
}

#[test]
fn retransmission_outlasts_a_loss_budget() {
    let network = || Network::unordered().loss(1);
    fails(received(once(network())), "received", &[LOST], AT_REST);
    holds(received(again_and_again(network().copies(1))));
    // Two copies, of which one may be lost.
    let twice = System::new([Toy::sending([(1, 7), (1, 7)]), Toy::keeping_each_once()]).network(network());
    holds(received(twice));
}

/// Process 0 sends 7 and 8; process 1 ignores the 7 until it has the 8.
fn too_early(network: Network) -> System<Toy> {
    let receiver = Toy::new().on_message(|it, _, message| {
        if message == 8 || !it.state.is_empty() {
            it.keep_once(message);
        }
    });
    System::new([Toy::sending([(1, 7), (1, 8)]), receiver]).network(network).eventually("both").that(is_in(1, [7, 8]))
}

#[test]
fn a_message_that_is_ignored_too_early_is_gone() {
    // [] {7, 8}; [] {8}; [8] {7}; [8] {}; [7, 8] {}. If the 7 stayed in flight, it would eventually be redelivered.
    let report = fails(too_early(Network::unordered()), "both", &["p0 → p1  7", "p0 → p1  8"], AT_REST);
    assert_eq!((report.unique, report.generated), (5, 5));
    // `finally` is checked on the same states.
    let finally = too_early(Network::unordered()).finally("both in the end").that(is_in(1, [7, 8]));
    assert_eq!(judged(&finally).property("both in the end").steps, Some(2));
    // With unlimited duplication the 7 stays in flight, so it is eventually redelivered.
    let report = holds(too_early(Network::unordered().duplication(Limit::Unlimited)));
    assert_eq!(report.unique, 3);
    // A FIFO channel always delivers the 7 first.
    fails(too_early(Network::fifo()), "both", &["p0 → p1  7", "p0 → p1  8"], AT_REST);
}

#[test]
fn ignored_and_lost_messages_are_steps_only_with_a_liveness_property() {
    // An ignored message stays, and unlimited loss takes no steps: [] {7, 8}; [8] {7}; [7, 8].
    let receiver = || {
        Toy::new().on_message(|it: &mut Turn<'_>, _, message| {
            if message == 8 || !it.state.is_empty() {
                it.keep_once(message);
            }
        })
    };
    let system = || {
        let network = Network::unordered().loss(Limit::Unlimited);
        System::new([Toy::sending([(1, 7), (1, 8)]), receiver()]).network(network)
    };
    check(&system().sometimes("both").that(is_in(1, [7, 8]))).unique_states(3).generated_states(3).verified();
    // With a liveness property, each message may be delivered, ignored or lost. [] with any subset in flight: 4; [8]
    // with the 7 in flight or not: 2; [7, 8]: 1.
    let live = system().always_possibly("anything").processes(|_| true);
    assert_eq!(judged(&live).unique, 7);
}

#[test]
fn loss_is_a_step_with_unlimited_duplication() {
    // What was sent once stays, unless it is lost: {7}, {}, and the same after it was received.
    let network = || Network::unordered().duplication(Limit::Unlimited);
    let report = fails(received(once(network().fair_loss())), "received", &[LOST], AT_REST);
    assert_eq!((report.unique, report.generated), (4, 5));
    let report = holds(received(once(network())));
    assert_eq!((report.unique, report.generated), (2, 3));
    holds(received(again_and_again(network().fair_loss())));
    let weak = received(again_and_again(network().fair_loss())).fairness(Fair::Deliveries, Fairness::Weak);
    fails(weak, "received", &[SENT, LOST], "the run repeats forever from step 1");
}

#[test]
fn messages_from_or_to_a_crashed_process_need_not_arrive() {
    // crashed_sender: the message may arrive or not when its sender has stopped.
    let system = || once(Network::unordered()).crash_stop(Faults::at_most(1).among([0]));
    let report = fails(received(system()), "received", &["p0 crashes permanently"], AT_REST);
    assert_eq!((report.unique, report.generated), (4, 5));
    let up = |p: synod::system::Processes<'_, Toy>| p.get(0.into()).is_up();
    let received_or_stopped = move |view: synod::system::View<'_, Toy, ()>| {
        !up(view.processes) || view.processes.get(1.into()).state().is_some_and(|kept| kept.contains(&7))
    };
    holds(system().eventually("received, if it stays up").that(everything(received_or_stopped)));
    // A message to a stopped process need not arrive either.
    let receiver = once(Network::unordered()).crash_stop(Faults::at_most(1).among([1]));
    fails(received(receiver), "received", &["p1 crashes permanently"], AT_REST);
}

#[test]
fn a_message_that_can_be_omitted_need_not_arrive() {
    let omitting = received(once(Network::unordered())).omission(Faults::unlimited().among([1]));
    fails(omitting, "received", &[], AT_REST);
    let once_only = received(again_and_again(Network::unordered().copies(1))).omission(Faults::at_most(1).among([1]));
    holds(once_only);
    // An omission can make the delivery impossible.
    let gone = once(Network::unordered()).omission(Faults::unlimited().among([1]));
    let report = judged(&gone.always_possibly("received").that(is_in(1, [7])));
    assert_eq!((report.unique, report.property("received").steps), (3, Some(1)));
}

#[test]
fn a_fair_fifo_channel_delivers_messages_behind_its_head() {
    // fifo_head: the 1 is sent whenever the timer fires, the 2 once, behind a 1.
    let system = |network: Network| {
        let sender = Toy::new()
            .on_start(|it, _| {
                it.send(1, 1);
                it.send(1, 2);
                it.arm(1, 1..1);
            })
            .on_timeout(|it, timer| {
                it.send(1, 1);
                it.arm(timer, 1..1);
            });
        let system = System::new([sender, Toy::keeping_each_once()]).network(network);
        system.eventually("2 is received").that(keeps(1, 2))
    };
    let report = holds(system(Network::fifo().copies(1)));
    // Recorded: [] with 1 2 in flight; [1] with 2 or 2 1; [1, 2] with nothing or 1.
    assert_eq!(report.unique, 5);
    holds(system(Network::unordered().copies(1)));
    // A lossy channel may lose any head, including the 2.
    let lossy = system(Network::fifo().fair_loss().copies(1));
    assert_eq!(judged(&lossy).property("2 is received").verdict.name(), "violated");
    // Without fair deliveries, the head may block the channel forever.
    let stuck = system(Network::fifo().copies(1)).fairness(Fair::Deliveries, Fairness::None);
    fails(stuck, "2 is received", &[SENT], "the run repeats forever from step 1");
}

#[test]
fn one_message_does_not_starve_behind_another() {
    // Two processes echo two messages, so both are always in flight. Each must eventually arrive, even though the other
    // could arrive forever.
    let system = || {
        let echo = Toy::new().on_message(|it, from, message| it.send(from, message));
        let sender = Toy::sending([(1, 1), (1, 2)]).on_message(|it, from, message| {
            it.keep_once(message);
            it.send(from, message);
        });
        System::new([sender, echo])
    };
    holds(system().eventually("both").that(is_in(0, [1, 2])));
    fails(system().fairness(Fair::Deliveries, Fairness::None).eventually("2").that(keeps(0, 2)), "2", &[], AT_REST);
}

#[test]
fn a_partition_that_heals_only_delays() {
    let network = || Network::unordered().partition([0], [1]);
    holds(received(once(network())));
    fails(
        received(once(network().lasting())),
        "received",
        &["the network splits: partition 0, between {p0} and {p1}"],
        AT_REST,
    );
}

#[test]
fn requests_over_a_reliable_network_are_answered() {
    let system = |network: Network| {
        let client = Toy::new()
            .on_request(|it, request| {
                it.keep_once(request);
                it.send(1, request);
            })
            .on_message(|it, _, answer| it.keep_once(answer));
        let server = Toy::new().on_message(|it, from, request| it.send(from, request + 1));
        let system = System::new([client, server]).network(network).script(0, Script::at_any_time([5]));
        system.leads_to("a request leads to an answer", keeps(0, 5), keeps(0, 6))
    };
    holds(system(Network::unordered()));
    fails(
        system(Network::unordered().loss(1)),
        "a request leads to an answer",
        &["p0 is asked to 5", "p0 → p1  5  is lost"],
        AT_REST,
    );
}
