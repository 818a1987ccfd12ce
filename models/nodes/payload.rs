//! The values of applications.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::value::RawValue;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use synod_problems::nodes::Numbered;

/// A value of an application: a string, or whatever other JSON stands for a value in a record.
///
/// A string is serialized, hashed and ordered like a `String`. In a format that is not self-describing, every value is
/// taken to be a string.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Payload {
    text: Arc<str>,
    is_json: bool,
}

impl Payload {
    /// Creates a string that begins with a number, padded to `size` bytes.
    pub fn numbered(number: u64, size: usize) -> Self {
        Payload { text: String::numbered(number, size).into(), is_json: false }
    }

    /// Returns the number with which the value begins; 0 if there is none.
    pub fn number(&self) -> u64 {
        self.text.split('.').next().and_then(|digits| digits.parse().ok()).unwrap_or_default()
    }
}

impl Numbered for Payload {
    fn numbered(number: u64, bytes: usize) -> Self {
        Payload::numbered(number, bytes)
    }

    fn number(&self) -> u64 {
        Payload::number(self)
    }
}

impl fmt::Debug for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_json { f.write_str(&self.text) } else { self.text.fmt(f) }
    }
}

impl Hash for Payload {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.text.hash(hasher);
    }
}

impl Serialize for Payload {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.is_json && serializer.is_human_readable() {
            RawValue::from_string(self.text.to_string()).map_err(serde::ser::Error::custom)?.serialize(serializer)
        } else {
            serializer.serialize_str(&self.text)
        }
    }
}

impl<'d> Deserialize<'d> for Payload {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        if !deserializer.is_human_readable() {
            return Ok(Payload { text: String::deserialize(deserializer)?.into(), is_json: false });
        }
        let json = Box::<RawValue>::deserialize(deserializer)?;
        Ok(match serde_json::from_str::<String>(json.get()) {
            Ok(text) => Payload { text: text.into(), is_json: false },
            Err(_) => Payload { text: json.get().into(), is_json: true },
        })
    }
}
