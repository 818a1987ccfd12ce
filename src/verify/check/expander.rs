//! Expands states: computes the successors of a state.

use super::direct::Direct;
use super::interned::Interned;
use super::judge::Judge;
use super::ordinary::Ordinary;
use super::quotient::{Ground, Quotient};
use super::rows::Row;
use super::source::{NumberedStep, Numbers, Source};
use super::state::{Codec, panicked};
use super::visited::{Place, Visited};
use crate::random::Random;
use crate::system::{Aged, Duty, Enabled, Global, Rules, Spent};
use std::ops::Range;

/// With debug assertions, one in so many states is expanded by both the general and the direct code.
const COMPARED: u64 = 16;

/// Expands states: decodes rows, performs steps, and encodes the successors.
pub(super) struct Expander<'a> {
    pub rules: &'a Rules,
    source: &'a dyn Source,
    /// The indices of the cuts.
    cuts: Range<usize>,
    /// The conditions whose panics no property reports.
    apart: Vec<usize>,
    pub cells: Interned<'a>,
    pub codec: Codec,
    judge: Judge,
    quotient: Option<Quotient<'a>>,
    /// The current state, if it is decoded.
    pub state: Numbers,
    is_decoded: bool,
    pub next: Numbers,
    pub steps: Vec<Enabled<Interned<'a>>>,
    /// The rows of the current state and of the next.
    here: Row,
    pub row: Row,
    shuffle: Option<Random>,
    /// The faster code for all steps of a state, and for ordinary steps, where it applies.
    direct: Option<Direct>,
    ordinary: Option<Ordinary>,
}

impl<'a> Expander<'a> {
    pub fn new(source: &'a dyn Source) -> Self {
        let rules = source.rules();
        let conditions = source.conditions();
        Expander {
            rules,
            source,
            cuts: conditions.cuts.clone(),
            apart: conditions.apart(),
            cells: Interned::new(source).reduced(),
            codec: Codec::new(rules),
            judge: Judge::new(&conditions),
            quotient: Quotient::new(source),
            state: Numbers::blank(),
            is_decoded: false,
            next: Numbers::blank(),
            steps: Vec::new(),
            here: Row::default(),
            row: Row::default(),
            shuffle: None,
            direct: None,
            ordinary: None,
        }
    }

    /// Uses the faster code wherever it applies; in systems without faults that changes the order of steps. Has no
    /// effect where steps are shuffled, so that tests can compare.
    pub fn directly(self) -> Self {
        if self.quotient.is_some() || !self.cuts.is_empty() || self.shuffle.is_some() {
            return self;
        }
        Expander { direct: Direct::new(self.rules), ordinary: Ordinary::new(self.rules), ..self }
    }

    /// Performs the steps of each state in another order, if there is a seed.
    pub fn shuffled(self, seed: Option<u64>) -> Self {
        Expander { shuffle: seed.map(Random::new), ..self }
    }

    /// Makes the initial state the current one and returns its row, or `None` when a cut leaves it out.
    pub fn begin(&mut self) -> Option<&Row> {
        self.state = self.rules.initial(&mut self.cells);
        self.is_decoded = true;
        self.next.clone_from_state(&self.state);
        if !self.next_is_explored() {
            return None;
        }
        self.codec.encode(&self.state, &mut self.here);
        self.encode_next();
        Some(&self.row)
    }

    /// Performs a step and makes its successor the current state: the state itself, not the representative of its
    /// class.
    pub fn take(&mut self, step: &NumberedStep) {
        self.decode();
        self.rules.perform(&mut self.cells, &mut self.state, step);
        self.codec.encode(&self.state, &mut self.here);
    }

    /// Writes the row of the next state, or of the representative of its class.
    pub fn encode_next(&mut self) {
        if let Some(quotient) = &mut self.quotient {
            quotient.represent(&mut self.cells, &mut self.next);
        }
        self.codec.encode(&self.next, &mut self.row);
    }

    /// Writes the row of the next state itself, and returns whether it differs from the current one.
    fn next_differs(&mut self) -> bool {
        self.codec.encode(&self.next, &mut self.row);
        self.row != self.here
    }

    /// Tests the declared reduction on the current state, and returns the number of states that the current one
    /// represents.
    pub fn watch(&mut self, quiescent: bool) -> u128 {
        if self.quotient.is_some() {
            self.decode();
        }
        let Some(quotient) = &mut self.quotient else { return 1 };
        let mut ground = Ground { rules: self.rules, cells: &mut self.cells, judge: &mut self.judge };
        quotient.watch(&mut ground, &self.state, quiescent).unwrap_or(1)
    }

    /// Makes the state at a place the current one.
    pub fn load(&mut self, visited: &Visited, place: Place) {
        visited.read(place, &mut self.here);
        self.is_decoded = false;
    }

    /// Decodes the current state, for callers that need more than its row. Hardly any state needs it that the faster
    /// code expands.
    pub fn decode(&mut self) {
        if !self.is_decoded {
            self.codec.decode(&self.here, &mut self.state);
            self.is_decoded = true;
        }
    }

    /// Returns whether the current state satisfies condition `index`.
    pub fn holds(&mut self, index: usize) -> Result<bool, String> {
        if let Some(history) = self.codec.history(&self.here)
            && let Some(verdict) = self.judge.recalls(index, history)
        {
            return Ok(verdict);
        }
        self.decode();
        self.judge.holds(index, self.source, &self.state)
    }

    /// Returns whether no cut leaves the next state out. A cut that panics leaves no state out: its panic is found when
    /// the state is judged.
    pub fn next_is_explored(&mut self) -> bool {
        self.cuts.clone().all(|cut| {
            let holds = self.judge.holds(cut, self.source, &self.next);
            holds.unwrap_or(true)
        })
    }

    /// Returns the panic of a cut or of a liveness property's premise on the current state.
    pub fn panic_of_a_cut(&mut self) -> Option<String> {
        if !self.apart.is_empty() {
            self.decode();
        }
        self.apart.iter().find_map(|condition| self.judge.holds(*condition, self.source, &self.state).err())
    }

    /// Returns whether a handler or the observer has panicked on the way to the current state, which has been expanded.
    pub fn has_panicked(&mut self) -> bool {
        // After a panic no state is expanded by the faster code, and that alone leaves states undecoded.
        self.is_decoded && panicked(&mut self.cells, &self.state)
    }

    /// Performs each step of the current state. Passes the step and the row of its successor to `found`, unless the
    /// successor is the current state. Returns the number of steps, and whether the state is quiescent.
    pub fn expand(&mut self, found: impl FnMut(&NumberedStep, &Row)) -> (u64, bool) {
        match self.direct.take_if(|direct| direct.applies(&mut self.cells, &self.here)) {
            Some(direct) => {
                let direct = if cfg!(debug_assertions) { self.compare_ways(direct) } else { direct };
                self.expand_directly(direct, found)
            }
            None => self.expand_generally(found),
        }
    }

    /// Expands some states, chosen by their rows, with both the general and the direct code, and compares the
    /// successors.
    fn compare_ways(&mut self, direct: Direct) -> Direct {
        if !self.here.hashed(0).is_multiple_of(COMPARED) {
            return direct;
        }
        let (mut short, mut long) = (Vec::new(), Vec::new());
        let generally = self.expand_generally(|step, row| long.push((step.clone(), row.clone())));
        let directly = self.expand_directly(direct, |step, row| short.push((step.clone(), row.clone())));
        short.sort();
        long.sort();
        assert_eq!((directly, short), (generally, long), "the short way leads elsewhere");
        self.direct.take().expect("it was put back")
    }

    fn expand_directly(&mut self, mut direct: Direct, mut found: impl FnMut(&NumberedStep, &Row)) -> (u64, bool) {
        let (mut taken, mut quiescent, unusual) = direct.expand(&mut self.cells, &self.here, &mut self.row, &mut found);
        for (step, duty) in unusual {
            taken += 1;
            self.codec.decode(&self.here, &mut self.next);
            self.rules.perform(&mut self.cells, &mut self.next, step);
            if self.next_differs() {
                quiescent &= *duty != Duty::Due;
                found(step, &self.row);
            }
        }
        self.direct = Some(direct);
        (taken, quiescent)
    }

    fn expand_generally(&mut self, mut found: impl FnMut(&NumberedStep, &Row)) -> (u64, bool) {
        self.decode();
        let mut steps = std::mem::take(&mut self.steps);
        steps.clear();
        self.rules.enabled(&mut self.cells, &self.state, &mut steps);
        if let Some(random) = &mut self.shuffle {
            random.shuffle(&mut steps);
        }
        let (mut taken, mut quiescent) = (0, true);
        let begin = self.ordinary.as_ref().and_then(|ordinary| ordinary.begin(&self.here));
        for enabled in &steps {
            let shortly = begin.is_some_and(|begin| self.take_shortly(enabled, begin));
            let changed = if shortly { self.row != self.here } else { self.perform(enabled) };
            quiescent &= !(changed && enabled.duty == Duty::Due);
            if !shortly && !self.next_is_explored() {
                continue;
            }
            taken += 1;
            if changed {
                if self.quotient.is_some() {
                    self.encode_next();
                }
                found(&enabled.step, &self.row);
            }
        }
        let quiescent = quiescent && self.rules.nothing_keeps_coming(&mut self.cells, &self.state, &steps);
        self.steps = steps;
        (taken, quiescent)
    }

    /// Performs a step and writes the row of the next state. Returns whether it differs from the current one.
    fn perform(&mut self, enabled: &Enabled<Interned<'a>>) -> bool {
        self.next.clone_from_state(&self.state);
        self.rules.perform_enabled(&mut self.cells, &mut self.next, enabled);
        self.next_differs()
    }

    /// Writes the row of the successor of an ordinary step, given where the messages begin in the current row. Returns
    /// whether it could.
    fn take_shortly(&mut self, enabled: &Enabled<Interned<'a>>, begin: usize) -> bool {
        let Some(ordinary) = &self.ordinary else { return false };
        let Some((id, taken)) = ordinary.of(&mut self.cells, &enabled.step) else { return false };
        let Some((reaction, 0)) = enabled.reaction else { return false };
        if !ordinary.write((&self.here, begin), &mut self.cells, id, reaction, taken, &mut self.row) {
            return false;
        }
        if cfg!(debug_assertions) && self.here.hashed(0).is_multiple_of(COMPARED) {
            let written = self.row.clone();
            self.perform(enabled);
            assert_eq!(written, self.row, "the short way leads elsewhere");
        }
        true
    }
}

impl Numbers {
    /// Returns a state without parts, to be written over.
    pub fn blank() -> Numbers {
        Global { processes: vec![], network: vec![], aged: Aged::default(), history: 0, spent: Spent::default() }
    }

    /// Copies a state without allocations where there is room.
    pub fn clone_from_state(&mut self, other: &Numbers) {
        self.processes.clone_from(&other.processes);
        self.network.clone_from(&other.network);
        self.aged = other.aged;
        self.history = other.history;
        self.spent = other.spent;
    }
}
