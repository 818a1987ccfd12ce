//! Validates a reduction: equivalent states must give the same results and have equivalent successors.

use super::classes::Classes;
use super::images::PERMUTATIONS_MAX;
use super::normal::NormalForms;
use super::permutation::Permutation;
use crate::check::conditions::Conditions;
use crate::check::hash::{Map, Set};
use crate::check::interned::Interned;
use crate::check::judge::Judge;
use crate::check::refused::refuse;
use crate::check::source::{Numbers, Source, Values};
use crate::check::state::panicked;
use crate::random::Random;
use crate::sort::sort_by;
use crate::system::{Kind, Rules, Spent};
use std::sync::Arc;

/// The size of the first part of a sample. After that it has the states in which a thread first meets a process's state
/// or a history, and one in [`SAMPLED`] of the others.
const COMPARED_FIRST: u32 = 1 << 15;
const SAMPLED: usize = 128;

/// The largest number of normal forms whose successors a thread remembers. Many states have the same normal form.
const FUTURES_REMEMBERED: usize = 1 << 13;

/// The successors of a state, sorted; `None` for a successor after a panic.
type Futures = Arc<[Option<Numbers>]>;

/// A difference between two states that are declared equivalent.
struct Difference {
    /// The difference in a few words.
    why: String,
    /// An example, in several lines; empty where none is needed.
    shown: String,
}

impl Difference {
    fn of(why: impl Into<String>) -> Self {
        Difference { why: why.into(), shown: String::new() }
    }

    fn shown(why: &str, shown: String) -> Self {
        Difference { why: why.to_string(), shown }
    }
}

/// The parts of the search that the guard uses to examine states of its own.
pub(in crate::check) struct Ground<'g, 's> {
    pub rules: &'s Rules,
    pub cells: &'g mut Interned<'s>,
    pub judge: &'g mut Judge<'s>,
}

/// The guard of one thread.
pub(super) struct Guard {
    conditions: Conditions,
    random: Random,
    /// All permutations where there are few, and otherwise the rotations; computed when they are first needed.
    fixed: Vec<Permutation>,
    /// The number of states that were compared with their images, up to [`COMPARED_FIRST`].
    compared: u32,
    /// For each process and for the history: the values that those states contained, by number.
    met: Vec<Vec<bool>>,
    /// The successors of normal forms, in their normal forms.
    futures: Map<Numbers, Futures>,
}

impl Guard {
    pub fn new(source: &dyn Source) -> Self {
        Guard {
            conditions: source.conditions(),
            random: Random::new(0),
            fixed: Vec::new(),
            compared: 0,
            met: vec![Vec::new(); source.rules().processes + 1],
            futures: Map::default(),
        }
    }

    /// Compares a state with its images under permutations of interchangeable processes, and refuses the system when
    /// they differ.
    ///
    /// With few permutations, the conditions are evaluated on every image of every state. Otherwise they are evaluated
    /// on a sample of the states, under one random permutation and under the rotations, which expose a condition that
    /// names one process. Whole successors are compared on a sample only, for the settings of faults:
    /// [`equivariance`](super::equivariance) covers every handler.
    pub fn images(&mut self, classes: &mut Classes<'_>, ground: &mut Ground<'_, '_>, state: &Numbers, quiescent: bool) {
        let (few, is_sampled) = (classes.members.permutations() <= PERMUTATIONS_MAX, self.is_due(state));
        if !few && !is_sampled {
            return;
        }
        let verdicts = self.verdicts(ground, state, quiescent);
        let drawn = classes.members.draw(&mut self.random);
        if self.fixed.is_empty() {
            self.fixed = if few { classes.members.all() } else { classes.members.rotations() };
        }
        for to in self.fixed.iter().chain((!few).then_some(&drawn)) {
            let image = classes.image(ground.cells, state, to);
            if image != *state
                && let Some(difference) = self.judged_differently(ground, &verdicts, &image, quiescent)
            {
                not_interchangeable(classes, state, to, difference);
            }
        }
        if is_sampled {
            compare_successors(classes, ground, state, &drawn);
        }
    }

    /// Compares a state with every other state of its orbit, and refuses the system when they differ.
    ///
    /// The orbit is the closure under a few generators, so the cost depends on its size and not on the number of
    /// permutations.
    pub fn orbit(&self, classes: &mut Classes<'_>, ground: &mut Ground<'_, '_>, first: &Numbers) {
        let has_finally = self.conditions.properties.contains(&Kind::Finally);
        let quiescent = has_finally && ground.rules.quiescent(ground.cells, first);
        let verdicts = self.verdicts(ground, first, quiescent);
        // All other steps belong to one process, and `equivariance` compares them.
        let has_network_faults = !ground.rules.network.partitions.is_empty() || ground.rules.omissions.possible();
        let generators = classes.members.generators();
        let mut seen = Set::from_iter([first.clone()]);
        let mut open = vec![first.clone()];
        while let Some(state) = open.pop() {
            for to in &generators {
                if has_network_faults {
                    compare_successors(classes, ground, &state, to);
                }
                let image = classes.image(ground.cells, &state, to);
                if !seen.insert(image.clone()) {
                    continue;
                }
                if let Some(difference) = self.judged_differently(ground, &verdicts, &image, quiescent) {
                    not_interchangeable(classes, &state, to, difference);
                }
                open.push(image);
            }
        }
    }

    /// Returns whether a state is to be compared with its images.
    fn is_due(&mut self, state: &Numbers) -> bool {
        let mut is_new = false;
        for (met, number) in self.met.iter_mut().zip(state.processes.iter().chain([&state.history])) {
            met.resize(met.len().max(*number as usize + 1), false);
            is_new |= !std::mem::replace(&mut met[*number as usize], true);
        }
        let is_early = self.compared < COMPARED_FIRST;
        self.compared += u32::from(is_early);
        is_early || is_new || self.random.below(SAMPLED) == 0
    }

    /// Compares states that were met with their normal forms. Refuses the system when they differ, or when a normal
    /// form is not its own normal form.
    pub fn originals(&mut self, forms: &mut NormalForms<'_>, ground: &mut Ground<'_, '_>) {
        while let Some(original) = forms.next_unwatched() {
            let form = forms.form(ground.cells, &original);
            let again = forms.form(ground.cells, &form);
            if again != form {
                let why = "normalizing again gives a different state";
                not_normal(forms, &original, Difference::shown(why, forms.normalises.state(&again)));
            }
            let quiescent = ground.rules.quiescent(ground.cells, &original);
            let verdicts = self.verdicts(ground, &original, quiescent);
            if let Some(difference) = self.judged_differently(ground, &verdicts, &form, quiescent) {
                not_normal(forms, &original, difference);
            }
            let expected = futures_in_form(forms, ground, &original);
            let found = self.futures.get(&form).cloned().unwrap_or_else(|| {
                if self.futures.len() == FUTURES_REMEMBERED {
                    self.futures.clear();
                }
                let found = futures_in_form(forms, ground, &form);
                self.futures.insert(form, found.clone());
                found
            });
            if let Some(difference) = different(&expected, &found, forms.normalises) {
                not_normal(forms, &original, difference);
            }
        }
    }

    /// Returns the result of each condition on a state; `None` after a panic.
    fn verdicts(&self, ground: &mut Ground<'_, '_>, state: &Numbers, quiescent: bool) -> Vec<Option<bool>> {
        let verdict = |index| {
            // A `finally` says nothing of states that are not quiescent, and may panic in them.
            let applies = quiescent || self.conditions.properties.get(index) != Some(&Kind::Finally);
            applies.then(|| ground.judge.holds(index, state).ok()).flatten()
        };
        (0..self.conditions.reads.len()).map(verdict).collect()
    }

    /// Returns a difference between the verdicts on a state and those on `other`.
    fn judged_differently(
        &self,
        ground: &mut Ground<'_, '_>,
        verdicts: &[Option<bool>],
        other: &Numbers,
        quiescent: bool,
    ) -> Option<Difference> {
        let others = self.verdicts(ground, other, quiescent);
        if let Some(index) = verdicts.iter().zip(&others).position(|(one, other)| one != other) {
            return Some(Difference::of(format!("{} gives different results", self.conditions.name(index))));
        }
        let properties = &self.conditions.properties;
        let is_quiescent = properties.contains(&Kind::Finally) && ground.rules.quiescent(ground.cells, other);
        let differs = properties.contains(&Kind::Finally) && is_quiescent != quiescent;
        differs.then(|| Difference::of("only one of them is quiescent"))
    }
}

/// Refuses the system unless the successors of a state's image are the images of its successors.
fn compare_successors(classes: &mut Classes<'_>, ground: &mut Ground<'_, '_>, state: &Numbers, to: &Permutation) {
    let steps = futures(ground, state).into_iter();
    let expected = steps.map(|next| next.map(|next| classes.image(ground.cells, &next, to))).collect();
    let image = classes.image(ground.cells, state, to);
    let [expected, found] = [expected, futures(ground, &image)].map(|mut states: Vec<_>| {
        sort(&mut states);
        states
    });
    if let Some(difference) = different(&expected, &found, classes.renames) {
        not_interchangeable(classes, state, to, difference);
    }
}

/// Returns the successors of a state, one for each step; `None` for a successor after a panic, whose message may
/// contain the names of processes.
fn futures(ground: &mut Ground<'_, '_>, state: &Numbers) -> Vec<Option<Numbers>> {
    let mut steps = Vec::new();
    ground.rules.enabled(ground.cells, state, &mut steps);
    let next = |step| {
        let mut next = state.clone();
        ground.rules.perform_enabled(ground.cells, &mut next, step);
        (!panicked(ground.cells, &next)).then_some(next)
    };
    steps.iter().map(next).collect()
}

/// Returns the normal forms of the successors of a state, each once: several steps to one state may be a single step in
/// the normal form.
fn futures_in_form(forms: &mut NormalForms<'_>, ground: &mut Ground<'_, '_>, state: &Numbers) -> Futures {
    let steps = futures(ground, state).into_iter();
    let mut found: Vec<_> = steps.map(|next| next.map(|next| forms.form(ground.cells, &next))).collect();
    sort(&mut found);
    found.dedup();
    found.into()
}

fn sort(states: &mut [Option<Numbers>]) {
    sort_by(states, |one, other| one.as_ref().map(order).cmp(&other.as_ref().map(order)));
}

/// Returns a difference between two [ordered](sort) lists of successors: a state that only one of them has.
fn different(
    expected: &[Option<Numbers>],
    found: &[Option<Numbers>],
    values: &(impl Values + ?Sized),
) -> Option<Difference> {
    let place = (0..expected.len().max(found.len())).find(|place| expected.get(*place) != found.get(*place))?;
    let (expected, found) = (expected.get(place), found.get(place));
    let only = if expected.is_some() { expected } else { found }.and_then(Option::as_ref);
    let shown = only.map_or("a panic".to_string(), |state| values.state(state));
    let shown = format!("only one of them has this successor:\n{shown}");
    Some(Difference::shown("the successors differ", shown))
}

fn order(state: &Numbers) -> (&[u32], &[u32], u32, Spent) {
    (&state.processes, &state.network, state.history, state.spent)
}

fn not_interchangeable(classes: &Classes<'_>, state: &Numbers, to: &Permutation, difference: Difference) -> ! {
    let (groups, renaming) = (classes.renames.groups(), classes.members.show(to));
    let Difference { why, shown } = difference;
    refuse(
        format!("the processes {groups:?} are not interchangeable: for a state and its renaming {renaming}, {why}"),
        format!("the state:\n{}\n{shown}", classes.renames.state(state)),
    );
}

fn not_normal(forms: &NormalForms<'_>, state: &Numbers, difference: Difference) -> ! {
    let Difference { why, shown } = difference;
    refuse(
        format!("the normal form \"{}\" is wrong: for a state and its normal form, {why}", forms.normalises.name()),
        format!("the state:\n{}\n{shown}", forms.normalises.state(state)),
    );
}
