//! The workload and the oracle of `lead`: its job runs in one process at a time, each time with a larger token.

use super::{Handle, Holders};
use crate::runtime::env::lock;
use crate::runtime::scenario::cluster::Cluster;
use crate::runtime::scenario::outcomes::Call;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::{sleep, timeout};

#[derive(Default)]
pub(super) struct Job {
    is_running: bool,
    pub token: u64,
}

/// Ends the job when its future is dropped.
struct Running<'j>(&'j Mutex<Job>);

impl Drop for Running<'_> {
    fn drop(&mut self) {
        lock(self.0).is_running = false;
    }
}

impl Cluster<Holders> {
    pub(super) async fn run_job(&self, id: usize, locks: &Handle, lease: Duration) {
        let work = |token| async move {
            let last = std::mem::replace(&mut *lock(&self.service.job), Job { is_running: true, token });
            let _running = Running(&self.service.job);
            if last.is_running || token <= last.token.max(self.service.floor) {
                self.run.fail(format!("a job runs twice, or with an old token: {token} follows {}", last.token));
            }
            sleep(self.run.world.up_to(2 * lease)).await;
        };
        let lead = async {
            self.set_floor(id, locks).await?;
            let leased = locks.locks.clone().lease(lease);
            self.judged(id, locks, Call::Campaign, leased.lead("job", "", work)).await.ok()
        };
        let _ = timeout(self.run.deadline() + lease, lead).await;
    }
}
