//! The systems of [`synod::election::monarch`].

use super::{in_ticks, one_at_a_time, orderly, spec, succeeded, system};
use crate::Algorithm;
use crate::conformance::Suite;
use crate::detector::DELAY;
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::detector::oracle::{Obituary, Oracle};
use synod::detector::ping::Ping;
use synod::election::monarch::Monarch;
use synod::stack::Stack;

/// Returns the registry entry for monarchical leader election.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "monarch",
        family: "election",
        summary: "leader election over any failure detector: the highest unsuspected process leads",
        spec: "Election.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two processes over a perfect failure detector; both may crash
    two: verified(85, succeeded(orderly(in_ticks(perfect(2)).crash_stop(2))));
    /// four processes with crash notifications from the model; any three may crash
    four: verified(161, succeeded(orderly(system(told(4)).obituaries(Obituary).crash_stop(3))));
    /// two processes over an eventually perfect failure detector
    erring: verified(11_030, succeeded(in_ticks(erring(2)).crash_stop(1)));
    /// two processes over an eventually perfect failure detector: expects two leaders, because one falsely suspects the
    /// other
    two_reign: violated(58, "one leader at a time", 2, one_at_a_time(in_ticks(erring(2)).crash_stop(1)));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite("MCElectionTwo", in_ticks(perfect(2)), in_ticks(erring(3)), 6)
}

fn perfect(n: usize) -> Vec<Stack<Monarch, Ping>> {
    vec![Stack::new(Monarch::new(n), Ping::new(n, DELAY)); n]
}

fn told(n: usize) -> Vec<Stack<Monarch, Oracle>> {
    vec![Stack::new(Monarch::new(n), Oracle::new()); n]
}

fn erring(n: usize) -> Vec<Stack<Monarch, EventuallyPerfect>> {
    vec![Stack::new(Monarch::new(n), EventuallyPerfect::new(n, DELAY, 3 * DELAY)); n]
}
