//! The bounds on a replica's memory.

use crate::consensus::replicated_log::WINDOW;
use crate::runtime::env::Tunable;

const MAX_IN_FLIGHT: Tunable<u64> = Tunable::new("most bytes of calls", 8 << 20, 2 << 10..=1 << 20);
const MIN_SPOOL: Tunable<u64> = Tunable::new("smallest spool", 8 << 20, 16 << 10..=1 << 20);
const MAX_GROWTH: Tunable<u64> = Tunable::new("largest journal growth", u64::MAX, 4 << 10..=256 << 10);
const PACK_BYTES: Tunable<u64> = Tunable::new("bytes in a pack", 256 << 10, 256..=64 << 10);
const PACK_CALLS: Tunable<usize> = Tunable::new("calls in a pack", WINDOW / 4, 1..=64);
const MIN_TRANSFER_ITEM: u64 = 4 << 10;

/// Each lane has its own queue and its own room, so that a renewal never waits behind the application's calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lane {
    Locks,
    Application,
}

impl Lane {
    /// The driver serves them in this order.
    pub const ALL: [Lane; 2] = [Lane::Locks, Lane::Application];
}

/// The bounds on memory, all of which follow from [`Options::log_bytes`](super::Options::log_bytes).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    pub log: u64,
    // These are stored, because callers outside a simulated process must see the same values.
    in_flight: u64,
    pack_bytes: u64,
    pack_calls: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Limits::new(16 << 20)
    }
}

impl Limits {
    pub fn new(log: u64) -> Self {
        let in_flight = (log / 2).min(MAX_IN_FLIGHT.get());
        Limits { log, in_flight, pack_bytes: PACK_BYTES.get(), pack_calls: PACK_CALLS.get() }
    }

    /// Returns the bytes of commands that may be in flight, or wait for the machine.
    pub fn in_flight(self) -> u64 {
        self.in_flight
    }

    /// Returns the bytes that the calls of a lane may have in flight.
    pub fn room(self, lane: Lane) -> u64 {
        match lane {
            Lane::Application => self.in_flight(),
            Lane::Locks => self.in_flight() / 2,
        }
    }

    /// Returns the share of its lane's [`room`](Self::room) that a call takes.
    pub fn share(self, lane: Lane, weight: u64) -> u64 {
        match lane {
            // The number of calls is limited too, because it decides how far a slow machine falls behind.
            Lane::Application => weight.clamp(self.room(lane).div_ceil(WINDOW as u64), self.room(lane)),
            Lane::Locks => weight.min(self.room(lane)),
        }
    }

    /// Returns the bytes of a pack that has several calls.
    pub fn pack_bytes(self) -> u64 {
        self.pack_bytes.min(self.batch())
    }

    pub fn pack_calls(self) -> usize {
        self.pack_calls
    }

    /// Returns the bytes of commands that may wait for a follower that receives a small state.
    pub fn spool(self) -> u64 {
        self.log.saturating_mul(4).max(MIN_SPOOL.get())
    }

    /// Returns the bytes by which the journal of a small machine in memory grows between two snapshots.
    pub fn journal(self) -> u64 {
        self.log.saturating_mul(4).min(MAX_GROWTH.get())
    }

    /// Returns the bytes of applied commands that the log may keep for the next snapshot of a machine in memory.
    pub fn deferred(self) -> u64 {
        self.in_flight() / 2 * 3
    }

    /// Returns the bytes of commands in a message that has several.
    pub fn batch(self) -> u64 {
        self.in_flight() / 8
    }

    /// Returns the bytes of an item of a state transfer. Each takes a round trip, so even a tiny log has a minimum.
    pub fn transfer_item(self) -> u64 {
        self.batch().max(MIN_TRANSFER_ITEM)
    }
}
