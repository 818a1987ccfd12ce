//! The value type of all handles in the table, and a state machine for it.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};
use std::collections::HashMap;
use synod::consensus::replicated_log::StateMachine;
use synod::runtime::ByEncoding;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Item {
    pub number: u64,
    pub time: Micros,
    pub details: Option<ByEncoding<Details>>,
}

/// A time that is stored in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Micros(pub u64);

impl Serialize for Micros {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(self.0 / 1000)
    }
}

impl<'de> Deserialize<'de> for Micros {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        u64::deserialize(deserializer).map(|millis| Micros(millis.saturating_mul(1000)))
    }
}

/// It has neither `Ord` nor `Hash`, and each copy serializes its maps in another order.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Details {
    pub price: f64,
    pub time: Micros,
    stock: HashMap<String, Labels>,
    #[serde(flatten)]
    labels: HashMap<String, Value>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Labels {
    #[serde(flatten)]
    labels: HashMap<String, Value>,
}

pub fn item(number: u64) -> Item {
    Item { number, time: Micros(0), details: None }
}

/// Returns an item with a time of its own, and another in its details.
pub fn detailed(time: u64, time_in_details: u64) -> Item {
    let labels = || HashMap::from_iter((0..8).map(|at| (format!("label {at}"), json!([at, -0.5, null, { "a": "b" }]))));
    let stock = (0..8).map(|at| (format!("shop {at}"), Labels { labels: labels() })).collect();
    let details = Details { price: 0.1, time: Micros(time_in_details), stock, labels: labels() };
    Item { number: 100, time: Micros(time), details: Some(details.into()) }
}

/// `Item` in a later release.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LaterItem {
    number: u64,
    time: Micros,
    details: Option<ByEncoding<Details>>,
    note: Option<String>,
    #[serde(default = "default_priority")]
    priority: u8,
}

fn default_priority() -> u8 {
    5
}

impl From<Item> for LaterItem {
    fn from(Item { number, time, details }: Item) -> Self {
        LaterItem { number, time, details, note: None, priority: default_priority() }
    }
}

/// A list. Each command is appended, and returns what this replica has applied.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Items(pub Vec<Item>);

impl StateMachine for Items {
    type Command = Item;
    /// The times are plain numbers, which no encoding rounds.
    type Output = (u64, Option<u64>);
    type Part = Item;

    fn apply(&mut self, item: &Item) -> Self::Output {
        self.0.push(item.clone());
        times(item)
    }

    fn snapshot(&self) -> Vec<Item> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Item>) {
        self.0 = parts.cloned().collect();
    }
}

pub fn times(item: &Item) -> (u64, Option<u64>) {
    (item.time.0, item.details.as_ref().map(|details| details.time.0))
}
