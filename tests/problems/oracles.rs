//! The oracles, on histories that a short run on nodes does not produce.

use std::fmt::Debug;
use synod::broadcast::{Broadcast, Deliver};
use synod::commit::{self, Decision, Transaction, Vote};
use synod::random::Random;
use synod::register::{self, Refusal};
use synod::runtime::replay::Observed::{self, Indication, Request, Restart, Stop};
use synod::system::Observation;
use synod_problems::broadcast::{self, Deliveries, DeliveryOrder, Order, Sequence};
use synod_problems::register::Consistency;
use synod_testkit::replay::{Entry, Oracle, OracleError};

/// Returns "accepted", "undecided", or the property that the last event violates.
fn verdict<R: Clone + Debug, I: Clone + Debug>(
    oracle: impl Oracle<R, I>,
    events: &[(usize, Observed<R, I>)],
) -> String {
    let entries = events.iter().cloned().enumerate();
    match oracle.check(&Vec::from_iter(entries.map(|(at, (node, event))| Entry { at, node, event }))) {
        Ok(()) => "accepted".to_string(),
        Err(OracleError::Violated { property, at, .. }) if at + 1 == events.len() => property,
        Err(OracleError::Undecided(_)) => "undecided".to_string(),
        Err(early) => panic!("{early}, in {events:?}"),
    }
}

type Message = (usize, Observed<Broadcast<u8>, Deliver<u8>>);

fn send(node: usize, payload: u8) -> Message {
    (node, Request(Broadcast(payload)))
}

fn deliver(node: usize, sender: usize, payload: u8) -> Message {
    (node, Indication(Deliver { sender: sender.into(), payload }))
}

#[test]
fn equal_payloads_are_counted_and_ordered() {
    let fifo = |payloads: &[u8]| {
        let deliveries = payloads.iter().map(|payload| deliver(1, 0, *payload));
        let events = Vec::from_iter([send(0, 7), send(0, 8), send(0, 7)].into_iter().chain(deliveries));
        verdict(broadcast::Oracle::new(DeliveryOrder::Fifo), &events)
    };
    assert_eq!(fifo(&[7, 8, 7]), "accepted");
    assert_eq!(fifo(&[7, 7]), "FIFO order");
    assert_eq!(fifo(&[7, 8, 7, 7]), "no duplication");
    assert_eq!(fifo(&[9]), "no creation");
}

#[test]
fn a_broadcast_may_be_lost_in_a_crash_and_retried() {
    let oracle = broadcast::Oracle::new(DeliveryOrder::Causal);
    let sent = [send(0, 6), send(0, 7), (0, Stop), (0, Restart), send(0, 7), send(0, 8)];
    assert_eq!(verdict(oracle, &[&sent[..], &[deliver(1, 0, 7), deliver(1, 0, 8)]].concat()), "accepted");
    assert_eq!(verdict(oracle, &[&sent[..], &[deliver(1, 0, 8)]].concat()), "FIFO order");
}

#[test]
fn a_restarted_node_either_starts_over_or_resumes() {
    let oracle = broadcast::Oracle::new(DeliveryOrder::Fifo);
    let then = |payload| [send(0, 1), send(0, 2), deliver(1, 0, 1), (1, Stop), (1, Restart), deliver(1, 0, payload)];
    assert_eq!([1, 2].map(|payload| verdict(oracle, &then(payload))), ["accepted", "FIFO order"]);
    assert_eq!([1, 2].map(|payload| verdict(oracle.resuming(), &then(payload))), ["no duplication", "accepted"]);
}

#[test]
fn the_broadcast_oracle_agrees_with_the_model_checkers_properties() {
    let mut random = Random::new(1);
    for order in [DeliveryOrder::Fifo, DeliveryOrder::Causal, DeliveryOrder::Total] {
        let holds = |seen: &Deliveries| match order {
            DeliveryOrder::Fifo => seen.is_in_order(),
            DeliveryOrder::Causal => seen.order.as_ref().is_some_and(Order::holds),
            _ => seen.sequence.as_ref().is_some_and(Sequence::holds),
        };
        let mut violations = 0;
        for _ in 0..500 {
            let (mut seen, mut events) = (Deliveries::among(3), Vec::new());
            (seen.order, seen.sequence) = (Some(Order::default()), Some(Sequence::among(3)));
            while events.len() < 10 && holds(&seen) {
                let (node, payload) = (random.below(3), events.len() as u8);
                let process = node.into();
                let undelivered = seen.broadcast.keys().filter(|message| !seen.by(process).contains_key(message));
                let observation = match undelivered.copied().nth(random.below(3)) {
                    Some((sender, payload)) => {
                        events.push(deliver(node, sender.into(), payload));
                        Observation::Indication { process, indication: Deliver { sender, payload } }
                    }
                    None => {
                        events.push(send(node, payload));
                        Observation::Request { process, request: Broadcast(payload) }
                    }
                };
                seen.observe::<super::actors::Flood>(&observation);
            }
            assert_eq!(verdict(broadcast::Oracle::new(order), &events) == "accepted", holds(&seen), "{events:?}");
            violations += usize::from(!holds(&seen));
        }
        assert!((1..500).contains(&violations), "{order:?}: {violations}");
    }
}

#[test]
fn only_the_first_vote_of_an_incarnation_counts() {
    let transaction = Transaction { coordinator: 0.into(), number: 1 };
    let begin = (0, Request(commit::Request::Commit { number: 1, participants: [1.into()].into_iter().collect() }));
    let vote = |vote| (1, Request(commit::Request::Vote { transaction, vote }));
    let commits = (0, Indication(commit::Indication::Decided { transaction, decision: Decision::Commit }));
    let after =
        |events: &[_]| verdict(synod_problems::commit::Oracle, &[events, std::slice::from_ref(&commits)].concat());
    assert_eq!(after(&[vote(Vote::Yes), begin.clone(), vote(Vote::No)]), "accepted");
    assert_eq!(after(&[vote(Vote::Yes)]), "validity");
    assert_eq!(after(&[begin.clone(), vote(Vote::No), vote(Vote::Yes)]), "validity");
    assert_eq!(after(&[begin, vote(Vote::No), (1, Stop), (1, Restart), vote(Vote::Yes)]), "accepted");
}

#[test]
fn register_operations_are_identified_by_node_and_incarnation() {
    let write = |node, value| (node, Request(register::Request::Write { number: 1, value }));
    let written = |node| (node, Indication(register::Indication::Written { number: 1 }));
    let refused = |node| (node, Indication(register::Indication::Refused { number: 1, reason: Refusal::NotTheWriter }));
    let read = |node| (node, Request(register::Request::Read { number: 1 }));
    let found = |node, value| (node, Indication(register::Indication::Value { number: 1, value: Some(value) }));
    for (consistency, property) in
        [(Consistency::Safe, "safeness"), (Consistency::Regular, "regularity"), (Consistency::Atomic, "atomicity")]
    {
        let of = |events: &[_]| verdict(synod_problems::register::Oracle::new(consistency), events);
        assert_eq!(of(&[write(0, "a"), read(1), found(1, "a"), written(0)]), "accepted");
        assert_eq!(of(&[write(0, "a"), (0, Stop), (0, Restart), write(0, "b"), written(0)]), "accepted");
        assert_eq!(of(&[write(0, "a"), write(2, "b"), refused(2), written(0), read(1), found(1, "b")]), property);
        assert_eq!(of(&[write(0, "a"), read(1), found(1, "z")]), "no creation");
        assert_eq!(of(&[read(1), written(1)]), "no response without a request");
        assert_eq!(of(&[read(1), read(1)]), "undecided");
        let overlapping = if consistency == Consistency::Atomic { "accepted" } else { "undecided" };
        assert_eq!(of(&[write(0, "a"), write(1, "b"), written(0), written(1)]), overlapping);
    }
}
