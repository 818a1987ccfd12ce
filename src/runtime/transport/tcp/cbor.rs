//! Messages in CBOR, for nodes that send the application's values. In a [frame](super::frame), [`MARK`] follows
//! the sequence number.

use super::frame::{self, HEADER, Oversized};
use super::in_flight::Key;
use super::{Error, Tcp};
use crate::runtime::codec::{self, Encoder};
use crate::runtime::transport::{Addresses, Counters, Identity, Inbound, Outbox, Transport};
use crate::runtime::{Encoding, round_trip};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use tokio::sync::{mpsc, watch};

/// In postcard, no message that begins with an enum or a number of up to 64 bits begins like this.
const MARK: [u8; 10] = [0x80; 10];

type Encoded = Result<(Key, bool), Box<dyn std::error::Error>>;

/// The functions are pointers, so that other nodes do not compile the code.
pub(super) struct Codec<W> {
    encode: fn(Encoding, u64, &W, usize, &mut Vec<u8>) -> Encoded,
    decode: fn(&[u8], &AtomicBool) -> Option<(u64, W)>,
    has_received_cbor: Arc<AtomicBool>,
}

impl<W> Codec<W> {
    /// A client has no host that names the `encoding`. It prefers postcard until a server has sent it CBOR.
    pub fn encode(
        &self,
        encoding: Option<Encoding>,
        number: u64,
        message: &W,
        limit: usize,
        frame: &mut Vec<u8>,
    ) -> Encoded {
        let mut encode = |encoding| (self.encode)(encoding, number, message, limit, frame);
        match encoding {
            Some(encoding) => encode(encoding),
            None if self.has_received_cbor.load(Relaxed) => encode(Encoding::Cbor),
            None => encode(Encoding::Postcard).or_else(|_| encode(Encoding::Cbor)),
        }
    }

    pub fn decode(&self, frame: &[u8]) -> Option<(u64, W)> {
        (self.decode)(frame, &self.has_received_cbor)
    }
}

/// A transport that receives both encodings, and sends the one that its host names.
pub(in crate::runtime) struct CborTcp {
    tcp: Tcp,
    pub has_received_cbor: Arc<AtomicBool>,
}

impl CborTcp {
    pub fn new(tcp: Tcp) -> Self {
        CborTcp { tcp, has_received_cbor: Arc::default() }
    }
}

impl<W: Serialize + DeserializeOwned + Send + 'static> Transport<W> for CborTcp {
    type Error = Error;

    async fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> Result<impl Outbox<W>, Error> {
        let CborTcp { tcp, has_received_cbor } = self;
        tcp.start_with(Some(Codec { encode, decode, has_received_cbor }), identity, addresses, inbox)
    }

    fn counters(&self) -> Arc<Counters> {
        self.tcp.counters.clone()
    }
}

fn encode<W>(encoding: Encoding, number: u64, message: &W, limit: usize, frame: &mut Vec<u8>) -> Encoded
where
    W: Serialize + DeserializeOwned,
{
    if encoding == Encoding::Postcard {
        let key = frame::encode_keyed(number, message, limit, frame)?;
        round_trip::read_back::<(u64, W)>(&frame[HEADER..])?;
        return Ok(key);
    }
    frame::encode(number, &MARK, limit, frame)?;
    let (start, mut encoder) = (frame.len(), Encoder::new(encoding));
    frame.extend_from_slice(encoder.encode(message)?);
    let length = frame.len() - HEADER;
    if length > limit {
        // Actors bound their messages without counting names.
        return encode(Encoding::Postcard, number, message, limit, frame).or(Err(Oversized { length, limit }.into()));
    }
    frame[..HEADER].copy_from_slice(&u32::try_from(length)?.to_be_bytes());
    let varying = encoder.varying.clone().unwrap_or_default();
    Ok((frame::key(&frame[start..], 0, varying), encoder.varying.is_some()))
}

fn decode<W: Serialize + DeserializeOwned>(frame: &[u8], has_received_cbor: &AtomicBool) -> Option<(u64, W)> {
    let Ok(((number, MARK), body)) = postcard::take_from_bytes(frame) else { return frame::decode(frame).ok() };
    has_received_cbor.store(true, Relaxed);
    if let Some(embedded) = Encoding::Postcard.extract(body) {
        return Some((number, codec::decode_bounded(embedded).ok()?));
    }
    let report = |error: &_| tracing::error!("cannot decode a message ({error}); its sender has other types");
    Some((number, codec::decode(body).inspect_err(report).ok()?))
}
