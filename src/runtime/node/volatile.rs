//! Node storage for processes that save nothing.

use crate::runtime::env;
use crate::runtime::store::Store;
use std::convert::Infallible;

/// The default node storage, for a process whose `Storage` is `()`. It stores nothing.
///
/// It cannot count starts, so the incarnation number is the start time in microseconds since the Unix epoch. If the
/// clock is set back, peers reject a restarted process until its start time is later than the previous one. Only its
/// peers can [refuse a restart](crate::crash_stop).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Volatile;

impl Store<()> for Volatile {
    type Error = Infallible;

    fn start(&mut self) -> Result<(u64, Option<()>), Infallible> {
        let since_1970 = env::unix_time();
        Ok((u64::try_from(since_1970.as_micros()).unwrap_or(u64::MAX), None))
    }

    fn counts_starts(&self) -> bool {
        false
    }

    fn save(&mut self, (): &()) -> Result<(), Infallible> {
        Ok(())
    }
}
