//! Encodes a response in chunks, from keys and values that it shares with the store.
//!
//! In JSON, a value is a string if it is valid UTF-8, and base64 otherwise.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::collections::VecDeque;
use std::sync::Arc;
use synod::service::key_value::{Bytes, Held, Key};

/// A chunk ends as soon as it has this size.
pub const CHUNK_BYTES: usize = 16 << 10;

/// The bytes of a value that are encoded at once. It is a multiple of 3, so that base64 needs no padding in between.
const SLICE_BYTES: usize = 3 << 10;

/// The remainder of a response.
#[derive(Default)]
pub struct Encoder(VecDeque<Part>);

enum Part {
    Literal(String),
    Comma,
    Key(Key),
    Entry(Key, Option<Held>),
    Value { bytes: Bytes, encoding: Encoding, offset: usize },
}

#[derive(Clone, Copy)]
enum Encoding {
    Raw,
    Text,
    Base64,
}

/// An allocation that a response keeps alive.
pub struct Allocation {
    pub address: usize,
    pub bytes: usize,
    /// The number of references to it in the whole process.
    pub references: usize,
}

impl Encoder {
    /// Encodes a value as it is.
    pub fn raw(bytes: Bytes) -> Self {
        Encoder([Part::Value { bytes, encoding: Encoding::Raw, offset: 0 }].into())
    }

    pub fn literal(text: String) -> Self {
        Encoder([Part::Literal(text)].into())
    }

    /// Encodes a JSON array of keys, between two literals.
    pub fn keys(before: String, keys: impl IntoIterator<Item = Key>, after: String) -> Self {
        Self::array(before, keys.into_iter().map(Part::Key), after)
    }

    /// Encodes a JSON array of keys with their versions and values, between two literals. Both are null if a key is
    /// absent.
    pub fn entries(before: String, entries: impl IntoIterator<Item = (Key, Option<Held>)>, after: String) -> Self {
        Self::array(before, entries.into_iter().map(|(key, held)| Part::Entry(key, held)), after)
    }

    fn array(before: String, elements: impl Iterator<Item = Part>, after: String) -> Self {
        let mut parts = VecDeque::from([Part::Literal(before + "[")]);
        parts.extend(elements.flat_map(|element| [Part::Comma, element]).skip(1));
        parts.push_back(Part::Literal(format!("]{after}")));
        Encoder(parts)
    }

    pub fn is_done(&self) -> bool {
        self.0.is_empty()
    }

    pub fn next_chunk(&mut self) -> Vec<u8> {
        let mut chunk = Vec::new();
        while chunk.len() < CHUNK_BYTES
            && let Some(part) = self.0.pop_front()
        {
            match part {
                Part::Literal(text) => chunk.extend(text.as_bytes()),
                Part::Comma => chunk.push(b','),
                Part::Key(key) => chunk.extend(quoted(&key).as_bytes()),
                Part::Entry(key, held) => self.begin_entry(&quoted(&key), held, &mut chunk),
                Part::Value { bytes, encoding, offset } => {
                    let offset = offset + encoding.encode_slice(&bytes[offset..], &mut chunk);
                    if offset < bytes.len() {
                        self.0.push_front(Part::Value { bytes, encoding, offset });
                    }
                }
            }
        }
        chunk
    }

    /// Encodes an entry up to its value, and leaves the rest for later.
    fn begin_entry(&mut self, key: &str, held: Option<Held>, chunk: &mut Vec<u8>) {
        let Some(Held { version, value }) = held else {
            return chunk.extend(format!(r#"{{"key":{key},"value":null,"version":null}}"#).as_bytes());
        };
        let (before, encoding, after) = match std::str::from_utf8(&value) {
            Ok(_) => (format!(r#"{{"key":{key},"value":""#), Encoding::Text, String::new()),
            Err(_) => (r#"{"base64":""#.to_string(), Encoding::Base64, format!(r#","key":{key}"#)),
        };
        chunk.extend(before.as_bytes());
        self.0.push_front(Part::Literal(format!(r#""{after},"version":"{version}"}}"#)));
        self.0.push_front(Part::Value { bytes: value, encoding, offset: 0 });
    }

    /// Returns the keys and values that are not encoded yet.
    pub fn allocations(&self) -> impl Iterator<Item = Allocation> {
        let of =
            |bytes: &[u8], references| Allocation { address: bytes.as_ptr().addr(), bytes: bytes.len(), references };
        let parts = self.0.iter().map(|part| match part {
            Part::Literal(_) | Part::Comma => (None, None),
            Part::Key(key) => (Some(key), None),
            Part::Entry(key, held) => (Some(key), held.as_ref().map(|held| &held.value)),
            Part::Value { bytes, .. } => (None, Some(bytes)),
        });
        parts.flat_map(move |(key, value)| {
            let key = key.map(|key| of(key.as_bytes(), Arc::strong_count(key)));
            key.into_iter().chain(value.map(|value| of(value, value.reference_count())))
        })
    }
}

impl Encoding {
    /// Encodes a prefix of `rest`, and returns its length.
    fn encode_slice(self, rest: &[u8], chunk: &mut Vec<u8>) -> usize {
        let mut slice = &rest[..rest.len().min(SLICE_BYTES)];
        match self {
            Encoding::Raw => {
                slice = &rest[..rest.len().min(CHUNK_BYTES)];
                chunk.extend(slice);
            }
            Encoding::Base64 => chunk.extend(STANDARD.encode(slice).as_bytes()),
            Encoding::Text => {
                // The slice may end within a character.
                let text = slice.utf8_chunks().next().map_or("", |text| text.valid());
                let quoted = quoted(text);
                chunk.extend(&quoted.as_bytes()[1..quoted.len() - 1]);
                slice = text.as_bytes();
            }
        }
        slice.len()
    }
}

fn quoted(text: &str) -> String {
    serde_json::to_string(text).expect("a string is valid JSON")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn encode(mut encoder: Encoder) -> Vec<u8> {
        let mut all = Vec::new();
        while !encoder.is_done() {
            let chunk = encoder.next_chunk();
            assert!(chunk.len() < CHUNK_BYTES + 6 * SLICE_BYTES);
            all.extend(chunk);
        }
        all
    }

    #[test]
    fn chunks_add_up_to_what_serde_json_writes() {
        let key = "a\"\n/é";
        let mut texts = vec![String::new(), "\0".repeat(100_000)];
        texts.extend((0..4).map(|shift| "x".repeat(shift) + &"🦀\"é\\".repeat(9_000)));
        let blobs = [1, SLICE_BYTES, 50_000, 50_001, 50_002].map(|length| vec![0xff; length]);

        let values = texts.iter().map(Bytes::from).chain(blobs.iter().map(Bytes::from));
        let entries = values.map(|value| Some(Held { version: 7, value })).chain([None]);
        let encoder = Encoder::entries(String::new(), entries.map(|held| (Key::from(key), held)), String::new());

        let mut expected =
            Vec::from_iter(texts.iter().map(|text| json!({ "key": key, "value": text, "version": "7" })));
        expected
            .extend(blobs.iter().map(|blob| json!({ "base64": STANDARD.encode(blob), "key": key, "version": "7" })));
        expected.push(json!({ "key": key, "value": null, "version": null }));
        assert!(encode(encoder) == json!(expected).to_string().as_bytes());
    }

    #[test]
    fn keys_and_raw_values_are_encoded_whole() {
        let keys = |keys: &[&str]| encode(Encoder::keys("<".into(), keys.iter().copied().map(Key::from), ">".into()));
        assert_eq!((keys(&[]), keys(&["a", "\""])), (b"<[]>".to_vec(), br#"<["a","\""]>"#.to_vec()));
        let value = Vec::from_iter((0..100_000).map(|byte| byte as u8));
        assert!(encode(Encoder::raw(Bytes::from(&value))) == value);
    }
}
