//! Tests of the Merkle exchange, with maps that are too large for a model checker.

use super::{ExchangeMessage, MerkleExchange, StateBased};
use crate::by_hand::Cluster;
use crate::crdt::last_writer::{LastWriter, Write};
use crate::crdt::{MergeableMap, Put, Request};
use crate::size;
use crate::time::vector::VectorClock;
use std::hash::{Hash, Hasher};
use std::time::Duration;

type Map = LastWriter<usize, Vec<u8>>;

fn cluster<T: MergeableMap + Default>(processes: usize, bytes: u64) -> Cluster<MerkleExchange<T>> {
    Cluster::new(vec![
        StateBased::new(processes, T::default(), Duration::ZERO).merkle().max_message_bytes(bytes);
        processes
    ])
}

fn put<V>(key: usize, value: Option<V>) -> Request<Put<usize, V>> {
    Request::Edit { number: 0, edit: Put { key, value } }
}

/// Runs an exchange from process 0, with `ticks` further intervals during each message. Returns the replies' sizes.
fn replies(cluster: &mut Cluster<MerkleExchange<Map>>, ticks: usize) -> Vec<u64> {
    let mut sizes = Vec::new();
    cluster.timeout(0, ());
    while let Some((_, _, message)) = cluster.in_flight.front() {
        if let ExchangeMessage::Reply(..) = message {
            sizes.push(size::of(message));
            (0..ticks).for_each(|_| cluster.timeout(0, ()));
        }
        cluster.deliver(0);
    }
    assert_eq!(cluster.processes[0].state.copy(), cluster.processes[1].state.copy());
    sizes
}

#[test]
fn large_values_cross_a_slow_link_once_and_in_bounded_messages() {
    let mut cluster = cluster::<Map>(2, 100_000);
    (0..40).for_each(|key| cluster.request(0, put(key, Some(vec![1; 64_000]))));
    assert_eq!(Vec::from_iter(replies(&mut cluster, 5).iter().map(|bytes| bytes / 64_000)), [2; 20]);
    (0..10).for_each(|key| cluster.request(0, put(key, Some(vec![2; 64_000]))));
    let values = Vec::from_iter(replies(&mut cluster, 5).iter().map(|bytes| bytes / 64_000));
    assert_eq!((values.iter().sum::<u64>(), values.iter().max()), (10, Some(&2)));
}

#[test]
fn a_duplicated_reply_causes_no_query() {
    let mut cluster = cluster::<Map>(2, 100);
    (0..300).for_each(|key| cluster.request(key % 2, put(key, Some(vec![1]))));
    cluster.timeout(0, ());
    let mut replies = 0;
    while let Some(message) = cluster.in_flight.front().cloned() {
        cluster.deliver(0);
        if let (_, _, ExchangeMessage::Reply(..)) = message {
            let in_flight = cluster.in_flight.len();
            cluster.in_flight.push_front(message);
            cluster.deliver(0);
            assert_eq!(cluster.in_flight.len(), in_flight, "reply {replies}");
            replies += 1;
        }
    }
    assert!(replies > 2, "only {replies} replies");
}

#[test]
fn a_replica_that_is_up_to_date_costs_two_messages() {
    let mut cluster = cluster::<Map>(2, 0);
    cluster.timeout(0, ());
    assert!(cluster.in_flight.is_empty(), "there is nothing to offer before the first edit");
    cluster.request(0, put(1, Some(vec![1])));
    let messages = [(); 2].map(|()| {
        cluster.timeout(0, ());
        cluster.settle()
    });
    assert_eq!(messages, [4, 2]);
}

#[test]
fn both_sides_keep_a_snapshot_until_the_exchange_ends() {
    let mut cluster = cluster::<Map>(2, 0);
    cluster.request(0, put(1, Some(vec![1])));
    cluster.timeout(0, ());
    let idle = [(); 4].map(|()| {
        cluster.deliver(0);
        [0, 1].map(|id| cluster.processes[id].state.is_idle())
    });
    assert_eq!(idle, [[false, false], [false, false], [false, true], [true, true]]);
}

#[test]
fn a_small_map_fetches_a_large_one_whose_entries_fit_into_one_reply() {
    let mut cluster = cluster::<Map>(2, u64::MAX);
    (0..1_000).for_each(|key| cluster.request(0, put(key, Some(vec![1]))));
    (1_000..1_004).for_each(|key| cluster.request(1, put(key, Some(vec![2]))));
    cluster.timeout(0, ());
    cluster.settle();
    assert_eq!(cluster.processes[1].state.copy().value.iter().count(), 1_004);
}

/// Starts an exchange of several replies from process 0, delivers a message meanwhile, and expects that the exchange
/// still ends without another interval.
fn survives(from: usize, to: usize, message: ExchangeMessage<usize, Write<Vec<u8>>>) {
    let mut cluster = cluster::<Map>(3, 0);
    (0..3).for_each(|key| cluster.request(0, put(key, Some(vec![1]))));
    cluster.timeout(0, ());
    cluster.deliver(0);
    cluster.in_flight.push_front((from, to, message));
    cluster.settle();
    assert_eq!(cluster.processes[1].state.copy(), cluster.processes[0].state.copy());
}

#[test]
fn an_exchange_survives_the_offer_of_a_peer_that_has_nothing_new() {
    survives(2, 1, ExchangeMessage::Offer(false, VectorClock::default()));
}

#[test]
fn an_exchange_survives_the_delayed_confirmation_of_an_earlier_one() {
    survives(1, 0, ExchangeMessage::Have(VectorClock::default()));
}

/// A key with the same hash as its neighbor, so that the two share a position in the tree.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Paired(u8);

impl Hash for Paired {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.0 / 2).hash(hasher);
    }
}

#[test]
fn a_reply_does_not_end_between_keys_of_one_position() {
    let mut cluster = cluster::<LastWriter<Paired, u8>>(2, 0);
    for key in 0..6 {
        cluster.request(0, Request::Edit { number: 0, edit: Put { key: Paired(key), value: Some(key) } });
    }
    cluster.timeout(0, ());
    cluster.settle();
    assert_eq!(cluster.processes[1].state.copy().value.iter().count(), 6);
}
