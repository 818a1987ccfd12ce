//! The encodings of an application's values. Every value is decoded again before it is used.
//!
//! # The mapping of serde to CBOR
//!
//! minicbor reads and writes the items. The mapping is the usual one, with names for fields and variants and with the
//! human-readable form of types that have two, because serde's tagged enums and flattened fields assume that form.
//! It differs where the usual one loses information or space:
//!
//! | value | CBOR |
//! | --- | --- |
//! | `None`, `()` | null, undefined |
//! | `Some(x)` | `x`, after the tag [`SOME`] if it is null, undefined or has that tag |
//! | `f32`, `f64` | a float of that width, with the same bits |
//! | a sequence of `u8` | a typed array of RFC 8746 |
//! | a value that only postcard can decode, such as one with other names for reading | [`EMBEDDED`], and its postcard |

mod bounded;
mod by_encoding;
mod de;
mod defaults;
mod digest;
mod dropped;
mod input;
mod item;
mod large;
mod new_fields;
mod new_variants;
#[cfg(feature = "simulation")]
mod order;
mod ser;
mod shape;
mod specimen;
#[cfg(test)]
mod tests;
pub(in crate::runtime) mod type_trace;

pub(super) use bounded::decode_bounded;
pub use by_encoding::ByEncoding;
pub(super) use digest::Digest;
pub(super) use large::cbor_length;
pub(super) use new_fields::without_new_fields;
pub(super) use new_variants::{Variant, new_variant};
pub(super) use shape::{Format, Shape};
pub(super) use specimen::{Fingerprint, Specimen, specimen};

use super::env::stack::StackLimit;
use defaults::Truncated;
use input::Input;
use ser::{Sorted, Writer};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::any::type_name;
use std::fmt::{self, Display};
use std::mem::take;
use std::ops::Range;
use synod_core::runtime::round_trip;

/// A private tag. It spells "SO".
const SOME: u64 = 0x534f;

const BYTE_ARRAY: u64 = 64;

/// No CBOR item begins with this byte.
pub(super) const EMBEDDED: u8 = 0xff;

/// The format in which a cluster stores and sends the application's values; see
/// [`Config::encoding`](super::Config::encoding).
///
/// To found a cluster with postcard, set that field; `open` then refuses types that postcard cannot decode. A new
/// member adopts its cluster's encoding. A node on postcard stores in CBOR what only that can hold, if a converted peer
/// sends it. PBFT always uses CBOR, and `spanner::Server::create` uses postcard.
///
/// # Nesting
///
/// A value is too deep if encoding or decoding it takes more stack than this:
///
/// | value | limit |
/// | --- | --- |
/// | a replica's state in memory | 8 MiB |
/// | a value of a CRDT, Dynamo or PBFT | 256 KiB |
/// | any other value | 512 KiB |
///
/// A machine in memory reserves 128 MiB of address space for its stack. If `ulimit` forbids that, its limit is 512 KiB.
///
/// Each level inside a tagged or untagged enum, a flattened field or a `serde_json::Value` counts as 3 KiB, so 512 KiB
/// allow 170 levels. A type that needs over 12 KiB for each level can still overflow the stack. With postcard, only a
/// `MemoryStateMachine` and received messages (1.5 MiB) have a limit.
///
/// # Changed types
///
/// In CBOR, an `open` fails if a type would drop a stored value. Synod decodes each value and encodes it again. If a
/// stored value is then missing from its place, Synod changes that value in a copy, and decodes the copy. The value is
/// dropped if the result is the same.
///
/// In large data the values of one field are changed together, so the number of decodings does not grow with the number
/// of records. A refusal is always confirmed on a single value. The check can miss a loss in these cases:
///
/// - The data is in postcard. That includes a value that only postcard can decode, and a command that is too large with
///   its names.
/// - In large data, several structs or variants have a field of the same name at the same depth, and only some drop it.
///   The loss is missed if the others validate the field and neither path nor tag tells them apart. It is also missed
///   if the others' values change several places each, and so make up for the dropped ones.
/// - In a collection that the type reorders or normalizes, one variant drops a field, and another gains a field with
///   that name whose default is that value.
///
/// In such a collection, a field with `skip_deserializing` below a renamed one can be refused although it is
/// recomputed.
///
/// Dynamo, Spanner and CRDTs decode their whole directory when they open, and reject messages that they cannot decode.
/// They also record the structure of their types. They refuse a change of a key type, or of any type in postcard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Encoding {
    /// CBOR, with the names of fields and variants. It supports serde's attributes, and types such as
    /// `serde_json::Value`. New clusters use it by default.
    Cbor,
    /// Postcard, which is smaller, has no names, and [does not support every type](super::round_trip).
    Postcard,
}

/// The reason why a value cannot be encoded or decoded.
#[derive(Debug)]
pub(crate) enum Error {
    TooDeep,
    Other(Box<str>),
}

impl Encoding {
    pub(super) fn encode<T: Serialize + DeserializeOwned>(self, value: &T) -> Result<Vec<u8>, Error> {
        let mut encoder = Encoder::new(self);
        encoder.encode(value)?;
        Ok(encoder.bytes)
    }

    /// Converts a value in this encoding to the form that [`decode`] reads.
    pub(super) fn embed(self, mut bytes: Vec<u8>) -> Vec<u8> {
        if self == Encoding::Postcard {
            bytes.reserve_exact(1);
            bytes.insert(0, EMBEDDED);
        }
        bytes
    }

    /// The inverse of [`embed`](Self::embed). Returns `None` if the value is CBOR, and this encoding is not.
    pub(super) fn extract(self, bytes: &[u8]) -> Option<&[u8]> {
        if self == Encoding::Postcard { bytes.strip_prefix(&[EMBEDDED]) } else { Some(bytes) }
    }

    /// Returns the encoding of an [embedded](Self::embed) value.
    pub(super) fn of(bytes: &[u8]) -> Self {
        if bytes.starts_with(&[EMBEDDED]) { Encoding::Postcard } else { Encoding::Cbor }
    }

    /// The encoding of records and peers that name none.
    pub(super) fn released() -> Self {
        Encoding::Postcard
    }
}

/// The entry points of the target `values` in `proofs/fuzz`.
#[cfg(fuzzing)]
#[doc(hidden)]
impl Encoding {
    pub fn fuzz_encode<T: Serialize + DeserializeOwned>(self, value: &T) -> Result<Vec<u8>, String> {
        self.encode(value).map(|bytes| self.embed(bytes)).map_err(|error| error.to_string())
    }

    pub fn fuzz_decode<T: Serialize + DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
        decode(bytes).map_err(|error| error.to_string())
    }
}

/// Encodes many values with the same buffers.
pub(super) struct Encoder {
    encoding: Encoding,
    bytes: Vec<u8>,
    scratch: Vec<u8>,
    /// The first [varying](crate::copies::varying) field of the last value, if that is CBOR.
    pub varying: Option<Range<usize>>,
}

impl Encoder {
    pub fn new(encoding: Encoding) -> Self {
        Encoder { encoding, bytes: Vec::with_capacity(256), scratch: Vec::new(), varying: None }
    }

    /// Encodes a value, unless it would be decoded as something else.
    pub fn encode<T: Serialize + DeserializeOwned>(&mut self, value: &T) -> Result<&[u8], Error> {
        match self.encoding {
            Encoding::Postcard => self.postcard(&[], value)?,
            Encoding::Cbor => match self.cbor(value) {
                Err(error @ Error::Other(_)) => self.postcard(&[EMBEDDED], value).or(Err(error))?,
                result => result?,
            },
        }
        Ok(&self.bytes)
    }

    /// Encodes a value in the form that [`decode`] reads. It is CBOR if postcard cannot hold it, as can happen to the
    /// values of a peer that has been converted.
    pub fn embedded<T: Serialize + DeserializeOwned>(&mut self, value: &T) -> Result<&[u8], Error> {
        match self.encoding {
            Encoding::Cbor => return self.encode(value),
            Encoding::Postcard => self.postcard(&[EMBEDDED], value).or_else(|_| self.cbor(value))?,
        }
        Ok(&self.bytes)
    }

    fn cbor<T: Serialize + DeserializeOwned>(&mut self, value: &T) -> Result<(), Error> {
        let (bytes, varying) = Writer::new(take(&mut self.bytes), None).write(value)?;
        let (copy, _) = de::read::<T>(Input::new(&bytes), StackLimit::for_writing())?;
        self.scratch.clear();
        self.scratch.reserve(bytes.len());
        (self.scratch, _) = Writer::new(take(&mut self.scratch), None).write(&copy)?;
        (self.bytes, self.varying) = (bytes, varying);
        round_trip::compare(Some(&self.scratch), &self.bytes).map_err(|_| Error::changed())
    }

    fn postcard<T: Serialize + DeserializeOwned>(&mut self, prefix: &[u8], value: &T) -> Result<(), Error> {
        self.varying = None;
        prefix.clone_into(&mut self.bytes);
        self.scratch.clear();
        postcard::to_extend(value, &mut self.bytes).map_err(|error| match error {
            postcard::SerializerError::SeqLengthUnknown => {
                Error::needs_names(&"the length of a sequence or map must be known")
            }
            _ => Error::needs_names(&"the value cannot be serialized"),
        })?;
        let bytes = &self.bytes[prefix.len()..];
        self.scratch.reserve(bytes.len());
        let copy = postcard::take_from_bytes::<T>(bytes).ok().filter(|(_, rest)| rest.is_empty());
        let again = copy.and_then(|(copy, _)| postcard::to_extend(&copy, &mut self.scratch).ok());
        round_trip::compare(again.map(|()| &self.scratch[..]), bytes).map_err(|error| Error::needs_names(&error))
    }
}

/// Decodes CBOR or embedded postcard. Fails if the type would [drop](dropped) a part of a value in CBOR.
pub(super) fn decode<T: Serialize + DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    if let Some(bytes) = Encoding::Postcard.extract(bytes) {
        return decode_postcard(bytes);
    }
    let (value, may_have_dropped) = de::read::<T>(Input::new(bytes), StackLimit::for_reading())?;
    match rewrite(&value, bytes) {
        Ok(None) => {}
        Ok(Some(written)) => dropped::check(bytes, &written, &recode::<T>)?,
        // A variant that is no longer written may still be read.
        Err(_) if !may_have_dropped => {}
        Err(error) => return Err(error),
    }
    Ok(value)
}

/// Returns the CBOR of a value, unless that is `stored`. It then takes no memory.
fn rewrite<T: Serialize>(value: &T, stored: &[u8]) -> Result<Option<Vec<u8>>, Error> {
    let mut equal = 0;
    let mut written: Option<Vec<u8>> = None;
    let mut sink = |block: &[u8]| match &mut written {
        Some(written) => written.extend_from_slice(block),
        None if stored[equal..].starts_with(block) => equal += block.len(),
        None => written = Some([&stored[..equal], block].concat()),
    };
    Writer::new(Vec::with_capacity(stored.len().min(4096)), Some(&mut sink)).for_reading().write(value)?;
    // No item is the beginning of another.
    Ok(written)
}

fn recode<T: Serialize + DeserializeOwned>(bytes: &[u8]) -> Result<Vec<u8>, Error> {
    let (value, _) = de::read::<T>(Input::new(bytes), StackLimit::for_reading())?;
    Ok(Writer::new(Vec::with_capacity(bytes.len()), None).for_reading().write(&value)?.0)
}

/// Returns bytes that identify a value in every process: its CBOR, with the entries of maps and hash sets sorted.
pub(super) fn canonical<T: Serialize>(value: &T) -> Result<Vec<u8>, Error> {
    Ok(Writer::new(Vec::new(), None).for_reading().sorting(Sorted::AllMaps).write(value)?.0)
}

/// Like [`canonical`], in the form that the PBFT clusters of Synod 0.1.1 have signed.
pub(super) fn earlier_canonical<T: Serialize>(value: &T) -> Result<Vec<u8>, Error> {
    Ok(Writer::new(Vec::new(), None).for_reading().sorting(Sorted::HashContainers).write(value)?.0)
}

/// Fails if a decoded value and its own decoded copy have different [canonical] bytes, as peers then would.
pub(super) fn check_stable<T: Serialize>(decoded: &T, copy: &T) -> Result<(), Error> {
    if canonical(decoded)? == canonical(copy)? {
        return Ok(());
    }
    let remedy = "if it has a hash set with a serializer of its own, use a BTreeSet";
    Err(Error::new(&format_args!("its bytes change each time it is decoded and encoded again; {remedy}")))
}

/// Fields that are missing at the end get their `#[serde(default)]`.
fn decode_postcard<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    let decoded = postcard::take_from_bytes(bytes).or_else(|error| {
        let mut truncated = Truncated(bytes);
        T::deserialize(&mut truncated)
            .map(|value| (value, truncated.0))
            .or(Err(Error::new(&crate::encoding::cause(&error))))
    });
    match decoded? {
        (value, []) => Ok(value),
        (_, rest) => Err(Error::new(&format_args!("{} bytes are left over", rest.len()))),
    }
}

/// Fails if samples show that postcard cannot decode the type. That is an early warning; each value is checked too.
pub(super) fn check_postcard<T: Serialize + DeserializeOwned>() -> Result<(), String> {
    let mut is_misread = false;
    let trace = type_trace::trace(|sample: T| is_misread |= Encoding::Postcard.encode(&sample).is_err());
    if is_misread || trace.needs_names {
        return Err(format!("postcard cannot decode every {}; use Encoding::Cbor", type_name::<T>()));
    }
    Ok(())
}

impl Error {
    #[cold]
    fn new(reason: &dyn Display) -> Self {
        Error::Other(reason.to_string().into())
    }

    pub(super) fn changed() -> Self {
        Error::new(&"the value would deserialize to a different value")
    }

    fn needs_names(cause: &dyn Display) -> Self {
        Error::new(&format_args!("the cluster uses postcard, in which {cause}"))
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Error::TooDeep => "the value is nested too deeply; store a chain as a sequence",
            Error::Other(reason) => reason,
        })
    }
}

impl std::error::Error for Error {}

impl serde::ser::Error for Error {
    fn custom<T: Display>(reason: T) -> Self {
        Error::new(&reason)
    }
}

impl serde::de::Error for Error {
    fn custom<T: Display>(reason: T) -> Self {
        Error::new(&reason)
    }
}
