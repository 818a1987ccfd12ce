//! Rollback detection: a node whose storage is older than its peers last saw it has forgotten its later promises.
//!
//! After the handshake, two nodes that have sent storage IDs each send the current [position](Moment) of their own
//! storage and the last position that they saw of the peer's. A node that finds the latter in its own history confirms
//! it, and both record the new positions. A node that does not find it reports that, and stops communicating with all
//! peers. While connected, each node reports its current position with its keepalives.

use super::frame;
use super::handshake::{Failure, hear, say};
use super::storage_ids::{Known, StoreNumber};
use crate::runtime::store::Moment;
use crate::runtime::transport::counters::Refusal;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use tokio::io::{AsyncRead, AsyncWrite};

/// The reserved sequence number of a frame that carries a storage position.
const MOMENT: u64 = u64::MAX;

/// The prefix of a frame whose number is [`MOMENT`].
const MOMENT_BEGINS: [u8; 9] = [0xff; 9];

/// The storage positions that each node sends.
#[derive(Debug, Serialize, Deserialize)]
struct Meeting {
    /// The current position of its own storage.
    now: Option<Moment>,
    /// The last position that it saw of the peer's storage.
    seen: Option<Moment>,
}

impl Known {
    /// Checks that neither node's storage is older than the other node last saw it.
    pub(super) async fn compare<S>(&self, stream: &mut S, peer: Id) -> Result<(), Failure>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        say(stream, &Meeting { now: self.position(), seen: self.others.last_seen(peer) }).await?;
        let Meeting { now, seen } = hear(stream).await?;
        let remembers = seen.is_none_or(|seen| self.remembers(peer, seen));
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

    /// Returns a frame with the position of this node's storage, if it differs from the last one sent, `told`.
    pub(super) fn news(&self, told: &mut Option<Moment>) -> Option<Vec<u8>> {
        let now = self.position();
        let is_news = now != *told;
        *told = now;
        let mut bytes = Vec::new();
        frame::encode(MOMENT, &now.filter(|_| is_news)?, usize::MAX, &mut bytes).ok()?;
        Some(bytes)
    }

    /// Returns `true` if the frame carries the peer's storage position or digest, and records it.
    pub(super) fn takes_news(&self, peer: Id, store: Option<StoreNumber>, frame: &[u8]) -> bool {
        let is_news = frame.starts_with(&MOMENT_BEGINS);
        // A late position of replaced storage would make its successor look like an old copy.
        if is_news && self.others.store_of(peer) != store {
            return true;
        }
        if let Some((MOMENT, now)) = is_news.then(|| frame::decode(frame).ok()).flatten() {
            self.others.see(peer, now);
        }
        if is_news {
            self.fingerprints.hear(peer, frame);
        }
        is_news
    }
}
