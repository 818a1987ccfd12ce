//! The file of one replica. These functions block.
//!
//! | offset | contents |
//! | --- | --- |
//! | 0 | the header: handle, version, length, the CRC-32 of the last block if it is partial, and the header's own |
//! | 4,096 | the CRC-32 of each complete block of 64 KiB |
//! | 8,192 | the data |
//!
//! An append is durable before the header covers it, and the header is within one sector, so a crash leaves the old
//! replica or the new one. An overwrite goes through a redo file, which [`ChunkFile::recover`] replays.

use crate::replication::gfs::{CHUNK_BYTES_MAX, Handle, Version};
use crate::runtime::env::private;
use crate::runtime::store::disk::sync_parent;
use crc32fast::Hasher;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

pub(super) const BLOCK: usize = 64 << 10;
const MAGIC: &[u8; 8] = b"synodgf1";
const TABLE: usize = 4096;
const DATA: usize = TABLE + 4 * (CHUNK_BYTES_MAX as usize / BLOCK);

/// An open replica. Changes take effect at [`commit`](Self::commit).
pub(super) struct ChunkFile {
    file: File,
    path: PathBuf,
    handle: Handle,
    pub version: Version,
    length: usize,
    tail_checksum: u32,
}

/// Returns `true` if the error means that the replica is damaged or missing, rather than that the disk has failed.
pub(super) fn is_damage(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::InvalidData | ErrorKind::UnexpectedEof | ErrorKind::NotFound)
}

/// Returns `true` if a read has failed because of this file, and would fail again.
pub(super) fn is_unreadable(error: &io::Error) -> bool {
    const EIO: i32 = 5;
    matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::IsADirectory) || error.raw_os_error() == Some(EIO)
}

fn verify(is_intact: bool, part: &str) -> io::Result<()> {
    if is_intact { Ok(()) } else { Err(io::Error::new(ErrorKind::InvalidData, format!("{part} has a wrong checksum"))) }
}

impl ChunkFile {
    /// Creates an empty replica, which is invalid until its first commit.
    pub fn create(path: &Path, handle: Handle) -> io::Result<Self> {
        let file = private::create_file(path)?;
        Ok(ChunkFile { file, path: path.into(), handle, version: 0, length: 0, tail_checksum: 0 })
    }

    pub fn open(path: &Path, handle: Handle) -> io::Result<Self> {
        let file = File::options().read(true).write(true).open(path)?;
        let mut header = [0; 36];
        (&file).read_exact(&mut header)?;
        let number =
            |at: usize, bytes: usize| header[at..at + bytes].iter().rev().fold(0, |n, b| n << 8 | u64::from(*b));
        let (version, length, tail_checksum) = (number(16, 8), number(24, 4) as usize, number(28, 4) as u32);
        let chunk = ChunkFile { file, path: path.into(), handle, version, length, tail_checksum };
        verify(chunk.header() == header, "the header").map(|()| chunk)
    }

    fn header(&self) -> Vec<u8> {
        let (length, tail) = ((self.length as u32).to_le_bytes(), self.tail_checksum.to_le_bytes());
        let mut header = [&MAGIC[..], &self.handle.to_le_bytes(), &self.version.to_le_bytes(), &length, &tail].concat();
        header.extend(crc32fast::hash(&header).to_le_bytes());
        header
    }

    pub fn length(&self) -> usize {
        self.length
    }

    fn read_at(&self, position: usize, buffer: &mut [u8]) -> io::Result<()> {
        (&self.file).seek(SeekFrom::Start(position as u64))?;
        (&self.file).read_exact(buffer)
    }

    fn write_at(&self, position: usize, bytes: &[u8]) -> io::Result<()> {
        (&self.file).seek(SeekFrom::Start(position as u64))?;
        (&self.file).write_all(bytes)
    }

    /// Reads and verifies the blocks that cover `start..end`, which must be within the replica, into `buffer`. Returns
    /// the position of `start` there.
    pub fn read(&self, start: usize, end: usize, buffer: &mut Vec<u8>) -> io::Result<usize> {
        let first = start / BLOCK;
        buffer.resize(end.next_multiple_of(BLOCK).min(self.length) - first * BLOCK, 0);
        let mut table = vec![0; buffer.len() / BLOCK * 4];
        self.read_at(TABLE + 4 * first, &mut table)?;
        self.read_at(DATA + first * BLOCK, buffer)?;
        table.extend(self.tail_checksum.to_le_bytes());
        let mut blocks = buffer.chunks(BLOCK).zip(table.chunks(4));
        verify(blocks.all(|(block, checksum)| crc32fast::hash(block).to_le_bytes() == checksum), "a block")?;
        Ok(start % BLOCK)
    }

    /// Writes `bytes` at `offset`, after zeros if the replica is shorter.
    pub fn write(&mut self, offset: usize, bytes: &[u8]) -> io::Result<()> {
        while self.length < offset {
            self.append(&vec![0; (offset - self.length).min(16 * BLOCK)])?;
        }
        let (old, new) = bytes.split_at(bytes.len().min(self.length - offset));
        self.append(new)?;
        if old.is_empty() { Ok(()) } else { self.overwrite(offset, old) }
    }

    /// The checksum of a partial block is extended without reading the block, so earlier damage stays detectable.
    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.write_at(DATA + self.length, bytes)?;
        let (mut table, mut checksum, mut length, mut rest) = (Vec::new(), self.tail_checksum, self.length, bytes);
        while !rest.is_empty() {
            let part;
            (part, rest) = rest.split_at(rest.len().min(BLOCK - length % BLOCK));
            let mut hasher = Hasher::new_with_initial(checksum);
            hasher.update(part);
            (checksum, length) = (hasher.finalize(), length + part.len());
            if length % BLOCK == 0 {
                table.extend(std::mem::take(&mut checksum).to_le_bytes());
            }
        }
        self.write_at(TABLE + self.length / BLOCK * 4, &table)?;
        (self.length, self.tail_checksum) = (length, checksum);
        Ok(())
    }

    fn overwrite(&mut self, offset: usize, bytes: &[u8]) -> io::Result<()> {
        self.commit()?;
        let mut blocks = Vec::new();
        let start = self.read(offset, offset + bytes.len(), &mut blocks)?;
        blocks[start..start + bytes.len()].copy_from_slice(bytes);
        let redo = self.path.with_extension("redo");
        let saved = Self::save_redo(&redo, offset / BLOCK, &blocks);
        saved.inspect_err(|_| _ = fs::remove_file(&redo))?;
        // The replica is inconsistent until a restart replays the redo file, so no error here may pass as transient.
        self.replace(offset / BLOCK, &blocks).map_err(io::Error::other)?;
        fs::remove_file(&redo).and_then(|()| sync_parent(&redo)).map_err(io::Error::other)
    }

    fn save_redo(path: &Path, first: usize, blocks: &[u8]) -> io::Result<()> {
        let mut file = private::create_file(path)?;
        let first = (first as u32).to_le_bytes();
        let mut hasher = Hasher::new();
        hasher.update(&first);
        hasher.update(blocks);
        [&hasher.finalize().to_le_bytes()[..], &first, blocks].iter().try_for_each(|part| file.write_all(part))?;
        file.sync_data()?;
        sync_parent(path)
    }

    fn replace(&mut self, first: usize, blocks: &[u8]) -> io::Result<()> {
        self.write_at(DATA + first * BLOCK, blocks)?;
        for (index, block) in (first..).zip(blocks.chunks(BLOCK)) {
            match block.len() {
                BLOCK => self.write_at(TABLE + 4 * index, &crc32fast::hash(block).to_le_bytes())?,
                _ => self.tail_checksum = crc32fast::hash(block),
            }
        }
        self.commit()
    }

    /// Completes the overwrite that a crash has interrupted, if there is one. A torn redo file was never applied.
    pub fn recover(&mut self) -> io::Result<()> {
        let path = self.path.with_extension("redo");
        let redo = match fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            redo => redo?,
        };
        if let Some((checksum, rest)) = redo.split_first_chunk()
            && let Some((first, blocks)) = rest.split_first_chunk()
            && crc32fast::hash(rest) == u32::from_le_bytes(*checksum)
        {
            self.replace(u32::from_le_bytes(*first) as usize, blocks)?;
        }
        fs::remove_file(&path).and_then(|()| sync_parent(&path))
    }

    /// Makes the data durable, and then the header. A failed `fsync` is never reported as a full disk, because the
    /// page cache may since differ from the disk.
    pub fn commit(&self) -> io::Result<()> {
        self.file.sync_data().map_err(io::Error::other)?;
        self.write_at(0, &self.header())?;
        self.file.sync_data().map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn content(path: &Path) -> io::Result<Vec<u8>> {
        let (chunk, mut buffer) = (ChunkFile::open(path, 7)?, Vec::new());
        if chunk.length > 0 {
            chunk.read(0, chunk.length, &mut buffer)?;
        }
        Ok(buffer)
    }

    fn filled(path: &Path, bytes: usize) -> ChunkFile {
        let mut chunk = ChunkFile::create(path, 7).unwrap();
        chunk.write(0, &vec![1; bytes]).and_then(|()| chunk.commit()).unwrap();
        chunk
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(12))]
        #[test]
        fn writes_match_those_to_a_vector(writes in prop::collection::vec((0..7_usize, 0..3_usize, 1..5_usize), 1..6)) {
            let directory = tempfile::tempdir().unwrap();
            let path = directory.path().join("7.chunk");
            let (mut chunk, mut expected) = (filled(&path, 0), Vec::new());
            for (value, (offset, skew, bytes)) in (1..).zip(writes) {
                let (offset, bytes) = ((offset * BLOCK / 2 + skew).saturating_sub(1), vec![value; bytes * BLOCK / 2]);
                chunk.write(offset, &bytes).and_then(|()| chunk.commit()).unwrap();
                expected.resize(expected.len().max(offset + bytes.len()), 0);
                expected[offset..offset + bytes.len()].copy_from_slice(&bytes);
                prop_assert!(content(&path).unwrap() == expected);
            }
        }
    }

    #[test]
    fn damage_to_any_part_is_detected() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("7.chunk");
        for position in (0..36).chain([TABLE, DATA, DATA + BLOCK + 9]) {
            let (chunk, mut byte) = (filled(&path, BLOCK + 10), [0]);
            chunk.read_at(position, &mut byte).and_then(|()| chunk.write_at(position, &[byte[0] ^ 1])).unwrap();
            assert!(is_damage(&content(&path).unwrap_err()), "{position}");
        }
        filled(&path, 10).file.set_len(DATA as u64 + 9).unwrap();
        assert!(is_damage(&content(&path).unwrap_err()));
        assert!(ChunkFile::open(&path, 8).is_err_and(|error| is_damage(&error)), "the file of another chunk");
    }

    #[test]
    fn an_interrupted_write_leaves_the_old_content_or_the_new() {
        let directory = tempfile::tempdir().unwrap();
        let (path, redo) = (directory.path().join("7.chunk"), directory.path().join("7.redo"));
        filled(&path, 10).write(10, &[2; BLOCK]).unwrap();
        assert_eq!(content(&path).unwrap(), [1; 10]);

        ChunkFile::save_redo(&redo, 0, &[3; 10]).unwrap();
        File::options().write(true).open(&redo).unwrap().set_len(15).unwrap();
        ChunkFile::open(&path, 7).unwrap().recover().unwrap();
        assert_eq!(content(&path).unwrap(), [1; 10]);

        ChunkFile::save_redo(&redo, 0, &[3; 10]).unwrap();
        ChunkFile::open(&path, 7).unwrap().write_at(DATA, &[3; 4]).unwrap();
        ChunkFile::open(&path, 7).unwrap().recover().unwrap();
        assert_eq!((content(&path).unwrap(), redo.exists()), (vec![3; 10], false));
    }
}
