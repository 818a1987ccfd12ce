//! GFS: record appends get disjoint ranges of their chunk, and no record is cut at the end of the chunk.

use crate::choices::any_within;
use synod::replication::gfs::place;

/// Returns the offset, the length, and whether the bytes are padding.
type Place = fn(u32, u32, u32) -> (u32, u32, bool);

fn actual(length: u32, bytes: u32, capacity: u32) -> (u32, u32, bool) {
    let extent = place(length, bytes, capacity);
    (extent.offset, extent.bytes, extent.is_padding)
}

/// The chunk is small, or has the last few bytes below 2^32 left, where an overflow would show.
fn appends_tile_the_chunk(place: Place) {
    let mut length = [0, u32::MAX - 8][any_within("region", 0..=1)];
    let capacity = length + any_within("room", 0..=8) as u32;
    for _ in 0..3 {
        let record = any_within("record", 1..=9) as u32;
        let (offset, bytes, is_padding) = place(length, record, capacity);
        let end = u64::from(offset) + u64::from(bytes);
        assert!(offset == length && end <= u64::from(capacity), "a mutation overlaps another, or leaves the chunk");
        assert!(is_padding || bytes == record, "a record is cut");
        assert!(!is_padding || record > capacity - length && end == u64::from(capacity), "the padding is wrong");
        length = end as u32;
    }
    kani::cover!(length == u32::MAX, "the largest chunk is filled");
}

#[kani::proof]
#[kani::unwind(6)]
fn every_record_is_whole_and_padding_fills_the_chunk() {
    appends_tile_the_chunk(actual);
}

#[cfg(all(test, not(kani)))]
#[test]
fn filling_the_chunk_with_part_of_a_record_cuts_it() {
    kani::stand_in::assert_refuted("a record is cut", || {
        appends_tile_the_chunk(|length, bytes, capacity| (length, bytes.min(capacity - length), false));
    });
}

#[cfg(all(test, not(kani)))]
#[test]
fn padding_for_a_record_that_just_fits_is_wrong() {
    kani::stand_in::assert_refuted("the padding is wrong", || {
        appends_tile_the_chunk(|length, bytes, capacity| {
            (length, bytes.min(capacity - length), bytes >= capacity - length)
        });
    });
}
