//! Operational transformation (OT): an edit refers to indices in the text, which are transformed against the concurrent
//! edits that its author had not seen.
//!
//! Use it for collaborative editing through a server that orders the edits.
//!
//! ```
//! use synod::crdt::{Indication, Replica, Request, Splice, transformation::Transformed};
//! use synod::{broadcast::sequencer::Sequencer, by_hand::Cluster, stack::Stack};
//!
//! let editor = |id: usize| Replica::on_broadcast(Transformed::new(id.into(), 2, "tea"));
//! let mut cluster = Cluster::new((0..2).map(|id| Stack::new(editor(id), Sequencer::new(2))).collect());
//! cluster.request(0, Request::Edit { number: 1, edit: Splice::insert(0, "green ") });
//! cluster.request(1, Request::Edit { number: 1, edit: Splice::insert(3, "pot") }); // Index 3 becomes 9.
//! cluster.settle();
//! cluster.request(0, Request::Read { number: 2 });
//! let Some(Indication::Value(2, text)) = cluster.indications(0).last() else { panic!("no value") };
//! assert_eq!(text.to_string(), "green teapot");
//! ```
//!
//! **Guarantees**:
//!
//! - `convergence`: replicas that have seen the same edits have the same value.
//! - `no added element is lost`: no character is lost.
//! - `removed values stay removed`: no deleted character reappears.
//!
//! It does not guarantee agreement on order: characters inserted on either side of a concurrently deleted character may
//! swap places.
//!
//! **Model**: a broadcast in total and FIFO order, such as the [sequencer](crate::broadcast::sequencer); crash-stop
//! processes.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 148 to 150.
//!
//! **Cost** per character: one transformation for each concurrent character. An operation is kept until every other
//! process has made an edit after seeing it, so it is kept forever if any process only reads.
//!
//! **Deviations.** The source omits deletions, and insertions at the same index: here the process with the lower ID
//! goes first. It also does not say which process transforms. Here each process computes what a central server would
//! produce from the ordered edits, so the sequencer needs no knowledge of the text.
//!
//! **Bad input**: an out-of-bounds edit is rejected, and an out-of-bounds operation from another process is skipped.
//!
//! **Checked by** systems of two and three processes; conformance of its steps to `tla/crdt/Transformation.tla`, and of
//! the indications to `tla/crdt/Convergence.tla`; the harness `proofs/crdt.rs`; random runs; and mutation testing.
//! [Counterexamples](crate::counterexamples::transformation) show what it does not guarantee.

#![doc(alias("OT", "operational transformation"))]

use crate::crdt::{Crdt, Dot, Refusal, Sequence, Splice};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::fmt;

/// An edit of one character.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Inserts a character. The fields are the index, the author and the character.
    Insert(usize, Id, char),
    /// Deletes the character at an index.
    Delete(usize),
    /// Does nothing, because a concurrent operation has already deleted the character.
    Nothing,
}

impl Operation {
    /// Applies the operation to `text`. Returns the change, or `None` if the operation had no effect.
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

/// Transforms `operation` so that it can be applied after `other`. The two must have different authors and refer to the
/// same text.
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

/// An edit, as a list of single-character operations.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Update {
    /// The number of updates delivered before this one. In a broadcast update, it is the count at the author; in a
    /// retained update, the position in the total order.
    pub after: u64,
    /// The operations, in order.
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

/// One process's replica of a text under operational transformation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transformed {
    me: Id,
    text: Sequence<char>,
    delivered: u64,
    /// The local updates that are applied to the text, but not yet delivered.
    pending: VecDeque<Update>,
    /// For each process, the delivered updates of others that it may not have seen, transformed to follow its own.
    unseen: Vec<VecDeque<Update>>,
}

impl Transformed {
    /// Creates the replica of process `me` in a cluster of size `processes`. All replicas must start from the same
    /// `text`. Panics if `processes` is 0.
    pub fn new(me: Id, processes: usize, text: &str) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        let (delivered, pending) = Default::default();
        Transformed { me, text: text.chars().collect(), delivered, pending, unseen: vec![VecDeque::new(); processes] }
    }

    /// Returns the local updates that are applied to the text, but not yet delivered.
    pub fn pending(&self) -> impl Iterator<Item = &Update> {
        self.pending.iter()
    }

    /// Returns the delivered updates that are retained because `process` may not have seen them.
    pub fn unseen_by(&self, process: Id) -> impl Iterator<Item = &Update> {
        self.unseen.get(usize::from(process)).into_iter().flatten()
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

    fn into_initial(self) -> Self {
        Transformed::new(self.me, self.unseen.len(), &self.to_string())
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

    #[test]
    fn an_initial_value_has_no_history() {
        let mut copy = Transformed::new(1.into(), 2, "ab");
        copy.apply(Dot::default(), Update { after: 0, operations: vec![Operation::Delete(0)] });
        assert_eq!(copy.into_initial(), Transformed::new(1.into(), 2, "b"));
    }
}
