//! The faults of a simulated machine.

use std::io;
use std::time::Duration;
use tokio::time::Instant;

#[derive(Clone, Copy, Default)]
pub struct Faults {
    /// The longest time that a sync takes.
    pub disk_delay: Duration,
    /// The longest time that its packets take.
    pub network_delay: Duration,
    /// The bytes that can be written before the disk is full.
    pub free_bytes: Option<usize>,
    /// The number of writes and syncs after which the process that makes the next one is killed.
    pub crash_after_writes: Option<usize>,
    /// The number of packets after which the process is killed, as soon as it has sent one more.
    pub crash_after_packets: Option<usize>,
    /// Whether a killed process leaves its connections open, as after a power loss.
    pub loses_power: bool,
    /// The operation of the disk that fails once, and the number of such operations that succeed before.
    pub failing: Option<(Operation, usize)>,
    /// Whether an operation has failed since the machine's last start.
    pub has_failed: bool,
    /// The time until which no task or thread runs.
    pub paused_until: Option<Instant>,
    /// The percentage by which its [clock](crate::runtime::env::Clock) runs fast. It must not change.
    pub drift_percent: u32,
    /// The time by which its date is behind.
    pub date_lag: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    Read,
    Write,
    Sync,
}

impl Faults {
    /// Counts an operation of the disk, and fails if it is the chosen one.
    pub(super) fn attempt(&mut self, operation: Operation) -> io::Result<()> {
        match &mut self.failing {
            Some((chosen, 0)) if *chosen == operation => {
                self.failing = None;
                self.has_failed = true;
                return Err(io::Error::other("input/output error"));
            }
            Some((chosen, left)) if *chosen == operation => *left -= 1,
            _ => {}
        }
        Ok(())
    }
}

/// Counts down, and returns `true` once at the end.
pub(super) fn is_due(countdown: &mut Option<usize>) -> bool {
    let left = countdown.take();
    *countdown = left.and_then(|left| left.checked_sub(1));
    left == Some(0)
}
