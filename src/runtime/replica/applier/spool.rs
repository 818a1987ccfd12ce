//! A bounded queue of commands in temporary files. It has several, so that space is freed while it is read.

use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::replica::values::encoding::Blob;
use stateright::actor::Id;
use std::collections::VecDeque;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::path::{Path, PathBuf};

const PREFIX: &str = "transfer-";
const SUFFIX: &str = ".tmp";

/// The number of files that a full spool has.
const SEGMENTS: Tunable<u64> = Tunable::new("spool segments", 4, 1..=8);

pub(super) struct Spool {
    directory: PathBuf,
    peer: usize,
    min_limit: u64,
    segments: VecDeque<Segment>,
    /// The number of segments that were ever created.
    created: u64,
    /// The weight of the commands in the queue.
    bytes: u64,
}

struct Segment {
    path: PathBuf,
    writer: BufWriter<File>,
    reader: BufReader<File>,
    /// The weight of all commands that were written.
    bytes: u64,
    unread: u64,
}

/// Removes the files of transfers that a crash has interrupted. The directory may also hold the machine's files.
pub(super) fn remove_leftovers(directory: &Path) {
    for name in fs::list(directory).unwrap_or_default() {
        let numbers = name.to_str().and_then(|name| name.strip_prefix(PREFIX)?.strip_suffix(SUFFIX));
        if numbers.is_some_and(|numbers| numbers.split('-').all(|number| number.parse::<u64>().is_ok())) {
            let _ = fs::remove_file(&directory.join(name));
        }
    }
}

impl Spool {
    pub fn new(directory: &Path, peer: Id, min_limit: u64) -> Self {
        let (directory, peer) = (directory.into(), peer.into());
        Spool { directory, peer, min_limit, segments: VecDeque::new(), created: 0, bytes: 0 }
    }

    pub fn is_empty(&self) -> bool {
        self.bytes == 0
    }

    /// Appends a command, unless the queue would exceed both `limit` and its minimum limit.
    pub fn push(&mut self, command: &Blob, limit: u64) -> io::Result<()> {
        let (limit, peer) = (limit.max(self.min_limit), self.peer);
        self.bytes += command.weight();
        if self.bytes > limit {
            let reason =
                format!("replica {peer} is over {limit} bytes of commands behind; it is slower than the writes");
            return Err(io::Error::other(reason));
        }
        if self.segments.back().is_none_or(|last| last.bytes >= limit / SEGMENTS.get()) {
            let path = self.directory.join(format!("{PREFIX}{peer}-{}{SUFFIX}", self.created));
            self.segments.push_back(Segment::create(path)?);
            self.created += 1;
        }
        self.segments.back_mut().expect("there is one").push(command)
    }

    /// Takes commands until they have `size` bytes.
    pub fn pop(&mut self, size: u64) -> io::Result<Vec<Blob>> {
        let (mut commands, rest) = (Vec::new(), self.bytes.saturating_sub(size));
        while self.bytes > rest
            && let Some(first) = self.segments.front_mut()
        {
            let command = first.pop()?;
            if first.unread == 0 {
                self.segments.pop_front();
            }
            self.bytes -= command.weight();
            commands.push(command);
        }
        invariant!(
            self.is_empty() == self.segments.is_empty(),
            "a spool must have files exactly while it has commands"
        );
        Ok(commands)
    }
}

impl Segment {
    fn create(path: PathBuf) -> io::Result<Self> {
        let writer = BufWriter::new(File::open(&path, Mode::Truncate)?);
        Ok(Segment { writer, reader: BufReader::new(File::open(&path, Mode::Read)?), path, bytes: 0, unread: 0 })
    }

    fn push(&mut self, command: &Blob) -> io::Result<()> {
        self.bytes += command.weight();
        self.unread += 1;
        self.writer.write_all(&(command.bytes().len() as u32).to_le_bytes())?;
        self.writer.write_all(&crc32fast::hash(command.bytes()).to_le_bytes())?;
        self.writer.write_all(command.bytes())
    }

    fn pop(&mut self) -> io::Result<Blob> {
        self.writer.flush()?;
        let mut head = [[0; 4]; 2];
        self.reader.read_exact(head.as_flattened_mut())?;
        let [length, checksum] = head.map(u32::from_le_bytes);
        let mut command = Vec::new();
        self.reader.by_ref().take(length.into()).read_to_end(&mut command)?;
        // The receiver would apply a damaged command, and diverge.
        if command.len() != length as usize || crc32fast::hash(&command) != checksum {
            return Err(io::Error::other(format!("{} is damaged", self.path.display())));
        }
        self.unread -= 1;
        Ok(Blob::from(command.as_slice()))
    }
}

impl Drop for Segment {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    fn command(number: u64) -> Blob {
        Blob::from(&number.to_le_bytes()[..])
    }

    #[test]
    fn the_queue_and_its_files_are_bounded_however_much_passes_through() {
        let directory = tempfile::tempdir().unwrap();
        let files = || fs::read_dir(directory.path()).unwrap().count() as u64;
        let weight = command(0).weight();
        let mut spool = Spool::new(directory.path(), Id::from(1), 100 * weight);
        (0..100).for_each(|number| spool.push(&command(number), 0).unwrap());
        for number in 0..1000 {
            assert_eq!(spool.pop(1).unwrap(), [command(number)]);
            spool.push(&command(number + 100), 0).unwrap();
            assert!(files() <= SEGMENTS.get() + 1);
        }
        assert_eq!(spool.pop(u64::MAX).unwrap(), Vec::from_iter((1000..1100).map(command)));
        assert!(spool.is_empty() && files() == 0);
        assert_eq!((0..).find(|number| spool.push(&command(*number), 200 * weight).is_err()), Some(200));
        drop(spool);
        assert_eq!(files(), 0);
    }

    #[test]
    fn a_damaged_command_is_an_error() {
        // The length, the checksum and the command.
        for offset in 0..16 {
            let directory = tempfile::tempdir().unwrap();
            let mut spool = Spool::new(directory.path(), Id::from(1), 1 << 20);
            spool.push(&command(7), 0).unwrap();
            let segment = &mut spool.segments[0];
            segment.writer.flush().unwrap();
            let mut bytes = fs::read(&segment.path).unwrap();
            bytes[offset] ^= 1;
            fs::write(&segment.path, bytes).unwrap();
            assert!(spool.pop(1).unwrap_err().to_string().ends_with("is damaged"));
        }
    }

    #[test]
    fn only_the_files_of_spools_are_leftovers() {
        let directory = tempfile::tempdir().unwrap();
        let paths =
            ["transfer-1.tmp", "transfer-1-7.tmp", "transfer-funds.tmp"].map(|name| directory.path().join(name));
        paths.iter().for_each(|path| fs::write(path, "").unwrap());
        remove_leftovers(directory.path());
        assert_eq!(paths.map(|path| path.exists()), [false, false, true]);
    }
}
