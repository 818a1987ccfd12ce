//! The loop of the machine's thread.

mod commands;
mod digests;
mod first_state;
mod flushes;
mod invariants;
mod numbering;
mod transfers;
mod trial;
mod unsavable;
mod upgrade;

use super::answers::Answers;
use super::auditor::{Auditor, Sample};
use super::mailbox::{Mailbox, Work};
use super::outputs::Outputs;
use super::sender::Sender;
use super::spool;
use crate::runtime::env::{self, Tunable, invariant, lock};
use crate::runtime::replica::error::{Error, MachineError, catch_panic};
use crate::runtime::replica::log::command::Logged;
use crate::runtime::replica::log::run::Run;
use crate::runtime::replica::log::transfer::Transfer;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::packs::pack::{Call, Pack};
use crate::runtime::replica::packs::timeouts;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Committed, Export, Input, Task};
use crate::runtime::replica::storage::NoSpace;
use crate::runtime::replica::storage::journal::{Journal, Omissions};
use crate::runtime::replica::values::encoding::{Chunks, Unencodable};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::iter;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::mpsc::RecvTimeoutError;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::time::Instant;

/// The time without commands after which the machine is flushed, and after which a flush to a full disk is repeated.
const IDLE: Tunable<Duration> =
    Tunable::new("idle flush", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The minimum time between two rounds of periodic work.
const POLL: Tunable<Duration> =
    Tunable::new("machine poll", Duration::from_millis(100), Duration::from_millis(50)..=Duration::from_millis(200));

/// The bytes of a chunk of a backup.
const EXPORTED: Tunable<usize> = Tunable::new("backup chunk", 1 << 20, 256..=64 << 10);

pub(super) struct Thread<A: Application> {
    /// The outgoing transfers and the backups. They hold snapshots, which are dropped before the machine.
    senders: BTreeMap<Id, Sender>,
    exports: Vec<(Weak<Export>, Chunks<'static>)>,
    /// The last transfer that has begun for each peer, also if its sender is gone.
    last_transfers: BTreeMap<Id, u64>,
    machine: A,
    applied: u64,
    /// A replicated time that is no earlier than that of any applied command. It is 0 until the first envelope.
    time: u64,
    /// The horizon and the end of the events that the watchers have.
    published_events: (u64, u64),
    /// The bytes of commands since the last flush.
    unflushed: u64,
    deferred: flushes::Deferred,
    /// The applied index, and the time when it last changed.
    progress: (u64, Instant),
    /// The time of the last flush, if it has found the disk full.
    full_since: Option<Instant>,
    /// The time at which a state that could not be encoded is tried again.
    next_attempt: Option<Instant>,
    upgrade: upgrade::Progress,
    auditor: Auditor,
    recorder: digests::Recorder,
    next_poll: Instant,
    outputs: Outputs<A>,
    answers: Answers,
    shared: Arc<Shared>,
    mailbox: Mailbox,
}

impl<A: Application> Thread<A> {
    pub fn new(mut machine: A, mailbox: Mailbox, answers: Answers) -> Self {
        let shared = mailbox.shared.clone();
        let applied = shared.machine.applied.load(Relaxed);
        if let Some(journal) = machine.journal_mut() {
            journal.last_snapshot = shared.machine.last_snapshot.clone();
        }
        Thread {
            senders: BTreeMap::new(),
            exports: Vec::new(),
            last_transfers: BTreeMap::new(),
            machine,
            applied,
            time: 0,
            published_events: (0, 0),
            unflushed: 0,
            deferred: flushes::Deferred::default(),
            progress: (applied, Instant::now()),
            full_since: None,
            next_attempt: None,
            upgrade: upgrade::Progress::new(shared.settings.participant),
            auditor: Auditor::new(shared.clone()),
            recorder: digests::Recorder::new(),
            next_poll: Instant::now(),
            outputs: Outputs::new(),
            answers,
            shared,
            mailbox,
        }
    }

    /// Runs until the driver disconnects, or the machine fails.
    pub fn run(mut self) -> Result<(), Error> {
        spool::remove_leftovers(&self.shared.settings.directory);
        self.follow_runtime();
        self.repair()?;
        self.recall_unsavable();
        loop {
            let version =
                self.machine.journal().map_or(self.shared.settings.upgrades.version(), |journal| journal.version);
            self.shared.machine.journal_version.store(version, Relaxed);
            self.shared.machine.is_replacing.store(false, Relaxed);
            let timeout =
                if self.is_upgrading() || self.is_rewriting() || self.awaits_state() { POLL.get() } else { IDLE.get() };
            match self.mailbox.deferred.pop_front().map_or_else(|| self.mailbox.receive(timeout), Ok) {
                Ok(Work::Committed(committed)) => self.on_committed(committed)?,
                Ok(Work::Local(pack)) => self.perform_all(pack).map_err(Error::machine)?,
                Ok(Work::ReportLocks) => self.report_locks(),
                Ok(Work::Behind(peer, index)) => self.on_behind(peer, index).map_err(Error::machine)?,
                Ok(Work::Received(peer, Transfer::Fetch(at))) => self.on_fetch(peer, at).map_err(Error::machine)?,
                Ok(Work::Received(_, Transfer::Item(..))) | Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) if env::is_killed() => return Ok(()),
                Err(RecvTimeoutError::Disconnected) => return self.checkpoint().map_err(Error::machine),
            }
            self.check_invariants();
            self.answers.send();
            if self.progress.0 != self.applied {
                self.progress = (self.applied, Instant::now());
            }
            if Instant::now() >= self.next_poll {
                self.poll()?;
            }
            self.exports.retain(|(export, _)| export.strong_count() > 0);
        }
    }

    fn poll(&mut self) -> Result<(), Error> {
        self.next_poll = Instant::now() + POLL.get();
        if self.full_since.is_some() || self.is_rewriting() {
            self.flush().map_err(Error::machine)?;
            // On a slow disk, commands must get their turn too.
            self.next_poll = Instant::now() + POLL.get();
        } else if self.unflushed > 0 && self.progress.1.elapsed() >= IDLE.get() {
            let takes_snapshot = self.machine.journal().is_some_and(Journal::is_small);
            if takes_snapshot { self.checkpoint() } else { self.flush() }.map_err(Error::machine)?;
        }
        self.poll_unsavable();
        self.obtain_first_state(false)?;
        self.record_first_state();
        self.senders.retain(|peer, sender| !sender.is_idle() || self.shared.reachable().contains(*peer));
        if let Some(marker) = self.auditor.poll(self.applied)? {
            self.mailbox.send(Input::Propose(marker));
        }
        self.examine();
        self.poll_digest().map_err(Error::machine)?;
        self.shorten_pinned_journal().map_err(Error::machine)?;
        self.poll_upgrade()
    }

    fn is_rewriting(&self) -> bool {
        self.machine.journal().is_some_and(Journal::is_rewriting)
    }

    /// A snapshot spares the next start a replay, which a changed `apply` would fail.
    fn checkpoint(&mut self) -> Result<(), MachineError> {
        self.flush()?;
        if self.shared.members.deleted().is_none() {
            self.saving(A::checkpoint).unwrap_or_else(|error| tracing::warn!("{error}"));
        }
        Ok(())
    }

    fn on_committed(&mut self, committed: Committed) -> Result<(), Error> {
        let last = committed.last();
        let Committed { first, image, commands, mut updates, mut proposals, reads, rooms, locks } = committed;
        self.follow_encoding();
        if let Some(numbering) = updates.numbering {
            self.renumber(numbering)?;
        }
        if let Some(versions) = updates.versions {
            (self.upgrade.versions, self.next_poll) = (versions, Instant::now());
        }
        // A machine on disk that has these commands already does not know their time.
        self.time = self.time.max(updates.time.unwrap_or(0)).max(commands.last().map_or(0, Run::time));
        if let Some(image) = image.filter(|image| image.index > self.applied) {
            self.install(image).map_err(Error::machine)?;
        }
        self.obtain_first_state(!commands.is_empty())?;
        if first > self.applied + 1 {
            let (applied, stored) = (self.applied, first - 1);
            return Err(Error::LostState(format!("its machine had stored {stored} commands, and now has {applied}")));
        }
        // A retry in a session has the index of its first attempt.
        proposals.sort_by_key(|(index, _)| *index);
        let mut proposals = proposals.into_iter().flat_map(|(first, pack)| (first..).zip(pack.into_calls())).peekable();
        for (index, Logged { envelope, command }) in (first..).zip(commands.iter().flat_map(Run::commands)) {
            while let Some((earlier, call)) = proposals.next_if(|(proposed, _)| *proposed < index) {
                self.answer_retry(earlier, call);
            }
            self.between_commands(&mut updates.marker)?;
            if index <= self.applied {
                continue;
            }
            let effect = self.apply(command.tag, envelope.as_ref(), &command.bytes).map_err(Error::machine)?;
            invariant!(self.applied == index, "command {index} must not be applied as {}", self.applied);
            let is_awaited = |call: &Call| command.session == 0 || call.session().is_some();
            let call = proposals.next_if(|(proposed, call)| *proposed == index && is_awaited(call));
            self.answer(effect, command.session, call.map(|(_, call)| call));
            self.flush_if_due().map_err(Error::machine)?;
        }
        proposals.for_each(|(index, call)| self.answer_retry(index, call));
        self.answers.send();
        self.between_commands(&mut updates.marker)?;
        invariant!(self.applied >= last, "reads must wait for command {last}, but the machine is at {}", self.applied);
        self.check_locks(last, locks.as_deref());
        drop(rooms);
        if !reads.is_empty() {
            self.shared.machine.has_been_current.store(true, Relaxed);
        }
        reads.into_iter().try_for_each(|pack| self.perform_all(pack)).map_err(Error::machine)
    }

    fn perform_all(&mut self, pack: Pack) -> Result<(), MachineError> {
        pack.into_calls().try_for_each(|call| self.perform(call))
    }

    fn perform(&mut self, call: Call) -> Result<(), MachineError> {
        let Some(task) = call.take_task() else { return Ok(()) };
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
            Task::Export(export) => self.export(&export).map(|()| Ok(None))?,
        };
        self.answers.add(call, output.map(|output| (self.applied_index(), output)));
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
            export.time.store(self.time, Relaxed);
            let encoding = self.shared.members.encoding();
            let chunks = match self.saving(|machine| machine.snapshot(EXPORTED.get(), encoding)) {
                Err(error) if is_harmless(&error) => Box::new(iter::once(Err(error))),
                chunks => chunks?,
            };
            self.exports.push((Arc::downgrade(export), chunks));
        }
        *lock(&export.chunk) = self.exports.iter_mut().find(|it| is_this(it)).and_then(|(_, chunks)| chunks.next());
        Ok(())
    }

    /// Does what the log has after the last applied command.
    fn between_commands(&mut self, marker: &mut Option<u64>) -> Result<(), Error> {
        self.activate()?;
        if marker.take_if(|index| *index == self.applied).is_some() && self.auditor.wants_sample() {
            self.sample().map_err(Error::machine)?;
        }
        Ok(())
    }

    fn sample(&mut self) -> Result<(), MachineError> {
        let start = Instant::now();
        let digest = match self.digest() {
            Err(error) if !A::IS_ON_DISK => {
                tracing::error!("cannot compare the state with the other replicas: {error}");
                None
            }
            digest => digest.inspect(|digest| self.auditor.is_enabled = digest.is_some())?,
        };
        let (index, format, is_on_trial) = (self.applied, self.state_format(), self.is_on_trial());
        let mut sample = digest.map(|digest| Sample::new(index, format, is_on_trial, digest));
        if let Some(sample) = sample.as_mut().filter(|_| A::IS_ON_DISK) {
            // The digest is the application's own.
            sample.is_reproducible = Some(true);
        }
        self.auditor.record(sample, start.elapsed());
        // The next command changes the state.
        self.examine();
        Ok(())
    }

    fn examine(&mut self) {
        let sample = self.auditor.unexamined(self.applied).filter(|sample| sample.format == self.state_format());
        if let Some(mut sample) = sample {
            let start = Instant::now();
            let is_reproducible = self.saving(|machine| machine.specimen().is_none_or(|state| state.is_reproducible()));
            sample.is_reproducible = Some(is_reproducible);
            self.auditor.record(Some(sample), start.elapsed());
        }
    }

    /// Calls a method in which a machine in memory may take a snapshot.
    fn saving<T>(&mut self, method: impl FnOnce(&mut A) -> T) -> T {
        self.answers.send();
        if let Some(journal) = self.machine.journal_mut() {
            let members = &self.shared.members;
            journal.omissions = Omissions { long_parts: !members.has_long_parts(), events: !members.has_events() };
        }
        self.shared.machine.is_saving.store(!A::IS_ON_DISK, Relaxed);
        let began = Instant::now();
        let result = method(&mut self.machine);
        if !A::IS_ON_DISK {
            timeouts::after_snapshot(&self.shared.intake, self.shared.settings.timeout, began.elapsed());
        }
        self.shared.machine.is_saving.store(false, Relaxed);
        result
    }

    /// A new replica learns the encoding from its peers, before it is admitted.
    fn follow_encoding(&mut self) {
        if let Some(journal) = self.machine.journal_mut() {
            journal.encoding = self.shared.members.encoding();
        }
    }

    fn drop_snapshots(&mut self) {
        self.senders.clear();
        self.exports.clear();
    }

    fn advance_to(&mut self, index: u64) {
        self.applied = index;
        self.shared.machine.applied.store(index, Relaxed);
    }
}

/// Returns whether a save that has failed with this error has left the machine and its file intact.
fn is_harmless(error: &MachineError) -> bool {
    error.is::<NoSpace>() || error.is::<Unencodable>()
}
