//! The handshake between two nodes. The dialing node sends its identity and names the node that it expects. The
//! accepting node replies with its identity, or with the reason for a rejection.
//!
//! Each side sends the six bytes `SYNOD\n`, the protocol version (two bytes, big-endian), the payload length (two
//! bytes), and the payload in postcard's format. The first ten bytes have the same layout in every version, so a later
//! version can report a mismatch to an earlier one. No payload above 256 bytes is read, and nothing beyond the
//! handshake. Two nodes that send storage IDs continue in the same format; see `rollback`.
//!
//! `wire` encodes the payloads, and says what their fields mean.

pub use super::wire::Hello;

use super::introduction::{self, Introductions};
use super::wire::{self, Answer, Greeting, Incarnation, Opening};
use crate::runtime::transport::Identity;
use crate::runtime::transport::counters::Refusal;
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::Id;
use std::io;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

const MAGIC: [u8; 6] = *b"SYNOD\n";

/// The version of the wire protocol.
pub const VERSION: u16 = 2;

/// The maximum length of a cluster name, in bytes.
pub(super) const NAME_LIMIT: usize = 200;

/// The maximum length of a handshake payload, in bytes.
const LIMIT: usize = 256;

/// The reason why a handshake failed.
#[derive(Debug)]
pub enum Failure {
    /// The connection broke.
    Broken(io::Error),
    /// This node refuses the other.
    Refused(Refusal),
    /// The other node refuses this one.
    RefusedByPeer(Refusal),
    /// There is a connection already.
    Connected,
    /// The dialed address belongs to `node`, not to the expected peer.
    Mistaken { node: u64 },
    /// One of the nodes is new, and the other cannot invite it into a cluster yet.
    Premature,
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Failure::Broken(error)
    }
}

impl std::fmt::Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Failure::Broken(error) => write!(f, "{error}"),
            Failure::Refused(why) => write!(f, "this node rejected the peer: {why}"),
            Failure::RefusedByPeer(why) => write!(f, "the peer rejected this node: {why}"),
            Failure::Mistaken { node } => write!(f, "the address belongs to node {node}"),
            Failure::Premature => f.write_str("neither node can invite the other into a cluster yet"),
            Failure::Connected => f.write_str("the peer has already connected to this node"),
        }
    }
}

/// What the accepting node has said about itself.
pub(super) struct Welcome {
    pub incarnation: Incarnation,
    /// Whether the nodes have exchanged introductions.
    pub is_introduced: bool,
}

/// Presents `identity`, on the dialling side, to what should be node `peer`; returns the peer's incarnation.
pub async fn present<S>(stream: &mut S, identity: &Identity, peer: Id) -> Result<u64, Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let incarnation = Incarnation::new(None, identity.incarnation);
    let opening = Opening::Peer { greeting: greeting(identity.node, peer), incarnation };
    let welcome = open(stream, &identity.cluster, opening, peer, None).await?;
    Ok(welcome.incarnation.to_bits())
}

/// Returns the greeting of a node that has only its ID.
pub(super) fn greeting(from: Id, to: Id) -> Greeting {
    Greeting { from: number(from), to: number(to), expected_store: None, origin: None, offers_introduction: false }
}

/// Sends an opening to what should be node `peer`, and reads its reply. A node that offers an introduction must pass
/// its `host`.
pub(super) async fn open<S>(
    stream: &mut S,
    own_cluster: &str,
    opening: Opening,
    peer: Id,
    host: Option<&dyn Introductions>,
) -> Result<Welcome, Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let mut answer = ask(stream, own_cluster, opening).await?;
    let mut is_introduced = false;
    if let (Answer::Introduction, Some(host)) = (&answer, host) {
        introduction::give(host, stream, peer).await?;
        is_introduced = true;
        answer = hear_answer(stream).await?;
    }
    match answer {
        Answer::Welcome { cluster, .. } if cluster != own_cluster => Err(Failure::Refused(Refusal::Cluster)),
        Answer::Welcome { node, .. } if node != number(peer) => Err(Failure::Refused(Refusal::Node)),
        Answer::Welcome { knows_control: false, .. } => Err(Failure::Refused(Refusal::Version)),
        Answer::Welcome { incarnation, .. } => Ok(Welcome { incarnation, is_introduced }),
        Answer::Refused(why) => Err(Failure::RefusedByPeer(why)),
        Answer::Connected => Err(Failure::Connected),
        Answer::Mistaken { node } => Err(Failure::Mistaken { node }),
        Answer::Introduction => Err(Failure::Refused(Refusal::Garbage)),
    }
}

/// Sends an opening, and returns the first reply.
pub(super) async fn ask<S>(stream: &mut S, cluster: &str, opening: Opening) -> Result<Answer, Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    say_bytes(stream, &opening.encode(cluster)).await?;
    hear_answer(stream).await
}

async fn hear_answer<S: AsyncRead + Unpin>(stream: &mut S) -> Result<Answer, Failure> {
    Answer::decode(&hear_bytes(stream).await?).map_err(Failure::Refused)
}

/// Reads, on the dialled side, the message of a node that wants to talk to `identity`. The node is of the same cluster
/// and looks for this node; the caller checks its origin, and decides whether to accept it.
pub async fn listen<S>(stream: &mut S, identity: &Identity) -> Result<Hello, Failure>
where
    S: AsyncRead + Unpin,
{
    let bytes = hear_bytes(stream).await?;
    match opening_for(identity, &bytes)? {
        Opening::Join => Err(Failure::Refused(Refusal::Node)),
        Opening::Peer { .. } | Opening::Query { .. } => wire::decode(&bytes).map_err(Failure::Refused),
    }
}

/// Like [`listen`], but accepts a join too, and returns what the message means.
pub(super) async fn hear_opening<S: AsyncRead + Unpin>(
    stream: &mut S,
    identity: &Identity,
) -> Result<Opening, Failure> {
    opening_for(identity, &hear_bytes(stream).await?)
}

/// Decodes an opening, and refuses one that is not meant for this node.
fn opening_for(identity: &Identity, bytes: &[u8]) -> Result<Opening, Failure> {
    let opening = Opening::decode(bytes, &identity.cluster).map_err(Failure::Refused)?;
    let (greeting, has_store) = match opening {
        Opening::Peer { greeting, incarnation } => (greeting, incarnation.store().is_some()),
        Opening::Query { greeting, .. } => (greeting, true),
        Opening::Join => return Ok(opening),
    };
    if greeting.to == identity.number() && greeting.from != identity.number() {
        Ok(opening)
    } else if has_store {
        Err(Failure::Mistaken { node: identity.number() })
    } else {
        Err(Failure::Refused(Refusal::Node))
    }
}

/// Sends a reply of the accepting node.
pub(super) async fn answer<S: AsyncWrite + Unpin>(stream: &mut S, answer: Answer) -> io::Result<()> {
    say_bytes(stream, &answer.encode()).await
}

/// Sends the reason for a rejection, unless the client does not speak the protocol, and shuts the stream down.
pub(super) async fn refuse<S: AsyncWrite + Unpin>(stream: &mut S, failure: &Failure) -> io::Result<()> {
    match failure {
        Failure::Refused(Refusal::Garbage) | Failure::RefusedByPeer(_) | Failure::Broken(_) | Failure::Premature => {}
        Failure::Refused(why) => answer(stream, Answer::Refused(*why)).await?,
        Failure::Connected => answer(stream, Answer::Connected).await?,
        Failure::Mistaken { node } => answer(stream, Answer::Mistaken { node: *node }).await?,
    }
    stream.shutdown().await
}

/// A node's id as a number.
pub(super) fn number(id: Id) -> u64 {
    usize::from(id) as u64
}

impl Identity {
    /// Returns the node's ID as a number for logs, since an [`Id`] is displayed as an address.
    pub(super) fn number(&self) -> u64 {
        number(self.node)
    }
}

pub(super) async fn say<S: AsyncWrite + Unpin, T: Serialize>(stream: &mut S, what: &T) -> io::Result<()> {
    say_bytes(stream, &wire::encode(what)).await
}

async fn say_bytes<S: AsyncWrite + Unpin>(stream: &mut S, what: &[u8]) -> io::Result<()> {
    let length = u16::try_from(what.len()).map_err(io::Error::other)?;
    let whole = [&MAGIC[..], &VERSION.to_be_bytes(), &length.to_be_bytes(), what].concat();
    stream.write_all(&whole).await?;
    stream.flush().await
}

pub(super) async fn hear<S: AsyncRead + Unpin, T: DeserializeOwned>(stream: &mut S) -> Result<T, Failure> {
    wire::decode(&hear_bytes(stream).await?).map_err(Failure::Refused)
}

async fn hear_bytes<S: AsyncRead + Unpin>(stream: &mut S) -> Result<Vec<u8>, Failure> {
    let mut magic = MAGIC.map(|_| 0);
    stream.read_exact(&mut magic).await?;
    if magic != MAGIC {
        return Err(Failure::Refused(Refusal::Garbage));
    }
    let version = stream.read_u16().await?;
    let length = stream.read_u16().await? as usize;
    // Read a short payload even if the version differs: closing a socket with unread data may keep the reply from
    // arriving.
    let mut what = vec![0; if length > LIMIT { 0 } else { length }];
    stream.read_exact(&mut what).await?;
    if version != VERSION {
        return Err(Failure::Refused(Refusal::Version));
    }
    if length > LIMIT {
        return Err(Failure::Refused(Refusal::Garbage));
    }
    Ok(what)
}
