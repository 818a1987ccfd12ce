//! The sending side of a state transfer.

use super::spool::Spool;
use crate::runtime::codec::Encoding;
use crate::runtime::env::{Tunable, invariant};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::log::transfer::{Cursor, Item};
use crate::runtime::replica::values::encoding::{Blob, Chunks, Values};
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tag::Tag;
use std::time::Duration;
use tokio::time::Instant;

/// The time without a request after which a transfer to an unreachable peer is given up.
const IDLE: Tunable<Duration> =
    Tunable::new("idle transfer timeout", Duration::from_secs(60), Duration::from_secs(2)..=Duration::from_secs(20));

/// A snapshot, and the commands that the machine has applied since.
pub(super) struct Source {
    pub index: u64,
    pub version: u32,
    pub chunks: Chunks<'static>,
    pub commands: Values,
}

pub(super) struct Sender {
    /// The last item, which may be requested again.
    last: (Cursor, Item),
    requested: Instant,
    version: u32,
    /// The rest of the snapshot.
    chunks: Option<Chunks<'static>>,
    commands: Values,
    /// The bytes of the source that were sent.
    sent: u64,
    /// The commands since the transfer began, until the receiver has caught up.
    spool: Option<Spool>,
}

impl Sender {
    pub fn new(cursor: Cursor, source: Source, numbering: Numbering, spool: Spool) -> Self {
        let Source { index, version, chunks, commands } = source;
        let tag = Tag::new(version, Encoding::Cbor);
        let begin = if numbering.is_empty() {
            Item::BeginVersion(index, tag)
        } else {
            Item::BeginRenumbered(index, tag, numbering)
        };
        let (last, requested) = ((cursor, begin), Instant::now());
        Sender { last, requested, version, chunks: Some(chunks), commands, spool: Some(spool), sent: 0 }
    }

    pub fn serves(&self, cursor: Cursor) -> bool {
        self.last.0.transfer == cursor.transfer
    }

    pub fn is_idle(&self) -> bool {
        self.requested.elapsed() > IDLE.get()
    }

    /// Records a command that the machine has applied. Returns whether the transfer can go on.
    ///
    /// Once more bytes wait than the snapshot had, the follower is not catching up, and a new snapshot is cheaper.
    pub fn record(&mut self, version: u32, command: &Blob) -> bool {
        if version != self.version {
            // The receiver needs the log to know the version of a command.
            self.spool = None;
        }
        let recorded = self.spool.as_mut().map_or(Ok(()), |spool| spool.push(command, self.sent));
        recorded.inspect_err(|error| tracing::error!("snapshot transfer aborted: {error}")).is_ok()
    }

    /// Returns the requested item, of about `size` bytes, unless the request is out of date.
    pub fn item(&mut self, cursor: Cursor, size: u64) -> Result<Option<Item>, MachineError> {
        self.requested = Instant::now();
        if cursor.item == self.last.0.item + 1 {
            let item = self.next(size)?;
            invariant!(may_follow(&self.last.1, &item, size), "{item:?} must not follow {:?}", self.last.1);
            self.last = (cursor, item);
        }
        Ok((cursor == self.last.0).then(|| self.last.1.clone()))
    }

    fn next(&mut self, size: u64) -> Result<Item, MachineError> {
        if let Some(mut chunks) = self.chunks.take() {
            let Some(chunk) = chunks.next() else { return Ok(Item::EndOfSnapshot) };
            self.chunks = Some(chunks);
            return chunk.inspect(|chunk| self.sent += chunk.weight()).map(Item::Chunk);
        }
        let (mut commands, end) = (Vec::new(), self.sent + size);
        while self.sent < end
            && let Some(command) = self.commands.next()
        {
            let command = Blob::from(&command?[..]);
            self.sent += command.weight();
            commands.push(command);
        }
        if !commands.is_empty() {
            return Ok(Item::Commands(commands));
        }
        let Some(mut spool) = self.spool.take() else { return Ok(Item::End) };
        Ok(match spool.pop(size) {
            Ok(commands) => {
                self.spool = (!spool.is_empty()).then_some(spool);
                Item::Commands(commands)
            }
            Err(error) => {
                tracing::error!("snapshot transfer aborted: cannot read its commands: {error}");
                Item::End
            }
        })
    }
}

/// Returns whether a transfer with chunks of at most `size` bytes may have these two items in a row.
fn may_follow(last: &Item, next: &Item, size: u64) -> bool {
    let is_in_snapshot =
        matches!(last, Item::Begin(_) | Item::BeginVersion(..) | Item::BeginRenumbered(..) | Item::Chunk(_));
    match next {
        Item::Chunk(chunk) => is_in_snapshot && (1..=size).contains(&(chunk.bytes().len() as u64)),
        Item::EndOfSnapshot => is_in_snapshot,
        Item::Commands(_) => matches!(last, Item::EndOfSnapshot | Item::Commands(_)),
        Item::End => !is_in_snapshot,
        Item::Begin(_) | Item::BeginVersion(..) | Item::BeginRenumbered(..) | Item::Unknown => false,
    }
}
