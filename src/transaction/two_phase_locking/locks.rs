//! The lock table of a shard: for each key, the undecided transactions that hold it or wait for it.

use super::Name;
use crate::transaction::Transaction;
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::ops::Range;

/// The position of a transaction in the queues of its keys: 0 if it holds them, or else its arrival number.
pub(super) type Turn = (u64, Name);

/// Returns the turn of a transaction that holds its keys.
pub(super) fn holder(name: Name) -> Turn {
    (0, name)
}

/// Returns a turn that precedes all others with this arrival number.
fn before(arrival: u64) -> Turn {
    (arrival, Name { coordinator: Id::from(0), number: 0 })
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Mode {
    Shared,
    Exclusive,
}

/// The lock table. An operation is linear in the keys of one transaction, and logarithmic in the table's size.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Locks<K>(BTreeSet<(K, Mode, Turn)>);

impl<K: Ord + Clone> Locks<K> {
    pub(super) fn new() -> Self {
        Locks(BTreeSet::new())
    }

    pub(super) fn insert<V>(&mut self, part: &Transaction<K, V>, turn: Turn) {
        self.0.extend(modes(part).map(|(key, mode)| (key.clone(), mode, turn)));
    }

    /// Returns whether a transaction with an earlier turn conflicts with this one.
    pub(super) fn conflicts<V>(&self, part: &Transaction<K, V>, turn: Turn) -> bool {
        let is_taken = |key, mode| self.queue(key, mode, before(0)..turn).next().is_some();
        modes(part).any(|(key, mode)| {
            is_taken(key, Mode::Exclusive) || (mode == Mode::Exclusive && is_taken(key, Mode::Shared))
        })
    }

    /// Removes a transaction, and adds to `woken` the later ones that may no longer have a conflict.
    pub(super) fn remove<V>(&mut self, part: &Transaction<K, V>, turn: Turn, woken: &mut BTreeSet<Turn>) {
        for (key, mode) in modes(part) {
            self.0.remove(&(key.clone(), mode, turn));
            let writer = self.queue(key, Mode::Exclusive, before(0)..before(u64::MAX)).next();
            let end = writer.unwrap_or(before(u64::MAX));
            if end > turn {
                woken.extend(writer);
                if mode == Mode::Exclusive {
                    woken.extend(self.queue(key, Mode::Shared, turn..end));
                }
            }
        }
    }

    fn queue(&self, key: &K, mode: Mode, turns: Range<Turn>) -> impl Iterator<Item = Turn> {
        self.0.range((key.clone(), mode, turns.start)..(key.clone(), mode, turns.end)).map(|(.., turn)| *turn)
    }
}

fn modes<K: Ord, V>(part: &Transaction<K, V>) -> impl Iterator<Item = (&K, Mode)> {
    let only_read = part.reads.keys().filter(|key| !part.writes.contains_key(key));
    only_read.map(|key| (key, Mode::Shared)).chain(part.writes.keys().map(|key| (key, Mode::Exclusive)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    #[test]
    fn the_table_agrees_with_comparing_all_pairs() {
        let (mut locks, mut random) = (Locks::new(), Random::new(1));
        let mut parts: Vec<(Turn, Transaction<usize, ()>)> = Vec::new();
        let blocked = |parts: &[(Turn, Transaction<usize, ()>)]| {
            let is_blocked = |at: &usize| parts[..*at].iter().any(|(_, earlier)| earlier.conflicts_with(&parts[*at].1));
            BTreeSet::from_iter((0..parts.len()).filter(is_blocked).map(|at| parts[at].0))
        };
        for arrival in 1..2_000 {
            let part = (0..2).fold(Transaction::default(), |part, _| match random.below(3) {
                0 => part.write(random.below(4), None),
                _ => part.read(random.below(4)),
            });
            locks.insert(&part, before(arrival));
            parts.push((before(arrival), part));
            let was_blocked = blocked(&parts);
            assert!(parts.iter().all(|(turn, part)| locks.conflicts(part, *turn) == was_blocked.contains(turn)));
            if parts.len() > 8 {
                let ((turn, part), mut woken) = (parts.remove(random.below(8)), BTreeSet::new());
                locks.remove(&part, turn, &mut woken);
                let is_blocked = blocked(&parts);
                assert!(was_blocked.difference(&is_blocked).all(|other| *other == turn || woken.contains(other)));
                assert!(woken.iter().all(|other| *other > turn && was_blocked.contains(other)));
            }
        }
    }
}
