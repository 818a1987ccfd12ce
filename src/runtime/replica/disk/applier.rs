//! The thread that owns an on-disk state machine.

use super::receiver::{Mailbox, Receiver, Work};
use super::sender::Sender;
use super::spool::Spool;
use super::{DiskStateMachine, failed, spool};
use crate::runtime::replica::call::{Committed, Input};
use crate::runtime::replica::encoding::{self, Blob};
use crate::runtime::replica::error::catch_panic;
use crate::runtime::replica::machine::Command;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::transfer::{Cursor, Item, Transfer};
use crate::runtime::replica::{Error, MachineError};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::iter;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;

/// The time without work after which the machine is flushed.
const IDLE: Duration = Duration::from_secs(1);

pub(super) struct Applier<M: DiskStateMachine> {
    /// The outgoing transfers. They hold snapshots, which are dropped before the machine.
    senders: BTreeMap<Id, Sender>,
    machine: M,
    applied: u64,
    /// A copy of `applied` for the driver.
    published: Arc<AtomicU64>,
    /// The bytes of commands since the last flush.
    unflushed: u64,
    directory: PathBuf,
    shared: Arc<Shared>,
    mailbox: Mailbox<M::Output>,
}

impl<M: DiskStateMachine> Applier<M> {
    pub fn new(
        machine: M,
        published: Arc<AtomicU64>,
        directory: PathBuf,
        shared: Arc<Shared>,
        inbox: mpsc::Receiver<Work<M::Output>>,
        driver: UnboundedSender<Input<M::Output>>,
    ) -> Self {
        let mailbox = Mailbox::new(inbox, driver, shared.clone());
        let applied = published.load(Relaxed);
        Applier { senders: BTreeMap::new(), machine, applied, published, unflushed: 0, directory, shared, mailbox }
    }

    /// Runs until the driver disconnects, or the machine fails.
    pub fn run(mut self) -> Result<(), Error> {
        spool::remove_leftovers(&self.directory);
        loop {
            let deferred = self.mailbox.deferred.pop_front().map(Work::Committed);
            match deferred.map_or_else(|| self.mailbox.inbox.recv_timeout(IDLE), Ok) {
                Ok(Work::Committed(committed)) => self.on_committed(committed)?,
                Ok(Work::Behind(peer, index)) => self.on_behind(peer, index).map_err(failed)?,
                Ok(Work::Received(peer, Transfer::Fetch(cursor))) => self.on_fetch(peer, cursor).map_err(failed)?,
                Ok(Work::Received(_, Transfer::Item(..))) => {}
                Err(RecvTimeoutError::Timeout) if self.unflushed == 0 => {}
                Err(RecvTimeoutError::Timeout) => self.flush().map_err(failed)?,
                Err(RecvTimeoutError::Disconnected) => return self.flush().map_err(failed),
            }
            self.senders.retain(|peer, sender| !sender.is_idle() || self.shared.reachable().contains(*peer));
        }
    }

    fn on_committed(&mut self, committed: Committed<(), M::Output>) -> Result<(), Error> {
        let Committed { first, commands, proposals, reads } = committed;
        if first > self.applied + 1 {
            let (applied, stored) = (self.applied, first - 1);
            return Err(Error::LostState(format!("its machine had stored {stored} commands, and now has {applied}")));
        }
        let mut proposals = proposals.into_iter().peekable();
        for (index, command) in (first..).zip(commands) {
            let output = if index > self.applied { Some(self.apply(&command).map_err(failed)?) } else { None };
            if let Some((_, (), call)) = proposals.next_if(|(proposed, ..)| *proposed == index) {
                self.shared.answer(call, output.ok_or(Error::OutputLost));
            }
            if self.unflushed >= self.shared.limits.in_flight() / 4 {
                self.flush().map_err(failed)?;
            }
        }
        proposals.for_each(|(_, (), call)| call.answer(Err(Error::OutputLost)));
        for ((), call) in reads {
            let Command::Application(query) = &call.command else { continue };
            let output = match catch_panic(|| query.decode().and_then(|query| self.machine.read(query))) {
                Ok(output) => Ok(output.map_err(failed)?),
                Err(message) => Err(Error::QueryPanicked(message)),
            };
            self.shared.answer(call, output);
        }
        Ok(())
    }

    fn apply(&mut self, command: &Blob) -> Result<M::Output, MachineError> {
        let output = self.machine.apply(self.applied + 1, command.decode()?)?;
        self.advance_to(self.applied + 1);
        self.unflushed += command.weight();
        self.shared.subscribers.publish(self.applied, command);
        self.senders.retain(|_, sender| sender.record(command));
        Ok(output)
    }

    fn advance_to(&mut self, index: u64) {
        self.applied = index;
        self.published.store(index, Relaxed);
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        self.machine.flush()?;
        self.unflushed = 0;
        self.mailbox.send(Input::Stored(self.applied));
        Ok(())
    }

    fn on_fetch(&mut self, peer: Id, cursor: Cursor) -> Result<(), MachineError> {
        let size = self.shared.limits.batch();
        if cursor.item == 0 && self.senders.get(&peer).is_none_or(|sender| !sender.serves(cursor)) {
            self.senders.remove(&peer);
            let chunks = Box::new(encoding::chunks(self.machine.snapshot()?, size as usize));
            let spool = Spool::new(&self.directory, peer, self.shared.limits.spool());
            self.senders.insert(peer, Sender::new(cursor, self.applied, chunks, spool));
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
            self.senders.clear();
            self.fetch(Receiver::new(peer))?;
        }
        self.flush()
    }

    fn fetch(&mut self, mut receiver: Receiver) -> Result<(), MachineError> {
        let Some(Item::Begin(index)) = receiver.next(&mut self.mailbox) else { return Ok(()) };
        if index <= self.applied {
            return Ok(());
        }
        let (mut is_whole, mut is_broken) = (false, false);
        let chunks = iter::from_fn(|| match (!is_broken).then(|| receiver.next(&mut self.mailbox)).flatten() {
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
        match (self.machine.restore(index, encoding::parts(chunks)), self.machine.applied()?) {
            (Ok(()), applied) if is_whole && applied == index => self.advance_to(index),
            (Err(_), applied) if is_broken && applied == self.applied => return Ok(()),
            (Err(error), _) => return Err(error),
            (Ok(()), _) => {
                return Err("`restore` must read all parts, pass on their errors, and store the index".into());
            }
        }
        self.shared.subscribers.skip_to(index);
        while let Some(Item::Commands(commands)) = receiver.next(&mut self.mailbox) {
            commands.iter().try_for_each(|command| self.apply(command).map(drop))?;
            // Not reported yet: the engine would commit more meanwhile, which could only wait in memory.
            self.machine.flush()?;
        }
        Ok(())
    }
}
