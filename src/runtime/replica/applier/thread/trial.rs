//! Keeps the journal short while the previous program may return.

use super::{Thread, is_harmless};
use crate::runtime::env::lock;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::values::former::Former;
use std::sync::atomic::Ordering::Relaxed;

impl<A: Application> Thread<A> {
    pub(super) fn shorten_pinned_journal(&mut self) -> Result<(), MachineError> {
        let Some(journal) = self.machine.journal().filter(|it| self.is_on_trial() && !it.is_held) else {
            return Ok(());
        };
        let version = journal.version;
        let Some(length) = journal.excessive_length().filter(|length| *length >= self.upgrade.retry_length) else {
            return Ok(());
        };
        // An activation needs a member that still has the base that all have reported.
        let is_activating = self.upgrade.has_reported()
            || self.shared.driver.is_deployed.load(Relaxed)
            || *self.shared.driver.version.borrow() != version;
        // A new state would end the transfers and the backups.
        let is_read = !self.senders.is_empty() || !self.exports.is_empty();
        if is_activating || is_read || self.awaits_state() || self.full_since.is_some() {
            return Ok(());
        }
        let shared = self.shared.clone();
        let Some(format) = shared.driver.restrictions.borrow().in_effect.clone() else { return Ok(()) };
        let settings = &shared.settings;
        let former =
            Former { version, format: &format, read_as: &settings.formats[&version], upgrades: &settings.upgrades };
        // If this program gives commands another effect, only the old snapshot lets a rollback undo that.
        let is_suspect = !lock(&shared.machine.comparison).different().is_empty();
        let written = match is_suspect {
            true => Ok(Err("the states of the replicas differ")),
            false => self.saving(|machine| machine.checkpoint_for(&former)),
        };
        let reason = match written {
            Ok(Ok(())) => {
                self.upgrade.retry_length = 0;
                self.on_restored(self.applied);
                return self.flush();
            }
            Ok(Err(reason)) => reason.to_string(),
            Err(error) if is_harmless(&error) => error.to_string(),
            Err(error) => return Err(error),
        };
        tracing::warn!(replica = shared.id, "the journal has {length} bytes, and grows during the trial: {reason}");
        self.upgrade.retry_length = 2 * length;
        Ok(())
    }
}
