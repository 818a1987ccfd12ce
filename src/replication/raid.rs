//! RAID 0, 1 and 5: how the blocks of a stripe lie on disks, and how lost ones come back.
//!
//! | level | blocks on n disks | survives the loss of |
//! | --- | --- | --- |
//! | 0 | n | no disk |
//! | 1 | 1 | all but one |
//! | 5 | n-1 | any one |
//!
//! A stripe is written whole, and a lost disk is known to be lost. One that returns wrong bytes is not noticed.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication. **Checked by** the harness `proofs/raid.rs`.
//!
//! ```
//! use synod::replication::raid::Level;
//!
//! let disks = Level::Parity.write(0, &[*b"ab", *b"cd"], 3).unwrap();
//! assert_eq!(Level::Parity.read(0, &[Some(disks[0]), None, Some(disks[2])]), Some(vec![*b"ab", *b"cd"]));
//! ```

/// A way to use several disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// RAID 0: each disk has another block.
    Striped,
    /// RAID 1: all have the same.
    Mirrored,
    /// RAID 5: one has the exclusive or of the others, and which one goes round with the stripes.
    Parity,
}

impl Level {
    /// Returns the number of blocks in a stripe on so many disks.
    pub fn blocks(self, disks: usize) -> usize {
        match self {
            Level::Striped => disks,
            Level::Mirrored => disks.min(1),
            Level::Parity => disks.saturating_sub(1),
        }
    }

    /// Returns what each disk has of the stripe with this number; `None` unless the blocks [fill](Self::blocks) one.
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

    /// Returns the blocks of a stripe, from the disks that are left; `None` if they are too few.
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
