//! Sorted runs on a worker's disk, and their merge.
//!
//! A run has one bucket for each partition. A bucket holds pairs in key order, each as two 32-bit lengths, the key and
//! the value. A value that does not survive postcard's format is in JSON, and its length has the highest bit set. The
//! file ends with an index of the buckets in reverse order, so it can be read without their number.

use super::error::at;
use super::value;
use crate::runtime::env::private;
use serde::{Serialize, de::DeserializeOwned};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::binary_heap::PeekMut;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// The largest number of runs that are merged at once. It bounds the read buffers.
const FAN_IN: usize = 64;
const BUFFER_BYTES: usize = 1 << 16;
const INDEX_ENTRY_BYTES: usize = 20;
const IS_JSON: u32 = 1 << 31;

pub(super) type Combine<'a, V> = &'a dyn Fn(&mut V, V) -> Option<V>;

#[derive(Clone, Copy, Debug)]
pub(super) struct Bucket {
    pub start: u64,
    pub bytes: u64,
    pub checksum: u32,
}

impl Bucket {
    /// Its checksum is not 0, so that an index that a power failure has zeroed does not pass for empty buckets.
    pub const EMPTY: Bucket = Bucket { start: 0, bytes: 0, checksum: 1 };

    /// Reads a partition's entry from the index of a run.
    pub fn find(file: &mut File, partition: u32) -> io::Result<Self> {
        file.seek(SeekFrom::End(-(i64::from(partition) + 1) * INDEX_ENTRY_BYTES as i64))?;
        let (start, bytes) = (u64::from_le_bytes(array(file)?), u64::from_le_bytes(array(file)?));
        Ok(Bucket { start, bytes, checksum: u32::from_le_bytes(array(file)?) })
    }
}

fn array<const N: usize>(reader: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    reader.read_exact(&mut bytes).map(|()| bytes)
}

pub(super) struct Run {
    pub path: PathBuf,
    pub buckets: Vec<Bucket>,
}

pub(super) struct Writer {
    run: Run,
    file: File,
    buffer: Vec<u8>,
    bucket: Bucket,
    /// For checking that a value can be read back.
    again: Vec<u8>,
}

impl Writer {
    pub fn create(path: PathBuf) -> io::Result<Self> {
        let file = private::create_file(&path).map_err(at(&path))?;
        Ok(Writer {
            run: Run { path, buckets: Vec::new() },
            file,
            buffer: Vec::new(),
            bucket: Bucket::EMPTY,
            again: Vec::new(),
        })
    }

    pub fn push<V: Serialize + DeserializeOwned>(&mut self, key: &[u8], value: &V) -> io::Result<()> {
        let length = |bytes: usize| {
            let length = u32::try_from(bytes).ok().filter(|length| *length < IS_JSON);
            length.ok_or_else(|| io::Error::other("a key or value exceeds 2 GiB"))
        };
        let start = self.buffer.len();
        self.buffer.extend_from_slice(&length(key.len())?.to_le_bytes());
        self.buffer.extend_from_slice(&[0; 4]);
        self.buffer.extend_from_slice(key);
        let first = self.buffer.len();
        let flag = if value::encode(value, &mut self.buffer, &mut self.again)? { IS_JSON } else { 0 };
        let value_bytes = length(self.buffer.len() - first)? | flag;
        self.buffer[start + 4..start + 8].copy_from_slice(&value_bytes.to_le_bytes());
        if self.buffer.len() >= BUFFER_BYTES { self.flush() } else { Ok(()) }
    }

    fn flush(&mut self) -> io::Result<()> {
        let mut hasher = crc32fast::Hasher::new_with_initial(self.bucket.checksum);
        hasher.update(&self.buffer);
        self.bucket.checksum = hasher.finalize();
        self.bucket.bytes += self.buffer.len() as u64;
        self.file.write_all(&self.buffer).map_err(at(&self.run.path))?;
        self.buffer.clear();
        Ok(())
    }

    pub fn end_bucket(&mut self) -> io::Result<()> {
        self.flush()?;
        self.run.buckets.push(self.bucket);
        self.bucket = Bucket { start: self.bucket.start + self.bucket.bytes, ..Bucket::EMPTY };
        Ok(())
    }

    /// Writes the index. The file is not synced: if it is damaged, a reduce notices and the map runs again.
    pub fn finish(mut self) -> io::Result<Run> {
        for Bucket { start, bytes, checksum } in self.run.buckets.iter().rev() {
            self.buffer.extend([&start.to_le_bytes()[..], &bytes.to_le_bytes(), &checksum.to_le_bytes()].concat());
        }
        self.flush()?;
        Ok(self.run)
    }
}

/// The next pair of a bucket. Equal keys are ordered by their runs.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Head {
    key: Vec<u8>,
    run: usize,
    value: Vec<u8>,
    is_json: bool,
}

impl Head {
    /// Reads the next pair, and returns `false` if there is none.
    fn advance(&mut self, reader: &mut impl BufRead) -> io::Result<bool> {
        if reader.fill_buf()?.is_empty() {
            return Ok(false);
        }
        let lengths = [u32::from_le_bytes(array(reader)?), u32::from_le_bytes(array(reader)?)];
        self.is_json = lengths[1] & IS_JSON != 0;
        for (part, length) in [&mut self.key, &mut self.value].into_iter().zip(lengths) {
            part.resize((length & !IS_JSON) as usize, 0);
            reader.read_exact(part)?;
        }
        Ok(true)
    }
}

/// A byte range of a file that is open only during a read, so that a merge needs one file descriptor for all its runs.
struct Section {
    path: PathBuf,
    unread: Range<u64>,
}

impl Read for Section {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.unread.is_empty() {
            return Ok(0);
        }
        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(self.unread.start))?;
        let length = file.take(self.unread.end - self.unread.start).read(buffer)?;
        self.unread.start += length as u64;
        Ok(length)
    }
}

/// The pairs of one bucket of several runs, in key order.
pub(super) struct Merge {
    readers: Vec<BufReader<Section>>,
    heads: BinaryHeap<Reverse<Head>>,
}

impl Merge {
    pub fn open(runs: &[Run], bucket: usize) -> io::Result<Self> {
        let mut merge = Merge { readers: Vec::new(), heads: BinaryHeap::new() };
        for Run { path, buckets } in runs {
            let Bucket { start, bytes, .. } = buckets[bucket];
            let section = Section { path: path.clone(), unread: start..start + bytes };
            let mut reader = BufReader::with_capacity(BUFFER_BYTES, section);
            let mut head = Head { run: merge.readers.len(), ..Head::default() };
            if head.advance(&mut reader).map_err(at(path))? {
                merge.heads.push(Reverse(head));
                merge.readers.push(reader);
            }
        }
        Ok(merge)
    }

    /// Copies the next key into `key`, and returns `false` if there is none.
    pub fn next_key(&self, key: &mut Vec<u8>) -> bool {
        self.heads.peek().map(|Reverse(head)| key.clone_from(&head.key)).is_some()
    }

    /// Takes the next value, if it belongs to `key`.
    pub fn next_value<V: DeserializeOwned>(&mut self, key: &[u8]) -> io::Result<Option<V>> {
        let Some(mut top) = self.heads.peek_mut().filter(|top| top.0.key == key) else { return Ok(None) };
        let Reverse(head) = &mut *top;
        let value = value::decode(&head.value, head.is_json)?;
        if !head.advance(&mut self.readers[head.run])? {
            PeekMut::pop(top);
        }
        Ok(Some(value))
    }
}

/// Merges runs that have the same number of buckets into one.
pub(super) fn merge<V: Serialize + DeserializeOwned>(
    runs: &[Run],
    path: PathBuf,
    combine: Combine<V>,
) -> io::Result<Run> {
    let (mut writer, mut key) = (Writer::create(path)?, Vec::new());
    for bucket in 0..runs.first().map_or(0, |run| run.buckets.len()) {
        let mut merge = Merge::open(runs, bucket)?;
        while merge.next_key(&mut key)
            && let Some(mut total) = merge.next_value(&key)?
        {
            while let Some(value) = merge.next_value(&key)? {
                if let Some(apart) = combine(&mut total, value) {
                    writer.push(&key, &std::mem::replace(&mut total, apart))?;
                }
            }
            writer.push(&key, &total)?;
        }
        writer.end_bucket()?;
    }
    writer.finish()
}

/// Merges groups of runs into new files in `directory`, until the rest can be merged at once.
pub(super) fn narrow<V: Serialize + DeserializeOwned>(
    mut runs: Vec<Run>,
    directory: &Path,
    combine: Combine<V>,
) -> io::Result<Vec<Run>> {
    while runs.len() > FAN_IN {
        let path = |group| directory.join(format!("merge-{}-{group}", runs.len()));
        let groups = runs.chunks(FAN_IN).enumerate();
        runs = groups.map(|(group, runs)| merge(runs, path(group), combine)).collect::<io::Result<_>>()?;
    }
    Ok(runs)
}
