//! The sending side of a state transfer.

use crate::quorum::ProcessSet;
use crate::runtime::replica::MachineError;
use crate::runtime::replica::encoding::Blob;
use crate::runtime::replica::transfer::{Cursor, Item};
use crate::runtime::store::disk::private_file;
use stateright::actor::Id;
use std::fs::{self, File};
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The time without a request after which a transfer is given up.
const ABANDONED: Duration = Duration::from_secs(60);

type Chunks = Box<dyn Iterator<Item = Result<Blob, MachineError>>>;

pub(super) struct Sender {
    /// The last item, which may be requested again.
    last: (Cursor, Item),
    requested: Instant,
    /// The rest of the snapshot.
    chunks: Option<Chunks>,
    /// The commands since the snapshot, until the receiver has caught up.
    spool: Option<Spool>,
}

impl Sender {
    pub fn new(cursor: Cursor, index: u64, chunks: Chunks, directory: &Path, peer: Id) -> io::Result<Self> {
        let spool = Some(Spool::create(spool_path(directory, peer.into()))?);
        Ok(Sender { last: (cursor, Item::Begin(index)), requested: Instant::now(), chunks: Some(chunks), spool })
    }

    /// Removes the files of transfers that a crash has interrupted.
    pub fn remove_leftovers(directory: &Path) {
        (0..ProcessSet::LIMIT).for_each(|peer| _ = fs::remove_file(spool_path(directory, peer)));
    }

    pub fn serves(&self, cursor: Cursor) -> bool {
        self.last.0.transfer == cursor.transfer
    }

    pub fn is_abandoned(&self) -> bool {
        self.requested.elapsed() > ABANDONED
    }

    /// Records a command that the machine has applied. Returns whether the transfer can go on.
    pub fn record(&mut self, command: &Blob) -> bool {
        let recorded = self.spool.as_mut().map_or(Ok(()), |spool| spool.push(command));
        recorded.inspect_err(|error| tracing::error!("snapshot transfer aborted: {error}")).is_ok()
    }

    /// Returns the requested item, of about `size` bytes, unless the request is out of date.
    pub fn item(&mut self, cursor: Cursor, size: u64) -> Result<Option<Item>, MachineError> {
        self.requested = Instant::now();
        if cursor.item == self.last.0.item + 1 {
            self.last = (cursor, self.next(size)?);
        }
        Ok((cursor == self.last.0).then(|| self.last.1.clone()))
    }

    fn next(&mut self, size: u64) -> Result<Item, MachineError> {
        if let Some(mut chunks) = self.chunks.take() {
            let Some(chunk) = chunks.next() else { return Ok(Item::EndOfSnapshot) };
            self.chunks = Some(chunks);
            return chunk.map(Item::Chunk);
        }
        let Some(mut spool) = self.spool.take() else { return Ok(Item::End) };
        Ok(match spool.pop(size) {
            Ok(commands) => {
                self.spool = (spool.unread > 0).then_some(spool);
                Item::Commands(commands)
            }
            Err(error) => {
                tracing::error!("cannot read {}: {error}", spool.path.display());
                Item::End
            }
        })
    }
}

fn spool_path(directory: &Path, peer: usize) -> PathBuf {
    directory.join(format!("transfer-{peer}.tmp"))
}

/// A queue of commands in a temporary file.
struct Spool {
    path: PathBuf,
    writer: BufWriter<File>,
    reader: BufReader<File>,
    unread: u64,
}

impl Spool {
    fn create(path: PathBuf) -> io::Result<Self> {
        let writer = BufWriter::new(private_file().write(true).create(true).truncate(true).open(&path)?);
        Ok(Spool { writer, reader: BufReader::new(File::open(&path)?), path, unread: 0 })
    }

    fn push(&mut self, command: &Blob) -> io::Result<()> {
        self.unread += 1;
        self.writer.write_all(&(command.bytes().len() as u32).to_le_bytes())?;
        self.writer.write_all(command.bytes())
    }

    /// Takes commands until they have `size` bytes.
    fn pop(&mut self, size: u64) -> io::Result<Vec<Blob>> {
        self.writer.flush()?;
        let (mut commands, mut bytes) = (Vec::new(), 0);
        while self.unread > 0 && bytes < size {
            let mut length = [0; 4];
            self.reader.read_exact(&mut length)?;
            let mut command = vec![0; u32::from_le_bytes(length) as usize];
            self.reader.read_exact(&mut command)?;
            let command = Blob::from(command.as_slice());
            bytes += command.weight();
            commands.push(command);
            self.unread -= 1;
        }
        Ok(commands)
    }
}

impl Drop for Spool {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}
