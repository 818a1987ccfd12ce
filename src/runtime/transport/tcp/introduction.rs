//! Introductions, by which two [hosted](crate::runtime::host) nodes check that they belong to the same cluster before
//! either records anything about the other.
//!
//! The dialing node offers one in its [handshake](super::handshake), which a node without a host ignores. If the
//! accepting node takes the offer, each sends its introduction as a length (four bytes, big-endian) and bytes, and the
//! handshake continues. An introduction also announces the [features](crate::runtime::host::Announcement) of its
//! sender.

use super::handshake::{self, Failure};
use super::wire::Answer;
use crate::runtime::codec::Encoding;
use crate::runtime::env::BoxFuture;
use crate::runtime::transport::counters::Refusal;
use stateright::actor::Id;
use std::fmt::Debug;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// The maximum size of an introduction, in bytes.
const LIMIT: usize = 1 << 20;

/// What a host makes of an introduction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::runtime) enum Reception {
    Accepted,
    /// One of the nodes is new, and the other cannot invite it yet. Both sides see that, and neither reports it.
    Premature,
    /// The node belongs to another cluster.
    Rejected,
}

impl Reception {
    pub(super) fn into_result(self) -> Result<(), Failure> {
        match self {
            Reception::Accepted => Ok(()),
            Reception::Premature => Err(Failure::Premature),
            Reception::Rejected => Err(Failure::Refused(Refusal::Cluster)),
        }
    }
}

/// The host's side of introductions. No method may block.
pub(in crate::runtime) trait Introductions: Debug + Send + Sync + 'static {
    /// Returns this node's introduction to `peer`.
    fn introduce(&self, peer: Id) -> Vec<u8>;

    /// Returns whether this node connects to the one with this introduction.
    fn receive(&self, peer: Id, introduction: &[u8]) -> Reception;

    /// Returns whether `peer` may be a node without a host. Otherwise its release is too old to send an introduction.
    fn accepts_without_introduction(&self, peer: Id) -> bool;

    /// Notes that this node has dialed `peer`, and has accepted its introduction.
    fn reached(&self, peer: Id);

    /// Returns whether the caller may have dialed this node by mistake, so that its expectations prove nothing.
    fn may_be_misdialed(&self, introduction: &[u8]) -> bool;

    /// Returns whether this node needs the views of its peers even while it is connected to them.
    fn needs_gossip(&self) -> bool;

    /// Returns a channel that reports news for which neither such an exchange nor a premature peer should wait.
    fn news(&self) -> tokio::sync::watch::Receiver<()>;

    /// Returns whether new storage of `peer` may still take the place of the recorded one.
    fn may_be_replaced(&self, peer: Id) -> bool;

    /// Notes that `peer` has rejected this node's storage, and returns whether the evidence of a loss now suffices.
    fn believes_refusal(&self, peer: Id) -> bool;

    /// Notes whether this node's storage lacks the position at which `peer` has last seen it.
    fn note_rollback(&self, peer: Id, is_rolled_back: bool);

    /// Returns whether that was so for any peer, also in an earlier run.
    fn is_old_copy(&self) -> bool;

    /// Returns whether this node may have just replaced one that the caller knew, even if the caller seems to belong to
    /// another cluster. A node without a host sends no introduction.
    fn may_have_replaced(&self, peer: Id, introduction: Option<&[u8]>) -> bool;

    /// Returns the encoding in which this node writes the application's values.
    fn encoding(&self) -> Encoding;

    /// Returns whether this node has yet to take its first step.
    fn is_waiting(&self) -> bool;

    /// Returns whether this node's storage may rightly take the place of storage that its peers have recorded.
    fn is_replacement(&self) -> bool;

    /// Returns whether peers may lack durable storage, and so use their start time as their incarnation.
    fn has_volatile_peers(&self) -> bool;

    fn join_handler(&self) -> Option<Arc<dyn JoinHandler>>;
}

/// Serves the [requests](super::join) of nodes that have no ID yet.
pub(in crate::runtime) trait JoinHandler: Debug + Send + Sync {
    fn respond(&self, request: Vec<u8>) -> BoxFuture<Vec<u8>>;
}

/// On the dialing side: exchanges introductions, after the other node has taken the offer.
pub(super) async fn give<S>(host: &dyn Introductions, stream: &mut S, peer: Id) -> Result<(), Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let theirs = receive(stream, LIMIT).await?;
    send(stream, &host.introduce(peer)).await?;
    host.receive(peer, &theirs).into_result().map(|()| host.reached(peer))
}

/// On the accepting side: takes the offer, and returns the caller's introduction.
pub(super) async fn take<S>(host: &dyn Introductions, stream: &mut S, caller: Id) -> Result<Vec<u8>, Failure>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    handshake::answer(stream, Answer::Introduction).await?;
    send(stream, &host.introduce(caller)).await?;
    receive(stream, LIMIT).await
}

/// Sends bytes after their length.
pub(super) async fn send<S: AsyncWrite + Unpin>(stream: &mut S, bytes: &[u8]) -> Result<(), Failure> {
    stream.write_all(&[&(bytes.len() as u32).to_be_bytes()[..], bytes].concat()).await?;
    Ok(stream.flush().await?)
}

/// Receives what [`send`] has sent, if it has at most `limit` bytes.
pub(super) async fn receive<S: AsyncRead + Unpin>(stream: &mut S, limit: usize) -> Result<Vec<u8>, Failure> {
    let length = stream.read_u32().await? as usize;
    if length > limit {
        return Err(Failure::Refused(Refusal::Oversized));
    }
    let mut bytes = vec![0; length];
    stream.read_exact(&mut bytes).await?;
    Ok(bytes)
}
