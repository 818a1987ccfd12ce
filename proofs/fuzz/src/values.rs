//! An application's values, as messages, journals and snapshots hold them.

use crate::memory::within;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::thread;
use synod::runtime::Encoding;

/// Covers serde's data model, and the attributes that buffer their input.
#[derive(Debug, Serialize, Deserialize)]
enum Value {
    Plain,
    Numbers(u8, i64, u128, i128, f32, f64),
    Text { letter: char, text: String, bytes: Vec<u8> },
    Options(Vec<Option<Option<()>>>),
    Map(BTreeMap<(i8, Option<bool>), Value>),
    Json(serde_json::Value),
    Tagged(Tagged),
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "kind")]
enum Tagged {
    Leaf,
    Node {
        #[serde(alias = "child", skip_serializing_if = "Option::is_none")]
        next: Option<Box<Tagged>>,
        #[serde(flatten)]
        rest: BTreeMap<String, Untagged>,
    },
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(untagged)]
enum Untagged {
    Number(u8),
    Text(String),
    List(Vec<Untagged>),
}

/// Serde preallocates up to 1 MiB from a declared length, at each of the 170 levels that it may buffer.
const CAUTION: usize = 172 << 20;

/// Decodes a value on a default stack of 2 MiB. An accepted value must round-trip, unless it is too deep to encode.
///
/// The input begins with the start and the length of a range of the remaining bytes, and a number of repetitions, in
/// units of 16. Repeating that range nests the value.
///
/// # Panics
///
/// Panics if the value does not round-trip, or if the memory budget is exceeded.
pub fn read(input: &[u8]) {
    let Some((header, rest)) = input.split_first_chunk::<3>() else { return };
    let [start, length, repetitions] = header.map(usize::from);
    let Some(range) = rest.get(start..start + length % 32) else { return };
    let bytes = [&rest[..start], &range.repeat(16 * repetitions), &rest[start..]].concat();
    // Embedded postcard has no limit on depth, except in the transport.
    if bytes.starts_with(&[0xff]) && bytes.len() > 1000 {
        return;
    }
    thread::spawn(move || round_trip(&bytes)).join().expect("the value round-trips");
}

fn round_trip(bytes: &[u8]) {
    let budget = CAUTION + 1000 * bytes.len();
    let Ok(value) = within(budget, || Encoding::fuzz_decode::<Value>(bytes)) else { return };
    match Encoding::Cbor.fuzz_encode(&value) {
        Ok(encoded) => {
            let copy: Value = Encoding::fuzz_decode(&encoded).expect("it was encoded");
            assert_eq!(format!("{copy:?}"), format!("{value:?}"));
        }
        Err(error) => assert!(error.contains("nested too deeply"), "{error}: {value:?}"),
    }
}

/// Returns seeds: each variant, in each encoding that supports it.
pub fn seeds() -> Vec<Vec<u8>> {
    let list = Untagged::List(vec![Untagged::Number(7), Untagged::Text("tea".into())]);
    let node = |next| Tagged::Node { next: Some(Box::new(next)), rest: BTreeMap::new() };
    let values = [
        Value::Numbers(200, -300, 1 << 100, -1 << 100, 0.5, f64::NAN),
        Value::Text { letter: 'ä', text: "milk".into(), bytes: vec![7; 5] },
        Value::Options(vec![None, Some(None), Some(Some(()))]),
        Value::Map([((-1, Some(true)), Value::Plain)].into()),
        Value::Json(json!({"a": [null, 1.5, -1, "b"]})),
        Value::Tagged(Tagged::Node { next: None, rest: [("list".into(), list)].into() }),
        Value::Tagged(node(node(Tagged::Leaf))),
    ];
    let encoded = |value| [Encoding::Cbor, Encoding::Postcard].map(|encoding| encoding.fuzz_encode(value));
    values.iter().flat_map(encoded).flatten().map(|bytes| [vec![0; 3], bytes].concat()).collect()
}
