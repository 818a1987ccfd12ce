//! The key-value store as a state machine for replication by consensus.

use super::held::{Held, weight};
use super::packed_map::PackedMap;
use super::parts::{Part, Parts};
use super::{Bytes, Key};
use crate::consensus::replicated_log::StateMachine;
use serde::{Deserialize, Serialize};
use std::ops::Bound;

/// A key-value store as a [`StateMachine`], with conditional writes (compare-and-set).
///
/// Writes are numbered consecutively, and a value's version is the number of the write that set it. A version is
/// therefore never reused for a key. Clones use structural sharing.
///
/// ```
/// use synod::consensus::replicated_log::StateMachine;
/// use synod::service::key_value::{Bytes, Command, Condition, KeyValue, Output};
///
/// let mut store = KeyValue::default();
/// let put = |value: &str, condition| Command::Put { key: "milk".into(), value: Bytes::from(value), condition };
/// assert_eq!(store.apply(&put("2 pints", Condition::Absent)), Output::Done { version: 1 });
/// assert_eq!(store.apply(&put("3 pints", Condition::Absent)), Output::Differs { version: Some(1) });
/// assert_eq!(store.apply(&put("3 pints", Condition::Version(1))), Output::Done { version: 2 });
/// let Output::Holds(Some(held)) = store.read(&Command::Get { key: "milk".into() }) else { panic!("it was put") };
/// assert_eq!((held.version, &held.value[..]), (2, &b"3 pints"[..]));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KeyValue {
    entries: PackedMap<Key, Held>,
    /// The number of writes.
    writes: u64,
    /// The weight of all keys with their values, in bytes.
    size: u64,
}

/// A command for the store.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    /// Reads a key.
    Get {
        /// The key.
        key: Key,
    },
    /// Writes a value to a key.
    Put {
        /// The key.
        key: Key,
        /// The value.
        value: Bytes,
        /// The precondition on the key.
        condition: Condition,
    },
    /// Deletes a key.
    Delete {
        /// The key.
        key: Key,
        /// The precondition on the key.
        condition: Condition,
    },
}

/// A precondition on a key. If it does not hold, the command has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Condition {
    /// The write is unconditional.
    Always,
    /// The key must not exist.
    Absent,
    /// The key must exist.
    Present,
    /// The key must exist and have this version.
    Version(u64),
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Output {
    /// The result of a get: the value and its version, or `None` if the key does not exist.
    Holds(Option<Held>),
    /// The command was executed.
    Done {
        /// The version assigned to the write.
        version: u64,
    },
    /// The precondition failed, and nothing was changed.
    Differs {
        /// The current version of the key, or `None` if it does not exist.
        version: Option<u64>,
    },
}

impl Condition {
    /// Returns whether the condition holds for a key with this version; `None` stands for an absent key.
    pub(super) fn is_met(self, version: Option<u64>) -> bool {
        match self {
            Condition::Always => true,
            Condition::Absent => version.is_none(),
            Condition::Present => version.is_some(),
            Condition::Version(expected) => version == Some(expected),
        }
    }
}

impl KeyValue {
    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns `true` if the store has no keys.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the value and version of `key`, or `None` if it does not exist.
    pub fn get(&self, key: &str) -> Option<&Held> {
        self.entries.get(key)
    }

    /// Returns the number of writes so far, which is the latest version.
    pub fn version(&self) -> u64 {
        self.writes
    }

    /// Returns the keys that begin with `prefix` and come after `after`, in order, with their values.
    pub fn range<'a>(
        &'a self,
        prefix: &'a str,
        after: Option<&str>,
    ) -> impl Iterator<Item = (&'a Key, &'a Held)> + use<'a> {
        let first = match after.filter(|after| *after >= prefix) {
            Some(after) => Bound::Excluded(after),
            None => Bound::Included(prefix),
        };
        let entries = self.entries.range(first).map(|(key, held)| (key, held));
        entries.take_while(move |(key, _)| key.starts_with(prefix))
    }

    /// Returns the same keys with another number of writes.
    pub(super) fn with_version(self, version: u64) -> Self {
        KeyValue { writes: version, ..self }
    }

    /// Counts a write, and returns its number.
    pub(super) fn next_version(&mut self) -> u64 {
        self.writes += 1;
        self.writes
    }

    /// Replaces what the key holds, and returns what it held before.
    pub(super) fn hold(&mut self, key: &Key, held: Option<Held>) -> Option<Held> {
        let before = match held {
            Some(held) => {
                self.size += weight(key, &held.value);
                self.entries.insert(key.clone(), held)
            }
            None => self.entries.remove(key),
        };
        self.size -= before.as_ref().map_or(0, |held| weight(key, &held.value));
        before
    }

    /// Writes or deletes a key, if it meets the condition.
    fn write(&mut self, key: &Key, value: Option<&Bytes>, condition: Condition) -> Output {
        let version = self.entries.get(key).map(|held| held.version);
        if !condition.is_met(version) {
            return Output::Differs { version };
        }
        let version = self.next_version();
        self.hold(key, value.map(|value| Held { version, value: value.clone() }));
        Output::Done { version }
    }
}

impl StateMachine for KeyValue {
    type Command = Command;
    type Output = Output;
    type Part = Part;

    fn apply(&mut self, command: &Command) -> Output {
        match command {
            Command::Get { key } => Output::Holds(self.entries.get(key).cloned()),
            Command::Put { key, value, condition } => self.write(key, Some(value), *condition),
            Command::Delete { key, condition } => self.write(key, None, *condition),
        }
    }

    fn read(&self, query: &Command) -> Output {
        match query {
            Command::Get { key } => Output::Holds(self.entries.get(key).cloned()),
            Command::Put { .. } | Command::Delete { .. } => self.clone().apply(query),
        }
    }

    /// Returns the approximate size of a command, in bytes.
    fn weight(command: &Command) -> u64 {
        match command {
            Command::Get { key } | Command::Delete { key, .. } => weight(key, &[]),
            Command::Put { key, value, .. } => weight(key, value),
        }
    }

    /// Returns the approximate size of all keys with their values, in bytes.
    fn size(&self) -> u64 {
        self.size
    }

    fn snapshot(&self) -> Vec<Part> {
        self.parts().collect()
    }

    fn parts(&self) -> Box<dyn Iterator<Item = Part> + Send> {
        Box::new(Parts::of(self.entries.clone(), self.writes))
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Part>) {
        *self = KeyValue::default();
        for part in parts {
            self.writes = self.writes.max(part.writes);
            self.size += part.entries.iter().map(|(key, held)| weight(key, &held.value)).sum::<u64>();
            self.entries.append(&part.entries);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    fn put(key: &str, value: &[u8], condition: Condition) -> Command {
        Command::Put { key: key.into(), value: value.into(), condition }
    }

    fn delete(key: &str, condition: Condition) -> Command {
        Command::Delete { key: key.into(), condition }
    }

    #[test]
    fn a_command_takes_effect_only_if_its_condition_holds() {
        let mut store = KeyValue::default();
        let differs = |version| Output::Differs { version };
        assert_eq!(store.apply(&put("a", b"1", Condition::Present)), differs(None));
        assert_eq!(store.apply(&put("a", b"1", Condition::Version(0))), differs(None));
        assert_eq!(store.apply(&delete("a", Condition::Present)), differs(None));
        assert_eq!(store, KeyValue::default(), "nothing was done");
        assert_eq!(store.apply(&put("a", b"1", Condition::Absent)), Output::Done { version: 1 });
        assert_eq!(store.apply(&put("a", b"2", Condition::Absent)), differs(Some(1)));
        assert_eq!(store.apply(&put("a", b"2", Condition::Version(1))), Output::Done { version: 2 });
        assert_eq!(store.apply(&delete("a", Condition::Version(1))), differs(Some(2)));
        assert_eq!(store.apply(&delete("a", Condition::Version(2))), Output::Done { version: 3 });
        assert_eq!(
            store.apply(&put("a", b"1", Condition::Absent)),
            Output::Done { version: 4 },
            "no version comes again"
        );
    }

    #[test]
    fn a_read_returns_the_output_of_the_command_without_applying_it() {
        let mut store = KeyValue::default();
        store.apply(&put("a", b"1", Condition::Always));
        let before = store.clone();
        for query in
            [Command::Get { key: "a".into() }, Command::Get { key: "b".into() }, put("a", b"2", Condition::Always)]
        {
            assert_eq!(store.read(&query), store.clone().apply(&query));
        }
        assert_eq!(store, before);
    }

    fn commands() -> impl Strategy<Value = Vec<Command>> {
        let key = || prop_oneof![Just("a"), Just("b"), Just("c")];
        let condition = || {
            prop_oneof![
                3 => Just(Condition::Always),
                1 => Just(Condition::Absent),
                1 => Just(Condition::Present),
                2 => (1..20_u64).prop_map(Condition::Version),
            ]
        };
        let value = || proptest::collection::vec(any::<u8>(), 0..3);
        let put = (key(), value(), condition()).prop_map(|(key, value, condition)| put(key, &value, condition));
        let delete = (key(), condition()).prop_map(|(key, condition)| delete(key, condition));
        proptest::collection::vec(prop_oneof![3 => put, 1 => delete], 0..40)
    }

    proptest! {
        /// The store behaves like a plain map, and is the same after a snapshot.
        #[test]
        fn it_behaves_like_a_map(commands in commands()) {
            let (mut store, mut map) = (KeyValue::default(), BTreeMap::new());
            for command in commands {
                let output = store.apply(&command);
                let (key, value, condition) = match command {
                    Command::Put { key, value, condition } => (key, Some(value), condition),
                    Command::Delete { key, condition } => (key, None, condition),
                    Command::Get { .. } => continue,
                };
                let version = map.get(&key).map(|(version, _)| *version);
                let holds = match condition {
                    Condition::Always => true,
                    Condition::Absent => version.is_none(),
                    Condition::Present => version.is_some(),
                    Condition::Version(wanted) => version == Some(wanted),
                };
                match output {
                    Output::Done { version } if holds => _ = match value {
                        Some(value) => map.insert(key, (version, value)),
                        None => map.remove(&key),
                    },
                    other => prop_assert!(!holds && other == Output::Differs { version }, "{other:?}"),
                }
            }
            let held: BTreeMap<_, _> =
                store.entries.iter().map(|(key, held)| (key.clone(), (held.version, held.value.clone()))).collect();
            prop_assert_eq!(held, map);
            let mut other = KeyValue::default();
            other.apply(&put("z", b"gone", Condition::Always));
            other.restore(store.snapshot().iter());
            prop_assert_eq!(other, store);
        }
    }
}
