//! Searches for an order of operations that produces the recorded responses.
//!
//! The search appends one operation at a time and backtracks at dead ends (Wing and Gong, *Testing and Verifying
//! Concurrent Objects*, 1993). It memoizes the positions that it has visited: the set of applied operations and the
//! object's state (Lowe, *Testing for linearizability*, 2017). Five rules prune most branches without losing any valid
//! order:
//!
//! - a read-only operation is applied as soon as it would return its recorded response;
//! - a branch is abandoned if a read-only operation's response is unreachable, whatever is applied before it. The
//!   search tests the next such response, and the first that observes the operation just applied;
//! - under real-time order, equal operations with equal responses are applied in response order;
//! - an operation without a response is applied only where it changes the behavior of the next one;
//! - object states that are of no use to any later operation are merged.

use super::Known;
use super::rest::Rest;
use super::views::View;
use crate::consistency::Object;
use std::collections::{BTreeSet, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::vec;

/// The result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// There is an order.
    Order,
    /// There is none.
    None,
    /// There were more positions than allowed.
    Exceeded,
}

/// How many reads are looked at to find one that tells of an operation.
const SOON: usize = 64;

/// Before more operations than these, a state counts as useful: to ask each would take longer than it saves.
const ASKED: usize = 4096;

/// Searches for an order. `allowance` is the number of positions that may still be visited, and is used up.
pub(super) fn search<O: Object>(first: &O, history: &[Known<O>], view: &View, allowance: &mut u64) -> Found {
    Search::new(history, view).run(first.clone(), allowance)
}

struct Search<'a, O: Object> {
    history: &'a [Known<'a, O>],
    view: &'a View,
    /// The operations that have happened, in order, each with the place after the last of them by the time of its call.
    order: Vec<(u32, u32)>,
    /// How many operations have to happen before each.
    before: Vec<u32>,
    /// The operations that may happen next, those first that were answered first.
    ready: BTreeSet<(u64, u32)>,
    /// The operations that have not happened.
    rest: Rest,
    /// The operations that change nothing and whose answers have to be explained, in the order of the answers.
    reads: Vec<u32>,
    /// For each operation the first of the reads that tells of it, if that comes soon.
    told: Vec<Option<u32>>,
    /// The number of answers that are to be explained still.
    open: usize,
    /// The positions that were reached. Of each 128 bits are remembered: that among ten million two are taken for one
    /// has a probability of less than 10⁻²⁴.
    seen: HashSet<[u64; 2]>,
}

/// A position with the ways on from there.
struct Fork<O> {
    object: O,
    ways: vec::IntoIter<u32>,
    /// How many operations had happened.
    happened: usize,
    /// How many of the reads had, at least.
    read: usize,
    /// A read that tells of what has happened.
    promised: Option<u32>,
    /// Whether the last operation was never answered, and nobody has seen its effect yet.
    is_idle: bool,
}

impl<'a, O: Object> Search<'a, O> {
    fn new(history: &'a [Known<'a, O>], view: &'a View) -> Self {
        let explains = |place: &usize| view.explains(*place, &history[*place]);
        let mut reads: Vec<usize> =
            (0..history.len()).filter(explains).filter(|place| history[*place].changes_nothing()).collect();
        reads.sort_by_key(|place| end(&history[*place]));
        let told = (0..history.len()).map(|place| first_told(history, &reads, place)).collect();
        let before = view.precedence.before.clone();
        let ready = (0..history.len()).filter(|place| before[*place] == 0);
        Search {
            history,
            view,
            order: Vec::new(),
            ready: ready.map(|place| (end(&history[place]), place as u32)).collect(),
            before,
            rest: Rest::new(history.len()),
            told,
            reads: reads.into_iter().map(|place| place as u32).collect(),
            open: (0..history.len()).filter(explains).count(),
            seen: HashSet::new(),
        }
    }

    fn run(mut self, first: O, allowance: &mut u64) -> Found {
        let (beginning, mut visited) = (first.clone(), 0);
        let (mut reached, mut forks) = (Some((first, 0, [None; 2])), Vec::new());
        loop {
            if let Some((mut object, read, promised)) = reached.take() {
                let happened = self.order.len();
                self.read_all(&mut object);
                if self.open == 0 {
                    return Found::Order;
                }
                let Some(left) = allowance.checked_sub(1) else { return Found::Exceeded };
                *allowance = left;
                visited += 1;
                // An order is mostly found at once. If not, perhaps some answer was out of reach from the beginning.
                if visited == 2 * self.history.len() && self.is_lost_from(&beginning) {
                    return Found::None;
                }
                let read = read + self.reads[read..].iter().take_while(|read| !self.rest.contains(**read)).count();
                let promised = promised.map(|read| read.filter(|read| self.rest.contains(*read)));
                let mut open = self.reads.get(read).into_iter().chain(promised.iter().flatten());
                let is_hopeful =
                    open.all(|read| self.may_read(&object, *read)) && self.seen.insert(self.position(&object));
                let ways = if is_hopeful { self.ways(&object) } else { Vec::new() };
                let is_idle = self.order.len() == happened && self.is_spare(happened);
                let (ways, promised) = (ways.into_iter(), promised[0].or(promised[1]));
                forks.push(Fork { object, ways, happened: self.order.len(), read, promised, is_idle });
            }
            let Some((fork, earlier)) = forks.split_last_mut() else { return Found::None };
            while self.order.len() > fork.happened {
                self.take_back();
            }
            let Some(way) = fork.ways.next() else {
                forks.pop();
                continue;
            };
            let operation = self.history[way as usize].operation;
            let mut object = fork.object.clone();
            let answer = object.apply(operation);
            let without = earlier.last().filter(|_| fork.is_idle).map(|before| {
                let mut object = before.object.clone();
                (object.apply(operation), object)
            });
            if self.is_right(way, &answer) && without.is_none_or(|without| without != (answer, object.clone())) {
                reached = Some((object, fork.read, [self.told[way as usize], fork.promised]));
                self.happen(way);
            }
        }
    }

    /// Whether some read could not get its answer, had nothing happened yet.
    fn is_lost_from(&mut self, beginning: &O) -> bool {
        let rest = std::mem::replace(&mut self.rest, Rest::new(self.history.len()));
        let is_lost = !self.reads.iter().all(|read| self.may_read(beginning, *read));
        self.rest = rest;
        is_lost
    }

    /// Lets everything happen that changes nothing and is answered rightly.
    fn read_all(&mut self, object: &mut O) {
        let mut next = 0;
        while let Some(&(end, place)) = self.ready.range((next, 0)..).find(|(_, place)| {
            let known = &self.history[*place as usize];
            known.changes_nothing() && self.is_right(*place, &object.apply(known.operation))
        }) {
            self.happen(place);
            // What had to wait for this one was answered later.
            next = if self.view.is_in_time { end } else { 0 };
        }
    }

    /// Whether the last of so many operations might as well not have happened.
    fn is_spare(&self, happened: usize) -> bool {
        let last = happened.checked_sub(1).map(|last| self.order[last].0 as usize);
        last.is_some_and(|last| self.history[last].answered.is_none() && self.view.precedence.after[last].is_empty())
    }

    /// Whether an operation may be answered so.
    fn is_right(&self, place: u32, answer: &O::Answer) -> bool {
        let known = &self.history[place as usize];
        !self.view.explains(place as usize, known) || known.answered.as_ref().is_some_and(|(_, was)| *was == answer)
    }

    /// Whether a read can get its answer, whatever else happens before.
    fn may_read(&self, object: &O, read: u32) -> bool {
        let known = &self.history[read as usize];
        let Some((end, answer)) = &known.answered else { return true };
        let is_early = |other: &u32| !self.view.is_in_time || self.history[*other as usize].called <= *end;
        let others = self.rest.iter().take_while(is_early).map(|other| self.history[other as usize].operation);
        object.could_answer(known.operation, answer, others)
    }

    /// Returns the operations that may happen next and change something.
    fn ways(&self, object: &O) -> Vec<u32> {
        let mut ways: Vec<u32> = Vec::new();
        for (_, place) in &self.ready {
            let known = &self.history[*place as usize];
            let is_like = |other: &u32| {
                let other = &self.history[*other as usize];
                // A pending operation can stand in for an answered one only where it would get the same answer.
                let is_answered_like = |(_, answer): &(u64, &O::Answer)| match known.answered {
                    Some((_, own)) => own == *answer,
                    None => object.clone().apply(known.operation) == **answer,
                };
                other.operation == known.operation && other.answered.as_ref().is_none_or(is_answered_like)
            };
            let is_spare = self.view.is_in_time && ways.iter().any(is_like);
            if !known.changes_nothing() && !is_spare {
                ways.push(*place);
            }
        }
        ways
    }

    fn happen(&mut self, place: u32) {
        let known = &self.history[place as usize];
        self.ready.remove(&(end(known), place));
        self.rest.remove(place);
        self.open -= usize::from(self.view.explains(place as usize, known));
        let last = self.last().max(place + 1);
        self.order.push((place, last));
        for next in &self.view.precedence.after[place as usize] {
            let before = &mut self.before[*next as usize];
            *before -= 1;
            if *before == 0 {
                self.ready.insert((end(&self.history[*next as usize]), *next));
            }
        }
    }

    /// Takes back the last operation that has happened.
    fn take_back(&mut self) {
        let (place, _) = self.order.pop().expect("one has happened");
        for next in &self.view.precedence.after[place as usize] {
            let before = &mut self.before[*next as usize];
            if *before == 0 {
                self.ready.remove(&(end(&self.history[*next as usize]), *next));
            }
            *before += 1;
        }
        let known = &self.history[place as usize];
        self.open += usize::from(self.view.explains(place as usize, known));
        self.rest.put_back(place);
        self.ready.insert((end(known), place));
    }

    /// The place after the last operation that has happened, by the time of its call.
    fn last(&self) -> u32 {
        self.order.last().map_or(0, |(_, last)| *last)
    }

    /// Sums up what later answers depend on: which operations have happened, and what became of the object.
    fn position(&self, object: &O) -> [u64; 2] {
        let is_useless =
            |known: &Known<O>| object.is_useless_to(known.operation, known.answered.map(|(_, answer)| answer));
        let is_useful = self.history.len() - self.order.len() > ASKED
            || !self.rest.iter().all(|place| is_useless(&self.history[place as usize]));
        let (object, last) = (is_useful.then_some(object), self.last());
        [0_u8, 1].map(|salt| {
            let mut hasher = DefaultHasher::new();
            (salt, object, last).hash(&mut hasher);
            self.rest.iter().take_while(|place| *place < last).for_each(|place| place.hash(&mut hasher));
            hasher.finish()
        })
    }
}

/// Returns the first of the next reads whose answer tells of an operation. They are given in the order of their
/// answers.
fn first_told<O: Object>(history: &[Known<O>], reads: &[usize], place: usize) -> Option<u32> {
    let change = &history[place];
    let later = &reads[reads.partition_point(|read| end(&history[*read]) < change.called)..];
    let tells = |read: &&usize| {
        let known = &history[**read];
        let answer = known.answered.as_ref();
        answer.is_some_and(|(_, answer)| O::tells_of(known.operation, answer, change.operation) == Some(true))
    };
    later.iter().take(SOON).find(tells).map(|read| *read as u32)
}

/// The moment of the answer; the last of all where there is none.
fn end<O: Object>(known: &Known<O>) -> u64 {
    known.answered.as_ref().map_or(u64::MAX, |(at, _)| *at)
}
