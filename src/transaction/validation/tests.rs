//! The examples of Rudder, §2.6.1, and a comparison with the definition.

use super::*;
use crate::random::Random;
use crate::transaction::Tables;

type Batch = Vec<Transaction<char, u8>>;

/// Parses transactions in the source's notation: `Rx0` has read 0 from x, and `Wx1` writes 1.
fn batch(text: &str) -> Batch {
    let add = |transaction: Transaction<char, u8>, operation: &str| match *operation.as_bytes() {
        [b'R', key, value] => transaction.expect(key.into(), Some(value - b'0')),
        [b'W', key, value] => transaction.write(key.into(), Some(value - b'0')),
        _ => panic!("{operation}"),
    };
    text.split(',').map(|operations| operations.split_whitespace().fold(Transaction::default(), add)).collect()
}

fn zeros() -> BTreeMap<char, u8> {
    ['x', 'y', 'z'].map(|key| (key, 0)).into()
}

/// Returns what the validator of `key` sees of a batch.
fn part(batch: &Batch, key: char) -> Batch {
    let mut part = batch.clone();
    for transaction in &mut part {
        transaction.reads.retain(|other, _| *other == key);
        transaction.writes.retain(|other, _| *other == key);
    }
    part
}

#[test]
fn example_6_1_commits_the_first_batch() {
    let (mut data, batch) = (zeros(), batch("Rx0 Wx1, Rz0 Wz9, Ry1 Rx1, Rx0 Wy1"));
    assert_eq!(validate(&data, &batch, &[3, 0, 2, 1]), Ok(vec![3, 0, 2, 1]), "the source's T4, T1, T3, T2");
    assert_eq!(commit(&mut data, &batch, &[]), Ok(vec![1, 3, 0, 2]), "T2 can go anywhere");
    assert_eq!(data, [('x', 1), ('y', 1), ('z', 9)].into());
}

#[test]
fn example_6_1_aborts_all_of_the_second_batch_although_two_could_commit() {
    let (mut data, batch) = (zeros(), batch("Rx0 Wx1, Rx0 Wy1, Ry0 Rx1"));
    assert_eq!(commit(&mut data, &batch, &[]), Err(Rejected::NoSerialOrder));
    assert_eq!(data, zeros());
    assert_eq!(validate(&data, &batch[..2], &[]), Ok(vec![1, 0]));
}

/// The transactions of this example and the next are made up to fit the source's text.
#[test]
fn example_6_2_independent_validators_choose_opposite_orders() {
    let batch = batch("Rx0 Wy1, Ry0 Wx1");
    let orders = |required| ['x', 'y'].map(|key| validate(&zeros(), &part(&batch, key), required));
    assert_eq!(orders(&[]), [Ok(vec![0, 1]), Ok(vec![1, 0])]);
    assert_eq!(validate(&zeros(), &batch, &[]), Err(Rejected::NoSerialOrder));
    assert_eq!(orders(&[0, 1]), [Ok(vec![0, 1]), Err(Rejected::NoSerialOrder)], "timestamps prevent it");
}

#[test]
fn example_6_3_timestamps_abort_a_serializable_batch() {
    let batch = batch("Wx1, Rx1 Ry0 Wx2, Rx2 Ry0");
    let orders = ['y', 'x'].map(|key| validate(&zeros(), &part(&batch, key), &[0, 2, 1]));
    assert_eq!(orders, [Ok(vec![0, 2, 1]), Err(Rejected::NoSerialOrder)]);
    assert_eq!(validate(&zeros(), &batch, &[]), Ok(vec![0, 1, 2]));
}

fn permutations(length: usize) -> Vec<Vec<usize>> {
    let Some(last) = length.checked_sub(1) else { return vec![Vec::new()] };
    let insert = |order: Vec<usize>| (0..length).map(move |at| [&order[..at], &[last], &order[at..]].concat());
    permutations(last).into_iter().flat_map(insert).collect()
}

#[test]
fn a_batch_is_accepted_exactly_if_some_permutation_is_serial() {
    let (mut random, mut accepted) = (Random::new(1), 0);
    let tables = Tables(BTreeMap::from([(0, 0)]));
    for _ in 0..1000 {
        let mut batch = vec![Transaction::default(); random.below(6)];
        for index in (0..batch.len()).flat_map(|index| [index; 2]) {
            let (key, value) = (random.below(3), [None, Some(0), Some(1)][random.below(3)]);
            let transaction = std::mem::take(&mut batch[index]);
            batch[index] =
                if random.below(3) == 0 { transaction.expect(key, value) } else { transaction.write(key, value) };
        }
        let mut required = Vec::from_iter((0..batch.len()).filter(|_| random.below(3) == 0));
        random.shuffle(&mut required);
        let mut valid = permutations(batch.len());
        valid.retain(|order| order.iter().filter(|index| required.contains(index)).eq(&required));
        valid.retain(|order| tables.is_serial_order(order.iter().map(|index| &batch[*index])));
        match validate(&tables.0, &batch, &required) {
            Ok(order) => assert!(valid.contains(&order), "{batch:?} {required:?}: {order:?}"),
            Err(reason) => assert!(valid.is_empty() && reason == Rejected::NoSerialOrder, "{batch:?} {required:?}"),
        }
        accepted += usize::from(!valid.is_empty());
    }
    assert!((200..800).contains(&accepted), "{accepted}");
}

#[test]
fn independent_transactions_do_not_hide_a_conflict() {
    let increment = |key: usize| Transaction::default().expect(key, None).write(key, Some(1));
    let mut batch = Vec::from_iter((0..MAX_BATCH).map(increment));
    assert_eq!(validate(&BTreeMap::new(), &batch, &[]), Ok(Vec::from_iter(0..MAX_BATCH)));
    batch[0] = increment(1);
    assert_eq!(validate(&BTreeMap::new(), &batch, &[]), Err(Rejected::NoSerialOrder));
}

#[test]
fn limits_and_invalid_indices_are_refused() {
    let check = |text: &str, required| validate(&zeros(), &batch(text), required);
    assert_eq!(check(&"Wx1,".repeat(MAX_BATCH), &[]), Err(Rejected::TooLarge { transactions: 101 }));
    assert_eq!(check("Wx1, Wx2", &[2]), Err(Rejected::InvalidIndex { index: 2, transactions: 2 }));
    assert_eq!(check("Wx1, Wx2", &[1, 1]), Err(Rejected::InvalidIndex { index: 1, transactions: 2 }));
    assert_eq!(check(&format!("{}Rx0 Ry1", "Wx1 Wy1,".repeat(20)), &[]), Err(Rejected::TooManyStates));
}
