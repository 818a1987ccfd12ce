//! Checks the implications between delivery orders, as the properties here define them, over all histories of three
//! processes and three messages.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.2, slides 76 to 80 and exercise 15.

use std::collections::BTreeSet;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::{Broadcast, Deliver};
use synod::stateright::actor::Id;
use synod::system::Observation;
use synod_models_broadcast::{Deliveries, Order, Payload, Sequence};

/// What a process does with a message.
#[derive(Clone, Copy, PartialEq)]
enum Does {
    Broadcasts(Payload),
    Delivers(Payload),
}
use Does::{Broadcasts, Delivers};

const ALL: [Payload; 3] = [1, 2, 3];

/// Returns all local histories of a process: it delivers every message, and broadcasts its own in order beforehand.
fn ways(own: &[Payload]) -> Vec<Vec<Does>> {
    let mut ways = vec![Vec::new()];
    for _ in 0..ALL.len() + own.len() {
        let longer = ways.iter().flat_map(|way| {
            let broadcast = own.iter().find(|message| !way.contains(&Broadcasts(**message)));
            let is_known = |message: &Payload| !own.contains(message) || way.contains(&Broadcasts(*message));
            let next = ALL.iter().filter(|message| !way.contains(&Delivers(**message)) && is_known(message));
            let next = next.map(|message| Delivers(*message)).chain(broadcast.map(|message| Broadcasts(*message)));
            next.map(|next| [&way[..], &[next]].concat()).collect::<Vec<_>>()
        });
        ways = longer.collect();
    }
    ways
}

/// The orders that a history satisfies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Kept {
    fifo: bool,
    causal: bool,
    total: bool,
}

/// Checks the history made of these local histories. Returns `None` if they wait for each other in a cycle.
fn judge(senders: [usize; 3], ways: [&[Does]; 3]) -> Option<Kept> {
    let mut seen = Deliveries::among(3);
    (seen.order, seen.sequence) = (Some(Order::default()), Some(Sequence::among(3)));
    let (mut rest, mut fifo) = (ways, true);
    let sender = |message: Payload| Id::from(senders[usize::from(message) - 1]);
    while rest.iter().any(|way| !way.is_empty()) {
        let is_sent = |message| seen.broadcast.contains_key(&(sender(message), message));
        let can_go = |way: &&[Does]| match way.first() {
            Some(Broadcasts(_)) => true,
            Some(Delivers(message)) => is_sent(*message),
            None => false,
        };
        let next = rest.iter().position(can_go)?;
        let process = Id::from(next);
        seen.observe::<BestEffort<Payload>>(&match rest[next][0] {
            Broadcasts(message) => Observation::Request { process, request: Broadcast(message) },
            Delivers(payload) => {
                Observation::Indication { process, indication: Deliver { sender: sender(payload), payload } }
            }
        });
        fifo &= seen.is_in_order();
        rest[next] = &rest[next][1..];
    }
    Some(Kept {
        fifo,
        causal: seen.order.is_some_and(|order| order.holds()),
        total: seen.sequence.is_some_and(|sequence| sequence.holds()),
    })
}

/// Exercise 15, and that the converse does not hold.
#[test]
fn causal_order_implies_fifo_order_and_fifo_total_order_implies_causal_order() {
    let mut kept = BTreeSet::new();
    // Up to symmetry: one process sends all messages, two processes share them, or each sends one.
    for senders in [[0, 0, 0], [0, 0, 1], [0, 1, 0], [1, 0, 0], [0, 1, 2]] {
        let [a, b, c] = [0, 1, 2].map(|process| {
            let own = ALL.into_iter().filter(|message| senders[usize::from(*message) - 1] == process);
            ways(&own.collect::<Vec<_>>())
        });
        for a in &a {
            for b in &b {
                kept.extend(c.iter().filter_map(|c| judge(senders, [a, b, c])));
            }
        }
    }
    let possible: Vec<_> = kept.iter().map(|Kept { fifo, causal, total }| (*fifo, *causal, *total)).collect();
    let nothing = (false, false, false);
    let (only_total, only_fifo) = ((false, false, true), (true, false, false));
    assert_eq!(possible, [nothing, only_total, only_fifo, (true, true, false), (true, true, true)]);
}

/// The example of the slides: A broadcasts m1 and m3, and B has delivered m1 when it broadcasts m2.
#[test]
fn the_textbook_example() {
    let a = [Broadcasts(1), Delivers(1), Broadcasts(3), Delivers(2), Delivers(3)];
    let b = [Delivers(1), Broadcasts(2), Delivers(2), Delivers(3)];
    let allowed = |order: fn(Kept) -> bool| -> Vec<Vec<Payload>> {
        let is_allowed = |c: &Vec<Does>| judge([0, 1, 0], [&a, &b, c]).is_some_and(order);
        let message = |does: &Does| match does {
            Broadcasts(message) | Delivers(message) => *message,
        };
        let mut orders: Vec<Vec<_>> =
            ways(&[]).iter().filter(|c| is_allowed(c)).map(|c| c.iter().map(message).collect()).collect();
        orders.sort();
        orders
    };
    assert_eq!(allowed(|kept| kept.fifo), [[1, 2, 3], [1, 3, 2], [2, 1, 3]]);
    assert_eq!(allowed(|kept| kept.causal), [[1, 2, 3], [1, 3, 2]]);
    assert_eq!(allowed(|kept| kept.total), [[1, 2, 3]], "as A and B have delivered them");
}
