//! The time of a server, which one wrong or unusable clock does not determine.

use super::flow::{Call, Peers, within};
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
    /// Returns the median of the readings that arrive within `timeout`. Of two it takes the earlier, because the time
    /// of the master never moves backward.
    pub async fn now(&self, timeout: Duration) -> Option<Reading> {
        let mut queries = JoinSet::new();
        for master in self.masters.ids() {
            let masters = self.masters.clone();
            queries.spawn(within(timeout, async move {
                masters.response::<Option<Reading>>(master, masters.call(master, &Call::Time).await?).await
            }));
        }
        let mut readings = Vec::from_iter(self.own.now().ok());
        while let Some(response) = queries.join_next().await {
            if let Ok(Ok(Some(reading))) = response {
                readings.insert(readings.partition_point(|other| *other < reading), reading);
            }
        }
        readings.get(readings.len().checked_sub(1)? / 2).copied()
    }
}
