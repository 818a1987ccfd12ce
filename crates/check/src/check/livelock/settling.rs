//! Decides whether a state *settles*: whether it reaches a quiescent state without a fault, or leaves the constraint.
//!
//! # Hidden losses
//!
//! Where a loss is [no step](Rules::hides_losses), a lost message stays in flight. A state then stands for one
//! [`Variant`] for each subset of its messages, and all of them must settle. They need not be enumerated:
//!
//! 1. Assume that every message is lost, and find a run to a quiescent state. Further messages in flight disable no
//!    step, so all variants can follow that run.
//! 2. A variant that is not quiescent after the run has a message that was assumed lost, and whose delivery has an
//!    effect there. For each such message, assume that it is in flight, and repeat.
//!
//! Each repetition has one lost message fewer, so the recursion ends. Every variant on the way is reachable, so a
//! variant that does not settle is a livelock.

use crate::check::common::Common;
use crate::check::expander::Expander;
use crate::check::hash::Map;
use crate::check::interned::Interned;
use crate::check::rows::Word;
use crate::check::source::{NumberedStep, Numbers, Reduction};
use crate::check::visited::{Place, Visited};
use crate::sort::sort_by;
use crate::system::{Cells, Enabled, Rules, Step};

/// The number of expanded variants between two checks of the limits.
const BETWEEN_LIMITS: usize = 1 << 12;
/// The number of outcomes above which the cache is cleared.
const OUTCOMES_MAX: usize = 1 << 20;

/// A state, together with a choice of the messages that are lost.
#[derive(Clone)]
struct Variant {
    /// The state as the search stores it. State constraints apply to it.
    stored: Numbers,
    /// The same state without the lost messages.
    actual: Numbers,
}

/// The end of a run without faults from a variant.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    /// Not known yet. The variant has this index among the open ones of the depth-first search.
    Open(usize),
    /// No run settles.
    Stuck,
    /// A run settles, and so does each variant with fewer losses.
    Settled,
    /// A run reaches a quiescent variant, but a lost message would have an effect there. Indexes [`Search::rests`].
    Rest(usize),
}

/// A quiescent variant in which some lost messages would have an effect.
enum Rest {
    /// For each such message, the variant in which it is not lost.
    Unexamined(Vec<Variant>),
    /// Whether all variants with fewer losses settle.
    Examined(bool),
}

/// A variant on the path of the depth-first search.
struct Frame<'a> {
    variant: Variant,
    /// The steps that have not been tried.
    steps: Vec<Enabled<Interned<'a>>>,
    /// The variant's index among the open ones, and the least such index that it is known to reach.
    index: usize,
    lowest: usize,
}

/// A depth-first search for quiescent states, which caches its results.
pub(super) struct Search<'a> {
    common: &'a Common<'a>,
    visited: &'a Visited,
    expander: Expander<'a>,
    lossless: Rules,
    outcomes: Map<Box<[Word]>, Outcome>,
    rests: Vec<Rest>,
    expanded: usize,
}

impl<'a> Search<'a> {
    pub fn new(common: &'a Common<'a>, visited: &'a Visited) -> Self {
        let mut expander = Expander::new(common.source);
        // On a network that loses nothing, an ignored message no longer stays in flight in place of a lost one.
        expander.cells.consumes = true;
        Search {
            common,
            visited,
            expander,
            lossless: common.source.rules().without_loss(),
            outcomes: Map::default(),
            rests: Vec::new(),
            expanded: 0,
        }
    }

    /// Returns `true` only if every variant of a state settles. Otherwise there is a livelock, but it may come later.
    pub fn always_settles(&mut self, state: Place) -> bool {
        let variant = self.load(state);
        self.settles_with_fewer_losses(variant)
    }

    /// Returns whether some variant of a state does not settle.
    pub fn may_be_stuck(&mut self, state: Place) -> bool {
        let variant = self.load(state);
        let lost = variant.lost();
        self.stuck_variant(variant, &lost).is_some()
    }

    /// Returns messages in flight after `run` whose loss leaves the system stuck, none of which can be spared.
    pub fn losses_after(&mut self, run: &[NumberedStep]) -> Option<Vec<u32>> {
        self.expander.begin();
        run.iter().for_each(|step| self.expander.take(step));
        let variant = self.current_with_all_losses();
        let lost = self.in_order(variant.lost());
        let whole = Variant { actual: variant.stored.clone(), ..variant.clone() };
        if self.outcome(whole) == Outcome::Stuck {
            return Some(Vec::new());
        }
        let mut stuck = self.stuck_variant(variant, &lost)?;
        loop {
            let lost = self.in_order(stuck.lost());
            let mut fewer = lost.iter().map(|message| stuck.with(*message));
            match fewer.find(|variant| self.outcome(variant.clone()) == Outcome::Stuck) {
                Some(variant) => stuck = variant,
                None => return Some(lost),
            }
        }
    }

    /// Returns the sender and the receiver of a message.
    pub fn ends(&mut self, message: u32) -> (usize, usize) {
        self.expander.cells.ends(&message)
    }

    /// Sorts messages by value, because their numbers depend on the threads.
    fn in_order(&self, mut messages: Vec<u32>) -> Vec<u32> {
        sort_by(&mut messages, |one, other| self.common.source.compare(&Step::Lose(*one), &Step::Lose(*other)));
        messages
    }

    /// Returns the variant of a state that has all possible losses.
    fn load(&mut self, state: Place) -> Variant {
        if self.outcomes.len() > OUTCOMES_MAX {
            self.outcomes.clear();
            self.rests.clear();
        }
        self.expander.load(self.visited, state);
        self.expander.decode();
        self.current_with_all_losses()
    }

    fn current_with_all_losses(&mut self) -> Variant {
        let Expander { rules, cells, state, .. } = &mut self.expander;
        let mut actual = state.clone();
        actual.network.retain(|message| {
            let (from, to) = cells.ends(message);
            !rules.hides_loss_between(from, to)
        });
        Variant { stored: state.clone(), actual }
    }

    /// Returns a variant that does not settle: this one, or one that also has some of the `lost` messages.
    fn stuck_variant(&mut self, variant: Variant, lost: &[u32]) -> Option<Variant> {
        if self.settles_with_fewer_losses(variant.clone()) {
            return None;
        }
        if self.outcome(variant.clone()) == Outcome::Stuck {
            return Some(variant);
        }
        (0..lost.len()).find_map(|index| self.stuck_variant(variant.with(lost[index]), &lost[index + 1..]))
    }

    /// Returns `true` only if this variant settles, and so does each with fewer losses.
    fn settles_with_fewer_losses(&mut self, variant: Variant) -> bool {
        let index = match self.outcome(variant) {
            Outcome::Rest(index) => index,
            outcome => return outcome == Outcome::Settled,
        };
        let settles = match std::mem::replace(&mut self.rests[index], Rest::Examined(true)) {
            Rest::Unexamined(variants) => variants.into_iter().all(|variant| self.settles_with_fewer_losses(variant)),
            Rest::Examined(settles) => settles,
        };
        self.rests[index] = Rest::Examined(settles);
        settles
    }

    /// Searches for a run that settles. After a limit is reached, every variant counts as settled.
    ///
    /// This is Tarjan's algorithm, so that no variant is expanded twice. A strongly connected component that it
    /// completes is stuck. When it finds a run, all variants that are still open can reach that run.
    fn outcome(&mut self, start: Variant) -> Outcome {
        let mut open = Vec::new();
        let mut path = Vec::new();
        let mut found = self.visit(start, &mut open, &mut path);
        while let Some(frame) = path.last_mut() {
            match found {
                Outcome::Open(index) => frame.lowest = frame.lowest.min(index),
                Outcome::Stuck => {}
                Outcome::Settled | Outcome::Rest(_) => break,
            }
            if let Some(step) = frame.steps.pop() {
                found = match self.successor(&frame.variant, &step) {
                    Some(next) => self.visit(next, &mut open, &mut path),
                    None => Outcome::Settled,
                };
                continue;
            }
            if frame.lowest < frame.index {
                found = Outcome::Open(frame.lowest);
            } else {
                found = Outcome::Stuck;
                self.outcomes.extend(open.drain(frame.index..).map(|key| (key, found)));
            }
            path.pop();
        }
        self.outcomes.extend(open.into_iter().map(|key| (key, found)));
        found
    }

    /// Returns the outcome of a variant, as far as it is known. A new one that is not quiescent is added to the path.
    fn visit(&mut self, mut variant: Variant, open: &mut Vec<Box<[Word]>>, path: &mut Vec<Frame<'a>>) -> Outcome {
        let key = self.key(&mut variant);
        if let Some(outcome) = self.outcomes.get(&key) {
            return *outcome;
        }
        self.expanded += 1;
        if self.common.limit().is_some() || (self.expanded.is_multiple_of(BETWEEN_LIMITS) && !self.common.allows(0)) {
            return Outcome::Settled;
        }
        let mut steps = self.steps(&variant.actual);
        let cells = &mut self.expander.cells;
        if !steps.iter().any(|step| self.lossless.is_pending(cells, &variant.actual, step)) {
            let outcome = self.rest(&variant);
            self.outcomes.insert(key, outcome);
            return outcome;
        }
        // Deliveries come first in the list. They lead to quiescence sooner than timers, which retransmit.
        steps.reverse();
        let index = open.len();
        self.outcomes.insert(key.clone(), Outcome::Open(index));
        open.push(key);
        path.push(Frame { variant, steps, index, lowest: index });
        Outcome::Open(index)
    }

    /// Returns the outcome of a quiescent variant.
    fn rest(&mut self, variant: &Variant) -> Outcome {
        if variant.actual == variant.stored {
            return Outcome::Settled;
        }
        let mut disturbed = Vec::new();
        for enabled in self.steps(&variant.stored) {
            if let Step::Deliver { envelope, .. } = enabled.step
                && !variant.actual.network.contains(&envelope)
                && self.lossless.is_pending(&mut self.expander.cells, &variant.stored, &enabled)
            {
                disturbed.push(variant.with(envelope));
            }
        }
        if disturbed.is_empty() {
            return Outcome::Settled;
        }
        self.rests.push(Rest::Unexamined(disturbed));
        Outcome::Rest(self.rests.len() - 1)
    }

    /// Returns the steps of a state that are no faults.
    fn steps(&mut self, state: &Numbers) -> Vec<Enabled<Interned<'a>>> {
        let mut steps = Vec::new();
        self.lossless.enabled(&mut self.expander.cells, state, &mut steps);
        steps.retain(|enabled| !enabled.step.is_fault());
        steps
    }

    /// Returns the variant after a step, or `None` if a state constraint excludes it.
    fn successor(&mut self, variant: &Variant, step: &Enabled<Interned<'a>>) -> Option<Variant> {
        let mut next = variant.clone();
        self.lossless.perform_enabled(&mut self.expander.cells, &mut next.stored, step);
        self.lossless.perform_enabled(&mut self.expander.cells, &mut next.actual, step);
        self.expander.next.clone_from_state(&next.stored);
        self.expander.next_is_explored().then_some(next)
    }

    /// Returns the key of a variant in the cache. A variant without losses is replaced by its representative.
    fn key(&mut self, variant: &mut Variant) -> Box<[Word]> {
        let expander = &mut self.expander;
        if variant.actual == variant.stored {
            expander.next.clone_from_state(&variant.stored);
            expander.encode_next();
            variant.stored.clone_from_state(&expander.next);
            variant.actual.clone_from_state(&expander.next);
            return [&expander.row[..], &[0]].concat().into();
        }
        // A symmetry could rename the two states differently. Normal forms are needed to keep the search finite.
        let has_normal_forms = matches!(self.common.source.reduction(), Reduction::NormalForm(_));
        let mut key = Vec::new();
        for state in [&variant.stored, &variant.actual] {
            if has_normal_forms {
                expander.next.clone_from_state(state);
                expander.encode_next();
            } else {
                expander.codec.encode(state, &mut expander.row);
            }
            key.extend_from_slice(&expander.row);
        }
        // The length of the second row marks where the first one ends.
        key.push(expander.row.len() as Word);
        key.into()
    }
}

impl Variant {
    /// Returns the lost messages, with one entry for each copy.
    fn lost(&self) -> Vec<u32> {
        let mut kept = self.actual.network.iter().peekable();
        self.stored.network.iter().filter(|message| kept.next_if_eq(message).is_none()).copied().collect()
    }

    /// Returns the variant in which one more copy of a lost message is in flight.
    fn with(&self, message: u32) -> Variant {
        let mut variant = self.clone();
        let place = variant.actual.network.partition_point(|other| *other < message);
        variant.actual.network.insert(place, message);
        variant
    }
}
