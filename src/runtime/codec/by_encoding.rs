//! A wrapper that gives any serde type the order and the hash that algorithms require.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

/// The name of the newtype within which the [earlier canonical form](super::earlier_canonical) sorts flattened fields.
pub(super) const NAME: &str = "synod::ByEncoding";

/// A value that is compared and hashed by its encoding. With it, CRDTs, Dynamo, PBFT and Spanner take serde types that
/// lack `Ord` or `Hash`, such as `f64`, `HashMap` and `serde_json::Value`.
///
/// ```no_run
/// use serde_json::{Value, json};
/// use synod::runtime::{ByEncoding, Config, crdt::Map};
///
/// # async fn example(config: Config) -> Result<(), Box<dyn std::error::Error>> {
/// let settings = Map::<String, ByEncoding<Value>>::open(Default::default(), config, "settings").await?;
/// settings.insert("sound".into(), json!({ "volume": 0.7 }).into()).await?;
/// let sound = settings.get(&"sound".into()).await?;
/// assert!(sound.is_some_and(|sound| sound["volume"] == 0.7));
/// # Ok(())
/// # }
/// ```
///
/// It is stored and sent exactly like `T`, and keeps a copy of the encoding in memory. Clones share both.
///
/// Two values are equal if their CBOR is, apart from the order in any map, a `HashSet` or flattened fields. So a NaN
/// equals itself, and `0.0` differs from `-0.0`. The order is the same in every process, but is not that of `T`.
///
/// A set with a serializer of its own counts as a list. Make it a `BTreeSet`: a handle refuses a value whose decoded
/// copies differ, but the copies of a small hash set can be equal by chance.
pub struct ByEncoding<T>(Arc<Encoded<T>>);

struct Encoded<T> {
    value: T,
    /// Empty if the value cannot be encoded. No handle stores such a value.
    bytes: Box<[u8]>,
}

impl<T: Serialize> ByEncoding<T> {
    /// Wraps a value, which encodes it.
    pub fn new(value: T) -> Self {
        let bytes = super::canonical(&value).unwrap_or_default().into();
        ByEncoding(Arc::new(Encoded { value, bytes }))
    }
}

impl<T: Clone> ByEncoding<T> {
    /// Returns the value. It is cloned if a clone of the wrapper still exists.
    pub fn into_inner(self) -> T {
        Arc::try_unwrap(self.0).map_or_else(|shared| shared.value.clone(), |encoded| encoded.value)
    }
}

impl<T: Serialize> From<T> for ByEncoding<T> {
    fn from(value: T) -> Self {
        Self::new(value)
    }
}

impl<T: Serialize + Default> Default for ByEncoding<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T> Deref for ByEncoding<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0.value
    }
}

impl<T> Clone for ByEncoding<T> {
    fn clone(&self) -> Self {
        ByEncoding(self.0.clone())
    }
}

impl<T: fmt::Debug> fmt::Debug for ByEncoding<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.value.fmt(f)
    }
}

impl<T> PartialEq for ByEncoding<T> {
    fn eq(&self, other: &Self) -> bool {
        self.0.bytes == other.0.bytes
    }
}

impl<T> Eq for ByEncoding<T> {}

impl<T> PartialOrd for ByEncoding<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Ord for ByEncoding<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.bytes.cmp(&other.0.bytes)
    }
}

/// The hash determines the place of a key in Dynamo, so it must never change.
impl<T> Hash for ByEncoding<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.bytes.hash(hasher);
    }
}

impl<T: Serialize> Serialize for ByEncoding<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_newtype_struct(NAME, &self.0.value)
    }
}

impl<'de, T: Serialize + Deserialize<'de>> Deserialize<'de> for ByEncoding<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        T::deserialize(deserializer).map(Self::new)
    }
}
