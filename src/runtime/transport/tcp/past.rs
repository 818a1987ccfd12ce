//! Detection of old copies: a node whose store is older than its peers have seen it has forgotten its promises since.
//!
//! Two nodes that name their stores go on after the handshake: each says at which [moment](Moment) its store is, and at
//! which it last saw the other's. Who finds that moment in its own past says so, and both remember the new one. Who
//! does not find it says that, and has nothing to do with anybody any more. While they are connected, each tells the
//! other with its signs of life how far it is.

use super::acquaintances::Known;
use super::frame;
use super::handshake::{Failure, hear, say};
use crate::runtime::store::Moment;
use crate::runtime::transport::counters::Refusal;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use tokio::io::{AsyncRead, AsyncWrite};

/// The number of no message: what follows is a moment.
const MOMENT: u64 = u64::MAX;

/// How a frame begins whose number is [`MOMENT`].
const MOMENT_BEGINS: [u8; 9] = [0xff; 9];

/// What each says of the two.
#[derive(Debug, Serialize, Deserialize)]
struct Meeting {
    /// Where its own store is.
    now: Option<Moment>,
    /// Where it last saw the other's.
    seen: Option<Moment>,
}

impl Known {
    /// Finds out whether both stores are still what the other has seen.
    pub(super) async fn compare<S>(&self, stream: &mut S, peer: Id) -> Result<(), Failure>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        say(stream, &Meeting { now: self.history.now(), seen: self.others.last_seen(peer) }).await?;
        let Meeting { now, seen } = hear(stream).await?;
        let remembers = seen.is_none_or(|seen| self.history.contains(&seen));
        say(stream, &remembers).await?;
        let is_remembered: bool = hear(stream).await?;
        if !remembers {
            self.refused_by(peer);
            return Err(Failure::RefusedByPeer(Refusal::Store));
        }
        if !is_remembered {
            return Err(Failure::Refused(Refusal::Store));
        }
        if let Some(now) = now {
            self.others.see(peer, now);
        }
        Ok(())
    }

    /// The frame that says where this node's store is, if that is elsewhere than it was `told`.
    pub(super) fn news(&self, told: &mut Option<Moment>) -> Option<Vec<u8>> {
        let now = self.history.now();
        let is_news = now != *told;
        *told = now;
        let mut bytes = Vec::new();
        frame::encode(MOMENT, &now.filter(|_| is_news)?, usize::MAX, &mut bytes).ok()?;
        Some(bytes)
    }

    /// Whether a frame says where the peer's store is: then that is remembered.
    pub(super) fn takes_news(&self, peer: Id, frame: &[u8]) -> bool {
        let is_news = frame.starts_with(&MOMENT_BEGINS);
        if let Some((MOMENT, now)) = is_news.then(|| frame::decode(frame).ok()).flatten() {
            self.others.see(peer, now);
        }
        is_news
    }
}
