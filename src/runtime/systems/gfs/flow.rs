//! The data flow: pushes, reads and queries to a shadow master, on TCP connections of their own.

use super::progress::Progress;
use crate::encoding::cause;
use crate::replication::gfs::{Answer, Attempt, Error, Handle, Query, Version};
use crate::runtime::env::net::TcpListener;
use crate::runtime::transport::tcp::{Protection, Stream};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Waker};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadBuf};
use tokio::task::JoinSet;

/// The most that one push carries, and so the size of the largest record with its header.
pub(super) const PUSH_BYTES_MAX: usize = 16 << 20;
const HEADER_BYTES_MAX: u32 = 1 << 20;
const IDLE_MAX: usize = 16;
/// An interim response to a push: more of its data has arrived. The final response is 0 or 1.
pub(super) const STILL_RECEIVING: u8 = 2;

pub(super) type Connection = Box<dyn Stream>;

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Call {
    /// The data follows. The server forwards it to the rest of the chain while it arrives, and responds with whether
    /// all have it.
    Push { data: Attempt, bytes: u32, checksum: u32, chain: Vec<Id> },
    /// The response is a series of [`Piece`]s, each followed by its data, up to an empty one or `None`.
    Read { handle: Handle, version: Version, start: u32, end: u32 },
    /// The response is a [`Shadowed`].
    Shadow { user: u32, query: Query },
    /// The response is the reading of a master's own clock, if it has one.
    Time,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Piece {
    pub bytes: u32,
    pub replica_bytes: u32,
}

pub(super) type Shadowed = Result<Answer, Error>;

pub(super) async fn send(stream: &mut (impl AsyncWrite + Unpin), header: &impl Serialize) -> io::Result<()> {
    let body = postcard::to_vec(header).map_err(io::Error::other)?;
    let (length, checksum) = ((body.len() as u32).to_be_bytes(), crc32fast::hash(&body).to_be_bytes());
    send_data(stream, &[&length[..], &checksum, &body].concat()).await
}

/// TLS may keep the end of a write in its buffer until the stream is flushed.
pub(super) async fn send_data(stream: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    stream.write_all(bytes).await?;
    stream.flush().await
}

pub(super) async fn receive<T: DeserializeOwned>(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<T> {
    postcard::from_bytes(&receive_frame(stream).await?).map_err(|error| io::Error::other(cause(&error)))
}

/// Waits for the final response to a push, and returns `true` if all servers have the data.
pub(super) async fn receive_outcome(stream: &mut (impl AsyncRead + Unpin), progress: &Progress) -> io::Result<bool> {
    loop {
        match receive(stream).await? {
            STILL_RECEIVING => progress.mark(),
            outcome => return Ok(outcome == 1),
        }
    }
}

async fn receive_frame(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let prefix = stream.read_u64().await?;
    let (length, checksum) = ((prefix >> 32) as u32, prefix as u32);
    if length > HEADER_BYTES_MAX {
        return Err(io::Error::other("the peer does not speak the GFS data protocol"));
    }
    let mut body = vec![0; length as usize];
    stream.read_exact(&mut body).await?;
    if crc32fast::hash(&body) != checksum {
        return Err(io::Error::other("a header has a wrong checksum"));
    }
    Ok(body)
}

/// Appends exactly `bytes` from the stream to `buffer`.
pub(super) async fn receive_data(
    stream: &mut (impl AsyncRead + Unpin),
    buffer: &mut Vec<u8>,
    bytes: usize,
    progress: &Progress,
) -> io::Result<()> {
    buffer.reserve(bytes);
    let mut rest = stream.take(bytes as u64);
    while rest.limit() > 0 {
        if rest.read_buf(buffer).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        progress.mark();
    }
    Ok(())
}

pub(super) async fn within<T>(timeout: Duration, work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    tokio::time::timeout(timeout, work).await?
}

/// The data port of a server.
pub(super) struct Listener {
    pub socket: TcpListener,
    pub protection: Arc<Protection>,
    /// The timeout of a TLS handshake.
    pub timeout: Duration,
}

/// Serves each connection in a task of its own, until the future is dropped.
pub(super) async fn listen<F: Future<Output = io::Result<()>> + Send + 'static>(
    Listener { mut socket, protection, timeout }: Listener,
    serve: impl FnOnce(Connection) -> F + Clone + Send + 'static,
) -> std::convert::Infallible {
    let mut connections = JoinSet::new();
    loop {
        while connections.try_join_next().is_some() {}
        match socket.accept().await {
            Ok((stream, _)) => {
                let protection = protection.clone();
                let serve = serve.clone();
                connections.spawn(async move {
                    let channel = within(timeout, async { Ok(protection.accept(stream).await?) }).await?;
                    serve(channel.stream).await
                });
            }
            Err(error) => {
                tracing::warn!("cannot accept a data connection: {error}");
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
    }
}

/// The data addresses of other processes, and idle connections to them.
pub(super) struct Peers {
    addresses: BTreeMap<Id, String>,
    idle: Mutex<BTreeMap<Id, Vec<Connection>>>,
    timeout: Duration,
    protection: Arc<Protection>,
}

impl Peers {
    pub fn new(addresses: BTreeMap<Id, String>, timeout: Duration, protection: Arc<Protection>) -> Self {
        Peers { addresses, idle: Mutex::default(), timeout, protection }
    }

    pub fn ids(&self) -> impl Iterator<Item = Id> {
        self.addresses.keys().copied()
    }

    fn take_idle(&self, peer: Id) -> Option<Connection> {
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        let is_open = |stream: &mut Connection| {
            let mut context = Context::from_waker(Waker::noop());
            Pin::new(stream).poll_read(&mut context, &mut ReadBuf::new(&mut [0])).is_pending()
        };
        std::iter::from_fn(|| idle.get_mut(&peer)?.pop()).find_map(|mut stream| is_open(&mut stream).then_some(stream))
    }

    /// Sends a call. After a complete response, [`release`](Self::release) keeps the connection.
    pub async fn call(&self, peer: Id, call: &Call) -> io::Result<Connection> {
        let mut stream = match self.take_idle(peer) {
            Some(stream) => stream,
            None => {
                let address = self.addresses.get(&peer).ok_or(io::ErrorKind::AddrNotAvailable)?;
                within(self.timeout, async { Ok(self.protection.dial(address, peer).await?) }).await?.stream
            }
        };
        // Without the second field, Synod 0.1.1 would send no interim responses.
        send(&mut stream, &(call, true)).await.map(|()| stream)
    }

    pub fn release(&self, peer: Id, stream: Connection) {
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        let streams = idle.entry(peer).or_default();
        if streams.len() < IDLE_MAX {
            streams.push(stream);
        }
    }

    /// Waits for the only response to a call.
    pub async fn response<T: DeserializeOwned>(&self, peer: Id, mut stream: Connection) -> io::Result<T> {
        let response = within(self.timeout, receive(&mut stream)).await?;
        self.release(peer, stream);
        Ok(response)
    }

    /// Pushes data along a chain of servers. Returns `true` if all have it.
    pub async fn push(&self, data: Attempt, chain: &[Id], bytes: &[u8], progress: &Progress) -> io::Result<bool> {
        let Some((&first, rest)) = chain.split_first() else { return Ok(true) };
        let call =
            Call::Push { data, bytes: bytes.len() as u32, checksum: crc32fast::hash(bytes), chain: rest.to_vec() };
        let mut stream = self.call(first, &call).await?;
        let (mut reader, mut writer) = tokio::io::split(&mut stream);
        let exchange =
            async { tokio::try_join!(send_data(&mut writer, bytes), receive_outcome(&mut reader, progress)) };
        let ((), outcome) = tokio::select! {
            result = exchange => result?,
            error = progress.stall(self.timeout) => return Err(error),
        };
        self.release(first, stream);
        Ok(outcome)
    }

    /// Appends `start..end` of a replica to `buffer`, as far as it exists. Returns the replica's length.
    pub async fn read(
        &self,
        server: Id,
        (handle, version): (Handle, Version),
        (start, end): (u32, u32),
        buffer: &mut Vec<u8>,
        progress: &Progress,
    ) -> io::Result<u32> {
        let (mut stream, mut left) =
            (self.call(server, &Call::Read { handle, version, start, end }).await?, end - start);
        // A silent server must leave time for another replica within the attempt.
        let timeout = self.timeout / 3;
        loop {
            let piece: Option<Piece> = within(timeout, receive(&mut stream)).await?;
            let Piece { bytes, replica_bytes } = piece.ok_or(io::ErrorKind::NotFound)?;
            if bytes == 0 {
                self.release(server, stream);
                return Ok(replica_bytes);
            }
            left = left.checked_sub(bytes).ok_or(io::ErrorKind::InvalidData)?;
            tokio::select! {
                result = receive_data(&mut stream, buffer, bytes as usize, progress) => result?,
                error = progress.stall(timeout) => return Err(error),
            }
        }
    }
}
