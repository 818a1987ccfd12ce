//! An edit of a CRDT replaces or deletes only what its caller has read.

use serde::{Deserialize, Serialize, Serializer, de::DeserializeOwned};
use std::time::Duration;
use synod::crdt::multi_value::MultiValue;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::{Mergeable, Put};
use synod::runtime::crdt::Replica;
use synod::runtime::{Config, replica::Sandbox};
use tokio::time::sleep;

/// Simulated time in which the running replicas exchange all edits.
const SETTLE: Duration = Duration::from_secs(10);

async fn open<T>(sandbox: &Sandbox, initial: T) -> [Replica<T>; 2]
where
    T: Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>,
{
    let open = |id| {
        let config = Config::new(id, (0..2).map(|id| sandbox.address(id)));
        sandbox.run(id, Replica::open(initial.clone(), config, sandbox.directory(id)))
    };
    [open(0).await.unwrap(), open(1).await.unwrap()]
}

/// A key that loses its last digit when it is encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(transparent)]
struct Rounded(u8);

impl Serialize for Rounded {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u8(self.0 / 10 * 10)
    }
}

#[tokio::test(start_paused = true)]
async fn a_map_keeps_a_value_that_arrived_after_the_read() {
    for key in [Rounded(10), Rounded(11)] {
        for (value, expected) in [(Some('c'), vec!['c', 'm']), (None, vec!['m'])] {
            let sandbox = Sandbox::new(2);
            let [ann, bob] = open(&sandbox, MultiValue::default()).await;
            ann.edit_from(&ann.read().await.unwrap(), Put { key, value: Some('t') }).await.unwrap();
            let read = ann.read().await.unwrap();
            bob.edit_from(&MultiValue::default(), Put { key, value: Some('m') }).await.unwrap();
            sleep(SETTLE).await;
            ann.edit_from(&read, Put { key, value }).await.unwrap();
            sleep(SETTLE).await;
            for replica in [ann, bob] {
                assert_eq!(replica.read().await.unwrap().get(&Rounded(10)), expected);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_set_keeps_an_element_that_was_added_again_after_the_read() {
    let sandbox = Sandbox::new(2);
    let [ann, bob] = open(&sandbox, OrSet::from_iter([1_u8, 2])).await;
    let read = ann.read().await.unwrap();
    bob.add(2).await.unwrap();
    bob.add(3).await.unwrap();
    sleep(SETTLE).await;
    for element in 1..=3 {
        ann.edit_from(&read, Edit::Remove(element)).await.unwrap();
    }
    sleep(SETTLE).await;
    for replica in [ann, bob] {
        assert!(replica.read().await.unwrap().iter().eq(&[2, 3]));
    }
}

#[tokio::test(start_paused = true)]
async fn the_value_that_was_read_does_not_count_toward_the_limit_of_a_request() {
    let sandbox = Sandbox::new(2);
    let [replica, _peer] = open(&sandbox, OrSet::from_iter(["tea".to_string()])).await;
    let large = "x".repeat(synod::runtime::node::REQUEST_LIMIT as usize);
    let read = OrSet::from_iter(["tea".to_string(), large]);
    replica.edit_from(&read, Edit::Remove("tea".into())).await.unwrap();
    assert!(replica.read().await.unwrap().is_empty());
}
