//! Simulation from given seeds. The runs are independent, so they can be distributed across machines.

use std::sync::atomic::{AtomicBool, Ordering};
use synod::runtime::simulation::Unsimulated;
use synod::system::AnySystem;
use synod_testkit::Simulated;

/// Makes a run from each seed, until there were `events` events, `interrupt` is set, or a run violates a property.
pub fn make(
    system: &AnySystem,
    seeds: impl Iterator<Item = u64>,
    events: u64,
    interrupt: &AtomicBool,
) -> Result<Simulated, Unsimulated> {
    let seeds = seeds.take_while(|_| !interrupt.load(Ordering::Relaxed));
    Ok(system.simulation()?.search_seeds(seeds, events).into())
}
