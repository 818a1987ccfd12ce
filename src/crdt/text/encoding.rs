//! The encoding of a run.
//!
//! Earlier releases would put an abbreviated position in the wrong place. So the text of such a run is written as bytes
//! that are not UTF-8, and those releases refuse it. All other runs have the encoding that serde derives.

use super::anchors::level;
use super::{Position, Run};
use crate::bytes::Bytes;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, SeqAccess, Visitor};
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// A byte that no UTF-8 contains.
const GUARD: u8 = 0xff;

impl Serialize for Run {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut run = serializer.serialize_struct("Run", 2)?;
        run.serialize_field("first", &self.first)?;
        match level(&self.first) {
            0 => run.serialize_field("text", &self.text)?,
            _ => run.serialize_field("text", &Bytes::from([&[GUARD], self.text.as_bytes()].concat()))?,
        }
        run.end()
    }
}

impl<'d> Deserialize<'d> for Run {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_struct("Run", &["first", "text"], RunVisitor)
    }
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Characters {
    Plain(String),
    Guarded(Bytes),
}

impl Characters {
    fn into_string<E: Error>(self) -> Result<String, E> {
        match self {
            Characters::Plain(text) => Ok(text),
            Characters::Guarded(bytes) => {
                let text = bytes.strip_prefix(&[GUARD]).and_then(|text| str::from_utf8(text).ok());
                text.map(String::from).ok_or_else(|| E::custom("the text of a run is not UTF-8"))
            }
        }
    }
}

struct RunVisitor;

impl<'d> Visitor<'d> for RunVisitor {
    type Value = Run;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a position and a text")
    }

    fn visit_seq<A: SeqAccess<'d>>(self, mut fields: A) -> Result<Run, A::Error> {
        let first = fields.next_element()?.ok_or_else(|| Error::missing_field("first"))?;
        let text = match level(&first) {
            0 => fields.next_element()?.map(Characters::Plain),
            _ => fields.next_element()?.map(Characters::Guarded),
        };
        Ok(Run { first, text: text.ok_or_else(|| Error::missing_field("text"))?.into_string()? })
    }

    fn visit_map<A: MapAccess<'d>>(self, fields: A) -> Result<Run, A::Error> {
        #[derive(Deserialize)]
        struct Named {
            first: Position,
            text: Characters,
        }
        let Named { first, text } = Named::deserialize(MapAccessDeserializer::new(fields))?;
        Ok(Run { first, text: text.into_string()? })
    }
}
