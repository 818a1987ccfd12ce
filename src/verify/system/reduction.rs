//! Reductions: a check takes states for one another that differ by the names of interchangeable processes, or that have
//! the same normal form.

use super::System;
use super::global::Global;
use super::plain::State;
use super::process::{EnvelopeOf, Life, Process};
use super::script::Script;
use crate::event::{Data, Module};
use crate::rename::{Rename, Renaming};
use stateright::actor::Id;
use std::sync::Arc;

/// The largest number of interchangeable processes: the permutations of more cannot be counted in 128 bits with room to
/// spare.
const INTERCHANGEABLE_MAX: usize = 30;

/// The rule by which states are taken for one another.
pub(crate) enum Reduction<A: Module, H: Data> {
    /// Each state stands for itself.
    None,
    Symmetry(Symmetry<A, H>),
    NormalForm(NormalForm<A, H>),
}

/// Interchangeable processes, and the functions that rename the parts of a state.
///
/// The declaration brings these functions along, so that they are compiled only for systems that have it.
pub(crate) struct Symmetry<A: Module, H: Data> {
    /// The groups, which are disjoint, with their members in order.
    pub groups: Vec<Vec<usize>>,
    pub process: fn(&Process<A>, &Renaming) -> Process<A>,
    pub message: fn(&EnvelopeOf<A>, &Renaming) -> EnvelopeOf<A>,
    pub history: fn(&H, &Renaming) -> H,
    /// Finds two members of a group that differ by their scripts.
    pub different_scripts: fn(&System<A, H>, &[Vec<usize>]) -> Option<(usize, usize)>,
}

/// A function that brings states into a normal form.
pub(crate) struct NormalForm<A: Module, H: Data> {
    pub name: &'static str,
    pub function: Arc<dyn Fn(State<A, H>) -> State<A, H> + Send + Sync>,
}

/// The parts of a state, to be brought into a normal form: see [`System::normalise`].
pub struct Parts<A: Module, H> {
    /// The processes, by id; as many as before.
    pub processes: Vec<Process<A>>,
    /// The messages in flight. Their order matters on a FIFO network alone, and there within a channel.
    pub messages: Vec<EnvelopeOf<A>>,
    /// The history that the observer has kept.
    pub history: H,
}

impl<A: Module, H: Data> System<A, H> {
    /// Declares that these processes differ by their names alone: the check explores one state of each class of states
    /// that differ by a permutation of them. To be called once for each group of such processes.
    ///
    /// The number of classes is exactly the number of orbits, and the check counts the states that they stand for
    /// ([`Report::orbits`](crate::check::Report::orbits)). It tests the declaration as it goes: it judges all images of
    /// each class by all properties, beyond four interchangeable processes one random image, and compares the
    /// successors of a random image with the images of the successors. A system whose actors, scripts, faults,
    /// partitions, observer or properties tell the processes apart, or keep an id where it is not renamed, ends the
    /// check with an error.
    ///
    /// Properties of fair runs are refused: fairness towards a process does not survive renaming.
    ///
    /// Stateright's checkers ignore the declaration: they explore all states.
    ///
    /// # Panics
    ///
    /// When the group has fewer than two processes, or one that does not exist or stands in a group already, when there
    /// are more than 30 interchangeable processes, or when the system has a [normal form](System::normalise).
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
                process: Process::<A>::rename,
                message: EnvelopeOf::<A>::rename,
                history: H::rename,
                different_scripts: Self::different_scripts,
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

    /// Brings each state into a normal form before it is compared with others: states with the same normal form count
    /// as one.
    ///
    /// Use it for data that matter only in relation to one another, such as ballots that are renumbered by rank, so
    /// that a run that raises them for ever comes back to an earlier state. `function` changes the parts of a state in
    /// place; the used part of the budgets stays as it is. Two states may have the same normal form only if the same
    /// may happen in both.
    ///
    /// The check tests that as it goes: the normal form of a normal form is itself, every property judges a state and
    /// its normal form alike, and the successors of both have the same normal forms. If `function` breaks one of these
    /// rules, the check ends with an error. `name` stands in the error, and in every verdict.
    ///
    /// `function` must not exchange processes: a promise of fairness to one process (see [`System::fairness`]) is not
    /// one to another. Fairness towards messages or timers cannot be seen in normal forms: a lasso is shown when it is
    /// fair also on the original states, and where the absence of one depends on such promises, the verdict is
    /// `Incomplete`.
    ///
    /// Stateright's checkers ignore normal forms: they explore the original states.
    ///
    /// # Panics
    ///
    /// When the system has a normal form or [interchangeable](System::interchangeable) processes already.
    pub fn normalise(
        mut self,
        name: &'static str,
        function: impl Fn(&mut Parts<A, H>) + Send + Sync + 'static,
    ) -> Self {
        assert!(
            matches!(self.reduction, Reduction::None),
            "a system can have interchangeable processes or a single normal form, not both"
        );
        let function = move |state: State<A, H>| normal_form(&function, state);
        self.reduction = Reduction::NormalForm(NormalForm { name, function: Arc::new(function) });
        self
    }

    /// Returns the same system, in which each state stands for itself: to test that a reduction loses nothing, and to
    /// measure its gain.
    pub fn without_reduction(mut self) -> Self {
        self.reduction = Reduction::None;
        self
    }

    /// Returns two interchangeable processes that differ by their scripts.
    fn different_scripts(&self, groups: &[Vec<usize>]) -> Option<(usize, usize)>
    where
        A::Request: Rename,
    {
        let mut pairs = groups.iter().flat_map(|group| group.windows(2));
        let are_different = |pair: &&[usize]| {
            let swap = Renaming::swapping(self.actors.len(), Id::from(pair[0]), Id::from(pair[1]));
            let is_renamed = |(id, script): (usize, &ScriptOf<A>)| {
                let other = &self.scripts[usize::from(swap.id(Id::from(id)))];
                script.is_renamed_to(other, |request| request.rename(&swap))
            };
            !self.scripts.iter().enumerate().all(is_renamed)
        };
        pairs.find(are_different).map(|pair| (pair[0], pair[1]))
    }
}

/// Returns the normal form of a state, whose parts `function` changes in place.
fn normal_form<A: Module, H: Data>(function: impl Fn(&mut Parts<A, H>), state: State<A, H>) -> State<A, H> {
    let mut parts: Parts<A, H> = Parts {
        processes: state.processes.iter().map(|process| (**process).clone()).collect(),
        messages: state.network.iter().map(|message| (**message).clone()).collect(),
        history: (*state.history).clone(),
    };
    function(&mut parts);
    Global {
        processes: parts.processes.into_iter().map(Arc::new).collect(),
        network: parts.messages.into_iter().map(Arc::new).collect(),
        aged: state.aged,
        history: Arc::new(parts.history),
        spent: state.spent,
    }
}

type ScriptOf<A> = Script<<A as Module>::Request, <A as Module>::Indication>;

impl<R: Ord, I> Script<R, I> {
    /// Returns whether another script makes these requests with other names. Where a request waits for an answer,
    /// states remember its place among several; otherwise their order has no meaning.
    fn is_renamed_to(&self, other: &Self, request: impl Fn(&R) -> R) -> bool {
        let renamed = self.places.iter().map(|place| place.iter().map(&request).collect::<Vec<R>>());
        let same = |(mut one, other): (Vec<R>, &Vec<R>)| {
            let mut other: Vec<&R> = other.iter().collect();
            if self.answers.is_none() {
                one.sort_unstable();
                other.sort_unstable();
            }
            one.iter().eq(other)
        };
        self.answers.is_some() == other.answers.is_some()
            && self.places.len() == other.places.len()
            && renamed.zip(&other.places).all(same)
    }
}

impl<A: Module, H: Data> Reduction<A, H> {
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

impl<A: Module, H: Data> Clone for Reduction<A, H> {
    fn clone(&self) -> Self {
        match self {
            Reduction::None => Reduction::None,
            Reduction::Symmetry(symmetry) => {
                Reduction::Symmetry(Symmetry { groups: symmetry.groups.clone(), ..*symmetry })
            }
            Reduction::NormalForm(form) => {
                Reduction::NormalForm(NormalForm { name: form.name, function: form.function.clone() })
            }
        }
    }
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
