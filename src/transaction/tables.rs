//! A store whose operation is a whole transaction. `Linearizable<Tables>` is strict serializability, where an abort is
//! [refused](crate::consistency::HistoryChecker::refuse).

use crate::consistency::Object;
use crate::event::Data;
use crate::transaction::{Abort, Transaction, Values};
use std::collections::BTreeMap;

/// The sequential specification of a transactional store with keys `K` and values `V`. `Linearizable<Tables>` checks
/// strict serializability.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Tables<K, V>(pub BTreeMap<K, V>);

impl<K: Data, V: Data> Tables<K, V> {
    /// Returns `true` if all expectations hold when the transactions run serially in the given order.
    pub fn is_serial_order<'a>(&self, order: impl IntoIterator<Item = &'a Transaction<K, V>>) -> bool {
        let mut tables = self.clone();
        order.into_iter().all(|transaction| tables.apply(transaction).is_ok())
    }
}

impl<K: Data, V: Data> Object for Tables<K, V> {
    type Operation = Transaction<K, V>;
    type Answer = Result<Values<K, V>, Abort>;

    fn apply(&mut self, transaction: &Transaction<K, V>) -> Self::Answer {
        let found = transaction.find(|key| self.0.get(key).cloned())?;
        transaction.write_to(&mut self.0);
        Ok(found)
    }

    fn changes_nothing(transaction: &Transaction<K, V>) -> bool {
        transaction.writes.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the number of valid serial orders, and the number of all permutations.
    fn orders(batch: &[Transaction<char, u8>]) -> (usize, usize) {
        let (first, n) = (Tables(BTreeMap::from(['x', 'y', 'z'].map(|key| (key, 0)))), batch.len());
        let words =
            (0..n.pow(n as u32)).map(|word| Vec::from_iter((0..n as u32).map(|place| &batch[word / n.pow(place) % n])));
        let all: Vec<_> = words.filter(|word| batch.iter().all(|transaction| word.contains(&transaction))).collect();
        (all.iter().filter(|order| first.is_serial_order(order.iter().copied())).count(), all.len())
    }

    /// Rudder, *Distributed Systems* (BU CS351, 2025), example 6.1.
    #[test]
    fn the_batches_of_the_textbook_have_four_serial_orders_and_none() {
        let found = |key, value| Transaction::default().expect(key, Some(value));
        let (sets_x, sets_y) = (found('x', 0).write('x', Some(1)), found('x', 0).write('y', Some(1)));
        let sets_z = found('z', 0).write('z', Some(9));
        assert_eq!(orders(&[sets_x.clone(), sets_z, found('y', 1).expect('x', Some(1)), sets_y.clone()]), (4, 24));
        assert_eq!(orders(&[sets_x, sets_y, found('y', 0).expect('x', Some(1))]), (0, 6));
    }
}
