//! The loop of the machine's thread.

use super::answers::Answers;
use super::mailbox::{Mailbox, Work};
use super::outputs::Outputs;
use super::receiver::Receiver;
use super::sender::Sender;
use super::spool::{self, Spool};
use crate::runtime::Encoding;
use crate::runtime::env::{self, lock};
use crate::runtime::replica::application::{Application, NoSpace, restore};
use crate::runtime::replica::call::{Action, Call, Committed, Export, Input, Task};
use crate::runtime::replica::encoding::{Blob, Chunks, Unencodable};
use crate::runtime::replica::error::catch_panic;
use crate::runtime::replica::format::tag;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::stand_in::Image;
use crate::runtime::replica::transfer::{Cursor, Item, Transfer};
use crate::runtime::replica::{Error, MachineError};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::iter;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::mpsc::RecvTimeoutError;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::time::Instant;

/// The time without work after which the machine is flushed, and after which a flush to a full disk is repeated.
const IDLE: Duration = Duration::from_secs(1);

/// The bytes of a chunk of a backup.
const EXPORTED: usize = 1 << 20;

pub(super) struct Thread<A: Application> {
    /// The outgoing transfers and the backups. They hold snapshots, which are dropped before the machine.
    senders: BTreeMap<Id, Sender>,
    exports: Vec<(Weak<Export>, Chunks<'static>)>,
    machine: A,
    applied: u64,
    /// The bytes of commands since the last flush.
    unflushed: u64,
    /// The time of the last flush, if it has found the disk full.
    full_since: Option<Instant>,
    outputs: Outputs<A>,
    answers: Answers<A::Output>,
    shared: Arc<Shared>,
    mailbox: Mailbox<A::Output>,
}

impl<A: Application> Thread<A> {
    pub fn new(machine: A, mailbox: Mailbox<A::Output>, answers: Answers<A::Output>) -> Self {
        let (shared, outputs, (senders, exports)) = (mailbox.shared.clone(), Outputs::new(), Default::default());
        let applied = shared.applied.load(Relaxed);
        Thread { senders, exports, machine, applied, unflushed: 0, full_since: None, outputs, answers, shared, mailbox }
    }

    /// Runs until the driver disconnects, or the machine fails.
    pub fn run(mut self) -> Result<(), Error> {
        spool::remove_leftovers(&self.shared.directory);
        loop {
            match self.mailbox.deferred.pop_front().map_or_else(|| self.mailbox.receive(IDLE), Ok) {
                Ok(Work::Committed(committed)) => self.on_committed(committed)?,
                Ok(Work::Local(call)) => self.perform(call).map_err(Error::machine)?,
                Ok(Work::Behind(peer, index)) => self.on_behind(peer, index).map_err(Error::machine)?,
                Ok(Work::Received(peer, Transfer::Fetch(at))) => match self.on_fetch(peer, at) {
                    Err(error) if error.is::<Unencodable>() => {
                        self.shared.note(error.to_string());
                        self.senders.remove(&peer);
                        self.mailbox.send(Input::Send(peer, Transfer::Item(at, Item::Unknown)));
                    }
                    served => served.map_err(Error::machine)?,
                },
                Ok(Work::Received(_, Transfer::Item(..))) => {}
                Err(RecvTimeoutError::Timeout) if self.unflushed == 0 => {}
                Err(RecvTimeoutError::Timeout) => self.flush().map_err(Error::machine)?,
                Err(RecvTimeoutError::Disconnected) if env::is_killed() => return Ok(()),
                Err(RecvTimeoutError::Disconnected) => return self.close().map_err(Error::machine),
            }
            self.answers.send();
            if self.full_since.is_some() {
                self.flush().map_err(Error::machine)?;
            }
            self.senders.retain(|peer, sender| !sender.is_idle() || self.shared.reachable().contains(*peer));
            self.exports.retain(|(export, _)| export.strong_count() > 0);
        }
    }

    /// A snapshot spares the next start a replay, which a changed `apply` would give another result.
    fn close(&mut self) -> Result<(), MachineError> {
        self.flush()?;
        if self.shared.members.deleted().is_none() {
            self.saving(A::checkpoint).unwrap_or_else(|error| tracing::warn!("{error}"));
        }
        Ok(())
    }

    fn on_committed(&mut self, committed: Committed<A::Output>) -> Result<(), Error> {
        let Committed { first, image, commands, mut proposals, reads } = committed;
        self.follow_encoding();
        if let Some(image) = image.filter(|image| image.index > self.applied) {
            self.install(image).map_err(Error::machine)?;
        }
        if first > self.applied + 1 {
            let (applied, stored) = (self.applied, first - 1);
            return Err(Error::LostState(format!("its machine had stored {stored} commands, and now has {applied}")));
        }
        // A retry in a session has the index of its first attempt.
        proposals.sort_by_key(|(index, _)| *index);
        let mut proposals = proposals.into_iter().peekable();
        for (index, command) in (first..).zip(commands) {
            while let Some((earlier, call)) = proposals.next_if(|(proposed, _)| *proposed < index) {
                self.answer_retry(earlier, call);
            }
            if index <= self.applied {
                continue;
            }
            let output = self.apply(command.version, &command.bytes).map_err(Error::machine)?;
            let is_awaited = |call: &Call<_>| command.session == 0 || !call.reply.is_closed();
            match proposals.next_if(|(proposed, call)| *proposed == index && is_awaited(call)) {
                Some((_, call)) => {
                    if command.session > 0 {
                        self.outputs.keep(command.session, index, A::clone_output(&output));
                    }
                    self.answers.add(call, Ok((index, Some(output))));
                }
                None if command.session > 0 => self.outputs.keep(command.session, index, Some(output)),
                None => self.answers.send_if_due(),
            }
            if self.unflushed >= self.shared.limits.in_flight() / 4 {
                self.flush().map_err(Error::machine)?;
            }
        }
        proposals.for_each(|(index, call)| self.answer_retry(index, call));
        self.answers.send();
        reads.into_iter().try_for_each(|call| self.perform(call)).map_err(Error::machine)
    }

    /// Answers a proposal whose command was applied earlier.
    fn answer_retry(&mut self, index: u64, call: Call<A::Output>) {
        let session = match call.action {
            Action::ProposeOnce { session, .. } if !call.reply.is_closed() => Some(session),
            _ => None,
        };
        let output = session.and_then(|session| self.outputs.get(session, index, &self.machine));
        self.answers.add(call, Ok((index, output)));
    }

    fn perform(&mut self, mut call: Call<A::Output>) -> Result<(), MachineError> {
        let (Action::Read(task) | Action::Local(task)) = &mut call.action else { return Ok(()) };
        let output = match task {
            Task::Read(query) => match catch_panic(|| self.machine.read(query.bytes())) {
                Ok(output) => Ok(output?),
                Err(message) => Err(Error::QueryPanicked(message)),
            },
            Task::Query(query) => {
                catch_panic(|| query(self.machine.state())).map(|()| None).map_err(Error::QueryPanicked)
            }
            Task::Checkpoint => match self.saving(A::checkpoint) {
                Err(error) if is_harmless(&error) => Err(Error::store(error)),
                done => done.and_then(|()| self.flush()).map(|()| Ok(None))?,
            },
            Task::Export(export) => self.export(export).map(|()| Ok(None))?,
        };
        self.answers.add(call, output.map(|output| (self.applied, output)));
        Ok(())
    }

    /// Hands over the next chunk of a backup's snapshot, which the first call takes.
    fn export(&mut self, export: &Arc<Export>) -> Result<(), MachineError> {
        let is_this = |(known, _): &(Weak<Export>, _)| known.as_ptr() == Arc::as_ptr(export);
        if !self.exports.iter().any(is_this) {
            if export.has_begun.swap(true, Relaxed) {
                *lock(&export.chunk) = Some(Err("the replica has caught up from a snapshot meanwhile".into()));
                return Ok(());
            }
            let chunks = match self.saving(|machine| machine.snapshot(EXPORTED, export.encoding)) {
                Err(error) if is_harmless(&error) => Box::new(iter::once(Err(error))),
                chunks => chunks?,
            };
            self.exports.push((Arc::downgrade(export), chunks));
        }
        *lock(&export.chunk) = self.exports.iter_mut().find(|it| is_this(it)).and_then(|(_, chunks)| chunks.next());
        Ok(())
    }

    fn apply(&mut self, version: u32, command: &Blob) -> Result<A::Output, MachineError> {
        let converted = self.shared.upgrades.command(version, command)?;
        let command = converted.as_ref();
        let output = self.machine.apply(self.applied + 1, command.bytes())?;
        self.advance_to(self.applied + 1);
        self.unflushed += command.weight();
        self.shared.subscribers.publish(self.applied, command);
        self.senders.retain(|_, sender| sender.record(command));
        Ok(output)
    }

    fn install(&mut self, Image { index, chunks }: Image) -> Result<(), MachineError> {
        self.drop_snapshots();
        restore(&mut self.machine, (index, 0), &self.shared.upgrades, &mut chunks.into_iter().map(Ok))?;
        self.advance_to(index);
        self.shared.subscribers.skip_to(index);
        self.flush()
    }

    /// Calls a method in which a machine in memory may take a snapshot.
    fn saving<T>(&mut self, method: impl FnOnce(&mut A) -> T) -> T {
        self.answers.send();
        self.shared.is_saving.store(!A::IS_ON_DISK, Relaxed);
        let result = method(&mut self.machine);
        self.shared.is_saving.store(false, Relaxed);
        result
    }

    /// Must not be called before the replica is admitted, and so knows the encoding.
    fn follow_encoding(&mut self) {
        if self.shared.members.encoding() == Encoding::Cbor {
            self.machine.use_cbor();
        }
    }

    fn drop_snapshots(&mut self) {
        self.senders.clear();
        self.exports.clear();
    }

    fn advance_to(&mut self, index: u64) {
        self.applied = index;
        self.shared.applied.store(index, Relaxed);
    }

    /// While the disk is full, the engine keeps the commands, and accepts no more once its backlog is full too.
    fn flush(&mut self) -> Result<(), MachineError> {
        if self.full_since.is_some_and(|since| since.elapsed() < IDLE) {
            return Ok(());
        }
        match self.saving(A::flush) {
            Err(error) if is_harmless(&error) => {
                self.shared.note(error.to_string());
                self.full_since = Some(Instant::now());
            }
            flushed => {
                flushed?;
                (self.unflushed, self.full_since) = (0, None);
                self.mailbox.send(Input::Stored(self.applied));
            }
        }
        Ok(())
    }

    fn on_fetch(&mut self, peer: Id, cursor: Cursor) -> Result<(), MachineError> {
        let size = self.shared.limits.batch();
        if cursor.item == 0 && self.senders.get(&peer).is_none_or(|sender| !sender.serves(cursor)) {
            self.senders.remove(&peer);
            let encoding = self.shared.members.encoding();
            let begin = match tag(self.shared.upgrades.version(), encoding) {
                0 => Item::Begin(self.applied),
                version => Item::BeginVersion(self.applied, version),
            };
            let spool = Spool::new(&self.shared.directory, peer, self.shared.limits.spool());
            let chunks = self.saving(|machine| machine.snapshot(size as usize, encoding))?;
            self.senders.insert(peer, Sender::new(cursor, begin, encoding, chunks, spool));
        }
        let item = match self.senders.get_mut(&peer).filter(|sender| sender.serves(cursor)) {
            Some(sender) => sender.item(cursor, size)?,
            None => Some(Item::Unknown),
        };
        item.into_iter().for_each(|item| self.mailbox.send(Input::Send(peer, Transfer::Item(cursor, item))));
        Ok(())
    }

    /// Makes the machine durable up to this index, with the peer's state if necessary. If the transfer breaks, the
    /// engine's retransmission leads here again.
    fn on_behind(&mut self, peer: Id, index: u64) -> Result<(), MachineError> {
        if self.applied < index {
            self.follow_encoding();
            self.drop_snapshots();
            self.fetch(Receiver::new(peer))?;
        }
        self.flush()
    }

    fn fetch(&mut self, mut receiver: Receiver) -> Result<(), MachineError> {
        let (index, version) = match receiver.next(&mut self.mailbox) {
            Some(Item::Begin(index)) if index > self.applied => (index, 0),
            Some(Item::BeginVersion(index, version)) if index > self.applied => (index, version),
            _ => return Ok(()),
        };
        let (mut is_whole, mut is_broken) = (false, false);
        let mut chunks = iter::from_fn(|| match (!is_broken).then(|| receiver.next(&mut self.mailbox)).flatten() {
            Some(Item::Chunk(chunk)) => Some(Ok(chunk)),
            Some(Item::EndOfSnapshot) => {
                is_whole = true;
                None
            }
            _ => {
                is_broken = true;
                Some(Err("the transfer of the snapshot was interrupted".into()))
            }
        });
        let restored = restore(&mut self.machine, (index, version), &self.shared.upgrades, &mut chunks);
        match (restored, self.machine.applied()?) {
            (Ok(()), applied) if is_whole && applied == index => self.advance_to(index),
            (Err(_), applied) if is_broken && applied == self.applied => return Ok(()),
            (Err(error), _) => return Err(error),
            (Ok(()), _) => {
                return Err("`restore` must read all parts, pass on their errors, and store the index".into());
            }
        }
        self.shared.subscribers.skip_to(index);
        while let Some(Item::Commands(commands)) = receiver.next(&mut self.mailbox) {
            commands.iter().try_for_each(|command| self.apply(version, command).map(drop))?;
            // Not reported yet: the engine would commit more meanwhile, which could only wait in memory.
            match self.machine.flush() {
                Err(error) if is_harmless(&error) => break,
                flushed => flushed?,
            }
        }
        Ok(())
    }
}

/// Returns whether a save that has failed with this error has left the machine and its file intact.
fn is_harmless(error: &MachineError) -> bool {
    error.is::<NoSpace>() || error.is::<Unencodable>()
}
