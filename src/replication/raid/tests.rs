//! The layouts and claims of the slide "Replication in a Single System".

use super::*;

/// Returns an array whose blocks 0 to 3 hold 1, 2, 4 and 8.
fn filled(level: Level, disks: usize) -> Array<1> {
    let mut array = Array::new(level, disks).unwrap();
    (0..4).for_each(|block| array.write(block, [1 << block]).unwrap());
    array
}

#[test]
fn blocks_are_striped_mirrored_or_stored_with_their_xor() {
    let layout = |level, disks| -> Vec<Vec<u8>> {
        filled(level, disks).disks.into_iter().flatten().map(|disk| disk.into_values().flatten().collect()).collect()
    };
    assert_eq!(layout(Level::Striped, 2), [[1, 4], [2, 8]]);
    assert_eq!(layout(Level::Mirrored, 2), [[1, 2, 4, 8]; 2]);
    assert_eq!(layout(Level::Parity, 3), [[1, 4], [2, 4 ^ 8], [1 ^ 2, 8]]);
}

#[test]
fn each_level_tolerates_its_failures_again_after_a_rebuild() {
    let failures = |array: &mut Array<1>, set: u32| {
        (0..4).filter(|disk| set & 1 << disk != 0).for_each(|disk| array.fail(disk).unwrap());
    };
    for (level, tolerated) in [(Level::Striped, 0), (Level::Mirrored, 3), (Level::Parity, 1)] {
        for (first, second) in (0..16_u32).flat_map(|first| (0..16_u32).map(move |second| (first, second))) {
            let mut array = filled(level, 4);
            failures(&mut array, first);
            let results = [array.write(1, [7]), array.write(5, [9]), array.rebuild()];
            assert_eq!(results.map(|result| result.is_ok()), [first.count_ones() <= tolerated; 3]);
            failures(&mut array, second);
            let blocks: Result<Vec<_>, _> = (0..7).map(|block| array.read(block)).collect();
            let survives = first.count_ones().max(second.count_ones()) <= tolerated;
            assert_eq!(blocks.ok().map(|blocks| blocks.concat()), survives.then(|| vec![1, 7, 4, 8, 0, 9, 0]));
        }
    }
}

#[test]
fn disks_read_in_parallel_and_a_failed_disk_slows_the_array() {
    let times = [Level::Striped, Level::Mirrored, Level::Parity].map(|level| {
        let mut array = filled(level, 3);
        let healthy = array.read_time(0..12);
        array.fail(0).unwrap();
        [healthy, array.read_time(0..12)]
    });
    assert_eq!(times, [[Ok(4), Err(Error::DataLost { working: 2, needed: 3 })], [Ok(4), Ok(6)], [Ok(4), Ok(8)]]);
    assert_eq!(filled(Level::Striped, 3).read_time([0, 3, 6]), Ok(3), "these blocks share a disk");
}

#[test]
fn invalid_disks_are_refused() {
    for disks in [0, 1, 257, usize::MAX] {
        assert_eq!(Array::<1>::new(Level::Parity, disks).err(), Some(Error::Disks { disks }));
    }
    assert_eq!(filled(Level::Parity, 3).fail(3), Err(Error::NoSuchDisk { disk: 3, disks: 3 }));
}
