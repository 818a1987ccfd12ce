//! Makes the author of an edit apply it as its peers will decode it.
//!
//! An encoding may round a value, or skip a field. An author that kept the original would differ from its peers for
//! ever, with an equal version.

use crate::crdt::{Crdt, Dot, Mergeable, Refusal, Versioned};
use crate::runtime::host::{InitialValue, Members};
use crate::runtime::{Encoding, codec, node};
use crate::time::vector::VectorClock;
use serde::{Serialize, de::DeserializeOwned};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, OnceLock};

/// A CRDT whose updates are decoded before they are broadcast.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct AsDecoded<T> {
    pub value: T,
    pub host: Host,
}

/// The node's host, which knows the cluster's encoding. It is set before the first edit, and is no part of the value.
#[derive(Clone, Default)]
pub(super) struct Host(pub Arc<OnceLock<Arc<Members>>>);

impl Host {
    /// Returns the value that peers will decode, if they can.
    pub fn decoded<T: Serialize + DeserializeOwned>(&self, value: &T) -> Option<T> {
        // A replica that stores CBOR accepts values that it cannot send to a peer on postcard yet.
        let is_postcard = self.0.get().is_some_and(|members| members.encoding() == Encoding::Postcard);
        let in_postcard = is_postcard.then(|| Encoding::Postcard.decoded(value).ok()).flatten();
        in_postcard.or_else(|| Encoding::Cbor.decoded(value).ok())
    }
}

impl<T: Mergeable<Update: Serialize + DeserializeOwned>> Crdt for AsDecoded<T> {
    type Edit = T::Edit;
    type Update = T::Update;
    type Change = T::Change;

    fn prepare(&self, dot: Dot, edit: T::Edit) -> Result<T::Update, Refusal> {
        let update = self.value.prepare(dot, edit)?;
        // The storage reports an update that cannot be decoded, before anything is stored or sent.
        let Some(decoded) = self.host.decoded(&update) else { return Ok(update) };
        if decoded == update {
            // Equality may ignore what the encoding has changed.
            return Ok(decoded);
        }
        // The update was prepared for another key or element, so it has not observed the writes that it must replace.
        match T::edit_of(&decoded) {
            Some(edit) => self.value.prepare(dot, edit),
            None => Ok(decoded),
        }
    }

    fn apply(&mut self, dot: Dot, update: T::Update) -> Vec<T::Change> {
        self.value.apply(dot, update)
    }

    fn anticipate(&mut self, update: &T::Update) -> Option<Vec<T::Change>> {
        self.value.anticipate(update)
    }
}

impl<T: Mergeable<Update: Serialize + DeserializeOwned>> Mergeable for AsDecoded<T> {
    type Part = T::Part;

    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<T::Change> {
        self.value.merge(version, &Versioned { version: other.version.clone(), value: other.value.value.clone() })
    }

    fn parts(&self) -> Vec<T::Part> {
        self.value.parts()
    }

    /// The result is only merged into the replica's value, so it needs no host.
    fn from_parts(parts: &[T::Part]) -> Self {
        AsDecoded { value: T::from_parts(parts), host: Host::default() }
    }
}

/// Returns an initial value as it would arrive in a snapshot, and its description for the host.
pub(super) fn initial<T: Mergeable<Part: Serialize + DeserializeOwned>>(
    value: T,
) -> Result<(T, InitialValue), node::Error> {
    let parts = value.parts();
    let description = InitialValue::new(&parts, |one, other| {
        let decode = |bytes| codec::decode::<Vec<T::Part>>(bytes).ok().map(|parts| T::from_parts(&parts));
        Some(decode(one)? == decode(other)?)
    })?;
    // An application's type may have fields that it keeps out of its parts, such as a limit.
    if T::from_parts(&parts) != value {
        return Ok((value, description));
    }
    Ok((T::from_parts(&description.decoded::<Vec<T::Part>>()?), description))
}

impl fmt::Debug for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Host")
    }
}

impl PartialEq for Host {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Host {}

impl PartialOrd for Host {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Host {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl Hash for Host {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
