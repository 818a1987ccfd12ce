//! View changes (§4.4), and the rules that make them live (§4.5.2).

use super::message::{Content, Message, Phase, Signed, ViewChange, Vote, sequence_of};
use super::state::Status;
use super::{Keys, Machine, Process, Timer};
use crate::event::Emit;
use std::sync::Arc;

type Change<S> = Signed<ViewChange<S>, S>;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn on_view_timeout(&mut self) {
        self.start_view_change(self.state.view + 1);
    }

    pub fn start_view_change(&mut self, view: u64) {
        self.leave_views_before(view);
        self.state.status = Status::Changing;
        self.out.cancel_timer(Timer::View);
        let mut prepared = Vec::from_iter(self.state.log.values().map(|slot| slot.prepared.clone()));
        prepared.retain(|certificate| !certificate.is_empty());
        let change =
            Signed::new(&self.config.keys, self.id, ViewChange { view, stable: self.state.stable.clone(), prepared });
        self.multicast(Message::ViewChange(change.clone()));
        self.record_view_change(change);
    }

    fn leave_views_before(&mut self, view: u64) {
        self.state.view = view;
        self.state.failed_views += 1;
        self.state.view_changes.retain(|change| change.value.view >= view);
        let keep_checkpoints = |votes: &mut Vec<Signed<Vote, K::Signature>>| {
            votes.retain(|vote| vote.value.phase == Phase::Checkpoint);
            !votes.is_empty()
        };
        self.state.received.retain(|_, votes| keep_checkpoints(votes));
        for (&sequence, slot) in std::mem::take(&mut self.state.log).iter() {
            let mut slot = (**slot).clone();
            if keep_checkpoints(&mut slot.votes) || slot.prepared.len() + slot.committed.len() > 0 {
                self.state.log.insert(sequence, Arc::new(slot));
            }
        }
    }

    /// Returns `true` if `view` has neither started nor passed.
    fn is_upcoming(&self, view: u64) -> bool {
        (view, true) > (self.state.view, self.state.is_active())
    }

    pub fn on_view_change(&mut self, change: Change<K::Signature>) {
        let view = change.value.view;
        let is_known = self.state.view_changes.iter().any(|it| it.signer == change.signer && it.value.view >= view);
        if self.is_upcoming(view) && !is_known && self.is_valid(&change) {
            self.record_view_change(change);
        }
    }

    fn is_valid(&self, change: &Change<K::Signature>) -> bool {
        let ViewChange { view, stable, prepared } = &change.value;
        let is_stable = |vote: Vote| vote.phase == Phase::Checkpoint;
        let is_prepared = |vote: Vote| {
            vote.phase < Phase::Prepare(*view) && self.config.is_in_window(sequence_of(stable), vote.sequence)
        };
        self.config.is_replica(change.signer)
            && change.is_valid(&self.config.keys)
            && (stable.is_empty() || self.certified(stable).is_some_and(is_stable))
            && prepared.is_sorted_by(|one, next| sequence_of(one) < sequence_of(next))
            && prepared.iter().all(|certificate| self.certified(certificate).is_some_and(is_prepared))
    }

    fn record_view_change(&mut self, change: Change<K::Signature>) {
        let (view, changes) = (self.state.view, &mut self.state.view_changes);
        match changes.binary_search_by_key(&change.signer, |other| other.signer) {
            Ok(place) => changes[place] = change,
            Err(place) => changes.insert(place, change),
        }
        let later = changes.iter().filter(|change| change.value.view > view);
        let (count, lowest) = later.fold((0, u64::MAX), |(count, lowest), it| (count + 1, lowest.min(it.value.view)));
        if count > self.config.quorums.faulty() {
            return self.start_view_change(lowest);
        }
        if self.state.status == Status::Changing && self.is_quorum(&self.state.view_changes) {
            self.state.status = Status::Awaiting;
            self.set_timer(Timer::View);
        }
        let mut current = self.state.view_changes.clone();
        current.retain(|change| change.value.view == view);
        if self.id == self.primary() && self.is_quorum(&current) {
            let new_view = Signed::new(&self.config.keys, self.id, current);
            self.multicast(Message::NewView(new_view.clone()));
            self.enter_view(new_view);
        }
    }

    pub fn on_new_view(&mut self, new_view: Signed<Vec<Change<K::Signature>>, K::Signature>) {
        let Some(view) = new_view.value.first().map(|change| change.value.view) else { return };
        let is_valid = self.is_upcoming(view)
            && new_view.signer == self.config.primary(view)
            && new_view.is_valid(&self.config.keys)
            && self.is_quorum(&new_view.value)
            && new_view.value.iter().all(|change| change.value.view == view && self.is_valid(change));
        if !is_valid {
            return;
        }
        if view > self.state.view {
            self.leave_views_before(view);
        }
        self.enter_view(new_view);
    }

    /// Prepares the batch with the highest certificate at each sequence number, and the null request in the gaps.
    fn enter_view(&mut self, new_view: Signed<Vec<Change<K::Signature>>, K::Signature>) {
        let (view, mut prepared) = (self.state.view, Vec::new());
        for change in &new_view.value {
            self.stabilize(change.value.stable.clone());
            prepared.extend(change.value.prepared.iter().map(|certificate| certificate[0].value));
        }
        self.state.status = Status::Active(Some(Arc::new(new_view)));
        self.state.view_changes.retain(|change| change.value.view > view);
        let last = prepared.iter().fold(0, |last, vote| vote.sequence.max(last));
        for sequence in self.state.stable() + 1..=last {
            let digest = match prepared.iter().filter(|vote| vote.sequence == sequence).max_by_key(|vote| vote.phase) {
                Some(vote) => vote.digest,
                None => self.store(sequence, Content::Batch(Vec::new())),
            };
            self.vote(Vote { phase: Phase::Prepare(view), sequence, digest });
        }
        // Pre-prepares may have overtaken the new view.
        for sequence in Vec::from_iter(self.state.received.keys().copied()) {
            self.prepare(sequence);
        }
        let primary = self.primary();
        for (request, is_proposed) in &mut self.state.pending {
            *is_proposed = false;
            self.out.wire(primary, Message::Request(request.clone()));
        }
        self.restart_view_timer();
    }
}
