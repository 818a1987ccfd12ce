//! Several disks that appear as one.

use super::Level;
use std::collections::BTreeMap;
use std::fmt;

/// An array of simulated disks, in memory, that appears as one larger disk with blocks of `SIZE` bytes.
///
/// A block that was never written is zero. Disks fail between operations, so a write is never torn. Once more disks
/// have failed than the level tolerates, every access fails.
///
/// ```
/// use synod::replication::raid::{Array, Level};
///
/// let mut array = Array::new(Level::Parity, 3)?;
/// array.write(0, *b"ab")?;
/// array.fail(0)?;
/// assert_eq!(array.read(0)?, *b"ab");
/// array.rebuild()?;
/// array.fail(2)?;
/// assert_eq!(array.read(0)?, *b"ab");
/// # Ok::<(), synod::replication::raid::Error>(())
/// ```
#[derive(Clone, Debug)]
pub struct Array<const SIZE: usize> {
    level: Level,
    /// The written blocks of each disk by stripe, or `None` if the disk has failed.
    pub(super) disks: Vec<Option<BTreeMap<usize, [u8; SIZE]>>>,
}

impl<const SIZE: usize> Array<SIZE> {
    /// Creates an array of empty disks.
    ///
    /// # Errors
    ///
    /// Fails unless there are 2 to 256 disks.
    pub fn new(level: Level, disks: usize) -> Result<Self, Error> {
        if !(2..=256).contains(&disks) {
            return Err(Error::Disks { disks });
        }
        Ok(Array { level, disks: vec![Some(BTreeMap::new()); disks] })
    }

    /// Returns the data of `block`, reconstructed if its disk has failed.
    ///
    /// # Errors
    ///
    /// Fails if too many disks have failed.
    pub fn read(&self, block: usize) -> Result<[u8; SIZE], Error> {
        Ok(self.read_stripe(block / self.width())?[block % self.width()])
    }

    /// Writes `block`, and its copies or parity, to the working disks.
    ///
    /// # Errors
    ///
    /// Fails if too many disks have failed.
    pub fn write(&mut self, block: usize, data: [u8; SIZE]) -> Result<(), Error> {
        let stripe = block / self.width();
        let mut blocks = self.read_stripe(stripe)?;
        blocks[block % self.width()] = data;
        self.write_stripe(stripe, &blocks);
        Ok(())
    }

    /// Fails a disk, which loses its contents.
    ///
    /// # Errors
    ///
    /// Fails if there is no such disk.
    pub fn fail(&mut self, disk: usize) -> Result<(), Error> {
        let disks = self.disks.len();
        *self.disks.get_mut(disk).ok_or(Error::NoSuchDisk { disk, disks })? = None;
        Ok(())
    }

    /// Replaces the failed disks, and reconstructs their contents from the others.
    ///
    /// # Errors
    ///
    /// Fails if too many disks have failed.
    pub fn rebuild(&mut self) -> Result<(), Error> {
        let survivor = self.working()?[0];
        let mut rebuilt = Array::new(self.level, self.disks.len())?;
        for stripe in self.disks[survivor].iter().flat_map(BTreeMap::keys) {
            rebuilt.write_stripe(*stripe, &self.read_stripe(*stripe)?);
        }
        *self = rebuilt;
        Ok(())
    }

    /// Returns the number of block times that reading `blocks` takes if the disks work in parallel and nothing is
    /// cached. Mirrors take turns, and a lost RAID 5 block takes a read of every other disk.
    ///
    /// # Errors
    ///
    /// Fails if too many disks have failed.
    pub fn read_time(&self, blocks: impl IntoIterator<Item = usize>) -> Result<usize, Error> {
        let (working, mut reads) = (self.working()?, vec![0; self.disks.len()]);
        for (turn, block) in blocks.into_iter().enumerate() {
            let place = block % self.width();
            let disk = match self.level {
                Level::Striped => place,
                Level::Mirrored => working[turn % working.len()],
                Level::Parity => place + usize::from(place >= self.rotation(block / self.width())),
            };
            match self.disks[disk] {
                Some(_) => reads[disk] += 1,
                None => working.iter().for_each(|disk| reads[*disk] += 1),
            }
        }
        Ok(reads.into_iter().fold(0, usize::max))
    }

    fn width(&self) -> usize {
        self.level.blocks(self.disks.len())
    }

    /// Returns the disk with the parity of `stripe`. It starts at the last disk, as in the source.
    fn rotation(&self, stripe: usize) -> usize {
        self.disks.len() - 1 - stripe % self.disks.len()
    }

    /// Returns the working disks, if they suffice.
    fn working(&self) -> Result<Vec<usize>, Error> {
        let working = Vec::from_iter((0..self.disks.len()).filter(|disk| self.disks[*disk].is_some()));
        let needed = self.width();
        if working.len() < needed { Err(Error::DataLost { working: working.len(), needed }) } else { Ok(working) }
    }

    fn read_stripe(&self, stripe: usize) -> Result<Vec<[u8; SIZE]>, Error> {
        self.working()?;
        let stored = self.disks.iter().map(|disk| Some(*disk.as_ref()?.get(&stripe).unwrap_or(&[0; SIZE])));
        Ok(self.level.read(self.rotation(stripe), &Vec::from_iter(stored)).expect("enough disks work"))
    }

    fn write_stripe(&mut self, stripe: usize, blocks: &[[u8; SIZE]]) {
        let stored = self.level.write(self.rotation(stripe), blocks, self.disks.len()).expect("a whole stripe");
        for (disk, block) in self.disks.iter_mut().zip(stored) {
            if let Some(disk) = disk {
                disk.insert(stripe, block);
            }
        }
    }
}

/// The error for an invalid or failed [`Array`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// The array would have too few or too many disks.
    Disks {
        /// The number of disks.
        disks: usize,
    },
    /// A disk is not in the array.
    NoSuchDisk {
        /// The index of the disk.
        disk: usize,
        /// The number of disks.
        disks: usize,
    },
    /// More disks have failed than the level tolerates.
    DataLost {
        /// The number of working disks.
        working: usize,
        /// The number of disks that the level needs.
        needed: usize,
    },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Disks { disks } => write!(f, "disks ({disks}) must be between 2 and 256"),
            Error::NoSuchDisk { disk, disks } => write!(f, "disk ({disk}) must be below the number of disks ({disks})"),
            Error::DataLost { working, needed } => {
                write!(f, "data is lost: the array needs {needed} working disks and has {working}; create a new array")
            }
        }
    }
}

impl std::error::Error for Error {}
