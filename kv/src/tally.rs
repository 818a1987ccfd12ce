//! Rate-limited logging of frequent events. The first occurrence is logged immediately. Later ones are counted and
//! summarized at most once a minute, until they stop.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::sleep;

/// The minimum interval between reports.
pub const REMINDER: Duration = Duration::from_secs(60);

/// The number of unreported occurrences, and the last of them.
pub struct Tally<T> {
    untold: Mutex<Option<(u64, T)>>,
    happened: Notify,
}

impl<T> Default for Tally<T> {
    fn default() -> Self {
        Tally { untold: Mutex::new(None), happened: Notify::new() }
    }
}

impl<T> Tally<T> {
    /// Counts an occurrence.
    pub fn add(&self, what: T) {
        let mut untold = self.untold();
        let times = untold.take().map_or(0, |(times, _)| times);
        *untold = Some((times + 1, what));
        self.happened.notify_one();
    }

    /// Calls `tell` with the count and the last occurrence, at most once per `pause`. Never returns.
    pub async fn tell(&self, pause: Duration, mut tell: impl FnMut(u64, T)) {
        loop {
            self.happened.notified().await;
            let untold = self.untold().take();
            if let Some((times, what)) = untold {
                tell(times, what);
                sleep(pause).await;
            }
        }
    }

    fn untold(&self) -> MutexGuard<'_, Option<(u64, T)>> {
        self.untold.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use tokio::sync::mpsc;
    use tokio::task::yield_now;

    #[tokio::test]
    async fn frequent_events_are_summarized_and_all_counted() {
        let (tally, (tell, mut told)) = (Arc::new(Tally::default()), mpsc::unbounded_channel());
        let telling = |pause| {
            let (tally, tell) = (tally.clone(), tell.clone());
            let tell = move |times, last| tell.send((times, last)).expect("it is heard");
            tokio::spawn(async move { tally.tell(pause, tell).await })
        };
        let patient = telling(REMINDER);
        tally.add(1);
        assert_eq!(told.recv().await, Some((1, 1)));
        (2..=600).for_each(|number| tally.add(number));
        yield_now().await;
        assert!(told.is_empty(), "it was told just now");
        patient.abort();
        telling(Duration::ZERO);
        assert_eq!(told.recv().await, Some((599, 600)));
        tally.add(601);
        assert_eq!(told.recv().await, Some((1, 601)));
    }
}
