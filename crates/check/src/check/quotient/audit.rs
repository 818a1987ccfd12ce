//! Reports the states that a thread visits to the [ledgers](crate::check::ledger), and has them check the consequences.

use super::classes::Classes;
use super::unsound;
use crate::check::dead::Dead;
use crate::check::ledger::{Bits, Fact, Local};
use crate::check::source::{Drops, Item, Reduction, Source};

/// Keeps the ledgers up to date, for one thread.
pub(in crate::check) struct Auditor<'a> {
    source: &'a dyn Source,
    drops: &'a dyn Drops,
    classes: Option<Classes<'a>>,
    /// For each process, by the number of its state: whether this thread has reported a visit.
    visited: Vec<Vec<bool>>,
}

impl<'a> Auditor<'a> {
    /// Returns `None` if the source never drops a message.
    pub fn new(source: &'a dyn Source) -> Option<Self> {
        let classes = match source.reduction() {
            Reduction::Symmetry(renames) => Some(Classes::new(source.rules(), renames)),
            _ => None,
        };
        let visited = vec![Vec::new(); source.rules().processes];
        Some(Auditor { source, drops: source.dead_messages()?, classes, visited })
    }

    /// Records the visit of a state that has been expanded, and checks all that follows from the facts so far. Refuses
    /// the system if its declaration is false.
    #[inline]
    pub fn audit<N: Copy + Into<u32>>(&mut self, processes: &[N], dead: &mut Dead) {
        for (id, process) in processes.iter().enumerate() {
            let process: u32 = (*process).into();
            if self.visited[id].get(process as usize) != Some(&true) {
                self.report_visit(id, process, dead);
            }
        }
        if self.drops.ledgers().all().iter().any(|ledger| ledger.is_unsettled()) {
            self.settle(dead);
        }
    }

    /// Prepares the ledger of inferred messages for another search.
    pub fn revise(&mut self) {
        self.drops.ledgers().inferred.revise(&mut |local, messages| renamed(&mut self.classes, local, messages));
    }

    #[cold]
    fn report_visit(&mut self, id: usize, process: u32, dead: &Dead) {
        let visited = &mut self.visited[id];
        visited.resize(visited.len().max(process as usize + 1), false);
        visited[process as usize] = true;
        if dead.declared.is_some() {
            self.drops.ledgers().declared.report(Fact::Visited { id, process });
        }
        if dead.treatment.infers {
            self.drops.ledgers().inferred.report(Fact::Visited { id, process });
        }
    }

    #[cold]
    fn settle(&mut self, dead: &mut Dead) {
        let drops = self.drops;
        let ledgers = drops.ledgers();
        let renamed = &mut |local, messages: &Bits| renamed(&mut self.classes, local, messages);
        if let Some(declared) = dead.declared.as_mut().filter(|_| ledgers.declared.is_unsettled()) {
            let is_sound = |process, message| declared.is_dead(process, message) && drops.ignores(process, message);
            if let Some(breach) = ledgers.declared.settle(renamed, is_sound) {
                unsound::explain(self.source, breach);
            }
        }
        if ledgers.inferred.is_unsettled() {
            // The search goes on for a while, and collects further breaches.
            ledgers.inferred.settle(renamed, |process, message| drops.ignores(process, message));
        }
    }
}

/// Returns the images of a local state and of some messages to it, under each swap of two adjacent processes.
fn renamed(classes: &mut Option<Classes>, (id, process): Local, messages: &Bits) -> Vec<(Local, Bits)> {
    let Some(classes) = classes else { return Vec::new() };
    let mut images = Vec::new();
    for swap in classes.members.adjacent_pairs() {
        let local = (classes.members.swapped_id(id, swap), classes.item(Item::Process(process), &[swap]));
        images.push((local, messages.iter().map(|message| classes.item(Item::Message(message), &[swap])).collect()));
    }
    images
}
