//! Validates that dropped messages are dead, although no state contains them any more.
//!
//! A ledger is the graph of each process's local states and steps, as the search has computed them. Each local state
//! has the set of messages that may have been dropped on the way to it: those dropped in it, and those of its
//! predecessors. Every message of that set must be dead and ignored there. By induction, delivering a dropped message
//! changes nothing in any run of the original system.
//!
//! A breach of a declaration is the user's error. After a breach of an inference, the message is *revivable* in every
//! local state that leads to the breach, and the next search keeps it there.
//!
//! With interchangeable processes the search renames a state between two steps, so the sets also flow to the renamed
//! local states. The work depends on the number of local states, not on the number of global states. The sets are a
//! least fixed point, so the result does not depend on the order in which threads report.

use super::hash::Map;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// A local state: the ID of a process, and the number of its state.
pub(super) type Local = (usize, u32);

/// Returns the images of a local state and of some messages to it, under swaps that generate the symmetry.
pub(super) type Renamed<'a> = &'a mut dyn FnMut(Local, &Bits) -> Vec<(Local, Bits)>;

/// A fact about a local state of process `id`.
#[derive(Clone, Copy)]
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

/// A ledger for the messages that the system declares dead, and one for those that the search assumes to be dead.
#[derive(Default)]
pub(super) struct Ledgers {
    pub declared: Ledger,
    pub inferred: Ledger,
}

impl Ledgers {
    pub fn all(&self) -> [&Ledger; 2] {
        [&self.declared, &self.inferred]
    }
}

/// A ledger, which all threads of a search share.
#[derive(Default)]
pub(super) struct Ledger {
    reported: Mutex<Vec<Fact>>,
    has_reports: AtomicBool,
    has_drops: AtomicBool,
    is_breached: AtomicBool,
    graph: Mutex<Graph>,
}

impl Ledger {
    /// Records a fact. The next call of [`settle`](Self::settle) by any thread takes it into account.
    pub fn report(&self, fact: Fact) {
        self.reported.lock().unwrap_or_else(PoisonError::into_inner).push(fact);
        if let Fact::Dropped { .. } = fact {
            self.has_drops.store(true, Ordering::SeqCst);
        }
        self.has_reports.store(true, Ordering::SeqCst);
    }

    pub fn has_drops(&self) -> bool {
        self.has_drops.load(Ordering::SeqCst)
    }

    pub fn is_breached(&self) -> bool {
        self.is_breached.load(Ordering::SeqCst)
    }

    /// Returns whether there are new facts that could lead to a breach.
    #[inline]
    pub fn is_unsettled(&self) -> bool {
        self.has_drops() && self.has_reports.load(Ordering::SeqCst)
    }

    /// Returns whether an earlier search has shown that a message can have an effect after this local state.
    pub fn is_revivable(&self, local: Local, message: u32) -> bool {
        let graph = self.graph();
        graph.places.get(&local).is_some_and(|place| graph.nodes[*place].revivable.contains(message))
    }

    /// Checks all that follows from the facts so far, and returns one of the new breaches. `is_sound` returns whether a
    /// message is dead and ignored in a state of its receiver. It is called once for each pair.
    pub fn settle(&self, renamed: Renamed<'_>, mut is_sound: impl FnMut(u32, u32) -> bool) -> Option<Breach> {
        self.has_reports.store(false, Ordering::SeqCst);
        let facts = std::mem::take(&mut *self.reported.lock().unwrap_or_else(PoisonError::into_inner));
        let mut graph = self.graph();
        facts.into_iter().for_each(|fact| graph.enter(fact));
        graph.propagate(renamed);
        let unchecked = graph.take_unchecked();
        // The checks run handlers, which should not delay other threads.
        drop(graph);
        let mut breach = None;
        for Unchecked { place, process, revivable, unknown } in unchecked {
            let mut breaches: Bits = unknown.iter().filter(|message| !is_sound(process, *message)).collect();
            breaches.extend(&revivable);
            if let Some(message) = breaches.iter().next() {
                breach = Some(Breach { process, message });
                self.graph().nodes[place].breaches.extend(&breaches);
                self.is_breached.store(true, Ordering::SeqCst);
            }
        }
        breach
    }

    /// Prepares another search: learns from the breaches which messages are revivable, and forgets what was dropped.
    pub fn revise(&self, renamed: Renamed<'_>) {
        let facts = std::mem::take(&mut *self.reported.lock().unwrap_or_else(PoisonError::into_inner));
        let mut graph = self.graph();
        facts.into_iter().for_each(|fact| graph.enter(fact));
        graph.changed.clear();
        graph.unchecked.clear();
        for node in &mut graph.nodes {
            node.revivable.extend(&std::mem::take(&mut node.breaches));
            node.dropped = Bits::default();
            node.passed = Bits::default();
        }
        graph.propagate_revivable(renamed);
        self.has_drops.store(false, Ordering::SeqCst);
        self.is_breached.store(false, Ordering::SeqCst);
    }

    fn graph(&self) -> MutexGuard<'_, Graph> {
        self.graph.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Default)]
struct Graph {
    nodes: Vec<Node>,
    places: Map<Local, usize>,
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
    /// The messages that may have been dropped on the way here, and those of them that were passed on.
    dropped: Bits,
    passed: Bits,
    /// The messages that any search has checked here, and those that are a breach in the current search.
    checked: Bits,
    breaches: Bits,
    /// The messages that are known to have an effect here or in a later local state.
    revivable: Bits,
}

/// The dropped messages that have newly reached a visited node.
struct Unchecked {
    place: usize,
    process: u32,
    revivable: Bits,
    unknown: Bits,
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
    fn propagate(&mut self, renamed: Renamed<'_>) {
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

    /// Passes revivable messages back, against steps and along renamings, until no set grows.
    fn propagate_revivable(&mut self, renamed: Renamed<'_>) {
        let mut predecessors = Map::<usize, Vec<usize>>::default();
        for (place, node) in self.nodes.iter().enumerate() {
            node.successors.iter().for_each(|successor| predecessors.entry(*successor).or_default().push(place));
        }
        // Later states come first, so that most sets are complete when they are passed on.
        let mut open = BTreeSet::from_iter((0..self.nodes.len()).filter(|it| !self.nodes[*it].revivable.is_empty()));
        while let Some(place) = open.pop_last() {
            let Node { id, process, ref revivable, .. } = self.nodes[place];
            let revivable = revivable.clone();
            for predecessor in predecessors.get(&place).into_iter().flatten() {
                if self.nodes[*predecessor].revivable.extend(&revivable) {
                    open.insert(*predecessor);
                }
            }
            for ((id, process), messages) in renamed((id, process), &revivable) {
                let image = self.place(id, process);
                if self.nodes[image].revivable.extend(&messages) {
                    open.insert(image);
                }
            }
        }
    }

    /// Returns the messages to check, which count as checked from now on.
    fn take_unchecked(&mut self) -> Vec<Unchecked> {
        let mut all = Vec::new();
        while let Some(place) = self.unchecked.pop() {
            let Node { process, dropped, checked, breaches, revivable, .. } = &mut self.nodes[place];
            let maybe_dead = dropped.without(revivable);
            let revivable = dropped.without(&maybe_dead).without(breaches);
            let unknown = maybe_dead.without(checked);
            if checked.extend(&unknown) || !revivable.is_empty() {
                all.push(Unchecked { place, process: *process, revivable, unknown });
            }
        }
        all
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

    fn contains(&self, number: u32) -> bool {
        self.0.get((number / u64::BITS) as usize).is_some_and(|word| word >> (number % u64::BITS) & 1 == 1)
    }

    fn is_empty(&self) -> bool {
        self.0.iter().all(|word| *word == 0)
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
