//! Message framing: a four-byte big-endian length, followed by the message in postcard's format.
//!
//! Within a frame, the message's sequence number precedes the message. An empty frame is a keepalive.
//!
//! [`Frames`] splits an untrusted byte stream into frames. It performs no I/O, never panics, and buffers no more than
//! the maximum frame size or [`CHUNK`], whichever is larger.
//!
//! The memory that a decoded message uses depends on its type. Decoding preallocates at most 1 MiB (serde's limit) for
//! elements that are announced but absent. However, a sequence of zero-sized elements can be arbitrarily long. The
//! actors' messages contain none.

use super::in_flight::Key;
use crate::copies;
use crate::encoding::PostcardError;
use crate::runtime::codec;
use crate::runtime::env::Tunable;
use crate::runtime::transport::size_on_wire;
use postcard::ser_flavors::Flavor;
use serde::{Serialize, de::DeserializeOwned};
use std::error::Error;
use std::fmt::{self, Display, Formatter};
use std::mem;
use std::ops::Range;
use synod_core::runtime::round_trip;

/// The size of a frame's length prefix, in bytes.
pub const HEADER: usize = 4;

/// The number of bytes that are read or written at once, if available.
pub const CHUNK: usize = 64 << 10;

/// The size of the buffer for short frames.
const READ: Tunable<usize> = Tunable::new("tcp read chunk", CHUNK, 64..=16 << 10);

/// The keepalive: a frame without a message.
#[doc(alias = "keepalive")]
pub const SIGN_OF_LIFE: [u8; HEADER] = [0; HEADER];

/// The error for a frame that exceeds the size limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Oversized {
    /// The announced length, in bytes.
    pub length: usize,
    /// The maximum length, in bytes.
    pub limit: usize,
}

impl Display for Oversized {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "message of {} bytes exceeds the limit of {} bytes", self.length, self.limit)
    }
}

impl Error for Oversized {}

/// A decoder that splits incoming bytes into frames.
#[derive(Debug)]
pub struct Frames {
    limit: usize,
    bytes: Vec<u8>,
    /// The offset of the next frame.
    start: usize,
}

impl Frames {
    /// Creates a decoder for frames of up to `limit` bytes, excluding the length prefix.
    pub fn new(limit: usize) -> Self {
        Frames { limit, bytes: Vec::new(), start: 0 }
    }

    /// Returns the payload of the next frame, or `None` if it has not fully arrived.
    ///
    /// # Errors
    ///
    /// Returns [`Oversized`] as soon as a length prefix above the limit arrives. No further frames can be read.
    pub fn next_frame(&mut self) -> Result<Option<&[u8]>, Oversized> {
        let Some(length) = self.announced() else { return Ok(None) };
        if length > self.limit {
            return Err(Oversized { length, limit: self.limit });
        }
        let (start, end) = (self.start + HEADER, self.start + HEADER + length);
        if end > self.bytes.len() {
            return Ok(None);
        }
        self.start = end;
        Ok(Some(&self.bytes[start..end]))
    }

    /// Returns the buffer for incoming bytes. The caller must first consume all complete frames, and must not append
    /// beyond the buffer's capacity.
    pub fn room(&mut self) -> &mut Vec<u8> {
        self.bytes.drain(..mem::take(&mut self.start));
        let chunk = READ.get();
        let frame = self.announced().map_or(chunk, |length| HEADER + length.min(self.limit));
        if self.bytes.is_empty() && self.bytes.capacity() > chunk {
            self.bytes = Vec::new();
        }
        if self.bytes.len() == self.bytes.capacity() {
            // Memory follows what has arrived, not what was announced.
            let capacity = (2 * self.bytes.len()).min(frame).max(chunk).max(self.bytes.len() + 1);
            self.bytes.reserve_exact(capacity - self.bytes.len());
        }
        &mut self.bytes
    }

    /// Returns the capacity of the buffer, in bytes.
    pub fn capacity(&self) -> usize {
        self.bytes.capacity()
    }

    /// Returns the length prefix of the next frame.
    fn announced(&self) -> Option<usize> {
        let header = self.bytes[self.start..].first_chunk::<HEADER>()?;
        Some(u32::from_be_bytes(*header) as usize)
    }
}

/// Encodes a message and its sequence number as a frame, overwriting `frame`.
///
/// # Errors
///
/// Returns an error if the message cannot be serialized or exceeds `limit`.
pub fn encode<W: Serialize>(number: u64, message: &W, limit: usize, frame: &mut Vec<u8>) -> Result<(), Box<dyn Error>> {
    encode_marked(number, message, limit, frame).map(drop)
}

/// Does the same as [`encode`], and returns the place of the field in which [copies] of the message differ, if it has
/// one.
fn encode_marked<W: Serialize>(
    number: u64,
    message: &W,
    limit: usize,
    frame: &mut Vec<u8>,
) -> Result<Option<Range<usize>>, Box<dyn Error>> {
    let mut bytes = mem::take(frame);
    bytes.clear();
    bytes.extend_from_slice(&SIGN_OF_LIFE);
    let Marked { mut bytes, varying } =
        postcard::serialize_with_flavor(&(number, message), Marked { bytes, varying: None })?;
    let length = bytes.len() - HEADER;
    if length > limit {
        return Err(Oversized { length, limit }.into());
    }
    let announced = u32::try_from(length)?;
    bytes[..HEADER].copy_from_slice(&announced.to_be_bytes());
    *frame = bytes;
    Ok(varying)
}

/// The bytes of a frame, and the place of its first [varying](copies::varying) field.
struct Marked {
    bytes: Vec<u8>,
    varying: Option<Range<usize>>,
}

impl Flavor for Marked {
    type Output = Self;
    type PushError = !;
    type FinalizeError = !;

    #[inline]
    fn try_push(&mut self, byte: u8) -> Result<(), !> {
        if copies::is_varying() {
            let end = self.bytes.len();
            match &mut self.varying {
                None => self.varying = Some(end..end + 1),
                // A number arrives byte by byte, and all but its last byte have the highest bit set.
                Some(field) if self.bytes[field.end - 1] >= 0x80 => field.end += 1,
                Some(_) => {}
            }
        }
        self.bytes.push(byte);
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), !> {
        self.bytes.extend_from_slice(bytes);
        Ok(())
    }

    fn finalize(self) -> Result<Self, !> {
        Ok(self)
    }
}

/// Encodes a message like [`encode`], and checks that it survives a [round trip](round_trip). Builds with debug
/// assertions check every message; others check the first [`TRIED`](round_trip::TRIED) of each incarnation.
///
/// # Errors
///
/// Returns an error if [`encode`] fails, or if the message would not decode unchanged.
pub fn encode_tried<W: Serialize + DeserializeOwned>(
    number: u64,
    message: &W,
    limit: usize,
    frame: &mut Vec<u8>,
) -> Result<(), Box<dyn Error>> {
    encode_keyed(number, message, limit, frame).map(drop)
}

/// Does the same as [`encode_tried`]. Returns the key that copies of the message share, and whether it is numbered.
pub(super) fn encode_keyed<W: Serialize + DeserializeOwned>(
    number: u64,
    message: &W,
    limit: usize,
    frame: &mut Vec<u8>,
) -> Result<(Key, bool), Box<dyn Error>> {
    let varying = encode_marked(number, message, limit, frame)?;
    if round_trip::is_tried(number) {
        round_trip::read_back::<(u64, W)>(&frame[HEADER..])?;
    }
    let start = HEADER + size_on_wire(&number) as usize;
    Ok((key(frame, start, varying.clone().unwrap_or(start..start)), varying.is_some()))
}

/// Returns the length and the checksum of a frame from `start` on, without the bytes that are `skipped`.
pub(super) fn key(frame: &[u8], start: usize, skipped: Range<usize>) -> Key {
    let mut checksum = crc32fast::Hasher::new();
    checksum.update(&frame[start..skipped.start]);
    checksum.update(&frame[skipped.end..]);
    ((frame.len() - start - skipped.len()) as u64) << 32 | u64::from(checksum.finalize())
}

/// Decodes the sequence number and the message from a frame's payload.
///
/// # Errors
///
/// Returns an error if the payload is malformed, is nested too deeply for the stack, or has trailing bytes.
pub fn decode<W: DeserializeOwned>(frame: &[u8]) -> Result<(u64, W), PostcardError> {
    codec::decode_bounded(frame)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::Vote;

    #[test]
    fn copies_of_a_numbered_message_share_their_key() {
        use crate::link::perfect::Frame;
        let key = |number, base, sequence| {
            let message = Some(Frame::Data { incarnation: 1, base, sequence, message: 'm' });
            encode_keyed(number, &message, 100, &mut Vec::new()).expect("it is short")
        };
        assert!(key(0, 0, 500) == key(900, 400, 500) && key(0, 0, 500) != key(0, 0, 501) && key(0, 0, 0).1);
        assert!(!encode_keyed(0, &(1_u64, 'm'), 100, &mut Vec::new()).expect("it is short").1);
    }

    /// The peer would decode `Yes` as `No`.
    #[test]
    fn a_message_that_does_not_round_trip_is_rejected() {
        let mut frame = Vec::new();
        encode_tried(1, &Vote::Open, 10, &mut frame).expect("it is read as what it is");
        assert_eq!(decode(&frame[HEADER..]).ok(), Some((1, Vote::Open)));
        for vote in [Vote::Yes, Vote::No] {
            let error = encode_tried(2, &vote, 10, &mut frame).expect_err("it is not");
            assert!(error.is::<round_trip::Misread>(), "{error}");
        }
    }
}
