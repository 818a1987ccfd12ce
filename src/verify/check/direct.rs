//! The fast path for fault-free systems: computes successor rows directly from a state's row.
//!
//! If the network is unordered, timing is asynchronous, and neither processes nor links fail, every step is
//! [ordinary](super::ordinary), so no state needs to be decoded, copied and re-encoded. Most fault-free systems
//! qualify, as do stateright's own examples.
//!
//! [`system`](crate::system) defines the semantics of all steps; this module duplicates it for ordinary steps.
//! Individual exceptions (a number wider than a word, a panic) fall back to the general code. With debug assertions, as
//! in all tests, some states are expanded both ways and the results are compared.

use super::interned::Interned;
use super::ordinary::{BITS, Ordinary, Taken};
use super::rows::{Row, Word};
use super::source::NumberedStep;
use super::state::has_large;
use crate::system::{Cause, Cells, Duty, Rules, Step};
use stateright::actor::Id;

/// Expands rows of a system without faults.
pub(super) struct Direct {
    processes: usize,
    ordinary: Ordinary,
    /// Whether sent messages have to arrive eventually.
    duty: Duty,
    /// For each process, the messages of a set network that are addressed to it, as bits.
    addressed: Vec<Vec<Word>>,
    /// The number of messages that `addressed` covers.
    known: u32,
    /// The steps that are not ordinary.
    unusual: Vec<(NumberedStep, Duty)>,
}

/// A successor in the making.
struct Successor<'r, F> {
    /// The row of the state.
    here: &'r Row,
    /// The row of the successor.
    row: &'r mut Row,
    taken: u64,
    quiescent: bool,
    found: F,
}

impl Direct {
    /// Returns `None` if faults are possible in a system with these rules.
    pub fn new(rules: &Rules) -> Option<Self> {
        let network = &rules.network;
        rules.nothing_goes_wrong().then(|| Direct {
            processes: rules.processes,
            ordinary: Ordinary::new(rules).expect("where nothing goes wrong every step is ordinary"),
            duty: if network.may_lose_all() { Duty::Free } else { Duty::Due },
            addressed: vec![Vec::new(); rules.processes],
            known: 0,
            unusual: Vec::new(),
        })
    }

    /// Returns whether a row can be expanded here: each of its numbers takes one word, and no process has panicked.
    pub fn applies(&self, cells: &mut Interned<'_>, row: &[Word]) -> bool {
        let (processes, rest) = row.split_at(self.processes);
        let in_words = if self.ordinary.set { &row[..self.processes + 1] } else { row };
        // A number that takes several words moves the numbers behind it, so this is tested first.
        !has_large(in_words) && rest[1] == 0 && cells.know_nobody_panicked(processes)
    }

    /// Performs the steps of a state to which this [applies](Direct::applies), and writes each successor into `next`.
    /// Returns the number of steps performed, whether the state is quiescent as far as these steps tell, and the steps
    /// that are left to the general code.
    pub fn expand(
        &mut self,
        cells: &mut Interned<'_>,
        here: &Row,
        next: &mut Row,
        found: impl FnMut(&NumberedStep, &Row),
    ) -> (u64, bool, &[(NumberedStep, Duty)]) {
        self.unusual.clear();
        let mut successor = Successor { here, row: next, taken: 0, quiescent: true, found };
        if self.ordinary.set {
            self.deliver_of_a_set(cells, &mut successor);
        } else {
            self.deliver(cells, &mut successor);
        }
        self.act(cells, &mut successor);
        (successor.taken, successor.quiescent, &self.unusual)
    }

    fn deliver<F: FnMut(&NumberedStep, &Row)>(&mut self, cells: &mut Interned<'_>, successor: &mut Successor<'_, F>) {
        let here = successor.here;
        let first = self.processes + 2;
        let mut last = None;
        for (place, envelope) in here[first..].iter().enumerate() {
            // Equal copies stand side by side.
            if last.replace(envelope) == Some(envelope) {
                continue;
            }
            let envelope = u32::from(*envelope);
            let (from, to) = cells.ends(&envelope);
            if to >= self.processes || cells.surely_ignores(&here[to].into(), &envelope) {
                continue;
            }
            if let Some(reaction) = cells.notice(to, &here[to].into(), &envelope) {
                let step = Step::Deliver { envelope, kept: false, death: None };
                self.step(cells, successor, to, reaction, Taken::At(place), (step, self.duty(from)));
            }
        }
    }

    /// Returns whether a message of this sender has to arrive. An initial message may have a sender that is no process.
    fn duty(&self, from: usize) -> Duty {
        if from < self.processes { self.duty } else { Duty::Free }
    }

    /// Does the same as [`Direct::deliver`], word by word: most messages of a set have been received long ago.
    fn deliver_of_a_set<F: FnMut(&NumberedStep, &Row)>(
        &mut self,
        cells: &mut Interned<'_>,
        successor: &mut Successor<'_, F>,
    ) {
        let here = successor.here;
        let flying = &here[self.processes + 2..];
        self.learn_addresses(cells, flying);
        for (to, process) in here[..self.processes].iter().enumerate() {
            let process = u32::from(*process);
            for (index, word) in flying.iter().enumerate() {
                let mut noted = word & self.addressed[to][index];
                if noted != 0 {
                    noted &= !cells.surely_ignored(process, index);
                }
                while noted != 0 {
                    let envelope = (index * BITS) as u32 + noted.trailing_zeros();
                    noted &= noted - 1;
                    if let Some(reaction) = cells.notice(to, &process, &envelope) {
                        let step = Step::Deliver { envelope, kept: false, death: None };
                        let duty = self.duty(cells.ends(&envelope).0);
                        self.step(cells, successor, to, reaction, Taken::Nothing, (step, duty));
                    }
                }
            }
        }
    }

    fn learn_addresses(&mut self, cells: &mut Interned<'_>, flying: &[Word]) {
        let Some(word) = flying.last() else { return };
        let messages = flying.len() * BITS - word.leading_zeros() as usize;
        while (self.known as usize) < messages {
            let (_, to) = cells.ends(&self.known);
            for (id, addressed) in self.addressed.iter_mut().enumerate() {
                addressed.resize(messages.div_ceil(BITS).max(addressed.len()), 0);
                addressed[self.known as usize / BITS] |= Word::from(id == to) << (self.known as usize % BITS);
            }
            self.known += 1;
        }
    }

    fn act<F: FnMut(&NumberedStep, &Row)>(&mut self, cells: &mut Interned<'_>, successor: &mut Successor<'_, F>) {
        for id in 0..self.processes {
            let process = u32::from(successor.here[id]);
            let offers = cells.offers(id, &process);
            let mut place = 0;
            while let Some((local, _)) = cells.offer(&offers, place) {
                place += 1;
                let reaction = cells.react(id, &process, Cause::Local(&local));
                let step = Step::Act { process: Id::from(id), local, death: None };
                self.step(cells, successor, id, reaction, Taken::Nothing, (step, Duty::Due));
            }
        }
    }

    /// Writes the successor for this reaction of process `id`, with a message taken out of flight.
    fn step<F: FnMut(&NumberedStep, &Row)>(
        &mut self,
        cells: &mut Interned<'_>,
        successor: &mut Successor<'_, F>,
        id: usize,
        reaction: u32,
        taken: Taken,
        (step, duty): (NumberedStep, Duty),
    ) {
        let (here, first) = (successor.here, self.processes + 2);
        if !self.ordinary.write((here, first), cells, id, reaction, taken, successor.row) {
            return self.unusual.push((step, duty));
        }
        let changed = successor.row[id] != here[id] || *successor.row != *here;
        successor.taken += 1;
        successor.quiescent &= !(changed && duty == Duty::Due);
        if changed {
            (successor.found)(&step, successor.row);
        }
    }
}
