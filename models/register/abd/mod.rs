//! The systems of [`synod::register::abd`].

#[cfg(test)]
mod cost;
mod interchangeable;
mod keyed;
mod linked;
pub mod properties;
pub mod spec;

use self::properties::Abdlike;
use super::{Atomic, JudgeOfRegisters, Operations, Value, impatient, operating, termination};
use crate::Algorithm;
use crate::live::any_network;
use stateright::actor::Id;
use synod::consistency::Judge;
use synod::consistency::Operation::{self, Read, Write};
use synod::quorum::{Configuration, Grid, Majority, ProcessSet, Quorums, ReadWrite};
use synod::register::abd::Abd;
use synod::system::{Faults, Limit, Network, Parameter, System};

/// Returns the registry entry for ABD.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "abd",
        family: "register",
        summary: "ABD (Attiya, Bar-Noy, Dolev) quorum registers: atomic with one or many writers, or regular",
        spec: "Abd.tla",
        systems: Systems::all()
            .into_iter()
            .chain(linked::Systems::all())
            .chain(interchangeable::Systems::all())
            .chain(super::linearization::Systems::all())
            .collect(),
        mutants: Vec::new(),
        conformance: spec::suite,
    }
}

/// The states of [`one_process`], which ends each operation in the step of its request.
///
/// - Nothing crashes: before, between and after the two requests: 3.
/// - It is down: it crashed before the write; in it, before the save (the request is gone) or after it (the answer is
///   untold, and the write may still happen or not); after it; or in the read or after it, which makes no difference:
///   5.
/// - It is up again: before, between and after the requests, if it crashed before the write: 3, and it makes no
///   difference whether it crashed after it. If the write is gone, before and after a read of nothing: 2. If the write
///   was untold, before the read, which settles that it happened: 1. If nothing is left to ask for, it has made no
///   query since: 1.
const ONE_PROCESS: u64 = 3 + 5 + (3 + 2 + 1 + 1);

/// The states of [`pair`], by how far the read has got. The write has four places: not asked for, under way to p1,
/// stored there and acknowledged, answered.
///
/// - The read is not asked for: 4.
/// - Its query is under way, and p1's own answer is nothing, which it can be in each place of the write: 4; or is the
///   value: 3, for where the write is answered, it was answered before the read was asked for, or after.
/// - The answer of p0 is under way. It is nothing, and so was p1's: 4. It is the value, and p1's was nothing: 3, as the
///   write has begun. Both are the value: 3 as above.
/// - The read has ended, with nothing: 4; or with the value, when the write has begun: 3. But when the write is
///   answered too, nothing tells the two apart: one less.
const PAIR: u64 = 4 + (4 + 3) + (4 + 3 + 3) + (4 + 3 - 1);

/// The states of the system `asks_again`, where whatever was sent stays in flight: the write is not asked for; its
/// query is sent, and answered; the version is sent, acknowledged, and the write has ended. Once the other process has
/// the version, it may have answered the query again, saying so: 2 more.
const ASKS_AGAIN: u64 = 6 + 2;

const PROCESSES: Parameter = Parameter::new("processes", 3, 3..=7);

systems! {
    /// a single process, which may restart; the state count is derived by hand
    one_process: verified(ONE_PROCESS, one_process());
    /// one writer and one reader; the state count is derived by hand
    pair: verified(PAIR, pair());
    /// three processes; one writes twice, one reads twice, and any one may crash: the guarantees of the (1,N) atomic
    /// register
    one_writer: resizable(166_447, [PROCESSES], |[n]| {
        properties::writes_back(one_writer(super::atomic(owned(Majority::new(n)))))
    });
    /// one write and two readers; any one process may crash: the readers agree on the order of values
    two_readers: resizable(32_420, [PROCESSES], |[n]| two_readers(owned(Majority::new(n))));
    /// two writers and one reader; any one may crash: the guarantees of the (N,N) atomic register
    many_writers: resizable(2_573_572, [PROCESSES], |[n]| many_writers(shared(Majority::new(n)))).slow();
    /// as `many_writers`, without the read
    two_writers: resizable(34_658, [PROCESSES], |[n]| two_writers(shared(Majority::new(n))));
    /// one process writes; another writes and then reads
    written_and_read: resizable(307_398, [PROCESSES], |[n]| written_and_read(shared(Majority::new(n))));
    /// two processes each write and read
    write_and_read: verified(6_415_713, write_and_read(shared(three()))).slow();
    /// as `one_writer`, for the regular register
    regular: verified(40_126, one_writer(super::regular(regular())));
    /// one process writes twice, and another reads twice with read repair: the register stays regular
    repairing: verified(70_904, super::runs::doing(super::regular(repairing()), super::runs::TWICE));
    /// a write to one replica is lost, and a read repairs it
    repaired: verified(257, repaired());
    /// read repair is asynchronous, so the register is not atomic: expects the new value and then the old one
    repair_is_late: violated(
        13_597, "atomicity", 7,
        inversion(vec![Abd::repairing(ReadWrite::new(4, 2, 3).expect("they meet"), Id::from(0)); 4]),
    );
    /// read quorums are rows and write quorums are columns of a 2×2 grid
    grid: verified(29_861, grid(owned(two_by_two())));
    /// a read contacts one process, and a write contacts all
    read_one: verified(28_238, read_one(owned(read_one_write_all())));
    /// a write contacts one process, and a read contacts all
    write_one: verified(5_237, write_one(owned(read_all_write_one())));
    /// a read needs process 2, and a write needs processes 1 and 2: a value that a read sees may not be on a write
    /// quorum yet
    read_at_one: verified(21_769, read_one(owned(one_of_two())));
    /// any message may be duplicated at any time
    duplicating: resizable(8_762, [PROCESSES], |[n]| duplicating(owned(Majority::new(n))));
    /// the writer restarts, possibly during a write, and writes another value; another process reads twice
    restarted_writer: verified(2_770_761, restarted_writer(owned(three()), &[Read, Read])).slow();
    /// as `restarted_writer`, with one read
    writes_again: resizable(38_853, [PROCESSES], |[n]| restarted_writer(owned(Majority::new(n)), &[Read]));
    /// as `writes_again`, but any process may write, and nothing is duplicated
    restarted_owner: verified(1_189_101, restarted_owner(shared(three())));
    /// as `restarted_owner`, without the read and with duplication
    owner_writes_again: resizable(56_729, [PROCESSES], |[n]| restarted_writer(shared(Majority::new(n)), &[]));
    /// a reader restarts, possibly during a read, and reads again
    restarted_reader: resizable(43_783, [PROCESSES], |[n]| restarted_reader(owned(Majority::new(n))));
    /// a process that neither reads nor writes restarts
    restarted_replica: resizable(1_551, [PROCESSES], |[n]| restarted_replica(owned(Majority::new(n))));
    /// as `restarted_writer`, but any process may restart
    restarts: verified(6_742_676, restarts(owned(three()))).slow();
    /// a message is lost, and a quorum is reached without it
    one_loss: resizable(12_209, [PROCESSES], |[n]| one_loss(owned(Majority::new(n))));
    /// the network partitions and heals
    partition: verified(11_508, partition(owned(three())));
    /// requests arrive while another is pending, and from processes that may not write
    impatient: resizable(5_009, [PROCESSES], |[n]| impatience(owned(Majority::new(n))));
    /// fair-loss links with duplication: unanswered requests are retransmitted
    asks_again: verified(ASKS_AGAIN, linked::asks_again());
    /// as `asks_again`, but the other process reads twice and any one may crash: requests are retransmitted to a
    /// recovered process
    asks_whoever_recovers: verified(1_626, linked::asks_whoever_recovers());
    /// one instance per key, dropped when idle: each operation starts a new instance, as a restarted process does
    at_rest: verified(3_836, keyed::at_rest());
    /// the regular register is not atomic: expects that a read returns an older value than the previous read
    inversion: violated(2_514, "atomicity", 7, inversion(regular()));
    /// two messages are lost: expects that an operation never completes
    two_losses: violated(22, "operations end", 3, two_losses(owned(three())));
    /// two of three processes crash: expects that an operation never completes
    majority_stops: violated(42, "operations end", 3, majority_stops(owned(three())));
    /// CAP: during a permanent partition the register stays atomic, and the majority can write
    cap_consistent: verified(11, super::cap::majority_only(super::atomic(owned(three()))));
    /// CAP: the atomic register is not available during a partition: expects that the minority's read never completes
    cap_unavailable: violated(11, "operations end", 5, super::cap::partitioned(super::atomic(owned(three()))));
}

fn three() -> Majority {
    Majority::new(3)
}

/// Returns the processes of a (1,N) atomic register whose writer is process 0.
pub fn owned<Q: Quorums>(quorums: Q) -> Vec<Abd<Value, Q>> {
    vec![Abd::one_writer(quorums.clone(), Id::from(0)); quorums.processes()]
}

/// The processes of an (N,N) atomic register.
fn shared<Q: Quorums>(quorums: Q) -> Vec<Abd<Value, Q>> {
    vec![Abd::many_writers(quorums.clone()); quorums.processes()]
}

/// The processes of a (1,N) regular register, which process 0 writes.
fn regular() -> Vec<Abd<Value, Majority>> {
    vec![Abd::regular(Majority::new(3), Id::from(0)); 3]
}

fn repairing() -> Vec<Abd<Value, Majority>> {
    vec![Abd::repairing(three(), Id::from(0)); 3]
}

/// Process 0 writes at one replica, and reads at all; a message is lost.
fn repaired() -> System<Abd<Value, ReadWrite>, super::AtLeastRegular> {
    let system = super::regular(vec![Abd::repairing(read_all_write_one(), Id::from(0)); 3]);
    super::runs::doing(system.network(Network::unordered().loss(1)), &[&[Write(1), Read]])
        .without_property("operations end")
        .finally("a read that ends leaves no replica behind")
        .everything(|view| {
            !view.history.judge.is_idle() || view.processes.stored().all(|(_, replica)| replica.version.is_some())
        })
}

fn two_by_two() -> Grid {
    Grid::new(2, 2).expect("a grid of two rows and two columns")
}

/// Returns a quorum system of three processes in which any one is a read quorum.
pub fn read_one_write_all() -> ReadWrite {
    ReadWrite::read_one_write_all(3).expect("three processes")
}

/// Returns a quorum system of three processes in which any one is a write quorum.
pub fn read_all_write_one() -> ReadWrite {
    ReadWrite::read_all_write_one(3).expect("three processes")
}

/// Three processes, of which process 2 is the read quorum, and 1 and 2 are the write quorum. Process 0 and process 1
/// hold a version that process 2 has not heard of, and are none.
fn one_of_two() -> Configuration {
    let quorum = |members: &[usize]| members.iter().copied().map(Id::from).collect::<ProcessSet>();
    Configuration::new(3, [quorum(&[2])], [quorum(&[1, 2])]).expect("both have process 2")
}

fn one_process() -> System<Abd<Value, Majority>, Atomic> {
    let system = super::atomic(owned(Majority::new(1))).network(any_network()).crash_recovery(1);
    properties::recoveries(properties::what_is_believed_is_stored(operating(system, 0, &[Write(1), Read])), 0, 2)
}

fn pair() -> System<Abd<Value, Majority>, Atomic> {
    let system = operating(super::atomic(owned(Majority::new(2))), 0, &[Write(1)]);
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
    let system = operating(termination(super::atomic(actors).crash_stop(1)), 0, &[Write(1)]);
    let system = properties::stops(operating(operating(system, 1, &[Read]), 2, &[Read]), 1, 1);
    properties::writes_back(properties::everything_ends(system, [(0, 1), (1, 1), (2, 1)]))
}

fn many_writers<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(two_writers(actors), 2, &[Read])
}

/// Two processes write, and any one process may crash.
pub fn two_writers<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors).crash_stop(1)), 0, &[Write(1)]);
    let system = properties::stops(operating(system, 1, &[Write(2)]), 1, 1);
    let system = properties::ties(properties::overtaking(properties::one_value_for_each_timestamp(system)));
    properties::everything_ends(system, [(0, 1), (1, 1)])
}

/// One process writes, another writes and then reads.
pub fn written_and_read<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors)), 0, &[Write(1)]);
    properties::everything_ends(operating(system, 1, &[Write(2), Read]), [(0, 1), (1, 2)])
}

fn write_and_read<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors)), 0, &[Write(1), Read]);
    let system = operating(system, 1, &[Write(2), Read]);
    properties::everything_ends(properties::ties(properties::overtaking(system)), [(0, 2), (1, 2)])
}

/// Writer and reader stand in opposite corners: a row of the one and a column of the other share one process.
fn grid<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors).crash_stop(1)), 0, &[Write(1)]);
    let system = properties::stops(operating(system, 3, &[Read]), 3, 1);
    properties::writes_back(properties::everything_ends(system, [(0, 1), (3, 1)]))
}

/// One process writes and the other two read. For read quorums of one process.
pub fn read_one<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors)), 0, &[Write(1)]);
    let system = operating(operating(system, 1, &[Read]), 2, &[Read]);
    properties::writes_back(properties::everything_ends(system, [(0, 1), (1, 1), (2, 1)]))
}

/// One process writes and the other two read. For write quorums of one process.
pub fn write_one<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors)), 0, &[Write(1)]);
    properties::everything_ends(operating(operating(system, 1, &[Read]), 2, &[Read]), [(0, 1), (1, 1), (2, 1)])
}

/// Any message may be duplicated at any time.
pub fn duplicating<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let network = Network::unordered().duplication(Limit::Unlimited);
    let system = operating(termination(super::atomic(actors).network(network)), 0, &[Write(1), Write(2)]);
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
    let system = super::atomic(actors).network(network).crash_recovery(crashes);
    operating(operating(system, 0, writes), 1, reads)
}

/// Process 0 alone may crash, and writes two values.
fn writing_again<A: Abdlike>(actors: Vec<A>, network: Network, reads: &[Operation<Value>]) -> System<A, Atomic> {
    let system = restarted(actors, network, Faults::at_most(1).among([0]), &[Write(1), Write(2)], reads);
    let system = properties::one_value_for_each_timestamp(system);
    properties::writes_again(properties::recoveries(system, 0, 2))
}

/// The writer crashes, possibly during its write, then recovers and writes another value.
pub fn restarted_writer<A: Abdlike>(actors: Vec<A>, reads: &[Operation<Value>]) -> System<A, Atomic> {
    writing_again(actors, any_network(), reads)
}

fn restarted_owner<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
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

fn restarts<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = restarted(actors, any_network(), Faults::at_most(1), &[Write(1), Write(2)], &[Read, Read]);
    properties::writes_again(properties::recoveries(system, 1, 2))
}

fn one_loss<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = operating(termination(super::atomic(actors).network(Network::unordered().loss(1))), 0, &[Write(1)]);
    properties::losses(operating(system, 1, &[Read, Read]), 1, 2)
}

/// The writer is cut off from both others for a while, who read without it.
fn partition<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let network = Network::unordered().partition([0], [1, 2]);
    let system = operating(termination(super::atomic(actors).network(network)), 0, &[Write(1)]);
    let system = properties::cuts(operating(system, 1, &[Read, Read]), 1, 2);
    properties::everything_ends(system, [(0, 1), (1, 2)])
}

/// Requests that arrive too early, or at the wrong process, must have no effect.
pub fn impatience<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    let system = impatient(termination(super::atomic(actors)), 0, &[Write(1), Read]);
    properties::refusals(impatient(system, 1, &[Write(2), Read]))
}

/// What the regular register does not guarantee: while a value is being written, a read returns it, and a later one
/// does not.
fn inversion<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(operating(operating(super::atomic(actors), 0, &[Write(1)]), 1, &[Read]), 2, &[Read])
}

/// Outside the model: links that lose the messages to both others.
fn two_losses<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(termination(super::atomic(actors).network(Network::unordered().loss(2))), 0, &[Write(1)])
}

/// Outside the model: no quorum is left.
fn majority_stops<A: Abdlike>(actors: Vec<A>) -> System<A, Atomic> {
    operating(termination(super::atomic(actors).crash_stop(2)), 0, &[Write(1)])
}
