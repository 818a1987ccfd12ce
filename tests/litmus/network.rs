//! Network faults.

use super::case::{Case, case};
use std::time::Duration;
use synod::check::check;
use synod::system::{Limit, Network, System, Timing};
use synod_tests::{Toy, is_in};

/// Process 0 sends `messages` to process 1, which records them in order of arrival.
fn sent(messages: &'static [u8], network: Network) -> System<Toy> {
    System::new([Toy::sending(messages.iter().map(|message| (1, *message))), Toy::keeping()]).network(network)
}

/// Like `sent`, but process 1 records the set of received messages.
fn sent_as_a_set(messages: &'static [u8], network: Network) -> System<Toy> {
    System::new([Toy::sending(messages.iter().map(|message| (1, *message))), Toy::keeping_each_once()]).network(network)
}

/// Process 0 sends a 7 whenever its timer fires, for ever; at most one is in flight.
fn repeated(network: Network) -> System<Toy> {
    let sender = Toy::periodic(|it| it.send(1, 7));
    System::new([sender, Toy::keeping_each_once()]).network(network.copies(1)).finally("arrives").that(is_in(1, [7]))
}

pub fn cases() -> Vec<Case> {
    [loss(), duplication(), partitions(), one_way_partitions()].into_iter().flatten().collect()
}

fn loss() -> Vec<Case> {
    let some = |system: System<Toy>| {
        system.finally("one of them").processes(|p| p.get(1.into()).state().is_some_and(|kept| !kept.is_empty()))
    };
    vec![
        // Each message is in flight, delivered or lost, but not both lost: 9 - 1. Steps: 4 with both in flight; 2 each
        // with one delivered; 1 each with one lost.
        case("one loss", some(sent_as_a_set(&[1, 2], Network::unordered().loss(1))), 8, 11).holds("one of them"),
        // Both can be lost: 9 states, and 2 steps each with one lost. Then nothing is delivered.
        case("two losses", some(sent_as_a_set(&[1, 2], Network::unordered().loss(2))), 9, 13)
            .violated("one of them", 2),
        // A lost message just stays in flight, so each of the two is delivered or not. With `finally`, the search ends
        // after the first level, because the initial state is quiescent.
        case("any number of losses", sent_as_a_set(&[1, 2], Network::unordered().loss(Limit::Unlimited)), 4, 5),
        case(
            "nobody may count on what can be lost",
            some(sent_as_a_set(&[1, 2], Network::unordered().loss(Limit::Unlimited))),
            3,
            3,
        )
        .violated("one of them", 0),
        // Not sent; in flight; arrived, and dead since. Steps: send; send (the surplus is lost) and deliver; send.
        case("fair loss brings what is repeated", repeated(Network::unordered().fair_loss()), 3, 5)
            .reduced()
            .holds("arrives"),
        // The message is sent, and no required step delivers it. Finishing that level adds the delivery.
        case("loss need not be fair", repeated(Network::unordered().loss(Limit::Unlimited)), 3, 4)
            .violated("arrives", 1),
    ]
}

fn duplication() -> Vec<Case> {
    let set = || Network::unordered().duplication(Limit::Unlimited);
    vec![
        // Both stay in the network. A duplicate is ignored, which is not a step: 2 + 1 + 1.
        case("a set", sent_as_a_set(&[1, 2], set()).finally("both").that(is_in(1, [1, 2])), 4, 5).holds("both"),
        // The message is redelivered forever, so no state is quiescent.
        case(
            "a set of one that is kept by parity",
            {
                let parity = Toy::new().on_message(|it, _, _| match it.state.pop() {
                    Some(_) => {}
                    None => it.state.push(1),
                });
                System::new([Toy::sending([(1, 7)]), parity]).network(set()).finally("rest").everything(|_| true)
            },
            2,
            3,
        )
        .nowhere("rest"),
    ]
}

fn partitions() -> Vec<Case> {
    let cut = |network: Network| {
        sent(&[1], network)
            .sometimes("cut in time")
            .everything(|view| view.spent.cut.is_some() && view.messages.count() == 1)
    };
    let one = || Network::unordered().partition([0], [1]);
    vec![
        // The search ends after depth one: delivered, or partitioned; their successors are both, or healed.
        case("a partition that may last", cut(one().lasting()).finally("arrives").that(is_in(1, [1])), 5, 5)
            .reached("cut in time", 1)
            .violated("arrives", 1),
        // Before, healed, or in either partition: 4. The second does not block the message, so it can arrive in 3 of
        // them. Two cuts and two heals, with and without the message: 8.
        case(
            "either of two partitions",
            {
                let two = Network::unordered().partition([0], [1]).partition([0], [2]);
                let system = System::new([Toy::sending([(1, 1)]), Toy::keeping(), Toy::new()]).network(two);
                system.finally("arrives").that(is_in(1, [1]))
            },
            8,
            12,
        )
        .holds("arrives"),
    ]
}

/// A leader sends a heartbeat every second. Its follower forwards one write to it, and serves the write itself after
/// two seconds without a heartbeat. The bug: hearing the leader does not show that the leader hears the follower.
fn failover(network: Network) -> System<Toy> {
    let leader = Toy::keeping().on_start(|it, _| it.arm(0, 1..1)).on_timeout(|it, timer| {
        it.send(1, 0);
        it.arm(timer, 1..1);
    });
    let follower = Toy::new()
        .on_start(|it, _| {
            it.send(0, 7);
            it.arm(0, 2..2);
        })
        .on_message(|it, _, _| it.arm(0, 2..2))
        .on_timeout(|it, _| it.keep_once(7));
    System::new([leader, follower])
        .network(network.lasting().copies(1))
        .timing(Timing::Synchronous { unit: Duration::from_secs(1) })
        .eventually("served")
        .processes(|p| p.states().any(|(_, served)| served.contains(&7)))
}

fn one_way_partitions() -> Vec<Case> {
    let crossing = |network: Network| {
        let process = |other| Toy::sending([(other, 1)]).on_message(|it, _, message| it.keep_once(message));
        System::new([process(1), process(0)]).network(network).finally("arrives").that(is_in(0, [1]))
    };
    let one_way = |from, to| Network::unordered().one_way_partition([from], [to]);
    vec![
        // Each of two messages is in flight or has arrived, before, during or after the partition: 12 states. Steps:
        // 4 deliveries and 4 cuts before, 4 heals during, and 4 deliveries after it.
        case("two ways", crossing(Network::unordered().partition([0], [1])), 12, 17).holds("arrives"),
        // During the partition, the message to process 0 can arrive in 2 states.
        case("one way", crossing(one_way(0, 1)), 12, 19).holds("arrives"),
        case("one way, lasting", crossing(one_way(0, 1).lasting()), 12, 19).holds("arrives"),
        // A heartbeat is in flight or not, before, during or after the partition, and the write has arrived or not.
        // But before the partition, no time passes until the write has arrived: 11 states. The 3 states before it have
        // a cut, and the 4 during it a heal. Each of the 5 heartbeats arrives, and the write arrives in 3 states. The
        // leader's timer fires in the 4 states in which nothing can arrive: 19 steps.
        case("a deaf leader", failover(one_way(1, 0)), 11, 20).lasso("served", 3).by(&[
            "0s  the network splits: partition 0, one way, from {p1} to {p0}",
            "1s  p0 times out: 0",
            "1s  p0 → p1  0",
        ]),
    ]
}

#[test]
fn only_a_one_way_partition_prevents_the_failover() {
    check(&failover(Network::unordered().partition([0], [1]))).verified();
    check(&failover(Network::unordered().one_way_partition([0], [1]))).verified();
    check(&failover(Network::unordered().one_way_partition([1], [0]))).violates("served", 3);
}
