//! Pending reads: those of a server's application, and those that a leader has yet to confirm.

use super::configuration::Configuration;
use super::proposal_order::Turn;
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::Id;
use std::collections::{BTreeMap, VecDeque};

/// The pending reads of a server's application, in order. Reads are numbered consecutively, separately from proposals.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Reads<C> {
    /// The number of the last read.
    last: u64,
    waiting: VecDeque<Read<C>>,
}

/// A pending read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Read<C> {
    /// The request ID.
    pub number: u64,
    /// The query for the state machine.
    pub query: C,
    /// The read index: the read can be served once this entry is applied. `None` until it is known.
    pub index: Option<u64>,
}

impl<C> Default for Reads<C> {
    fn default() -> Self {
        Reads { last: 0, waiting: VecDeque::new() }
    }
}

impl<C> Reads<C> {
    /// Returns the number of pending reads.
    pub fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Returns `true` if no read is pending.
    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Adds a read with the request ID `number`.
    pub fn add(&mut self, number: u64, query: C) {
        self.last += 1;
        self.waiting.push_back(Read { number, query, index: None });
    }

    /// Returns the sequence number of the last read whose read index is still unknown, if there is one.
    pub fn unconfirmed(&self) -> Option<u64> {
        self.waiting.back().filter(|read| read.index.is_none()).map(|_| self.last)
    }

    /// Records that the reads up to `serial` can be served once the entries up to `index` are applied.
    pub fn confirm(&mut self, serial: u64, index: u64) {
        let first = self.last + 1 - self.waiting.len() as u64;
        let confirmed = serial.min(self.last).saturating_sub(first.saturating_sub(1)) as usize;
        // Earlier reads never wait for a later index, so the first one that needs no change ends the search.
        let reads = self.waiting.range_mut(..confirmed).rev();
        for read in reads.take_while(|read| read.index.is_none_or(|other| other > index)) {
            read.index = Some(index);
        }
    }

    /// Removes and returns the first read, if its read index is known and at most `applied`.
    pub fn take(&mut self, applied: u64) -> Option<Read<C>> {
        let may = self.waiting.front().is_some_and(|read| read.index.is_some_and(|index| index <= applied));
        if may { self.waiting.pop_front() } else { None }
    }
}

/// The ReadIndex rounds in which a leader confirms its leadership, and the reads that each round serves.
///
/// One round is in flight at a time, and serves all reads that were requested before it started. Later reads wait for
/// the next round, because another leader may have been elected and committed entries in the meantime.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Rounds {
    /// The number of the last round.
    number: u64,
    /// The servers that have confirmed the last round.
    confirmed: ProcessSet,
    /// The last read of each server that the round in flight serves. Empty if no round is in flight.
    readers: BTreeMap<Id, Turn>,
    /// The last read of each server that the next round serves.
    next: BTreeMap<Id, Turn>,
    /// The last served read of each server, and its read index. Kept for a server that retries because the response was
    /// lost.
    served: BTreeMap<Id, (Turn, u64)>,
}

impl Rounds {
    /// Enrolls the reads of `process` up to `turn` in the next round, unless the round in flight already serves them.
    /// If an earlier round served them, returns the last read that it served and the read index instead.
    pub fn enrol(&mut self, process: Id, turn: Turn) -> Option<(Turn, u64)> {
        let served = self.served.get(&process).filter(|(last, _)| turn <= *last);
        if served.is_none() && self.readers.get(&process).is_none_or(|last| *last < turn) {
            let last = self.next.entry(process).or_insert(turn);
            *last = turn.max(*last);
        }
        served.copied()
    }

    /// Returns `true` if reads are waiting for a round and no round is in flight.
    pub fn is_due(&self) -> bool {
        self.readers.is_empty() && !self.next.is_empty()
    }

    /// Starts the next round and returns its number. Returns `None` if no read is waiting or a round is in flight.
    pub fn begin(&mut self) -> Option<u64> {
        if !self.is_due() {
            return None;
        }
        self.readers = std::mem::take(&mut self.next);
        self.confirmed = ProcessSet::new();
        self.number += 1;
        Some(self.number)
    }

    /// Returns the number of the round in flight, if there is one.
    pub fn current(&self) -> Option<u64> {
        (!self.readers.is_empty()).then_some(self.number)
    }

    /// Returns the servers that have confirmed the last round.
    pub fn confirmed(&self) -> ProcessSet {
        self.confirmed
    }

    /// Records that the server `by` has confirmed `round`. Does nothing unless that round is in flight.
    pub fn confirm(&mut self, round: u64, by: Id) {
        if self.current() == Some(round) {
            self.confirmed.insert(by);
        }
    }

    /// Ends the round if a quorum has confirmed it, with `index` as its read index. Returns the last read that the
    /// round serves for each server, or an empty map if there is no quorum yet.
    pub fn end(&mut self, configuration: Configuration, index: u64) -> BTreeMap<Id, Turn> {
        if !configuration.is_quorum(self.confirmed) {
            return BTreeMap::new();
        }
        self.serve(index)
    }

    /// Like [`Rounds::end`], for a leader that has verified the confirmations against its own quorum system.
    pub fn serve(&mut self, index: u64) -> BTreeMap<Id, Turn> {
        let readers = std::mem::take(&mut self.readers);
        self.served.extend(readers.iter().map(|(reader, turn)| (*reader, (*turn, index))));
        readers
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn turn(serial: u64) -> Turn {
        Turn { incarnation: 1, serial }
    }

    #[test]
    fn a_read_waits_for_its_index() {
        let mut reads = Reads::default();
        reads.add(70, 'a');
        reads.add(80, 'b');
        assert_eq!((reads.unconfirmed(), reads.take(9)), (Some(2), None));
        reads.confirm(1, 5);
        assert_eq!(reads.unconfirmed(), Some(2));
        assert_eq!(reads.take(4), None);
        assert_eq!(reads.take(5).map(|read| read.number), Some(70));
        reads.confirm(1, 3);
        assert_eq!(reads.take(9), None, "the second is not confirmed");
        reads.confirm(2, 6);
        assert_eq!(reads.unconfirmed(), None);
        assert_eq!(reads.take(6).map(|read| read.query), Some('b'));
        assert!(reads.is_empty());
    }

    /// A read index that is valid for a read is valid for all earlier reads.
    #[test]
    fn a_later_confirmation_holds_for_earlier_reads() {
        let mut reads = Reads::default();
        reads.add(70, 'a');
        reads.add(80, 'b');
        reads.confirm(1, 9);
        reads.confirm(2, 5);
        assert_eq!(reads.take(5).map(|read| read.number), Some(70));
    }

    /// Otherwise a steady stream of reads and writes would starve the first read.
    #[test]
    fn a_later_confirmation_delays_no_earlier_read() {
        let mut reads = Reads::default();
        reads.add(70, 'a');
        reads.add(80, 'b');
        reads.confirm(1, 5);
        reads.confirm(2, 9);
        assert_eq!(reads.take(5).map(|read| read.number), Some(70));
    }

    #[test]
    fn a_repeated_request_starts_no_round() {
        let mut rounds = Rounds::default();
        rounds.enrol(Id::from(0), turn(1));
        rounds.begin();
        rounds.serve(7);
        rounds.enrol(Id::from(0), turn(1));
        assert!(!rounds.is_due());
    }

    #[test]
    fn a_read_enrolled_during_a_round_waits_for_the_next() {
        let two = Configuration::new(ProcessSet::all(2)).expect("there are voters");
        let mut rounds = Rounds::default();
        assert_eq!(rounds.begin(), None, "nobody waits");
        rounds.enrol(Id::from(0), turn(1));
        assert_eq!(rounds.begin(), Some(1));
        rounds.enrol(Id::from(0), turn(3));
        rounds.enrol(Id::from(0), turn(2));
        rounds.enrol(Id::from(0), turn(4));
        assert_eq!(rounds.begin(), None, "one round at a time");
        rounds.confirm(1, Id::from(0));
        assert!(rounds.end(two, 7).is_empty());
        assert_eq!(rounds.confirmed(), [Id::from(0)].into_iter().collect());
        rounds.confirm(1, Id::from(1));
        assert_eq!(rounds.end(two, 7), [(Id::from(0), turn(1))].into());
        assert_eq!(rounds.enrol(Id::from(0), turn(1)), Some((turn(1), 7)), "it is served already");
        assert_eq!(rounds.begin(), Some(2));
        assert_eq!(rounds.enrol(Id::from(0), turn(4)), None);
        assert!(rounds.next.is_empty(), "the round is for it");
        rounds.confirm(1, Id::from(1));
        assert!(rounds.confirmed().is_empty(), "of the round before");
        assert_eq!(rounds.current(), Some(2));
    }
}
