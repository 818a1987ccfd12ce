//! The workloads and faults of the systems of ABD.

use super::owned;
use super::properties::{self, Abdlike};
use crate::{Atomic, JudgeOfRegisters, Operations, Value, atomic, impatient, operating, termination};
use synod::consistency::Operation::{self, Read, Write};
use synod::quorum::Majority;
use synod::register::abd::Abd;
use synod::system::{Faults, Limit, Network, System};
use synod_testkit::live::any_network;

pub(super) fn one_process() -> System<Abd<Value, Majority>, Atomic> {
    let system = atomic(owned(Majority::new(1))).network(any_network()).crash_recovery(1);
    properties::recoveries(operating(system, 0, &[Write(1), Read]), 0, 2)
}

pub(super) fn pair() -> System<Abd<Value, Majority>, Atomic> {
    let system = operating(atomic(owned(Majority::new(2))), 0, &[Write(1)]);
    properties::everything_ends(termination(operating(system, 1, &[Read])), [(0, 1), (1, 1)])
}

/// One process writes twice, another reads twice, and any one process may crash.
pub fn one_writer<A: Abdlike, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    let system = operating(termination(system.crash_stop(1)), 0, &[Write(1), Write(2)]);
    let system = properties::overtaking(properties::stops(operating(system, 1, &[Read, Read]), 1, 2));
    properties::everything_ends(system, [(0, 2), (1, 2)])
}

/// One process writes, the other two read, and any one may crash. The readers must agree on the order of values.
pub fn two_readers<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors).crash_stop(1)), 0, &[Write(1)]);
    let system = properties::stops(operating(operating(system, 1, &[Read]), 2, &[Read]), 1, 1);
    properties::writes_back(properties::everything_ends(system, [(0, 1), (1, 1), (2, 1)]))
}

pub(super) fn many_writers<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(two_writers(actors), 2, &[Read])
}

/// Two processes write, and any one process may crash.
pub fn two_writers<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors).crash_stop(1)), 0, &[Write(1)]);
    let system = properties::stops(operating(system, 1, &[Write(2)]), 1, 1);
    let system = properties::ties(properties::overtaking(properties::one_value_for_each_timestamp(system)));
    properties::everything_ends(system, [(0, 1), (1, 1)])
}

/// One process writes, another writes and then reads.
pub fn written_and_read<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors)), 0, &[Write(1)]);
    properties::everything_ends(operating(system, 1, &[Write(2), Read]), [(0, 1), (1, 2)])
}

pub(super) fn write_and_read<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors)), 0, &[Write(1), Read]);
    let system = operating(system, 1, &[Write(2), Read]);
    properties::everything_ends(properties::ties(properties::overtaking(system)), [(0, 2), (1, 2)])
}

/// Writer and reader stand in opposite corners: a row of the one and a column of the other share one process.
pub(super) fn grid<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors).crash_stop(1)), 0, &[Write(1)]);
    let system = properties::stops(operating(system, 3, &[Read]), 3, 1);
    properties::writes_back(properties::everything_ends(system, [(0, 1), (3, 1)]))
}

/// One process writes and the other two read. For read quorums of one process.
pub fn read_one<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors)), 0, &[Write(1)]);
    let system = operating(operating(system, 1, &[Read]), 2, &[Read]);
    properties::writes_back(properties::everything_ends(system, [(0, 1), (1, 1), (2, 1)]))
}

/// One process writes and the other two read. For write quorums of one process.
pub fn write_one<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors)), 0, &[Write(1)]);
    properties::everything_ends(operating(operating(system, 1, &[Read]), 2, &[Read]), [(0, 1), (1, 1), (2, 1)])
}

/// Any message may be duplicated at any time.
pub fn duplicating<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let network = Network::unordered().duplication(Limit::Unlimited);
    let system = operating(termination(atomic(actors).network(network)), 0, &[Write(1), Write(2)]);
    let system = properties::everything_ends(operating(system, 1, &[Read]), [(0, 2), (1, 1)]);
    properties::replicas_never_go_back(properties::overtaking(system))
}

/// Some processes crash and recover. Process 0 writes, process 1 reads.
fn restarted<A: Abdlike>(
    actors: Vec<A>,
    network: Network,
    crashes: Faults,
    writes: &[Operation<Value>],
    reads: &[Operation<Value>],
) -> System<A, Atomic> {
    let system = atomic(actors).network(network).crash_recovery(crashes);
    operating(operating(system, 0, writes), 1, reads)
}

/// Process 0 alone may crash, and writes two values.
fn writing_again<A: Abdlike>(actors: Vec<A>, network: Network, reads: &[Operation<Value>]) -> System<A, Atomic> {
    let system = restarted(actors, network, Faults::at_most(1).among([0]), &[Write(1), Write(2)], reads);
    let system = properties::one_value_for_each_timestamp(system);
    properties::writes_again(system)
}

/// The writer crashes, possibly during its write, then recovers and writes another value.
pub fn restarted_writer<A: Abdlike>(actors: Vec<A>, reads: &[Operation<Value>]) -> System<A, Atomic> {
    writing_again(actors, any_network(), reads)
}

pub(super) fn restarted_owner<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    writing_again(actors, Network::unordered().loss(Limit::Unlimited), &[Read])
}

/// A reader crashes, possibly during its read, then recovers and reads again.
pub fn restarted_reader<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = restarted(actors, any_network(), Faults::at_most(1).among([1]), &[Write(1)], &[Read, Read]);
    properties::recoveries(system, 1, 2)
}

/// A replica that neither reads nor writes crashes and recovers.
pub fn restarted_replica<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = restarted(actors, any_network(), Faults::at_most(1).among([2]), &[Write(1)], &[Read]);
    properties::replicas_never_go_back(properties::recoveries(system, 1, 1))
}

pub(super) fn restarts<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = restarted(actors, any_network(), Faults::at_most(1), &[Write(1), Write(2)], &[Read, Read]);
    properties::writes_again(properties::recoveries(system, 1, 2))
}

pub(super) fn one_loss<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(atomic(actors).network(Network::unordered().loss(1))), 0, &[Write(1)]);
    properties::losses(operating(system, 1, &[Read, Read]), 1, 2)
}

/// The writer is temporarily partitioned from the other two, which read without it.
pub(super) fn partition<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let network = Network::unordered().partition([0], [1, 2]);
    let system = operating(termination(atomic(actors).network(network)), 0, &[Write(1)]);
    let system = properties::cuts(operating(system, 1, &[Read, Read]), 1, 2);
    properties::everything_ends(system, [(0, 1), (1, 2)])
}

/// Requests that arrive too early, or at the wrong process, must have no effect.
pub fn impatience<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = impatient(termination(atomic(actors)), 0, &[Write(1), Read]);
    properties::refusals(impatient(system, 1, &[Write(2), Read]))
}

/// The regular register allows a new-old inversion: during a write, one read returns the new value and a later read
/// does not.
pub(super) fn inversion<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(operating(operating(atomic(actors), 0, &[Write(1)]), 1, &[Read]), 2, &[Read])
}

/// Violates the fault model: the messages to both other processes are lost.
pub(super) fn two_losses<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(termination(atomic(actors).network(Network::unordered().loss(2))), 0, &[Write(1)])
}

/// Violates the fault model: no quorum survives.
pub(super) fn majority_stops<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(termination(atomic(actors).crash_stop(2)), 0, &[Write(1)])
}
