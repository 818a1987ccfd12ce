//! Performs ordinary steps on rows: from the row of a state to the row of its successor.
//!
//! Where the network is unordered and timing is asynchronous, a delivery or a local step takes a message out of flight,
//! changes one process and the history, and puts messages in flight. Nothing else in the row changes, so the
//! successor's row is a copy with a few words changed.

use super::interned::Interned;
use super::rows::{Row, Word};
use super::source::NumberedStep;
use super::state::{LARGE, has_large};
use crate::system::{Cells, Rules, Standing, Step};

/// The number of messages of a set in a word of a row.
pub(super) const BITS: usize = Word::BITS as usize;

/// Writes the rows of the successors of ordinary steps.
pub(super) struct Ordinary {
    processes: usize,
    /// Whether the messages in flight are a set, written as bits.
    pub set: bool,
    /// The largest number of equal copies of a message in flight.
    copies: Option<usize>,
    /// Whether a process may have stopped or be Byzantine: then messages to it are dropped.
    anyone_may_fail: bool,
}

/// The message that a step takes out of flight.
#[derive(Clone, Copy)]
pub(super) enum Taken {
    Nothing,
    /// The message at this place of the row.
    At(usize),
    /// A copy of this message.
    Message(u32),
}

impl Ordinary {
    /// Returns `None` if a system with these rules has no ordinary steps.
    pub fn new(rules: &Rules) -> Option<Self> {
        rules.has_ordinary_steps().then(|| Ordinary {
            processes: rules.processes,
            set: rules.network.is_set(),
            copies: rules.network.copies.map(usize::from),
            anyone_may_fail: rules.anyone_may_fail(),
        })
    }

    /// Returns the process of a step and the message that it takes out of flight, if the step is ordinary.
    pub fn of(&self, cells: &mut Interned<'_>, step: &NumberedStep) -> Option<(usize, Taken)> {
        match step {
            Step::Deliver { envelope, kept: false, death: None } => {
                let taken = if self.set { Taken::Nothing } else { Taken::Message(*envelope) };
                Some((cells.ends(envelope).1, taken))
            }
            Step::Act { process, death: None, .. } => Some((usize::from(*process), Taken::Nothing)),
            _ => None,
        }
    }

    /// Returns the place of the first message in a row, if each number in the row takes one word.
    pub fn begin(&self, row: &[Word]) -> Option<usize> {
        let (around, rest) = row.split_at(self.processes + 1);
        let bytes_spent = rest[0].count_ones() as usize;
        let begin = self.processes + 2 + bytes_spent.div_ceil(2);
        // A number that takes several words moves the numbers behind it, so this is tested first.
        let large = has_large(around) || (!self.set && has_large(&row[begin..]));
        (!large).then_some(begin)
    }

    /// Writes into `row` the successor of the state with the row `here`, whose messages begin at `first`, after this
    /// reaction of process `id`. Returns whether it could: numbers that take several words are not ordinary.
    pub fn write(
        &self,
        (here, first): (&Row, usize),
        cells: &mut Interned<'_>,
        id: usize,
        reaction: u32,
        taken: Taken,
        row: &mut Row,
    ) -> bool {
        let seen = cells.observe(&here[self.processes].into(), &reaction, 0);
        let (process, sent) = cells.effect(reaction);
        let is_ordinary = |number: &u32| *number < u32::from(LARGE);
        let history = seen.filter(|history| {
            is_ordinary(history) && is_ordinary(&process) && (self.set || sent.iter().all(is_ordinary))
        });
        let Some(history) = history else { return false };
        row.copy(here);
        if let Some(place) = place(taken, &here[first..]) {
            row.remove(first + place);
        }
        row[id] = process as Word;
        row[self.processes] = history as Word;
        if !self.anyone_may_fail || self.set {
            sent.iter().for_each(|envelope| self.send(row, first, *envelope));
            return true;
        }
        for place in 0..sent.len() {
            let envelope = cells.effect(reaction).1[place];
            if self.is_received(cells, here, envelope) {
                self.send(row, first, envelope);
            }
        }
        true
    }

    /// Returns whether a sent message is in flight: not if its receiver has stopped or is Byzantine. A message to an id
    /// that is no process stays in flight.
    fn is_received(&self, cells: &mut Interned<'_>, here: &[Word], envelope: u32) -> bool {
        let to = cells.ends(&envelope).1;
        to >= self.processes || !matches!(cells.standing(&here[to].into()), Standing::Stopped | Standing::Byzantine)
    }

    fn send(&self, row: &mut Row, first: usize, envelope: u32) {
        if self.set {
            let word = first + envelope as usize / BITS;
            if word >= row.len() {
                row.lengthen(word + 1);
            }
            row[word] |= 1 << (envelope as usize % BITS);
            return;
        }
        let envelope = envelope as Word;
        let flying = &row[first..];
        let is_full = |copies: usize| flying.iter().filter(|other| **other == envelope).count() >= copies;
        if !self.copies.is_some_and(is_full) {
            let smaller = flying.iter().filter(|other| **other < envelope).count();
            row.insert(first + smaller, envelope);
        }
    }
}

/// Returns the place, among the messages in flight, of the message that the step takes.
fn place(taken: Taken, flying: &[Word]) -> Option<usize> {
    match taken {
        Taken::Nothing => None,
        Taken::At(place) => Some(place),
        Taken::Message(envelope) => {
            let place = flying.iter().position(|other| u32::from(*other) == envelope);
            Some(place.expect("a message that is taken is in flight"))
        }
    }
}
