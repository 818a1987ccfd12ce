//! The receiving side of a connection: reads keepalives, and the peer's messages while the node has room for them.

use super::Settings;
use super::control::{self, Control};
use super::ended::Ended;
use super::frame::{self, Frames, HEADER};
use super::intake::Mark;
use super::peers::{Peer, Shared};
use super::wire::Incarnation;
use crate::runtime::env::invariant;
use crate::runtime::transport::Inbound;
use crate::runtime::transport::counters::Refusal;
use serde::de::DeserializeOwned;
use std::pin::pin;
use std::sync::atomic::Ordering::Relaxed;
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::time::{Instant, sleep, timeout};

/// Passes messages to the node. Reads only when all earlier messages are in the inbox, and less than `queue_bytes` of
/// them are unhandled. A peer that `has_dialed` must begin with a control frame.
pub(super) async fn messages<W: DeserializeOwned + Send>(
    shared: &Shared<W>,
    peer: &Peer,
    incarnation: Incarnation,
    mut reader: impl AsyncRead + Unpin,
    has_dialed: bool,
) -> Ended {
    let store = incarnation.store();
    let is_latest = move || *peer.latest.borrow() <= incarnation;
    let incarnation = incarnation.number();
    let mut frames = Frames::new(shared.settings.frame_limit.max(control::LIMIT_MIN));
    let mut fragments = Vec::new();
    let mut expects_control = has_dialed;
    let silence = shared.settings.idle_timeout;
    let mut idle_timeout = pin!(sleep(silence));
    let mark = |mark| {
        let before = if shared.is_reported.load(Relaxed) { peer.line.received.messages() } else { 0 };
        peer.intake.mark(before, mark, &peer.queue);
    };
    loop {
        let mut unmarked = 0;
        loop {
            let frame = match frames.next_frame() {
                Ok(Some(frame)) => frame,
                Ok(None) => break,
                Err(_) => return refuse_frame(Refusal::Oversized),
            };
            let control = Control::read(frame);
            if std::mem::take(&mut expects_control) && control.is_none() {
                return refuse_frame(Refusal::Version);
            }
            let whole;
            let frame = match control {
                None => frame,
                Some(Control::Query(position)) => {
                    mark(Mark::Query(position));
                    continue;
                }
                Some(Control::Confirm(position)) => {
                    peer.line.confirmed.store(position, Relaxed);
                    mark(Mark::Confirm(position));
                    continue;
                }
                Some(Control::Part(bytes) | Control::Last(bytes)) => {
                    if fragments.len() + bytes.len() > shared.settings.message_limit() {
                        return refuse_frame(Refusal::Oversized);
                    }
                    fragments.extend_from_slice(bytes);
                    if matches!(control, Some(Control::Part(_))) {
                        continue;
                    }
                    whole = std::mem::take(&mut fragments);
                    &whole
                }
            };
            if frame.is_empty() || shared.known.as_ref().is_some_and(|known| known.takes_news(peer.id, store, frame)) {
                continue;
            }
            let decoded = shared.codec.as_ref().map_or_else(|| frame::decode(frame).ok(), |it| (it.decode)(frame));
            let Some((number, message)) = decoded else { return refuse_frame(Refusal::Malformed) };
            let bytes = HEADER + frame.len();
            let place = match shared.inbox.try_reserve() {
                Ok(place) => place,
                Err(_) => match shared.inbox.reserve().await {
                    Ok(place) => place,
                    Err(_) => return Ended::Closed,
                },
            };
            invariant!(is_latest(), "a message of incarnation {incarnation} is delivered after a later one was seen");
            invariant!(!shared.is_refused(), "a message is delivered to a node whose storage was rejected");
            place.send(Inbound { from: peer.id, incarnation, number, message });
            peer.line.received.add(1, bytes);
            unmarked += bytes;
        }
        if unmarked > 0 {
            mark(Mark::Bytes(unmarked));
            peer.intake.room(shared.settings.queue_bytes).await;
        }
        let since = Instant::now();
        loop {
            tokio::select! {
                biased;
                read = reader.read_buf(frames.room()) => match read {
                    Err(error) => return Ended::Broken(error),
                    Ok(0) => return Ended::Closed,
                    Ok(_) => break,
                },
                // All reads share one timer, because resetting it for each would cost more than the read. It may
                // therefore have been set for an earlier read.
                () = &mut idle_timeout => match since + silence {
                    late if late <= Instant::now() => return Ended::Refused(Refusal::Silent),
                    late => idle_timeout.as_mut().reset(late),
                }
            }
        }
    }
}

/// The next connection and a retransmission would hide a mistake in the framing from any other oracle.
fn refuse_frame(reason: Refusal) -> Ended {
    invariant!(!invariant::is_in_scenario(), "the peers of a scenario must send valid frames: {reason}");
    Ended::Refused(reason)
}

/// Reads keepalives from a remote side that sends no messages, and enforces the idle timeout.
pub(super) async fn signs(settings: &Settings, mut reader: impl AsyncRead + Unpin) -> Ended {
    let mut signs = [0; 64];
    loop {
        match timeout(settings.idle_timeout, reader.read(&mut signs)).await {
            Err(_) => return Ended::Refused(Refusal::Silent),
            Ok(Err(error)) => return Ended::Broken(error),
            Ok(Ok(0)) => return Ended::Closed,
            Ok(Ok(length)) if signs[..length].iter().any(|&byte| byte != 0) => {
                return Ended::Refused(Refusal::Malformed);
            }
            Ok(Ok(_)) => {}
        }
    }
}
