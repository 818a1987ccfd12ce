//! The exercises of locks.

use super::Holders;
use super::clients::Holder;
use crate::runtime::scenario::member::Member;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::Call;
use crate::runtime::scenario::plan::Impairment;
use crate::runtime::scenario::service::Service;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep};

const LEASE: Duration = Duration::from_secs(6);

/// The time for a few commits on a healthy cluster.
const COMMITS: Duration = Duration::from_millis(1500);

/// The time for an election, in addition.
const ELECTION: Duration = Duration::from_secs(10);

/// The number of locks that are taken and released while a replica is down.
const MISSED_GRANTS: usize = 60;

impl Target<Holders> {
    pub(super) async fn exercise_locks(&mut self) {
        let members = self.cluster.those(Member::is_healthy);
        self.id = self.pick(&members);
        let name = format!("exercise {}", self.cluster.run.next_number());
        let others = Vec::from_iter(members.iter().copied().filter(|id| *id != self.id));
        // With tiny limits, a few operations fill the backlog of a machine.
        let may_be_busy = self.cluster.service.has_data && self.cluster.run.world.tuning.is_production();
        let has_timers = self.cluster.service.has_data;
        match self.random.below(if has_timers { 20 } else { 14 }) {
            14..17 if members.len() >= 2 => self.stop_the_clock(&members).await,
            14.. => self.await_timer().await,
            _ if may_be_busy && self.one_in(2) => self.outlast_busy_machines(&name).await,
            0..4 if members.len() >= 3 => self.lose_holder(&name, &others).await,
            4 if members.len() >= 3 => self.outlive_restarts(&name, &members).await,
            0..7 => self.queue_up(&name, &members).await,
            7 => self.revoke_holder(&name, &members).await,
            8 | 9 if members.len() >= 2 => self.call_without_majority(&name).await,
            10 | 11 if members.len() >= 3 => self.miss_a_grant(&name, &others).await,
            _ => self.exercise_deployment().await,
        }
    }

    async fn acquire(&self, name: &str, lease: Duration, limit: Duration) -> Option<Arc<Holder>> {
        let handle = self.handle()?;
        self.cluster.campaign(self.id, &handle, name, lease, limit).await
    }

    /// The lock passes on one lease after its holder has failed.
    async fn lose_holder(&mut self, name: &str, others: &[usize]) {
        let cluster = self.cluster.clone();
        let Some(holder) = self.acquire(name, LEASE, ELECTION).await else { return };
        // The responses to its last renewals are then late.
        let slowness = self.pick(&[Impairment::SlowDisk, Impairment::SlowDisk, Impairment::SlowLink]);
        let end = Instant::now() + self.duration;
        let machine = self.machine();
        let mut delay = Duration::ZERO;
        let hold = async {
            delay = cluster.run.world.faults(machine, |faults| faults.network_delay);
            holder.keep_until(end).await;
        };
        self.impair(slowness, "while it holds a lock".into(), hold).await;
        let was_leader = self.handle().is_some_and(|locks| Holders::is_leader(&locks));
        let has_other_leader = cluster.leader().is_some() && !was_leader && holder.is_held();
        // A renewal that is still on the slow link when the holder fails starts a new lease.
        let limit = delay + LEASE + COMMITS + if has_other_leader { Duration::ZERO } else { ELECTION };
        let waiter = self.pick(others);
        let waiter = self.on(waiter);
        let take_over = async {
            tokio::select! {
                biased;
                () = holder.keep_until(Instant::now() + 2 * limit) => {}
                next = waiter.acquire(name, LEASE, limit) => if next.is_none() {
                    cluster.run.fail(format!("a failed holder keeps its lock: for {limit:?}"));
                },
            }
        };
        let impairment =
            self.pick(&[Impairment::Down, Impairment::Isolated, Impairment::Paused, Impairment::SendsNothing]);
        self.impair(impairment, "while it holds a lock".into(), take_over).await;
    }

    /// A healthy holder keeps its lock. Waiters then get it in order and at once, unless they have left.
    async fn queue_up(&mut self, name: &str, members: &[usize]) {
        let cluster = self.cluster.clone();
        let run = &cluster.run;
        self.note("queue up behind");
        let Some(mut holder) = self.acquire(name, LEASE, ELECTION).await else { return };
        let mut queue = Vec::new();
        for _ in 0..3 {
            let waiter = self.pick(members);
            let waiter = self.on(waiter);
            let stays = !self.one_in(3);
            let name = name.to_string();
            let (sender, turn) = oneshot::channel();
            cluster.start_client(async move {
                let limit = if stays { 10 * LEASE } else { COMMITS + LEASE / 6 };
                drop(sender.send(waiter.acquire(&name, LEASE, limit).await));
            });
            queue.extend(stays.then_some(turn));
            holder.keep_until(Instant::now() + COMMITS).await;
        }
        holder.keep_until(Instant::now() + COMMITS + self.duration / 2).await;
        if !holder.is_held() {
            return run.fail("a healthy holder has lost its lock".into());
        }
        for turn in queue {
            holder.release().await;
            let Ok(Ok(Some(next))) = tokio::time::timeout(COMMITS, turn).await else {
                return run.fail("a released lock does not pass to the next waiter".into());
            };
            holder = next;
        }
    }

    /// A holder keeps its lock, and then passes it on, while all machines are busy with a query.
    async fn outlast_busy_machines(&mut self, name: &str) {
        let cluster = self.cluster.clone();
        let _quiet = cluster.quiet().await;
        let Some(holder) = self.acquire(name, LEASE, ELECTION).await else { return };
        self.note("keep all machines busy, with a lock on");
        for data in cluster.serving().into_iter().filter_map(|(_, handle)| handle.data) {
            cluster.start_client(async move { drop(data.read_stale(3 * LEASE).await) });
        }
        holder.keep_until(Instant::now() + 2 * LEASE).await;
        if !holder.is_held() {
            return cluster.run.fail("a healthy holder has lost its lock: behind a query".into());
        }
        holder.release().await;
        if self.acquire(name, LEASE, COMMITS).await.is_none() {
            cluster.run.fail("a released lock does not pass on: behind a query".into());
        }
        sleep(LEASE).await;
    }

    /// A replica that has caught up must know the holder, although no later command follows.
    async fn miss_a_grant(&mut self, name: &str, others: &[usize]) {
        let cluster = self.cluster.clone();
        let other = self.pick(others);
        let other = self.on(other);
        self.stay_down();
        let holder = other.acquire(name, Duration::from_secs(3600), 2 * ELECTION).await;
        // With a small log, these commands make it catch up from a snapshot.
        for _ in 0..MISSED_GRANTS {
            let _ = cluster.probe(&[other.id]).await;
        }
        let _quiet = cluster.quiet().await;
        sleep(2 * LEASE).await;
        self.member(|member| member.stays_down = false);
        self.await_readiness(self.id, "an outage").await;
        let (Some(holder), Some(locks)) = (holder, self.handle()) else { return };
        if let Ok(read) = locks.holder(name).await
            && read.as_ref().map(|read| read.token()) != Some(holder.token())
        {
            cluster.run.fail(format!("a read shows a wrong holder: {read:?} after an outage"));
        }
        holder.release().await;
    }

    /// Each call that does not wait for a lock must fail on a replica that is cut off.
    async fn call_without_majority(&mut self, name: &str) {
        let cluster = self.cluster.clone();
        let id = self.id;
        let Some(locks) = self.handle() else { return };
        let calls = async {
            let failed = tokio::join!(
                async { cluster.judged(id, &locks, Call::TryAcquire, locks.try_acquire(name)).await.is_err() },
                async { cluster.judged(id, &locks, Call::Holder, locks.holder(name)).await.is_err() },
                async { cluster.judged(id, &locks, Call::NextHolder, locks.next_holder(name, None)).await.is_err() },
                async { cluster.judged(id, &locks, Call::List, locks.list()).await.is_err() },
                async { cluster.judged(id, &locks, Call::Revoke, locks.revoke(name, 1)).await.is_err() },
                async { cluster.judged(id, &locks, Call::SetTokenFloor, locks.set_token_floor(1)).await.is_err() },
            );
            if <[bool; 6]>::from(failed).contains(&false) {
                cluster.run.fail(format!("a call succeeded without a majority: on {}", cluster.name(id)));
            }
        };
        self.impair(Impairment::Isolated, "until its calls have failed".into(), calls).await;
    }

    /// A revoked holder learns of that at once. It blocks the lock for at most a lease, even if it keeps its guard.
    async fn revoke_holder(&mut self, name: &str, members: &[usize]) {
        let cluster = self.cluster.clone();
        let Some(holder) = self.acquire(name, LEASE, ELECTION).await else { return };
        let operator = self.pick(members);
        let operator = self.on(operator);
        let Some(locks) = operator.handle() else { return };
        self.note("revoke the lock of");
        if !matches!(locks.revoke(name, holder.token()).await, Ok(true)) {
            return cluster.run.fail("a healthy cluster does not revoke a lock".into());
        }
        holder.keep_until(Instant::now() + COMMITS).await;
        if holder.is_held() {
            return cluster.run.fail("a revoked holder has not lost its lock".into());
        }
        if operator.acquire(name, LEASE, LEASE + COMMITS).await.is_none() {
            cluster.run.fail("a revoked holder blocks its lock for more than a lease".into());
        }
    }

    /// A dead holder loses its lock although the replicas restart in turn, or are replaced in turn.
    async fn outlive_restarts(&mut self, name: &str, members: &[usize]) {
        let lease = Duration::from_secs(60);
        let Some(holder) = self.acquire(name, lease, ELECTION).await else { return };
        let end = Instant::now() + 2 * lease;
        self.kill();
        self.must_recover("a crash").await;
        // Its process is dead, so this releases nothing. The oracle would expect a guard that is kept to be watched.
        drop(holder);
        let replaces = self.cluster.service.is_orchestrated() && self.one_in(2);
        for id in members.iter().cycle().take_while(|_| Instant::now() < end) {
            sleep(lease / 3 / members.len() as u32).await;
            if replaces {
                self.on(*id).wipe();
            } else {
                self.on(*id).restart().await;
            }
            self.must_recover("a restart").await;
        }
        if self.acquire(name, LEASE, ELECTION).await.is_none() {
            self.cluster.run.fail("a failed holder keeps its lock: while the replicas restart in turn".into());
        }
    }
}
