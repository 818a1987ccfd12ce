//! The file format of backups and of [journals](super::journal).
//!
//! A file consists of [frames](crate::runtime::store::frames). The chunks of a snapshot follow the [`Header`], and an
//! empty frame ends them. In a journal, each further frame holds commands. Each value is CBOR or embedded postcard.

use crate::runtime::codec::{Encoding, Format};
use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::invariant;
use crate::runtime::migrate;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::{Blob, OwnedChunks, Undecodable};
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::store::disk::{Draft, create_file, replace_file, sync_parent};
use crate::runtime::store::frames::{DAMAGED, FORMAT, Frames, fill_sector, write_frame, write_header};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::iter;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Header {
    format: u32,
    #[serde(rename = "version")]
    pub tag: Tag,
    /// The position of the last command in the snapshot.
    pub index: u64,
    /// Only a backup has this.
    pub backup: Option<Provenance>,
    /// In a journal, a random number that changes whenever its state does not follow from the previous file's. It ties
    /// a [digest](super::recorded_digest) to the journal. It is 0 in other files, and in those of Synod 0.1.1.
    #[serde(default)]
    pub lineage: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Provenance {
    /// A random number that identifies the backup.
    pub id: u64,
    /// The length of the cluster's log.
    pub log_index: u64,
    pub types: Format,
    /// The replicated time, which a machine on disk does not have in its snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<u64>,
    /// The jumps of the indices, if the cluster was restored itself.
    #[serde(default, skip_serializing_if = "Numbering::is_empty")]
    pub numbering: Numbering,
}

impl Header {
    pub fn new(version: u32, index: u64, backup: Option<Provenance>) -> Self {
        Header { format: FORMAT, tag: Tag::new(version, Encoding::Cbor), index, backup, lineage: 0 }
    }

    pub fn of_journal(version: u32, index: u64, lineage: u64) -> Self {
        Header { lineage, ..Header::new(version, index, None) }
    }
}

/// Writes a file, and returns its length. The error of a chunk is returned within an I/O error.
fn write(
    to: &mut dyn Write,
    header: &Header,
    chunks: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
    commands: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
) -> io::Result<u64> {
    let mut to = BufWriter::new(to);
    let mut bytes = write_header(&mut to, header)?;
    for chunk in chunks.chain([Ok([][..].into())]).chain(commands) {
        bytes += write_frame(&mut to, chunk.map_err(io::Error::other)?.bytes())?;
    }
    if header.backup.is_none() {
        bytes = fill_sector(&mut to, bytes)?;
    }
    to.flush().map(|()| bytes)
}

/// The next file of a journal, which is written in steps.
pub(crate) struct Rewrite {
    draft: Draft,
    pub header: Header,
    chunks: iter::Fuse<OwnedChunks>,
    /// The unwritten frames that follow the chunks.
    pub frames: VecDeque<Blob>,
    pub length: u64,
    pub snapshot_length: u64,
}

impl Rewrite {
    pub fn begin(file: &Medium, header: Header, chunks: OwnedChunks) -> io::Result<Self> {
        let (draft, frames) = (Draft::create(&file.0)?, [Blob::from(&[][..])].into());
        Ok(Rewrite { draft, header, chunks: chunks.fuse(), frames, length: 0, snapshot_length: 0 })
    }

    /// Writes about `bytes` more. If that was all, replaces the journal's file and returns `true`.
    pub fn advance(&mut self, bytes: u64) -> io::Result<bool> {
        self.draft.write(&mut |file| {
            let mut to = BufWriter::new(file);
            if self.length == 0 {
                self.length = write_header(&mut to, &self.header)?;
                self.snapshot_length = self.length;
            }
            let end = self.length.saturating_add(bytes);
            while self.length <= end && !self.frames.is_empty() {
                if let Some(chunk) = self.chunks.next() {
                    self.length += write_frame(&mut to, chunk.map_err(io::Error::other)?.bytes())?;
                    self.snapshot_length = self.length;
                } else if let Some(frame) = self.frames.pop_front() {
                    self.length += write_frame(&mut to, frame.bytes())?;
                }
            }
            if self.frames.is_empty() {
                self.length = fill_sector(&mut to, self.length)?;
            }
            to.flush()
        })?;
        if self.frames.is_empty() { self.draft.commit().map(|()| true) } else { Ok(false) }
    }
}

pub(crate) struct Reader(Frames);

impl Reader {
    pub fn open(from: Box<dyn Read>) -> Result<(Header, Self), MachineError> {
        let (header, frames) = migrate::state_file::open(from)?;
        Ok((Header::deserialize(header)?, Reader(frames)))
    }

    /// Returns the end of the last intact frame.
    pub fn position(&self) -> u64 {
        self.0.position()
    }

    /// Returns the chunks of the snapshot.
    pub fn chunks(&mut self) -> impl Iterator<Item = Result<Blob, MachineError>> {
        let mut next = || -> Result<_, MachineError> {
            Ok(Some(self.0.read()?.ok_or(DAMAGED)?).filter(|chunk| !chunk.is_empty()).map(|chunk| chunk[..].into()))
        };
        iter::from_fn(move || next().transpose()).fuse()
    }

    /// Returns the next frame of a journal that is not empty.
    pub fn commands(&mut self) -> io::Result<Option<Vec<u8>>> {
        iter::from_fn(|| self.0.read().transpose()).find(|frame| !frame.as_ref().is_ok_and(Vec::is_empty)).transpose()
    }
}

/// The path of a file in this format.
#[derive(Clone, Debug, Default)]
pub(crate) struct Medium(pub PathBuf);

impl Medium {
    /// Opens the file if it exists, and makes it durable: after a crash of the process it may be in the page cache.
    pub fn open(&self) -> Result<Option<(Header, Reader)>, MachineError> {
        let file = match File::open(&self.0, Mode::Write) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            file => file?,
        };
        file.sync_data().and_then(|()| sync_parent(&self.0))?;
        Reader::open(Box::new(BufReader::new(file))).map(Some)
    }

    /// Syncs what a crashed process has left in the page cache, before the file is first used.
    ///
    /// After a failed sync, reads still return data that no later sync writes. A copy then replaces the file.
    pub fn sync_or_rewrite(&self) -> io::Result<()> {
        match File::open(&self.0, Mode::Write) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            file => file?.sync_data().or_else(|_| self.copy_to(&self.0)),
        }
    }

    /// Replaces the file atomically and durably, and returns its length.
    pub fn replace(
        &self,
        header: &Header,
        chunks: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
    ) -> io::Result<u64> {
        self.replace_journal(header, chunks, &mut iter::empty())
    }

    /// Like [`replace`](Self::replace), with frames of commands.
    pub fn replace_journal(
        &self,
        header: &Header,
        chunks: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
        commands: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
    ) -> io::Result<u64> {
        let mut length = 0;
        replace_file(&self.0, &mut |file| write(file, header, chunks, commands).map(|it| length = it))?;
        invariant!(!fs::exists(&self.0) || invariant::is_durable(&self.0), "{:?} must be durable", self.0);
        Ok(length)
    }

    /// Writes a frame at `position` durably, and drops what was there. Returns the new length.
    pub fn append(&self, position: u64, content: &[u8]) -> io::Result<u64> {
        let mut file = File::open(&self.0, Mode::Write)?;
        let written = file.truncate(position).and_then(|()| write_frame(&mut file, content));
        let length = written.and_then(|bytes| fill_sector(&mut file, position + bytes));
        // After a failed sync, the page cache may show a frame that the disk lacks.
        length.and_then(|length| file.sync_data().map(|()| length)).inspect_err(|_| _ = file.truncate(position))
    }

    /// Copies the file durably, if it exists.
    pub fn copy_to(&self, path: &Path) -> io::Result<()> {
        let mut from = match File::open(&self.0, Mode::Read) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            from => from?,
        };
        replace_file(path, &mut |to| io::copy(&mut from, to).map(drop))
    }

    pub fn remove(&self) -> io::Result<()> {
        match fs::remove_file(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed,
        }
    }

    /// Adds the file's name to an error.
    pub fn named(&self, error: MachineError) -> MachineError {
        let file = self.0.display();
        match error.downcast_ref() {
            Some(Undecodable(cause)) => Undecodable(format!("{file}: {cause}")).into(),
            None => format!("{file}: {error}").into(),
        }
    }
}

/// Writes a backup to a new file.
pub(crate) fn create_backup(
    file: &Path,
    header: &Header,
    chunks: &mut dyn Iterator<Item = Result<Blob, MachineError>>,
) -> io::Result<()> {
    create_file(file, &mut |to| write(to, header, chunks, &mut iter::empty()).map(drop))
}

/// Opens a backup, and returns the reader of its chunks.
pub(crate) fn open_backup(file: &Path) -> Result<(Header, Provenance, Reader), MachineError> {
    let (header, reader) = Reader::open(Box::new(BufReader::new(File::open(file, Mode::Read)?)))?;
    let provenance = header.backup.clone().ok_or("it is a replica's state file, not a backup")?;
    Ok((header, provenance, reader))
}
