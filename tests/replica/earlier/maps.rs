//! Values with maps, which 11b429ca hashed and signed in the order of their iteration unless it knew their type.

use super::fixtures::{Case, Fixture};
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::json;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Request, StateMachine};
use synod::merkle::digest;
use synod::quorum::Byzantine;
use synod::replication::dynamo::Dynamo;
use synod::runtime::{ByEncoding, Config, Handle, crdt, dynamo, pbft};
use synod::signature::Ed25519;
use tokio::time::sleep;

/// A map that keeps the order of its entries, like an `IndexMap`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Listed(Vec<(String, u64)>);

impl Serialize for Listed {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(name, number)| (name, number)))
    }
}

impl<'d> Deserialize<'d> for Listed {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Listed(Vec::new()))
    }
}

impl<'d> Visitor<'d> for Listed {
    type Value = Listed;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map")
    }

    fn visit_map<A: MapAccess<'d>>(mut self, mut entries: A) -> Result<Listed, A::Error> {
        while let Some(entry) = entries.next_entry()? {
            self.0.push(entry);
        }
        Ok(self)
    }
}

fn unsorted(number: u64) -> Listed {
    Listed(vec![("zone".into(), number), ("job".into(), 0)])
}

fn sorted(number: u64) -> Listed {
    Listed(vec![("job".into(), 0), ("zone".into(), number)])
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize)]
enum Size {
    Small,
    Medium(i8),
    Large,
}

#[derive(Serialize)]
struct Flattened {
    zone: u8,
    #[serde(flatten)]
    rest: HashMap<String, BTreeMap<String, u8>>,
}

fn hashes() -> Vec<u64> {
    fn hash(value: impl Serialize) -> u64 {
        digest(&ByEncoding::new(value))
    }
    let texts = || ["b", "ab", "a", "é", "abc", ""].map(|text| (text.to_string(), text.len() as u8));
    vec![
        hash(BTreeMap::from(texts())),
        hash(HashMap::from(texts())),
        hash(HashSet::from(texts())),
        hash(BTreeMap::from([(-300, ()), (-1, ()), (0, ()), (24, ()), (300, ())])),
        hash(BTreeMap::from([(Size::Small, 1), (Size::Medium(-1), 2), (Size::Medium(1), 3), (Size::Large, 4)])),
        hash(BTreeMap::from([((None, vec![2_u8]), 1), ((Some(0), vec![1, 2]), 2), ((Some(0), vec![2]), 3)])),
        hash(json!({ "zone": { "b": 1, "aa": [{ "y": 2, "xx": 3 }] }, "a_job": null })),
        hash(Flattened { zone: 1, rest: ["job", "a"].map(|name| (name.into(), BTreeMap::from(texts()))).into() }),
        hash(vec![ByEncoding::new(1_u8), ByEncoding::new(2)]),
    ]
}

/// The file has the [`hashes`], by which Dynamo places keys.
pub async fn hashes_stay(case: Case) {
    assert_eq!(hashes(), case.json::<Vec<u64>>("hashes.json"));
}

type Key = ByEncoding<Listed>;

async fn open_map(config: Config, directory: PathBuf) -> crdt::Map<Key, u64> {
    crdt::Map::open(Default::default(), config, directory).await.unwrap()
}

/// One replica inserted the number 1 under `unsorted(1)`, and then 20 and 21 under `unsorted(2)` and 22 under
/// `sorted(2)`. The last two keys are now the same, and the write with the higher timestamp wins.
pub async fn crdt_keys(case: Case) {
    let fixture = case.copy(1);
    for expected in [21, 23] {
        let map = open_map(fixture.config(0, None), fixture.path(0)).await;
        for key in [unsorted, sorted] {
            assert_eq!(map.get(&key(1).into()).await.unwrap(), Some(1));
            assert_eq!(map.get(&key(2).into()).await.unwrap(), Some(expected));
        }
        map.insert(sorted(2).into(), 23).await.unwrap();
        map.shutdown().await.unwrap();
    }
}

const DYNAMO_KEYS: u64 = 8;

async fn open_dynamo(config: Config, directory: PathBuf) -> dynamo::Client<Key, u64> {
    dynamo::Client::open(Dynamo::new(2, 0..2, (1, 1, 1)).unwrap(), config, directory).await.unwrap()
}

/// Two nodes with one replica of each key got a put of each number under `unsorted(number)`. Those keys now have other
/// hashes, so the nodes must transfer some of them.
pub async fn dynamo_keys(case: Case) {
    let fixture = case.copy(2);
    for _ in 0..2 {
        let open = |id| open_dynamo(fixture.config(id, None), fixture.path(id));
        let (first, second) = tokio::join!(open(0), open(1));
        for number in 0..DYNAMO_KEYS {
            while !first.get(unsorted(number).into()).await.is_ok_and(|(values, _)| values == [number]) {
                sleep(Duration::from_millis(50)).await;
            }
        }
        let keys = async || first.status().await.unwrap().keys + second.status().await.unwrap().keys;
        while keys().await as u64 != DYNAMO_KEYS {
            sleep(Duration::from_millis(50)).await;
        }
        tokio::try_join!(first.shutdown(), second.shutdown()).unwrap();
    }
}

/// A list of maps. The output of each command is the whole list.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Maps(Vec<Listed>);

impl StateMachine for Maps {
    type Command = Listed;
    type Output = Vec<Listed>;
    type Part = Listed;

    fn apply(&mut self, map: &Listed) -> Vec<Listed> {
        self.0.push(map.clone());
        self.0.clone()
    }

    fn snapshot(&self) -> Vec<Listed> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Listed>) {
        self.0 = parts.cloned().collect();
    }
}

type Process = Handle<Request<Listed>, Indication<Vec<Listed>>>;

fn process(id: usize) -> Pbft<Maps, Ed25519> {
    let keys = Ed25519::new("fixture", &[id as u8; 32], [0, 1, 2, 3, 4].map(|id| Ed25519::public_key(&[id; 32])));
    Pbft::new(Byzantine::new(4, 1).unwrap(), Maps::default(), keys).checkpoint_interval(2)
}

async fn propose(process: &Process, number: u64) {
    let request = Request::Propose { number, command: unsorted(number) };
    let response = process.call(request, Request::is_answered_by).await.unwrap();
    let output = Vec::from_iter((0..=number).map(unsorted));
    assert_eq!(response, Indication::Applied { number, index: number + 1, output });
}

async fn open_process(fixture: &Fixture, id: usize) -> Process {
    pbft::open(process(id), fixture.config(id, None), fixture.path(id)).await.unwrap()
}

/// Replica 1 of four proposed `unsorted(number)` for the numbers 0 to 2. The directory of replica 3 was left out, and
/// the client 4 has never run. Both must take the form of digests that the others have.
pub async fn pbft_digests(case: Case) {
    let fixture = case.copy(5);
    let mut processes = Vec::new();
    for id in [0, 1, 2, 4] {
        processes.push(open_process(&fixture, id).await);
    }
    propose(&processes[1], 3).await;
    propose(&processes[3], 4).await;

    let replacement = pbft::open_replacement(process(3), fixture.config(3, None), fixture.path(3)).await.unwrap();
    propose(&replacement, 5).await;
    replacement.shutdown().await.unwrap();
    let replacement = open_process(&fixture, 3).await;
    // A quorum now needs the replacement.
    processes.remove(2).shutdown().await.unwrap();
    propose(&processes[1], 6).await;
    for process in processes.into_iter().chain([replacement]) {
        process.shutdown().await.unwrap();
    }
}
