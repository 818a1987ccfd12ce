//! The workload and the oracle of locks: a lock has one holder at a time, who learns first, and its tokens grow.

use super::data::{Command, Verdict};
use super::{Handle, Holders};
use crate::runtime::env::lock;
use crate::runtime::lock::{LeaseGuard, LeaseInfo, LeaseState};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::outcomes::Call;
use crate::runtime::scenario::run::DRIFT_PERCENT;
use std::sync::atomic::Ordering::Relaxed;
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

/// What the operator has done to a lease.
#[derive(Clone, Copy, Default)]
pub(super) struct Revocation {
    is_forced: bool,
    is_acknowledged: bool,
}

pub(super) struct Holder {
    guard: LeaseGuard,
    lease: Duration,
    lost_at: OnceLock<Instant>,
}

impl Holder {
    pub fn token(&self) -> u64 {
        self.guard.token()
    }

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

    /// Like [`keep_until`](Self::keep_until), until the work is done.
    async fn keep_during(&self, work: impl Future<Output = ()>) {
        let watch = async {
            self.guard.lost().await;
            self.lost_at.get_or_init(Instant::now);
            std::future::pending().await
        };
        tokio::select! {
            biased;
            () = watch => {}
            () = work => {}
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
        let holder = match run.world.below(if locks.data.is_some() { 16 } else { 12 }) {
            11 => return self.run_job(id, &locks, lease).await,
            12.. => return self.use_leases(id, &locks).await,
            0 => return self.read_holder(id, &locks, name).await,
            1 => return self.await_next_holder(id, &locks, name).await,
            2 | 3 => return self.list_and_revoke(id, &locks, name).await,
            5 => return self.call_wrongly(id, &locks, name).await,
            4 => {
                let attempt = async {
                    self.set_floor(id, &locks).await?;
                    let leased = locks.locks.clone().lease(lease);
                    self.judged(id, &locks, Call::TryAcquire, leased.try_acquire(name)).await.ok()?
                };
                let guard = timeout(run.deadline(), attempt).await.ok().flatten();
                guard.and_then(|guard| self.on_guard(id, &locks, name, "", lease, guard))
            }
            _ => self.campaign(id, &locks, name, lease, run.deadline()).await,
        };
        let Some(holder) = holder else { return };
        let longest = if run.one_in(3) { 3 * lease } else { lease / 3 };
        holder.keep_until(Instant::now() + run.world.up_to(longest)).await;
        holder.keep_during(self.write(name, &holder)).await;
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
        locks: &Handle,
        name: &str,
        lease: Duration,
        limit: Duration,
    ) -> Option<Arc<Holder>> {
        let value = self.run.next_number().to_string();
        let campaign = async {
            self.set_floor(id, locks).await?;
            let leased = locks.locks.clone().lease(lease);
            self.judged(id, locks, Call::Campaign, leased.campaign(name, &value)).await.ok()
        };
        let guard = timeout(limit, campaign).await.ok()??;
        self.on_guard(id, locks, name, &value, lease, guard)
    }

    pub(super) async fn take_and_release(
        &self,
        id: usize,
        locks: &Handle,
        name: &str,
        limit: Duration,
    ) -> Result<(), String> {
        let lease = Duration::from_secs(10);
        let acquire = async {
            self.set_floor(id, locks).await?;
            let leased = locks.locks.clone().lease(lease);
            self.judged(id, locks, Call::Campaign, leased.acquire(name)).await.ok()
        };
        let guard = timeout(limit, acquire).await.ok().flatten();
        let holder = guard.and_then(|guard| self.on_guard(id, locks, name, "", lease, guard));
        holder.ok_or(format!("{} does not get the lock {name:?}", self.name(id)))?.release().await;
        Ok(())
    }

    pub(super) async fn set_floor(&self, id: usize, locks: &Handle) -> Option<()> {
        if self.service.needs_floor.load(Relaxed) {
            self.judged(id, locks, Call::SetTokenFloor, locks.set_token_floor(self.service.floor)).await.ok()?;
            self.service.needs_floor.store(false, Relaxed);
        }
        Some(())
    }

    fn revocation(&self, token: u64) -> Option<Revocation> {
        lock(&self.service.revocations).get(&token).copied()
    }

    fn is_forced_out(&self, token: u64) -> bool {
        self.revocation(token).is_some_and(|revocation| revocation.is_forced)
    }

    /// Checks a new guard against the last holder of its lock.
    fn on_guard(
        &self,
        id: usize,
        locks: &Handle,
        name: &str,
        value: &str,
        lease: Duration,
        guard: LeaseGuard,
    ) -> Option<Arc<Holder>> {
        let token = guard.token();
        // A replica that has yet to learn of a forced revocation may hand out a guard after its successor's.
        if !guard.is_held() || self.is_forced_out(token) {
            return None;
        }
        let holder = Arc::new(Holder { guard, lease, lost_at: OnceLock::new() });
        let tenure = Tenure { token, value: value.into(), holder: Arc::downgrade(&holder) };
        let last = lock(&self.service.tenures).insert(name.into(), tenure);
        let last_token = last.as_ref().map_or(self.service.floor, |last| last.token);
        if token <= last_token {
            self.run.fail(format!("a token has not grown: {token} follows {last_token}"));
        }
        if let Some(last) = last.and_then(|last| last.holder.upgrade()).filter(|_| !self.is_forced_out(last_token)) {
            // The holder gives up after nine tenths of the lease, and the fastest clock counts the whole lease.
            let margin = last.lease * 100 / (100 + DRIFT_PERCENT.get()) - last.lease * 9 / 10;
            let warned = last.lost_at.get().map_or(Duration::ZERO, Instant::elapsed);
            if last.is_held() {
                self.run.fail(format!("a lock has two holders: tokens {last_token} and {token}"));
            } else if warned + RESOLUTION < margin {
                self.run.fail(format!("a holder learned too late: {warned:?} before the next, not {margin:?}"));
            }
        }
        // The status may be older than the guard, but the lease has at least the first index.
        let index = locks.replica().status().borrow().applied_index.max(1);
        self.service.seen.fetch_max(index, Relaxed);
        self.note_acknowledgment(id, index);
        Some(holder)
    }

    /// Sends a token to the state machine, through any replica. It must be accepted exactly while it is current.
    async fn write(&self, name: &str, holder: &Holder) {
        let Some((_, Handle { data: Some(data), .. })) = self.pick() else { return };
        let token = holder.token();
        let has_successor = lock(&self.service.tenures).get(name).is_some_and(|last| last.token > token);
        let is_stale = has_successor || self.revocation(token).is_some_and(|it| it.is_acknowledged);
        let write = data.propose(Command::Write(name.into(), token));
        let Ok(Ok(verdict)) = timeout(self.run.deadline(), write).await else { return };
        let is_current = holder.is_held() && self.revocation(token).is_none();
        let is_right = match verdict {
            Verdict::Accepted => !is_stale,
            Verdict::Rejected => !is_current,
            Verdict::OutOfOrder | Verdict::Elapsed(_) => false,
        };
        if !is_right {
            self.run.fail(format!("the machine misjudges a token: {token} of {name:?} is {verdict:?}"));
        }
    }

    /// The list must show a current holder first. Sometimes one of the leases is then revoked.
    async fn list_and_revoke(&self, id: usize, locks: &Handle, name: &str) {
        let run = &self.run;
        let last = lock(&self.service.tenures).get(name).map(|it| it.holder.clone());
        let list = self.judged(id, locks, Call::List, locks.list());
        let Ok(Ok(mut queue)) = timeout(run.deadline(), list).await else { return };
        queue.retain(|lease| lease.name() == name);
        let holder = last.and_then(|last| last.upgrade()).filter(|holder| holder.is_held());
        let current = holder.map(|holder| holder.token()).filter(|token| self.revocation(*token).is_none());
        let holding = queue.first().filter(|first| first.state() == LeaseState::Holding).map(LeaseInfo::token);
        let others_wait = queue.iter().skip(1).all(|lease| lease.state() == LeaseState::Waiting);
        if current.is_some() && holding != current || !others_wait || !queue.is_sorted_by_key(LeaseInfo::token) {
            run.fail(format!("a list is wrong: {queue:?} while the holder is {current:?}"));
        }
        let Some(token) = run.pick(&queue).filter(|_| run.one_in(2)).map(|lease| lease.token()) else { return };
        let is_forced = run.one_in(3);
        lock(&self.service.revocations).entry(token).or_default().is_forced |= is_forced;
        let revoke =
            async { if is_forced { locks.revoke_now(name, token).await } else { locks.revoke(name, token).await } };
        if let Ok(Ok(_)) = timeout(run.deadline(), self.judged(id, locks, Call::Revoke, revoke)).await {
            lock(&self.service.revocations).entry(token).or_default().is_acknowledged = true;
        }
    }

    /// The read is linearizable: it shows no earlier holder than the last, and that one for as long as it holds.
    async fn read_holder(&self, id: usize, locks: &Handle, name: &str) {
        let last = lock(&self.service.tenures).get(name).map(|it| (it.token, it.value.clone(), it.holder.clone()));
        let read = self.judged(id, locks, Call::Holder, locks.holder(name));
        let Ok(Ok(read)) = timeout(self.run.deadline(), read).await else { return };
        let Some((token, value, holder)) = last else { return };
        let is_current = holder.upgrade().is_some_and(|holder| holder.is_held()) && self.revocation(token).is_none();
        let is_right = match is_current {
            true => read.as_ref().is_some_and(|read| read.token() == token && read.value() == value),
            false => read.as_ref().is_none_or(|read| read.token() >= token),
        };
        if !is_right {
            self.run.fail(format!("a read shows a wrong holder: {read:?} after token {token}"));
        }
    }

    async fn await_next_holder(&self, id: usize, locks: &Handle, name: &str) {
        let observe = async {
            let known = self.judged(id, locks, Call::Holder, locks.holder(name)).await.unwrap_or_default();
            let next = self.judged(id, locks, Call::NextHolder, locks.next_holder(name, known.as_ref())).await.ok()?;
            Some((known, next))
        };
        let Ok(Some((known, next))) = timeout(self.run.deadline() / 2, observe).await else { return };
        let is_earlier = known.as_ref().zip(next.as_ref()).is_some_and(|(known, next)| next.token() < known.token());
        if next == known || is_earlier {
            self.run.fail(format!("the next holder is not a later one: {next:?} follows {known:?}"));
        }
    }
}
