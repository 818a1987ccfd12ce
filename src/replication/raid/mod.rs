//! RAID 0, 1 and 5: the layout of a stripe's blocks on disks, and the reconstruction of lost blocks.
//!
//! | level | data blocks on n disks | tolerates the loss of |
//! | --- | --- | --- |
//! | 0 | n | no disk |
//! | 1 | 1 | all disks but one |
//! | 5 | n-1 | any one disk |
//!
//! [`Level`] is the arithmetic of one stripe, and [`Array`] a block device on simulated disks that fail and are
//! rebuilt. A stripe is always written whole. The caller must know which disks are lost: corrupt data is not detected.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication. **Checked by** the harness
//! `proofs/raid.rs`, and a test of every set of failures on four disks, before and after a rebuild.
//!
//! ```
//! use synod::replication::raid::Level;
//!
//! let disks = Level::Parity.write(0, &[*b"ab", *b"cd"], 3).unwrap();
//! assert_eq!(Level::Parity.read(0, &[Some(disks[0]), None, Some(disks[2])]), Some(vec![*b"ab", *b"cd"]));
//! ```

mod array;
#[cfg(test)]
mod tests;

pub use array::{Array, Error};

/// A RAID level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// RAID 0: each disk holds a different block.
    Striped,
    /// RAID 1: every disk holds the same block.
    Mirrored,
    /// RAID 5: one disk holds the XOR of the others, and that role rotates with the stripe number.
    Parity,
}

impl Level {
    /// Returns the number of data blocks in a stripe on `disks` disks.
    pub fn blocks(self, disks: usize) -> usize {
        match self {
            Level::Striped => disks,
            Level::Mirrored => disks.min(1),
            Level::Parity => disks.saturating_sub(1),
        }
    }

    /// Returns each disk's block of stripe number `stripe`, or `None` unless `blocks` [fills](Self::blocks) one stripe
    /// exactly.
    pub fn write<const SIZE: usize>(
        self,
        stripe: usize,
        blocks: &[[u8; SIZE]],
        disks: usize,
    ) -> Option<Vec<[u8; SIZE]>> {
        (!blocks.is_empty() && blocks.len() == self.blocks(disks)).then(|| match self {
            Level::Striped => blocks.to_vec(),
            Level::Mirrored => blocks.repeat(disks),
            Level::Parity => [&blocks[..stripe % disks], &[parity(blocks.iter())], &blocks[stripe % disks..]].concat(),
        })
    }

    /// Returns the data blocks of a stripe from the surviving disks, or `None` if too few survive.
    pub fn read<const SIZE: usize>(self, stripe: usize, disks: &[Option<[u8; SIZE]>]) -> Option<Vec<[u8; SIZE]>> {
        let left = || disks.iter().flatten();
        (left().count() >= self.blocks(disks.len()).max(1)).then(|| match self {
            Level::Striped | Level::Mirrored => left().take(self.blocks(disks.len())).copied().collect(),
            Level::Parity => {
                let mut blocks = Vec::from_iter(disks.iter().map(|block| block.unwrap_or_else(|| parity(left()))));
                blocks.remove(stripe % disks.len());
                blocks
            }
        })
    }
}

fn parity<'a, const SIZE: usize>(blocks: impl Iterator<Item = &'a [u8; SIZE]>) -> [u8; SIZE] {
    blocks.fold([0; SIZE], |sum, block| std::array::from_fn(|byte| sum[byte] ^ block[byte]))
}
