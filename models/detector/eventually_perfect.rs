//! The systems of [`synod::detector::eventually_perfect`].

use super::{DELAY, Suspicions, accurate_in_the_end, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::system::{Limit, Network, System, Timing};

/// Returns the registry entry for the eventually perfect failure detector.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "eventually_perfect",
        family: "detector",
        summary: "eventually perfect failure detector: retracts false suspicions and increases its timeout",
        spec: "Detector.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two processes; one may crash, and the initial timeout is too short
    two: verified(
        10_672,
        accurate_in_the_end(system(group(2, 3)).crash_stop(1)).sometimes("a mistake").history(|it| !it.are_accurate()),
    );
    /// as `two`, under partial synchrony: delays are unbounded until some point in time
    partially: verified(37_900, accurate_in_the_end(partially_synchronous(group(2, 3)).crash_stop(1)));
    /// a process may restart and any message may be lost: a process that stays down is suspected
    restarts: verified(
        55_220, system(group(2, 2)).network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(1),
    );
    /// the timeout cannot grow beyond one round trip: expects that false suspicions never end
    impatient: violated(3_721, "accuracy in the end", 14, accurate_in_the_end(system(group(2, 1))));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(false, system(group(2, 3)), system(group(3, 3)), 24)
}

/// Messages take any time up to some moment. Of the equal questions of all rounds so far, one is in flight.
fn partially_synchronous(group: Vec<EventuallyPerfect>) -> System<EventuallyPerfect, Suspicions> {
    system(group).timing(Timing::PartialTicks { unit: DELAY }).network(Network::unordered().copies(1))
}

/// The first round lasts one delay, and the longest so many.
fn group(n: usize, longest: u32) -> Vec<EventuallyPerfect> {
    vec![EventuallyPerfect::new(n, DELAY, longest * DELAY); n]
}
