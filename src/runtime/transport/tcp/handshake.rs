//! The handshake between two nodes. The dialing node sends its identity and names the node that it expects. The
//! accepting node replies with its identity, or with the reason for a rejection.
//!
//! Each side sends the six bytes `SYNOD\n`, the protocol version (two bytes, big-endian), the payload length (two
//! bytes), and the payload in postcard's format. The first ten bytes have the same layout in every version, so a later
//! version can report a mismatch to an earlier one. No payload above 256 bytes is read, and nothing beyond the
//! handshake. Two nodes that send storage IDs continue in the same format; see `rollback`.
//!
//! A node that supports control frames signals this in its reply, by encoding the length of the cluster name with one
//! redundant byte. Earlier releases decode the same length, whereas they would reject any other extension. The dialing
//! node offers an introduction in the same way.

use super::introduction::{self, Introductions};
use crate::runtime::transport::Identity;
use crate::runtime::transport::counters::Refusal;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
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

/// The bit that is set in every byte of an encoded number but the last.
const CONTINUES: u8 = 0x80;

/// The character between the cluster name and the [origin](super::fingerprints) in a [`Hello`].
const BEFORE_ORIGIN: char = '\0';

/// The sender and the receiver of a [join](super::join).
pub(super) const NO_NODE: u64 = u64::MAX;

/// The message of the node that dials.
#[derive(Debug, Serialize, Deserialize)]
pub struct Hello {
    /// The cluster name, followed by the node's origin if it has one.
    pub cluster: String,
    pub from: u64,
    pub to: u64,
    pub incarnation: u64,
}

impl Hello {
    pub(super) fn is_join(&self) -> bool {
        (self.from, self.to) == (NO_NODE, NO_NODE)
    }

    /// Returns `true` if the node only asks whether its storage ID is known.
    pub(super) fn is_query(&self) -> bool {
        self.incarnation > 0 && life(self.incarnation) == 0
    }
}

/// Returns the cluster field of a node with this origin.
pub(super) fn with_origin(cluster: &str, origin: Option<u64>) -> String {
    origin.map_or_else(|| cluster.to_owned(), |origin| format!("{cluster}{BEFORE_ORIGIN}{origin:016x}"))
}

/// The reply of the accepting node.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Answer {
    Welcome {
        cluster: String,
        node: u64,
        incarnation: u64,
    },
    Refused(Refusal),
    /// The handshake is valid, but a common connection already exists.
    Connected,
    /// The accepting node is not the expected one. Sent only to nodes that send a storage ID, because earlier versions
    /// cannot decode it.
    Mistaken {
        node: u64,
    },
    /// Introductions follow, and then another reply. Sent only to nodes that have offered one.
    Introduction,
}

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
            Failure::Connected => f.write_str("the peer has already connected to this node"),
        }
    }
}

/// Presents `identity`, on the dialling side, to what should be node `peer`; returns the peer's incarnation.
pub async fn present<S>(stream: &mut S, identity: &Identity, peer: Id) -> Result<u64, Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    present_to(stream, identity, (peer, number(peer)), None, None).await.map(|(incarnation, _)| incarnation)
}

/// Like [`present`], with `to` as the ID field to send. Also returns whether the peer supports control frames.
pub(super) async fn present_to<S>(
    stream: &mut S,
    identity: &Identity,
    (peer, to): (Id, u64),
    origin: Option<u64>,
    host: Option<&dyn Introductions>,
) -> Result<(u64, bool), Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let (cluster, from) = (with_origin(&identity.cluster, origin), number(identity.node));
    let hello = encode(&Hello { cluster, from, to, incarnation: identity.incarnation })?;
    say_bytes(stream, &if host.is_some() { padded(hello, 0) } else { hello }).await?;
    let mut answer = hear_bytes(stream).await?;
    if let (Answer::Introduction, Some(host)) = (parse(&answer)?, host) {
        introduction::give(host, stream, peer).await?;
        answer = hear_bytes(stream).await?;
    } else if let (Answer::Welcome { node, .. }, Some(host)) = (parse(&answer)?, host)
        && node == number(peer)
    {
        host.on_missing_introduction(peer);
    }
    match parse(&answer)? {
        Answer::Welcome { cluster, .. } if cluster != identity.cluster => Err(Failure::Refused(Refusal::Cluster)),
        Answer::Welcome { node, .. } if node != number(peer) => Err(Failure::Refused(Refusal::Node)),
        Answer::Welcome { incarnation, .. } => Ok((incarnation, is_padded(&answer, 1))),
        Answer::Refused(why) => Err(Failure::RefusedByPeer(why)),
        Answer::Connected => Err(Failure::Connected),
        Answer::Mistaken { node } => Err(Failure::Mistaken { node }),
        Answer::Introduction => Err(Failure::Refused(Refusal::Garbage)),
    }
}

/// Reads, on the dialled side, the message of a node that wants to talk to `identity`. The node is of the same cluster
/// and looks for this node; the caller checks its origin, and decides whether to accept it.
pub async fn listen<S>(stream: &mut S, identity: &Identity) -> Result<Hello, Failure>
where
    S: AsyncRead + Unpin,
{
    let (hello, _) = listen_for_offer(stream, identity).await?;
    if hello.is_join() { Err(Failure::Refused(Refusal::Node)) } else { Ok(hello) }
}

/// Like [`listen`], but accepts a join too. Also returns whether the node offers an introduction.
pub(super) async fn listen_for_offer<S>(stream: &mut S, identity: &Identity) -> Result<(Hello, bool), Failure>
where
    S: AsyncRead + Unpin,
{
    let bytes = hear_bytes(stream).await?;
    let hello: Hello = parse(&bytes)?;
    let origin = hello.cluster.strip_prefix(&identity.cluster);
    if !origin.is_some_and(|origin| origin.is_empty() || origin.starts_with(BEFORE_ORIGIN)) {
        Err(Failure::Refused(Refusal::Cluster))
    } else if !hello.is_join() && life(hello.to) != number(identity.node) || hello.from == number(identity.node) {
        let names_store = life(hello.incarnation) != hello.incarnation;
        Err(if names_store { Failure::Mistaken { node: identity.number() } } else { Failure::Refused(Refusal::Node) })
    } else {
        Ok((hello, is_padded(&bytes, 0)))
    }
}

/// Sends the accepting node's positive reply.
pub(super) async fn welcome<S: AsyncWrite + Unpin>(stream: &mut S, identity: &Identity) -> io::Result<()> {
    let (cluster, node, incarnation) = (identity.cluster.clone(), number(identity.node), identity.incarnation);
    say_bytes(stream, &padded(encode(&Answer::Welcome { cluster, node, incarnation })?, 1)).await
}

/// Adds a redundant byte to the length of the cluster name, which begins at `start`.
fn padded(mut message: Vec<u8>, start: usize) -> Vec<u8> {
    let end = end_of_length(&message, start);
    message[end] |= CONTINUES;
    message.insert(end + 1, 0);
    message
}

/// The last byte of the length is zero only if it is redundant, because a cluster name is never empty.
fn is_padded(message: &[u8], start: usize) -> bool {
    message.get(end_of_length(message, start)) == Some(&0)
}

fn end_of_length(message: &[u8], start: usize) -> usize {
    start + message.iter().skip(start).take_while(|&byte| byte & CONTINUES != 0).count()
}

/// Sends the reason for a rejection, unless the client does not speak the protocol, and shuts the stream down.
pub(super) async fn refuse<S: AsyncWrite + Unpin>(stream: &mut S, failure: &Failure) -> io::Result<()> {
    match failure {
        Failure::Refused(Refusal::Garbage) | Failure::RefusedByPeer(_) | Failure::Broken(_) => {}
        Failure::Refused(why) => say(stream, &Answer::Refused(*why)).await?,
        Failure::Connected => say(stream, &Answer::Connected).await?,
        Failure::Mistaken { node } => say(stream, &Answer::Mistaken { node: *node }).await?,
    }
    stream.shutdown().await
}

/// The number of low bits that hold an incarnation or an ID in a handshake. The storage ID is above them.
pub(super) const BELOW: u32 = 32;

/// Returns the incarnation or the ID in a number of the handshake, without the storage ID.
pub(super) fn life(incarnation: u64) -> u64 {
    incarnation & u64::from(u32::MAX)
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
    say_bytes(stream, &encode(what)?).await
}

fn encode<T: Serialize>(what: &T) -> io::Result<Vec<u8>> {
    postcard::to_stdvec(what).map_err(io::Error::other)
}

async fn say_bytes<S: AsyncWrite + Unpin>(stream: &mut S, what: &[u8]) -> io::Result<()> {
    let length = u16::try_from(what.len()).map_err(io::Error::other)?;
    let whole = [&MAGIC[..], &VERSION.to_be_bytes(), &length.to_be_bytes(), what].concat();
    stream.write_all(&whole).await?;
    stream.flush().await
}

pub(super) async fn hear<S: AsyncRead + Unpin, T: DeserializeOwned>(stream: &mut S) -> Result<T, Failure> {
    parse(&hear_bytes(stream).await?)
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

fn parse<T: DeserializeOwned>(what: &[u8]) -> Result<T, Failure> {
    match postcard::take_from_bytes(what) {
        Ok((said, [])) => Ok(said),
        _ => Err(Failure::Refused(Refusal::Garbage)),
    }
}
