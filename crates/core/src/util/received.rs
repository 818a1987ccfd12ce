//! Duplicate detection: the sequence numbers received from a sender, in bounded memory.

use crate::patch::Patch;
use crate::rename::Rename;
use imbl::OrdSet;
use imbl::ordset::DiffItem;
use serde::{Deserialize, Serialize};
use std::hash::{Hash, Hasher};

/// The set of sequence numbers received from one sender.
///
/// The contiguous prefix is stored as a single bound, so only gaps use memory. On reliable links the set stays small as
/// long as the sender is up. Equal sets have equal representations, and clones share their data.
///
/// Invariant: every member of `above` is greater than `below`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize, Rename)]
pub struct Received {
    /// The smallest number that was not received.
    below: u64,
    /// The numbers received beyond the first gap.
    #[rename(unchanged)]
    above: OrdSet<u64>,
}

impl Received {
    /// Adds a sequence number. Returns `true` if it had not been received before.
    pub fn insert(&mut self, sequence: u64) -> bool {
        if self.contains(sequence) {
            return false;
        }
        if sequence == self.below {
            self.below += 1;
            self.close_gaps();
        } else {
            self.above.insert(sequence);
        }
        true
    }

    /// Marks every number below `bound` as received. Use it when the sender will no longer send those numbers.
    pub fn insert_below(&mut self, bound: u64) {
        if bound > self.below {
            self.below = bound;
            self.close_gaps();
        }
    }

    fn close_gaps(&mut self) {
        while let Some(&first) = self.above.get_min().filter(|first| **first <= self.below) {
            self.above.remove(&first);
            self.below += u64::from(first == self.below);
        }
    }

    /// Returns the smallest number that was not received.
    pub fn first_gap(&self) -> u64 {
        self.below
    }

    /// Returns the smallest bound that is greater than every received number.
    pub fn end(&self) -> u64 {
        self.above.get_max().map_or(self.below, |last| last + 1)
    }

    /// Returns whether a sequence number was received.
    pub fn contains(&self, sequence: u64) -> bool {
        sequence < self.below || self.above.contains(&sequence)
    }
}

impl Hash for Received {
    /// Hashes the length too, which the set leaves out.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.below, self.above.len(), &self.above).hash(hasher);
    }
}

impl Patch for Received {
    /// The first gap, and the new numbers beyond it.
    type Change = (u64, Vec<u64>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        let mut added = Vec::new();
        for difference in before.above.diff(&self.above) {
            match difference {
                DiffItem::Add(sequence) => added.push(*sequence),
                DiffItem::Remove(sequence) if *sequence >= self.below => return None,
                DiffItem::Remove(_) => {}
            }
        }
        (self.below >= before.below).then_some((self.below, added))
    }

    fn apply(&mut self, (below, added): Self::Change) {
        self.insert_below(below);
        self.above.extend(added);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::panic::{RefUnwindSafe, UnwindSafe};

    fn received(numbers: &[u64]) -> impl Patch + PartialEq + Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + use<> {
        let mut received = Received::default();
        numbers.iter().for_each(|number| _ = received.insert(*number));
        received
    }

    proptest! {
        #[test]
        fn a_change_leads_to_any_superset(numbers in proptest::collection::vec(0..40_u64, 0..80), cut in 0..80_usize) {
            let (mut before, now) = (received(&numbers[..cut.min(numbers.len())]), received(&numbers));
            prop_assert!(before == now || before.change_since(&now).is_none());
            before.apply(now.change_since(&before).unwrap());
            prop_assert!(before == now);
        }
    }

    #[test]
    fn the_set_does_not_depend_on_arrival_order() {
        let mut sorted = Received::default();
        let mut shuffled = Received::default();
        for sequence in 0..5 {
            assert!(sorted.insert(sequence));
        }
        for sequence in [3, 0, 4, 2, 1] {
            assert!(!shuffled.contains(sequence));
            assert!(shuffled.insert(sequence));
            assert!(!shuffled.insert(sequence));
        }
        assert_eq!(sorted, shuffled);
        assert!(sorted.above.is_empty());
    }

    #[test]
    fn a_bound_closes_the_gaps_below_it() {
        let mut numbers = Received::default();
        for sequence in [1, 4, 5, 8] {
            numbers.insert(sequence);
        }
        numbers.insert_below(4);
        assert_eq!((numbers.first_gap(), numbers.end(), numbers.above.clone()), (6, 9, OrdSet::unit(8)));
        assert!((0..6).all(|sequence| numbers.contains(sequence)) && !numbers.contains(6) && numbers.contains(8));
        let as_it_was = numbers.clone();
        numbers.insert_below(5);
        assert_eq!(numbers, as_it_was, "a bound that has been passed changes nothing");
        numbers.insert_below(7);
        assert_eq!((numbers.below, numbers.above), (7, OrdSet::unit(8)));
    }
}
