//! Tests of the history checker, on known anomalies and against an exhaustive search of serial orders.

use super::super::history::{Record, Violation, check};
use super::ms;
use crate::random::Random;
use crate::transaction::Values;
use std::collections::BTreeMap;

type Pairs<'a> = &'a [(u8, u8)];

/// The value 0 stands for an absent key.
fn values(pairs: Pairs) -> Values<u8, u8> {
    pairs.iter().map(|(key, value)| (*key, (*value > 0).then_some(*value))).collect()
}

fn record((start, end): (u64, u64), at: u64, reads: Pairs, writes: Pairs) -> Record<u8, u8> {
    match writes {
        [] => Record::read_only((ms(start), ms(end)), ms(at), values(reads)),
        _ => Record::read_write((ms(start), ms(end)), ms(at), values(reads), values(writes)),
    }
}

#[test]
fn anomalies_are_rejected() {
    let write = record((0, 10), 5, &[(0, 0), (1, 0)], &[(0, 1)]);
    let after = |second| check(&[write.clone(), second]);
    assert_eq!(after(record((0, 10), 6, &[(0, 0)], &[(0, 2)])), Err(Violation::WrongRead(1)), "lost update");
    assert_eq!(after(record((0, 10), 6, &[(0, 0)], &[(1, 2)])), Err(Violation::WrongRead(1)), "write skew");
    assert_eq!(after(record((11, 12), 4, &[(0, 0)], &[])), Err(Violation::RealTime(0, 1)), "stale read");
    assert_eq!(after(record((11, 12), 5, &[], &[(1, 2)])), Err(Violation::RealTime(0, 1)), "equal timestamps");
    assert_eq!(after(record((11, 12), 5, &[(0, 1)], &[])), Ok(()));
    assert_eq!(after(record((12, 11), 6, &[], &[])), Err(Violation::Interval(1)));
    assert_eq!(after(Record::past_read(ms(5), values(&[(0, 0)]))), Err(Violation::WrongRead(1)));
    assert_eq!(after(Record::past_read(ms(4), values(&[(0, 0)]))), Ok(()));
    let (sees, misses) = (record((1, 2), 9, &[(0, 1)], &[]), record((3, 4), 4, &[(0, 0)], &[]));
    assert_eq!(check(&[write, sees, misses]), Err(Violation::RealTime(1, 2)), "a value disappears");
}

#[test]
fn a_snapshot_may_end_before_its_timestamp() {
    assert_eq!(check(&[record((1, 1), 9, &[(0, 0)], &[]), record((2, 6), 5, &[], &[(1, 1)])]), Ok(()));
}

type Raw = ((u64, u64), u64, Vec<(u8, u8)>, Vec<(u8, u8)>);

fn has_order(rest: &[Raw], data: &BTreeMap<u8, u8>) -> bool {
    let can_be_first = |first: usize| {
        let (mut rest, mut data) = (rest.to_vec(), data.clone());
        let ((start, _), _, reads, writes) = rest.remove(first);
        let is_right = reads.iter().all(|(key, value)| data.get(key).unwrap_or(&0) == value);
        data.extend(writes);
        is_right && rest.iter().all(|((_, end), ..)| *end >= start) && has_order(&rest, &data)
    };
    rest.is_empty() || (0..rest.len()).any(can_be_first)
}

#[test]
fn an_accepted_history_has_a_serial_order() {
    let (mut random, mut accepted) = (Random::new(1), 0);
    for _ in 0..20_000 {
        let mut below = |bound| random.below(bound) as u8;
        let history: [Raw; 4] = std::array::from_fn(|_| {
            let (start, mut pairs) = (below(6).into(), Vec::new());
            (0..below(2)).for_each(|_| pairs.push((below(2), 1)));
            ((start, start + u64::from(below(5))), below(4).into(), vec![(below(2), below(2))], pairs)
        });
        if check(&history.each_ref().map(|(interval, at, reads, writes)| record(*interval, *at, reads, writes))).is_ok()
        {
            assert!(has_order(&history, &BTreeMap::new()), "{history:?}");
            accepted += 1;
        }
    }
    assert!(accepted > 200, "{accepted}");
}
