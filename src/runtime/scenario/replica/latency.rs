//! Checks the latency of a quiet cluster, in syncs and in packets that follow one another.

use super::{Handle, Replicas};
use crate::runtime::replica::Engine;
use crate::runtime::replica::observed::Query;
use crate::runtime::scenario::cluster::{Cluster, DELAY};
use crate::runtime::scenario::service::Service;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The duration of a sync or of a packet. The other of the two then takes no time.
const UNIT: Duration = Duration::from_millis(7);

/// The number of calls of each kind. The fastest one counts, since others may meet a snapshot or a checkpoint.
const CALLS: usize = 7;

/// A larger command may exceed a window or a frame.
const SMALL: usize = 700;

/// The packets of a round trip.
const ROUND_TRIP: u32 = 2;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Unit {
    Syncs,
    Packets,
}

impl Cluster<Replicas> {
    /// No other call may be in flight.
    pub(super) async fn check_latency(&self) {
        let members = self.serving();
        // Only with Raft do the leader and its followers sync at the same time.
        let syncs = if self.service.deployment.engine == Engine::Raft || members.len() == 1 { 1 } else { 2 };
        for unit in [Unit::Syncs, Unit::Packets] {
            self.set_times(&members, Some(unit));
            for (id, replica) in &members {
                let packets = match members.len() {
                    1 => 0,
                    _ if Replicas::is_leader(replica) => ROUND_TRIP,
                    _ => 2 * ROUND_TRIP,
                };
                // A read is not logged.
                let (of_write, of_read) = if unit == Unit::Syncs { (syncs, 0) } else { (packets, packets) };
                let write = self.fastest(|| self.time_write(*id, replica)).await;
                let read = self.fastest(|| self.time_read(*id, replica)).await;
                for (call, found, limit) in [("write", write, of_write), ("read", read, of_read)] {
                    if let Some(found) = found.filter(|found| *found > limit) {
                        let name = self.name(*id);
                        self.run
                            .fail(format!("a call is slow: a {call} on {name} takes {found} {unit:?}, not {limit}"));
                    }
                }
            }
        }
        // With the tiny limits of other runs, a single command may fill the log.
        if self.run.world.tuning.is_production() {
            self.count_syncs(&members).await;
        }
        self.set_times(&members, None);
    }

    /// A command costs each machine one sync, also of those that no call waits for.
    async fn count_syncs(&self, members: &[(usize, Handle)]) {
        let Some((id, replica)) = self.run.pick(members) else { return };
        let syncs =
            || members.iter().map(|(id, _)| self.run.world.faults(self.machine(*id), |it| it.syncs)).sum::<u64>();
        let mut counts = Vec::new();
        for _ in 0..CALLS {
            let before = syncs();
            let written = self.time_write(id, &replica).await;
            sleep(8 * UNIT).await;
            counts.extend(written.map(|_| syncs() - before));
        }
        if counts.len() > CALLS / 2 && counts.iter().all(|count| *count > members.len() as u64) {
            self.run.fail(format!("a command costs too many syncs: {counts:?} on {} machines", members.len()));
        }
    }

    /// Without a unit, the machines get their usual random delays.
    fn set_times(&self, members: &[(usize, Handle)], unit: Option<Unit>) {
        let time_of = |kind| if unit == Some(kind) { UNIT } else { Duration::ZERO };
        let delay = if unit.is_none() { DELAY } else { Duration::ZERO };
        for (id, _) in members {
            self.run.world.faults(self.machine(*id), |faults| {
                faults.sync_time = time_of(Unit::Syncs);
                faults.packet_time = time_of(Unit::Packets);
                faults.disk_delay = delay;
                faults.network_delay = delay;
            });
        }
    }

    /// Returns the lowest latency in units, unless most calls were left out.
    async fn fastest<F: Future<Output = Option<Duration>>>(&self, call: impl Fn() -> F) -> Option<u32> {
        let mut latencies = Vec::new();
        for _ in 0..CALLS {
            // The cluster is at rest again, and the call does not fall in step with a timer.
            sleep(8 * UNIT + self.run.world.up_to(8 * UNIT)).await;
            latencies.extend(call().await);
        }
        let lowest = latencies.iter().min().filter(|_| latencies.len() > CALLS / 2)?;
        Some(lowest.as_millis().div_ceil(UNIT.as_millis()) as u32)
    }

    async fn time_write(&self, id: usize, replica: &Handle) -> Option<Duration> {
        let command = self.new_command(replica);
        if command.1.len() > SMALL {
            return None;
        }
        let began = Instant::now();
        self.submit(id, replica, command).await.ok().map(|()| began.elapsed())
    }

    async fn time_read(&self, id: usize, replica: &Handle) -> Option<Duration> {
        let began = Instant::now();
        self.read(id, replica, Query::Index).await.ok().map(|_| began.elapsed())
    }
}
