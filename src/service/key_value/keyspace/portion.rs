//! The parts of a snapshot of a [`Keyspace`](super::Keyspace), and their format.
//!
//! A part with keys serializes like a [`Part`] of a [`KeyValue`](super::super::KeyValue), so older releases can read
//! the snapshot of a store that has never used a transaction, a lease or an idempotency key. Every other part begins
//! with a key that is not valid UTF-8, so that an older release rejects it instead of misreading it.

use super::super::Key;
use super::super::Part;
use super::answers::{Answer, NumberedAnswer};
use super::leases::Term;
use crate::service::idempotency::{Clock, Record, Retention};
use serde::de::{Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::sync::Arc;

/// One part of a snapshot, of at most about [`PART`](super::super::PART) bytes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Portion {
    /// Keys with their values.
    Keys(Part),
    /// Cached replies or leases.
    Beside(Beside),
}

/// Snapshot state other than keys and values. New variants must be added at the end.
#[non_exhaustive]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Beside {
    /// The newest version whose cached reply has been evicted, if any.
    Forgotten(Option<u64>),
    /// The replies of a store that has no retention, by idempotency key.
    Answers(Vec<(Arc<str>, NumberedAnswer)>),
    /// Leases.
    Leases(Vec<Term>),
    /// Keys with the IDs of the leases that they are attached to. In a snapshot, these parts follow the leases.
    Ends(Vec<(Key, u64)>),
    /// The store [awaits](super::Keyspace::awaits_advance) a new version.
    Restored,
    /// The last retention of idempotency keys, and the clock on which they expire.
    Retention(Retention, Clock),
    /// The replies of a store that has a retention, by idempotency key.
    Retained(Vec<(Arc<str>, Record<Answer>)>),
}

/// The number of writes in a part without keys, which no store reaches.
const NO_KEYS: u64 = u64::MAX;

/// As an earlier version reads it: one key of one byte, which is not valid UTF-8.
const NO_TEXT: (u8, u8, u8) = (1, 1, 0xff);

const FIELDS: &[&str] = &["writes", "entries", "no_text", "beside"];

impl Serialize for Portion {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Portion::Keys(part) => part.serialize(serializer),
            Portion::Beside(beside) => {
                let mut written = serializer.serialize_struct("Part", 3)?;
                written.serialize_field("writes", &NO_KEYS)?;
                written.serialize_field("no_text", &NO_TEXT)?;
                written.serialize_field("beside", beside)?;
                written.end()
            }
        }
    }
}

impl<'d> Deserialize<'d> for Portion {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_struct("Part", FIELDS, Written)
    }
}

struct Written;

impl<'d> Visitor<'d> for Written {
    type Value = Portion;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a snapshot part")
    }

    /// Reads a format without names of fields, where the number of writes shows what follows.
    fn visit_seq<A: SeqAccess<'d>>(self, mut fields: A) -> Result<Portion, A::Error> {
        let missing = || A::Error::custom("the snapshot part is truncated");
        let writes = fields.next_element()?.ok_or_else(missing)?;
        if writes != NO_KEYS {
            return Ok(Portion::Keys(Part { writes, entries: fields.next_element()?.ok_or_else(missing)? }));
        }
        let _: (u8, u8, u8) = fields.next_element()?.ok_or_else(missing)?;
        fields.next_element()?.map(Portion::Beside).ok_or_else(missing)
    }

    fn visit_map<A: MapAccess<'d>>(self, mut fields: A) -> Result<Portion, A::Error> {
        let (mut writes, mut entries, mut beside) = (None, None, None);
        while let Some(name) = fields.next_key::<String>()? {
            match name.as_str() {
                "writes" => writes = Some(fields.next_value()?),
                "entries" => entries = Some(fields.next_value()?),
                "beside" => beside = Some(fields.next_value()?),
                _ => _ = fields.next_value::<IgnoredAny>()?,
            }
        }
        match (beside, writes, entries) {
            (Some(beside), ..) => Ok(Portion::Beside(beside)),
            (None, Some(writes), Some(entries)) => Ok(Portion::Keys(Part { writes, entries })),
            _ => Err(A::Error::custom("a snapshot part must have either `writes` and `entries`, or `beside`")),
        }
    }
}
