//! Compares what a replica has saved with what its state machine computes now.
//!
//! A restart executes the batches since the stable checkpoint again. With another state machine, that would change
//! the effect of commands whose results clients already have.

use super::message::{Content, Phase, Vote};
use super::{DurablePbft, Keys, Machine, Storage};
use stateright::actor::{Id, Out};
use std::sync::Arc;

impl<M: Machine, K: Keys> DurablePbft<M, K> {
    /// Executes the saved batches, and returns the last sequence number for which that gives other outputs or another
    /// checkpoint than the replica has saved.
    #[doc(hidden)]
    pub fn last_changed_result(
        &self,
        id: Id,
        saved: &Storage<M::Command, M::Output, M::Part, K::Signature>,
    ) -> Option<u64> {
        let replayed = self.0.start(id, Some(&saved.without_results()), &mut Out::new());
        let outputs = saved.contents.iter().filter(|(_, content)| matches!(***content, Content::Outputs(_)));
        let checkpoints = saved.log.values().filter_map(|slot| slot.vote(Phase::Checkpoint)).map(|own| own.value);
        let results =
            outputs.map(|(key, _)| *key).chain(checkpoints.map(|Vote { sequence, digest, .. }| (sequence, digest)));
        let is_replayed = |sequence| replayed.stable() < sequence && sequence <= replayed.executed;
        results.filter(|key| is_replayed(key.0) && replayed.content(*key).is_none()).map(|key| key.0).max()
    }
}

impl<C: Clone, O: Clone, P: Clone, S: Clone> Storage<C, O, P, S> {
    /// Returns the storage without what the state machine has computed since the stable checkpoint. It keeps all
    /// promises about the order of the batches.
    #[doc(hidden)]
    pub fn without_results(&self) -> Self {
        let stable = super::message::sequence_of(&self.header.stable);
        let mut storage = self.clone();
        for (key, content) in self.contents.iter().filter(|(key, _)| key.0 > stable) {
            if matches!(**content, Content::Outputs(_) | Content::Checkpoint { .. }) {
                storage.contents.remove(key);
            }
        }
        for (sequence, slot) in self.log.iter().filter(|(_, slot)| slot.vote(Phase::Checkpoint).is_some()) {
            let mut slot = slot.clone();
            Arc::make_mut(&mut slot).votes.retain(|vote| vote.value.phase != Phase::Checkpoint);
            storage.log.insert(*sequence, slot);
        }
        storage
    }
}
