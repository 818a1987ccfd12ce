//! Simulation bounded by the number of runs rather than events. The runs are independent, so they can be distributed
//! across machines.

use std::sync::atomic::{AtomicBool, Ordering};
use synod::runtime::simulation::{End, RUN_EVENTS, Unsimulated};
use synod::system::AnySystem;
use synod_testkit::{Fallen, Simulated};

/// Makes a run from each seed, of [`RUN_EVENTS`] at most, until `interrupt` is set; ends with the first violation.
pub fn make(
    system: &AnySystem,
    seeds: impl Iterator<Item = u64>,
    interrupt: &AtomicBool,
) -> Result<Simulated, Unsimulated> {
    let simulation = system.simulation()?;
    let mut simulated = Simulated::default();
    for seed in seeds.take_while(|_| !interrupt.load(Ordering::Relaxed)) {
        let run = simulation.run(seed, RUN_EVENTS);
        simulated.runs += 1;
        simulated.events += run.events;
        if run.violated().is_some() {
            // A search begins with the same run, and gives what can be made small.
            let failure = simulation.search(seed, RUN_EVENTS).expect_err("a seed gives the same run each time");
            simulated.fallen = Some(Fallen { property: failure.property, seed, shrunk: failure.shrink() });
            break;
        }
        simulated.rests += u64::from(run.end == End::Rest);
        for property in run.reached {
            if !simulated.reached.contains(&property) {
                simulated.reached.push(property);
            }
        }
    }
    Ok(simulated)
}
