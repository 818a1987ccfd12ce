//! Signatures and MACs of values whose encoding changes in transit.

use super::transmitted;
use serde::Serialize;
use serde::de::DeserializeOwned;
use stateright::actor::Id;
use stateright::util::HashableHashSet;
use std::time::Duration;
use synod::by_hand::Cluster;
use synod::event::Module;
use synod::generals::signed_messages::SignedMessages;
use synod::generals::{EndOfRound, Obey, Order};
use synod::link::authenticated::AuthenticatedLinks;
use synod::link::fair_loss::FairLossLinks;
use synod::link::hmac::SharedKeys;
use synod::link::{Deliver, Send};
use synod::register::signed::Signed;
use synod::register::{Indication, Request};
use synod::signature::Ed25519;
use synod::stack::Stack;

fn set() -> HashableHashSet<u32> {
    (0..50).collect()
}

fn keys(id: usize) -> Ed25519 {
    let secrets = [1, 2, 3, 4].map(|byte| [byte; 32]);
    Ed25519::new("test", &secrets[id], secrets.each_ref().map(Ed25519::public_key))
}

fn settle<A: Module<Wire: Serialize + DeserializeOwned>>(cluster: &mut Cluster<A>) {
    while let Some((_, _, message)) = cluster.in_flight.front_mut() {
        *message = transmitted(message);
        cluster.deliver(0);
    }
}

#[test]
fn a_signed_register_holds_a_hash_set_across_restarts() {
    let mut cluster = Cluster::new((0..4).map(|id| Signed::new(4, 1, Id::from(0), keys(id)).unwrap()).collect());
    cluster.request(0, Request::Write { number: 1, value: set() });
    settle(&mut cluster);
    assert_eq!(cluster.told[0], [Indication::Written { number: 1 }]);
    for id in 0..4 {
        cluster.processes[id].storage = transmitted(&cluster.processes[id].storage);
        cluster.restart(id);
    }
    cluster.request(1, Request::Read { number: 2 });
    settle(&mut cluster);
    assert_eq!(cluster.told[1], [Indication::Value { number: 2, value: Some(set()) }]);
}

#[test]
fn generals_obey_an_order_that_is_a_hash_set() {
    let mut cluster = Cluster::new((0..3).map(|id| SignedMessages::new(3, 1, Duration::ZERO, keys(id))).collect());
    cluster.request(0, Order(set()));
    for _ in 0..3 {
        settle(&mut cluster);
        (1..3).for_each(|id| cluster.timeout(id, EndOfRound));
    }
    assert_eq!(cluster.told, vec![[Obey(set())]; 3]);
}

#[test]
fn sealed_links_deliver_a_hash_set() {
    let process =
        |id| Stack::new(AuthenticatedLinks::new(SharedKeys::deal(&[7; 32], Id::from(id), 2)), FairLossLinks::new());
    let mut cluster = Cluster::new(vec![process(0), process(1)]);
    cluster.request(0, Send { to: Id::from(1), message: set() });
    settle(&mut cluster);
    assert_eq!(cluster.told[1], [Deliver { from: Id::from(0), message: set() }]);
}
