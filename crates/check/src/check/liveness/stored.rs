//! Builds the graph of the states that a search has found.
//!
//! Rows do not contain steps, so every state is expanded once more. Only the successors are stored, in four bytes each.
//! The fair actions of steps are computed again for the few components that need them. Each thread expands the states
//! of one arena.

use super::bits::Bits;
use super::graph::{Chosen, Graph, State};
use super::numbering::Numbering;
use super::steps::{Next, Promises};
use crate::check::common::Common;
use crate::check::determinism::refuse_unrepeatable;
use crate::check::expander::{Expander, Fate};
use crate::check::rows::{Mail, Row};
use crate::check::share::Explored;
use crate::check::source::{NumberedStep, Promise, Reduction, Source};
use crate::check::visited::{Place, Visited, parts};
use std::cell::Cell;
use std::cmp::Ordering;

/// The number of expanded states or graph queries between two checks of the limits.
const ASKED: u32 = 1 << 12;

/// The graph of a complete search.
pub(super) struct Stored<'a> {
    common: &'a Common<'a>,
    pub index: Index<'a>,
    parts: Vec<Part>,
    pub expander: Expander<'a>,
    pub promises: Promises<'a>,
    initial: State,
    may_stay: Bits,
    /// As `may_stay`, with fairness only for actions that are identified by their processes.
    may_turn: Bits,
    /// Whether actions that are identified by data count as unfair, except in a stuttering run.
    overlooks_data: bool,
    /// Whether [`Graph::successors`] leaves out the states to which faults lead.
    pub skips_faults: bool,
    /// The number of queries of whether a limit was reached.
    asked: Cell<u32>,
}

/// The facts about each state that are not steps.
pub(super) struct Facts {
    /// For each requested condition, the states that satisfy it.
    pub holds: Vec<Bits>,
    /// The states with a successor that a state constraint excludes.
    pub left_out: Bits,
    /// Those in which the step to such a successor is no fault.
    pub exits: Bits,
}

/// Maps the places of states to numbers, and back.
pub(super) struct Index<'a> {
    visited: &'a Visited,
    numberings: Vec<Numbering>,
    /// The first number of each thread's states; and last, the number of all states.
    firsts: Vec<State>,
}

/// The steps and facts of one thread's states, which are numbered from zero.
struct Part {
    /// The place of the first successor of each state; and last, the number of successors.
    starts: Vec<u64>,
    successors: Vec<State>,
    /// For each state, the number of its successors to which a fault leads. They come last.
    faults: Vec<u32>,
    may_stay: Bits,
    may_turn: Bits,
    left_out: Bits,
    exits: Bits,
    holds: Vec<Bits>,
}

impl<'a> Stored<'a> {
    /// Expands all states of a complete search, and evaluates the conditions with these indices. Returns `None` if a
    /// limit is reached. If they `are_goals`, the steps of a state that satisfies them all may be omitted.
    pub fn build(
        common: &'a Common<'a>,
        explored: &'a Explored,
        conditions: &[usize],
        are_goals: bool,
    ) -> Option<(Self, Facts)> {
        let visited = &explored.visited;
        // Most steps change nothing and are not stored. The memory for the others is accounted for as they are found.
        if !common.allows(Numbering::bytes(visited) + visited.count() * 16) {
            return None;
        }
        let index = Index::of(visited);
        let parts: Vec<Part> = std::thread::scope(|scope| {
            let index = &index;
            let threads: Vec<_> = (1..visited.threads())
                .map(|part| scope.spawn(move || index.part(common, part, conditions, are_goals)))
                .collect();
            let others = threads.into_iter().map(|it| it.join().unwrap_or_else(|e| std::panic::resume_unwind(e)));
            std::iter::once(index.part(common, 0, conditions, are_goals)).chain(others).collect()
        });
        let whole = |of: &dyn Fn(&Part) -> &Bits| index.whole(parts.iter().map(of));
        let facts = Facts {
            holds: (0..conditions.len()).map(|condition| whole(&|part| &part.holds[condition])).collect(),
            left_out: whole(&|part| &part.left_out),
            exits: whole(&|part| &part.exits),
        };
        let (may_stay, may_turn) = (whole(&|part| &part.may_stay), whole(&|part| &part.may_turn));
        let source = common.source;
        let (mut expander, promises) = (Expander::new(source), Promises::new(source));
        let initial = index.find(expander.begin().unwrap_or_else(|| refuse_unrepeatable()));
        let asked = Cell::new(0);
        let (overlooks_data, skips_faults) = (false, false);
        let stored = Stored {
            common,
            index,
            parts,
            expander,
            promises,
            initial,
            may_stay,
            may_turn,
            overlooks_data,
            skips_faults,
            asked,
        };
        (common.limit().is_none()).then_some((stored, facts))
    }
}

impl<'a> Index<'a> {
    fn of(visited: &'a Visited) -> Self {
        let numberings: Vec<Numbering> = (0..visited.threads()).map(|thread| Numbering::of(visited, thread)).collect();
        let mut firsts = vec![0];
        for numbering in &numberings {
            let count = u32::try_from(numbering.count()).ok();
            let next = count.and_then(|count| count.checked_add(*firsts.last()?)).filter(|next| *next < u32::MAX);
            firsts.push(next.expect("liveness checking supports fewer than 2^32 states"));
        }
        Index { visited, numberings, firsts }
    }

    fn count(&self) -> usize {
        self.firsts[self.numberings.len()] as usize
    }

    /// Returns the part of a state, and the number of the state in it.
    fn part_of(&self, state: State) -> (usize, u32) {
        let part = self.firsts.partition_point(|first| *first <= state) - 1;
        (part, state - self.firsts[part])
    }

    /// Returns the place of the row of a state.
    fn place(&self, state: State) -> Place {
        let (part, number) = self.part_of(state);
        self.numberings[part].place(number)
    }

    pub fn find(&self, row: &Row) -> State {
        self.number(self.visited.find(row))
    }

    fn number(&self, place: Option<Place>) -> State {
        let place = place.unwrap_or_else(|| refuse_unrepeatable());
        let (part, _) = parts(place);
        self.firsts[part] + self.numberings[part].number(place)
    }

    /// Combines sets of the states of each part into one.
    fn whole<'b>(&self, parts: impl Iterator<Item = &'b Bits>) -> Bits {
        let mut whole = Bits::none(self.count());
        for (first, part) in self.firsts.iter().zip(parts) {
            whole.extend(part.iter().map(|state| first + state));
        }
        whole
    }

    fn part(&self, common: &Common<'_>, which: usize, conditions: &[usize], are_goals: bool) -> Part {
        let Index { visited, firsts, .. } = self;
        let count = (firsts[which + 1] - firsts[which]) as usize;
        let none = || Bits::none(count);
        let mut part = Part {
            starts: Vec::with_capacity(count + 1),
            successors: Vec::new(),
            faults: Vec::with_capacity(count),
            may_stay: none(),
            may_turn: none(),
            left_out: none(),
            exits: none(),
            holds: conditions.iter().map(|_| none()).collect(),
        };
        part.starts.push(0);
        let (mut expander, mut promises) = (Expander::new(common.source), Promises::new(common.source));
        expander.defer_constraints();
        let mut buffers = Buffers::default();
        // The verdict also depends on whether a constraint excludes any step at all.
        let mut knows_exclusions = common.conditions.cuts.is_empty();
        for (state, place) in (0_u32..).zip(visited.places(visited.begin(which)..visited.end(which))) {
            if state.is_multiple_of(ASKED) && !common.allows(0) {
                break;
            }
            expander.load(visited, place);
            for (holds, condition) in part.holds.iter_mut().zip(conditions) {
                if expander.holds(*condition).unwrap_or_else(|_| refuse_unrepeatable()) {
                    holds.insert(state);
                }
            }
            if are_goals && knows_exclusions && part.holds.iter().all(|holds| holds.has(state)) {
                part.faults.push(0);
                part.starts.push(part.successors.len() as u64);
                continue;
            }
            self.add_steps(&mut part, firsts[which], state, &mut expander, &mut promises, &mut buffers);
            knows_exclusions |= part.left_out.has(state);
        }
        part
    }

    fn add_steps(
        &self,
        part: &mut Part,
        first: State,
        state: State,
        expander: &mut Expander<'_>,
        promises: &mut Promises<'_>,
        buffers: &mut Buffers,
    ) {
        let Buffers { steps, mail, places, after_faults, loops } = buffers;
        mail.clear();
        loops.clear();
        expander.expand_into(mail, |step, fate| steps.push((step.clone(), fate)));
        self.visited.find_all(mail, places);
        let mut places = places.iter().enumerate();
        for (step, fate) in steps.drain(..) {
            let promise = promises.of(&step, expander.is_from_who_is_up(&step));
            loops.possible.extend(promise);
            let (fate, place) = match (fate == Fate::Written).then(|| places.next().expect("each row was looked up")) {
                Some((row, None)) if !expander.admits(mail.row(row)) => (Fate::LeftOut, None),
                found => (fate, found.and_then(|(_, place)| *place)),
            };
            match fate {
                Fate::Same => loops.in_place.extend(promise),
                Fate::Written => match self.number(place) {
                    to if to == first + state => loops.turning.push(promise),
                    to if step.is_fault() => after_faults.push(to),
                    to => part.successors.push(to),
                },
                Fate::LeftOut => {
                    part.left_out.insert(state);
                    part.exits.extend((!step.is_fault()).then_some(state));
                }
            }
        }
        if loops.may_stay() {
            part.may_stay.insert(state);
        }
        if loops.may_turn() {
            part.may_turn.insert(state);
        }
        part.faults.push(after_faults.len() as u32);
        part.successors.append(after_faults);
        part.starts.push(part.successors.len() as u64);
    }
}

/// The steps of one state and their successors. The memory is reused for the next state.
#[derive(Default)]
struct Buffers {
    steps: Vec<(NumberedStep, Fate)>,
    mail: Mail,
    places: Vec<Option<Place>>,
    after_faults: Vec<State>,
    loops: Loops,
}

/// The fair actions of a state, and those that can be taken without leaving it.
#[derive(Default)]
struct Loops {
    possible: Vec<Promise>,
    /// The actions of steps that change nothing.
    in_place: Vec<Promise>,
    /// The actions of steps to other states with the same normal form.
    turning: Vec<Option<Promise>>,
}

impl Loops {
    fn clear(&mut self) {
        self.possible.clear();
        self.in_place.clear();
        self.turning.clear();
    }

    fn may_stay(&self) -> bool {
        let taken = |promise: &Promise| self.in_place.contains(promise) || self.turning.contains(&Some(*promise));
        self.possible.iter().all(taken)
    }

    /// Returns whether a run may stay in this normal form, with fairness only for actions that are identified by their
    /// processes.
    fn may_turn(&self) -> bool {
        let rests = self.possible.iter().all(|promise| self.in_place.contains(promise));
        let taken = |promise: &Promise| self.in_place.contains(promise) || self.turning.contains(&Some(*promise));
        rests || !self.turning.is_empty() && self.possible.iter().filter(|promise| !promise.by_data).all(taken)
    }
}

impl Graph for Stored<'_> {
    type Step = NumberedStep;

    fn count(&self) -> usize {
        self.index.count()
    }

    fn initial(&self) -> State {
        self.initial
    }

    fn successors(&self, state: State) -> &[State] {
        let (part, number) = self.index.part_of(state);
        let Part { starts, successors, faults, .. } = &self.parts[part];
        let skipped = if self.skips_faults { faults[number as usize] as usize } else { 0 };
        &successors[starts[number as usize] as usize..starts[number as usize + 1] as usize - skipped]
    }

    fn steps(&mut self, state: State, found: &mut dyn FnMut(&NumberedStep, Option<Promise>, Option<State>)) {
        let Stored { index, expander, promises, overlooks_data, .. } = self;
        expander.load(index.visited, index.place(state));
        expander.every_step(promises, |step, promise, next| {
            let to = match next {
                Next::Same => Some(state),
                Next::Row(row) => Some(index.find(row)),
                Next::LeftOut => None,
            };
            found(step, promise.filter(|promise| !(*overlooks_data && promise.by_data)), to);
        });
    }

    fn may_stay(&self, state: State) -> bool {
        if self.overlooks_data { self.may_turn.has(state) } else { self.may_stay.has(state) }
    }

    fn chosen(&self, step: &NumberedStep) -> Option<Chosen> {
        let choice = self.source().choice(step)?;
        Some(Chosen { choice, value: *step.local()?, dies: step.death().is_some() })
    }

    fn compare(&self, one: &NumberedStep, other: &NumberedStep) -> Ordering {
        self.source().compare(one, other)
    }

    fn is_given_up(&self) -> bool {
        self.asked.set(self.asked.get().wrapping_add(1));
        if self.asked.get().is_multiple_of(ASKED) { !self.common.allows(0) } else { self.common.limit().is_some() }
    }
}

impl<'a> Stored<'a> {
    pub fn source(&self) -> &'a dyn Source {
        self.common.source
    }

    /// Sets whether fairness applies only to actions that are identified by their processes.
    pub fn overlook_data(&mut self, overlook: bool) {
        self.overlooks_data = overlook;
    }

    /// Returns whether states represent others with the same normal form.
    pub fn is_of_normal_forms(&self) -> bool {
        !matches!(self.source().reduction(), Reduction::None)
    }
}
