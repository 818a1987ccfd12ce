//! State reduction: symmetry among interchangeable processes, and normal forms.

use super::System;
use super::any::{self, Item, Untyped, Value};
use super::process::{EnvelopeOf, Life, Process};
use super::script::Script;
use crate::event::{Data, Module};
use crate::rename::{Rename, Renaming};
use crate::sort::sort_by;
use stateright::actor::Id;
use std::sync::Arc;

/// The largest number of interchangeable processes: the permutations of more cannot be counted in 128 bits with room to
/// spare.
const INTERCHANGEABLE_MAX: usize = 30;

/// The rule by which states are treated as equivalent.
#[derive(Clone)]
pub(crate) enum Reduction {
    /// Each state stands for itself.
    None,
    Symmetry(Symmetry),
    NormalForm(NormalForm),
}

/// Interchangeable processes, and the functions that rename the parts of a state.
///
/// The declaration brings these functions along, so that they are compiled only for systems that have it.
#[derive(Clone)]
pub(crate) struct Symmetry {
    /// The groups, which are disjoint, with their members in order.
    pub groups: Vec<Vec<usize>>,
    pub rename: fn(Item<Value>, &Renaming) -> Value,
    rename_request: fn(&Value, &Renaming) -> Value,
}

/// A function that brings states into a normal form.
#[derive(Clone)]
pub(crate) struct NormalForm {
    pub name: &'static str,
    pub function: Arc<dyn Fn(Untyped) -> Untyped + Send + Sync>,
}

/// A mutable state, passed to the function given to [`System::normalize`].
pub struct Parts<A: Module, H> {
    /// The processes, by ID. Their number must not change.
    pub processes: Vec<Process<A>>,
    /// The messages in flight. Order matters only within a channel of a FIFO network.
    pub messages: Vec<EnvelopeOf<A>>,
    /// The history that the observer has kept.
    pub history: H,
}

impl<A: Module, H: Data> System<A, H> {
    /// Enables symmetry reduction for a group of processes that differ only in their IDs. The checker explores one
    /// state per orbit under permutations of the group. Call this once per group.
    ///
    /// The reduction is exact, and [`Report::orbits`](crate::check::Report::orbits) counts the states represented. The
    /// checker validates the declaration during the search. It compares each distinct step of a process with its
    /// renamings, and evaluates every property on all permutations of every state. The check fails with an error if
    /// actors, scripts, faults, partitions, the observer or properties distinguish the processes, or if an ID is not
    /// renamed.
    ///
    /// With more than 24 permutations (four processes), this is complete if the states found represent at most 100,000
    /// states. Beyond that, or at a limit of time, memory or states, both use a sample, and the report lists the
    /// symmetry as an assumption. Each sampled state is compared with images that put every process in every position,
    /// so a property that names one process is detected there. A property that relates several positions can be missed.
    ///
    /// Properties that depend on fairness are rejected, because renaming does not preserve fairness. stateright's
    /// checkers ignore the declaration and explore all states.
    ///
    /// # Panics
    ///
    /// Panics if the group has fewer than two processes, a process does not exist or is already in a group, more than
    /// 30 processes are interchangeable, or the system has a [normal form](System::normalize).
    #[doc(alias = "symmetry")]
    pub fn interchangeable(mut self, processes: impl IntoIterator<Item = usize>) -> Self
    where
        A::State: Rename,
        A::Storage: Rename,
        A::Wire: Rename,
        A::Timer: Rename,
        A::Random: Rename,
        A::Request: Rename,
        H: Rename,
    {
        let mut group: Vec<usize> = processes.into_iter().collect();
        group.sort_unstable();
        assert!(group.len() >= 2, "`interchangeable` needs at least two processes");
        for id in &group {
            assert!(*id < self.actors.len(), "`interchangeable` names process {id}, which does not exist");
        }
        if let Reduction::None = self.reduction {
            self.reduction = Reduction::Symmetry(Symmetry {
                groups: Vec::new(),
                rename: any::rename::<A, H>,
                rename_request: any::rename_value::<A::Request>,
            });
        }
        let Reduction::Symmetry(symmetry) = &mut self.reduction else {
            panic!("a system can have interchangeable processes or a normal form, not both");
        };
        symmetry.groups.push(group);
        let mut all = symmetry.groups.concat();
        all.sort_unstable();
        for pair in all.windows(2) {
            assert!(pair[0] != pair[1], "process {} is declared interchangeable twice", pair[0]);
        }
        assert!(all.len() <= INTERCHANGEABLE_MAX, "at most {INTERCHANGEABLE_MAX} processes can be interchangeable");
        self
    }

    /// Converts each state to a normal (canonical) form before comparing it, so that states with the same normal form
    /// count as one.
    ///
    /// Use it for values of which only the relative order matters. For example, renumbering ballots by rank turns a run
    /// that raises them forever into a cycle. `function` edits the state in place and cannot change the fault budgets
    /// used. Two states may share a normal form only if they have the same behavior.
    ///
    /// The checker validates this during the search: normalizing must be idempotent, every property must give the same
    /// result for a state and its normal form, and their successors must have the same normal forms. Otherwise the
    /// check fails with an error. `name` appears in that error and in the report.
    ///
    /// `function` must not permute processes, because [fairness](System::fairness) is per process. Fairness for
    /// messages and timers is not visible in normal forms. A lasso is therefore reported only if it is also fair on the
    /// original states, and the verdict is `Incomplete` if ruling one out depends on such fairness.
    ///
    /// stateright's checkers ignore normal forms and explore the original states.
    ///
    /// # Panics
    ///
    /// Panics if the system already has a normal form or [interchangeable](System::interchangeable) processes.
    pub fn normalize(
        mut self,
        name: &'static str,
        function: impl Fn(&mut Parts<A, H>) + Send + Sync + 'static,
    ) -> Self {
        assert!(
            matches!(self.reduction, Reduction::None),
            "a system can have interchangeable processes or a single normal form, not both"
        );
        let function = move |state| any::normal_form(&function, state);
        self.reduction = Reduction::NormalForm(NormalForm { name, function: Arc::new(function) });
        self
    }

    /// Disables state reduction, including the dropping of [dead messages](System::dead_messages). The checker then
    /// visits the same states as stateright's. Use it to test that a reduction loses nothing, or to measure its gain.
    pub fn without_reduction(mut self) -> Self {
        self.reduction = Reduction::None;
        self.rules.dead = None;
        self.rules.reduces = false;
        self
    }
}

impl Symmetry {
    /// Returns two interchangeable processes that differ by their scripts.
    pub(super) fn different_scripts(&self, scripts: &[Script<Value, Value>]) -> Option<(usize, usize)> {
        let mut pairs = self.groups.iter().flat_map(|group| group.windows(2));
        let are_different = |pair: &&[usize]| {
            let swap = Renaming::swapping(scripts.len(), Id::from(pair[0]), Id::from(pair[1]));
            let is_renamed = |(id, script): (usize, &Script<Value, Value>)| {
                let other = &scripts[usize::from(swap.id(Id::from(id)))];
                script.is_renamed_to(other, |request| (self.rename_request)(request, &swap))
            };
            !scripts.iter().enumerate().all(is_renamed)
        };
        pairs.find(are_different).map(|pair| (pair[0], pair[1]))
    }
}

impl<R: Ord, I> Script<R, I> {
    /// Returns whether another script makes these requests with other names. Where a request waits for an answer,
    /// states remember its place among several; otherwise their order has no meaning.
    fn is_renamed_to(&self, other: &Self, request: impl Fn(&R) -> R) -> bool {
        let renamed = self.places.iter().map(|place| place.iter().map(&request).collect::<Vec<R>>());
        let same = |(mut one, other): (Vec<R>, &Vec<R>)| {
            let mut other: Vec<&R> = other.iter().collect();
            if self.answers.is_none() {
                sort_by(&mut one, Ord::cmp);
                sort_by(&mut other, Ord::cmp);
            }
            one.iter().eq(other)
        };
        self.answers.is_some() == other.answers.is_some()
            && self.places.len() == other.places.len()
            && renamed.zip(&other.places).all(same)
    }
}

impl Reduction {
    /// Returns the reduction in words.
    pub(super) fn describe(&self) -> Vec<String> {
        match self {
            Reduction::None => Vec::new(),
            Reduction::Symmetry(symmetry) => describe_groups(&symmetry.groups),
            Reduction::NormalForm(form) => vec![format!("states are compared in their normal form: {}", form.name)],
        }
    }
}

fn describe_groups(groups: &[Vec<usize>]) -> Vec<String> {
    groups.iter().map(|group| format!("processes {group:?} are interchangeable")).collect()
}

impl<S: Rename> Rename for Life<S> {
    fn rename(&self, to: &Renaming) -> Self {
        to.note(&std::mem::discriminant(self));
        match self {
            Life::Up(state) => Life::Up(state.rename(to)),
            Life::Down => Life::Down,
            Life::Stopped => Life::Stopped,
            Life::Byzantine => Life::Byzantine,
            // The message may name processes, in words that cannot be renamed.
            Life::Panicked(_) => Life::Panicked(String::new()),
        }
    }
}
