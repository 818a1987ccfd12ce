//! Operational transformation (OT): an edit refers to indices in the text, which are transformed against the concurrent
//! edits that its author had not seen.
//!
//! **Guarantees** convergence, own edits, and that nothing comes back or is lost. Not one order: when a character is
//! deleted, those that are typed before and after it meanwhile may change places.
//!
//! **Model**: a broadcast in total and FIFO order, such as the [sequencer](crate::broadcast::sequencer); crash-stop
//! processes.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 148 to 150.
//!
//! **Cost** of a character: a transformation for each concurrent one. An operation is kept until every other process
//! has made an edit after seeing it; so for ever, where one only reads.
//!
//! **Deviations.** The source leaves out deletions, and insertions at the same index: here the smaller process goes
//! first. It does not say who transforms. Here each process works out what a server would make of the edits in their
//! order, so the sequencer knows nothing of texts.
//!
//! **Bad input**: an edit beyond the end is refused, and such an operation of another process is left out.
//!
//! **Checked by** systems of two and three processes; conformance of the indications to `tla/crdt/Convergence.tla`; the
//! harness `proofs/crdt.rs`; random runs; and mutation testing. `docs/runs/transformation.md` has counterexamples for
//! the properties that it does not guarantee.

#![doc(alias("OT", "operational transformation"))]

use crate::crdt::{Crdt, Dot, Refusal, Sequence, Splice};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::fmt;

/// An edit of one character.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Inserts before an index, for this author, this character.
    Insert(usize, Id, char),
    /// Deletes the character at an index.
    Delete(usize),
    /// Does nothing: another has deleted the character.
    Nothing,
}

impl Operation {
    /// Makes the operation in a text; returns the change, if there is one.
    pub fn apply_to(self, text: &mut Vec<char>) -> Option<Splice> {
        self.splice().filter(|splice| splice.apply_to(text).is_ok())
    }

    fn splice(self) -> Option<Splice> {
        match self {
            Operation::Insert(index, _, character) => Some(Splice::insert(index, character)),
            Operation::Delete(index) => Some(Splice::delete(index, 1)),
            Operation::Nothing => None,
        }
    }
}

/// Returns what an operation means after one of another author, where both were made in the same text.
pub fn transform(operation: Operation, other: Operation) -> Operation {
    use Operation::{Delete, Insert, Nothing};
    match (operation, other) {
        // Without this: mutant no_tie_break.
        (Insert(index, author, new), Insert(at, rival, _)) if (at, rival) < (index, author) => {
            Insert(index.saturating_add(1), author, new)
        }
        (Insert(index, author, new), Delete(at)) if at < index => Insert(index - 1, author, new),
        (Delete(index), Insert(at, ..)) if at <= index => Delete(index.saturating_add(1)),
        (Delete(index), Delete(at)) if at < index => Delete(index - 1),
        (Delete(index), Delete(at)) if at == index => Nothing,
        _ => operation,
    }
}

/// An edit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Update {
    /// The number of updates that were delivered before it: at its author when it is broadcast, and in the total order
    /// when it is kept.
    pub after: u64,
    /// Its operations, in order.
    pub operations: Vec<Operation>,
}

/// Transforms operations and concurrent updates, so that either can follow the other.
fn cross(operations: &mut [Operation], concurrent: &mut VecDeque<Update>) {
    for other in concurrent.iter_mut().flat_map(|update| &mut update.operations) {
        for operation in &mut *operations {
            (*operation, *other) = (transform(*operation, *other), transform(*other, *operation));
        }
    }
}

/// The copy of a text at one process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transformed {
    me: Id,
    text: Sequence<char>,
    delivered: u64,
    /// The own updates that are in the text, and not yet delivered.
    pending: VecDeque<Update>,
    /// For each process, the delivered updates of others that it may not have seen, as they follow its own.
    unseen: Vec<VecDeque<Update>>,
}

impl Transformed {
    /// Creates the copy of one of so many processes, which all begin with the same text.
    pub fn new(me: Id, processes: usize, text: &str) -> Self {
        let (delivered, pending) = Default::default();
        Transformed { me, text: text.chars().collect(), delivered, pending, unseen: vec![VecDeque::new(); processes] }
    }

    fn perform(&mut self, operations: &[Operation]) -> Vec<Splice> {
        let perform = |operation: &Operation| {
            let splice = operation.splice()?;
            self.text.remove(splice.within(self.text.len()).ok()?);
            self.text.insert(splice.index, splice.insert.chars());
            Some(splice)
        };
        operations.iter().filter_map(perform).collect()
    }
}

impl Crdt for Transformed {
    type Edit = Splice;
    type Update = Update;
    type Change = Splice;

    fn prepare(&self, dot: Dot, splice: Splice) -> Result<Update, Refusal> {
        let deletions = splice.within(self.text.len())?.map(|_| Operation::Delete(splice.index));
        let insertions =
            (splice.index..).zip(splice.insert.chars()).map(|(index, new)| Operation::Insert(index, dot.author, new));
        Ok(Update { after: self.delivered, operations: deletions.chain(insertions).collect() })
    }

    fn anticipate(&mut self, update: &Update) -> Option<Vec<Splice>> {
        self.pending.push_back(update.clone());
        Some(self.perform(&update.operations))
    }

    fn apply(&mut self, Dot { author, .. }: Dot, Update { after, mut operations }: Update) -> Vec<Splice> {
        let Some(concurrent) = self.unseen.get_mut(usize::from(author)) else { return Vec::new() };
        concurrent.retain(|kept| kept.after >= after);
        cross(&mut operations, concurrent);
        for other in crate::event::others(self.unseen.len(), author) {
            self.unseen[usize::from(other)].push_back(Update { after: self.delivered, operations: operations.clone() });
        }
        self.delivered += 1;
        if author == self.me && self.pending.pop_front().is_some() {
            return Vec::new();
        }
        cross(&mut operations, &mut self.pending);
        self.perform(&operations)
    }
}

impl fmt::Display for Transformed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from_iter(self.text.iter_from(0)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Slides 149 and 150.
    #[test]
    fn an_index_moves_for_an_insertion_before_it() {
        let (a, d) = (Operation::Insert(0, 0.into(), 'A'), Operation::Insert(2, 1.into(), 'D'));
        let texts = [[a, d], [a, transform(d, a)], [d, transform(a, d)]].map(|operations| {
            let mut copy = Transformed::new(0.into(), 1, "BC");
            copy.apply(Dot::default(), Update { after: 0, operations: operations.to_vec() });
            copy.to_string()
        });
        assert_eq!(texts, ["ABDC", "ABCD", "ABCD"]);
        assert_eq!(transform(Operation::Delete(usize::MAX), a).apply_to(&mut vec!['x']), None);
        assert_eq!(a.apply_to(&mut vec!['x']), Some(Splice::insert(0, 'A')));
    }
}
