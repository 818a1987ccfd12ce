//! Sizes and digests are the same on every target. Dynamo places stored keys by their digests, so the values here are
//! those of the released versions on x86-64.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::hash::Hash;
use synod_core::stateright::actor::Id;
use synod_core::{merkle, size};

fn measured(value: impl Hash) -> (u64, u64) {
    (size::of(&value), merkle::digest(&value))
}

#[test]
fn sizes_and_digests_have_their_released_values() {
    assert_eq!(measured(7_u8), (1, 0x7716da39cba275b2));
    assert_eq!(measured(7_u32), (4, 0x435eb23196e47bda));
    assert_eq!(measured(7_u64), (8, 0x63cbe1e459320dd7));
    assert_eq!(measured(7_u128), (16, 0xb644b810f24c19ce));
    assert_eq!(measured(7_usize), (8, 0x63cbe1e459320dd7));
    assert_eq!(measured(-7_isize), (8, 0x6c1e186443822970));
    assert_eq!(measured(Ordering::Less), (1, 0xbedcd771c5d60296));
    assert_eq!(measured(Some(7_u16)), (10, 0x0d022233fa9dedcb));
    assert_eq!(measured("cart/alice"), (11, 0xb14923ad10224f9c));
    assert_eq!(measured(b"key".to_vec()), (11, 0x68492129b34afeae));
    assert_eq!(measured(vec![1_u32, 2, 3]), (20, 0x4cbd78652247f1e7));
    assert_eq!(measured(BTreeMap::from([("a", None), ("b", Some(2_usize))])), (36, 0x1f4833364bf99cdf));
}

#[test]
fn process_ids_count_as_64_bit_words() {
    assert_eq!(measured(vec![Id::from(4), Id::from(5)]), measured((2_u64, 4_u64, 5_u64)));
}
