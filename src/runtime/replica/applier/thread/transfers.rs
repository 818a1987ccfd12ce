//! Sends the machine's state to a peer, and replaces it with a peer's.

use super::{IDLE, Thread, is_harmless};
use crate::runtime::env::{Milestone, invariant};
use crate::runtime::replica::applier::auditor::DIVERGED;
use crate::runtime::replica::applier::receiver::Receiver;
use crate::runtime::replica::applier::sender::{Sender, Source};
use crate::runtime::replica::applier::spool::Spool;
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::log::stand_in::Image;
use crate::runtime::replica::log::transfer::{Cursor, Item, Transfer};
use crate::runtime::replica::machine::application::{Application, restore};
use crate::runtime::replica::shared::HUNG_IN_SNAPSHOT;
use crate::runtime::replica::shared::call::Input;
use crate::runtime::replica::storage::journal::Journal;
use crate::runtime::replica::values::encoding;
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::tag::Tag;
use stateright::actor::Id;
use std::iter;
use std::sync::atomic::Ordering::Relaxed;

/// The copy of a journal that has diverged.
const EVIDENCE: &str = "replica.diverged";

impl<A: Application> Thread<A> {
    pub(super) fn on_fetch(&mut self, peer: Id, cursor: Cursor) -> Result<(), MachineError> {
        let item = match self.next_item(peer, cursor) {
            Err(error) if is_harmless(&error) => {
                self.shared.note(error.to_string());
                self.senders.remove(&peer);
                Some(Item::Unknown)
            }
            item => item?,
        };
        item.into_iter().for_each(|item| self.mailbox.send(Input::Send(peer, Transfer::Item(cursor, item))));
        Ok(())
    }

    fn next_item(&mut self, peer: Id, cursor: Cursor) -> Result<Option<Item>, MachineError> {
        let size = self.shared.settings.limits.transfer_item();
        // A repeated first request must not begin the transfer again. The peer may have the index of the first
        // snapshot, and would take the next one for the state at that index.
        if cursor.item == 0 && !self.awaits_state() && self.last_transfers.get(&peer) != Some(&cursor.transfer) {
            self.last_transfers.insert(peer, cursor.transfer);
            self.senders.remove(&peer);
            let spool = Spool::new(&self.shared.settings.directory, peer, self.shared.settings.limits.spool());
            let source = self.source(size as usize)?;
            self.senders.insert(peer, Sender::new(cursor, source, self.machine.numbering().clone(), spool));
            Milestone::TransferServed.reach();
        }
        self.senders.retain(|_, sender| cursor.item != Cursor::CANCEL || !sender.serves(cursor));
        let sender = self.senders.get_mut(&peer).filter(|sender| sender.serves(cursor));
        sender.map_or(Ok(Some(Item::Unknown)), |sender| sender.item(cursor, size))
    }

    fn source(&mut self, size: usize) -> Result<Source, MachineError> {
        if let Some(journal) = self.machine.journal().filter(|journal| journal.is_pinned()) {
            let Journal { base: index, version, .. } = *journal;
            let chunks = Box::new(encoding::rechunk(journal.parts()?, size));
            return Ok(Source { index, version, chunks, commands: journal.commands_after(index)? });
        }
        // A machine on disk can serve an old program if its parts are unchanged.
        let upgrades = &self.shared.settings.upgrades;
        let common = *self.shared.driver.version.borrow();
        let version = if A::IS_ON_DISK && !upgrades.converts_parts_of(common) { common } else { upgrades.version() };
        let encoding = self.shared.members.encoding();
        let chunks = self.saving(|machine| machine.snapshot(size, encoding))?;
        Ok(Source { index: self.applied, version, chunks, commands: Box::new(iter::empty()) })
    }

    pub(super) fn install(&mut self, Image { index, chunks }: Image) -> Result<(), MachineError> {
        self.drop_snapshots();
        restore(
            &mut self.machine,
            (index, Tag::PLAIN),
            &self.shared.settings.upgrades,
            &mut chunks.into_iter().map(Ok),
        )?;
        self.on_restored(index);
        self.flush()
    }

    /// Makes the machine durable up to this index, with the peer's state if necessary. If the transfer breaks, the
    /// engine's retransmission leads here again.
    pub(super) fn on_behind(&mut self, peer: Id, index: u64) -> Result<(), MachineError> {
        if self.applied < index {
            self.catch_up(Receiver::from_leader(peer))?;
        }
        self.flush()
    }

    /// Returns whether the machine has, or has reached, the state with which the transfer begins.
    pub(super) fn catch_up(&mut self, mut receiver: Receiver) -> Result<bool, MachineError> {
        let Some((mut index, tag)) = self.begin(&mut receiver) else { return Ok(false) };
        let ours = self.machine.journal().map(|journal| journal.version);
        let continues = if index == 0 && self.applied == 0 && self.awaits_state() {
            self.receive_initial_state(&mut receiver, tag)?
        } else if (index, tag.version) > (self.applied, ours.unwrap_or(tag.version)) {
            self.receive(&mut receiver, index, tag)?
        } else {
            // A pinned journal may have an early snapshot, and then only its commands are needed.
            Some(tag.version) <= ours && self.skip_snapshot(&mut receiver)
        };
        if !continues {
            return Ok(false);
        }
        while let Some(Item::Commands(commands)) = receiver.next(&mut self.mailbox) {
            for entry in &commands {
                index += 1;
                if index > self.applied {
                    let (envelope, command) = Envelope::split(tag, entry.bytes())?;
                    self.apply(tag, envelope.as_ref(), &command.into())?;
                }
            }
            // Not reported yet: the engine would commit more meanwhile, which could only wait in memory.
            match self.saving(A::flush) {
                Err(error) if is_harmless(&error) => break,
                flushed => flushed?,
            }
        }
        Ok(true)
    }

    /// Returns whether the snapshot has ended, so that commands follow.
    pub(super) fn skip_snapshot(&mut self, receiver: &mut Receiver) -> bool {
        let mut items = iter::from_fn(|| receiver.next(&mut self.mailbox));
        items.find(|item| !matches!(item, Item::Chunk(_))) == Some(Item::EndOfSnapshot)
    }

    /// Replaces a state that was found to differ in an earlier run.
    pub(super) fn repair(&mut self) -> Result<(), Error> {
        if self.shared.members.get(DIVERGED) != Some(true) {
            return Ok(());
        }
        if self.shared.settings.compares_states {
            let journal = self.machine.journal();
            journal
                .map_or(Ok(()), |it| it.file.copy_to(&self.shared.settings.directory.join(EVIDENCE)))
                .map_err(Error::store)?;
            self.replace_state(journal.map_or(0, |it| it.version), "its own has diverged")?;
        }
        self.shared.members.set(DIVERGED, self.full_since.is_some());
        Ok(())
    }

    /// Waits until a peer has supplied a state of at least this version. Returns `false` if there is no other member.
    pub(super) fn replace_state(&mut self, version: u32, reason: &str) -> Result<bool, Error> {
        self.answers.send();
        self.shared.machine.is_replacing.store(true, Relaxed);
        loop {
            let peers = Vec::from_iter(self.shared.members.ids().into_iter().filter(|id| *id != self.shared.id));
            if peers.is_empty() {
                return Ok(false);
            }
            self.shared.note(format!("this replica waits for the state of a member with version {version}: {reason}"));
            for peer in peers {
                if self.adopt(peer.into(), version).map_err(Error::machine)? {
                    return Ok(true);
                }
            }
            self.mailbox.pause(IDLE.get() / 4)?;
        }
    }

    /// Tries to replace the state with the peer's snapshot of at least this version, and the later commands in the own
    /// journal.
    pub(super) fn adopt(&mut self, peer: Id, version: u32) -> Result<bool, MachineError> {
        let mut receiver = Receiver::new(peer, HUNG_IN_SNAPSHOT.get());
        let is_reachable = self.shared.reachable().contains(peer);
        let Some((index, tag)) = is_reachable.then(|| self.begin(&mut receiver)).flatten() else { return Ok(false) };
        let journal = self.machine.journal().filter(|it| it.is_complete() && it.version == tag.version);
        let earliest = journal.map_or(self.applied, |journal| journal.base).max(1);
        let is_adopted = tag.version >= version && index >= earliest && self.receive(&mut receiver, index, tag)?;
        receiver.cancel(&self.mailbox);
        self.flush().map(|()| is_adopted)
    }

    /// Returns the index and the tag of the peer's snapshot.
    fn begin(&mut self, receiver: &mut Receiver) -> Option<(u64, Tag)> {
        self.follow_encoding();
        self.drop_snapshots();
        match receiver.next(&mut self.mailbox)? {
            Item::Begin(index) => Some((index, Tag::PLAIN)),
            Item::BeginVersion(index, tag) => Some((index, tag)),
            // The only error is that the replica stops, which the next wait reports too.
            Item::BeginRenumbered(index, tag, numbering) => self.renumber(numbering).ok().map(|()| (index, tag)),
            _ => None,
        }
    }

    /// Restores the peer's snapshot. Returns `false` if the state is unchanged.
    pub(super) fn receive(&mut self, receiver: &mut Receiver, index: u64, tag: Tag) -> Result<bool, MachineError> {
        Milestone::TransferBegun.reach();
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
        let restored = restore(&mut self.machine, (index, tag), &self.shared.settings.upgrades, &mut chunks);
        match (restored, self.machine.applied()?) {
            (Ok(()), applied) if is_whole && applied == index.max(self.applied) => {
                self.on_restored(applied);
                Ok(true)
            }
            (Err(error), applied) if (is_broken || is_harmless(&error)) && applied == self.applied => Ok(false),
            (Err(error), _) => Err(error),
            (Ok(()), _) => Err("`restore` must read all parts, pass on their errors, and store the index".into()),
        }
    }

    pub(super) fn on_restored(&mut self, index: u64) {
        invariant!(
            self.senders.is_empty() && self.exports.is_empty(),
            "no transfer or backup may outlive its state, or it would skip the commands up to {index}"
        );
        self.advance_to(index);
        self.follow_runtime();
        self.shared.machine.subscribers.skip_to(index);
        self.auditor.reset();
        Milestone::SnapshotRestored.reach();
    }
}
