//! MapReduce: every byte of the input is in one split, and every key is in one partition.

use crate::choices::any_within;
use std::num::{NonZeroU32, NonZeroU64};
use std::ops::Range;
use synod::map_reduce::{partition, splits};

fn splits_tile_the_input(splits: fn(u64, NonZeroU64) -> Vec<Range<u64>>) {
    let (length, size) = (any_within("length", 0..=12) as u64, any_within("size", 1..=13) as u64);
    let ranges = splits(length, NonZeroU64::new(size).unwrap());
    let byte = any_within("byte", 0..=25) as u64;
    let owners = ranges.iter().filter(|range| range.contains(&byte)).count();
    assert!(owners == usize::from(byte < length), "a byte is lost, repeated or invented");
    assert!(ranges.iter().all(|range| (1..=size).contains(&(range.end - range.start))), "a split is empty or too long");
    kani::cover!(ranges.len() > 1 && length % size != 0 && byte + 1 == length, "the byte is in a short last split");
}

/// Of `partitions` consecutive hashes, each reduce task gets exactly one. The hashes lie around 2^32, to expose
/// truncation, or at either end of the range.
fn partitions_share_the_hashes(partition: fn(u64, NonZeroU32) -> u32) {
    let partitions = any_within("partitions", 1..=8) as u32;
    let first = [0, (1 << 32) - 8, u64::MAX - 16][any_within("region", 0..=2)] + any_within("hash", 0..=8) as u64;
    let reduce = any_within("reduce", 0..=8) as u32;
    let hashes = first..first + u64::from(partitions);
    let own = hashes.filter(|hash| partition(*hash, NonZeroU32::new(partitions).unwrap()) == reduce).count();
    assert!(own == usize::from(reduce < partitions), "a key has no reduce, or the partitions are uneven");
    kani::cover!(partitions > 2 && reduce + 1 == partitions, "the last of several partitions");
}

#[kani::proof]
#[kani::unwind(14)]
fn every_byte_is_in_one_split() {
    splits_tile_the_input(|length, size| splits(length, size).collect());
}

#[kani::proof]
#[kani::unwind(9)]
fn every_key_is_in_one_partition() {
    partitions_share_the_hashes(partition);
}

#[cfg(all(test, not(kani)))]
#[test]
fn dropping_the_short_split_loses_bytes() {
    kani::stand_in::assert_refuted("a byte is lost, repeated or invented", || {
        splits_tile_the_input(|length, size| splits(length / size * size.get(), size).collect());
    });
}

#[cfg(all(test, not(kani)))]
#[test]
fn a_mask_is_not_a_remainder() {
    kani::stand_in::assert_refuted("a key has no reduce, or the partitions are uneven", || {
        partitions_share_the_hashes(|hash, partitions| hash as u32 & (partitions.get() - 1));
    });
}
