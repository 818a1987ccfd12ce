//! Fetches missing batches and state, one at a time. Each is known by its digest, so any replica may provide it.

use super::message::{Content, Message, Phase, Vote};
use super::state::ContentOf;
use super::{Keys, Machine, Process, Timer};
use crate::event::{Emit, others};
use crate::quorum::Quorums;
use crate::signature::Digest;
use stateright::actor::Id;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    /// Returns the digest of the batch that the replica needs to prepare or execute `sequence`, unless it is here.
    pub fn missing_batch(&self, sequence: u64) -> Option<Digest> {
        let proposal = self.state.log.get(&sequence)?.vote_of(self.primary(), Phase::Prepare(self.state.view));
        let digest = self.state.committed(sequence).or(proposal.map(|vote| vote.digest))?;
        (!self.state.contents.contains_key(&(sequence, digest))).then_some(digest)
    }

    fn missing(&self) -> Option<(u64, Digest)> {
        let Some(Vote { sequence, digest, .. }) = self.checkpoint_ahead() else {
            let next = self.state.executed + 1;
            return Some((next, self.missing_batch(next)?));
        };
        let Some(Content::Checkpoint { parts, .. }) = self.state.contents.get(&(sequence, digest)) else {
            return Some((sequence, digest));
        };
        parts.iter().map(|part| (sequence, *part)).find(|key| !self.state.contents.contains_key(key))
    }

    pub fn fetch_missing(&mut self) {
        match (self.missing(), self.state.fetch) {
            (None, None) => {}
            (None, Some(_)) => {
                self.state.fetch = None;
                self.out.cancel_timer(Timer::Fetch);
            }
            (Some(key), None) => {
                self.fetch(key, self.peer_after(self.id));
                self.set_timer(Timer::Fetch);
            }
            // The timer keeps running, or new checkpoints could keep a replica with a peer that never responds.
            (Some(key), Some((asked, peer))) if key != asked => self.fetch(key, peer),
            (Some(_), Some(_)) => {}
        }
    }

    pub fn fetch_elsewhere(&mut self) {
        let Some((key, peer)) = self.state.fetch else { return };
        self.fetch(key, self.peer_after(peer));
        self.set_timer(Timer::Fetch);
    }

    fn peer_after(&self, previous: Id) -> Id {
        others(self.config.quorums.processes(), self.id).min_by_key(|peer| *peer <= previous).unwrap_or(self.id)
    }

    fn fetch(&mut self, key: (u64, Digest), peer: Id) {
        self.state.fetch = Some((key, peer));
        self.out.wire(peer, Message::Fetch(key.0, key.1));
    }

    pub fn on_fetch(&mut self, from: Id, key: (u64, Digest)) {
        let Some(content) = self.state.contents.get(&key) else { return };
        self.out.wire(from, Message::Content(content.clone()));
    }

    pub fn on_content(&mut self, content: ContentOf<M, K::Signature>) {
        let Some((key, _)) = self.state.fetch else { return };
        if self.accept(key, content) {
            self.set_timer(Timer::Fetch);
        }
    }

    /// Stores missing content. Returns `false` if it has another digest, or is invalid.
    pub fn accept(&mut self, (sequence, digest): (u64, Digest), content: ContentOf<M, K::Signature>) -> bool {
        let keys = &self.config.keys;
        if keys.digest(&content) != digest {
            return false;
        }
        match &content {
            Content::Batch(batch) if batch.iter().all(|request| request.is_valid(keys)) => {
                batch.iter().for_each(|request| _ = self.wait_for(request.clone()));
            }
            // A Byzantine primary may propose the digest of anything.
            _ if sequence != self.state.stable() => return false,
            Content::Checkpoint { parts, .. } => self.reuse_parts(parts),
            _ => {}
        }
        self.state.contents.insert((sequence, digest), content);
        self.prepare(sequence);
        true
    }
}
