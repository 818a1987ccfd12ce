//! Timeouts that measure whether a transfer advances, and not how long it takes.

use std::io;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::time::sleep;

/// The number of times that progress is sampled within a timeout.
const SAMPLES: u32 = 8;

/// Counts the events that show that a transfer is advancing.
#[derive(Default)]
pub(super) struct Progress(AtomicU64);

impl Progress {
    pub fn mark(&self) {
        self.0.fetch_add(1, Relaxed);
    }

    /// Waits for progress, and for at least a fraction of `timeout`.
    pub async fn next(&self, timeout: Duration) {
        let before = self.0.load(Relaxed);
        loop {
            sleep(timeout / SAMPLES).await;
            if self.0.load(Relaxed) != before {
                return;
            }
        }
    }

    /// Returns an error once there has been no progress for `timeout`.
    pub async fn stall(&self, timeout: Duration) -> io::Error {
        while tokio::time::timeout(timeout, self.next(timeout)).await.is_ok() {}
        io::ErrorKind::TimedOut.into()
    }
}
