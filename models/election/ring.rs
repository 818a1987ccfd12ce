//! The systems of [`synod::election::ring`].

use super::{Reigns, in_ticks, one_at_a_time, orderly, spec, succeeded, system};
use crate::Algorithm;
use crate::conformance::Suite;
use crate::detector::DELAY;
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::detector::oracle::{Obituary, Oracle};
use synod::detector::ping::Ping;
use synod::election::ring::{Message, Ring};
use synod::link::plain::PlainLinks;
use synod::stack::{Both, Either, Stack};
use synod::system::System;

/// Returns the registry entry for ring leader election.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "ring",
        family: "election",
        summary: "ring leader election: a message circulates, and the highest process that it visits leads",
        spec: "Election.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two processes, both of which may crash
    two: verified(445, succeeded(orderly(in_ticks(perfect(2)).crash_stop(2))));
    /// three processes with crash notifications from the model; any two may crash
    three: verified(641, succeeded(orderly(told(3).crash_stop(2))));
    /// four processes, one of which may crash
    four: verified(1_515, succeeded(orderly(told(4).crash_stop(1))));
    /// two processes over an eventually perfect failure detector: expects two leaders, because one falsely suspects the
    /// other
    two_reign: violated(272, "one leader at a time", 3, one_at_a_time(in_ticks(erring(2)).crash_stop(1)));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite("MCElectionRing", in_ticks(perfect(2)), in_ticks(erring(3)), 17)
}

type Process<D> = Stack<Ring, Both<D, PlainLinks<Message>>>;

fn perfect(n: usize) -> Vec<Process<Ping>> {
    vec![Stack::new(Ring::new(n), Both::new(Ping::new(n, DELAY), PlainLinks::new())); n]
}

fn told(n: usize) -> System<Process<Oracle>, Reigns> {
    let process = Stack::new(Ring::new(n), Both::new(Oracle::new(), PlainLinks::new()));
    system(vec![process; n]).obituaries(|stopped| Either::First(Obituary(stopped)))
}

fn erring(n: usize) -> Vec<Process<EventuallyPerfect>> {
    let detector = EventuallyPerfect::new(n, DELAY, 3 * DELAY);
    vec![Stack::new(Ring::new(n), Both::new(detector, PlainLinks::new())); n]
}
