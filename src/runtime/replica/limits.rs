//! The bounds on a replica's memory.

use crate::consensus::replicated_log::WINDOW;
use crate::runtime::env::Tunable;

const MAX_IN_FLIGHT: Tunable<u64> = Tunable::new("most bytes of calls", 8 << 20, 2 << 10..=1 << 20);
const MIN_SPOOL: Tunable<u64> = Tunable::new("smallest spool", 8 << 20, 16 << 10..=1 << 20);
const MAX_GROWTH: Tunable<u64> = Tunable::new("largest journal growth", u64::MAX, 4 << 10..=256 << 10);
const MIN_TRANSFER_ITEM: u64 = 4 << 10;

/// The bounds on memory, all of which follow from [`Options::log_bytes`](super::Options::log_bytes).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    pub log: u64,
    /// Stored, because callers outside a simulated process must see the same value.
    in_flight: u64,
}

impl Limits {
    pub fn new(log: u64) -> Self {
        Limits { log, in_flight: (log / 2).min(MAX_IN_FLIGHT.get()) }
    }

    /// Returns the bytes of commands that may be in flight, or wait for the machine.
    pub fn in_flight(self) -> u64 {
        self.in_flight
    }

    /// Returns the share of [`in_flight`](Self::in_flight) that a call takes. No more calls fit than the engine admits.
    pub fn share(self, weight: u64) -> u32 {
        weight.clamp(self.in_flight().div_ceil(WINDOW as u64), self.in_flight()) as u32
    }

    /// Returns the bytes of commands that may wait for a follower that receives a small state.
    pub fn spool(self) -> u64 {
        self.log.saturating_mul(4).max(MIN_SPOOL.get())
    }

    /// Returns the bytes by which the journal of a small machine in memory grows between two snapshots.
    pub fn journal(self) -> u64 {
        self.log.saturating_mul(4).min(MAX_GROWTH.get())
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
