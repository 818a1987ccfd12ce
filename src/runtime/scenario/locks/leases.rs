//! The workload and the oracle of timers and watches: each timer fires once and not early, and a watcher that moves
//! between the replicas sees each event once.

use super::data::{Change, Command, Data, Event, Leases, Verdict};
use super::{Handle, Holders};
use crate::runtime::env::lock;
use crate::runtime::replica::{Error, Replicated};
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::operator::Target;
use crate::runtime::scenario::outcomes::Call;
use crate::runtime::scenario::run::DRIFT_PERCENT;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The time for which a follower extrapolates the leader's clock with its own.
const EXTRAPOLATION: Duration = Duration::from_secs(3);

/// The time within which a healthy cluster commits a timer that is due, and a watcher gets its event.
const PUNCTUALITY: Duration = Duration::from_millis(1500);

/// The indices of a restored cluster are above this one, and those of a short run without a restore are below.
const FIRST_RESTORED_INDEX: u64 = 1 << 32;

const OUTAGE: Duration = Duration::from_secs(40);

/// The part of an outage that may count, until the leader has noticed it.
const DETECTION: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct Oracle {
    /// The watcher's copy of the state, with its index.
    pub cursor: Option<(u64, Leases)>,
    /// The index and the event that any watcher has seen under each number.
    events: BTreeMap<u64, (u64, Event)>,
    /// For each lease, the time before which it must not expire after an index.
    deadlines: BTreeMap<u64, Vec<(u64, Instant)>>,
    /// Whether the cursor has an index of a former cluster.
    is_inherited: bool,
}

impl Oracle {
    pub fn inheriting(cursor: Option<(u64, Leases)>) -> Self {
        Oracle { is_inherited: cursor.is_some(), cursor, ..Oracle::default() }
    }

    fn observe(&mut self, copy: &mut Leases, index: u64, event: Event) -> Result<(), String> {
        let expected = copy.change(event.lease, event.change);
        let first = *self.events.entry(event.number).or_insert((index, event));
        let deadlines = self.deadlines.get(&event.lease).into_iter().flatten();
        // A later grant replaces the timer of an earlier one.
        let deadline = deadlines.filter(|(granted, _)| *granted < index).max().map(|(_, deadline)| *deadline);
        if event != expected {
            Err(format!("a watch has an unreported gap: {event:?} follows event {}", expected.number - 1))
        } else if first != (index, event) {
            Err(format!("the events of the replicas differ: {first:?}, and {event:?} at index {index}"))
        } else if event.change == Change::Expired && deadline > Some(Instant::now()) {
            Err(format!("a timer has fired early: lease {}", event.lease))
        } else {
            Ok(())
        }
    }
}

/// Returns the least true time that passes while the replicas measure this one.
fn shortest(time: Duration) -> Duration {
    let drift = DRIFT_PERCENT.get();
    time.saturating_sub(EXTRAPOLATION * drift / 100) * 100 / (100 + drift)
}

impl Cluster<Holders> {
    /// Grants leases, perhaps renews or revokes one, and watches for a while.
    pub(super) async fn use_leases(&self, id: usize, handle: &Handle) {
        let Some(data) = &handle.data else { return };
        let run = &self.run;
        let leases = Vec::from_iter((0..=run.world.below(3)).map(|_| run.next_number()));
        let time = run.world.up_to(Duration::from_secs(6));
        let calls = async {
            self.grant(id, handle, &leases, time).await.ok()?;
            match run.world.below(4) {
                0 => self.grant(id, handle, &leases[..1], time + Duration::from_secs(2)).await.ok(),
                1 => self
                    .judged(id, handle, Call::Propose, data.propose(Command::Revoke(leases[0])))
                    .await
                    .ok()
                    .map(drop),
                _ => None,
            }
        };
        let _ = timeout(run.deadline(), calls).await;
        if let Some((id, handle)) = self.pick() {
            let _ = timeout(run.deadline(), self.follow(id, &handle, |_| false)).await;
        }
    }

    async fn grant(&self, id: usize, handle: &Handle, leases: &[u64], time: Duration) -> Result<(), Error> {
        let deadline = Instant::now() + shortest(time);
        let proposal = data_of(handle).propose_indexed(Command::Grant(leases.into(), time));
        let (index, _) = self.judged(id, handle, Call::Propose, proposal).await?;
        for lease in leases {
            lock(&self.service.leases).deadlines.entry(*lease).or_default().push((index, deadline));
        }
        Ok(())
    }

    /// Resumes the watch on this member, and returns the copy of the state once that fits.
    async fn follow(&self, id: usize, handle: &Handle, fits: impl Fn(&Leases) -> bool) -> Result<Leases, Error> {
        let data = data_of(handle);
        let oracle = &self.service.leases;
        let cursor = lock(oracle).cursor.clone();
        let is_inherited = lock(oracle).is_inherited;
        let (mut index, mut copy) = match cursor {
            Some(cursor) => cursor,
            None => self.judged(id, handle, Call::Read, data.read_with(|data| data.leases.clone())).await?,
        };
        let began = Instant::now();
        let followed = async {
            let mut watch = data.watch::<Event>(index).await?;
            while !fits(&copy) {
                let (next, events) = watch.next().await?;
                if next <= index {
                    self.run.fail(format!("a watch repeats events: index {next} follows {index}"));
                }
                let mut oracle = lock(oracle);
                for event in events {
                    self.run.check(oracle.observe(&mut copy, next, event));
                }
                index = next;
                oracle.cursor = Some((index, copy.clone()));
                // A replica that has yet to read its log serves the backup's events, which are right.
                oracle.is_inherited &= index < FIRST_RESTORED_INDEX;
                self.run.count_success(Call::Watch);
            }
            Ok(())
        };
        let Err(error) = followed.await else { return Ok(copy) };
        let has_cause = match error {
            // Before the first event, a snapshot does not show that none is missing.
            Error::EventsGone => is_inherited || self.service.event_bytes.is_some() || copy.events == 0,
            // The replica may have been without a leader since before the call.
            Error::Unavailable(_) => !self.is_calm(),
            _ => false,
        };
        self.judge_unless(id, handle, Call::Watch, began, &error, has_cause);
        if let Error::EventsGone = error {
            let mut oracle = lock(oracle);
            oracle.cursor = None;
            oracle.is_inherited = false;
        }
        Err(error)
    }

    /// Fails unless all leases have expired, and the watcher arrives at the state of this member.
    pub(super) async fn verify_leases(&self, id: usize, handle: &Handle) -> Result<(), String> {
        let Some(data) = &handle.data else { return Ok(()) };
        let (_, state) = data.read_with(|data| data.leases.clone()).await.map_err(|error| error.to_string())?;
        if !state.live.is_empty() {
            return Err(format!("timers do not fire: {} has the leases {:?}", self.name(id), state.live));
        }
        match timeout(PUNCTUALITY, self.follow(id, handle, |copy| copy.events >= state.events)).await {
            Ok(Ok(copy)) if copy == state => Ok(()),
            result => Err(format!("a watcher does not arrive at the state of {}: {result:?}", self.name(id))),
        }
    }

    async fn read_clock(&self, id: usize) -> Option<Duration> {
        let handle = self.member(id, |member| member.handle.clone())?;
        match data_of(&handle).propose(Command::ReadClock).await {
            Ok(Verdict::Elapsed(elapsed)) => Some(elapsed),
            _ => None,
        }
    }
}

impl Target<Holders> {
    /// On a quiet cluster, a timer that any member has set fires on time.
    pub(super) async fn await_timer(&mut self) {
        let cluster = self.cluster.clone();
        let _quiet = cluster.quiet().await;
        sleep(self.duration).await;
        let Some(handle) = self.handle() else { return };
        self.note("set a timer on");
        let lease = cluster.run.next_number();
        let time = self.duration;
        if cluster.grant(self.id, &handle, &[lease], time).await.is_err() {
            return;
        }
        // The watcher starts after the grant, whatever it has missed before.
        lock(&cluster.service.leases).cursor = None;
        let expiry = cluster.follow(self.id, &handle, |copy| !copy.live.contains(&lease));
        if timeout(time + PUNCTUALITY, expiry).await.is_err() {
            cluster.run.fail(format!("a timer is late on a healthy cluster: after {time:?}"));
        }
    }

    /// The elapsed time stands still while a majority is down, and a watcher on the rest learns that it is cut off.
    pub(super) async fn stop_the_clock(&mut self, members: &[usize]) {
        let cluster = self.cluster.clone();
        let _quiet = cluster.quiet().await;
        let Some((survivor, handle)) = cluster.leader() else { return };
        let start = Instant::now();
        let Some(before) = cluster.read_clock(survivor).await else { return };
        let others = Vec::from_iter(members.iter().filter(|id| **id != survivor).map(|id| self.on(*id)));
        others.iter().for_each(Target::stay_down);
        let (_, ()) = tokio::join!(timeout(OUTAGE, cluster.follow(survivor, &handle, |_| false)), sleep(OUTAGE));
        for other in &others {
            other.member(|member| member.stays_down = false);
        }
        self.must_recover("the loss of a majority").await;
        let Some(after) = cluster.read_clock(survivor).await else { return };
        if after < before || shortest(after - before) > start.elapsed() - OUTAGE + DETECTION {
            cluster.run.fail(format!("the elapsed time counts an outage: {after:?} follows {before:?}"));
        }
    }
}

fn data_of(handle: &Handle) -> &Replicated<Data> {
    handle.data.as_ref().expect("the cluster has data")
}
