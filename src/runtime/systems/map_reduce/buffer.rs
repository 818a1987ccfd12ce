//! The output of a map in memory: combined by key, and spilled as a sorted run when it is full.

use super::runs::{self, Combine, Run, Writer};
use crate::batch::map_reduce::partition;
use crate::sharding::hash;
use serde::{Serialize, de::DeserializeOwned};
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::num::NonZeroU32;
use std::path::Path;
use std::{fs, io, mem};

/// An estimate of what a key takes in the index, and of an allocation's overhead.
const OVERHEAD_BYTES: usize = 48;

/// Collects the pairs that [`Program::map`](super::Program::map) emits.
pub struct Emitter<'a, V> {
    combine: Combine<'a, V>,
    partitions: NonZeroU32,
    directory: &'a Path,
    bytes_max: usize,
    bytes: usize,
    /// All keys, concatenated, so that a new key needs no allocation.
    keys: Vec<u8>,
    pairs: Vec<Pair<V>>,
    /// The latest pair for each hash. A collision only prevents combining.
    latest: HashMap<u64, usize, BuildHasherDefault<Prehashed>>,
    runs: Vec<Run>,
    error: Option<io::Error>,
}

struct Pair<V> {
    partition: u32,
    /// The first eight bytes of the key, which decide most comparisons.
    prefix: u64,
    start: usize,
    length: usize,
    value: V,
}

impl<V> Pair<V> {
    fn key<'k>(&self, keys: &'k [u8]) -> &'k [u8] {
        &keys[self.start..][..self.length]
    }
}

#[inline]
fn prefix(key: &[u8]) -> u64 {
    key.iter().zip((0..8).rev()).fold(0, |prefix, (byte, place)| prefix | u64::from(*byte) << (8 * place))
}

#[derive(Default)]
struct Prehashed(u64);

impl Hasher for Prehashed {
    fn write(&mut self, _: &[u8]) {
        unreachable!("the keys are u64")
    }

    #[inline]
    fn write_u64(&mut self, hash: u64) {
        self.0 = hash;
    }

    #[inline]
    fn finish(&self) -> u64 {
        self.0
    }
}

impl<'a, V: Serialize + DeserializeOwned> Emitter<'a, V> {
    pub(super) fn new(combine: Combine<'a, V>, partitions: NonZeroU32, directory: &'a Path, bytes_max: usize) -> Self {
        let (keys, pairs, latest, runs) = Default::default();
        Emitter { combine, partitions, directory, bytes_max, bytes: 0, keys, pairs, latest, runs, error: None }
    }

    /// Emits a pair. If it cannot be written to disk, the attempt fails after the current record.
    pub fn emit(&mut self, key: impl AsRef<[u8]>, value: V) {
        let key = key.as_ref();
        if mem::needs_drop::<V>() {
            let serialized = postcard::serialized_size(&value);
            self.bytes += OVERHEAD_BYTES + 2 * serialized.unwrap_or(0);
        }
        let (hash, prefix) = (hash(key), prefix(key));
        let is_same = |pair: &&mut Pair<V>| {
            (pair.prefix, pair.length) == (prefix, key.len()) && (key.len() <= 8 || pair.key(&self.keys) == key)
        };
        let apart = match self.latest.get(&hash).map(|index| &mut self.pairs[*index]).filter(is_same) {
            Some(pair) => (self.combine)(&mut pair.value, value).map(|value| (pair.start, value)),
            None => {
                self.keys.extend_from_slice(key);
                self.bytes += key.len() + OVERHEAD_BYTES;
                Some((self.keys.len() - key.len(), value))
            }
        };
        if let Some((start, value)) = apart {
            let partition = partition(hash, self.partitions);
            self.latest.insert(hash, self.pairs.len());
            self.pairs.push(Pair { partition, prefix, start, length: key.len(), value });
            // The sort needs half as much again.
            self.bytes += size_of::<Pair<V>>() * 3 / 2;
        }
        if self.bytes >= self.bytes_max {
            self.spill();
        }
    }

    #[cold]
    fn spill(&mut self) {
        if self.error.is_none() {
            self.error = self.write_run().err();
        }
        self.keys.clear();
        self.pairs.clear();
        self.latest.clear();
        self.bytes = 0;
    }

    fn write_run(&mut self) -> io::Result<()> {
        let keys = &self.keys;
        self.pairs.sort_by(|a, b| {
            (a.partition, a.prefix).cmp(&(b.partition, b.prefix)).then_with(|| a.key(keys).cmp(b.key(keys)))
        });
        let mut writer = Writer::create(self.directory.join(format!("spill-{}", self.runs.len())))?;
        let mut pairs = self.pairs.iter().peekable();
        for partition in 0..self.partitions.get() {
            while let Some(pair) = pairs.next_if(|pair| pair.partition == partition) {
                writer.push(pair.key(keys), &pair.value)?;
            }
            writer.end_bucket()?;
        }
        self.runs.push(writer.finish()?);
        Ok(())
    }

    /// Returns the error of an earlier spill.
    pub(super) fn check(&mut self) -> io::Result<()> {
        self.error.take().map_or(Ok(()), Err)
    }

    /// Writes all pairs as one run.
    pub(super) fn finish(mut self, path: &Path) -> io::Result<()> {
        self.write_run()?;
        match &runs::narrow(self.runs, self.directory, self.combine)?[..] {
            [only] => fs::rename(&only.path, path),
            runs => runs::merge(runs, path.to_path_buf(), self.combine).map(drop),
        }
    }
}
