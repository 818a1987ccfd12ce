//! A state machine whose commands, outputs and state have every shape that serde gives a value.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{BuildHasherDefault, DefaultHasher};
use std::time::SystemTime;
use synod::random::Random;
use synod::runtime::replica::{Context, MemoryStateMachine, OutputCodec};

/// The order of a table still depends on its history, and so differs between replicas. A random one would make two
/// runs of a seed send other bytes.
type Hasher = BuildHasherDefault<DefaultHasher>;

const MAX_DEPTH: usize = 3;
const MAX_ENTRIES: usize = 40;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Key {
    Unit,
    Number(i64),
    Text(String),
    Pair(u8, Option<char>),
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Value {
    Unit,
    Key(Key),
    Float(f64),
    Wide(i128, u128),
    Optional(Option<Box<Value>>),
    List(Vec<Value>),
    Set(HashSet<Key, Hasher>),
    Table(HashMap<Key, Value, Hasher>),
    Tree(BTreeMap<Key, Value>),
    Record(Record),
    Tagged(Tagged),
    Untagged(Untagged),
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Record {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    optional_field: Option<u32>,
    #[serde(flatten)]
    others: HashMap<String, bool, Hasher>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(tag = "type")]
pub enum Tagged {
    Empty,
    Named { name: String },
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Untagged {
    Number(u64),
    Texts(Vec<String>),
}

/// Each value has the index and the time of its command, which a replay must reproduce.
#[derive(Default, Serialize, Deserialize)]
pub struct Shapes(HashMap<Key, (u64, SystemTime, Value), Hasher>);

impl MemoryStateMachine for Shapes {
    type Command = (Key, Value);
    type Output = Option<Value>;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<Option<Value>> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, (key, value): (Key, Value)) -> Option<Value> {
        // The table keeps its capacity, which one that is restored from a snapshot does not have.
        if self.0.len() == MAX_ENTRIES {
            self.0.clear();
        }
        self.0.insert(key, (context.index(), context.time(), value)).map(|(_, _, replaced)| replaced)
    }

    fn query(&self, (): ()) {}
}

pub fn command(number: u64) -> (Key, Value) {
    let mut random = Random::new(number);
    (key(&mut random), value(&mut random, MAX_DEPTH))
}

fn key(random: &mut Random) -> Key {
    match random.below(4) {
        0 => Key::Unit,
        1 => Key::Number(random.next_number().cast_signed() >> random.below(64)),
        2 => Key::Text(text(random)),
        _ => Key::Pair(random.below(3) as u8, text(random).chars().next()),
    }
}

/// Some texts are the names of fields and variants.
fn text(random: &mut Random) -> String {
    ["", "type", "Unit", "Named", "größe", "\0", "🦀"][random.below(7)].repeat(1 + random.below(2))
}

fn value(random: &mut Random, depth: usize) -> Value {
    let count = if depth == 0 { 0 } else { random.below(5) };
    let entry = |random: &mut Random| (key(random), value(random, depth - 1));
    match random.below(14) {
        0 => Value::Unit,
        1 => Value::Key(key(random)),
        2 => Value::Float([0.0, -0.0, 0.1, f64::MAX, f64::INFINITY, f64::NAN][random.below(6)]),
        3 => Value::Wide(i128::MIN >> random.below(128), u128::MAX >> random.below(128)),
        4 => Value::Optional((count > 1).then(|| entry(random).1.into())),
        5 => Value::List((0..count).map(|_| entry(random).1).collect()),
        6 => Value::Set((0..count).map(|_| key(random)).collect()),
        7 => Value::Table((0..count).map(|_| entry(random)).collect()),
        8 => Value::Tree((0..count).map(|_| entry(random)).collect()),
        9 => Value::Record(Record {
            optional_field: (random.below(2) == 0).then_some(7),
            others: (0..count).map(|_| (text(random), random.below(2) == 0)).collect(),
        }),
        10 => Value::Tagged(Tagged::Empty),
        11 => Value::Tagged(Tagged::Named { name: text(random) }),
        12 => Value::Untagged(Untagged::Number(random.next_number())),
        _ => Value::Untagged(Untagged::Texts((0..count).map(|_| text(random)).collect())),
    }
}
