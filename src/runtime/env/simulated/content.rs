//! The content of a simulated file, which loses unsynced data as disks under Linux do.

use crate::random::Random;
use std::io;

/// The physical sector size: a loss of power may destroy all of a sector that is being written.
const SECTOR: usize = 4096;

#[derive(Clone, Debug, Default)]
pub struct Content {
    /// The content that is read: everything that was written.
    pub image: Vec<u8>,
    /// The content that survives a loss of power.
    durable: Vec<u8>,
    /// The changes since the last sync.
    unsynced: Vec<Change>,
}

#[derive(Clone, Debug)]
pub enum Change {
    Write(usize, Vec<u8>),
    Length(usize),
}

/// Writes the bytes that lie within the image.
fn write(image: &mut [u8], at: usize, bytes: &[u8]) {
    let end = image.len().min(at + bytes.len());
    if at < end {
        image[at..end].copy_from_slice(&bytes[..end - at]);
    }
}

impl Change {
    fn apply(&self, image: &mut Vec<u8>) {
        match self {
            Change::Write(at, bytes) => write(image, *at, bytes),
            Change::Length(length) if *length <= image.len() => image.truncate(*length),
            // Unoptimized, `resize` writes one byte at a time.
            Change::Length(length) => image.extend_from_slice(&vec![0; length - image.len()]),
        }
    }
}

impl Content {
    pub fn holding(image: Vec<u8>) -> Self {
        Content { durable: image.clone(), image, unsynced: Vec::new() }
    }

    pub fn read(&self, offset: usize, out: &mut [u8]) -> io::Result<()> {
        let bytes = self.image.get(offset..).and_then(|rest| rest.get(..out.len()));
        out.copy_from_slice(bytes.ok_or(io::ErrorKind::UnexpectedEof)?);
        Ok(())
    }

    pub fn change(&mut self, change: Change) {
        change.apply(&mut self.image);
        self.unsynced.push(change);
    }

    pub fn sync(&mut self) {
        self.unsynced.drain(..).for_each(|change| change.apply(&mut self.durable));
    }

    /// Loses some unsynced data, which is still read as if it were there. No later sync repairs that.
    #[cfg(test)]
    pub fn fail_sync(&mut self, random: &mut Random) {
        self.durable = self.reached(random);
        self.unsynced.clear();
    }

    /// Returns the bytes after a power loss, which `may_tear` whole sectors that were being written.
    pub fn after_power_loss(&self, may_tear: bool, random: &mut Random) -> Vec<u8> {
        let mut image = self.reached(random);
        if may_tear && random.below(2) == 0 {
            self.tear(&mut image, random);
        }
        image
    }

    /// Returns the content on the disk, in which each unsynced sector may be missing.
    fn reached(&self, random: &mut Random) -> Vec<u8> {
        let mut image = self.durable.clone();
        // Often none or nearly all of the sectors are lost, which is where errors are likely.
        let odds = random.below(5);
        for change in &self.unsynced {
            match change {
                Change::Length(_) if random.below(4) < odds => change.apply(&mut image),
                Change::Length(_) => {}
                Change::Write(at, bytes) => {
                    for (number, sector) in bytes.chunks(512).enumerate().filter(|_| random.below(4) < odds) {
                        write(&mut image, at + number * 512, sector);
                    }
                }
            }
        }
        image
    }

    /// Destroys some of the sectors that an unsynced write touches, including their bytes outside the write.
    fn tear(&self, image: &mut [u8], random: &mut Random) {
        for change in &self.unsynced {
            let Change::Write(at, bytes) = change else { continue };
            for sector in at / SECTOR..(at + bytes.len()).div_ceil(SECTOR) {
                if random.below(2) == 0 {
                    write(image, sector * SECTOR, &[[0, 0xa5][random.below(2)]; SECTOR]);
                }
            }
        }
    }
}
