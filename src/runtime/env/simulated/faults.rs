//! The faults of a simulated machine.

use std::io;
use std::path::Path;
use std::time::Duration;
use tokio::time::Instant;

#[derive(Clone, Copy, Default)]
pub struct Faults {
    /// The time that every sync takes.
    pub sync_time: Duration,
    /// The longest further time that a sync takes.
    pub disk_delay: Duration,
    /// The number of syncs so far.
    pub syncs: u64,
    /// The time that each of its packets takes.
    pub packet_time: Duration,
    /// The longest further time that a packet takes.
    pub network_delay: Duration,
    /// The bytes that can be written before the disk is full.
    pub free_bytes: Option<usize>,
    /// The size of the volume, which the pages with data cannot exceed. Files are sparse, as under Linux.
    pub capacity: Option<usize>,
    /// The number of writes after which the disk is full.
    pub full_after_writes: Option<usize>,
    /// The number of writes and syncs after which the process that makes the next one is killed.
    pub crash_after_writes: Option<usize>,
    /// The number of packets after which the process is killed, as soon as it has sent one more.
    pub crash_after_packets: Option<usize>,
    /// Whether a killed process leaves its connections open, as after a power loss.
    pub loses_power: bool,
    /// The operation of the disk that fails once, and the number of such operations that succeed before.
    pub failing: Option<(Operation, usize)>,
    /// The time at which an operation has last failed.
    pub failed_at: Option<Instant>,
    /// The time at which the disk has last refused something because it was full.
    pub full_at: Option<Instant>,
    /// Whether one of its files may be damaged. Audits would blame the process for that.
    pub has_damaged_file: bool,
    /// The end of the paths that count for `free_bytes`, `crash_after_writes` and `failing`.
    pub path_suffix: &'static str,
    /// Whether the disk is full, but files can still be overwritten.
    pub cannot_grow: bool,
    /// Whether the disk is full, and reports that only at the sync of a file, as NFS does.
    pub is_full_at_sync: bool,
    /// Whether syncs wait.
    pub is_disk_hung: bool,
    /// Whether the state machine of a scenario waits.
    pub is_application_hung: bool,
    /// The time until which no task or thread runs.
    pub paused_until: Option<Instant>,
    /// The percentage by which its [clock](crate::runtime::env::Clock) runs fast. It must not change.
    pub drift_percent: u32,
    /// The time by which its date is behind.
    pub date_lag: Duration,
    /// The time by which its date is ahead.
    pub date_lead: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    Read,
    Write,
    Sync,
}

impl Faults {
    /// The text of the error of a failing operation.
    pub const DISK_ERROR: &str = "input/output error";

    /// Makes the next kill a power loss.
    pub fn cut_power(&mut self) {
        self.loses_power = true;
        self.crash_after_writes = None;
        self.crash_after_packets = None;
    }

    /// Returns whether the machine has lost its power, rather than waiting for a crash to come, and restores it.
    pub fn take_power_loss(&mut self) -> bool {
        !self.awaits_crash() && std::mem::take(&mut self.loses_power)
    }

    /// Cancels the faults that have not struck yet.
    pub fn disarm(&mut self) {
        self.loses_power &= !self.awaits_crash();
        self.crash_after_writes = None;
        self.crash_after_packets = None;
        self.failing = None;
    }

    fn awaits_crash(&self) -> bool {
        self.crash_after_writes.is_some() || self.crash_after_packets.is_some()
    }

    pub(super) fn affects(&self, path: &Path) -> bool {
        path.as_os_str().as_encoded_bytes().ends_with(self.path_suffix.as_bytes())
    }

    /// Returns the error of a full disk.
    pub(super) fn refuse(&mut self) -> io::Error {
        self.full_at = Some(Instant::now());
        io::ErrorKind::StorageFull.into()
    }

    /// Counts an operation of the disk, and fails if it is the chosen one.
    pub(super) fn attempt(&mut self, operation: Operation, path: &Path) -> io::Result<()> {
        if self.failing.is_none() || !self.affects(path) {
            return Ok(());
        }
        match &mut self.failing {
            Some((chosen, 0)) if *chosen == operation => {
                self.failing = None;
                self.failed_at = Some(Instant::now());
                return Err(io::Error::other(Self::DISK_ERROR));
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
