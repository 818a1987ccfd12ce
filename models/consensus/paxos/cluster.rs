//! A system of Paxos of any size, checked with symmetry reduction and without dead messages.

use super::{ACCEPTORS, Decisions, Paxos, Value, group, invariants, properties, proposing};
use synod::quorum::Majority;
use synod::system::{Parameter, System};
use synod_testkit::live::any_network;

const SIZES: [Parameter; 4] = [
    ACCEPTORS,
    Parameter::new("ballots", 3, 2..=6),
    Parameter::new("proposers", 2, 2..=3),
    Parameter::new("crashes", 0, 0..=3),
];

systems! {
    /// the ballots are dealt to the proposers in turn, each with its own value; unlimited loss and duplication
    cluster: resizable(14_254, SIZES, cluster);
}

fn cluster([acceptors, ballots, proposers, crashes]: [usize; 4]) -> System<Paxos<Value, Majority>, Decisions> {
    let system = super::super::system(group(acceptors)).network(any_network()).crash_recovery(crashes as u8);
    let values = |proposer: usize| (1..=ballots as Value).skip(proposer).step_by(proposers);
    let system = (0..proposers).fold(system, |system, proposer| proposing(system, proposer, values(proposer)));
    // The key invariant reads messages, also dead ones.
    let system = properties::contention(invariants::of_states(system, Majority::new(acceptors)));
    if acceptors - proposers >= 2 { system.interchangeable(proposers..acceptors) } else { system }
}
