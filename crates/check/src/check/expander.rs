//! Expands states: computes the successors of a state.

use super::boundary::{Boundary, Excluded};
use super::determinism::refuse_unrepeatable;
use super::direct::Direct;
use super::interned::Interned;
use super::judge::{Judge, Unchecked};
use super::origins::Origins;
use super::quotient::{Auditor, Ground, Quotient};
use super::rows::{Mail, Quad, Row};
use super::selection::Selection;
use super::source::{NumberedStep, Numbers, Source};
use super::state::{Codec, has_large, panicked};
use super::visited::{Place, Visited};
use crate::random::Random;
use crate::system::{Aged, Duty, Enabled, Global, Reads, Rules, Spent};
use std::ops::Range;

/// In a dev build, the first states of a thread are expanded by both the general and the direct code, and then one in
/// this many.
const COMPARED: u64 = 256;
const COMPARED_FIRST: u64 = 64;

/// The result of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    /// The step changes nothing.
    Same,
    /// The step leads to another state, whose row was written.
    Written,
    /// A state constraint excludes the successor.
    LeftOut,
}

/// Expands states: decodes rows, performs steps, and encodes the successors.
pub(super) struct Expander<'a> {
    pub rules: &'a Rules,
    source: &'a dyn Source,
    /// The indices of the state constraints.
    cuts: Range<usize>,
    /// The conditions whose panics no property reports.
    apart: Vec<usize>,
    /// The steps that state constraints exclude. Only the main search records them.
    pub boundary: Option<Boundary>,
    /// Present if commuting steps are skipped. Only the main search skips them.
    pub origins: Option<Origins>,
    excluded: Excluded,
    defers_constraints: bool,
    pub cells: Interned<'a>,
    pub codec: Codec,
    judge: Judge<'a>,
    quotient: Option<Quotient<'a>>,
    auditor: Option<Auditor<'a>>,
    /// The current state, if it is decoded.
    pub state: Numbers,
    is_decoded: bool,
    pub next: Numbers,
    pub steps: Vec<Enabled<Interned<'a>>>,
    /// The rows of the current state and of the next.
    here: Row,
    pub row: Row,
    shuffle: Option<Random>,
    /// The fast path, if the system allows it, and the number of states that it has expanded.
    direct: Option<Direct<'a>>,
    expanded: u64,
    /// Buffers for [`Expander::expand`].
    spare: Option<(Mail, Vec<NumberedStep>)>,
}

impl<'a> Expander<'a> {
    pub fn new(source: &'a dyn Source) -> Self {
        let rules = source.rules();
        let conditions = source.conditions();
        let cells = Interned::new(source).reduced();
        Expander {
            rules,
            source,
            cuts: conditions.cuts.clone(),
            apart: conditions.apart(),
            boundary: None,
            origins: None,
            excluded: Excluded::default(),
            defers_constraints: false,
            codec: Codec::new(rules),
            judge: Judge::new(source, &conditions),
            quotient: Quotient::new(source),
            auditor: cells.dead.as_ref().and_then(|_| Auditor::new(source)),
            state: Numbers::blank(),
            is_decoded: false,
            next: Numbers::blank(),
            steps: Vec::new(),
            here: Row::default(),
            row: Row::default(),
            shuffle: None,
            direct: Direct::new(rules, &cells),
            cells,
            expanded: 0,
            spare: None,
        }
    }

    /// Performs the steps of each state in another order, if there is a seed. Only the general code is used then, so
    /// that tests can compare it with the fast path.
    pub fn shuffled(self, seed: Option<u64>) -> Self {
        Expander { shuffle: seed.map(Random::new), direct: self.direct.filter(|_| seed.is_none()), ..self }
    }

    /// Writes the rows of the states themselves, instead of the representatives of their classes.
    pub fn without_classes(self) -> Self {
        Expander { quotient: None, auditor: None, ..self }
    }

    /// Evaluates only the selected properties. The others hold.
    pub fn selecting(mut self, selection: &Selection) -> Self {
        self.judge.ignore(selection.ignored(&self.source.conditions()));
        self
    }

    /// Stops evaluating the state constraints for each step, if their verdicts cannot be cached. Most steps lead to a
    /// visited state, which satisfies them. The caller must pass all other successors to [`Expander::admits`].
    pub fn defer_constraints(&mut self) {
        let is_uncached = self.source.conditions().reads[self.cuts.clone()].contains(&Reads::Everything);
        self.defers_constraints = is_uncached && self.quotient.is_none() && self.shuffle.is_none();
    }

    /// From now on, counts the steps that [commute](super::origins) without performing them, if the system allows that.
    pub fn skip_commuting_steps(&mut self, origins: Origins) {
        self.origins = (self.direct.is_some() && self.cuts.is_empty() && self.quotient.is_none()).then_some(origins);
    }

    pub fn defers_constraints(&self) -> bool {
        self.defers_constraints
    }

    /// Returns whether a successor satisfies the deferred constraints. If so, it is the current state.
    pub fn admits(&mut self, row: &[Quad]) -> bool {
        self.here.read(row.iter().copied());
        self.is_decoded = false;
        if self.excluded.contains(&self.here) {
            return false;
        }
        self.decode();
        if self.cuts.clone().all(|cut| self.judge.holds(cut, &self.state).unwrap_or(true)) {
            return true;
        }
        self.excluded.insert(&self.here);
        if let Some(boundary) = &mut self.boundary {
            boundary.cross(&mut self.judge, &self.state);
        }
        false
    }

    /// Makes the initial state current and returns its row, or `None` if a state constraint excludes it.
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

    /// Tests the reductions on the current state, and returns the number of states that the current one represents.
    pub fn watch(&mut self, quiescent: bool) -> u128 {
        if let (Some(auditor), Some(dead)) = (&mut self.auditor, &mut self.cells.dead) {
            match self.is_decoded {
                true => auditor.audit(&self.state.processes, dead),
                false => auditor.audit(&self.here[..self.rules.processes], dead),
            }
        }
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
        self.origins.iter_mut().for_each(|origins| origins.advance(place));
        self.enter();
    }

    /// Makes the state with this row the current one.
    pub fn load_row(&mut self, row: &Row) {
        self.here.copy(row);
        self.enter();
    }

    #[inline]
    fn enter(&mut self) {
        self.is_decoded = false;
        // An undecoded row has the processes and the history in one word each.
        if has_large(&self.here[..=self.rules.processes]) {
            self.decode();
        }
    }

    /// Decodes the current state, for callers that need more than its row. The fast path does not.
    pub fn decode(&mut self) {
        if !self.is_decoded {
            self.codec.decode(&self.here, &mut self.state);
            self.is_decoded = true;
        }
    }

    /// Returns the properties that the current state may decide.
    #[inline]
    pub fn unchecked(&mut self) -> Unchecked {
        let processes = self.rules.processes;
        match self.is_decoded {
            true => self.judge.unchecked(&self.state.processes, self.state.history),
            false => self.judge.unchecked(&self.here[..processes], self.here[processes]),
        }
    }

    /// Returns whether the current state satisfies condition `index`.
    #[inline(always)]
    pub fn holds(&mut self, index: usize) -> Result<bool, String> {
        let processes = self.rules.processes;
        let cached = match self.is_decoded {
            true => self.judge.recalls(index, &self.state.processes, self.state.history),
            false => self.judge.recalls(index, &self.here[..processes], self.here[processes]),
        };
        if let Some(verdict) = cached {
            return Ok(verdict);
        }
        self.decode();
        self.judge.holds(index, &self.state)
    }

    /// Returns whether the next state satisfies all state constraints. A constraint that panics excludes nothing: its
    /// panic is found when the state is checked.
    pub fn next_is_explored(&mut self) -> bool {
        self.cuts.clone().all(|cut| {
            let holds = self.judge.holds(cut, &self.next);
            holds.unwrap_or(true)
        })
    }

    /// Returns the panic of a state constraint or of a liveness property's premise on the current state.
    pub fn panic_of_a_cut(&mut self) -> Option<String> {
        (0..self.apart.len()).find_map(|place| match self.holds(self.apart[place]) {
            // The same constraint has admitted this state.
            Ok(false) if self.defers_constraints() && self.cuts.contains(&self.apart[place]) => refuse_unrepeatable(),
            verdict => verdict.err(),
        })
    }

    /// Returns whether a handler or the observer has panicked on the way to the current state, which has been expanded.
    pub fn has_panicked(&mut self) -> bool {
        // The fast path expands no state after a panic, and it alone leaves states undecoded.
        self.is_decoded && panicked(&mut self.cells, &self.state)
    }

    /// Performs each step of the current state. Passes the step and the row of its successor to `found`, unless the
    /// successor is the current state. Returns the number of steps, and whether the state is quiescent.
    pub fn expand(&mut self, found: &mut dyn FnMut(&NumberedStep, &Row)) -> (u64, bool) {
        let (mut mail, mut steps) = self.spare.take().unwrap_or_default();
        // `expand_into` is large, and compiled for each type of closure.
        let note: &mut dyn FnMut(&NumberedStep, Fate) =
            &mut |step, fate| steps.extend((fate == Fate::Written).then(|| step.clone()));
        let result = self.expand_into(&mut mail, note);
        for (index, step) in steps.drain(..).enumerate() {
            self.row.read(mail.row(index).iter().copied());
            found(&step, &self.row);
        }
        mail.clear();
        self.spare = Some((mail, steps));
        result
    }

    /// Performs each step of the current state, passes it to `note`, and adds the rows of the successors to `mail`.
    /// Returns the number of steps that no cut leaves out, and whether the state is quiescent.
    pub fn expand_into(&mut self, mail: &mut Mail, mut note: impl FnMut(&NumberedStep, Fate)) -> (u64, bool) {
        let Some(steps) = self.direct.as_mut().and_then(|direct| direct.plan(&mut self.cells, &self.here)) else {
            return self.expand_generally(mail, &mut note);
        };
        self.expanded += 1;
        if cfg!(any(dev_build, debug_assertions))
            && (self.expanded <= COMPARED_FIRST || self.expanded.is_multiple_of(COMPARED))
        {
            self.compare_ways(steps);
        }
        self.expand_directly(steps, mail, note)
    }

    /// Expands the current state with both the general and the direct code, and compares the results.
    #[cold]
    fn compare_ways(&mut self, steps: usize) {
        let (boundary, origins) = (self.boundary.take(), self.origins.take());
        let [directly, generally] = [true, false].map(|directly| {
            let (mut mail, mut fates) = (Mail::default(), Vec::new());
            let note: &mut dyn FnMut(&NumberedStep, Fate) = &mut |step, fate| fates.push((step.clone(), fate));
            let result = match directly {
                true => self.expand_directly(steps, &mut mail, note),
                false => self.expand_generally(&mut mail, note),
            };
            (result, fates, (0..mail.len()).map(|index| mail.row(index).to_vec()).collect::<Vec<_>>())
        });
        // A constraint that reads whole states is not cached, so the two may get different results from it.
        if directly != generally && !self.cuts.is_empty() {
            refuse_unrepeatable();
        }
        assert_eq!(directly, generally, "the fast path differs from the general code");
        (self.boundary, self.origins) = (boundary, origins);
    }

    /// Performs the steps that the fast path has planned.
    fn expand_directly(
        &mut self,
        steps: usize,
        mail: &mut Mail,
        mut note: impl FnMut(&NumberedStep, Fate),
    ) -> (u64, bool) {
        let has_cuts = !self.cuts.is_empty() && !self.defers_constraints();
        let Expander { direct, cells, codec, judge, next, quotient, .. } = self;
        let direct = direct.as_mut().expect("it has planned the steps");
        let (kept, skips_due) = match self.origins {
            Some(Origins { current: Some(origin), keeps_progress, .. }) => direct.prune(cells, origin, keeps_progress),
            _ => (steps, false),
        };
        let (mut taken, mut quiescent) = ((steps - kept) as u64, !skips_due);
        let mut is_doubtful = self.rules.has_fair_loss();
        for which in 0..kept {
            let (performed, changed) = direct.perform(cells, which, mail);
            if quiescent & changed & performed.is_due {
                quiescent = direct.may_be_idle(cells, which);
                is_doubtful = true;
            }
            let mut fate = if changed { Fate::Written } else { Fate::Same };
            if changed && (has_cuts || quotient.is_some()) {
                let (row, processes) = (mail.last(), self.rules.processes);
                let is_explored = self.cuts.clone().all(|cut| {
                    judge.recalls(cut, &row[..processes], row[processes]).unwrap_or_else(|| {
                        codec.decode(row, next);
                        judge.holds(cut, next).unwrap_or(true)
                    })
                });
                if !is_explored {
                    self.row.read(mail.row(mail.len() - 1).iter().copied());
                    if let Some(boundary) = &mut self.boundary
                        && self.excluded.insert(&self.row)
                    {
                        codec.decode(row, next);
                        boundary.cross(judge, next);
                    }
                    mail.pop();
                    fate = Fate::LeftOut;
                } else if let Some(quotient) = quotient {
                    codec.decode(row, next);
                    quotient.represent(cells, next);
                    codec.encode(next, &mut self.row);
                    mail.pop();
                    mail.push(&self.row);
                }
            }
            if changed && let Some(origins) = &mut self.origins {
                origins.push(direct.origin(which));
            }
            taken += u64::from(fate != Fate::LeftOut);
            note(&performed.step, fate);
        }
        if quiescent && is_doubtful {
            self.decode();
            quiescent = self.rules.quiescent(&mut self.cells, &self.state);
        }
        (taken, quiescent)
    }

    fn expand_generally(&mut self, mail: &mut Mail, note: &mut dyn FnMut(&NumberedStep, Fate)) -> (u64, bool) {
        self.decode();
        let mut steps = std::mem::take(&mut self.steps);
        steps.clear();
        self.rules.enabled(&mut self.cells, &self.state, &mut steps);
        if let Some(random) = &mut self.shuffle {
            random.shuffle(&mut steps);
        }
        let (mut taken, mut quiescent) = (0, true);
        for enabled in &steps {
            let changed = self.perform(enabled);
            if quiescent && changed && enabled.duty == Duty::Due {
                quiescent = !self.rules.is_progress(&mut self.cells, &self.state, &self.next);
            }
            if changed && !self.defers_constraints() && !self.next_is_explored() {
                if let Some(boundary) = &mut self.boundary
                    && self.excluded.insert(&self.row)
                {
                    boundary.cross(&mut self.judge, &self.next);
                }
                note(&enabled.step, Fate::LeftOut);
                continue;
            }
            taken += 1;
            if changed {
                if self.quotient.is_some() {
                    self.encode_next();
                }
                mail.push(&self.row);
            }
            note(&enabled.step, if changed { Fate::Written } else { Fate::Same });
        }
        let quiescent = quiescent && self.rules.nothing_keeps_coming(&mut self.cells, &self.state, &steps);
        self.steps = steps;
        self.origins.iter_mut().for_each(|origins| origins.resize_batch(mail.len()));
        (taken, quiescent)
    }

    /// Performs a step and writes the row of the next state. Returns whether it differs from the current one.
    fn perform(&mut self, enabled: &Enabled<Interned<'a>>) -> bool {
        self.next.clone_from_state(&self.state);
        self.rules.perform_enabled(&mut self.cells, &mut self.next, enabled);
        self.next_differs()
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
