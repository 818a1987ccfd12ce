//! Passes a jump of the indices on to the machine.

use super::{POLL, Thread};
use crate::runtime::env::{Milestone, lock};
use crate::runtime::replica::error::Error;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::values::numbering::{NUMBERING, Numbering};

impl<A: Application> Thread<A> {
    /// Takes the numbering from the log or from a peer, if it has a new jump. That must precede the commands after it.
    pub(super) fn renumber(&mut self, numbering: Numbering) -> Result<(), Error> {
        if !numbering.extends(self.machine.numbering()) {
            return Ok(());
        }
        // The next start needs it before the log is read: to replay the journal, or to ask a machine on disk.
        let members = self.shared.members.clone();
        members.set(NUMBERING, &numbering);
        self.answers.send();
        while !members.is_durable(NUMBERING) && members.deleted().is_none() {
            self.mailbox.pause(POLL.get() / 10)?;
        }
        members.audit_field(NUMBERING);
        Milestone::JumpSaved.reach();
        // Their receivers would apply the later commands under the earlier numbering.
        self.senders.clear();
        lock(&self.shared.machine.numbering).clone_from(&numbering);
        self.machine.renumber(numbering);
        Ok(())
    }

    /// Returns the index of the last command that the machine has applied.
    pub(super) fn applied_index(&self) -> u64 {
        self.machine.numbering().index(self.applied)
    }
}
