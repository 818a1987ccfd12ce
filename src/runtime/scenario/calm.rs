//! The exercise without any fault. Nothing in it explains a timeout, an election, a new connection or a restart.

use super::member::Member;
use super::operator::Target;
use super::service::Service;
use crate::runtime::env::lock;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

/// The time after which the connections that an earlier fault has silenced were replaced.
pub(super) const SETTLING: Duration = Duration::from_secs(12);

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
}
