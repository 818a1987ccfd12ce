//! Larger systems of Paxos with one proposer, checked with symmetry reduction over the acceptors.
//!
//! Proposers are not symmetric, because their IDs break ties between ballots of the same round.

use super::{Decisions, Paxos, Value, leader};
use synod::quorum::Majority;
use synod::system::System;

systems! {
    /// `single_proposer` with five processes, all symmetric except the proposer
    five_processes: verified(4_165, led(5)).orbits(79_251);
    /// `single_proposer` with seven processes, all symmetric except the proposer
    seven_processes: verified(75_723, led(7)).orbits(29_319_306);
}

fn led(n: usize) -> System<Paxos<Value, Majority>, Decisions> {
    leader(vec![Paxos::new(Majority::new(n)); n]).interchangeable(1..n)
}
