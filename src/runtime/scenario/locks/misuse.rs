//! The calls that must be refused: wrong ones, and those on a replica that has stopped.

use super::data::Event;
use super::{Handle, Holders};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::outcomes::{Call, Kind};
use std::time::Duration;

impl Cluster<Holders> {
    pub(super) async fn call_wrongly(&self, id: usize, locks: &Handle, name: &str) {
        let lease = [Duration::from_millis(999), Duration::from_secs(86_401)][self.run.world.below(2)];
        let leased = locks.locks.clone().lease(lease);
        self.refused(id, locks, Call::Campaign, Kind::Invalid, leased.acquire(name)).await;
        self.refused(id, locks, Call::TryAcquire, Kind::Invalid, leased.try_acquire(name)).await;
        self.refused(id, locks, Call::SetTokenFloor, Kind::Invalid, locks.set_token_floor((1 << 62) + 1)).await;
        // All tokens exceed this floor, so the call can meet any fault without disturbing the oracle.
        let _ = self.judged(id, locks, Call::SetTokenFloor, locks.set_token_floor(1)).await;
    }

    pub(super) async fn call_stopped_locks(&self, id: usize, locks: &Handle, reason: Kind) {
        let name = "stopped";
        self.refused(id, locks, Call::Campaign, reason, locks.acquire(name)).await;
        self.refused(id, locks, Call::TryAcquire, reason, locks.try_acquire(name)).await;
        self.refused(id, locks, Call::Holder, reason, locks.holder(name)).await;
        self.refused(id, locks, Call::NextHolder, reason, locks.next_holder(name, None)).await;
        self.refused(id, locks, Call::List, reason, locks.list()).await;
        self.refused(id, locks, Call::Revoke, reason, locks.revoke(name, 1)).await;
        self.refused(id, locks, Call::SetTokenFloor, reason, locks.set_token_floor(1)).await;
        if let Some(data) = &locks.data {
            self.refused(id, locks, Call::Watch, reason, data.watch::<Event>(u64::MAX)).await;
        }
    }
}
