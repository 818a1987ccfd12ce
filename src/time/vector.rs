//! Vector clocks: they determine whether one event happened before another, or the two are concurrent.
//!
//! **Guarantees**: event a happened before event b if and only if a's clock is less than b's, and they are concurrent
//! if and only if their clocks are incomparable. Every process must increment its own entry at each event, attach its
//! clock to each message, and merge the clock of each message that it receives.
//!
//! **Model**: any network, any timing. A process that recovers from a crash must have persisted its clock.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.1, slides 69 to 72.
//!
//! **Cost**: one number per process in each message. Comparing and merging take time linear in the number of processes.
//!
//! **Deviations.** Trailing zero entries are omitted, so a clock does not need to know the number of processes, and
//! clocks of different lengths can be compared.

#![doc(alias("vector clock", "version vector"))]

use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::cmp::Ordering;

/// A vector clock: the number of known events of each process.
///
/// The derived [`Ord`] is an arbitrary total order, for storing clocks in sets. Use [`VectorClock::compare`] for the
/// causal order.
///
/// Invariant: the last entry is not zero, so equal clocks have equal representations.
///
/// ```
/// use std::cmp::Ordering;
/// use synod::stateright::actor::Id;
/// use synod::time::vector::VectorClock;
///
/// let [alice, bob] = [Id::from(0), Id::from(1)];
/// let mut sent = VectorClock::default();
/// sent.tick(alice); // Alice sends,
/// let mut received = VectorClock::default();
/// received.merge(&sent);
/// received.tick(bob); // and Bob receives.
/// assert_eq!(sent.compare(&received), Some(Ordering::Less));
///
/// let mut meanwhile = sent.clone();
/// meanwhile.tick(alice); // Alice does something else, which Bob knows nothing of.
/// assert_eq!(meanwhile.compare(&received), None);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(from = "Vec<u64>", into = "Vec<u64>")]
pub struct VectorClock(Vec<u64>);

impl VectorClock {
    /// Returns an iterator over each process and its event count, up to the last nonzero entry.
    pub fn iter(&self) -> impl Iterator<Item = (Id, u64)> {
        self.0.iter().enumerate().map(|(process, events)| (Id::from(process), *events))
    }

    /// Returns the sum of all entries.
    pub fn events(&self) -> u64 {
        self.0.iter().copied().fold(0, u64::saturating_add)
    }

    /// Returns the entrywise minimum, which covers the events that both clocks have seen.
    pub fn meet(&self, other: &Self) -> Self {
        Vec::from_iter(self.0.iter().zip(&other.0).map(|(own, other)| *own.min(other))).into()
    }

    /// Returns the entry of a process: the number of its known events.
    pub fn get(&self, process: Id) -> u64 {
        self.0.get(usize::from(process)).copied().unwrap_or(0)
    }

    /// Sets the entry of a process.
    pub fn set(&mut self, process: Id, events: u64) {
        let place = usize::from(process);
        if place >= self.0.len() {
            self.0.resize(place + 1, 0);
        }
        self.0[place] = events;
        self.trim();
    }

    /// Increments the entry of `process`.
    ///
    /// # Panics
    ///
    /// Panics if the entry overflows a `u64`.
    pub fn tick(&mut self, process: Id) {
        let events = self.get(process).checked_add(1).expect("a vector clock entry overflowed u64");
        self.set(process, events);
    }

    /// Merges `other` into this clock by taking the entrywise maximum.
    pub fn merge(&mut self, other: &Self) {
        if other.0.len() > self.0.len() {
            self.0.resize(other.0.len(), 0);
        }
        merge(&mut self.0, &other.0);
    }

    /// Returns `true` if every entry is less than or equal to the corresponding entry of `other`.
    pub fn at_most(&self, other: &Self) -> bool {
        at_most(&self.0, &other.0)
    }

    /// Returns the causal order of two clocks, or `None` if they are concurrent, that is, each has seen an event that
    /// the other has not.
    pub fn compare(&self, other: &Self) -> Option<Ordering> {
        compare(&self.0, &other.0)
    }

    fn trim(&mut self) {
        while self.0.last() == Some(&0) {
            self.0.pop();
        }
    }
}

impl From<Vec<u64>> for VectorClock {
    /// Creates a clock from its entries, indexed by process ID.
    fn from(entries: Vec<u64>) -> Self {
        let mut clock = VectorClock(entries);
        clock.trim();
        clock
    }
}

impl From<VectorClock> for Vec<u64> {
    fn from(clock: VectorClock) -> Self {
        clock.0
    }
}

/// Sets `clock` to the entrywise maximum of `clock` and `other`, which is their least upper bound.
///
/// # Panics
///
/// Panics if `other` has more entries than `clock`.
pub fn merge(clock: &mut [u64], other: &[u64]) {
    for (place, events) in other.iter().enumerate() {
        clock[place] = clock[place].max(*events);
    }
}

/// Returns `true` if no entry of `left` exceeds the corresponding entry of `right`. Missing entries count as zero.
pub fn at_most(left: &[u64], right: &[u64]) -> bool {
    left.iter().enumerate().all(|(place, events)| *events <= right.get(place).copied().unwrap_or(0))
}

/// Returns the causal order of two clocks, or `None` if they are concurrent.
pub fn compare(left: &[u64], right: &[u64]) -> Option<Ordering> {
    match (at_most(left, right), at_most(right, left)) {
        (true, true) => Some(Ordering::Equal),
        (true, false) => Some(Ordering::Less),
        (false, true) => Some(Ordering::Greater),
        (false, false) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_clocks_have_equal_representations() {
        let mut clock = VectorClock::from(vec![1, 0, 2, 0, 0]);
        assert_eq!(clock, VectorClock(vec![1, 0, 2]));
        clock.set(Id::from(2), 0);
        assert_eq!(clock, VectorClock(vec![1]));
        clock.set(Id::from(5), 0);
        assert_eq!(clock, VectorClock(vec![1]));
        assert_eq!(Vec::from(clock), [1]);
        let mut clock = VectorClock::from(vec![1, 2]);
        clock.set(Id::from(0), 3);
        assert_eq!(clock, VectorClock(vec![3, 2]));
    }

    #[test]
    fn a_longer_clock_merges_into_a_shorter_one() {
        let mut clock = VectorClock::from(vec![1]);
        clock.merge(&VectorClock::from(vec![0, 2]));
        assert_eq!(clock, VectorClock::from(vec![1, 2]));
        clock.merge(&VectorClock::from(vec![3]));
        assert_eq!(clock, VectorClock::from(vec![3, 2]));
    }

    /// The example of the slides: A sends m1 to B, which sends m2 to C, where something has happened before.
    #[test]
    fn the_textbook_example() {
        let [a, b, c] = [Id::from(0), Id::from(1), Id::from(2)];
        let mut at = [const { VectorClock(Vec::new()) }; 3];
        at[0].tick(a);
        at[0].tick(a);
        let m1 = at[0].clone();
        at[1].merge(&m1);
        at[1].tick(b);
        at[1].tick(b);
        let m2 = at[1].clone();
        assert_eq!(m2, VectorClock(vec![2, 2]));
        at[2].tick(c);
        assert_eq!((&at[2], m2.compare(&at[2])), (&VectorClock(vec![0, 0, 1]), None));
        at[2].merge(&m2);
        at[2].tick(c);
        assert_eq!(at[2], VectorClock(vec![2, 2, 2]));
        assert_eq!(m1.compare(&at[2]), Some(Ordering::Less));
        assert_eq!(at[2].compare(&m1), Some(Ordering::Greater));
        assert_eq!(m1.compare(&m1), Some(Ordering::Equal));
    }
}
