//! Values of each of serde's shapes, which were written in CBOR, are read back unchanged.
//!
//! The only replica of a cluster appended the samples to a list, took a snapshot, and appended them again.
//! So they were stored both within a state and as commands. These types must not change.

use super::fixtures::Case;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt::Debug;
use std::net::IpAddr;
use std::time::Duration;
use synod::bytes::Bytes;
use synod::runtime::replica::{MemoryStateMachine, Replicated};

macro_rules! data {
    ($($item:item)*) => {$(#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)] $item)*};
}

data! {
    struct Unit;
    struct Newtype(Option<u8>);
    struct Pair(u8, i8);

    struct Fields {
        flag: bool,
        #[serde(rename = "character")]
        letter: char,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        note: Option<String>,
    }

    #[serde(tag = "kind")]
    enum InternallyTagged { Empty, Full { patch: Option<Option<u8>>, bytes: Vec<u8> } }

    #[serde(tag = "kind", content = "of")]
    enum AdjacentlyTagged { Empty, Full(u8, String) }

    #[serde(untagged)]
    enum Untagged { Number(u8), Text(String), Fields(Fields) }

    struct Flattened {
        id: u8,
        #[serde(flatten)]
        rest: BTreeMap<String, u8>,
    }

    /// Only postcard can read this back, so it is embedded in that encoding.
    #[serde(rename_all(serialize = "camelCase"))]
    struct Asymmetric { user_id: u8 }

    enum Value {
        Plain,
        Unsigned(u8, u16, u32, u64, u128),
        Signed(i8, i16, i32, i64, i128),
        Floats { single: Vec<f32>, double: Vec<f64> },
        Strings(String, Bytes, Vec<Vec<u8>>),
        Options(Vec<Option<Option<()>>>, Option<Unit>, Vec<Option<Newtype>>),
        Structs((Pair, Fields), [u8; 2], Result<(), i8>),
        Collections(BTreeMap<(i8, Option<bool>), String>, HashMap<u64, bool>, BTreeSet<u16>),
        Tagged(Vec<InternallyTagged>, Vec<AdjacentlyTagged>, Vec<Untagged>),
        Flattened(Flattened),
        Standard(IpAddr, Duration),
        Json(serde_json::Value),
        Nested(Vec<Value>),
    }
}

fn samples() -> Vec<Value> {
    let fields = |note: Option<&str>| Fields { flag: true, letter: 'é', note: note.map(String::from) };
    vec![
        Value::Plain,
        Value::Unsigned(0, 23, 24, 256, 1),
        Value::Unsigned(u8::MAX, u16::MAX, u32::MAX, u64::MAX, u128::MAX),
        Value::Signed(-1, -24, -25, 0, i128::MAX),
        Value::Signed(i8::MIN, i16::MIN, i32::MIN, i64::MIN, i128::MIN),
        Value::Floats { single: vec![0.1, f32::INFINITY], double: vec![0.1, 1.5, f64::MIN_POSITIVE] },
        Value::Strings("tea ☕".into(), Bytes::from([0, 255]), vec![vec![], vec![1, 200]]),
        Value::Options(
            vec![None, Some(None), Some(Some(()))],
            Some(Unit),
            vec![None, Some(Newtype(None)), Some(Newtype(Some(7)))],
        ),
        Value::Structs((Pair(1, -1), fields(None)), [2, 3], Err(-2)),
        Value::Collections(
            [((-1, None), "a".into()), ((1, Some(false)), "b".into())].into(),
            [(1, true), (2, false)].into(),
            [3, 300].into(),
        ),
        Value::Tagged(
            vec![InternallyTagged::Empty, InternallyTagged::Full { patch: Some(None), bytes: vec![1, 200] }],
            vec![AdjacentlyTagged::Empty, AdjacentlyTagged::Full(1, "one".into())],
            vec![Untagged::Number(1), Untagged::Text("two".into()), Untagged::Fields(fields(Some("three")))],
        ),
        Value::Flattened(Flattened { id: 1, rest: [("other".into(), 2)].into() }),
        Value::Standard([192, 0, 2, 1].into(), Duration::from_millis(1500)),
        Value::Json(json!({"list": [null, true, 1.5, -1, u64::MAX, "text"], "empty": {}})),
        Value::Nested(vec![Value::Plain, Value::Nested(vec![])]),
    ]
}

#[derive(Serialize, Deserialize)]
struct List<T>(Vec<T>);

impl<T: Clone + Serialize + DeserializeOwned + Send + 'static> MemoryStateMachine for List<T> {
    type Command = Vec<T>;
    type Output = Vec<T>;
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, values: Vec<T>) -> Vec<T> {
        self.0.extend(values);
        self.0.clone()
    }

    fn query(&self, (): ()) {}
}

async fn are_read_back<T>(case: Case, samples: Vec<T>)
where
    T: Clone + Debug + PartialEq + Serialize + DeserializeOwned + Send + 'static,
{
    let fixture = case.copy(1);
    for copies in 3..5 {
        let replica = Replicated::open(List(Vec::new()), fixture.options(0, None)).await.unwrap();
        assert_eq!(replica.propose(samples.clone()).await.unwrap(), vec![&samples[..]; copies].concat());
        replica.shutdown().await.unwrap();
    }
}

pub async fn shapes(case: Case) {
    are_read_back(case, samples()).await
}

pub async fn embedded_postcard(case: Case) {
    are_read_back(case, vec![Asymmetric { user_id: 7 }]).await
}
