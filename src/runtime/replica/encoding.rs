//! The encoding of commands and snapshots.
//!
//! A command is encoded once, on the replica that proposes it; the log, the messages and the storage share those bytes.
//! The parts of a snapshot are encoded as one stream and split into chunks, so message size is independent of part
//! size.

use super::MachineError;
use crate::runtime::round_trip;
use serde::de::{DeserializeOwned, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::sync::Arc;
use std::{fmt, iter};

/// The bytes that a command is assumed to take besides its encoding.
const OVERHEAD: u64 = 128;

/// The bytes in front of each part in a stream, which hold its length.
const PREFIX: usize = size_of::<u32>();

/// Bytes that clones share.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Blob(Arc<[u8]>);

impl Blob {
    /// Encodes a command, unless it would be decoded as something else: in the log, it would stop every replica.
    pub fn encode<C: Serialize + DeserializeOwned>(command: &C) -> Result<Self, String> {
        let bytes = postcard::to_stdvec(command).map_err(|error| error.to_string())?;
        round_trip::read_back::<C>(&bytes).map_err(|error| error.to_string())?;
        Ok(bytes.as_slice().into())
    }

    pub fn decode<C: DeserializeOwned>(&self) -> Result<C, MachineError> {
        decode(&self.0)
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns the bytes that this counts for in queues, messages and the log.
    pub fn weight(&self) -> u64 {
        self.0.len() as u64 + OVERHEAD
    }
}

/// Refuses trailing bytes, which hold fields that this version of the program would ignore.
pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, MachineError> {
    let cause = match postcard::take_from_bytes(bytes) {
        Ok((value, [])) => return Ok(value),
        Ok((_, rest)) => format!("{} bytes are left over", rest.len()),
        Err(error) => error.to_string(),
    };
    let name = std::any::type_name::<T>();
    Err(format!("cannot decode a {name} ({cause}); run a version of the program that knows all replicated data").into())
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

/// Encodes parts lazily, as chunks of at most `size` bytes. Fails at a part that could not be decoded again.
pub(super) fn chunks<P: Serialize + DeserializeOwned>(
    parts: impl Iterator<Item = Result<P, MachineError>>,
    size: usize,
) -> impl Iterator<Item = Result<Blob, MachineError>> {
    let (mut parts, mut buffer, mut scratch, mut taken) = (parts.fuse(), Vec::new(), Vec::new(), 0);
    let mut next = move || {
        while buffer.len() - taken < size
            && let Some(part) = parts.next()
        {
            buffer.drain(..std::mem::take(&mut taken));
            let start = buffer.len() + PREFIX;
            buffer.resize(start, 0);
            buffer = postcard::to_extend(&part?, std::mem::take(&mut buffer))?;
            let length = u32::try_from(buffer.len() - start)?;
            buffer[start - PREFIX..start].copy_from_slice(&length.to_le_bytes());
            read_back::<P>(&buffer[start..], &mut scratch)?;
        }
        let chunk = &buffer[taken..buffer.len().min(taken + size)];
        taken += chunk.len();
        Ok((!chunk.is_empty()).then(|| chunk.into()))
    };
    iter::from_fn(move || next().transpose())
}

/// Like [`round_trip::read_back`], but with a buffer that is reused, because a snapshot can have millions of parts.
fn read_back<P: Serialize + DeserializeOwned>(part: &[u8], scratch: &mut Vec<u8>) -> Result<(), String> {
    scratch.clear();
    let again = decode::<P>(part).ok().and_then(|value| postcard::to_extend(&value, std::mem::take(scratch)).ok());
    let result = round_trip::compare(again.as_deref(), part);
    *scratch = again.unwrap_or_default();
    result.map_err(|error| format!("cannot take a snapshot of {}: {error}", std::any::type_name::<P>()))
}

/// Decodes lazily what [`chunks`] has encoded.
pub(super) fn parts<P: DeserializeOwned>(
    chunks: impl Iterator<Item = Result<Blob, MachineError>>,
) -> impl Iterator<Item = Result<P, MachineError>> {
    let (mut chunks, mut buffer, mut taken) = (chunks.fuse(), Vec::new(), 0);
    let mut next = move || {
        loop {
            if let Some((length, rest)) = buffer[taken..].split_first_chunk::<PREFIX>()
                && let Some(part) = rest.get(..u32::from_le_bytes(*length) as usize)
            {
                taken += PREFIX + part.len();
                return decode(part).map(Some);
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
        #[ignore = "slow; the gate runs it"]
        fn parts_of_any_size_survive_chunks_of_any_size(sent: Vec<String>, size in 1..200_usize) {
            let cut: Vec<_> = chunks(sent.iter().cloned().map(Ok), size).map(Result::unwrap).collect();
            prop_assert!(cut.iter().all(|chunk| chunk.bytes().len() <= size));
            let received: Result<Vec<String>, _> = parts(cut.iter().cloned().map(Ok)).collect();
            prop_assert_eq!(received.unwrap(), sent);
        }
    }

    #[test]
    fn trailing_bytes_are_an_error() {
        let newer = Blob::encode(&(7_u8, Some(5_u8))).unwrap();
        assert!(newer.decode::<u8>().unwrap_err().to_string().contains("2 bytes are left over"));
        assert!(parts::<u8>(chunks([Ok((7_u8, 5_u8))].into_iter(), 8)).next().expect("an error").is_err());
    }

    #[test]
    fn a_truncated_stream_is_an_error() {
        let cut = chunks([Ok("longer than one chunk".to_string())].into_iter(), 8).take(2);
        assert!(parts::<String>(cut).next().expect("an error").is_err());
    }
}
