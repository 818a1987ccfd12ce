//! The sending side of a connection: writes queued messages and keepalives.

use super::Settings;
use super::channel::Writer;
use super::control::Control;
use super::ended::Ended;
use super::frame::{CHUNK, SIGN_OF_LIFE};
use super::peers::Peer;
use super::queue::{Carries, Cut};
use super::storage_ids::Known;
use crate::runtime::transport::counters::Refusal;
use std::pin::pin;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::io::{AsyncWrite, AsyncWriteExt};
use tokio::time::{Interval, MissedTickBehavior, interval, timeout};

/// Messages that were dequeued but not written yet. They are lost if the connection breaks.
struct Flight<'a> {
    peer: &'a Peer,
    messages: usize,
    is_broken: bool,
}

impl Drop for Flight<'_> {
    fn drop(&mut self) {
        let (_, cut) = self.peer.queue.take_back();
        let lost = self.messages + cut.map_or(0, |cut| cut.taken.messages);
        self.peer.line.dropped_with_connection.fetch_add(lost as u64, Relaxed);
        self.peer.queue.close(self.is_broken);
    }
}

/// Writes keepalives and, in batches, the queued messages that a flush has not written directly. Once the connection
/// `gives_way`, stops at a frame boundary and returns `None`. A peer that sends a storage ID also gets the position and
/// digest from `known`.
pub(super) async fn messages(
    settings: &Settings,
    (peer, known): (&Peer, Option<&Known>),
    mut writer: Writer,
    carries: Carries,
    gives_way: impl Future<Output = ()>,
) -> Option<Ended> {
    let mut flight = Flight { peer, messages: 0, is_broken: true };
    peer.queue.open(carries);
    let mut gives_way = pin!(gives_way);
    let mut beat = beat(settings);
    let mut buffer = Vec::with_capacity(CHUNK);
    let mut told = None;
    loop {
        let lent = lend(peer, writer);
        let mut is_last = false;
        let sign = tokio::select! {
            biased;
            () = &mut gives_way => {
                is_last = true;
                Vec::new()
            }
            () = peer.queue.ready() => Vec::new(),
            _ = beat.tick() => {
                peer.queue.remind();
                known.and_then(|known| known.keepalive(&mut told)).unwrap_or(SIGN_OF_LIFE.into())
            }
        };
        let (taken_back, cut) = peer.queue.take_back();
        let Some(back) = lent.or(taken_back.map(Writer::Clear)) else { return Some(Ended::Closed) };
        writer = back;
        if let Some(Cut { rest, taken }) = cut {
            flight.messages = taken.messages;
            if let Err(ended) = write(writer.waiting(), &rest, settings.write_timeout).await {
                return Some(ended);
            }
            peer.line.sent.add(std::mem::take(&mut flight.messages), taken.bytes);
        }
        if is_last {
            flight.is_broken = false;
            return end(writer, settings.write_timeout).await.err();
        }
        buffer.clear();
        let taken = peer.queue.take(&mut buffer);
        flight.messages = taken.messages;
        buffer.extend_from_slice(&sign);
        if let Err(ended) = write(writer.waiting(), &buffer, settings.write_timeout).await {
            return Some(ended);
        }
        peer.line.sent.add(std::mem::take(&mut flight.messages), taken.bytes);
        if buffer.capacity() > 4 * CHUNK {
            buffer = Vec::with_capacity(CHUNK);
        }
    }
}

/// Sends the control frame with which a dialing node must begin.
pub(super) async fn announce(writer: &mut Writer, write_timeout: Duration) -> Result<(), Ended> {
    let mut frame = Vec::new();
    Control::Query(0).write(&mut frame);
    write(writer.waiting(), &frame, write_timeout).await
}

/// Sends keepalives, even while the node is not reading.
pub(super) async fn signs(settings: &Settings, writer: &mut (dyn AsyncWrite + Send + Unpin)) -> Ended {
    let mut beat = beat(settings);
    loop {
        beat.tick().await;
        if let Err(ended) = write(writer, &SIGN_OF_LIFE, settings.write_timeout).await {
            return ended;
        }
    }
}

/// Returns the keepalive timer.
fn beat(settings: &Settings) -> Interval {
    let mut beat = interval(settings.keep_alive);
    beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    beat
}

/// Lends a plaintext connection to the queue. Returns a TLS connection, which the queue cannot use.
fn lend(peer: &Peer, writer: Writer) -> Option<Writer> {
    match writer {
        Writer::Clear(connection) => {
            peer.queue.lend(connection);
            None
        }
        #[cfg(feature = "hosting-tls")]
        Writer::Secured(_) => Some(writer),
    }
}

/// Writes all of `bytes`. Fails if the remote side accepts nothing for `write_timeout`.
async fn write(
    writer: &mut (dyn AsyncWrite + Send + Unpin),
    mut bytes: &[u8],
    write_timeout: Duration,
) -> Result<(), Ended> {
    let stalled = |_| Ended::Refused(Refusal::Stalled);
    while !bytes.is_empty() {
        match timeout(write_timeout, writer.write(bytes)).await.map_err(stalled)?? {
            0 => return Err(Ended::Closed),
            written => bytes = &bytes[written..],
        }
    }
    Ok(timeout(write_timeout, writer.flush()).await.map_err(stalled)??)
}

/// Shuts down the write side.
pub(super) async fn end(mut writer: Writer, write_timeout: Duration) -> Result<(), Ended> {
    let stalled = |_| Ended::Refused(Refusal::Stalled);
    Ok(timeout(write_timeout, writer.waiting().shutdown()).await.map_err(stalled)??)
}
