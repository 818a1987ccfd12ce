//! The periodic work of a shard: lease renewal, safe time, expiry, retransmission and garbage collection.

use super::super::{Address, Error, Name};
use super::Step;
use crate::event::Data;
use crate::time::clock::Reading;

/// The maximum number of messages retransmitted to each shard per tick.
const RETRANSMISSIONS: usize = 64;

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Uses only the lower bound of `now`, which still holds however long the entry took through the log.
    pub(super) fn on_tick(&mut self, now: Reading) {
        let (config, state) = (&self.shard.config, &mut *self.state);
        state.lease = state.lease.renewed(now, config.lease);
        state.closed = state.closed.max(now.earliest);
        state.horizon = state.horizon.max(now.earliest.saturating_sub(config.retention));
        let deadline = now.earliest.saturating_sub(config.lifetime);
        let expired = state.abortable.keys().copied().take_while(|name| name.begun < deadline).take(config.batch.get());
        Vec::from_iter(expired).into_iter().for_each(|name| self.decide(name, Err(Error::Expired)));
        self.retransmit();
        self.collect_garbage();
    }

    fn retransmit(&mut self) {
        let limit = RETRANSMISSIONS.min(self.shard.config.batch.get());
        for shard in 0..self.shard.config.shards {
            let oldest = self.state.outbox.range((shard, Name::least())..(shard + 1, Name::least()));
            let messages = oldest.take(limit).map(|(_, message)| (Address::Shard(shard), message.clone()));
            self.messages.extend(messages);
        }
    }

    fn collect_garbage(&mut self) {
        let (batch, horizon, state) = (self.shard.config.batch.get(), self.state.horizon, &mut *self.state);
        let ended = state.outcomes.keys().copied().take_while(|name| name.begun < horizon).take(batch);
        Vec::from_iter(ended).iter().for_each(|name| _ = state.outcomes.remove(name));
        let writes = state.writes.keys().take_while(|(timestamp, _)| *timestamp <= horizon).take(batch);
        for write in Vec::from_iter(writes.cloned()) {
            state.writes.remove(&write);
            let (timestamp, key) = write;
            let versions = state.data.get_mut(&key).expect("a key is kept until its last write is collected");
            versions.forget_before(timestamp);
            if versions.count() == 1 && versions.at(timestamp).is_some_and(|(_, value)| value.is_none()) {
                state.data.remove(&key);
            }
        }
    }
}
