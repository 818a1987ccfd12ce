//! What must hold on the machine's thread.

use super::Thread;
use crate::runtime::env::invariant;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::machine::locks::{standalone, table::Table};
use std::sync::atomic::Ordering::Relaxed;

impl<A: Application> Thread<A> {
    /// Holds after each piece of work.
    pub(super) fn check_invariants(&self) {
        if !invariant::is_checked() {
            return;
        }
        let Thread { applied, unflushed, .. } = *self;
        let stored = self.shared.machine.stored.load(Relaxed);
        let is_full = self.full_since.is_some();
        invariant!(
            self.shared.machine.applied.load(Relaxed) == applied,
            "the driver must see the applied index, {applied}"
        );
        invariant!(applied >= self.progress.0, "the applied index must not fall from {} to {applied}", self.progress.0);
        invariant!(
            stored == applied || unflushed > 0 || is_full,
            "a flush must be due for the commands between {stored} and {applied}"
        );
        invariant!(
            unflushed - self.deferred.weight <= self.shared.settings.limits.in_flight() / 2 || is_full,
            "{unflushed} unflushed bytes must leave the engine room for further commands"
        );
        invariant!(
            self.deferred.weight <= self.shared.settings.limits.deferred(),
            "{} deferred bytes must stay within their limit",
            self.deferred.weight
        );
        if let Some(journal) = self.machine.journal() {
            invariant!(journal.index == applied, "the journal is at {}, and must be at {applied}", journal.index);
            journal.check_invariants();
        }
    }

    /// Compares the machine's locks with those that the driver has had after the command at `position`.
    pub(super) fn check_locks(&self, position: u64, expected: Option<&Table>) {
        if let Some((runtime, expected)) = self.machine.runtime().zip(expected) {
            invariant!(
                self.applied > position || standalone::in_effect(&runtime.locks, self.machine.state()) == *expected,
                "the driver and the machine must have the same locks after command {position}"
            );
        }
    }

    /// Checks that the engine may discard the applied commands. A machine on disk has files of its own.
    pub(super) fn check_durable(&self) {
        if let Some(journal) = self.machine.journal() {
            journal.check_durable(self.applied);
        }
    }
}
