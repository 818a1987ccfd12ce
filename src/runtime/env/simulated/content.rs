//! The content of a simulated file, which loses unsynced data as disks under Linux do.

use super::pages::Pages;
use crate::random::Random;
use std::io;

/// The physical sector size: a loss of power may destroy all of a sector that is being written.
const SECTOR: usize = 4096;

#[derive(Clone, Debug, Default)]
pub struct Content {
    /// The content that is read: everything that was written.
    pub image: Pages,
    /// The content that survives a loss of power.
    durable: Pages,
    /// The changes since the last sync.
    unsynced: Vec<Change>,
    /// Whether a failed sync has lost data, so that the durable content may differ even after a sync.
    has_lost_data: bool,
}

#[derive(Clone, Debug)]
pub enum Change {
    Write(usize, Vec<u8>),
    Length(usize),
}

impl Change {
    fn apply(&self, image: &mut Pages) {
        match self {
            Change::Write(at, bytes) => image.write(*at, bytes),
            Change::Length(length) => image.resize(*length),
        }
    }
}

impl Content {
    pub fn holding(image: Pages) -> Self {
        Content { durable: image.clone(), image, ..Content::default() }
    }

    pub fn read(&self, offset: usize, out: &mut [u8]) -> io::Result<()> {
        if offset + out.len() > self.image.len() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.image.read(offset, out);
        Ok(())
    }

    pub fn is_durable(&self) -> bool {
        self.is_synced() && !self.has_lost_data
    }

    pub fn is_synced(&self) -> bool {
        self.unsynced.is_empty()
    }

    pub fn change(&mut self, change: Change) {
        change.apply(&mut self.image);
        self.unsynced.push(change);
    }

    pub fn sync(&mut self) {
        self.unsynced.drain(..).for_each(|change| change.apply(&mut self.durable));
        self.has_lost_data = self.has_lost_data && self.durable.to_vec() != self.image.to_vec();
    }

    /// Loses some unsynced data, which is still read as if it were there. No later sync repairs that.
    pub fn fail_sync(&mut self, random: &mut Random) {
        self.has_lost_data |= !self.unsynced.is_empty();
        self.durable = self.reached(random);
        self.unsynced.clear();
    }

    /// Flips a bit of the stored data. Returns its offset, unless the file has no data.
    pub fn flip_bit(&mut self, random: &mut Random) -> Option<usize> {
        let used = self.image.used();
        let range = used.get(random.below(used.len().max(1)))?;
        let offset = range.start + random.below(range.len());
        let mut byte = [0];
        self.image.read(offset, &mut byte);
        byte[0] ^= 1 << random.below(8);
        self.image.write(offset, &byte);
        self.durable.write(offset, &byte);
        Some(offset)
    }

    /// Returns the bytes after a power loss. It may tear any sector that was being written, except for the first
    /// `atomic_sectors`.
    pub fn after_power_loss(&self, atomic_sectors: usize, random: &mut Random) -> Pages {
        let mut image = self.reached(random);
        if random.below(2) == 0 {
            self.tear(&mut image, atomic_sectors, random);
        }
        image
    }

    /// Returns the content on the disk, in which each unsynced sector may be missing.
    fn reached(&self, random: &mut Random) -> Pages {
        let mut image = self.durable.clone();
        // Often none or nearly all of the sectors are lost, which is where errors are likely.
        let odds = random.below(5);
        for change in &self.unsynced {
            match change {
                Change::Length(_) if random.below(4) < odds => change.apply(&mut image),
                Change::Length(_) => {}
                Change::Write(at, bytes) => {
                    for (number, sector) in bytes.chunks(512).enumerate().filter(|_| random.below(4) < odds) {
                        image.write(at + number * 512, sector);
                    }
                }
            }
        }
        image
    }

    /// Destroys some of the sectors that an unsynced write touches, including their bytes outside the write.
    fn tear(&self, image: &mut Pages, atomic_sectors: usize, random: &mut Random) {
        for change in &self.unsynced {
            let Change::Write(at, bytes) = change else { continue };
            for sector in (at / SECTOR).max(atomic_sectors)..(at + bytes.len()).div_ceil(SECTOR) {
                if random.below(2) == 0 {
                    image.write(sector * SECTOR, &[[0, 0xa5][random.below(2)]; SECTOR]);
                }
            }
        }
    }
}
