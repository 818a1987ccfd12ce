//! Release consistency: checks a history of reads, writes and lock operations, and finds data races.
//!
//! An operation *happens before* the later operations of its process, and a release happens before the later acquires
//! of its lock. A history is release consistent if a lock has at most one holder, and each read returns a value that
//! was written to its address and not overwritten by a write that happens before the read. Two accesses to one address
//! form a *data race* if one is a write and neither happens before the other. Without races each read has exactly one
//! legal value, and the history is sequentially consistent.
//!
//! ```
//! use synod::consistency::release::{ReleaseConsistent, Violation};
//!
//! let (writer, reader, lock) = (0.into(), 1.into(), 5);
//! let mut history = ReleaseConsistent::default();
//! history.acquire(writer, lock)?;
//! history.write(writer, 40, 'a');
//! history.release(writer, lock)?;
//! history.read(reader, 40, None)?; // a stale read without the lock is legal,
//! assert!(!history.is_race_free()); // but it is a data race
//! history.acquire(reader, lock)?;
//! assert_eq!(history.read(reader, 40, None), Err(Violation::Overwritten));
//! # Ok::<(), Violation>(())
//! ```

#![doc(alias("happens-before consistency", "data race", "DRF"))]

use crate::time::vector::VectorClock;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt;

/// An incremental checker for histories with values `V`. Addresses and locks are numbers.
///
/// Record each process's operations in its own order: a release when it is invoked, and the others when they complete.
/// The checker keeps every write. A legal read costs time logarithmic in their number, plus linear in the number of
/// writes that race with it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReleaseConsistent<V> {
    /// For each process, the intervals that happen before its next operation. A release ends an interval.
    clocks: BTreeMap<Id, VectorClock>,
    /// For each lock, the clock of its last release.
    releases: BTreeMap<u64, VectorClock>,
    holders: BTreeMap<u64, Id>,
    words: BTreeMap<u64, Word<V>>,
    has_race: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Word<V> {
    /// The writes of each process in order, with their clocks.
    writes: BTreeMap<Id, Vec<(VectorClock, V)>>,
    /// The interval of each process's last read.
    reads: VectorClock,
}

/// The reason why an operation is not release consistent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Violation {
    /// A process acquired a lock that this process holds.
    HeldBy(Id),
    /// A process released a lock that it does not hold.
    NotHeld,
    /// A read returned a value, or an empty word, that a write which happens before the read has overwritten.
    Overwritten,
    /// A read returned a value that was never written to its address.
    NeverWritten,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Violation::HeldBy(holder) => write!(f, "the lock is held by process {}", usize::from(*holder)),
            Violation::NotHeld => write!(f, "the process does not hold the lock"),
            Violation::Overwritten => write!(f, "a write that happens before the read has overwritten the value"),
            Violation::NeverWritten => write!(f, "the value was never written to this address"),
        }
    }
}

impl std::error::Error for Violation {}

impl<V> Default for ReleaseConsistent<V> {
    fn default() -> Self {
        let (clocks, releases, holders, words) = Default::default();
        ReleaseConsistent { clocks, releases, holders, words, has_race: false }
    }
}

impl<V: PartialEq> ReleaseConsistent<V> {
    /// Returns the process that holds a lock.
    pub fn holder(&self, lock: u64) -> Option<Id> {
        self.holders.get(&lock).copied()
    }

    /// Returns `true` if the history so far has no data race.
    pub fn is_race_free(&self) -> bool {
        !self.has_race
    }

    /// Records that a process has acquired a lock.
    ///
    /// # Errors
    ///
    /// Fails, and records nothing, if the lock is held.
    pub fn acquire(&mut self, process: Id, lock: u64) -> Result<(), Violation> {
        if let Some(holder) = self.holder(lock) {
            return Err(Violation::HeldBy(holder));
        }
        self.holders.insert(lock, process);
        let released = self.releases.remove(&lock).unwrap_or_default();
        self.clock(process).merge(&released);
        Ok(())
    }

    /// Records that a process releases a lock.
    ///
    /// # Errors
    ///
    /// Fails, and records nothing, if the process does not hold the lock.
    pub fn release(&mut self, process: Id, lock: u64) -> Result<(), Violation> {
        if self.holder(lock) != Some(process) {
            return Err(Violation::NotHeld);
        }
        self.holders.remove(&lock);
        let released = self.clock(process).clone();
        self.releases.insert(lock, released);
        self.clock(process).tick(process);
        Ok(())
    }

    /// Records a write.
    pub fn write(&mut self, process: Id, address: u64, value: V) {
        let (now, word) = self.access(process, address);
        let races_with_a_read = !word.reads.at_most(&now);
        word.writes.entry(process).or_default().push((now, value));
        self.has_race |= races_with_a_read;
    }

    /// Records a read that returned `value`, or `None` for a word that was never written.
    ///
    /// # Errors
    ///
    /// Fails if release consistency does not allow the value.
    pub fn read(&mut self, process: Id, address: u64, value: Option<&V>) -> Result<(), Violation> {
        let (now, word) = self.access(process, address);
        word.reads.set(process, now.get(process));
        // Of each process's writes that happen before the read, only the last can be legal.
        let (mut last_before, mut candidates) = (Vec::new(), Vec::new());
        for (&author, writes) in &word.writes {
            let before = writes.partition_point(|(clock, _)| clock.get(author) <= now.get(author));
            last_before.extend(writes[..before].last().map(|(clock, _)| (author, clock)));
            candidates.extend(writes[before.saturating_sub(1)..].iter().map(|write| (author, write)));
        }
        let is_legal = |(author, (clock, written)): &(Id, &(VectorClock, V))| {
            let overwrites = |(other, later): &(Id, &VectorClock)| other != author && clock.at_most(later);
            Some(written) == value && !last_before.iter().any(overwrites)
        };
        if candidates.iter().any(is_legal) || value.is_none() && last_before.is_empty() {
            return Ok(());
        }
        let was_written = value.is_none_or(|value| word.writes.values().flatten().any(|(_, other)| other == value));
        Err(if was_written { Violation::Overwritten } else { Violation::NeverWritten })
    }

    /// Returns the clock of an access and its word, and notes a race with an earlier write.
    fn access(&mut self, process: Id, address: u64) -> (VectorClock, &mut Word<V>) {
        let now = self.clock(process).clone();
        let empty = || Word { writes: BTreeMap::new(), reads: VectorClock::default() };
        let word = self.words.entry(address).or_insert_with(empty);
        self.has_race |= word.writes.values().filter_map(|writes| writes.last()).any(|(clock, _)| !clock.at_most(&now));
        (now, word)
    }

    fn clock(&mut self, process: Id) -> &mut VectorClock {
        self.clocks.entry(process).or_insert_with(|| {
            let mut first = VectorClock::default();
            first.tick(process);
            first
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;
    use std::collections::BTreeSet;

    /// An access, with the indices of the accesses that happen before it. A read has no value.
    struct Access {
        address: u64,
        value: Option<usize>,
        after: BTreeSet<usize>,
    }

    /// Compares the checker with the definition, which keeps the happens-before relation as sets.
    #[test]
    fn verdicts_match_the_definition_on_random_histories() {
        let (mut random, mut verdicts) = (Random::new(1), BTreeSet::new());
        for _ in 0..2_000 {
            let (mut checker, mut accesses, mut has_race) = (ReleaseConsistent::default(), Vec::<Access>::new(), false);
            let (mut seen, mut passed) = (vec![BTreeSet::new(); 3], vec![BTreeSet::new(); 2]);
            for _ in 0..24 {
                let (p, place, value) = (random.below(3), random.below(2), random.below(4));
                let (id, address, kind) = (Id::from(p), place as u64, random.below(6));
                match (kind, checker.holder(address)) {
                    (2.., None) => {
                        assert_eq!(checker.release(id, address), Err(Violation::NotHeld));
                        checker.acquire(id, address).unwrap();
                        seen[p].extend(passed[place].clone());
                    }
                    (2.., Some(holder)) => {
                        assert_eq!(checker.acquire(id, address), Err(Violation::HeldBy(holder)));
                        checker.release(holder, address).unwrap();
                        passed[place] = seen[usize::from(holder)].clone();
                    }
                    _ => {
                        let here = || accesses.iter().enumerate().filter(|(_, access)| access.address == address);
                        let writes = || here().filter(|(_, access)| access.value.is_some());
                        let before = || writes().filter(|(at, _)| seen[p].contains(at));
                        has_race |= here().any(|(at, it)| !seen[p].contains(&at) && (kind == 0 || it.value.is_some()));
                        if kind == 0 {
                            checker.write(id, address, value);
                        } else {
                            let read = (value > 0).then_some(value);
                            let is_live = |at| before().all(|(_, later)| !later.after.contains(&at));
                            let is_legal = read.is_none() && before().count() == 0
                                || writes().any(|(at, write)| write.value == read && is_live(at));
                            let verdict = checker.read(id, address, read.as_ref());
                            assert_eq!(verdict.is_ok(), is_legal);
                            verdicts.insert((verdict, has_race));
                        }
                        accesses.push(Access { address, value: (kind == 0).then_some(value), after: seen[p].clone() });
                        seen[p].insert(accesses.len() - 1);
                    }
                }
                assert_eq!(checker.is_race_free(), !has_race);
            }
        }
        assert_eq!(verdicts.len(), 3 * 2, "each verdict of a read occurs with and without a race");
    }
}
