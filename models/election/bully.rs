//! The systems of [`synod::election::bully`].

use super::{in_ticks, one_at_a_time, orderly, spec, succeeded};
use crate::Algorithm;
use crate::conformance::Suite;
use crate::detector::DELAY;
use synod::election::bully::Bully;
use synod::system::Timing;

/// Returns the registry entry for bully leader election.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "bully",
        family: "election",
        summary: "bully leader election: a process becomes leader if no higher process answers in time",
        spec: "Election.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two processes, both of which may crash
    two: verified(62, succeeded(orderly(in_ticks(group(2)).crash_stop(2))));
    /// three processes, any two of which may crash
    three: verified(3_192, succeeded(orderly(in_ticks(group(3)).crash_stop(2))));
    /// delays are initially unbounded: expects two leaders, because one has not heard from the other
    slow: violated(
        126, "one leader at a time", 5, one_at_a_time(in_ticks(group(2)).timing(Timing::PartialTicks { unit: DELAY })),
    );
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite("MCElectionBully", in_ticks(group(2)), in_ticks(group(3)), 12)
}

fn group(n: usize) -> Vec<Bully> {
    vec![Bully::new(n, DELAY); n]
}
