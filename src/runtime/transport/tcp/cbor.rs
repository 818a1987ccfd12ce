//! Messages in CBOR, for nodes that send the application's values. In a [frame](super::frame), [`MARK`] follows
//! the sequence number.

use super::frame::{self, HEADER, Oversized};
use super::in_flight::Key;
use super::{Error, Tcp};
use crate::runtime::codec::Encoding;
use crate::runtime::codec::{self, Encoder};
use crate::runtime::transport::{Addresses, Counters, Identity, Inbound, Outbox, Transport};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::Arc;
use synod_core::runtime::round_trip;
use tokio::sync::{mpsc, watch};

/// In postcard, no message that begins with an enum or a number of up to 64 bits begins like this.
const MARK: [u8; 10] = [0x80; 10];

type Encoded = Result<(Key, bool), Box<dyn std::error::Error>>;

/// The functions are pointers, so that other nodes do not compile the code.
pub(super) struct Codec<W> {
    pub encode: fn(Encoding, u64, &W, usize, &mut Vec<u8>) -> Encoded,
    pub decode: fn(&[u8]) -> Option<(u64, W)>,
}

/// A transport that receives both encodings, and sends the one that its host names.
pub(in crate::runtime) struct CborTcp(pub Tcp);

impl<W: Serialize + DeserializeOwned + Send + 'static> Transport<W> for CborTcp {
    type Error = Error;

    async fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> Result<impl Outbox<W>, Error> {
        self.0.start_with(Some(Codec { encode, decode }), identity, addresses, inbox).await
    }

    fn counters(&self) -> Arc<Counters> {
        self.0.counters.clone()
    }
}

/// Prefers `encoding`. A node on postcard must pass on its peers' values that need CBOR, and actors bound their
/// messages without counting the names that CBOR adds.
fn encode<W>(encoding: Encoding, number: u64, message: &W, limit: usize, frame: &mut Vec<u8>) -> Encoded
where
    W: Serialize + DeserializeOwned,
{
    let [preferred, other] = match encoding {
        Encoding::Cbor => [encode_cbor::<W>, encode_postcard::<W>],
        Encoding::Postcard => [encode_postcard::<W>, encode_cbor::<W>],
    };
    preferred(number, message, limit, frame).or_else(|error| other(number, message, limit, frame).or(Err(error)))
}

fn encode_postcard<W>(number: u64, message: &W, limit: usize, frame: &mut Vec<u8>) -> Encoded
where
    W: Serialize + DeserializeOwned,
{
    let key = frame::encode_keyed(number, message, limit, frame)?;
    round_trip::read_back::<(u64, W)>(&frame[HEADER..])?;
    Ok(key)
}

fn encode_cbor<W>(number: u64, message: &W, limit: usize, frame: &mut Vec<u8>) -> Encoded
where
    W: Serialize + DeserializeOwned,
{
    frame::encode(number, &MARK, limit, frame)?;
    let start = frame.len();
    let mut encoder = Encoder::new(Encoding::Cbor);
    frame.extend_from_slice(encoder.encode(message)?);
    let length = frame.len() - HEADER;
    if length > limit {
        return Err(Oversized { length, limit }.into());
    }
    frame[..HEADER].copy_from_slice(&u32::try_from(length)?.to_be_bytes());
    let varying = encoder.varying.clone().unwrap_or_default();
    Ok((frame::key(&frame[start..], 0, varying), encoder.varying.is_some()))
}

fn decode<W: Serialize + DeserializeOwned>(frame: &[u8]) -> Option<(u64, W)> {
    let Ok(((number, MARK), body)) = postcard::take_from_bytes(frame) else { return frame::decode(frame).ok() };
    if let Some(embedded) = Encoding::Postcard.extract(body) {
        return Some((number, codec::decode_bounded(embedded).ok()?));
    }
    let report = |error: &_| tracing::error!("cannot decode a message ({error}); its sender has other types");
    Some((number, codec::decode(body).inspect_err(report).ok()?))
}
