//! Reports the states that a thread visits to the [ledger](crate::check::ledger), and has it check the consequences.

use super::classes::Classes;
use crate::check::dead::Dead;
use crate::check::ledger::{Bits, Breach, Fact, Local};
use crate::check::source::{Drops, Item, Numbers, Source};

/// Keeps the ledger up to date, for one thread.
pub(super) struct Auditor<'a> {
    drops: &'a dyn Drops,
    /// For each process, by the number of its state: whether this thread has reported a visit.
    visited: Vec<Vec<bool>>,
}

impl<'a> Auditor<'a> {
    /// Returns `None` if the source declares no dead messages.
    pub fn new(source: &'a dyn Source) -> Option<Self> {
        Some(Auditor { drops: source.dead_messages()?, visited: vec![Vec::new(); source.rules().processes] })
    }

    /// Records the visit of a state that has been expanded, and checks all that follows from the facts so far.
    pub fn audit(&mut self, state: &Numbers, dead: &mut Dead, mut classes: Option<&mut Classes>) -> Result<(), Breach> {
        let ledger = self.drops.ledger();
        for (id, (visited, process)) in self.visited.iter_mut().zip(&state.processes).enumerate() {
            if visited.len() <= *process as usize {
                visited.resize(*process as usize + 1, false);
            }
            if !std::mem::replace(&mut visited[*process as usize], true) {
                ledger.report(Fact::Visited { id, process: *process });
            }
        }
        ledger.settle(
            |local, messages| classes.as_mut().map_or(Vec::new(), |classes| renamed(classes, local, messages)),
            |process, message| dead.is_dead(process, message) && self.drops.ignores(process, message),
        )
    }
}

/// Returns the images of a local state and of its dropped messages, under each swap of two adjacent processes.
fn renamed(classes: &mut Classes, (id, process): Local, messages: &Bits) -> Vec<(Local, Bits)> {
    let mut images = Vec::new();
    for swap in classes.members.adjacent_pairs() {
        let local = (classes.members.swapped_id(id, swap), classes.item(Item::Process(process), &[swap]));
        images.push((local, messages.iter().map(|message| classes.item(Item::Message(message), &[swap])).collect()));
    }
    images
}
