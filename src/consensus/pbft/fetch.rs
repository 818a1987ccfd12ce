//! Fetches missing batches and state. Each is known by its digest, so any replica may provide it.
//!
//! The window of fetches in flight grows with each response. The replica turns to the next peer at fixed intervals,
//! even while it makes progress, because a Byzantine peer could respond just often enough to be kept.

use super::message::{Batch, Content, Message, Phase, Vote};
use super::state::ContentOf;
use super::storage::{Key, PARTS};
use super::{Keys, Machine, Process, Timer};
use crate::event::{Emit, others};
use crate::quorum::Quorums;
use crate::signature::Digest;
use crate::size;
use stateright::actor::Id;
use std::ops::Bound::{Excluded, Unbounded};
use std::sync::Arc;

/// The largest number of fetches in flight.
const MAX_WINDOW: u64 = 512;

/// The largest size of the responses in flight, as a multiple of `max_message_bytes`.
const MAX_WINDOW_MESSAGES: u64 = 32;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Fetch {
    peer: Id,
    window: u64,
    /// The number of useful responses since the replica has turned to this peer.
    responses: u64,
    /// The batches in flight, or the checkpoint, in order.
    requested: Vec<Key>,
    /// The missing parts up to this one are in flight.
    last_part: Option<Digest>,
    parts_in_flight: u64,
}

impl Fetch {
    fn new(peer: Id, window: u64) -> Self {
        Fetch { peer, window, responses: 0, requested: Vec::new(), last_part: None, parts_in_flight: 0 }
    }
}

impl<M: Machine, K: Keys> Process<'_, M, K> {
    /// Returns the digest of the batch that the replica needs to prepare or execute `sequence`, unless it is here.
    pub fn missing_batch(&self, sequence: u64) -> Option<Digest> {
        let proposal = || Some(self.vote_of(self.primary(), Phase::Prepare(self.state.view), sequence)?.digest);
        let digest = self.state.committed(sequence).or_else(proposal)?;
        self.state.content((sequence, digest)).is_none().then_some(digest)
    }

    /// Returns the stable checkpoint or the next batches, as far as they are missing.
    fn missing(&self) -> Vec<Key> {
        let mut missing = Vec::new();
        if let Some(Vote { sequence, digest, .. }) = self.checkpoint_ahead() {
            missing.extend(self.state.content((sequence, digest)).is_none().then_some((sequence, digest)));
            return missing;
        }
        for sequence in self.state.executed + 1.. {
            missing.extend(self.missing_batch(sequence).map(|digest| (sequence, digest)));
            if self.state.committed(sequence).is_none() {
                break;
            }
        }
        missing
    }

    /// Fills the window. A new fetch starts with the primary, which is the least likely to be down.
    pub fn fetch_missing(&mut self) {
        let mut missing = self.missing();
        if missing.is_empty() && self.state.missing_parts.is_empty() {
            if self.state.fetch.take().is_some() {
                self.out.cancel_timer(Timer::Fetch);
            }
            return;
        }
        let mut fetch = self.state.fetch.take().unwrap_or_else(|| {
            self.set_timer(Timer::Fetch);
            Fetch::new(if self.id == self.primary() { self.peer_after(self.id) } else { self.primary() }, 1)
        });
        missing.truncate(fetch.window as usize);
        for &(sequence, digest) in missing.iter().filter(|key| fetch.requested.binary_search(key).is_err()) {
            self.out.wire(fetch.peer, Message::Fetch(sequence, digest));
        }
        fetch.requested = missing;
        let parts = self.state.missing_parts.range((fetch.last_part.map_or(Unbounded, Excluded), Unbounded));
        for &part in parts.take(fetch.window.saturating_sub(fetch.parts_in_flight) as usize) {
            self.out.wire(fetch.peer, Message::Fetch(self.state.stable(), part));
            (fetch.last_part, fetch.parts_in_flight) = (Some(part), fetch.parts_in_flight + 1);
        }
        self.state.fetch = Some(fetch);
    }

    /// The fetches in flight are repeated, so the window must stay well below what the link carries in an interval.
    pub fn fetch_elsewhere(&mut self) {
        let Some(Fetch { peer, window, responses, .. }) = self.state.fetch else { return };
        self.state.fetch = Some(Fetch::new(self.peer_after(peer), (responses / 4).clamp(1, window)));
        self.set_timer(Timer::Fetch);
        self.fetch_missing();
    }

    fn peer_after(&self, previous: Id) -> Id {
        others(self.config.quorums.processes(), self.id).min_by_key(|peer| *peer <= previous).unwrap_or(self.id)
    }

    pub fn on_fetch(&mut self, from: Id, (sequence, digest): Key) {
        let Some(content) = self.state.content((sequence, digest)).or(self.state.content((PARTS, digest))) else {
            return;
        };
        self.out.wire(from, Message::Content(content.clone()));
    }

    pub fn on_content(&mut self, content: ContentOf<M, K::Signature>) {
        let Some(mut fetch) = self.state.fetch.take() else { return };
        let digest = self.config.keys.digest(&content);
        let mut limit = self.config.max_message_bytes.saturating_mul(MAX_WINDOW_MESSAGES) / size::of(&content);
        let is_checkpoint = matches!(content, Content::Checkpoint { .. });
        let is_useful = if self.state.missing_parts.remove(&digest) {
            fetch.parts_in_flight -= u64::from(Some(digest) <= fetch.last_part);
            self.state.contents.insert((PARTS, digest), Arc::new(content));
            true
        } else {
            self.missing().iter().find(|key| key.1 == digest).is_some_and(|key| self.accept(*key, content))
        };
        if is_useful {
            if is_checkpoint {
                (fetch.last_part, fetch.parts_in_flight, limit) = (None, 0, fetch.window);
            }
            fetch.window = limit.clamp(1, MAX_WINDOW).min(fetch.window + 1);
            fetch.responses += 1;
        }
        self.state.fetch = Some(fetch);
    }

    /// Stores a missing batch or checkpoint. Returns `false` if it is invalid.
    pub fn accept(&mut self, (sequence, digest): Key, content: ContentOf<M, K::Signature>) -> bool {
        match &content {
            Content::Batch(batch) if self.state.committed(sequence).is_some() || self.is_valid_batch(batch) => {
                batch.iter().for_each(|request| _ = self.wait_for(request.clone()));
                self.state.contents.insert((sequence, digest), Arc::new(content));
                self.prepare(sequence);
            }
            Content::Checkpoint { .. } if sequence == self.state.stable() => {
                self.state.contents.insert((sequence, digest), Arc::new(content));
                self.discard_contents();
                self.find_missing_parts();
            }
            // A Byzantine primary may propose the digest of anything.
            _ => return false,
        }
        true
    }

    fn is_valid_batch(&self, batch: &Batch<M::Command, K::Signature>) -> bool {
        self.fits(batch) && batch.iter().all(|request| self.is_valid_request(request))
    }
}
