//! Presents a [`MemoryStateMachine`] to the checks of [`crate::testing`].

use crate::consensus::replicated_log::StateMachine;
use crate::runtime::replica::machine::context::Context;
use crate::runtime::replica::machine::memory::MemoryStateMachine;
use crate::runtime::replica::values::encoding;
use crate::testing::{self, Coverage, Engines};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, UNIX_EPOCH};

/// The version that is in effect on a replica without upgrades.
const VERSION: u32 = 0;

/// The time of the first command, since the Unix epoch.
const START: Duration = Duration::from_secs(1_800_000_000);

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
    let initial = Compared { hash: 0, value: Replica { index: 0, machine } };
    let commands = Vec::from_iter(commands);
    let changes_machine = |command: &Encoded| {
        let mut next = initial.value.machine.clone();
        apply(&mut next, 1, command);
        next != initial.value.machine
    };
    assert!(commands.iter().any(changes_machine), "{}", testing::VACUOUS);
    testing::check_for(Engines::MemoryReplica, initial, commands, move |replica| invariant(&replica.value.machine))
}

fn apply<M: MemoryStateMachine>(machine: &mut M, index: u64, command: &Encoded) -> M::Output {
    let context = Context::new(index, VERSION, UNIX_EPOCH + START + Duration::from_secs(index - 1));
    machine.apply_with(&context, decode(&command.bytes))
}

/// A replica answers a retry with the output that it has stored.
fn check_stored<M: MemoryStateMachine<Output: Debug + PartialEq>>(output: &M::Output) {
    if let Some(stored) = M::OUTPUTS.encode(output) {
        let stored = stored.unwrap_or_else(|error| panic!("cannot store the output {output:?}: {error}"));
        let copy = M::OUTPUTS.decode(&stored).and_then(Result::ok);
        assert!(copy.as_ref() == Some(output), "a stored output differs\n  output: {output:?}\n  copy: {copy:?}");
    }
}

fn encode<T: Serialize + DeserializeOwned>(value: &T) -> Vec<u8> {
    encoding::encode(value, crate::runtime::codec::Encoding::Cbor).unwrap_or_else(|error| panic!("{error}"))
}

fn decode<T: Serialize + DeserializeOwned>(bytes: &[u8]) -> T {
    encoding::decode(bytes).unwrap_or_else(|error| panic!("{error}"))
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Encoded {
    text: String,
    bytes: Vec<u8>,
}

impl Debug for Encoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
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
    index: u64,
    machine: M,
}

/// The hash is that of the commands applied, so each log counts as a state of its own.
impl<M> StateMachine for Compared<Replica<M>>
where
    M: MemoryStateMachine<Output: Clone + Debug + PartialEq + Sync> + Clone + Debug + PartialEq + Sync,
{
    type Command = Encoded;
    type Output = Compared<M::Output>;
    type Part = (u64, u64, Vec<u8>);

    fn apply(&mut self, command: &Encoded) -> Self::Output {
        let mut hasher = DefaultHasher::new();
        (self.hash, command).hash(&mut hasher);
        (self.hash, self.value.index) = (hasher.finish(), self.value.index + 1);
        let output = apply(&mut self.value.machine, self.value.index, command);
        check_stored::<M>(&output);
        Compared { value: output, hash: 0 }
    }

    fn snapshot(&self) -> Vec<Self::Part> {
        vec![(self.hash, self.value.index, encode(&self.value.machine))]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p Self::Part>) {
        let (hash, index, bytes) = parts.next().expect("a snapshot has one part");
        *self = Compared { value: Replica { index: *index, machine: decode(bytes) }, hash: *hash };
    }
}
