//! Decides when the machine is flushed. Until then, the engine keeps its commands.

use super::{IDLE, Thread, is_harmless};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::shared::call::Input;
use crate::runtime::replica::storage::NoSpace;
use std::sync::atomic::Ordering::Relaxed;
use tokio::time::Instant;

/// The unflushed commands that wait for the next snapshot, so that only the log has to write them. The engine has been
/// told that they are no sign of a slow machine.
#[derive(Default)]
pub(super) struct Deferred {
    pub weight: u64,
    /// Their length in the journal.
    bytes: u64,
}

impl<A: Application> Thread<A> {
    pub(super) fn flush_if_due(&mut self) -> Result<(), MachineError> {
        if !self.is_flush_due() {
            return Ok(());
        }
        let Some(deferred) = self.deferral() else { return self.flush() };
        self.mailbox.send(Input::Deferred(deferred.weight));
        self.deferred = deferred;
        Ok(())
    }

    /// The engine needs room for further commands during the flush.
    fn is_flush_due(&self) -> bool {
        let limit = self.shared.settings.limits.in_flight() / 4;
        let weight = self.unflushed - self.deferred.weight;
        match self.machine.journal() {
            // The time of its flush depends only on the bytes, and short commands weigh much more than those.
            Some(journal) => journal.pending_bytes() >= self.deferred.bytes + limit || weight >= 2 * limit,
            None => weight >= limit,
        }
    }

    /// Returns all unflushed commands, if they may wait and the journal gains by that.
    fn deferral(&self) -> Option<Deferred> {
        let journal = self.machine.journal()?;
        let limit = self.shared.settings.limits.deferred();
        let all = Deferred { weight: self.unflushed, bytes: journal.pending_bytes() };
        let bytes_at_limit = all.bytes.saturating_mul(limit) / all.weight.max(1);
        (all.weight < limit && self.full_since.is_none() && journal.gains_by_deferring(bytes_at_limit)).then_some(all)
    }

    /// While the disk is full, the engine keeps the commands, and accepts no more once its backlog is full too.
    pub(super) fn flush(&mut self) -> Result<(), MachineError> {
        if self.full_since.is_some_and(|since| since.elapsed() < IDLE.get()) {
            return Ok(());
        }
        match self.saving(A::flush) {
            Err(error) if is_harmless(&error) => {
                self.shared.note(error.to_string());
                // A state that cannot be encoded is the same on all replicas, so another leader would not help.
                self.shared.machine.is_out_of_space.store(error.is::<NoSpace>() && self.full_since.is_some(), Relaxed);
                self.full_since = Some(Instant::now());
            }
            flushed => {
                flushed?;
                self.unflushed = 0;
                self.deferred = Deferred::default();
                self.full_since = None;
                self.shared.machine.is_out_of_space.store(false, Relaxed);
                self.check_durable();
                self.shared.machine.stored.store(self.applied, Relaxed);
                self.mailbox.send(Input::Stored(self.applied));
            }
        }
        Ok(())
    }
}
