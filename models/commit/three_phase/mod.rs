//! The systems of [`synod::commit::three_phase`].

pub mod spec;

use super::Outcomes;
use super::runs::{ANY, YES, faultless, repeating, terminating, voting};
use crate::Algorithm;
use stateright::actor::Id;
use synod::commit::three_phase::{Message, ThreePhase};
use synod::detector::oracle::{Obituary, Oracle};
use synod::link::plain::PlainLinks;
use synod::stack::{Both, Either, Stack};
use synod::system::{Faults, System};

/// Returns the registry entry for three-phase commit.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "three_phase",
        family: "commit",
        summary: "three-phase commit (3PC): non-blocking atomic commit, given a perfect failure detector",
        spec: "ThreePhase.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: spec::suite,
    }
}

/// The states of `pair`. The coordinator is not asked, or its request is under way, and the participant has voted or
/// not: 4. It is asked for its vote: 1. Each of the four further messages is under way, or all is over: 5.
const PAIR: u64 = 4 + 1 + 5;

systems! {
    /// a coordinator and one participant; the state count is derived by hand
    pair: verified(PAIR, faultless(voting(group(2), 0, &[1], YES)));
    /// three participants vote freely, without faults
    faultless: verified(675, faultless(voting(group(3), 1, &[0, 1, 2], ANY)));
    /// repeated requests, and a transaction without participants
    repeating: verified(59, repeating(group(2)));
    /// a coordinator and two participants; any two may crash
    stops: verified(6_200, stopping(voting(group(3), 0, &[1, 2], ANY), 3));
    /// a coordinator and three participants; the coordinator and its successor crash
    succession: verified(37_436, stopping(voting(group(4), 0, &[1, 2, 3], YES), 2));
    /// coordinator and participant falsely suspect each other, as in a partition: expects that one commits and the
    /// other aborts
    partition: violated(
        121, "atomicity", 6,
        voting([1, 0].map(|other| process(Oracle::erring([Id::from(other)]))).to_vec(), 0, &[1], YES),
    );
}

type Process = Stack<ThreePhase, Both<Oracle, PlainLinks<Message>>>;

fn process(detector: Oracle) -> Process {
    Stack::new(ThreePhase, Both::new(detector, PlainLinks::new()))
}

fn group(n: usize) -> Vec<Process> {
    vec![process(Oracle::new()); n]
}

/// Two of the first so many processes stop.
fn stopping(system: System<Process, Outcomes>, mortal: usize) -> System<Process, Outcomes> {
    terminating(system)
        .crash_stop(Faults::at_most(2).among(0..mortal))
        .obituaries(|stopped| Either::First(Obituary(stopped)))
}
