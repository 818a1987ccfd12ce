//! Presents a [`MemoryStateMachine`] to the checks of [`crate::testing`].

use super::steps::{Applied, Encoded, Runtime, Step, decode, encode};
use crate::consensus::replicated_log::StateMachine;
use crate::runtime::replica::machine::memory::MemoryStateMachine;
use crate::testing::{self, Coverage, Engines};
use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

/// Runs [`testing::check_machine`] on a [`MemoryStateMachine`]. Commands and snapshots pass through the encoding of a
/// replica. The derives that it needs can be under `#[cfg_attr(test, …)]`.
///
/// | method | is called |
/// | --- | --- |
/// | [`apply_with`](MemoryStateMachine::apply_with) | for each command, with version 0 and a time that grows by 1 s |
/// | `apply` | only through `apply_with`, as on a replica |
/// | [`OUTPUTS`](MemoryStateMachine::OUTPUTS) | on each output, which must be decoded as an equal one |
/// | [`query`](MemoryStateMachine::query) | never, because no query is given; call it in `invariant` |
///
/// The logs also have what the machine turns out to use. The order of its events must be deterministic too.
///
/// - If it calls [`holds_lock`](super::Context::holds_lock), a command is also applied after the lock that it asks
///   about was granted to its token, and the locks are released at any point. The tokens of a lock grow, as on a
///   replica. `lock_held_by` finds only locks that were granted in this way.
/// - If it [schedules](super::Context::schedule) a command, the next timer fires at any point.
///
/// Later versions are not checked, because the [options](super::Options::upgrade) declare them, and not the machine.
/// [`Scenario::upgrade`](crate::runtime::scenario::Scenario::upgrade) runs them.
///
/// ```
/// use std::collections::HashMap;
/// use synod::runtime::replica::{MemoryStateMachine, check_machine};
///
/// #[derive(Clone, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
/// struct Totals(HashMap<char, f64>);
///
/// impl MemoryStateMachine for Totals {
///     type Command = (char, f64);
///     type Output = ();
/// #   type Query = ();
/// #   type Answer = ();
/// #   fn query(&self, (): ()) {}
///
///     fn apply(&mut self, _index: u64, (name, amount): (char, f64)) {
///         *self.0.entry(name).or_default() += amount;
///     }
/// }
///
/// check_machine(Totals::default(), [('a', 0.5), ('b', 2.0)], |totals| totals.0.values().all(|sum| *sum > 0.0));
/// ```
///
/// # Panics
///
/// Panics if a check fails. Values are compared with `==`, so they must not contain NaN.
#[track_caller]
pub fn check_machine<M>(
    machine: M,
    commands: impl IntoIterator<Item = M::Command>,
    invariant: impl Fn(&M) -> bool + Send + Sync + 'static,
) -> Coverage
where
    M: MemoryStateMachine<Command: Debug, Output: Clone + Debug + PartialEq + Sync> + Clone + Debug + PartialEq + Sync,
{
    let commands =
        commands.into_iter().map(|command| Encoded { text: format!("{command:?}"), bytes: encode(&command) });
    let commands = Vec::from_iter(commands);
    let initial = Replica { machine, runtime: Runtime::default() };
    let changes_machine = |command: &Encoded| {
        [Step::Command(command.clone()), Step::CommandOfHolder(command.clone())].iter().any(|step| {
            let Replica { mut machine, mut runtime } = initial.clone();
            [step, &Step::FireTimer].into_iter().any(|step| {
                runtime.take(&mut machine, step);
                machine != initial.machine
            })
        })
    };
    assert!(commands.iter().any(changes_machine), "{}", testing::VACUOUS);
    let usage = initial.runtime.usage.0.clone();
    let invariant = Arc::new(invariant);
    let mut steps = Vec::from_iter(commands.iter().cloned().map(Step::Command));
    // The commands alone come first, because fewer steps allow longer logs.
    loop {
        let invariant = invariant.clone();
        let holds = move |replica: &Compared<Replica<M>>| invariant(&replica.value.machine);
        let start = Compared { hash: 0, value: initial.clone() };
        let coverage = testing::check_for(Engines::MemoryReplica, start, steps.clone(), holds);
        if std::mem::replace(&mut steps, usage.steps(&commands)) == steps {
            return coverage;
        }
    }
}

/// A replica answers a retry with the output that it has stored.
fn check_stored<M: MemoryStateMachine<Output: Debug + PartialEq>>(output: &M::Output) {
    if let Some(stored) = M::OUTPUTS.encode(output) {
        let stored = stored.unwrap_or_else(|error| panic!("cannot store the output {output:?}: {error}"));
        let copy = M::OUTPUTS.decode(&stored).and_then(Result::ok);
        assert!(copy.as_ref() == Some(output), "a stored output differs\n  output: {output:?}\n  copy: {copy:?}");
    }
}

/// Gives a value that has only `==` the traits that an actor's data must have.
#[derive(Clone, PartialEq)]
struct Compared<T> {
    hash: u64,
    value: T,
}

impl<T: PartialEq> Eq for Compared<T> {}

impl<T: Debug + PartialEq> Ord for Compared<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        if self == other {
            Ordering::Equal
        } else {
            (self.hash, format!("{self:?}")).cmp(&(other.hash, format!("{other:?}")))
        }
    }
}

impl<T: Debug + PartialEq> PartialOrd for Compared<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Hash for Compared<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.hash.hash(hasher);
    }
}

impl<T: Debug> Debug for Compared<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

#[derive(Clone, Debug, PartialEq)]
struct Replica<M> {
    machine: M,
    runtime: Runtime,
}

/// The hash is that of the commands applied, so each log counts as a state of its own.
impl<M> StateMachine for Compared<Replica<M>>
where
    M: MemoryStateMachine<Output: Clone + Debug + PartialEq + Sync> + Clone + Debug + PartialEq + Sync,
{
    type Command = Step;
    type Output = Compared<Option<Applied<M::Output>>>;
    type Part = (u64, Runtime, Vec<u8>);

    fn apply(&mut self, step: &Step) -> Self::Output {
        let mut hasher = DefaultHasher::new();
        (self.hash, step).hash(&mut hasher);
        self.hash = hasher.finish();
        let applied = self.value.runtime.take(&mut self.value.machine, step);
        if let Some(applied) = &applied {
            check_stored::<M>(&applied.output);
        }
        Compared { value: applied, hash: 0 }
    }

    fn snapshot(&self) -> Vec<Self::Part> {
        vec![(self.hash, self.value.runtime.clone(), encode(&self.value.machine))]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p Self::Part>) {
        let (hash, runtime, bytes) = parts.next().expect("a snapshot has one part");
        *self = Compared { value: Replica { machine: decode(bytes), runtime: runtime.clone() }, hash: *hash };
    }
}
