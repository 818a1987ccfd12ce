//! The systems of [`synod::detector::ping`].

use super::{DELAY, accurate, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::detector::ping::Ping;
use synod::system::Timing;

/// Returns the registry entry for the perfect failure detector.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "ping",
        family: "detector",
        summary: "perfect failure detector: a process that does not answer a ping in time has crashed",
        spec: "Detector.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two processes, both of which may crash
    two: verified(85, accurate(system(group(2)).crash_stop(2)));
    /// three processes, one of which may crash
    three: verified(9_891, accurate(system(group(3)).crash_stop(1)));
    /// a message exceeds the delay bound, so a round trip takes a whole round: expects that a live process is suspected
    slow: violated(
        82, "accuracy", 5, accurate(system(group(2)).timing(Timing::Ticks { unit: DELAY * 3 / 2 }).crash_stop(1)),
    );
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(true, system(group(2)), system(group(3)), 8)
}

fn group(n: usize) -> Vec<Ping> {
    vec![Ping::new(n, DELAY); n]
}
