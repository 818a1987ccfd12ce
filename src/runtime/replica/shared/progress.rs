//! The timeout of calls, which runs only while the replica makes no progress for them.

use crate::runtime::host::lock;
use std::sync::{Mutex, OnceLock};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The last times at which a proposal and a read were answered, indexed by `is_read`.
pub(crate) struct Progress(Mutex<[Instant; 2]>);

impl Progress {
    pub fn new() -> Self {
        Progress(Mutex::new([Instant::now(); 2]))
    }

    pub fn note(&self, is_read: bool) {
        lock(&self.0)[usize::from(is_read)] = Instant::now();
    }

    /// Returns the last time at which a call of either kind was answered.
    pub fn last(&self) -> Instant {
        let [proposal, read] = *lock(&self.0);
        proposal.max(read)
    }

    /// Waits until a call has made no progress for the length of the timeout.
    ///
    /// While it waits for room, any answer is progress. From then on only an answer of its own kind is, so that reads
    /// cannot keep a stuck proposal waiting. `admitted` is the [last](Self::last) progress before it got room.
    pub async fn stalled(&self, timeout: Duration, is_read: bool, admitted: &OnceLock<Instant>) {
        let mut rest = timeout;
        while !rest.is_zero() {
            sleep(rest).await;
            let progress = match admitted.get() {
                Some(admitted) => lock(&self.0)[usize::from(is_read)].max(*admitted),
                None => self.last(),
            };
            rest = timeout.saturating_sub(progress.elapsed());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns when a call with a timeout of 10 s fails, if a read is answered each second for a minute.
    async fn seconds_until_stalled(is_read: bool, admitted_at: u64) -> u64 {
        let (progress, admitted, start) = (Progress::new(), OnceLock::new(), Instant::now());
        let reads = async {
            for second in 0..60 {
                if second == admitted_at {
                    admitted.get_or_init(|| progress.last());
                }
                sleep(Duration::from_secs(1)).await;
                progress.note(true);
            }
        };
        let stalled = async {
            progress.stalled(Duration::from_secs(10), is_read, &admitted).await;
            start.elapsed().as_secs()
        };
        tokio::join!(reads, stalled).1
    }

    #[tokio::test(start_paused = true)]
    async fn reads_keep_a_proposal_waiting_only_until_it_has_room() {
        assert_eq!(seconds_until_stalled(false, 0).await, 10);
        assert_eq!(seconds_until_stalled(false, 25).await, 35);
        assert_eq!(seconds_until_stalled(true, 0).await, 70);
    }
}
