//! The parts that wait at a shard, and the search for conflicts.

use super::Name;
use crate::shared_map::SharedMap;
use crate::transaction::Transaction;

/// The parts that hold their locks.
pub(super) type Prepared<K, V> = SharedMap<Name, Transaction<K, V>>;

/// The parts that wait for their keys, in the order of arrival.
pub(super) trait Queue<K: Ord, V> {
    /// The place of a part in that order.
    type Turn: Copy;
    /// The parts that must be checked for conflicts again.
    type Woken;

    /// Returns the turn of a part that arrives now.
    fn arrive(&self, name: Name) -> Self::Turn;

    /// Returns whether a part conflicts with a prepared one, or with one that waits ahead of it.
    fn conflicts(&self, prepared: &Prepared<K, V>, turn: Self::Turn, part: &Transaction<K, V>) -> bool;

    /// Adds a part to the wait queue.
    fn wait(&mut self, turn: Self::Turn, name: Name, part: Transaction<K, V>);

    /// Records that a part is prepared and holds its locks.
    fn hold(&mut self, name: Name, part: &Transaction<K, V>);

    /// Removes a decided transaction. `held` is its part, if that was prepared.
    fn release(&mut self, name: Name, held: Option<&Transaction<K, V>>) -> Self::Woken;

    /// Removes and returns the next part to check again.
    fn next(&mut self, woken: &mut Self::Woken) -> Option<(Self::Turn, Name, Transaction<K, V>)>;
}

/// Each decision drains the list. Parts that must still wait are added back in the same order.
impl<K: Ord + Clone, V: PartialEq> Queue<K, V> for Vec<(Name, Transaction<K, V>)> {
    type Turn = ();
    type Woken = std::vec::IntoIter<(Name, Transaction<K, V>)>;

    fn arrive(&self, _name: Name) {}

    fn conflicts(&self, prepared: &Prepared<K, V>, (): (), part: &Transaction<K, V>) -> bool {
        let mut undecided = prepared.values().chain(self.iter().map(|(_, earlier)| earlier));
        undecided.any(|other| part.conflicts_with(other))
    }

    fn wait(&mut self, (): (), name: Name, part: Transaction<K, V>) {
        self.push((name, part));
    }

    fn hold(&mut self, _name: Name, _part: &Transaction<K, V>) {}

    fn release(&mut self, name: Name, _held: Option<&Transaction<K, V>>) -> Self::Woken {
        self.retain(|(other, _)| *other != name);
        std::mem::take(self).into_iter()
    }

    fn next(&mut self, woken: &mut Self::Woken) -> Option<((), Name, Transaction<K, V>)> {
        woken.next().map(|(name, part)| ((), name, part))
    }
}
