//! The exercises in which all members restart at once, on volumes that are full or missing.

use super::cluster::within;
use super::member::Member;
use super::mistakes::Mistake;
use super::operator::Target;
use super::service::Service;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::disk::{self, Image};
use std::time::Duration;
use tokio::time::sleep;

/// The time within which a process must have started.
const START: Duration = Duration::from_secs(30);

/// The room for the pages that the commits of a start write.
const SPARE_BYTES: usize = 128 << 10;

/// The time in which empty directories would have founded a cluster.
const FOUNDING: Duration = Duration::from_secs(20);

impl<S: Service> Target<S> {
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

    /// The volumes are not mounted. The empty directories must not found a cluster, nor restore one.
    pub async fn start_without_volumes(&mut self) {
        let cluster = self.cluster.clone();
        let members = cluster.those(|member| !member.is_retired);
        cluster.run.note("start all members without their volumes");
        for id in &members {
            cluster.member(*id, |member| member.wrong_volume = Some(Image::new()));
            self.on(*id).restart_with(Some(Mistake::Volume));
        }
        sleep(FOUNDING).await;
        let id = self.pick(&members);
        if cluster.probe(&[id]).await.is_ok() {
            cluster.run.fail(format!("empty directories have founded a cluster: {} serves", cluster.name(id)));
        }
        for id in members {
            self.on(id).restart_with(None);
        }
    }
}
