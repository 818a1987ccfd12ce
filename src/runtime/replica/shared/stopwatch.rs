//! Measures the time for which this replica has led a cluster that could commit.

use crate::runtime::env::{Clock, lock};
use crate::runtime::replica::log::engine::ELECTION_TIMEOUT;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which one confirmation counts. A process that has paused for longer has not served meanwhile.
const MAX_STEP: Duration = ELECTION_TIMEOUT.start;

pub(crate) struct Stopwatch {
    clock: Clock,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    counted: Duration,
    /// The last confirmation, if the watch runs.
    confirmed: Option<Instant>,
}

impl State {
    fn at(&self, now: Instant) -> Duration {
        self.counted + self.confirmed.map_or_default(|confirmed| (now - confirmed).min(MAX_STEP))
    }
}

impl Stopwatch {
    pub fn new() -> Self {
        Stopwatch { clock: Clock::current(), state: Mutex::default() }
    }

    /// The driver must call this periodically.
    pub fn confirm(&self, can_commit: bool) {
        let mut state = lock(&self.state);
        let now = self.clock.now();
        state.counted = state.at(now);
        state.confirmed = can_commit.then_some(now);
    }

    pub fn is_running(&self) -> bool {
        lock(&self.state).confirmed.is_some()
    }

    pub fn millis(&self) -> u64 {
        lock(&self.state).at(self.clock.now()).as_millis() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::sleep;

    #[tokio::test(start_paused = true)]
    async fn only_confirmed_time_counts() {
        let stopwatch = Stopwatch::new();
        for (can_commit, millis, total) in [(true, 300, 300), (false, 5000, 300), (true, 60_000, 1300)] {
            stopwatch.confirm(can_commit);
            sleep(Duration::from_millis(millis)).await;
            assert_eq!(stopwatch.millis(), total);
        }
    }
}
