//! Maps and sets whose entries pass through a serializer of the application, as with `serde_with`.

use serde::ser::SerializeMap;
use serde::{Deserialize, Serialize, Serializer};
use std::collections::{HashMap, HashSet};
use std::time::Duration;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Refusal, Request, StateMachine};
use synod::crdt::last_writer::LastWriter;
use synod::crdt::multi_value::MultiValue;
use synod::crdt::{Mergeable, Put, Versioned};
use synod::quorum::Byzantine;
use synod::replication::dynamo::Dynamo;
use synod::runtime::replica::Sandbox;
use synod::runtime::{ByEncoding, Config, Handle, crdt, dynamo, pbft};
use synod::signature::Ed25519;
use tokio::time::{sleep, timeout};

/// Hash maps that no type name gives away.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Labels {
    #[serde(serialize_with = "converted")]
    converted: HashMap<String, u32>,
    #[serde(serialize_with = "by_hand")]
    by_hand: HashMap<String, u32>,
    #[serde(flatten)]
    flattened: HashMap<String, u32>,
}

fn converted<S: Serializer>(map: &HashMap<String, u32>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(map.iter().map(|(name, value)| (name.to_lowercase(), value)))
}

fn by_hand<S: Serializer>(map: &HashMap<String, u32>, serializer: S) -> Result<S::Ok, S::Error> {
    let mut entries = serializer.serialize_map(Some(map.len()))?;
    map.iter().try_for_each(|(name, value)| entries.serialize_entry(name, value))?;
    entries.end()
}

fn labels(number: u32) -> ByEncoding<Labels> {
    let map = || HashMap::from_iter((0..8).map(|label| (format!("label {label}"), number)));
    Labels { converted: map(), by_hand: map(), flattened: map() }.into()
}

/// A hash set that looks like a list. It is so large that no two copies have the same order.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Tags(#[serde(serialize_with = "copied")] HashSet<u32>);

fn copied<S: Serializer>(set: &HashSet<u32>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(set.iter().copied())
}

type Key = (ByEncoding<Labels>, Option<ByEncoding<Tags>>);

fn unstable() -> Key {
    (labels(0), Some(Tags((0..100).collect()).into()))
}

#[track_caller]
fn assert_refused<T>(result: Result<T, impl ToString>) {
    let error = result.err().expect("it is refused").to_string();
    assert!(error.contains("its bytes change each time it is decoded") && error.contains("BTreeSet"), "{error}");
}

fn config(sandbox: &Sandbox, id: usize, nodes: usize) -> Config {
    Config::new(id, (0..nodes).map(|id| sandbox.address(id)))
}

#[tokio::test(start_paused = true)]
async fn all_replicas_of_a_crdt_find_a_key_with_any_map() {
    let sandbox = Sandbox::new(2);
    let open = |id| {
        let map = crdt::Map::<Key, u32>::open(Default::default(), config(&sandbox, id, 2), sandbox.directory(id));
        sandbox.run(id, map)
    };
    let (author, peer) = tokio::try_join!(open(0), open(1)).unwrap();
    for number in 0..10 {
        author.insert((labels(number % 5), None), number).await.unwrap();
    }
    assert_refused(author.insert(unstable(), 0).await);
    sleep(Duration::from_secs(10)).await;
    for map in [author, peer] {
        for number in 5..10 {
            assert_eq!(map.get(&(labels(number % 5), None)).await.unwrap(), Some(number));
        }
        assert_eq!(map.read().await.unwrap().iter().count(), 5);
    }
}

#[tokio::test(start_paused = true)]
async fn all_nodes_of_dynamo_find_a_key_with_any_map() {
    let sandbox = Sandbox::new(2);
    let open = |id| {
        let dynamo = Dynamo::<Key, u32>::new(2, 0..2, (1, 1, 1)).unwrap();
        sandbox.run(id, dynamo::Client::open(dynamo, config(&sandbox, id, 2), sandbox.directory(id)))
    };
    let (author, peer) = tokio::try_join!(open(0), open(1)).unwrap();
    tokio::try_join!(author.ready(), peer.ready()).unwrap();
    for number in 0..10 {
        author.put((labels(number), None), number, Default::default()).await.unwrap();
        assert_eq!(peer.get((labels(number), None)).await.unwrap().0, [number]);
    }
    assert_refused(author.put(unstable(), 0, Default::default()).await);
}

/// Counts the commands, and keeps the last. The output is the whole state.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Counts {
    count: u32,
    last: Option<Key>,
}

impl StateMachine for Counts {
    type Command = Key;
    type Output = Counts;
    type Part = Counts;

    fn apply(&mut self, key: &Key) -> Counts {
        self.count += 1;
        self.last = Some(key.clone());
        self.clone()
    }

    fn snapshot(&self) -> Vec<Counts> {
        vec![self.clone()]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p Counts>) {
        *self = parts.next().unwrap().clone();
    }
}

async fn open_pbft(sandbox: &Sandbox, id: usize) -> Handle<Request<Key>, Indication<Counts>> {
    let keys = Ed25519::new("test", &[id as u8; 32], [0, 1, 2, 3, 4].map(|id| Ed25519::public_key(&[id; 32])));
    let process = Pbft::new(Byzantine::new(4, 1).unwrap(), Counts::default(), keys).checkpoint_interval(2);
    sandbox.run(id, pbft::open(process, config(sandbox, id, 5), sandbox.directory(id))).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn pbft_agrees_on_commands_outputs_and_states_with_any_map() {
    let sandbox = Sandbox::new(5);
    for numbers in [1..6, 6..9] {
        let mut processes = Vec::new();
        for id in 0..5 {
            processes.push(open_pbft(&sandbox, id).await);
        }
        let propose = async |command| {
            let call = processes[4].call(Request::Propose { number: 1, command }, Request::is_answered_by);
            timeout(Duration::from_secs(60), call).await.expect("a quorum accepts the signatures")
        };
        for number in numbers {
            let response = propose((labels(number), None)).await.unwrap();
            assert!(matches!(response, Indication::Applied { output, .. } if output.count == number));
        }
        assert_eq!(propose(unstable()).await.unwrap(), Indication::Refused { number: 1, reason: Refusal::Unsupported });
        for process in processes {
            process.shutdown().await.unwrap();
        }
    }
}

/// A snapshot of 0.1.1 can have two orders of one map as different keys.
#[test]
fn equal_keys_in_a_snapshot_are_merged() {
    fn parts<T: Mergeable<Edit = Put<u8, u8>> + Default>(author: usize, values: &[u8]) -> Vec<T::Part> {
        let mut copy = Versioned::new(T::default());
        for value in values {
            copy.edit(author.into(), Put { key: 0, value: Some(*value) }).unwrap();
        }
        copy.value.parts()
    }
    let both = [parts::<LastWriter<u8, u8>>(0, &[1, 2]), parts::<LastWriter<u8, u8>>(1, &[3])].concat();
    assert_eq!(LastWriter::from_parts(&both).get(&0), Some(&2));
    let both = [parts::<MultiValue<u8, u8>>(0, &[1, 2]), parts::<MultiValue<u8, u8>>(1, &[3])].concat();
    assert_eq!(MultiValue::from_parts(&both).get(&0), [2, 3]);
}
