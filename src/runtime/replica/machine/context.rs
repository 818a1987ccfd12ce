//! What a state machine knows about a command besides its content.

use super::runtime_state::RuntimeState;
use std::fmt;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The index, the version and the time of a command, for [`apply_with`](super::MemoryStateMachine::apply_with). They
/// are the same on all replicas, and whenever the command is replayed.
pub struct Context<'a> {
    index: u64,
    version: u32,
    time: SystemTime,
    /// `None` for a machine on disk, and in tests.
    pub(super) runtime: Option<&'a RuntimeState>,
}

impl<'a> Context<'a> {
    /// Creates a context, for a test that calls a machine directly.
    pub fn new(index: u64, version: u32, time: SystemTime) -> Self {
        Context { index, version, time, runtime: None }
    }

    pub(super) fn on_replica(index: u64, version: u32, millis: u64, runtime: Option<&'a RuntimeState>) -> Self {
        Context { runtime, ..Context::new(index, version, UNIX_EPOCH + Duration::from_millis(millis)) }
    }

    /// Returns the number of the command in the cluster's sequence, from 1 on. It grows with each command.
    /// [Keys](super::Replica::propose_with_key) and locks take indices too, which the machine never sees.
    ///
    /// After a [restore](super::Options::restore) or a recovery, the indices continue from the date, in microseconds.
    /// They therefore exceed those of the lost commands too.
    pub fn index(&self) -> u64 {
        self.index
    }

    /// Returns the [version](super::Upgrade) that is in effect. If a version changes what a command does, keep the old
    /// behavior for earlier versions.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Returns the replicated time of the command, in whole milliseconds. It never decreases, also across restarts,
    /// restores and recoveries. Commands may have equal times.
    ///
    /// It is the latest time that the clocks of a majority of the voters had reached when the command was submitted. A
    /// minority of clocks that are ahead therefore has no effect. A clock that is behind holds the time back only while
    /// no majority can be formed without it. The only voter of a cluster is always believed.
    ///
    /// The replicas read each other's clocks once a second. A command that waits for a new leader keeps the time of its
    /// submission. Other wrong clocks have these effects:
    ///
    /// - One clock is behind, and a majority needs it because another voter is down. A replica that has read the
    ///   missing clock since its own start extrapolates it. At the others, the time stands still until that clock or
    ///   that voter returns. It then jumps to the present.
    /// - A majority is behind. The time stands still until they reach it.
    /// - A majority is ahead. The time follows them. Once they are corrected, it stands still until they reach it.
    ///
    /// [`Sandbox::set_date`](super::Sandbox::set_date) gives a simulated machine a wrong clock.
    pub fn time(&self) -> SystemTime {
        self.time
    }
}

impl fmt::Debug for Context<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Context")
            .field("index", &self.index)
            .field("version", &self.version)
            .field("time", &self.time)
            .finish_non_exhaustive()
    }
}
