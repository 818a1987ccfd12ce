use super::*;
use proptest::prelude::*;
use std::collections::BTreeMap;

/// Runs the exchange, and returns the keys to send and the number of descriptions.
fn exchange<K: Copy>(ours: &MerkleTree<K>, theirs: &MerkleTree<K>, span: Span) -> (Vec<K>, usize) {
    let (mut spans, mut keys, mut descriptions) = (vec![span], Vec::new(), 0);
    while let Some(span) = spans.pop() {
        let description = theirs.describe(span);
        spans.extend(ours.differing_spans(&description).into_iter().rev());
        keys.extend(ours.differing_keys(&description).map(|(_, key)| *key));
        descriptions += 1;
    }
    (keys, descriptions)
}

/// Figure 2.65.
#[test]
fn the_exchange_descends_only_into_the_range_that_differs() {
    let quarter = |range: u64| Span::new(range << 62, (range << 62) + (u64::MAX >> 2));
    let mut theirs = MerkleTree::default();
    (0..64).for_each(|key: u64| theirs.insert(key << 58, key, "old"));
    let mut ours = theirs.clone();
    ours.insert(20 << 58, 20, "new");
    assert_eq!(
        [0, 1, 2, 3].map(|range| ours.summary(quarter(range)) != theirs.summary(quarter(range))),
        [false, true, false, false]
    );
    assert_eq!(exchange(&ours, &theirs, Span::ALL), (vec![20], 2));
    assert_eq!(exchange(&ours, &ours, Span::ALL), (vec![], 1));
}

#[test]
fn a_span_resumes_after_a_position() {
    let span = Span::new(3, u64::MAX);
    assert_eq!([0, 3, u64::MAX].map(|at| span.after(at)), [Some(span), Some(Span::new(4, u64::MAX)), None]);
}

/// Replicas of different versions compare digests.
#[test]
fn the_digest_of_a_number_is_splitmix64() {
    assert_eq!(digest(&1_234_567_u64), 6_457_827_717_110_365_317);
    assert_ne!(digest(&[0_u8; 3][..]), digest(&[0_u8; 4][..]));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// The mask makes positions share long prefixes, or collide.
    #[test]
    fn the_exchange_finds_exactly_the_differing_keys(
        updates in proptest::collection::vec((0..4_usize, 0..90_u64, proptest::option::of(0..2_u8)), 0..400),
        mask in proptest::sample::select(vec![u64::MAX, 0xff, 1, 0xf000_0000_0000_000f]),
        ends in proptest::option::of((0..90_u64, 0..90_u64)),
    ) {
        let position = |key: &u64| digest(key) & mask;
        let mut sides = [(); 2].map(|()| (MerkleTree::default(), BTreeMap::new()));
        for (side, key, value) in updates {
            for (tree, map) in if side < 2 { &mut sides[side..=side] } else { &mut sides[..] } {
                match value {
                    Some(value) => (tree.insert(position(&key), key, &value), map.insert((position(&key), key), value)),
                    None => (tree.remove(position(&key), &key), map.remove(&(position(&key), key))),
                };
            }
        }
        let span = ends.map_or(Span::ALL, |(first, last)| Span::new(position(&first), position(&last)));
        let [(ours, our_map), (theirs, their_map)] = &sides;
        let differing = our_map.iter().filter(|(at, value)| span.contains(at.0) && their_map.get(at) != Some(value));
        prop_assert_eq!(exchange(ours, theirs, span).0, Vec::from_iter(differing.map(|(at, _)| at.1)));
        prop_assert_eq!(ours.summary(span).count(), ours.keys(span).count() as u64);
        let mut rebuilt = MerkleTree::default();
        our_map.iter().for_each(|(&(position, key), value)| rebuilt.insert(position, key, value));
        prop_assert_eq!(&rebuilt, ours);
    }
}
