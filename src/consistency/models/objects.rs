//! The [`Specification`] of any [`Object`], for one view of a history.
//!
//! It adds two rules to those of the [search](crate::consistency::search):
//!
//! - a branch is abandoned if a read-only operation's response is unreachable, whatever is applied before it. The
//!   search tests the next such response, and the first that observes the operation just applied;
//! - object states that are of no use to any later operation are merged.

use super::Known;
use super::views::View;
use crate::consistency::Object;
use crate::consistency::search::{Entry, Found, Order, Specification, Step, search};
use std::hash::Hash;

/// The maximum number of reads that are searched for one that observes an operation.
const SOON: usize = 64;

/// With more operations left than this, a state is assumed to be useful: checking each would cost more than it saves.
const ASKED: usize = 4096;

/// Searches for the order of a view. `allowance` is the remaining budget of search states, and is decremented.
pub(super) fn find_order<O: Object>(first: &O, history: &[Known<O>], view: &View, allowance: &mut u64) -> Found {
    let entries = Vec::from_iter(history.iter().enumerate().map(|(place, known)| Entry {
        called: known.called,
        answered: known.answered.map(|(at, _)| at),
        is_required: view.explains(place, known),
        is_read_only: known.changes_nothing(),
    }));
    let mut order = match &view.precedence {
        Some(precedence) => Order::new(&entries, precedence.clone()),
        None => Order::in_real_time(&entries, |place| history[place].operation),
    };
    let mut reads = Vec::from_iter(order.rest());
    reads.retain(|read| order.entry(*read).is_required && order.entry(*read).is_read_only);
    reads.sort_by_key(|read| order.entry(*read).end());
    let told = (0..history.len()).map(|place| first_told(history, &entries, &reads, place)).collect();
    let objects = Objects { first, history, entries: &entries, is_real_time: view.precedence.is_none(), reads, told };
    search(objects, State { object: first.clone(), read: 0, promised: [None; 2] }, &mut order, allowance)
}

struct Objects<'a, O: Object> {
    first: &'a O,
    history: &'a [Known<'a, O>],
    entries: &'a [Entry],
    is_real_time: bool,
    /// The required read-only operations, in response order.
    reads: Vec<u32>,
    /// For each operation, the first read that observes it, if that is among the next `SOON` reads.
    told: Vec<Option<u32>>,
}

#[derive(Clone)]
struct State<O> {
    object: O,
    /// At least this many of the reads have been applied.
    read: usize,
    /// Reads that observe the last update, and an earlier one.
    promised: [Option<u32>; 2],
}

impl<O: PartialEq> PartialEq for State<O> {
    fn eq(&self, other: &Self) -> bool {
        self.object == other.object
    }
}

impl<O: Object> Objects<'_, O> {
    /// Applies an operation, and returns whether the view allows its response.
    fn is_right(&self, object: &mut O, operation: u32) -> bool {
        let known = &self.history[operation as usize];
        let answer = object.apply(known.operation);
        !self.entries[operation as usize].is_required || known.answered.is_some_and(|(_, was)| *was == answer)
    }

    /// Returns whether a read can get its response after some of `rest`.
    fn may_read(&self, object: &O, read: u32, rest: impl Iterator<Item = u32>) -> bool {
        let known = &self.history[read as usize];
        let Some((end, answer)) = &known.answered else { return true };
        let others = rest.map(|other| &self.history[other as usize]);
        let early = others.take_while(|other| !self.is_real_time || other.called <= *end);
        object.could_answer(known.operation, answer, early.map(|other| other.operation))
    }
}

impl<O: Object> Specification for Objects<'_, O> {
    type State = State<O>;

    fn can_read(&self, state: &mut State<O>, operation: u32) -> bool {
        self.is_right(&mut state.object, operation)
    }

    fn steps(&self, _: &State<O>, order: &Order) -> Vec<Step> {
        let updates = order.ready().filter(|operation| !order.entry(*operation).is_read_only);
        updates.map(|operation| Step { operation, effect: 0 }).collect()
    }

    fn apply(&self, state: &State<O>, Step { operation, .. }: Step) -> Option<State<O>> {
        let promised = [self.told[operation as usize], state.promised[0].or(state.promised[1])];
        let mut object = state.object.clone();
        self.is_right(&mut object, operation).then_some(State { object, read: state.read, promised })
    }

    fn is_equivalent(&self, state: &State<O>, first: u32, second: u32) -> bool {
        let [first, second] = [first, second].map(|operation| &self.history[operation as usize]);
        // A completed operation can replace a pending one only if that would get the same response.
        let is_answered_like = |(_, answer): (u64, &O::Answer)| match second.answered {
            Some((_, own)) => own == answer,
            None => state.object.clone().apply(second.operation) == *answer,
        };
        first.operation == second.operation && first.answered.is_none_or(is_answered_like)
    }

    fn settle(&self, state: &mut State<O>, order: &Order) -> bool {
        state.read += self.reads[state.read..].iter().take_while(|read| !order.is_left(**read)).count();
        state.promised = state.promised.map(|read| read.filter(|read| order.is_left(*read)));
        let mut open = self.reads.get(state.read).into_iter().chain(state.promised.iter().flatten());
        open.all(|read| self.may_read(&state.object, *read, order.rest()))
    }

    fn summary<'a>(&self, state: &'a State<O>, order: &Order) -> Option<&'a impl Hash> {
        let is_useless = |operation: u32| {
            let known = &self.history[operation as usize];
            state.object.is_useless_to(known.operation, known.answered.map(|(_, answer)| answer))
        };
        (self.history.len() - order.len() > ASKED || !order.rest().all(is_useless)).then_some(&state.object)
    }

    fn is_out_of_reach(&self) -> bool {
        !self.reads.iter().all(|read| self.may_read(self.first, *read, 0..self.history.len() as u32))
    }
}

/// Returns the first of the next `SOON` reads that observes an operation. `reads` must be in response order.
fn first_told<O: Object>(history: &[Known<O>], entries: &[Entry], reads: &[u32], place: usize) -> Option<u32> {
    let change = &history[place];
    let later = &reads[reads.partition_point(|read| entries[*read as usize].end() < change.called)..];
    later.iter().copied().take(SOON).find(|read| {
        let known = &history[*read as usize];
        known.answered.is_some_and(|(_, answer)| O::tells_of(known.operation, answer, change.operation) == Some(true))
    })
}
