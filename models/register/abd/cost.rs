//! Checks the documented cost of fault-free operations.

use super::{owned, shared};
use crate::cost::{Cost, Measure};
use crate::{regular, runs};
use stateright::actor::Id;
use synod::by_hand::Cluster;
use synod::check::check;
use synod::quorum::{Majority, ProcessSet, Quorums, ReadWrite, majority};
use synod::register::Request;
use synod::register::abd::Abd;

#[test]
fn each_start_is_one_storage_write() {
    assert!(Cluster::new(owned(Majority::new(3))).processes.iter().all(|process| process.storage.is_some()));
}

#[test]
fn a_write_takes_one_round_trip_with_one_writer_and_two_with_many() {
    for n in 2..=7 {
        let all = ProcessSet::all(n);
        let cost = Cluster::new(owned(Majority::new(n))).write(0, 1, all);
        assert_eq!(cost, Cost { messages: 2 * (n - 1), round_trips: 1, saves: n });
        let cost = Cluster::new(shared(Majority::new(n))).write(n - 1, 1, all);
        assert_eq!(cost, Cost { messages: 4 * (n - 1), round_trips: 2, saves: n });
    }
}

#[test]
fn a_read_takes_one_round_trip_where_the_answers_agree() {
    for n in 2..=7 {
        let one_round_trip = || Cost { messages: 2 * (n - 1), round_trips: 1, saves: 0 };
        let mut group = Cluster::new(owned(Majority::new(n)));
        assert_eq!(group.read(n - 1, 1, None), one_round_trip());
        group.write(0, 1, ProcessSet::all(n));
        assert_eq!(group.read(n - 1, 2, Some(1)), one_round_trip());
    }
}

/// A read quorum is one process, and all must hold the value that it returns. They do until the first write.
#[test]
fn reading_an_unwritten_read_one_write_all_register_takes_no_round_trip() {
    for n in 2..=7 {
        let quorums = ReadWrite::read_one_write_all(n).expect("some processes");
        let cost = Cluster::new(owned(quorums)).read(1, 1, None);
        assert_eq!(cost, Cost { messages: 2 * (n - 1), round_trips: 0, saves: 0 });
    }
}

/// The write reaches a minimal majority without the reader. The reader hears of the version from all its members but
/// one, and forms a write quorum with them; it has not heard from the others yet.
#[test]
fn a_read_takes_one_round_trip_if_the_reader_completes_the_write_quorum() {
    for n in 3..=7 {
        let mut group = Cluster::new(owned(Majority::new(n)));
        group.write(0, 1, ProcessSet::all(majority(n)));
        let (told, unaware) = (n - 1 - (majority(n) - 1), n - majority(n));
        let messages = 2 * (n - 1) + 2 * told;
        assert_eq!(group.read(n - 1, 1, Some(1)), Cost { messages, round_trips: 1, saves: unaware });
    }
}

/// Only the writer holds its version, because its messages are lost. With three processes, the reader and the writer
/// are a majority.
#[test]
fn reading_a_version_held_by_a_minority_takes_two_round_trips() {
    for n in 3..=7 {
        let mut group = Cluster::new(owned(Majority::new(n)));
        group.request(0, Request::Write { number: 1, value: 1 });
        group.in_flight.clear();
        let round_trips = if n == 3 { 1 } else { 2 };
        let messages = 2 * (n - 1) + 2 * (n - 2);
        assert_eq!(group.read(n - 1, 1, Some(1)), Cost { messages, round_trips, saves: n - 1 });
    }
}

#[test]
fn a_regular_read_never_writes_back() {
    for n in 3..=7 {
        let mut group = Cluster::new(vec![Abd::regular(Majority::new(n), Id::from(0)); n]);
        group.write(0, 1, ProcessSet::all(majority(n)));
        assert_eq!(group.read(n - 1, 1, Some(1)), Cost { messages: 2 * (n - 1), round_trips: 1, saves: 0 });
    }
}

/// Quorum thresholds that need not intersect, which the library's own type rejects.
#[derive(Clone, Debug)]
struct Thresholds {
    processes: usize,
    read: usize,
    write: usize,
}

impl Quorums for Thresholds {
    fn processes(&self) -> usize {
        self.processes
    }

    fn is_read_quorum(&self, answered: ProcessSet) -> bool {
        answered.len() >= self.read
    }

    fn is_write_quorum(&self, answered: ProcessSet) -> bool {
        answered.len() >= self.write
    }
}

/// Read and write quorums cannot be any smaller than this.
#[test]
fn a_read_finds_the_last_write_if_and_only_if_the_quorums_intersect() {
    for processes in 2..=4 {
        for (read, write) in (1..=processes).flat_map(|read| (1..=processes).map(move |write| (read, write))) {
            let group = vec![Abd::repairing(Thresholds { processes, read, write }, Id::from(0)); processes];
            let system = runs::doing(regular(group), runs::PAIR);
            let meet = read + write > processes;
            assert_eq!(ReadWrite::new(processes, read, write).is_ok(), meet);
            if meet {
                check(&system).verified()
            } else {
                check(&system).violated("regularity")
            };
        }
    }
}
