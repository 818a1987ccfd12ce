//! The workload and the oracle of locks: a lock has one holder at a time, who learns first, and its tokens grow.

use super::Holders;
use crate::runtime::env::lock;
use crate::runtime::lock::{LeaseGuard, Locks};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::run::DRIFT_PERCENT;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;
use tokio::time::{Instant, sleep_until, timeout, timeout_at};

pub(super) const NAMES: [&str; 3] = ["first", "second", "third"];

/// The rounding of two timers.
const RESOLUTION: Duration = Duration::from_millis(3);

/// The possession of a lock by one client.
pub(super) struct Tenure {
    pub token: u64,
    value: String,
    holder: Weak<Holder>,
}

pub(super) struct Holder {
    guard: LeaseGuard,
    lease: Duration,
    lost_at: OnceLock<Instant>,
}

impl Holder {
    pub fn is_held(&self) -> bool {
        self.guard.is_held()
    }

    /// Keeps the guard until `end`, even if the lock is lost, as a paused holder does.
    pub async fn keep_until(&self, end: Instant) {
        if timeout_at(end, self.guard.lost()).await.is_ok() {
            self.lost_at.get_or_init(Instant::now);
            sleep_until(end).await;
        }
    }

    pub async fn release(self: Arc<Self>) {
        if let Some(holder) = Arc::into_inner(self) {
            holder.guard.release().await;
        }
    }
}

impl Cluster<Holders> {
    pub(super) async fn call(&self) {
        let Some((id, locks)) = self.pick() else { return };
        let run = &self.run;
        let name = NAMES[run.world.below(4).saturating_sub(1)];
        let lease = Duration::from_secs([1, 3, 3, 6][run.world.below(4)]);
        let holder = match run.world.below(8) {
            0 => return self.read_holder(&locks, name).await,
            1 => return self.await_next_holder(&locks, name).await,
            2 => {
                let guard = timeout(run.deadline(), locks.clone().lease(lease).try_acquire(name)).await;
                guard.ok().and_then(Result::ok).flatten().and_then(|guard| self.on_guard(id, name, "", lease, guard))
            }
            _ => self.campaign(id, &locks, name, lease, run.deadline()).await,
        };
        let Some(holder) = holder else { return };
        let longest = if run.one_in(3) { 3 * lease } else { lease / 3 };
        holder.keep_until(Instant::now() + run.world.up_to(longest)).await;
        if holder.lost_at.get().is_some() && holder.is_held() {
            run.fail(format!("a lost lock is held again: {name}"));
        }
        if run.one_in(2) {
            let _ = timeout(run.deadline(), holder.release()).await;
        }
    }

    pub(super) async fn campaign(
        &self,
        id: usize,
        locks: &Locks,
        name: &str,
        lease: Duration,
        limit: Duration,
    ) -> Option<Arc<Holder>> {
        let value = self.run.next_number().to_string();
        let guard = timeout(limit, locks.clone().lease(lease).campaign(name, &value)).await.ok()?.ok()?;
        self.on_guard(id, name, &value, lease, guard)
    }

    pub(super) async fn take_and_release(
        &self,
        id: usize,
        locks: &Locks,
        name: &str,
        limit: Duration,
    ) -> Result<(), String> {
        let lease = Duration::from_secs(10);
        let guard = timeout(limit, locks.clone().lease(lease).acquire(name)).await.ok().and_then(Result::ok);
        let holder = guard.and_then(|guard| self.on_guard(id, name, "", lease, guard));
        holder.ok_or(format!("{} does not get the lock {name:?}", self.name(id)))?.release().await;
        Ok(())
    }

    /// Checks a new guard against the last holder of its lock.
    fn on_guard(&self, id: usize, name: &str, value: &str, lease: Duration, guard: LeaseGuard) -> Option<Arc<Holder>> {
        if !guard.is_held() {
            return None;
        }
        let token = guard.token();
        let holder = Arc::new(Holder { guard, lease, lost_at: OnceLock::new() });
        let tenure = Tenure { token, value: value.into(), holder: Arc::downgrade(&holder) };
        let last = lock(&self.service.tenures).insert(name.into(), tenure);
        let last_token = last.as_ref().map_or(self.service.floor, |last| last.token);
        if token <= last_token {
            self.run.fail(format!("a token has not grown: {token} follows {last_token}"));
        }
        if let Some(last) = last.and_then(|last| last.holder.upgrade()) {
            // The holder gives up after nine tenths of the lease, and the fastest clock counts the whole lease.
            let margin = last.lease * 100 / (100 + DRIFT_PERCENT.get()) - last.lease * 9 / 10;
            let warned = last.lost_at.get().map_or(Duration::ZERO, Instant::elapsed);
            if last.is_held() {
                self.run.fail(format!("a lock has two holders: tokens {last_token} and {token}"));
            } else if warned + RESOLUTION < margin {
                self.run.fail(format!("a holder learned too late: {warned:?} before the next, not {margin:?}"));
            }
        }
        self.note_acknowledgment(id, token);
        Some(holder)
    }

    /// The read is linearizable: it shows no earlier holder than the last, and that one for as long as it holds.
    async fn read_holder(&self, locks: &Locks, name: &str) {
        let last = lock(&self.service.tenures).get(name).map(|it| (it.token, it.value.clone(), it.holder.clone()));
        let Ok(Ok(read)) = timeout(self.run.deadline(), locks.holder(name)).await else { return };
        let Some((token, value, holder)) = last else { return };
        let is_right = match holder.upgrade().is_some_and(|holder| holder.is_held()) {
            true => read.as_ref().is_some_and(|read| read.token() == token && read.value() == value),
            false => read.as_ref().is_none_or(|read| read.token() >= token),
        };
        if !is_right {
            self.run.fail(format!("a read shows a wrong holder: {read:?} after token {token}"));
        }
    }

    async fn await_next_holder(&self, locks: &Locks, name: &str) {
        let observe = async {
            let known = locks.holder(name).await.ok()?;
            let next = locks.next_holder(name, known.as_ref()).await.ok()?;
            Some((known, next))
        };
        let Ok(Some((known, next))) = timeout(self.run.deadline() / 4, observe).await else { return };
        let is_earlier = known.as_ref().zip(next.as_ref()).is_some_and(|(known, next)| next.token() < known.token());
        if next == known || is_earlier {
            self.run.fail(format!("the next holder is not a later one: {next:?} follows {known:?}"));
        }
    }
}
