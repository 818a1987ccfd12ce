//! The three phases of normal operation (§4.2).

use super::message::{Batch, Content, Message, Phase, Signed, Vote};
use super::state::{ContentOf, Slot};
use super::{Keys, Machine, Process};
use crate::consensus::replicated_log::operations::fitting;
use crate::signature::Digest;
use crate::size;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    /// Assigns the next sequence number to a batch of pending requests. Returns `true` if it did.
    pub fn propose(&mut self) -> bool {
        if self.id != self.primary() || !self.state.is_active() {
            return false;
        }
        let phase = Phase::Prepare(self.state.view);
        let last = self.state.log.values().rev().find_map(|slot| slot.vote_of(self.id, phase));
        let sequence = last.map_or(self.state.stable(), |vote| vote.sequence) + 1;
        if !self.is_in_window(sequence) || sequence > self.state.executed + self.config.max_inflight_batches {
            return false;
        }
        let (waiting, mut batch) = (self.state.pending.iter_mut().filter(|(_, is_proposed)| !is_proposed), Vec::new());
        for (request, is_proposed) in fitting(self.config.max_message_bytes, waiting, size::of) {
            *is_proposed = true;
            batch.push(request.clone());
        }
        if batch.is_empty() {
            return false;
        }
        let digest = self.store(sequence, Content::Batch(batch.clone()));
        let vote = Signed::new(&self.config.keys, self.id, Vote { phase, sequence, digest });
        self.multicast(Message::PrePrepare(vote.clone(), batch));
        self.record(vote);
        true
    }

    pub fn on_pre_prepare(&mut self, vote: Signed<Vote, K::Signature>, batch: Batch<M::Command, K::Signature>) {
        let sequence = vote.value.sequence;
        self.on_vote(vote);
        let Some(digest) = self.missing_batch(sequence) else { return };
        self.accept((sequence, digest), Content::Batch(batch));
    }

    pub fn on_vote(&mut self, vote: Signed<Vote, K::Signature>) {
        let Vote { phase, sequence, .. } = vote.value;
        let (empty, view) = (Slot::new(), self.state.view);
        let slot = self.state.log.get(&sequence).unwrap_or(&empty);
        let is_needed = match phase {
            Phase::Prepare(of) => of == view && slot.vote_of(self.id, Phase::Commit(view)).is_none(),
            Phase::Commit(of) => of == view && slot.committed.is_empty(),
            Phase::Checkpoint => true,
        };
        let is_first = self.config.is_replica(vote.signer) && slot.vote_of(vote.signer, phase).is_none();
        if is_needed && is_first && self.is_in_window(sequence) && vote.is_valid(&self.config.keys) {
            self.record(vote);
        }
    }

    pub fn vote(&mut self, vote: Vote) {
        let vote = Signed::new(&self.config.keys, self.id, vote);
        self.multicast(Message::Vote(vote.clone()));
        self.record(vote);
    }

    fn record(&mut self, signed: Signed<Vote, K::Signature>) {
        let vote = signed.value;
        let votes = &mut self.slot(vote.sequence).votes;
        votes.insert(votes.partition_point(|other| *other < signed), signed);
        match vote.phase {
            Phase::Prepare(_) => self.prepare(vote.sequence),
            Phase::Commit(_) => self.count_commits(vote),
            Phase::Checkpoint => self.count_checkpoints(vote.sequence),
        }
    }

    /// Sends a prepare once the primary's batch is here, and a commit once a quorum has prepared that batch.
    pub fn prepare(&mut self, sequence: u64) {
        let Some(slot) = self.state.log.get(&sequence).filter(|_| self.state.is_active()) else { return };
        let phase = Phase::Prepare(self.state.view);
        let Some(own) = slot.vote_of(self.id, phase) else {
            let Some(proposal) = slot.vote_of(self.primary(), phase) else { return };
            if let Some(Content::Batch(_)) = self.state.contents.get(&(sequence, proposal.digest)) {
                self.vote(proposal);
            }
            return;
        };
        let certificate = slot.matching(own);
        if self.is_quorum(&certificate) {
            self.close(own).prepared = certificate;
            self.vote(Vote { phase: Phase::Commit(self.state.view), ..own });
        }
    }

    fn count_commits(&mut self, vote: Vote) {
        let certificate = self.slot(vote.sequence).matching(vote);
        if self.is_quorum(&certificate) {
            self.close(vote).committed = certificate;
        }
    }

    /// Drops the votes of other replicas in a phase that is complete.
    pub fn close(&mut self, vote: Vote) -> &mut Slot<K::Signature> {
        let (id, slot) = (self.id, self.slot(vote.sequence));
        slot.votes.retain(|other| other.signer == id || other.value.phase != vote.phase);
        slot
    }

    fn slot(&mut self, sequence: u64) -> &mut Slot<K::Signature> {
        self.state.log.entry(sequence).or_insert_with(Slot::new)
    }

    pub fn store(&mut self, sequence: u64, content: ContentOf<M, K::Signature>) -> Digest {
        let digest = self.config.keys.digest(&content);
        self.state.contents.insert((sequence, digest), content);
        digest
    }
}
