//! Tests the failure-free cost of each broadcast against the figures in its documentation.

use super::{Broadcasting, Payload};
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::causal::Causal;
use synod::broadcast::eager::Eager;
use synod::broadcast::lamport_broadcast::LamportBroadcast;
use synod::broadcast::uniform::{State, Uniform};
use synod::broadcast::{Broadcast, Deliver};
use synod::by_hand::Cluster;
use synod::event::processes;
use synod::quorum::Majority;
use synod::received::Received;
use synod::stack::Stack;
use synod::step::{Input, InputOf};
use synod::time::vector::VectorClock;

/// What one broadcast costs.
#[derive(Debug, Default, PartialEq, Eq)]
struct Cost {
    /// Messages sent.
    messages: usize,
    /// Message delays until every process has delivered.
    delays: usize,
}

fn step<A: Broadcasting>(group: &mut Cluster<A>, id: usize, input: InputOf<A>) {
    group.act(id, |process| {
        let effects = process.step(input);
        assert!(effects.saved.is_none() && effects.changes.is_empty(), "a broadcast needs neither storage nor timers");
        effects
    });
}

/// Broadcasts from process 0 and delivers all messages. Every message takes one delay.
fn broadcast<A: Broadcasting>(group: &mut Cluster<A>) -> Cost {
    group.told.iter_mut().for_each(Vec::clear);
    let mut cost = Cost::default();
    let message = Deliver::<Payload> { sender: Id::from(0), payload: 1 };
    step(group, 0, Input::Request(Broadcast(message.payload)));
    while !group.in_flight.is_empty() {
        cost.delays += usize::from(group.told.iter().any(Vec::is_empty));
        cost.messages += group.in_flight.len();
        assert!(cost.messages <= group.processes.len().pow(2), "at most one message from each process to each");
        for (from, to, message) in std::mem::take(&mut group.in_flight) {
            step(group, to, Input::Wire { from: Id::from(from), message });
        }
    }
    assert!(group.told.iter().all(|delivered| *delivered == [message.clone()]), "everyone delivers once");
    cost
}

fn cost_among<A: Broadcasting>(actors: Vec<A>) -> Cost {
    broadcast(&mut Cluster::new(actors))
}

/// Asserts that a broadcast among `n` processes costs `expected(n)`, and nothing for a single process.
fn costs<A: Broadcasting + Clone>(actor: impl Fn(usize) -> A, expected: impl Fn(usize) -> Cost) {
    assert_eq!(cost_among(vec![actor(1)]), Cost { messages: 0, delays: 0 });
    for n in 2..=7 {
        assert_eq!(cost_among(vec![actor(n); n]), expected(n));
    }
}

#[test]
fn best_effort_sends_one_message_to_each_other_process() {
    costs(BestEffort::new, |n| Cost { messages: n - 1, delays: 1 });
}

#[test]
fn eager_sends_one_message_from_each_process_to_each_other() {
    costs(Eager::new, |n| Cost { messages: n * (n - 1), delays: 1 });
}

#[test]
fn uniform_sends_as_many_messages_as_eager_and_takes_two_delays() {
    costs(|n| Uniform::new(Majority::new(n)), |n| Cost { messages: n * (n - 1), delays: 2 });
}

#[test]
fn lamport_timestamps_cost_an_acknowledgement_from_each_process_to_each_other() {
    costs(LamportBroadcast::new, |n| Cost { messages: n - 1 + (n - 1) * (n - 1), delays: 2 });
}

/// The first `broadcasts` messages of process 0, each of which has been delivered.
fn delivered(broadcasts: u64) -> BTreeMap<Id, Received> {
    let mut received = Received::default();
    (0..broadcasts).for_each(|sequence| assert!(received.insert(sequence)));
    BTreeMap::from([(Id::from(0), received)])
}

/// A gapless prefix is stored as one number, so receivers need constant memory for a live sender.
#[test]
fn eager_keeps_one_counter_per_sender() {
    let mut group = Cluster::new(vec![Eager::new(3); 3]);
    for _ in 0..4 {
        broadcast(&mut group);
    }
    assert!(group.processes.iter().all(|process| process.state.delivered == delivered(4)));
}

/// A delivered message is discarded, and later relays of it add no state.
#[test]
fn uniform_keeps_only_pending_messages_and_one_counter_per_sender() {
    let mut group = Cluster::new(vec![Uniform::new(Majority::new(5)); 5]);
    for _ in 0..4 {
        broadcast(&mut group);
    }
    for (id, process) in processes(5).zip(group.processes) {
        let broadcast = if id == Id::from(0) { 4 } else { 0 };
        assert_eq!(process.state, State { broadcast, pending: BTreeMap::new(), delivered: delivered(4) });
    }
}

#[test]
fn causal_order_costs_no_messages() {
    for n in 2..=7 {
        let cost = cost_among(vec![Stack::new(Causal::new(), BestEffort::new(n)); n]);
        assert_eq!(cost, Cost { messages: n - 1, delays: 1 });
        let cost = cost_among(vec![Stack::new(Causal::new(), Eager::new(n)); n]);
        assert_eq!(cost, Cost { messages: n * (n - 1), delays: 1 });
    }
}

/// Deliveries are tracked by one counter per sender, and a message carries one for each process that has broadcast.
#[test]
fn causal_order_keeps_one_counter_per_sender() {
    let mut group = Cluster::new(vec![Stack::new(Causal::new(), BestEffort::new(3)); 3]);
    for _ in 0..4 {
        broadcast(&mut group);
    }
    assert!(group.processes.iter().all(|process| process.state.layer.delivered == VectorClock::from(vec![4])));
    assert!(group.processes.iter().all(|process| process.state.layer.buffer.is_empty()));
    step(&mut group, 1, Input::Request(Broadcast(1)));
    let carried: Vec<_> = group.in_flight.iter().map(|(_, _, message)| &message.0.dependencies).collect();
    assert_eq!(carried, [&VectorClock::from(vec![4]); 2]);
    assert_eq!(group.processes[1].state.layer.delivered, VectorClock::from(vec![4, 1]));
}
