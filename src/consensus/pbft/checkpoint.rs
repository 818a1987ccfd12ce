//! Checkpoints and garbage collection (§4.3).

use super::message::{Certificate, Content, Phase, Vote, sequence_of};
use super::storage::PARTS;
use super::{Keys, Machine, Process};
use std::collections::BTreeSet;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn take_checkpoint(&mut self) {
        let (sequence, mut parts) = (self.state.executed, Vec::new());
        for part in self.state.machine.snapshot() {
            parts.push(self.store(PARTS, Content::Part(part)));
        }
        let digest = self.store(sequence, Content::Checkpoint { replies: self.state.replies.clone(), parts });
        self.vote(Vote { phase: Phase::Checkpoint, sequence, digest });
    }

    /// Waits for the replica's own checkpoint, so that being slightly behind causes no state transfer.
    pub fn count_checkpoints(&mut self, sequence: u64) {
        let Some(own) = self.vote_of(self.id, Phase::Checkpoint, sequence) else { return };
        let certificate = self.matching(own);
        let different = self.votes(own.phase, sequence).count() - certificate.len();
        assert!(
            different <= self.config.quorums.faulty(),
            "the state at sequence number {sequence} differs from that of {different} other replicas: all \
             replicas must run the same program, so stop them and start them with one; its initial state, commands \
             and snapshots must be deterministic"
        );
        if self.is_quorum(&certificate) {
            self.stabilize(certificate);
        }
    }

    /// Advances the watermarks, unless they are past the certificate.
    pub fn stabilize(&mut self, certificate: Certificate<K::Signature>) {
        let stable = sequence_of(&certificate);
        if stable <= self.state.stable() {
            return;
        }
        self.state.stable = certificate;
        while let Some(&(sequence, _)) = self.state.log.get_min().filter(|(sequence, _)| *sequence <= stable) {
            self.state.log.remove(&sequence);
        }
        self.state.received.retain(|sequence, _| *sequence > stable);
        self.discard_contents();
    }

    /// Keeps all parts until the replica knows which of them the stable checkpoint has, so that they need no fetch.
    pub fn discard_contents(&mut self) {
        let (stable, mut used, mut unused) = (self.state.stable[0].value, BTreeSet::new(), Vec::new());
        let knows_parts = self.state.content((stable.sequence, stable.digest)).is_some();
        // In this order, the parts come last.
        for (&(sequence, digest), content) in self.state.contents.iter().rev() {
            match &**content {
                Content::Part(_) if !knows_parts || used.contains(&digest) => {}
                Content::Outputs(_) if sequence == stable.sequence => unused.push((sequence, digest)),
                _ if sequence < stable.sequence => unused.push((sequence, digest)),
                Content::Checkpoint { parts, .. } => parts.iter().for_each(|part| _ = used.insert(*part)),
                _ => {}
            }
        }
        for key in &unused {
            self.state.contents.remove(key);
        }
    }

    pub fn find_missing_parts(&mut self) {
        let Some(Vote { sequence, digest, .. }) = self.checkpoint_ahead() else { return };
        let Some(Content::Checkpoint { parts, .. }) = self.state.content((sequence, digest)) else { return };
        let mut missing = BTreeSet::new();
        missing.extend(parts.iter().filter(|part| self.state.content((PARTS, **part)).is_none()));
        self.state.missing_parts = missing;
    }

    /// Returns the stable checkpoint, if the replica's state is older.
    pub fn checkpoint_ahead(&self) -> Option<Vote> {
        Some(self.state.stable.first()?.value).filter(|checkpoint| checkpoint.sequence > self.state.executed)
    }

    /// Completes a state transfer, once all parts are here.
    pub fn restore(&mut self) {
        let Some(checkpoint) = self.checkpoint_ahead().filter(|_| self.state.missing_parts.is_empty()) else { return };
        let (Vote { sequence, digest, .. }, contents) = (checkpoint, &self.state.contents);
        let content = |key| contents.get(&key).map(|content| &**content);
        let Some(Content::Checkpoint { replies, parts }) = content((sequence, digest)) else { return };
        let mut snapshot = Vec::new();
        for digest in parts {
            let Some(Content::Part(part)) = content((PARTS, *digest)) else { return };
            snapshot.push(part);
        }
        self.state.machine.restore(snapshot.into_iter());
        self.state.replies = replies.clone();
        self.note_executed(sequence);
    }
}
