//! RAID: a stripe is recovered in full if no more disks fail than its level tolerates, and otherwise not at all.

use crate::choices::{any_set, any_within};
use synod::replication::raid::Level;

fn lost_blocks_come_back(read: fn(Level, usize, &[Option<[u8; 1]>]) -> Option<Vec<[u8; 1]>>) {
    let disks = any_within("disks", 2..=4);
    let (level, survives) =
        [(Level::Striped, 0), (Level::Mirrored, disks - 1), (Level::Parity, 1)][any_within("level", 0..=2)];
    let blocks = Vec::from_iter((0..level.blocks(disks)).map(|_| [any_within("byte", 0..=3) as u8]));
    let (stripe, lost) = (any_within("stripe", 0..=disks), any_set("lost", disks));
    let written = level.write(stripe, &blocks, disks).expect("the blocks fill a stripe");
    let left = Vec::from_iter((0..disks).map(|disk| (!lost.contains(disk.into())).then_some(written[disk])));
    assert!(read(level, stripe, &left) == (lost.len() <= survives).then_some(blocks), "other blocks are read");
    kani::cover!(survives > 0 && lost.len() == survives, "as many disks are lost as the level survives");
}

#[kani::proof]
#[kani::unwind(6)]
fn each_level_survives_what_it_says() {
    lost_blocks_come_back(Level::read);
}

#[kani::proof]
#[kani::unwind(5)]
fn parity_brings_any_byte_back() {
    let blocks: [[u8; 1]; 2] = [[kani::any()], [kani::any()]];
    let mut left = Vec::from_iter(Level::Parity.write(0, &blocks, 3).into_iter().flatten().map(Some));
    left[any_within("lost", 0..=2)] = None;
    assert!(Level::Parity.read(0, &left) == Some(blocks.to_vec()), "other blocks are read");
    kani::cover!(left[0].is_none() && blocks[0][0] != blocks[1][0], "a disk is lost, and the blocks differ");
}

#[cfg(all(test, not(kani)))]
#[test]
fn a_read_must_account_for_parity_rotation() {
    kani::stand_in::assert_refuted("other blocks are read", || {
        lost_blocks_come_back(|level, _, left| level.read(0, left))
    });
}
