//! The proptest strategy for the plans of a soak system: their length, workload and fault schedule.

use proptest::prelude::{BoxedStrategy, Strategy, any};
use proptest::{bool, collection, option, prop_oneof, sample};
use synod::runtime::simulation::{Fault, Period, SoakPlan};
use synod::system::AnySystem;

const PERIODS_MAX: usize = 28;
const PERIOD_STEPS_MAX: u64 = 200;
/// The longest time with faults, as in a run that is drawn from a seed. The soak systems are sized for it.
const FAULT_STEPS_MAX: u64 = 3_200;

/// How one kind of fault is generated.
struct Row {
    fault: Fault,
    /// The system must have one of these [kinds](AnySystem::fault_kinds), if there are any.
    needs: &'static [&'static str],
    /// The share of the plans that may have the fault. Leaving a kind out lets the others go deeper (swarm testing).
    plans: f64,
    /// The share of the periods of such a plan that have it.
    periods: f64,
    /// The mean numbers of steps between two faults. Shrinking prefers the first, with which a run fails soonest.
    intervals: &'static [usize],
}

const FAULTS: [Row; 8] = [
    // A permanent crash may block the rest of the workload.
    Row { fault: Fault::Crash, needs: &["crash"], plans: 0.5, periods: 0.6, intervals: &[16, 128, 1024] },
    Row { fault: Fault::Restart, needs: &["restart"], plans: 0.9, periods: 0.4, intervals: &[12, 48, 192] },
    Row { fault: Fault::Corruption, needs: &["Byzantine"], plans: 0.9, periods: 0.7, intervals: &[4, 64] },
    Row { fault: Fault::Lie, needs: &["Byzantine"], plans: 0.9, periods: 0.7, intervals: &[2, 4, 16] },
    Row { fault: Fault::Partition, needs: &["partition"], plans: 0.9, periods: 0.5, intervals: &[32, 256] },
    Row { fault: Fault::Loss, needs: &["loss", "omission"], plans: 0.9, periods: 0.4, intervals: &[4, 16, 64] },
    Row { fault: Fault::Duplication, needs: &["duplication"], plans: 0.9, periods: 0.5, intervals: &[8, 32] },
    // Every system allows delays.
    Row { fault: Fault::Targeted, needs: &[], plans: 0.9, periods: 0.9, intervals: &[64, 128, 512] },
];

/// Returns the plans for `system`. They shrink toward fewer faults and requests, and fewer, shorter periods.
pub fn plans(system: &AnySystem) -> BoxedStrategy<SoakPlan> {
    let allowed = system.fault_kinds();
    let is_allowed = |row: &&Row| row.needs.is_empty() || row.needs.iter().any(|kind| allowed.contains(kind));
    let rows = Vec::from_iter(FAULTS.iter().filter(is_allowed));

    // A smaller seed is no simpler.
    let seed = || any::<u64>().no_shrink();
    let kinds = Vec::from_iter(rows.iter().map(|row| bool::weighted(row.plans)));
    let intervals = Vec::from_iter(rows.iter().map(|row| option::weighted(row.periods, sample::select(row.intervals))));
    // Some clients are idle or nearly so, and the others are limited by the scheduler alone.
    let requests = collection::vec(prop_oneof![1 => 0..=2_usize, 3 => 0..=64_usize], system.process_count());
    let periods = collection::vec((seed(), intervals, requests, 1..=PERIOD_STEPS_MAX), 0..=PERIODS_MAX);

    let plans = (seed(), kinds, periods).prop_map(move |(seed, kinds, drawn)| {
        let mut periods = Vec::new();
        let mut total = 0;
        for (seed, intervals, requests, steps) in drawn {
            total += steps;
            if total > FAULT_STEPS_MAX {
                break;
            }
            let mut period = Period::new(seed, steps).requests(requests);
            for ((row, is_in_plan), interval) in rows.iter().zip(&kinds).zip(intervals) {
                if *is_in_plan && let Some(interval) = interval {
                    period = period.fault(row.fault, interval);
                }
            }
            periods.push(period);
        }
        SoakPlan::new(seed, periods)
    });
    plans.boxed()
}
