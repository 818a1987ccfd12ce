//! Merkle trees: the exchange finds exactly the keys that the receiver lacks or holds with another value.

use crate::choices::any_within;
use synod::merkle::{MerkleTree, Span};

type Tree = MerkleTree<usize>;

/// The ends of the ring, and both sides of the boundary between two children of the root.
const POSITIONS: [u64; 4] = [0, (1 << 60) - 1, 1 << 60, u64::MAX];

/// Two keys have any positions, and on each side either of two values or none. The sides share 15 other keys, so that
/// each root is a leaf with one chosen key and an inner node with both.
fn exactly_the_differing_keys(exchange: fn(&Tree, &Tree, Span) -> Vec<usize>) {
    let positions = [(); 2].map(|()| POSITIONS[any_within("position", 0..=3)]);
    let values = [(); 2].map(|()| [(); 2].map(|()| any_within("value", 0..=2)));
    let span = Span::new(POSITIONS[any_within("first", 0..=1)], POSITIONS[any_within("last", 2..=3)]);
    let [ours, theirs] = values.map(|values| {
        let mut tree = Tree::default();
        (2..17).for_each(|key| tree.insert((key as u64) << 58, key, &1));
        (0..2).for_each(|key| tree.insert(positions[key], key, &values[key]));
        (0..2).filter(|key| values[*key] == 0).for_each(|key| tree.remove(positions[key], &key));
        tree
    });
    let differs = |key: &usize| span.contains(positions[*key]) && ![0, values[1][*key]].contains(&values[0][*key]);
    let mut found = exchange(&ours, &theirs, span);
    found.sort();
    assert!(found == Vec::from_iter((0..2).filter(differs)), "the exchange finds other keys than those that differ");
    kani::cover!(found.len() == 2, "both keys differ");
}

fn exchange(ours: &Tree, theirs: &Tree, span: Span) -> Vec<usize> {
    let description = theirs.describe(span);
    let below = ours.differing_spans(&description).into_iter().flat_map(|part| exchange(ours, theirs, part));
    ours.differing_keys(&description).map(|(_, key)| *key).chain(below).collect()
}

#[cfg(not(kani))]
#[kani::enumerate]
fn the_exchange_finds_exactly_the_differing_keys() {
    exactly_the_differing_keys(exchange);
}

#[cfg(all(test, not(kani)))]
#[test]
fn comparing_counts_misses_a_changed_value() {
    kani::stand_in::assert_refuted("the exchange finds other keys", || {
        exactly_the_differing_keys(|ours, theirs, span| {
            if ours.summary(span).count() == theirs.summary(span).count() {
                vec![]
            } else {
                exchange(ours, theirs, span)
            }
        });
    });
}
