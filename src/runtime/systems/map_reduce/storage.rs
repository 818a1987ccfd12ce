//! The storage of a job's input and output: a shared file system, or GFS.

use super::data::Output;
use super::error::at;
use super::files::{self, SUCCESS, TEMPORARY};
use super::input::MIXED;
use super::{Data, Error};
use crate::replication::gfs::Error::{Exists, NotFound};
use crate::runtime::env::private;
use crate::runtime::systems::gfs;
use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{self, BufWriter, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The size of a transfer to or from GFS.
const TRANSFER_BYTES: usize = 4 << 20;

/// The number of bytes by which the format of a file is recognized.
const HEAD_BYTES: usize = 16;

/// The prefix of the temporary file by which a coordinator claims an output directory.
const CLAIM: &str = "_claim-";

type VisitRecord<'a> = &'a mut dyn FnMut(u64, &[u8]) -> io::Result<()>;

pub(super) type Writer<'a> = Box<dyn FnOnce(&mut BufWriter<File>) -> io::Result<()> + 'a>;

/// The operations on a job's files. They block. [`Output`] documents those on the output.
pub(super) trait Storage: Send + Sync {
    /// Returns the path in a form that means the same to every process.
    fn absolute(&self, path: &Path) -> io::Result<PathBuf>;
    /// Returns the files for which an input stands, with their lengths.
    fn list(&self, input: &Path) -> io::Result<Vec<(PathBuf, u64)>>;
    /// Returns a reader from `offset` on, and the length of the file.
    fn open(&self, path: &Path, offset: u64) -> io::Result<(Box<dyn Read>, u64)>;
    /// Returns the first bytes of a file.
    fn head(&self, path: &Path) -> io::Result<Vec<u8>>;
    fn entries(&self, output: &Output) -> io::Result<Vec<String>>;
    fn set_marker(&self, output: &Output, name: &str, exists: bool) -> io::Result<()>;
    fn write(&self, output: &Output, name: &str, scratch: &Path, write: Writer<'_>) -> io::Result<()>;
    fn commit(&self, output: &Output, partition: u32, attempt: &Data) -> io::Result<()>;
    fn finish(&self, output: &Output, succeeded: bool) -> io::Result<()>;

    /// Returns `true` if files may have appended records.
    fn supports_records(&self) -> bool {
        false
    }

    fn has_records(&self, _path: &Path) -> io::Result<bool> {
        Ok(false)
    }

    /// Visits each distinct record that begins before `end`, with the offset of its content.
    fn records(&self, _path: &Path, _end: u64, _visit: VisitRecord<'_>) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// Claims an empty output directory for the coordinator with this ID. Of two that try at once, at least one sees
    /// the other's claim.
    fn prepare(&self, output: &Output, coordinator: u64) -> Result<(), Error> {
        let (name, temporary) = (format!("{CLAIM}{coordinator:x}"), format!("{TEMPORARY}/"));
        let check = || {
            let entries = self.entries(output)?;
            let is_foreign =
                |it: &&String| it.strip_prefix(&temporary).is_some_and(|it| it.starts_with(CLAIM) && it != name);
            if entries.iter().any(|entry| entry == SUCCESS) {
                Err(Error::OutputComplete(output.0.clone()))
            } else if let Some(claim) = entries.iter().find(is_foreign) {
                Err(Error::OutputInUse(output.0.join(claim)))
            } else if entries.iter().any(|entry| !entry.starts_with(&temporary)) {
                Err(Error::OutputNotEmpty(output.0.clone()))
            } else {
                Ok(())
            }
        };
        check()?;
        self.set_marker(output, &name, true)?;
        check().inspect_err(|_| _ = self.set_marker(output, &name, false))
    }
}

/// Returns the storage of a job. It must be called in a tokio runtime.
pub(super) fn select(is_in_gfs: bool, client: Option<&gfs::Client>) -> io::Result<Arc<dyn Storage>> {
    match client {
        _ if !is_in_gfs => Ok(Arc::new(Local)),
        Some(client) => Ok(Arc::new(Gfs { client: client.clone(), runtime: tokio::runtime::Handle::current() })),
        None => Err(io::Error::other("the job's files are in GFS: give the client and every executor a GFS client")),
    }
}

/// A file system that all processes share.
pub(super) struct Local;

impl Storage for Local {
    fn absolute(&self, path: &Path) -> io::Result<PathBuf> {
        files::absolute(path)
    }

    fn list(&self, input: &Path) -> io::Result<Vec<(PathBuf, u64)>> {
        let with_length = |file: PathBuf| match fs::metadata(&file).map_err(at(&file))? {
            metadata if metadata.is_file() => Ok((files::absolute(&file)?, metadata.len())),
            _ => Err(not_regular(&file)),
        };
        files::list(input).map_err(at(input))?.into_iter().map(with_length).collect()
    }

    fn open(&self, path: &Path, offset: u64) -> io::Result<(Box<dyn Read>, u64)> {
        let mut file = File::open(path)?;
        let length = file.metadata()?.len();
        file.seek(SeekFrom::Start(offset))?;
        Ok((Box::new(file), length))
    }

    fn head(&self, path: &Path) -> io::Result<Vec<u8>> {
        let mut head = Vec::new();
        File::open(path)?.take(HEAD_BYTES as u64).read_to_end(&mut head).map(|_| head)
    }

    fn entries(&self, output: &Output) -> io::Result<Vec<String>> {
        output.entries()
    }

    fn set_marker(&self, output: &Output, name: &str, exists: bool) -> io::Result<()> {
        output.set_marker(name, exists)
    }

    fn write(&self, output: &Output, name: &str, _scratch: &Path, write: Writer<'_>) -> io::Result<()> {
        output.write(name, write)
    }

    fn commit(&self, output: &Output, partition: u32, attempt: &Data) -> io::Result<()> {
        output.commit(partition, attempt)
    }

    fn finish(&self, output: &Output, succeeded: bool) -> io::Result<()> {
        output.finish(succeeded)
    }
}

fn not_regular(path: &Path) -> io::Error {
    at(path)(io::Error::other("an input must be a regular file, or a directory of them"))
}

#[derive(Clone)]
struct Gfs {
    client: gfs::Client,
    runtime: tokio::runtime::Handle,
}

/// The paths of a job have passed [`Storage::absolute`], so they are text.
fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

fn child(Output(directory): &Output, name: &str) -> String {
    format!("{}/{name}", text(directory))
}

impl Gfs {
    fn wait<T>(&self, operation: impl Future<Output = Result<T, gfs::Error>>) -> io::Result<T> {
        self.runtime.block_on(operation).map_err(io::Error::other)
    }

    fn find(&self, path: &str) -> io::Result<Option<gfs::File>> {
        match self.runtime.block_on(self.client.open(path)) {
            Err(error) if error.reason() == Some(NotFound) => Ok(None),
            file => file.map(Some).map_err(io::Error::other),
        }
    }
}

impl Storage for Gfs {
    fn absolute(&self, path: &Path) -> io::Result<PathBuf> {
        let text = path.to_str().ok_or(io::Error::other("the path must be valid UTF-8")).map_err(at(path))?;
        text.parse::<crate::replication::gfs::Path>().map_err(io::Error::other).map_err(at(path))?;
        Ok(path.into())
    }

    fn list(&self, input: &Path) -> io::Result<Vec<(PathBuf, u64)>> {
        let input = text(&self.absolute(input)?);
        let mut paths = vec![input.clone()];
        if self.find(&input)?.is_none() {
            let below = self.wait(self.client.list(&input))?;
            // With nothing below it, the input stays a file, which is reported as missing.
            if !below.is_empty() {
                paths = below.into_iter().filter(|path| !path[input.len() + 1..].starts_with(['_', '.'])).collect();
            }
        }
        let with_length = |path: String| match path.get(input.len() + 1..) {
            Some(name) if name.contains('/') => Err(not_regular(Path::new(&path))),
            _ => Ok((PathBuf::from(&path), self.wait(async { self.client.open(&path).await?.length().await })?)),
        };
        paths.into_iter().map(with_length).collect()
    }

    fn open(&self, path: &Path, offset: u64) -> io::Result<(Box<dyn Read>, u64)> {
        let file = self.wait(self.client.open(&text(path)))?;
        let length = self.wait(file.length())?;
        Ok((Box::new(Reader { gfs: self.clone(), file, offset, length, buffer: io::Cursor::default() }), length))
    }

    fn head(&self, path: &Path) -> io::Result<Vec<u8>> {
        let (file, mut head) = (self.wait(self.client.open(&text(path)))?, Vec::new());
        self.wait(file.read_at(0, HEAD_BYTES, &mut head)).map(|_| head)
    }

    fn supports_records(&self) -> bool {
        true
    }

    fn has_records(&self, path: &Path) -> io::Result<bool> {
        let file = self.wait(self.client.open(&text(path)))?;
        Ok(self.wait(self.wait(file.records())?.next())?.is_some())
    }

    fn records(&self, path: &Path, end: u64, visit: VisitRecord<'_>) -> io::Result<()> {
        let file = self.wait(self.client.open(&text(path)))?;
        let (mut records, mut seen) = (self.wait(file.records())?, HashMap::new());
        while let Some(record) = self.wait(records.next())?.filter(|record| record.offset < end) {
            let (block, bit) = record.id.in_bitmap();
            let bits: &mut u64 = seen.entry(block).or_default();
            if std::mem::replace(bits, *bits | bit) & bit == 0 {
                visit(record.offset + gfs::RECORD_HEADER_BYTES as u64, &record.bytes)?;
            }
        }
        if records.has_skipped_data() { Err(io::Error::other(MIXED)) } else { Ok(()) }
    }

    /// A file with the path of the directory counts as an entry.
    fn entries(&self, output: &Output) -> io::Result<Vec<String>> {
        let directory = text(&output.0);
        let below = self.wait(self.client.list(&directory))?.into_iter().map(|path| path[directory.len() + 1..].into());
        Ok(below.chain(self.find(&directory)?.map(|_| String::new())).collect())
    }

    fn set_marker(&self, output: &Output, name: &str, exists: bool) -> io::Result<()> {
        let path = child(output, &format!("{TEMPORARY}/{name}"));
        match (exists, self.find(&path)?) {
            (true, None) => self.wait(self.client.create(&path)).map(drop),
            (false, Some(_)) => self.wait(self.client.delete(&path)),
            _ => Ok(()),
        }
    }

    /// The output goes to a local file first, because a reduce writes in small pieces.
    fn write(&self, output: &Output, name: &str, scratch: &Path, write: Writer<'_>) -> io::Result<()> {
        let (local, path) = (scratch.join("output"), child(output, &format!("{TEMPORARY}/{name}")));
        let mut writer = BufWriter::with_capacity(1 << 16, private::create_file(&local).map_err(at(&local))?);
        write(&mut writer)?;
        writer.into_inner().map_err(io::Error::from).map_err(at(&local))?;
        // Another cluster of workers may have left an attempt with this name.
        if self.find(&path)?.is_some() {
            self.wait(self.client.delete(&path))?;
        }
        let (mut source, file) = (File::open(&local).map_err(at(&local))?, self.wait(self.client.create(&path))?);
        let (mut offset, mut buffer) = (0, Vec::new());
        while source.by_ref().take(TRANSFER_BYTES as u64).read_to_end(&mut buffer).map_err(at(&local))? > 0 {
            self.wait(file.write_at(offset, &buffer))?;
            offset += buffer.len() as u64;
            buffer.clear();
        }
        Ok(())
    }

    fn commit(&self, output: &Output, partition: u32, attempt: &Data) -> io::Result<()> {
        let from = child(output, &format!("{TEMPORARY}/{}", attempt.attempt()?.file_name()));
        let to = child(output, &Output::part_name(partition));
        if self.find(&to)?.is_some() { Ok(()) } else { self.wait(self.client.rename(&from, &to)) }
    }

    fn finish(&self, output: &Output, succeeded: bool) -> io::Result<()> {
        for path in self.wait(self.client.list(&child(output, TEMPORARY)))? {
            _ = self.wait(self.client.delete(&path));
        }
        match succeeded.then(|| self.runtime.block_on(self.client.create(&child(output, SUCCESS)))) {
            Some(Err(error)) if error.reason() != Some(Exists) => Err(io::Error::other(error)),
            _ => Ok(()),
        }
    }
}

struct Reader {
    gfs: Gfs,
    file: gfs::File,
    offset: u64,
    length: u64,
    buffer: io::Cursor<Vec<u8>>,
}

impl Read for Reader {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        if self.buffer.position() == self.buffer.get_ref().len() as u64 {
            let bytes = self.length.saturating_sub(self.offset).min(TRANSFER_BYTES as u64) as usize;
            self.buffer.set_position(0);
            self.buffer.get_mut().clear();
            self.offset += self.gfs.wait(self.file.read_at(self.offset, bytes, self.buffer.get_mut()))? as u64;
        }
        self.buffer.read(target)
    }
}
