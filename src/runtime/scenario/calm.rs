//! The exercises without a fault of a process or the network. Nothing in them explains a retry or a restart.

use super::cluster::within;
use super::member::Member;
use super::operator::Target;
use super::service::Service;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::disk;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

/// The time after which the connections that an earlier fault has silenced were replaced.
pub(super) const SETTLING: Duration = Duration::from_secs(12);

/// The time within which a process must have started.
const START: Duration = Duration::from_secs(30);

/// The room for the pages that the commits of a start write.
const SPARE_BYTES: usize = 128 << 10;

/// What must not change in a cluster without faults.
#[derive(Debug, PartialEq)]
struct Standing {
    starts: Vec<u64>,
    connections: usize,
    leader: Option<(usize, u64)>,
}

impl<S: Service> Target<S> {
    /// The cluster is first measured at rest, and then serves its clients.
    pub async fn stay_calm(&mut self) {
        let cluster = self.cluster.clone();
        let quiet = cluster.quiet().await;
        cluster.run.note("leave the cluster alone");
        sleep(SETTLING).await;
        let before = self.standing();
        cluster.is_calm.store(true, Relaxed);
        S::check_at_rest(&cluster).await;
        drop(quiet);
        sleep(self.duration).await;
        cluster.is_calm.store(false, Relaxed);
        let after = self.standing();
        if after != before {
            cluster.run.fail(format!("a cluster is disturbed without a fault: {after:?} follows {before:?}"));
        }
    }

    fn standing(&self) -> Standing {
        let cluster = &self.cluster;
        let members = cluster.those(Member::is_healthy);
        let machines = Vec::from_iter(members.iter().map(|id| cluster.machine(*id)));
        Standing {
            starts: members.iter().map(|id| cluster.member(*id, |member| member.starts)).collect(),
            connections: lock(&cluster.run.world.network).connections_among(&machines),
            leader: cluster.leader().map(|(id, handle)| (id, S::term(&handle))),
        }
    }

    /// All members lose their power, and must start again on volumes that are just large enough to serve.
    pub async fn restart_on_full_volumes(&mut self) {
        let cluster = self.cluster.clone();
        let _quiet = cluster.quiet().await;
        let members = cluster.those(Member::is_healthy);
        for id in &members {
            let target = self.on(*id);
            let capacity = target.space_to_serve();
            target.note(&format!("leave only {capacity} bytes to"));
            target.faults(|faults| faults.capacity = Some(capacity));
            target.cut_power();
        }
        for id in &members {
            let has_started = || async {
                cluster.member(*id, |it| if it.handle.is_some() { Ok(()) } else { Err(it.last_error.clone()) })
            };
            let started = within(START, has_started).await;
            cluster.run.check(started.map_err(|error| format!("a start needs more space than serving: {error}")));
        }
        for id in members {
            self.on(id).faults(|faults| faults.capacity = None);
        }
    }

    /// A file outside the node's storage is replaced as a whole, so serving needs room for its successor.
    fn space_to_serve(&self) -> usize {
        let disk = lock(&self.cluster.run.world.disk);
        let used = disk.bytes_below(&disk::volume(self.machine()));
        let storage = disk.bytes_below(&self.cluster.directory(self.id).join("log"));
        used + (used - storage) + SPARE_BYTES
    }
}
