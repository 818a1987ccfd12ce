//! Digests of states, and the orders that count.

use super::*;
use std::collections::{HashSet, VecDeque};
use std::hash::{BuildHasherDefault, DefaultHasher};

fn matches<T: Serialize>(one: T, other: T) -> bool {
    Digest::of(&one).unwrap() == Digest::of(&other).unwrap()
}

fn order<T: Serialize + DeserializeOwned>(state: T) -> u64 {
    specimen(state, |copy: T| copy).order().unwrap()
}

#[test]
fn values_with_the_same_bytes_in_other_places_differ() {
    assert!(!matches(HashMap::from([('a', 1), ('b', 2)]), HashMap::from([('a', 2), ('b', 1)])));
    assert!(!matches((1, 2), (2, 1)) && !matches(1..2, 0..2) && !matches("ab", "ba"));
    assert!(!matches(None, Some(None::<u8>)) && !matches(Ok(0), Err(0)) && !matches(vec![0], vec![0, 0]));
    assert!(matches(vec![1, 2], vec![2, 1]) && matches(f64::NAN, -f64::NAN));
}

/// Replicas of different releases compare it. The first value was computed from the definition in Python, and the
/// second by an earlier release.
#[test]
fn the_content_is_stable() {
    #[derive(Serialize)]
    enum E {
        U,
        N(u8),
        T(u8, i8),
        S { a: u8, b: f64 },
    }
    assert_eq!(Digest::of(&("a", Vec::from_iter(Some(1..2)))).unwrap().content, 0x342a_0549_56da_ea6e);
    let variants = vec![E::U, E::N(1), E::T(2, -3), E::S { a: 0, b: 0.5 }];
    let value = (BTreeMap::from([("k", variants)]), Some(u128::MAX), 'c', true, ());
    assert_eq!(Digest::of(&value).unwrap().content, 0x2a94_36f7_e2d8_30db);
}

#[test]
fn the_order_of_a_hash_container_never_counts() {
    type Fixed = BuildHasherDefault<DefaultHasher>;
    for size in [2, 3, 8, 9] {
        for round in 0..50 {
            let keys = || (0..size).map(|key| (key + round) % size + round / 5);
            let mut fixed = HashSet::<u8, Fixed>::with_capacity_and_hasher(usize::from(round), Fixed::default());
            fixed.extend(keys());
            let nested = HashMap::<_, _>::from_iter(keys().map(|key| ((key, key), HashSet::<u8>::from_iter(keys()))));
            assert_eq!(order((fixed, nested)), 0);
        }
    }
}

#[test]
fn a_queue_counts_beside_a_sequence_that_is_validated() {
    data! {
        #[serde(try_from = "Vec<u16>")] struct Sorted(Vec<u16>);
        struct State { sorted: Sorted, queue: VecDeque<(u8, u8)> }
    }
    impl TryFrom<Vec<u16>> for Sorted {
        type Error = &'static str;

        fn try_from(numbers: Vec<u16>) -> Result<Self, Self::Error> {
            if numbers.is_sorted() { Ok(Sorted(numbers)) } else { Err("not sorted") }
        }
    }
    let state = |queue: [_; 2]| State { sorted: Sorted(vec![1, 2]), queue: queue.into() };
    assert_ne!(order(state([(0, 1), (1, 0)])), order(state([(1, 0), (0, 1)])));
}

#[test]
fn a_set_that_keeps_the_order_of_insertion_counts() {
    data! { #[serde(from = "Vec<u16>")] struct Unique(Vec<u16>); }
    impl From<Vec<u16>> for Unique {
        fn from(mut numbers: Vec<u16>) -> Self {
            let mut seen = HashSet::new();
            numbers.retain(|number| seen.insert(*number));
            Unique(numbers)
        }
    }
    assert_ne!(order(Unique((0..8).collect())), order(Unique((0..8).rev().collect())));
}

#[test]
fn a_hash_set_in_one_string_is_not_reproducible() {
    data! { #[serde(from = "String", into = "String")] struct Letters(HashSet<char>); }
    impl From<String> for Letters {
        fn from(text: String) -> Self {
            Letters(text.chars().collect())
        }
    }
    impl From<Letters> for String {
        fn from(letters: Letters) -> Self {
            letters.0.into_iter().collect()
        }
    }
    for _ in 0..50 {
        assert!(!specimen(Letters(['a', 'b'].into()), |copy: Letters| copy).is_reproducible());
        survives(Letters(['a', 'b', 'c'].into()));
    }
    assert!(specimen(HashSet::from(['a', 'b']), |copy: HashSet<char>| copy).is_reproducible());
}
