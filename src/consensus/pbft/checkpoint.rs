//! Checkpoints and garbage collection (§4.3).

use super::message::{Certificate, Content, Phase, Vote, sequence_of};
use super::{Keys, Machine, Process};
use crate::signature::Digest;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn take_checkpoint(&mut self) {
        let (sequence, mut parts) = (self.state.executed, Vec::new());
        for part in self.state.machine.snapshot() {
            parts.push(self.store(sequence, Content::Part(part)));
        }
        let digest = self.store(sequence, Content::Checkpoint { replies: self.state.replies.clone(), parts });
        self.vote(Vote { phase: Phase::Checkpoint, sequence, digest });
    }

    /// Waits for the replica's own checkpoint, so that being slightly behind causes no state transfer.
    pub fn count_checkpoints(&mut self, sequence: u64) {
        let slot = &self.state.log[&sequence];
        let Some(own) = slot.vote_of(self.id, Phase::Checkpoint) else { return };
        let certificate = slot.matching(own);
        let different = slot.votes.iter().filter(|vote| vote.value.phase == own.phase).count() - certificate.len();
        assert!(
            different <= self.config.quorums.faulty(),
            "the state at sequence number {sequence} differs from that of {different} other replicas: the initial \
             state, commands and snapshots of the state machine must be deterministic"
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
        self.state.log.retain(|sequence, _| *sequence > stable);
        if self.state.executed >= stable {
            self.discard_contents();
        }
    }

    /// Keeps the parts that the stable checkpoint shares with earlier ones, so that they need not be fetched.
    pub fn reuse_parts(&mut self, parts: &[Digest]) {
        let stable = self.state.stable();
        let mut earlier = Vec::from_iter(self.state.contents.keys().map(|(sequence, _)| *sequence));
        earlier.dedup();
        for &digest in parts {
            let known = earlier.iter().find_map(|sequence| self.state.contents.get(&(*sequence, digest)));
            let Some(part) = known.cloned() else { continue };
            self.state.contents.insert((stable, digest), part);
        }
        self.discard_contents();
    }

    fn discard_contents(&mut self) {
        let stable = self.state.stable();
        self.state.contents.retain(|(sequence, _), _| *sequence >= stable);
    }

    /// Returns the stable checkpoint, if the replica's state is older.
    pub fn checkpoint_ahead(&self) -> Option<Vote> {
        Some(self.state.stable.first()?.value).filter(|checkpoint| checkpoint.sequence > self.state.executed)
    }

    /// Completes a state transfer, once all parts are here.
    pub fn restore(&mut self) {
        let Some(Vote { sequence, digest, .. }) = self.checkpoint_ahead() else { return };
        let Some(Content::Checkpoint { replies, parts }) = self.state.contents.get(&(sequence, digest)) else { return };
        let mut snapshot = Vec::new();
        for digest in parts {
            let Some(Content::Part(part)) = self.state.contents.get(&(sequence, *digest)) else { return };
            snapshot.push(part);
        }
        self.state.machine.restore(snapshot.into_iter());
        self.state.replies = replies.clone();
        self.note_executed(sequence);
    }
}
