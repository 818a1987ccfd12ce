//! In CBOR, the names of the fields that Dynamo and the CRDTs save are part of the format.

use super::clusters::{config, fixture_of};
use synod::replication::dynamo::Dynamo;
use synod::runtime::{crdt::Map, dynamo::Client};

#[tokio::test]
async fn a_node_of_dynamo_and_a_map_open() {
    let (directory, addresses) = fixture_of::<12>("cbor");
    let (dynamo, path) = (Dynamo::new(6, 0..3, (3, 2, 2)).unwrap(), directory.path());
    let node = Client::<u64, String>::open(dynamo, config(0, &addresses[..6], None), path.join("dynamo/0"));
    assert_eq!(node.await.unwrap().status().await.unwrap().keys, 1);
    let map = Map::<u64, u64>::open(Default::default(), config(0, &addresses[6..], None), path.join("map/0"));
    let value = map.await.unwrap().read().await.unwrap();
    assert!((0..3).all(|key| value.get(&key) == Some(&7)));
}
