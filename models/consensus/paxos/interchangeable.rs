//! Larger systems of Paxos with one proposer, checked with symmetry reduction over the acceptors.
//!
//! Proposers are not symmetric, because their IDs break ties between ballots of the same round.

use super::{Decisions, Paxos, Value, leader};
use synod::quorum::Majority;
use synod::system::System;

systems! {
    /// `single_proposer` with five processes, all symmetric except the proposer
    five_processes: verified(2_607, led(5)).orbits(53_051);
    /// `single_proposer` with seven processes, all symmetric except the proposer
    seven_processes: verified(42_141, led(7)).orbits(18_516_794);
}

fn led(n: usize) -> System<Paxos<Value, Majority>, Decisions> {
    leader(vec![Paxos::new(Majority::new(n)); n]).interchangeable(1..n)
}
