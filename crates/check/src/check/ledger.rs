//! Validates the declaration of dead messages, also for messages that no state contains any more.
//!
//! The ledger is the graph of each process's local states and steps, as the search has computed them. Each local state
//! has the set of messages that may have been dropped on the way to it: those dropped in it, and those of its
//! predecessors. Every message of that set must be dead and ignored there. By induction, delivering a dropped message
//! changes nothing in any run of the original system.
//!
//! With interchangeable processes the search renames a state between two steps, so the sets also flow to the renamed
//! local states. The work depends on the number of local states, not on the number of global states. The sets are a
//! least fixed point, so the result does not depend on the order in which threads report.

use super::hash::Map;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

/// A local state: the ID of a process, and the number of its state.
pub(super) type Local = (usize, u32);

/// A fact about a local state of process `id`.
pub(super) enum Fact {
    /// A state that the search has visited contains it.
    Visited { id: usize, process: u32 },
    /// A step leads from it to `next`.
    Step { id: usize, process: u32, next: u32 },
    /// A message was dropped in it.
    Dropped { id: usize, process: u32, message: u32 },
}

/// A dropped message that is not dead, or not ignored, in a state of its receiver.
#[derive(Clone, Copy)]
pub(super) struct Breach {
    pub process: u32,
    pub message: u32,
}

/// The ledger that all threads of a search share.
#[derive(Default)]
pub(super) struct Ledger {
    reported: Mutex<Vec<Fact>>,
    has_reports: AtomicBool,
    graph: Mutex<Graph>,
}

impl Ledger {
    /// Records a fact. The next call of [`settle`](Self::settle) by any thread takes it into account.
    pub fn report(&self, fact: Fact) {
        self.reported.lock().unwrap_or_else(PoisonError::into_inner).push(fact);
        self.has_reports.store(true, Ordering::SeqCst);
    }

    /// Checks all that follows from the facts so far. `renamed` returns the images of a local state and of its dropped
    /// messages under symmetry. `is_sound` returns whether a message is dead and ignored in a state of its receiver.
    pub fn settle(
        &self,
        renamed: impl FnMut(Local, &Bits) -> Vec<(Local, Bits)>,
        is_sound: impl FnMut(u32, u32) -> bool,
    ) -> Result<(), Breach> {
        if !self.has_reports.load(Ordering::SeqCst) || !self.has_reports.swap(false, Ordering::SeqCst) {
            return Ok(());
        }
        let facts = std::mem::take(&mut *self.reported.lock().unwrap_or_else(PoisonError::into_inner));
        let mut graph = self.graph.lock().unwrap_or_else(PoisonError::into_inner);
        facts.into_iter().for_each(|fact| graph.enter(fact));
        graph.propagate(renamed);
        graph.check(is_sound)
    }
}

#[derive(Default)]
struct Graph {
    nodes: Vec<Node>,
    places: Map<(usize, u32), usize>,
    /// The nodes that may have messages to pass on.
    changed: Vec<usize>,
    /// The visited nodes that may have messages to check.
    unchecked: Vec<usize>,
}

/// A local state of a process.
#[derive(Default)]
struct Node {
    id: usize,
    process: u32,
    /// Whether a visited state contains it. Others are beyond a state constraint or a limit, or are only renamings.
    is_visited: bool,
    successors: Vec<usize>,
    /// The messages that may have been dropped on the way here, and those of them that were passed on or checked.
    dropped: Bits,
    passed: Bits,
    checked: Bits,
}

impl Graph {
    fn place(&mut self, id: usize, process: u32) -> usize {
        *self.places.entry((id, process)).or_insert_with(|| {
            self.nodes.push(Node { id, process, ..Node::default() });
            self.nodes.len() - 1
        })
    }

    fn enter(&mut self, fact: Fact) {
        match fact {
            Fact::Visited { id, process } => {
                let place = self.place(id, process);
                self.nodes[place].is_visited = true;
                self.unchecked.push(place);
            }
            Fact::Step { id, process, next } => {
                let (from, to) = (self.place(id, process), self.place(id, next));
                if !self.nodes[from].successors.contains(&to) {
                    self.nodes[from].successors.push(to);
                    self.add(to, &self.nodes[from].passed.clone());
                }
            }
            Fact::Dropped { id, process, message } => {
                let place = self.place(id, process);
                self.add(place, &Bits::from_iter([message]));
            }
        }
    }

    fn add(&mut self, place: usize, messages: &Bits) {
        if self.nodes[place].dropped.extend(messages) {
            self.changed.push(place);
        }
    }

    /// Passes dropped messages on, along steps and renamings, until no set grows.
    fn propagate(&mut self, mut renamed: impl FnMut(Local, &Bits) -> Vec<(Local, Bits)>) {
        while let Some(place) = self.changed.pop() {
            let node = &mut self.nodes[place];
            let new = node.dropped.without(&node.passed);
            if !node.passed.extend(&new) {
                continue;
            }
            if node.is_visited {
                self.unchecked.push(place);
            }
            let (id, process) = (node.id, node.process);
            for successor in node.successors.clone() {
                self.add(successor, &new);
            }
            for ((id, process), messages) in renamed((id, process), &new) {
                let image = self.place(id, process);
                self.add(image, &messages);
            }
        }
    }

    /// Calls `is_sound` once for each visited local state and each message that may have been dropped before it.
    fn check(&mut self, mut is_sound: impl FnMut(u32, u32) -> bool) -> Result<(), Breach> {
        while let Some(place) = self.unchecked.pop() {
            let Node { process, dropped, checked, .. } = &mut self.nodes[place];
            let new = dropped.without(checked);
            checked.extend(&new);
            if let Some(message) = new.iter().find(|message| !is_sound(*process, *message)) {
                return Err(Breach { process: *process, message });
            }
        }
        Ok(())
    }
}

/// A set of small numbers.
#[derive(Clone, Default)]
pub(super) struct Bits(Vec<u64>);

impl Bits {
    /// Adds the members of `other`. Returns `true` if one of them is new.
    fn extend(&mut self, other: &Bits) -> bool {
        if self.0.len() < other.0.len() {
            self.0.resize(other.0.len(), 0);
        }
        let mut new = 0;
        for (word, more) in self.0.iter_mut().zip(&other.0) {
            new |= more & !*word;
            *word |= more;
        }
        new != 0
    }

    fn without(&self, other: &Bits) -> Bits {
        Bits(self.0.iter().zip(other.0.iter().chain(std::iter::repeat(&0))).map(|(word, not)| word & !not).collect())
    }

    pub fn iter(&self) -> impl Iterator<Item = u32> {
        (0..).zip(&self.0).flat_map(|(index, word): (u32, _)| {
            let rests = std::iter::successors(Some(*word), |rest| Some(rest & rest.wrapping_sub(1)));
            rests.take_while(|rest| *rest != 0).map(move |rest| index * u64::BITS + rest.trailing_zeros())
        })
    }
}

impl FromIterator<u32> for Bits {
    fn from_iter<I: IntoIterator<Item = u32>>(numbers: I) -> Self {
        let mut words = Vec::new();
        for number in numbers {
            let index = (number / u64::BITS) as usize;
            words.resize(words.len().max(index + 1), 0);
            words[index] |= 1 << (number % u64::BITS);
        }
        Bits(words)
    }
}
