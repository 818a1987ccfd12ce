//! The encoding of a run.
//!
//! Earlier releases would put an abbreviated position in the wrong place. So the text of such a run is written as bytes
//! that are not UTF-8, and those releases refuse it. The text of a [pack](super::packed) begins with another such byte,
//! which the releases that know only the first refuse too. All other runs have the encoding that serde derives.

use super::anchors::level;
use super::packed::{is_pack, unpack};
use super::{Position, Run};
use crate::bytes::Bytes;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, SeqAccess, Visitor};
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// Returns the byte before the text of a run, if it needs one. No UTF-8 contains these bytes.
fn guard(first: &Position) -> Option<u8> {
    if is_pack(first) { Some(0xfe) } else { (level(first) > 0).then_some(0xff) }
}

impl Serialize for Run {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut run = serializer.serialize_struct("Run", 2)?;
        run.serialize_field("first", &self.first)?;
        match guard(&self.first) {
            None => run.serialize_field("text", &self.text)?,
            Some(guard) => run.serialize_field("text", &Bytes::from([&[guard], self.text.as_bytes()].concat()))?,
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
    fn into_run<E: Error>(self, first: Position) -> Result<Run, E> {
        let text = match self {
            Characters::Plain(text) => text,
            Characters::Guarded(bytes) => {
                let text = guard(&first).and_then(|guard| str::from_utf8(bytes.strip_prefix(&[guard])?).ok());
                text.map(String::from).ok_or_else(|| E::custom("the text of a run is not UTF-8"))?
            }
        };
        if is_pack(&first) && unpack(&text).is_none() {
            return Err(E::custom("the packed runs of a text are malformed"));
        }
        Ok(Run { first, text })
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
        let text = match guard(&first) {
            None => fields.next_element()?.map(Characters::Plain),
            Some(_) => fields.next_element()?.map(Characters::Guarded),
        };
        text.ok_or_else(|| Error::missing_field("text"))?.into_run(first)
    }

    fn visit_map<A: MapAccess<'d>>(self, fields: A) -> Result<Run, A::Error> {
        #[derive(Deserialize)]
        struct Named {
            first: Position,
            text: Characters,
        }
        let Named { first, text } = Named::deserialize(MapAccessDeserializer::new(fields))?;
        text.into_run(first)
    }
}
