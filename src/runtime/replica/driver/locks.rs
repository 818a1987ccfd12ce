//! Applies the operations on locks as they commit, so that no command, query or snapshot delays a renewal.
//!
//! The machine's thread applies them too, when it comes to them: a command must see the locks at its own index, and
//! snapshots store them. The driver continues from that table at a start, and after a snapshot has skipped entries.

use crate::runtime::env::invariant;
use crate::runtime::replica::packs::pack::Pack;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Committed, LocksAt};
use crate::runtime::replica::values::envelope::{Envelope, Request};
use crate::runtime::replica::values::lock::Operation;
use crate::runtime::replica::values::numbering::Numbering;

#[derive(Default)]
pub(super) struct Locks {
    /// `None` until the machine has reported its table.
    known: Option<LocksAt>,
    /// The position of the last committed command.
    committed: u64,
    /// The last position whose effect on the locks only the machine knows.
    gap: u64,
    /// The operations that wait for a table from the gap or later.
    unapplied: Vec<Unapplied>,
    numbering: Numbering,
    /// The calls that are answered once the table has every committed operation.
    waiting: Vec<Pack>,
}

struct Unapplied {
    position: u64,
    time: u64,
    operation: Operation,
}

impl Locks {
    pub fn answer_when_current(&mut self, pack: Pack) {
        self.waiting.push(pack);
    }

    pub fn forget_abandoned(&mut self) {
        self.waiting.retain(|pack| !pack.is_abandoned());
    }

    /// Returns whether the machine must report its table, once it has applied the step.
    pub fn follow(&mut self, step: &mut Committed, shared: &Shared) -> bool {
        let former_gap = self.gap;
        if step.first > self.committed + 1 {
            self.gap = step.first - 1;
        }
        if let Some(numbering) = &step.updates.numbering {
            self.numbering.clone_from(numbering);
        }
        let has_only_locks = shared.settings.declared.has_only_locks;
        let runs = step.runs().filter(|(_, run)| run.has_locks() || has_only_locks);
        for (position, logged) in runs.flat_map(|(first, run)| (first..).zip(run.commands())) {
            if has_only_locks && logged.has_command() {
                // In the log of an earlier release, the operations are commands of that machine.
                self.gap = position;
            } else if let Some(Envelope { time, request: Request::Lock(operation) }) = logged.envelope {
                self.unapplied.push(Unapplied { position, time, operation });
            }
        }
        self.committed = step.last();
        let has_operations = !self.unapplied.is_empty();
        let is_current = self.advance(shared, false);
        if invariant::is_checked() && has_operations {
            let known = self.known.as_ref().filter(|known| known.position == self.committed);
            step.locks = known.map(|known| Box::new(known.table.clone()));
        }
        !is_current && self.gap > former_gap
    }

    pub fn on_report(&mut self, reported: LocksAt, shared: &Shared) {
        if self.known.as_ref().is_none_or(|known| known.position < reported.position) {
            self.known = Some(reported);
            self.advance(shared, true);
        }
    }

    /// Applies the committed operations and answers their calls. Returns `false` if the table is from before the gap.
    fn advance(&mut self, shared: &Shared, mut has_changed: bool) -> bool {
        let Some(known) = self.known.as_mut().filter(|known| known.position >= self.gap) else { return false };
        for Unapplied { position, time, operation } in self.unapplied.drain(..) {
            // After a restart, the engine indicates commands that the machine has already applied.
            if position > known.position {
                known.time = known.time.max(time);
                known.table.apply(self.numbering.index(position), known.time, operation);
                has_changed = true;
            }
        }
        known.position = known.position.max(self.committed);
        // A caller reads the table as soon as it is answered.
        if has_changed {
            shared.driver.locks.publish(known.table.clone());
        }
        for pack in self.waiting.drain(..) {
            pack.complete(self.numbering.index(known.position));
        }
        true
    }
}
