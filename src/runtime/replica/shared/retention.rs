//! How long, and up to which size, this replica asks the cluster to keep keys and outputs.

use std::time::Duration;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Retention {
    pub time: Duration,
    pub bytes: u64,
}

impl Retention {
    pub const DEFAULT: Retention = Retention { time: Duration::from_secs(24 * 3600), bytes: 1 << 30 };

    pub fn millis(self) -> u64 {
        u64::try_from(self.time.as_millis()).unwrap_or(u64::MAX)
    }
}
