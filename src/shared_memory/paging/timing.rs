//! The effective memory access time (EMAT).

use super::{Error, Path};
use std::time::Duration;

/// The latencies of a machine with paging.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(alias("EMAT", "effective memory access time"))]
pub struct Latencies {
    tlb: Duration,
    memory: Duration,
    fault: Duration,
    levels: u8,
}

impl Latencies {
    /// Creates the latencies from the times of a TLB lookup, of one memory access and of servicing a page fault, and
    /// from the number of page table levels. The fault time includes the table walk and the access itself.
    pub fn new(tlb: Duration, memory: Duration, fault: Duration, levels: u8) -> Self {
        Latencies { tlb, memory, fault, levels }
    }

    /// Returns the time of one access. After a TLB miss, it reads one entry per level and then the data.
    pub fn of(&self, path: Path) -> Duration {
        self.tlb.saturating_add(match path {
            Path::Hit => self.memory,
            Path::Miss => self.memory.saturating_mul(u32::from(self.levels) + 1),
            Path::Fault => self.fault,
        })
    }

    /// Returns the effective memory access time (EMAT) in nanoseconds: the mean time of an access. `page_hit_rate` is
    /// the fraction of TLB misses that find their page in memory.
    ///
    /// # Errors
    ///
    /// Fails unless both rates are between 0 and 1.
    pub fn effective_nanos(&self, tlb_hit_rate: f64, page_hit_rate: f64) -> Result<f64, Error> {
        for (name, rate) in [("tlb_hit_rate", tlb_hit_rate), ("page_hit_rate", page_hit_rate)] {
            if !(0.0..=1.0).contains(&rate) {
                return Err(Error::Rate { name, rate });
            }
        }
        let [hit, miss, fault] = [Path::Hit, Path::Miss, Path::Fault].map(|path| self.of(path).as_nanos() as f64);
        Ok(tlb_hit_rate * hit + (1.0 - tlb_hit_rate) * (page_hit_rate * miss + (1.0 - page_hit_rate) * fault))
    }
}
