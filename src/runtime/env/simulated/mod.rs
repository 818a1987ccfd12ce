//! Simulated machines, with their processes, disks and network.
//!
//! One task or thread runs at a time, and a seed makes every choice.

// The feature `simulation` adds the scenarios, which inject most of the faults.
#![cfg_attr(not(feature = "simulation"), allow(dead_code))]

pub mod audit;
pub mod content;
pub mod disk;
mod faults;
pub mod file;
pub mod network;
mod pages;
pub mod pipe;
mod process;
mod scheduler;
pub mod thread;
pub mod traps;
pub mod tuning;

pub use faults::{Faults, Operation};
pub use process::Process;

use super::lock;
use crate::random::Random;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::time::Instant;
use tuning::Tuning;

/// The date at which every simulation begins.
const START: Duration = Duration::from_secs(1_800_000_000);

pub struct World {
    /// Whether the scheduler waits for a thread however long it takes. Otherwise a thread may wait for the test.
    pub is_strict: bool,
    pub tuning: Tuning,
    pub traps: traps::Traps,
    random: Mutex<Random>,
    started: OnceLock<Instant>,
    scheduler: scheduler::Scheduler,
    faults: Mutex<BTreeMap<usize, Faults>>,
    pub disk: Mutex<disk::Disk>,
    pub network: Mutex<network::Network>,
    trace: Mutex<crc32fast::Hasher>,
    /// The first violated invariant or oracle, panic of a task, or evidence that tasks spin.
    pub failure: OnceLock<String>,
}

impl World {
    /// Creates a world with the constants of production, in which a thread may wait for the test.
    pub fn scripted() -> Arc<Self> {
        Self::new(0, false, Tuning::default())
    }

    /// Creates a world that makes all choices from a seed.
    pub fn seeded(seed: u64) -> Arc<Self> {
        Self::new(seed, true, Tuning::new(seed))
    }

    fn new(seed: u64, is_strict: bool, tuning: Tuning) -> Arc<Self> {
        Arc::new(World {
            is_strict,
            tuning,
            traps: Default::default(),
            random: Mutex::new(Random::new(seed)),
            started: Default::default(),
            scheduler: Default::default(),
            faults: Default::default(),
            disk: Default::default(),
            network: Default::default(),
            trace: Default::default(),
            failure: Default::default(),
        })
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

    pub fn started(&self) -> Instant {
        *self.started.get_or_init(Instant::now)
    }

    pub fn elapsed(&self) -> Duration {
        self.started().elapsed()
    }

    /// Returns the true date.
    pub fn date(&self) -> Duration {
        START + self.elapsed()
    }

    /// Returns the date that a machine shows.
    pub fn unix_time(&self, machine: usize) -> Duration {
        let right = self.date();
        self.faults(machine, |faults| right + faults.date_lead - faults.date_lag)
    }

    pub fn set_unix_time(&self, machine: usize, time: Duration) {
        let right = self.date();
        self.faults(machine, |faults| {
            faults.date_lead = time.saturating_sub(right);
            faults.date_lag = right.saturating_sub(time);
        });
    }

    /// Reads or changes the faults of a machine.
    pub fn faults<T>(&self, machine: usize, access: impl FnOnce(&mut Faults) -> T) -> T {
        access(lock(&self.faults).entry(machine).or_default())
    }

    /// Drops or tears what a machine has not synced. Its processes must have ended.
    pub fn lose_power(&self, machine: usize) {
        let image = self.after_power_loss(machine);
        lock(&self.disk).replace(machine, image);
    }

    fn after_power_loss(&self, machine: usize) -> disk::Image {
        let mut random = Random::new(self.random());
        let may_repair = self.faults(machine, |faults| faults.failed_at.is_some() || faults.is_full_at_sync);
        lock(&self.disk).after_power_loss(machine, may_repair, &mut random)
    }

    /// Returns a checksum of every step, packet and write so far.
    pub fn trace(&self) -> u32 {
        lock(&self.trace).clone().finalize()
    }

    fn record(&self, bytes: &[u8]) {
        lock(&self.trace).update(bytes);
    }
}
