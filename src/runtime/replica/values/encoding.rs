//! The encoding of commands and snapshots.
//!
//! A command is encoded once, on the replica that proposes it; the log, the messages and the storage share those bytes.
//! The parts of a snapshot are encoded as one stream and split into chunks, so message size is independent of part
//! size.
//!
//! Entries of the log name their encoding in the [tag](super::tag::Tag), and so do the transfers of Synod 0.1.1.
//! Everywhere else postcard is [embedded](Encoding::embed), so that a value can be decoded without knowing its source.

use crate::random::Random;
use crate::runtime::codec::{self, EMBEDDED, Encoder, Encoding};
use crate::runtime::replica::COMMAND_LIMIT;
use crate::runtime::replica::error::MachineError;
use serde::de::{DeserializeOwned, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::any::type_name;
use std::sync::Arc;
use std::{fmt, iter};

/// The bytes that a command is assumed to take besides its encoding.
pub(crate) const OVERHEAD: u64 = 128;

/// In a stream, each part follows its length in four bytes. A part that is too long for those follows these bytes, and
/// its length in eight. No encoded value begins with the fifth, so a part of exactly `u32::MAX` bytes that Synod 0.1.1
/// has stored is still read, and that release fails to decode a longer one.
const LONG: [u8; 5] = [0xff, 0xff, 0xff, 0xff, 0xfd];

/// The first byte of the runtime's own data in a stream. Neither CBOR nor embedded postcard begins with it.
pub(crate) const RUNTIME: u8 = 0xfe;

/// A snapshot, as it is sent and stored.
pub(crate) type Chunks<'c> = Box<dyn Iterator<Item = Result<Blob, MachineError>> + 'c>;

/// The snapshot of a machine in memory.
pub(crate) type OwnedChunks = Box<dyn Iterator<Item = Result<Blob, MachineError>> + Send>;

/// A snapshot, as the encoding of each part.
pub(crate) type Parts<'p> = &'p mut dyn Iterator<Item = Result<Vec<u8>, MachineError>>;

/// Parts or commands, with embedded postcard.
pub(crate) type Values = Box<dyn Iterator<Item = Result<Vec<u8>, MachineError>>>;

/// Bytes that clones share.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Blob(Arc<[u8]>);

impl Blob {
    /// Encodes a command. One that is too large with its names falls back to postcard.
    pub fn encode<C: Serialize + DeserializeOwned>(command: &C, encoding: Encoding) -> Result<Self, String> {
        let mut bytes = encode(command, encoding)?;
        if bytes.len() > COMMAND_LIMIT && encoding == Encoding::Cbor {
            bytes = encode(command, Encoding::Postcard).unwrap_or(bytes);
        }
        Ok(bytes[..].into())
    }

    pub fn decode<C: Serialize + DeserializeOwned>(&self) -> Result<C, MachineError> {
        decode(&self.0)
    }

    pub fn recode<C: Serialize + DeserializeOwned>(&self, encoding: Encoding) -> Result<Self, MachineError> {
        Ok(Blob::encode(&self.decode::<C>()?, encoding)?)
    }

    /// See [`Encoding::extract`].
    pub fn extract(self, encoding: Encoding) -> Option<Self> {
        if encoding == Encoding::Cbor { Some(self) } else { encoding.extract(&self.0).map(Blob::from) }
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns the bytes that this counts for in queues, messages and the log.
    pub fn weight(&self) -> u64 {
        self.0.len() as u64 + OVERHEAD
    }
}

/// Encodes a value, unless it would be decoded as something else: in the log, it would stop every replica.
pub(crate) fn encode<T: Serialize + DeserializeOwned>(value: &T, encoding: Encoding) -> Result<Vec<u8>, String> {
    encoding.encode(value).map(|bytes| encoding.embed(bytes)).map_err(|error| error.to_string())
}

pub(crate) fn decode<T: Serialize + DeserializeOwned>(bytes: &[u8]) -> Result<T, MachineError> {
    codec::decode(bytes).map_err(|cause| Undecodable(format!("cannot decode a {} ({cause})", type_name::<T>())).into())
}

/// The error of a value that this program's types cannot read, with its cause. A start knows a more exact remedy.
#[derive(Debug)]
pub(crate) struct Undecodable(pub String);

impl fmt::Display for Undecodable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; run a version of the program that knows all replicated data", self.0)
    }
}

impl std::error::Error for Undecodable {}

/// The error of a snapshot that could not be read back. The machine is intact.
#[derive(Debug)]
pub(crate) struct Unencodable(&'static str, codec::Error);

impl fmt::Display for Unencodable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "cannot take a snapshot of {}: {}", self.0, self.1)
    }
}

impl std::error::Error for Unencodable {}

/// Returns a digest that ignores the order of the bytes, because that of a hash map differs between processes.
pub(crate) fn unordered_digest(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |sum, byte| sum.wrapping_add(Random::new((*byte).into()).next_number()))
}

impl From<&[u8]> for Blob {
    fn from(bytes: &[u8]) -> Self {
        Blob(bytes.into())
    }
}

impl fmt::Debug for Blob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}

impl Serialize for Blob {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.0)
    }
}

impl<'d> Deserialize<'d> for Blob {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        struct Bytes;
        impl Visitor<'_> for Bytes {
            type Value = Blob;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("bytes")
            }

            fn visit_bytes<E>(self, bytes: &[u8]) -> Result<Blob, E> {
                Ok(bytes.into())
            }
        }
        deserializer.deserialize_bytes(Bytes)
    }
}

/// Appends an encoded part or command to a stream that [`parts`] can split.
pub(crate) fn append(stream: &mut Vec<u8>, part: &[u8]) {
    append_length(stream, part.len() as u64);
    stream.extend_from_slice(part);
}

fn append_length(stream: &mut Vec<u8>, length: u64) {
    if let Ok(short) = u32::try_from(length)
        && short < u32::MAX
    {
        stream.extend_from_slice(&short.to_le_bytes());
    } else {
        stream.extend_from_slice(&LONG);
        stream.extend_from_slice(&length.to_le_bytes());
    }
}

/// Returns the length of the first part of a stream and the bytes after that length, unless it is incomplete.
///
/// The first four bytes of [`LONG`] count as a length until the fifth arrives, since no part is complete by then.
fn split_length(stream: &[u8]) -> Option<(u64, &[u8])> {
    match stream.strip_prefix(&LONG) {
        Some(rest) => rest.split_first_chunk().map(|(length, rest)| (u64::from_le_bytes(*length), rest)),
        None => stream.split_first_chunk().map(|(length, rest)| (u32::from_le_bytes(*length).into(), rest)),
    }
}

/// Fails if the snapshot of a `T` begins with a part that Synod 0.1.1 cannot read, because of its length.
pub(crate) fn refuse_long<T>(chunks: OwnedChunks) -> Result<OwnedChunks, MachineError> {
    let mut chunks = chunks.peekable();
    if let Some(Ok(first)) = chunks.peek()
        && first.bytes().starts_with(&LONG)
    {
        let reason = "it has 4 GiB or more, which needs this release of Synod on every member; upgrade the others";
        return Err(Unencodable(type_name::<T>(), codec::Error::Other(reason.into())).into());
    }
    Ok(Box::new(chunks))
}

/// Encodes parts lazily, as chunks of at most `size` bytes. Fails at a part that could not be decoded again.
pub(crate) fn chunks<P: Serialize + DeserializeOwned>(
    parts: impl Iterator<Item = Result<P, MachineError>>,
    size: usize,
    encoding: Encoding,
) -> impl Iterator<Item = Result<Blob, MachineError>> {
    let mut encoder = Encoder::new(encoding);
    cut(parts, size, move |stream, part| {
        append(stream, encoder.embedded(&part).map_err(|error| Unencodable(type_name::<P>(), error))?);
        Ok(())
    })
}

/// Like [`chunks`], for parts that are encoded already.
pub(crate) fn rechunk(
    parts: impl Iterator<Item = Result<Vec<u8>, MachineError>>,
    size: usize,
) -> impl Iterator<Item = Result<Blob, MachineError>> {
    cut(parts, size, |stream, part| {
        append(stream, &part);
        Ok(())
    })
}

/// Returns whether a part or a command with embedded postcard begins with the runtime's own data.
pub(crate) fn is_of_runtime(value: &[u8]) -> bool {
    value.starts_with(&[RUNTIME])
}

/// Groups whole commands into frames of about `size` bytes.
pub(crate) fn frames(commands: Parts<'_>, size: usize) -> impl Iterator<Item = Result<Blob, MachineError>> {
    let mut next = move || {
        let mut frame = Vec::new();
        while frame.len() < size
            && let Some(command) = commands.next()
        {
            append(&mut frame, &command?);
        }
        Ok((!frame.is_empty()).then(|| frame[..].into()))
    };
    iter::from_fn(move || next().transpose())
}

fn cut<P>(
    parts: impl Iterator<Item = Result<P, MachineError>>,
    size: usize,
    mut write: impl FnMut(&mut Vec<u8>, P) -> Result<(), MachineError>,
) -> impl Iterator<Item = Result<Blob, MachineError>> {
    let (mut parts, mut buffer, mut taken) = (parts.fuse(), Vec::new(), 0);
    let mut next = move || {
        while buffer.len() - taken < size
            && let Some(part) = parts.next()
        {
            buffer.drain(..std::mem::take(&mut taken));
            write(&mut buffer, part?)?;
        }
        let chunk = &buffer[taken..buffer.len().min(taken + size)];
        taken += chunk.len();
        Ok((!chunk.is_empty()).then(|| chunk.into()))
    };
    iter::from_fn(move || next().transpose())
}

/// Like [`chunks`], for one large part.
pub(crate) fn chunks_of_one<P: Serialize + DeserializeOwned>(
    part: &P,
    size: usize,
    encoding: Encoding,
) -> Result<OwnedChunks, MachineError> {
    let failed = |error| Unencodable(type_name::<P>(), error);
    let blocks = match (encoding, encoding.encode_large(part)) {
        (Encoding::Cbor, blocks) => blocks.map_err(failed)?,
        (Encoding::Postcard, Ok(blocks)) => iter::once(vec![EMBEDDED]).chain(blocks).collect(),
        // The commands of a peer that has been converted may have added values that need CBOR.
        (Encoding::Postcard, Err(_)) => Encoding::Cbor.encode_large(part).map_err(failed)?,
    };
    let mut length = Vec::new();
    append_length(&mut length, blocks.iter().map(|block| block.len() as u64).sum());
    let mut blocks = iter::once(length).chain(blocks).peekable();
    let mut taken = 0;
    Ok(Box::new(iter::from_fn(move || {
        let mut chunk = Vec::new();
        while let Some(block) = blocks.peek().filter(|_| chunk.len() < size) {
            let end = Vec::len(block).min(taken + size - chunk.len());
            chunk.extend_from_slice(&block[taken..end]);
            taken = if blocks.next_if(|block| block.len() == end).is_some() { 0 } else { end };
        }
        (!chunk.is_empty()).then(|| Ok(chunk[..].into()))
    })))
}

/// Splits what [`chunks`] has encoded into its parts, lazily.
pub(crate) fn parts(
    chunks: impl Iterator<Item = Result<Blob, MachineError>>,
) -> impl Iterator<Item = Result<Vec<u8>, MachineError>> {
    let (mut chunks, mut buffer, mut taken) = (chunks.fuse(), Vec::new(), 0);
    let mut next = move || {
        loop {
            if let Some((length, rest)) = split_length(&buffer[taken..])
                && let Some(part) = usize::try_from(length).ok().and_then(|length| rest.get(..length))
            {
                let start = buffer.len() - rest.len();
                // A whole state is not copied.
                if part.len() == rest.len() {
                    buffer.drain(..start);
                    taken = 0;
                    return Ok(Some(std::mem::take(&mut buffer)));
                }
                taken = start + part.len();
                return Ok(Some(part.to_vec()));
            }
            buffer.drain(..std::mem::take(&mut taken));
            match chunks.next() {
                Some(chunk) => buffer.extend_from_slice(chunk?.bytes()),
                None if buffer.is_empty() => return Ok(None),
                None => return Err("the snapshot ends in the middle of a part".into()),
            }
        }
    };
    iter::from_fn(move || next().transpose())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        #[ignore = "slow; .ci/long runs it"]
        fn parts_of_any_size_survive_chunks_of_any_size(sent: Vec<String>, size in 1..200_usize) {
            let cut: Vec<_> = chunks(sent.iter().cloned().map(Ok), size, Encoding::Cbor).map(Result::unwrap).collect();
            prop_assert!(cut.iter().all(|chunk| chunk.bytes().len() <= size));
            let parts = parts(cut.iter().cloned().map(Ok));
            let received: Result<Vec<String>, _> = parts.map(|part| decode(&part?)).collect();
            prop_assert_eq!(received.unwrap(), sent);
        }
    }

    #[test]
    fn a_length_has_the_released_form_unless_it_needs_more_bytes() {
        let most = u64::from(u32::MAX);
        for (length, bytes) in [(0, 4), (most - 1, 4), (most, 13), (most + 1, 13), (u64::MAX, 13)] {
            let mut stream = Vec::new();
            append_length(&mut stream, length);
            assert_eq!(stream.len(), bytes);
            assert_eq!(split_length(&stream), Some((length, &[][..])));
            let snapshot = refuse_long::<()>(Box::new(iter::once(Ok(stream[..].into()))));
            assert_eq!(snapshot.is_err_and(|error| error.is::<Unencodable>()), bytes > 4);
        }
        for first in [0xa1, EMBEDDED, RUNTIME] {
            assert_eq!(split_length(&[0xff, 0xff, 0xff, 0xff, first]), Some((most, &[first][..])));
        }
    }

    #[test]
    fn a_long_length_is_read_wherever_chunks_divide_it() {
        let long = [&LONG[..], &4_u64.to_le_bytes(), b"long"].concat();
        let mut stream = long.clone();
        append(&mut stream, b"short");
        stream.extend(&long);
        let split = |stream: &[u8], size| {
            parts(stream.chunks(size).map(|chunk| Ok(chunk.into()))).collect::<Result<Vec<_>, _>>()
        };
        for size in 1..=stream.len() {
            assert_eq!(split(&stream, size).unwrap(), [&b"long"[..], b"short", b"long"]);
        }
        assert!((1..long.len()).all(|length| split(&long[..length], 3).is_err()));
    }

    #[test]
    fn trailing_bytes_are_an_error() {
        let newer = Blob::encode(&(7_u8, Some(5_u8)), Encoding::Postcard).unwrap();
        assert!(newer.decode::<u8>().unwrap_err().to_string().contains("2 bytes are left over"));
    }

    #[test]
    fn fields_that_are_missing_at_the_end_get_their_defaults() {
        #[derive(Debug, PartialEq, Serialize, Deserialize)]
        enum Newer {
            Optional {
                amount: u8,
                #[serde(default = "String::new")]
                note: String,
            },
            Required {
                amount: u8,
                fee: u8,
            },
        }
        let decode = |bytes: &[u8]| decode::<Newer>(&Encoding::Postcard.embed(bytes.into()));
        assert_eq!(decode(&[0, 7]).unwrap(), Newer::Optional { amount: 7, note: String::new() });
        for invalid in [&[][..], &[0], &[0, 7, 2, b'a'], &[1, 7]] {
            assert!(decode(invalid).is_err(), "{invalid:?}");
        }
    }

    #[test]
    fn a_truncated_stream_is_an_error() {
        let cut = chunks([Ok("longer than one chunk".to_string())].into_iter(), 8, Encoding::Cbor).take(2);
        assert!(parts(cut).next().expect("an error").is_err());
    }
}
