//! The author of a value applies it as its peers will decode it, and a wrapped value can have any serde type.

use super::items::{Item, detailed, item, times};
use super::{Change, Handle, Kind, SETTLE, clock, layout, open, open_changed, start};
use serde_json::{Value, json};
use std::time::Duration;
use synod::consensus::replicated_log::{Indication, Request};
use synod::crdt::or_set::Edit;
use synod::replication::dynamo::Context;
use synod::runtime::{ByEncoding, Config, crdt, replica::Sandbox, spanner};
use tokio::time::sleep;

/// Returns items with the times that they have once they are decoded. The wrapper's equality hides the second rounding.
fn rounded() -> [(Item, (u64, Option<u64>)); 2] {
    [(detailed(1234, 0), (1000, Some(0))), (detailed(0, 5678), (0, Some(5000)))]
}

#[tokio::test(start_paused = true)]
async fn all_replicas_of_a_set_have_the_decoded_element_and_any_can_remove_it() {
    let (_sandbox, handles) = start(Kind::Set, 0..2).await;
    let [Handle::Set(author), Handle::Set(peer)] = &handles[..] else { unreachable!() };
    for (element, expected) in rounded() {
        for remover in [author, peer] {
            author.add(element.clone()).await.unwrap();
            sleep(SETTLE).await;
            for handle in &handles {
                assert_eq!(handle.elements().await.last().map(times), Some(expected));
            }
            remover.edit_from(&remover.read().await.unwrap(), Edit::Remove(element.clone())).await.unwrap();
            sleep(SETTLE).await;
            for handle in &handles {
                assert_eq!(handle.elements().await, [item(0), item(1)]);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_initial_element_is_decoded_too() {
    let set = open_changed(&Sandbox::new(3), Kind::Set, 0, Change::InitialValue, |_| {}).await.unwrap();
    assert_eq!(set.elements().await.last().map(times), Some((1000, Some(5000))));
}

#[tokio::test(start_paused = true)]
async fn a_map_finds_and_overwrites_a_rounded_key() {
    let sandbox = Sandbox::new(1);
    let config = Config::new(0, [sandbox.address(0)]);
    let map = crdt::Map::<Item, Item>::open(Default::default(), config, sandbox.directory(0));
    let map = sandbox.run(0, map).await.unwrap();
    let key = detailed(1234, 0);
    for (value, expected) in rounded() {
        map.insert(key.clone(), value).await.unwrap();
        assert_eq!(map.get(&key).await.unwrap().as_ref().map(times), Some(expected));
    }
    map.remove(key.clone()).await.unwrap();
    assert_eq!(map.get(&key).await.unwrap(), None);
}

#[tokio::test(start_paused = true)]
async fn all_nodes_of_dynamo_have_the_decoded_key_and_value() {
    let (_sandbox, handles) = start(Kind::Dynamo, 0..3).await;
    let Handle::Dynamo(author) = &handles[0] else { unreachable!() };
    for (keys, (written, expected)) in (2..).zip(rounded()) {
        author.put(written.clone(), written.clone(), Context::default()).await.unwrap();
        sleep(SETTLE).await;
        for handle in &handles {
            let Handle::Dynamo(node) = handle else { unreachable!() };
            let (values, _) = node.get(written.clone()).await.unwrap();
            assert_eq!(Vec::from_iter(values.iter().map(times)), [expected]);
            assert_eq!(node.status().await.unwrap().keys, keys);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn all_replicas_of_pbft_apply_the_decoded_command() {
    let (_sandbox, handles) = start(Kind::Pbft, 0..3).await;
    for handle in &handles {
        let Handle::Pbft(node) = handle else { unreachable!() };
        for (command, expected) in rounded() {
            let response = node.call(Request::Propose { number: 9, command }, Request::is_answered_by).await.unwrap();
            assert!(matches!(response, Indication::Applied { output, .. } if output == expected), "{response:?}");
        }
    }
}

/// The commit wait is on the real clock, so the client has no timeout in simulated time.
#[tokio::test(start_paused = true)]
async fn a_transaction_of_spanner_reads_what_it_will_commit() {
    let sandbox = Sandbox::new(4);
    let addresses = Vec::from_iter((0..4).map(|id| sandbox.address(id)));
    let mut servers = Vec::new();
    for id in 0..3 {
        servers
            .push(open(&sandbox, Kind::Spanner, id, |config| config.addresses.clone_from(&addresses)).await.unwrap());
    }
    let layout = layout(Change::None).timeouts(Duration::from_millis(200), None).unwrap();
    let options = spanner::Options::new(Config::new(3, addresses), clock());
    let client = sandbox.run(3, spanner::Client::<Item, Item>::start(layout, options)).await.unwrap();
    for (written, expected) in rounded() {
        let transaction = client.run(async |transaction| {
            transaction.write(written.clone(), written.clone()).await?;
            transaction.read(written.clone()).await
        });
        let (_, own) = transaction.await.unwrap();
        assert_eq!(own.as_ref().map(times), Some(expected));
        let snapshot = client.read_only([written.clone()]).await.unwrap();
        assert_eq!(snapshot.values[&written].as_ref().map(times), Some(expected));
    }
}

#[test]
fn wrapped_values_are_equal_if_their_encodings_are() {
    assert_eq!(detailed(0, 0), detailed(0, 0));
    assert_ne!(detailed(0, 0), detailed(0, 1000));
    assert_eq!(ByEncoding::new(f64::NAN), ByEncoding::new(f64::NAN));
    assert_ne!(ByEncoding::new(0.0), ByEncoding::new(-0.0));
    assert_ne!(ByEncoding::new(json!([1, 2])), ByEncoding::new(json!([2, 1])));
    let wrapped: ByEncoding<Value> = serde_json::from_str(r#"{"a":1.5}"#).unwrap();
    assert_eq!(serde_json::to_string(&wrapped).unwrap(), r#"{"a":1.5}"#);
    assert_eq!(wrapped.into_inner(), json!({ "a": 1.5 }));
}

/// Dynamo places a key by this digest.
#[test]
fn the_hash_of_a_wrapped_value_is_that_of_its_cbor() {
    let cbor: &[u8] = &[0xa1, 0x61, b'a', 0x82, 0x01, 0xf5];
    assert_eq!(synod::merkle::digest(&ByEncoding::new(json!({ "a": [1, true] }))), synod::merkle::digest(&cbor));
}
