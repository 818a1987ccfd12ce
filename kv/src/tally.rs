//! Rate-limited logging of frequent events. The first occurrence is logged immediately. Later ones are counted and
//! summarized at most once a minute, until they stop.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::sleep;

/// How often it is told.
pub const REMINDER: Duration = Duration::from_secs(60);

/// How often something has happened that nobody was told of, and what it was the last time.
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
    /// Counts another.
    pub fn add(&self, what: T) {
        let mut untold = self.untold();
        let times = untold.take().map_or(0, |(times, _)| times);
        *untold = Some((times + 1, what));
        self.happened.notify_one();
    }

    /// Tells how often it has happened, and what it was the last time; then waits so long before it tells again. It has
    /// no end.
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
    async fn what_happens_often_is_told_together_and_none_is_forgotten() {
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
