//! Simulation bounded by the number of runs rather than events. The runs are independent, so they can be distributed
//! across machines.

use std::sync::atomic::{AtomicBool, Ordering};
use synod::runtime::simulation::Unsimulated;
use synod::system::AnySystem;
use synod_testkit::Simulated;

/// Makes a run from each seed, until `interrupt` is set or a run violates a property.
pub fn make(
    system: &AnySystem,
    seeds: impl Iterator<Item = u64>,
    interrupt: &AtomicBool,
) -> Result<Simulated, Unsimulated> {
    let seeds = seeds.take_while(|_| !interrupt.load(Ordering::Relaxed));
    Ok(system.simulation()?.search_seeds(seeds, u64::MAX).into())
}
