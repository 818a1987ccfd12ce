//! A reorder buffer: holds values that arrive early until their predecessors have arrived.

#![doc(alias("reorder buffer"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A buffer that accepts values numbered from 0 in any order, and yields each once, in order.
///
/// Only early values are stored, so memory is bounded by how far the numbers can run ahead of a missing one. For links,
/// that is the window size.
///
/// Invariant: no number in `early` is smaller than `next`.
///
/// ```
/// use synod::in_order::InOrder;
///
/// let mut letters = InOrder::default();
/// letters.insert(1, 'b');
/// assert_eq!(letters.take_next(), None);
/// letters.insert(0, 'a');
/// assert_eq!([letters.take_next(), letters.take_next()], [Some((0, 'a')), Some((1, 'b'))]);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct InOrder<T> {
    /// Every value below this number was taken or skipped.
    next: u64,
    /// The values that have arrived and were not taken yet, by number.
    early: BTreeMap<u64, T>,
}

impl<T> Default for InOrder<T> {
    fn default() -> Self {
        InOrder { next: 0, early: BTreeMap::new() }
    }
}

impl<T> InOrder<T> {
    /// Returns the sequence number of the next value to be taken.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// Returns `true` if the value with this number has arrived, or was skipped.
    pub fn contains(&self, number: u64) -> bool {
        number < self.next || self.early.contains_key(&number)
    }

    /// Returns the buffered values with their sequence numbers, in order.
    pub fn early(&self) -> impl Iterator<Item = (u64, &T)> {
        self.early.iter().map(|(number, value)| (*number, value))
    }

    /// Buffers a value. A duplicate of an earlier number is ignored.
    pub fn insert(&mut self, number: u64, value: T) {
        if number >= self.next {
            self.early.entry(number).or_insert(value);
        }
    }

    /// Removes and returns the next value with its sequence number, or returns `None` if it has not arrived.
    pub fn take_next(&mut self) -> Option<(u64, T)> {
        let next = self.early.remove_entry(&self.next)?;
        self.next += 1;
        Some(next)
    }

    /// Skips every number below `bound`, so that later values do not wait for them.
    pub fn skip_to(&mut self, bound: u64) {
        if bound > self.next {
            self.early = self.early.split_off(&bound);
            self.next = bound;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn take_all<T>(values: &mut InOrder<T>) -> Vec<(u64, T)> {
        std::iter::from_fn(|| values.take_next()).collect()
    }

    #[test]
    fn the_first_value_for_a_number_wins() {
        let mut values = InOrder::default();
        values.insert(1, 'b');
        values.insert(1, 'c');
        values.insert(0, 'a');
        assert_eq!(take_all(&mut values), [(0, 'a'), (1, 'b')]);
        values.insert(1, 'c');
        assert_eq!(take_all(&mut values), []);
        assert_eq!(values, InOrder { next: 2, early: BTreeMap::new() }, "what was taken leaves no trace");
    }

    #[test]
    fn skipped_numbers_do_not_block_later_values() {
        let mut values = InOrder::default();
        for number in [1, 4, 5, 8] {
            values.insert(number, ());
        }
        values.skip_to(4);
        assert_eq!(take_all(&mut values), [(4, ()), (5, ())]);
        values.skip_to(3);
        assert_eq!(values.next(), 6, "a bound that has been passed changes nothing");
        assert_eq!(values.early().collect::<Vec<_>>(), [(8, &())]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..ProptestConfig::default() })]

        /// For any reordering and duplication, the values taken so far are a prefix of all values, and finally all.
        #[test]
        fn each_value_is_taken_once_and_in_order(
            (count, arrivals) in (1..40_u64).prop_flat_map(|count| {
                let copies = proptest::collection::vec(0..count, 0..40);
                let arrivals = copies.prop_map(move |copies| (0..count).chain(copies).collect::<Vec<_>>());
                (Just(count), arrivals.prop_shuffle())
            }),
        ) {
            let (mut values, mut taken) = (InOrder::default(), Vec::new());
            for number in arrivals {
                values.insert(number, 3 * number);
                taken.extend(take_all(&mut values));
                let beginning = (0..values.next()).map(|number| (number, 3 * number));
                prop_assert!(taken.iter().copied().eq(beginning));
            }
            prop_assert_eq!(values, InOrder { next: count, early: BTreeMap::new() });
        }
    }
}
