//! What the refinement mappings to the specifications that extend `tla/register/RegisterClients.tla` share.

use super::Value;
use super::runs::Scripts;
use super::spec::History;
use stateright::actor::Id;
use synod::consistency::Operation;
use synod::register::abd::Version;
use synod::register::{Access, Accessed, Indication, Request};
use synod::shared_memory::single_copy::Message;
use synod::system::Envelope;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{SpecState, Value as SpecValue};

/// Returns the constant `Script`.
pub fn script(scripts: Scripts) -> SpecValue {
    let operation = |operation: &Operation<Value>| match operation {
        Operation::Read => string("Read"),
        Operation::Write(value) => number(*value),
    };
    by_process(scripts.iter().map(|script| tuple(script.iter().map(operation))))
}

/// Adds the variable `history` to those of a protocol.
pub fn with_history(mut state: SpecState, history: &History) -> SpecState {
    state.extend(history.state());
    state
}

/// Returns a version as a record. `None` is `Initial`.
pub fn version(version: Option<&Version<Value>>) -> SpecValue {
    record([
        ("number", number(version.map_or(0, |it| it.timestamp.number))),
        ("writer", version.map_or(number(0), |it| process(it.timestamp.writer))),
        ("value", number(version.map_or(0, |it| it.value))),
    ])
}

/// Returns the function that gives each of the first `count` processes its `value`.
pub fn each(count: usize, value: &dyn Fn(Id) -> SpecValue) -> SpecValue {
    by_process(synod::event::processes(count).map(value))
}

/// The cell accesses of one process that are in flight.
///
/// In a shared-memory specification an access is one step. That is the step in which the host of the cells applies it,
/// so a mapping must treat a response in flight as if it had arrived.
pub struct Accesses<K, V> {
    /// The cells whose access the host has yet to apply.
    pub waiting: Vec<K>,
    /// The cells whose access it has applied, each with the value that a read has found.
    pub applied: Vec<(K, Option<V>)>,
    /// Whether the accesses are writes.
    pub are_writes: bool,
}

/// A message to or from the host of the cells.
type CellMessage<K, V> = Envelope<Message<Access<K, V>, Accessed<K, V>>>;

impl<K: Copy, V: Clone> Accesses<K, V> {
    /// Collects the accesses of `client`, which must not host the cells.
    pub fn of<'a>(client: Id, messages: impl Iterator<Item = &'a CellMessage<K, V>>) -> Self
    where
        K: 'a,
        V: 'a,
    {
        let mut accesses = Accesses { waiting: Vec::new(), applied: Vec::new(), are_writes: false };
        for sent in messages {
            match &sent.message {
                Message::Invoke(access) if sent.from == client => {
                    accesses.waiting.push(access.key);
                    accesses.are_writes |= matches!(access.what, Request::Write { .. });
                }
                Message::Respond(access) if sent.to == client => {
                    let found = if let Indication::Value { value, .. } = &access.what { value.clone() } else { None };
                    accesses.applied.push((access.key, found));
                    accesses.are_writes |= matches!(access.what, Indication::Written { .. });
                }
                _ => {}
            }
        }
        accesses
    }
}
