//! An order of operations under construction, and the operations that may come next.

use super::rest::Rest;
use std::collections::{BTreeSet, HashMap};
use std::hash::Hash;
use std::rc::Rc;

/// What the search knows about an operation, apart from its behavior.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub(crate) called: u64,
    pub(crate) answered: Option<u64>,
    /// Whether the order must contain the operation and produce its response.
    pub(crate) is_required: bool,
    pub(crate) is_read_only: bool,
}

impl Entry {
    /// Returns the time of the response, or the end of time.
    pub(crate) fn end(&self) -> u64 {
        self.answered.unwrap_or(u64::MAX)
    }
}

/// The operations that must directly precede others.
#[derive(Clone, Debug)]
pub(crate) struct Precedence {
    /// The successors of each operation.
    after: Vec<Vec<u32>>,
    /// The number of predecessors of each operation.
    before: Vec<u32>,
}

impl Precedence {
    /// No operation has to come before another.
    pub(crate) fn none(operations: usize) -> Self {
        Precedence { after: vec![Vec::new(); operations], before: vec![0; operations] }
    }

    pub(crate) fn add(&mut self, first: usize, second: usize) {
        self.after[first].push(second as u32);
        self.before[second] += 1;
    }
}

pub(crate) struct Order<'a> {
    /// All operations, in invocation order.
    pub(super) entries: &'a [Entry],
    /// Whether real-time order is all that must be preserved, and every response is required.
    pub(super) is_real_time: bool,
    precedence: Rc<Precedence>,
    /// The number of predecessors that each operation still waits for.
    before: Vec<u32>,
    /// The number of operations that do not wait for a response in real time.
    invoked: u32,
    /// The applied operations, each with the earlier value of `invoked`.
    applied: Vec<(u32, u32)>,
    /// The operations that may come next, with their ends.
    ready: BTreeSet<(u64, u32)>,
    rest: Rest,
    /// The number of required operations that are left.
    required: usize,
    /// Under real-time order, some order has contained all operations that completed before this time.
    pub(crate) furthest: u64,
}

impl<'a> Order<'a> {
    /// Begins an order that preserves `precedence`.
    pub(crate) fn new(entries: &'a [Entry], precedence: Rc<Precedence>) -> Self {
        Order::begin(entries, precedence, false)
    }

    /// Begins a linearization. Operations of the same `class` behave alike.
    pub(crate) fn in_real_time<C: Eq + Hash>(entries: &'a [Entry], class: impl Fn(usize) -> C) -> Self {
        // Pending operations never expire, so they would crowd the ready set. One of each class is enough there.
        let (mut precedence, mut latest) = (Precedence::none(entries.len()), HashMap::new());
        for operation in (0..entries.len()).filter(|operation| entries[*operation].answered.is_none()) {
            if let Some(earlier) = latest.insert(class(operation), operation) {
                precedence.add(earlier, operation);
            }
        }
        Order::begin(entries, Rc::new(precedence), true)
    }

    fn begin(entries: &'a [Entry], precedence: Rc<Precedence>, is_real_time: bool) -> Self {
        let mut order = Order {
            entries,
            is_real_time,
            before: precedence.before.clone(),
            precedence,
            invoked: 0,
            applied: Vec::new(),
            ready: BTreeSet::new(),
            rest: Rest::new(entries.len()),
            required: entries.iter().filter(|entry| entry.is_required).count(),
            furthest: 0,
        };
        order.invoke();
        order
    }

    pub(crate) fn entry(&self, operation: u32) -> &'a Entry {
        &self.entries[operation as usize]
    }

    /// Returns the number of applied operations.
    pub(crate) fn len(&self) -> usize {
        self.applied.len()
    }

    pub(super) fn is_complete(&self) -> bool {
        self.required == 0
    }

    /// Returns whether an operation is an update that any order may omit.
    pub(super) fn is_optional(&self, operation: u32) -> bool {
        let entry = self.entry(operation);
        let is_awaited = !self.is_real_time && !self.precedence.after[operation as usize].is_empty();
        entry.answered.is_none() && !entry.is_read_only && !is_awaited
    }

    pub(super) fn is_invoked(&self, operation: u32) -> bool {
        operation < self.invoked
    }

    pub(crate) fn is_left(&self, operation: u32) -> bool {
        self.rest.contains(operation)
    }

    /// Returns the operations that are left, in invocation order.
    pub(crate) fn rest(&self) -> impl Iterator<Item = u32> {
        self.rest.iter()
    }

    /// Returns the operations that may come next, in response order.
    pub(crate) fn ready(&self) -> impl Iterator<Item = u32> {
        self.ready.iter().map(|(_, operation)| *operation)
    }

    pub(super) fn ready_from(&self, end: u64) -> impl Iterator<Item = u32> {
        self.ready.range((end, 0)..).map(|(_, operation)| *operation)
    }

    pub(super) fn push(&mut self, operation: u32) {
        self.ready.remove(&self.ranked(operation));
        self.rest.remove(operation);
        self.required -= usize::from(self.entry(operation).is_required);
        self.applied.push((operation, self.invoked));
        for next in &self.precedence.after[operation as usize] {
            self.before[*next as usize] -= 1;
            if self.before[*next as usize] == 0 && *next < self.invoked {
                self.ready.insert(self.ranked(*next));
            }
        }
        self.invoke();
    }

    /// Undoes the last [`push`](Self::push), and returns its operation.
    pub(super) fn pop(&mut self) -> u32 {
        let (operation, invoked) = self.applied.pop().expect("an operation was applied");
        for later in invoked..self.invoked {
            self.ready.remove(&self.ranked(later));
        }
        self.invoked = invoked;
        for next in &self.precedence.after[operation as usize] {
            self.ready.remove(&self.ranked(*next));
            self.before[*next as usize] += 1;
        }
        self.required += usize::from(self.entry(operation).is_required);
        self.rest.put_back(operation);
        self.ready.insert(self.ranked(operation));
        operation
    }

    /// Admits the operations that were invoked no later than the first response that is left.
    fn invoke(&mut self) {
        let deadline = |order: &Self| order.ready.first().filter(|_| order.is_real_time).map_or(u64::MAX, |one| one.0);
        while self.entries.get(self.invoked as usize).is_some_and(|next| next.called <= deadline(self)) {
            if self.before[self.invoked as usize] == 0 {
                self.ready.insert(self.ranked(self.invoked));
            }
            self.invoked += 1;
        }
        self.furthest = self.furthest.max(deadline(self));
    }

    fn ranked(&self, operation: u32) -> (u64, u32) {
        (self.entry(operation).end(), operation)
    }
}
