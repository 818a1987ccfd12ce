//! The three phases of normal operation (§4.2).

use super::message::{Batch, Certificate, Content, Message, Phase, Signed, Vote};
use super::state::ContentOf;
use super::storage::Slot;
use super::{Keys, Machine, Process};
use crate::consensus::replicated_log::operations::fitting;
use crate::signature::Digest;
use crate::size;
use stateright::actor::Id;
use std::sync::Arc;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    /// Assigns the next sequence number to a batch of pending requests. Returns `true` if it did.
    pub fn propose(&mut self) -> bool {
        if self.id != self.primary() || !self.state.is_active() {
            return false;
        }
        let phase = Phase::Prepare(self.state.view);
        let last = self.state.log.values().rev().find_map(|slot| slot.vote(phase));
        let sequence = last.map_or(self.state.stable(), |vote| vote.value.sequence) + 1;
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
        let batch = Content::Batch(batch);
        if self.config.keys.digest(&batch) == digest {
            self.accept((sequence, digest), batch);
        }
    }

    pub fn on_vote(&mut self, vote: Signed<Vote, K::Signature>) {
        let Vote { phase, sequence, .. } = vote.value;
        let view = self.state.view;
        let is_needed = match phase {
            Phase::Prepare(of) => of == view && self.vote_of(self.id, Phase::Commit(view), sequence).is_none(),
            Phase::Commit(of) => of == view && self.state.committed(sequence).is_none(),
            Phase::Checkpoint => sequence.is_multiple_of(self.config.checkpoint_interval),
        };
        let is_first = self.config.is_replica(vote.signer) && self.vote_of(vote.signer, phase, sequence).is_none();
        if is_needed && is_first && self.is_in_window(sequence) && vote.is_valid(&self.config.keys) {
            self.record(vote);
        }
    }

    pub fn vote(&mut self, vote: Vote) {
        // A restarted replica repeats its checkpoints.
        if self.vote_of(self.id, vote.phase, vote.sequence).is_none() {
            let vote = Signed::new(&self.config.keys, self.id, vote);
            self.multicast(Message::Vote(vote.clone()));
            self.record(vote);
        }
    }

    fn record(&mut self, signed: Signed<Vote, K::Signature>) {
        let vote = signed.value;
        let votes = if signed.signer == self.id {
            &mut self.slot(vote.sequence).votes
        } else {
            self.state.received.entry(vote.sequence).or_default()
        };
        insert_sorted(votes, signed);
        match vote.phase {
            Phase::Prepare(_) => self.prepare(vote.sequence),
            Phase::Commit(_) => self.count_commits(vote),
            Phase::Checkpoint => self.count_checkpoints(vote.sequence),
        }
    }

    /// Sends a prepare once the primary's batch is here, and a commit once a quorum has prepared that batch.
    pub fn prepare(&mut self, sequence: u64) {
        if !self.state.is_active() {
            return;
        }
        let phase = Phase::Prepare(self.state.view);
        let Some(own) = self.vote_of(self.id, phase, sequence) else {
            let Some(proposal) = self.vote_of(self.primary(), phase, sequence) else { return };
            if let Some(Content::Batch(_)) = self.state.content((sequence, proposal.digest)) {
                self.vote(proposal);
            }
            return;
        };
        let certificate = self.matching(own);
        if self.is_quorum(&certificate) {
            self.close(own).prepared = certificate;
            self.vote(Vote { phase: Phase::Commit(self.state.view), ..own });
        }
    }

    fn count_commits(&mut self, vote: Vote) {
        let certificate = self.matching(vote);
        if self.is_quorum(&certificate) {
            self.close(vote).committed = certificate;
        }
    }

    /// Returns the votes of all replicas in a phase.
    pub fn votes(&self, phase: Phase, sequence: u64) -> impl Iterator<Item = &Signed<Vote, K::Signature>> {
        let received = self.state.received.get(&sequence).map_or(&[][..], |votes| votes);
        let own = self.state.log.get(&sequence).and_then(|slot| slot.vote(phase));
        received.iter().filter(move |vote| vote.value.phase == phase).chain(own)
    }

    pub fn vote_of(&self, signer: Id, phase: Phase, sequence: u64) -> Option<Vote> {
        Some(self.votes(phase, sequence).find(|vote| vote.signer == signer)?.value)
    }

    pub fn matching(&self, wanted: Vote) -> Certificate<K::Signature> {
        let mut certificate = Vec::new();
        for vote in self.votes(wanted.phase, wanted.sequence).filter(|vote| vote.value == wanted) {
            insert_sorted(&mut certificate, vote.clone());
        }
        certificate
    }

    /// Drops the votes of other replicas in a phase that is complete.
    pub fn close(&mut self, vote: Vote) -> &mut Slot<K::Signature> {
        let mut others = self.state.received.remove(&vote.sequence).unwrap_or_default();
        others.retain(|other| other.value.phase != vote.phase);
        if !others.is_empty() {
            self.state.received.insert(vote.sequence, others);
        }
        self.slot(vote.sequence)
    }

    fn slot(&mut self, sequence: u64) -> &mut Slot<K::Signature> {
        Arc::make_mut(self.state.log.entry(sequence).or_insert_with(|| Arc::new(Slot::new())))
    }

    pub fn store(&mut self, sequence: u64, content: ContentOf<M, K::Signature>) -> Digest {
        let digest = self.config.keys.digest(&content);
        if self.state.content((sequence, digest)).is_none() {
            self.state.contents.insert((sequence, digest), Arc::new(content));
        }
        digest
    }
}

fn insert_sorted<T: Ord>(items: &mut Vec<T>, item: T) {
    items.insert(items.partition_point(|other| *other < item), item);
}
