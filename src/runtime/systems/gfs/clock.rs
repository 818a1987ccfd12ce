//! Collects the clock readings from which a server takes its time.

use super::flow::{Call, Peers, within};
use crate::replication::gfs::median_time;
use crate::runtime::clock::ClockSource;
use crate::time::clock::Reading;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;

/// A server's own clock, and those of the other masters.
pub(super) struct Clocks {
    pub own: ClockSource,
    pub masters: Arc<Peers>,
}

impl Clocks {
    /// Returns the median of the readings that arrive within `timeout`.
    pub async fn now(&self, timeout: Duration) -> Option<Reading> {
        let mut queries = JoinSet::new();
        for master in self.masters.ids() {
            let masters = self.masters.clone();
            queries.spawn(within(timeout, async move {
                masters.response::<Option<Reading>>(master, masters.call(master, &Call::Time).await?).await
            }));
        }
        let (own, mut readings) = (self.own.now().ok(), Vec::new());
        while let Some(response) = queries.join_next().await {
            if let Ok(Ok(Some(reading))) = response {
                readings.push(reading);
            }
        }
        median_time(own, &readings)
    }
}
