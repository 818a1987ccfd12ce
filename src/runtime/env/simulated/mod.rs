//! Simulated machines, with their processes, disks and network.
//!
//! One task or thread runs at a time, and a seed makes every choice.

// The feature `simulation` adds the scenarios, which inject most of the faults.
#![cfg_attr(not(feature = "simulation"), allow(dead_code))]

pub mod content;
pub mod disk;
pub mod file;
pub mod network;
pub mod pipe;
mod process;
mod scheduler;
pub mod thread;

pub use process::Process;

use super::lock;
use crate::random::Random;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::time::Instant;

/// The date at which every simulation begins.
const START: Duration = Duration::from_secs(1_800_000_000);

pub struct World {
    /// Whether the scheduler waits for a thread however long it takes. Otherwise a thread may wait for the test.
    is_strict: bool,
    random: Mutex<Random>,
    started: OnceLock<Instant>,
    scheduler: scheduler::Scheduler,
    faults: Mutex<BTreeMap<usize, Faults>>,
    pub disk: Mutex<disk::Disk>,
    pub network: Mutex<network::Network>,
    trace: Mutex<crc32fast::Hasher>,
    /// The first panic of a task, or the evidence that tasks spin.
    pub failure: OnceLock<String>,
}

/// The current faults of a machine.
#[derive(Clone, Copy, Default)]
pub struct Faults {
    /// The longest time that a sync takes.
    pub disk_delay: Duration,
    /// The longest time that its packets take.
    pub network_delay: Duration,
    /// The bytes that can be written before the disk is full.
    pub free_bytes: Option<usize>,
    /// The number of writes and syncs after which the process that makes the next one is killed.
    pub crash_after: Option<usize>,
    /// Whether a killed process leaves its connections open, as after a power loss.
    pub loses_power: bool,
    /// The time until which no task or thread runs.
    pub paused_until: Option<Instant>,
}

impl World {
    pub fn new(seed: u64, is_strict: bool) -> Arc<Self> {
        let (started, scheduler, faults, disk, network, trace, failure) = Default::default();
        let random = Mutex::new(Random::new(seed));
        Arc::new(World { is_strict, random, started, scheduler, faults, disk, network, trace, failure })
    }

    pub fn random(&self) -> u64 {
        lock(&self.random).next_number()
    }

    pub fn below(&self, bound: usize) -> usize {
        lock(&self.random).below(bound)
    }

    /// Returns a random number of whole milliseconds, which is the resolution of tokio's timers.
    pub fn up_to(&self, limit: Duration) -> Duration {
        Duration::from_millis(self.random() % (limit.as_millis() as u64 + 1))
    }

    pub fn elapsed(&self) -> Duration {
        self.started.get_or_init(Instant::now).elapsed()
    }

    pub fn unix_time(&self) -> Duration {
        START + self.elapsed()
    }

    /// Reads or changes the faults of a machine.
    pub fn faults<T>(&self, machine: usize, access: impl FnOnce(&mut Faults) -> T) -> T {
        access(lock(&self.faults).entry(machine).or_default())
    }

    /// Drops or tears what a machine has not synced. Its processes must have ended.
    pub fn lose_power(&self, machine: usize) {
        let mut random = Random::new(self.random());
        lock(&self.disk).lose_power(machine, &mut random);
    }

    /// Returns a checksum of every step, packet and write so far.
    pub fn trace(&self) -> u32 {
        lock(&self.trace).clone().finalize()
    }

    fn record(&self, bytes: &[u8]) {
        lock(&self.trace).update(bytes);
    }
}
