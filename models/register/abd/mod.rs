//! The systems of [`synod::register::abd`].

#[cfg(test)]
mod cost;
mod interchangeable;
pub mod invariants;
mod keyed;
mod linked;
pub mod properties;
mod retransmitting;
pub mod spec;
mod steps;
mod workloads;

pub use self::workloads::*;

use self::invariants::{checked, checked_with, replicas};
use super::Value;
use super::runs::{DESCENDING, Scripts, TWICE, doing};
use stateright::actor::Id;
use synod::consistency::HistoryChecker;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::{Configuration, Grid, Majority, ProcessSet, Quorums, ReadWrite};
use synod::register::abd::Abd;
use synod::system::{Network, Parameter, System};
use synod_testkit::Algorithm;

/// Returns the registry entry for ABD.
pub fn algorithm() -> Algorithm {
    Algorithm::new("abd")
        .family("register")
        .summary("ABD (Attiya, Bar-Noy, Dolev) quorum registers: atomic with one or many writers, or regular")
        .cases(Systems::all())
        .cases(linked::Systems::all())
        .cases(retransmitting::Systems::all())
        .cases(interchangeable::Systems::all())
        .cases(super::linearization::Systems::all())
        .conformance("Abd.tla", spec::suite)
        .known_as("ABD quorum register", &["attiya-bar-noy-dolev", "quorum-register", "atomic-register"])
}

/// The state count of [`one_process`], which completes each operation in the step of its request.
///
/// - No crash: before, between and after the two requests: 3.
/// - Down: crashed before the write; during it, before the save (the request is lost) or after it (the response is
///   lost, and the write may or may not take effect); after it; or during or after the read, which is one state: 5.
/// - Restarted: before, between and after the requests, if it crashed before the write: 3, and a crash after the write
///   leads to the same states. If the write was lost, before and after a read of no value: 2. If its response was lost,
///   before the read, which shows that it took effect: 1. With no request left, and so no query since the restart: 1.
const ONE_PROCESS: u64 = 3 + 5 + (3 + 2 + 1 + 1);

/// The state count of [`pair`], by the progress of the read. The write has four stages: not requested, in flight to p1,
/// stored there and acknowledged, completed.
///
/// - The read is not requested: 4.
/// - Its query is in flight, and p1's own reply is empty, in any stage of the write: 4; or has the value: 3, because a
///   completed write completed either before or after the read was requested.
/// - The reply of p0 is in flight. Both replies are empty: 4. Only p0's has the value: 3, as the write has begun. Both
///   have the value: 3, as above.
/// - The read has returned no value: 4; or the value, once the write has begun: 3. These coincide when the write has
///   completed too: one less.
const PAIR: u64 = 4 + (4 + 3) + (4 + 3 + 3) + (4 + 3 - 1);

/// The state count of `retransmission`, where sent messages stay in flight: the write is not requested; its query is
/// sent, then answered; the version is sent, then acknowledged; the write has completed. Once the other process has the
/// version, it may have answered the query again with it: 2 more.
const ASKS_AGAIN: u64 = 6 + 2;

const REWRITTEN: Scripts = &[&[Write(4), Read, Write(1)], &[Write(3), Read, Write(2)]];

const PROCESSES: Parameter = Parameter::new("processes", 3, 3..=7);

// The systems with over a million states omit "a new read would be consistent", which would take most of their time.
// Each has a smaller variant with that invariant.
systems! {
    /// a single process, which may restart; the state count is derived by hand
    one_process: verified(ONE_PROCESS, checked(one_process()));
    /// one writer and one reader; the state count is derived by hand
    two_processes: verified(PAIR, checked(pair()));
    /// three processes; one writes twice, one reads twice, and any one may crash: the guarantees of the (1,N) atomic
    /// register
    one_writer: resizable(292_456, [PROCESSES], |[n]| {
        checked(properties::writes_back(one_writer(super::atomic(owned(Majority::new(n))))))
    });
    /// one write and two readers; any one process may crash: the readers agree on the order of values
    two_readers: resizable(48_176, [PROCESSES], |[n]| checked(two_readers(owned(Majority::new(n)))));
    /// two writers and one reader; any one may crash: the guarantees of the (N,N) atomic register
    two_writers_one_reader: resizable(
        4_706_290, [PROCESSES], |[n]| replicas(many_writers(shared(Majority::new(n)))),
    ).slow();
    /// as `two_writers_one_reader`, without the read
    two_writers: resizable(48_015, [PROCESSES], |[n]| checked(two_writers(shared(Majority::new(n)))));
    /// one process writes; another writes and then reads
    two_writers_one_also_reads: resizable(
        832_268, [PROCESSES], |[n]| checked(written_and_read(shared(Majority::new(n)))),
    );
    /// two processes each write and read
    two_writers_both_read: verified(25_091_262, replicas(write_and_read(shared(three())))).slow();
    /// the only writer reads its own writes, whose values decrease
    decreasing_values: verified(15_741, checked(doing(super::atomic(owned(three())), &DESCENDING[..1])));
    /// two processes each write, read and write again, in any order of values
    write_read_write: verified(1_854, checked(doing(super::atomic(shared(Majority::new(2))), REWRITTEN)));
    /// as `one_writer`, for the regular register
    regular_register: verified(57_101, checked(one_writer(super::regular(regular()))));
    /// one process writes twice, and another reads twice with read repair: the register stays regular
    read_repair_stays_regular: verified(220_942, checked(doing(super::regular(repairing()), TWICE)));
    /// a write to one replica is lost, and a read repairs it
    read_repair_after_loss: verified(475, checked_with(read_all_write_one(), repaired()));
    /// read repair is asynchronous, so the register is not atomic: expects the new value and then the old one
    read_repair_not_atomic: violated(
        14_734, "atomicity", 7,
        replicas(inversion(vec![Abd::repairing(ReadWrite::new(4, 2, 3).expect("they meet"), Id::from(0)); 4])),
    );
    /// read quorums are rows and write quorums are columns of a 2×2 grid
    grid_quorums: verified(36_515, checked_with(two_by_two(), grid(owned(two_by_two()))));
    /// a read contacts one process, and a write contacts all
    read_one_write_all: verified(116_921, checked_with(read_one_write_all(), read_one(owned(read_one_write_all()))));
    /// a write contacts one process, and a read contacts all
    read_all_write_one: verified(14_597, checked_with(read_all_write_one(), write_one(owned(read_all_write_one()))));
    /// a read needs process 2, and a write needs processes 1 and 2: a value that a read sees may not be on a write
    /// quorum yet
    read_quorum_inside_write_quorum: verified(47_952, checked_with(one_of_two(), read_one(owned(one_of_two()))));
    /// any message may be duplicated at any time
    message_duplication: resizable(8_762, [PROCESSES], |[n]| checked(duplicating(owned(Majority::new(n)))));
    /// the writer restarts, possibly during a write, and writes another value; another process reads twice
    restarted_writer: verified(2_770_761, replicas(restarted_writer(owned(three()), &[Read, Read]))).slow();
    /// as `restarted_writer`, with one read
    restarted_writer_one_read: resizable(
        38_853, [PROCESSES], |[n]| checked(restarted_writer(owned(Majority::new(n)), &[Read])),
    );
    /// as `restarted_writer_one_read`, but any process may write, and nothing is duplicated
    restarted_multi_writer: verified(1_189_101, replicas(restarted_owner(shared(three()))));
    /// as `restarted_multi_writer`, without the read and with duplication
    restarted_multi_writer_no_read: resizable(
        56_729, [PROCESSES], |[n]| checked(restarted_writer(shared(Majority::new(n)), &[])),
    );
    /// the only writer of two processes restarts twice, and writes and reads after each restart
    writer_restarts_twice: verified(
        268, checked(properties::resumes(super::runs::restarted_writer(super::atomic(owned(Majority::new(2)))))),
    );
    /// a reader restarts, possibly during a read, and reads again
    restarted_reader: resizable(43_783, [PROCESSES], |[n]| checked(restarted_reader(owned(Majority::new(n)))));
    /// a process that neither reads nor writes restarts
    restarted_replica: resizable(1_551, [PROCESSES], |[n]| checked(restarted_replica(owned(Majority::new(n)))));
    /// as `restarted_writer`, but any process may restart
    any_process_restarts: verified(6_742_676, replicas(restarts(owned(three())))).slow();
    /// a message is lost, and a quorum is reached without it
    message_loss: resizable(20_008, [PROCESSES], |[n]| checked(one_loss(owned(Majority::new(n)))));
    /// the network partitions and heals
    partition: verified(22_383, checked(partition(owned(three()))));
    /// requests arrive while another is pending, and from processes that may not write
    overlapping_requests: resizable(10_775, [PROCESSES], |[n]| checked(impatience(owned(Majority::new(n)))));
    /// fair-loss links with duplication: unanswered requests are retransmitted
    retransmission: verified(ASKS_AGAIN, checked(retransmitting::asks_again()));
    /// as `retransmission`, but the other process reads twice and any one may crash: requests are retransmitted to a
    /// recovered process
    retransmission_after_restart: verified(1_626, checked(retransmitting::asks_whoever_recovers()));
    /// one instance per key, dropped when idle: each operation starts a new instance, as a restarted process does
    idle_instances_dropped: verified(7_461, checked(keyed::at_rest()));
    /// one instance per key, on FIFO links: two writes and two reads, so that a read starts from a stored version
    idle_instance_overwritten: verified(15_926, checked(keyed::overwritten()));
    /// the regular register is not atomic: expects that a read returns an older value than the previous read
    new_old_inversion: violated(2_748, "atomicity", 7, replicas(inversion(regular())));
    /// two messages are lost: expects that an operation never completes
    two_losses_block_write: violated(22, "termination", 3, checked(two_losses(owned(three()))));
    /// two of three processes crash: expects that an operation never completes
    majority_crashes: violated(42, "termination", 3, checked(majority_stops(owned(three()))));
    /// CAP: during a permanent partition the register stays atomic, and the majority can write
    cap_partition_stays_atomic: verified(11, checked(super::cap::majority_only(super::atomic(owned(three())))));
    /// CAP: the atomic register is not available during a partition: expects that the minority's read never completes
    cap_minority_unavailable: violated(
        11, "termination", 5, checked(super::cap::partitioned(super::atomic(owned(three())))),
    );
    /// a write and a read complete under fairness, although a minority crashes
    crash_liveness: resizable(1_317, [PROCESSES], |[n]| minority_crashes(n));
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

/// Process 0 writes to one replica and reads from all; a message is lost.
fn repaired() -> System<Abd<Value, ReadWrite>, super::AtLeastRegular> {
    let system = super::regular(vec![Abd::repairing(read_all_write_one(), Id::from(0)); 3]);
    doing(system.network(Network::unordered().loss(1)), &[&[Write(1), Read]])
        .without_property("termination")
        .finally("a completed read leaves no replica stale")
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

/// The read quorum is process 2, and the write quorum is 1 and 2. Processes 0 and 1, which are not a quorum, can hold a
/// version that process 2 has not seen.
fn one_of_two() -> Configuration {
    let quorum = |members: &[usize]| members.iter().copied().map(Id::from).collect::<ProcessSet>();
    Configuration::new(3, [quorum(&[2])], [quorum(&[1, 2])]).expect("both have process 2")
}

fn minority_crashes(n: usize) -> System<Abd<Value, Majority>, super::Atomic> {
    let system = doing(super::atomic(owned(Majority::new(n))), super::runs::PAIR);
    checked(super::properties::live(system).crash_stop((n as u8 - 1) / 2))
}
