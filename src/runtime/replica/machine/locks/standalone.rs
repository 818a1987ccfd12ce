//! The machine of a cluster that has only locks.
//!
//! The logs and snapshots of earlier releases have the [`Queues`] as an ordinary state machine. The first operation in
//! an envelope continues from those queues. They are never read again.

use super::queues::Queues;
use super::table::Table;
use crate::runtime::replica::machine::memory::MemoryStateMachine;
use crate::runtime::replica::values::lock::Command;
use std::any::Any;

impl MemoryStateMachine for Queues {
    type Command = Command;
    type Output = ();
    type Query = ();
    type Answer = ();

    /// The token of a lease is the index of the command that has created it.
    fn apply(&mut self, index: u64, command: Command) {
        self.change(index, command);
    }

    fn query(&self, (): ()) {}
}

/// Returns the table that is in effect, given the runtime's and the replica's machine.
pub fn in_effect(table: &Table, machine: &dyn Any) -> Table {
    match machine.downcast_ref::<Queues>() {
        Some(queues) if !table.is_used() => Table::with_queues(queues.clone()),
        _ => table.clone(),
    }
}
