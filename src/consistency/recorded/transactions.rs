//! Checks recorded multi-key transactions.
//!
//! A history can be linearizable for each key and still expose part of a transaction's changes. This check requires a
//! store that assigns versions to its changes: the versions give the order, so no search is needed. The values that a
//! transaction reads must all have been current at one moment between its invocation and response.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// A client transaction, with timestamps as in a [`Record`](super::Record). A value must not be written to a key twice,
/// and keys must not be deleted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction<K, V> {
    /// The time of the call.
    pub called: u64,
    /// The writes of the transaction, if its conditions are met.
    pub writes: Vec<(K, V)>,
    /// The response. If it is `None`, the transaction may take effect at any time after its invocation, or never.
    pub answered: Option<Told<K, V>>,
}

/// The response to a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Told<K, V> {
    /// The time of the answer.
    pub at: u64,
    /// The version of all writes, or `None` if nothing was written.
    pub version: Option<u64>,
    /// The values that the transaction has read, with their versions; `None` for a key that held nothing.
    pub found: Vec<(K, Option<(u64, V)>)>,
}

/// A violation of strict serializability.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Inexplicable {
    /// The index of an offending transaction.
    pub transaction: usize,
    /// The contradiction.
    pub why: &'static str,
}

impl fmt::Display for Inexplicable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "transaction {}: {}", self.transaction, self.why)
    }
}

impl std::error::Error for Inexplicable {}

/// The transaction that has written each version.
type Versions = BTreeMap<u64, usize>;

/// Checks whether transactions are strictly serializable in version order: each took effect atomically between its
/// invocation and response. Takes O(n log n) time for n reads and writes.
///
/// ```
/// use synod::consistency::recorded::{Told, Transaction, strictly_serializable};
///
/// let both = Transaction {
///     called: 1,
///     writes: vec![("a", 1), ("b", 1)],
///     answered: Some(Told { at: 2, version: Some(7), found: vec![] }),
/// };
/// let half = Told { at: 4, version: None, found: vec![("a", Some((7, 1))), ("b", None)] };
/// let read = Transaction { called: 3, writes: vec![], answered: Some(half) };
/// assert!(strictly_serializable(&[both, read]).is_err());
/// ```
///
/// # Errors
///
/// Returns an error if they are not. The error names an offending transaction.
pub fn strictly_serializable<K: Ord, V: Ord>(transactions: &[Transaction<K, V>]) -> Result<(), Inexplicable> {
    let versions = versions(transactions)?;
    let mut keys: BTreeMap<&K, BTreeMap<u64, &V>> = BTreeMap::new();
    for (version, place) in &versions {
        for (key, value) in &transactions[*place].writes {
            keys.entry(key).or_default().insert(*version, value);
        }
    }
    let written: BTreeMap<usize, u64> = versions.iter().map(|(version, place)| (*place, *version)).collect();
    let mut order: Vec<usize> = (0..transactions.len()).collect();
    order.sort_by_key(|place| transactions[*place].called);
    // The response time of each completed transaction, with a version that the store had reached by then.
    let mut answered: BTreeSet<(u64, u64)> = BTreeSet::new();
    let mut reached = 0;
    for place in order {
        let Transaction { called, answered: told, .. } = &transactions[place];
        while let Some((at, version)) = answered.first().copied().filter(|(at, _)| at < called) {
            answered.remove(&(at, version));
            reached = reached.max(version);
        }
        let wrong = |why| Err(Inexplicable { transaction: place, why });
        let found = told.as_ref().map_or(&[][..], |told| &told.found);
        let Some((first, last)) = moment(&keys, found) else {
            return wrong("the values it read never existed at the same time");
        };
        let version = match written.get(&place) {
            Some(version) if *version <= reached => return wrong("its version precedes its invocation"),
            Some(version) if !(first..=last).contains(&(version - 1)) => {
                return wrong("the values it read were not current when it committed");
            }
            Some(version) => *version,
            None if told.is_none() => continue,
            None if last < reached => return wrong("it read values that were overwritten before its invocation"),
            None => first.max(reached),
        };
        answered.extend(told.as_ref().map(|told| (told.at, version)));
    }
    Ok(())
}

/// Returns the writer of each version: a transaction that reported it, or a pending one whose writes others have read.
fn versions<K: Ord, V: Ord>(transactions: &[Transaction<K, V>]) -> Result<Versions, Inexplicable> {
    let mut versions = Versions::new();
    let mut pending: BTreeMap<(&K, &V), usize> = BTreeMap::new();
    for (place, transaction) in transactions.iter().enumerate() {
        let version = transaction.answered.as_ref().map(|told| told.version);
        if version.flatten().is_some_and(|version| versions.insert(version, place).is_some()) {
            return Err(Inexplicable { transaction: place, why: "another transaction has the same version" });
        }
        if version.is_none() {
            pending.extend(transaction.writes.iter().map(|(key, value)| ((key, value), place)));
        }
    }
    let mut late: BTreeMap<usize, u64> = BTreeMap::new();
    let told = transactions.iter().enumerate().filter_map(|(place, one)| Some((place, one.answered.as_ref()?)));
    for (transaction, (key, held)) in told.flat_map(|(place, told)| told.found.iter().map(move |found| (place, found)))
    {
        let Some((version, value)) = held.as_ref().filter(|(version, _)| !versions.contains_key(version)) else {
            continue;
        };
        let wrong = |why| Err(Inexplicable { transaction, why });
        let Some(writer) = pending.get(&(key, value)) else { return wrong("it read a value that was never written") };
        if late.insert(*writer, *version).is_some() {
            return wrong("it read a single write under a second version");
        }
        versions.insert(*version, *writer);
    }
    Ok(versions)
}

/// Returns the first and the last version of the store at which all these values were current.
fn moment<K: Ord, V: Ord>(
    keys: &BTreeMap<&K, BTreeMap<u64, &V>>,
    found: &[(K, Option<(u64, V)>)],
) -> Option<(u64, u64)> {
    let nothing = BTreeMap::new();
    let (mut first, mut last) = (0, u64::MAX);
    for (key, held) in found {
        let writes = keys.get(key).unwrap_or(&nothing);
        let since = match held {
            Some((version, value)) => *writes.get(version).filter(|written| **written == value).map(|_| version)?,
            None => 0,
        };
        let next = writes.range(since + 1..).next();
        (first, last) = (first.max(since), last.min(next.map_or(u64::MAX, |(next, _)| next - 1)));
    }
    (first <= last).then_some((first, last))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    type Of = Transaction<char, u64>;

    fn told(
        (called, at): (u64, u64),
        found: &[(char, Option<(u64, u64)>)],
        version: Option<u64>,
        writes: &[(char, u64)],
    ) -> Of {
        let told = Told { at, version, found: found.to_vec() };
        Transaction { called, writes: writes.to_vec(), answered: Some(told) }
    }

    fn pending(called: u64, writes: &[(char, u64)]) -> Of {
        Transaction { called, writes: writes.to_vec(), answered: None }
    }

    #[test]
    fn each_kind_of_violation_is_reported_with_its_reason() {
        let first = || told((1, 2), &[], Some(5), &[('a', 1), ('b', 1)]);
        let second = || told((3, 4), &[('a', Some((5, 1)))], Some(6), &[('a', 2), ('b', 2)]);
        let half = [('a', Some((6, 2))), ('b', Some((5, 1)))];
        for (then, why) in [
            (told((5, 6), &half, None, &[]), "the values it read never existed at the same time"),
            (
                told((5, 6), &[('a', Some((5, 1)))], None, &[]),
                "it read values that were overwritten before its invocation",
            ),
            (told((5, 6), &[('a', Some((6, 3)))], None, &[]), "the values it read never existed at the same time"),
            (told((5, 6), &[('a', Some((7, 3)))], None, &[]), "it read a value that was never written"),
            (
                told((5, 6), &[('a', Some((5, 1)))], Some(7), &[('a', 3)]),
                "the values it read were not current when it committed",
            ),
            (told((5, 6), &[], Some(6), &[('a', 3)]), "another transaction has the same version"),
            (told((5, 6), &[], Some(4), &[('a', 3)]), "its version precedes its invocation"),
        ] {
            assert_eq!(strictly_serializable(&[first(), second(), then]), Err(Inexplicable { transaction: 2, why }));
        }
        let read = |held| told((2, 9), &[('a', held)], None, &[]);
        for held in [Some((5, 1)), Some((6, 2))] {
            assert_eq!(strictly_serializable(&[first(), second(), read(held)]), Ok(()));
        }
    }

    #[test]
    fn a_pending_transaction_takes_effect_atomically_or_not_at_all() {
        let write = || pending(1, &[('a', 1), ('b', 1)]);
        let read = |at, a, b| told((at, at + 1), &[('a', a), ('b', b)], None, &[]);
        let held = Some((3, 1));
        assert_eq!(strictly_serializable(&[write(), read(2, None, None), read(4, held, held)]), Ok(()));
        assert!(strictly_serializable(&[write(), read(2, held, None)]).is_err());
        assert!(strictly_serializable(&[write(), read(2, held, held), read(4, None, None)]).is_err());
        assert!(strictly_serializable(&[write(), read(2, held, held), read(4, Some((4, 1)), held)]).is_err(), "twice");
    }

    /// Simulates transactions on a store that executes each one atomically.
    fn simulate(random: &mut Random) -> Vec<Of> {
        let (mut store, mut version) = (BTreeMap::new(), 0);
        let some = |random: &mut Random| -> Vec<char> {
            ['a', 'b', 'c'].into_iter().filter(|_| random.below(2) > 0).collect()
        };
        // Transactions take effect 10 time units apart.
        let one = |place: u64| {
            let found: Vec<_> = some(random).into_iter().map(|key| (key, store.get(&key).copied())).collect();
            let writes: Vec<_> = some(random).into_iter().map(|key| (key, place)).collect();
            let is_lost = random.below(5) == 0;
            if !is_lost || random.below(2) == 0 {
                version += u64::from(!writes.is_empty());
                store.extend(writes.iter().map(|(key, value)| (*key, (version, *value))));
            }
            let [before, after] = [0, 0].map(|_| random.below(40) as u64);
            let now = 100 + 10 * place;
            let version = (!writes.is_empty()).then_some(version);
            let answered = (!is_lost).then_some(Told { at: now + after, version, found });
            Transaction { called: now - before, writes, answered }
        };
        (1..30).map(one).collect()
    }

    #[test]
    fn histories_of_an_atomic_store_pass_and_stale_reads_fail() {
        let mut objections = 0;
        for seed in 0..300 {
            let mut random = Random::new(seed);
            let mut transactions = simulate(&mut random);
            assert_eq!(strictly_serializable(&transactions), Ok(()), "{transactions:#?}");
            // Give the last transaction the read results of an earlier one.
            let found = transactions
                .iter()
                .find_map(|one| Some(one.answered.as_ref()?.found.clone()).filter(|found| found.len() > 1));
            if let (Some(found), Some(last)) = (found, transactions.last_mut().and_then(|last| last.answered.as_mut()))
            {
                last.found = found;
                objections += usize::from(strictly_serializable(&transactions).is_err());
            }
        }
        assert!(objections > 100, "{objections}");
    }
}
