//! The division of input into splits, and of keys into partitions.

use std::num::{NonZeroU32, NonZeroU64};
use std::ops::Range;

/// Returns the partition of the key with this hash. All workers must use the same hash function, such as
/// [`sharding::hash`](crate::sharding::hash).
pub fn partition(hash: u64, partitions: NonZeroU32) -> u32 {
    (hash % u64::from(partitions.get())) as u32
}

/// Divides `0..length` into consecutive, non-empty ranges of `size`. The last one may be shorter.
pub fn splits(length: u64, size: NonZeroU64) -> impl Iterator<Item = Range<u64>> {
    let starts = (0..length.div_ceil(size.get())).map(move |index| index * size.get());
    starts.map(move |start| start..start.saturating_add(size.get()).min(length))
}
