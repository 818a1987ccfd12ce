//! The splits of a job's input, and its output in a file system that all processes share.

use super::data::{Output, Split};
use super::error::at;
use super::storage::Storage;
use super::{Data, Error, Record};
use crate::batch::map_reduce::coordinator::Refusal;
use crate::batch::map_reduce::splits;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, ErrorKind, Read};
use std::num::NonZeroU64;
use std::ops::Range;
use std::path::{Path, PathBuf};

/// The length of the longest line, in bytes, including its line ending.
pub const LINE_BYTES_MAX: usize = 16 << 20;

pub(super) const TEMPORARY: &str = "_temporary";
pub(super) const SUCCESS: &str = "_SUCCESS";

/// Returns the path in a form that means the same to every process, and that can be sent to it.
pub(super) fn absolute(path: &Path) -> io::Result<PathBuf> {
    let path = std::path::absolute(path).map_err(at(path))?;
    match path.to_str() {
        Some(_) => Ok(path),
        None => Err(at(&path)(io::Error::other("the path must be valid UTF-8: rename the file"))),
    }
}

/// Divides files into splits. A directory stands for its files, except those whose names begin with `_` or `.`.
pub(super) fn split(
    storage: &dyn Storage,
    inputs: &[PathBuf],
    size: NonZeroU64,
    partitions: u32,
) -> Result<Vec<Split>, Error> {
    let mut files = Vec::new();
    for input in inputs {
        files.extend(storage.list(input)?);
    }
    let count = files.iter().fold(0_u64, |count, (_, bytes)| count.saturating_add(bytes.div_ceil(size.get())));
    if let Some(refusal) = Refusal::of_size(count.try_into().unwrap_or(usize::MAX), partitions) {
        return Err(Error::Refused(refusal));
    }
    let of_file = |(file, file_bytes): (PathBuf, u64)| {
        splits(file_bytes, size).map(move |Range { start, end }| Split { file: file.clone(), file_bytes, start, end })
    };
    Ok(files.into_iter().flat_map(of_file).collect())
}

pub(super) fn list(input: &Path) -> io::Result<Vec<PathBuf>> {
    if !input.is_dir() {
        return Ok(vec![input.to_path_buf()]);
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(input)? {
        let entry = entry?;
        if !matches!(entry.file_name().as_encoded_bytes().first(), Some(b'_' | b'.')) {
            files.push(entry.path());
        }
    }
    files.sort();
    Ok(files)
}

impl Split {
    /// Calls `visit` with each line. Its errors get the file and the offset.
    pub(super) fn read(
        &self,
        storage: &dyn Storage,
        mut visit: impl FnMut(Record<'_>) -> io::Result<()>,
    ) -> io::Result<()> {
        let mut offset = self.start;
        let mut read = || {
            // The previous byte shows whether a line begins exactly at the start.
            let first = self.start.saturating_sub(1);
            let ((file, now), before) = (storage.open(&self.file, first)?, self.file_bytes);
            if now != before {
                let rule = "input must not change while a job runs";
                return Err(io::Error::other(format!("the file has {now} bytes, but had {before}: {rule}")));
            }
            let mut reader = BufReader::with_capacity(1 << 16, file);
            if self.start > 0 {
                offset = first + reader.by_ref().take(self.end - first).skip_until(b'\n')? as u64;
            }
            let mut buffer = Vec::new();
            while offset < self.end {
                buffer.clear();
                let bytes = reader.by_ref().take(LINE_BYTES_MAX as u64 + 1).read_until(b'\n', &mut buffer)?;
                if bytes == 0 {
                    return Err(ErrorKind::UnexpectedEof.into());
                }
                if bytes > LINE_BYTES_MAX {
                    return Err(io::Error::other(format!("a line must have at most {LINE_BYTES_MAX} bytes: break it")));
                }
                let line = buffer.strip_suffix(b"\r\n").or(buffer.strip_suffix(b"\n")).unwrap_or(&buffer);
                visit(Record { line, file: &self.file, offset })?;
                offset += bytes as u64;
            }
            Ok(())
        };
        read().map_err(|error| io::Error::other(format!("{}, offset {offset}: {error}", self.file.display())))
    }
}

impl Output {
    /// Creates the directory, unless it has files already.
    pub fn prepare(&self) -> Result<(), Error> {
        let Output(directory) = self;
        fs::create_dir_all(directory).map_err(at(directory))?;
        if directory.join(SUCCESS).exists() {
            return Err(Error::OutputComplete(directory.clone()));
        }
        for entry in fs::read_dir(directory).map_err(at(directory))? {
            if entry.map_err(at(directory))?.file_name() != TEMPORARY {
                return Err(Error::OutputNotEmpty(directory.clone()));
            }
        }
        Ok(fs::create_dir_all(directory.join(TEMPORARY)).map_err(at(directory))?)
    }

    /// Writes the output of an attempt durably, under a name that readers ignore. This fails once the job has ended.
    pub fn write(&self, name: &str, write: impl FnOnce(&mut BufWriter<File>) -> io::Result<()>) -> io::Result<()> {
        let directory = self.0.join(TEMPORARY);
        let path = directory.join(name);
        let mut file = BufWriter::with_capacity(1 << 16, File::create(&path).map_err(at(&path))?);
        write(&mut file)?;
        file.into_inner().map_err(io::Error::from).and_then(|file| file.sync_all()).map_err(at(&path))?;
        sync(&directory)
    }

    /// Returns the path of a committed partition.
    pub fn part(&self, partition: u32) -> PathBuf {
        self.0.join(Self::part_name(partition))
    }

    pub fn part_name(partition: u32) -> String {
        format!("part-{partition:05}")
    }

    /// Makes the output of an attempt visible, unless that has happened before a restart.
    pub fn commit(&self, partition: u32, output: &Data) -> io::Result<()> {
        let (from, to) = (self.0.join(TEMPORARY).join(output.attempt()?.file_name()), self.part(partition));
        if to.exists() { Ok(()) } else { fs::rename(&from, to).map_err(at(&from)) }
    }

    /// Removes the output of all other attempts, and marks the directory as complete if the job has succeeded.
    pub fn finish(&self, succeeded: bool) -> io::Result<()> {
        sync(&self.0)?;
        // A backup that is still running may add its file meanwhile. What remains is harmless.
        _ = fs::remove_dir_all(self.0.join(TEMPORARY));
        if succeeded {
            let marker = self.0.join(SUCCESS);
            File::create(&marker).map_err(at(&marker))?;
        }
        sync(&self.0)
    }
}

/// Makes the entries of a directory durable, where the platform can.
fn sync(directory: &Path) -> io::Result<()> {
    if cfg!(unix) { File::open(directory).and_then(|file| file.sync_all()).map_err(at(directory)) } else { Ok(()) }
}
