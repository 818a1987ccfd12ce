//! The store of processes that save nothing.

use crate::runtime::Store;
use std::convert::Infallible;
use std::time::{SystemTime, UNIX_EPOCH};

/// The store of a process whose storage is `()`, which has nothing to lose. It keeps nothing.
///
/// The starts of such a process are not counted, so its clock numbers them: the number of an incarnation is the time of
/// its start, in microseconds since 1970. After a clock was set back, peers listen to the process again only when its
/// time has passed that of its earlier start. For the same reason a node cannot
/// [refuse a restart](crate::crash_stop) with this store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Volatile;

impl Store<()> for Volatile {
    type Error = Infallible;

    fn start(&mut self) -> Result<(u64, Option<()>), Infallible> {
        let since_1970 = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Ok((u64::try_from(since_1970.as_micros()).unwrap_or(u64::MAX), None))
    }

    fn counts_starts(&self) -> bool {
        false
    }

    fn save(&mut self, (): &()) -> Result<(), Infallible> {
        Ok(())
    }
}
