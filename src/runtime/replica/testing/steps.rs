//! What happens to a machine in [`check_machine`](super::check_machine): commands, changes of locks, and timers.

use crate::runtime::codec::Encoding;
use crate::runtime::replica::machine::context::{Context, Effects};
use crate::runtime::replica::machine::memory::MemoryStateMachine;
use crate::runtime::replica::values::encoding::{self, Blob};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::iter;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, UNIX_EPOCH};

/// The version that is in effect on a replica without upgrades.
const VERSION: u32 = 0;

/// The time of the first command, since the Unix epoch.
const START: Duration = Duration::from_secs(1_800_000_000);

/// The time between two commands, in milliseconds.
const INTERVAL: u64 = 1000;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Encoded {
    pub text: String,
    pub bytes: Vec<u8>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Step {
    Command(Encoded),
    /// Grants the first lock that the command asks about in vain, if its token can still get it, and applies it.
    CommandOfHolder(Encoded),
    ReleaseLocks,
    FireTimer,
}

impl Debug for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Command(command) => f.write_str(&command.text),
            Step::CommandOfHolder(command) => write!(f, "{} with its lock", command.text),
            Step::ReleaseLocks => f.write_str("all locks are released"),
            Step::FireTimer => f.write_str("the next timer fires"),
        }
    }
}

/// What the machine has used in any of the logs so far.
#[derive(Default)]
pub(super) struct Usage {
    locks: AtomicBool,
    timers: AtomicBool,
}

impl Usage {
    /// Returns the steps that can affect the machine. Any other one would only shorten the logs that are checked.
    pub fn steps(&self, commands: &[Encoded]) -> Vec<Step> {
        let mut steps = Vec::from_iter(commands.iter().cloned().map(Step::Command));
        if self.locks.load(Relaxed) {
            steps.extend(commands.iter().cloned().map(Step::CommandOfHolder));
            steps.push(Step::ReleaseLocks);
        }
        if self.timers.load(Relaxed) {
            steps.push(Step::FireTimer);
        }
        steps
    }
}

/// What a replica keeps beside its machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Runtime {
    index: u64,
    /// The elapsed time of the next command.
    millis: u64,
    holders: BTreeMap<String, u64>,
    /// The lock of each token that has held one.
    granted: BTreeMap<u64, String>,
    timers: BTreeMap<Arc<str>, Pending>,
    pub usage: Uncompared<Arc<Usage>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Pending {
    due: u64,
    /// The bytes of a hash map differ between equal commands.
    digest: u64,
    command: Uncompared<Blob>,
}

/// The output of a command, and a digest of each of its events.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Applied<O> {
    pub output: O,
    events: Vec<u64>,
}

impl Runtime {
    /// Returns `None` if the step has no command.
    pub fn take<M: MemoryStateMachine + Clone>(&mut self, machine: &mut M, step: &Step) -> Option<Applied<M::Output>> {
        match step {
            Step::Command(command) => Some(self.apply(machine, &command.bytes)),
            Step::CommandOfHolder(command) => {
                let context = self.context();
                machine.clone().apply_with(&context, decode(&command.bytes));
                if let Some((name, token)) = context.refused_locks().into_iter().find(|it| self.can_grant(it)) {
                    self.granted.insert(token, name.clone());
                    self.holders.insert(name, token);
                }
                Some(self.apply(machine, &command.bytes))
            }
            Step::ReleaseLocks => {
                self.holders.clear();
                None
            }
            Step::FireTimer => {
                let (name, _) = self.timers.iter().min_by_key(|(_, timer)| timer.due)?;
                let timer = self.timers.remove(&name.clone())?;
                self.millis = self.millis.max(timer.due);
                Some(self.apply(machine, timer.command.0.bytes()))
            }
        }
    }

    /// A token is used once, and the tokens of a lock grow.
    fn can_grant(&self, (name, token): &(String, u64)) -> bool {
        !self.granted.contains_key(token) && self.granted.range(token..).all(|(_, lock)| lock != name)
    }

    fn context(&self) -> Context<'static> {
        let time = UNIX_EPOCH + START + Duration::from_millis(self.millis);
        let context = Context::new(self.index + 1, VERSION, time).with_elapsed(self.millis);
        self.holders.iter().fold(context, |context, (name, token)| context.with_lock(name, *token))
    }

    fn apply<M: MemoryStateMachine>(&mut self, machine: &mut M, command: &[u8]) -> Applied<M::Output> {
        let context = self.context();
        let output = machine.apply_with(&context, decode(command));
        self.index += 1;
        self.millis = self.millis.saturating_add(INTERVAL);
        self.usage.0.locks.fetch_or(!context.refused_locks().is_empty(), Relaxed);
        let Effects { events, lost_event, timers, .. } = context.into_effects();
        if let Some(reason) = lost_event {
            panic!("cannot encode an event: {reason}");
        }
        for (name, timer) in timers {
            self.timers.remove(&name);
            if let Some(timer) = timer {
                let digest = encoding::unordered_digest(timer.command.bytes());
                self.timers.insert(name, Pending { due: timer.due, digest, command: Uncompared(timer.command) });
                self.usage.0.timers.store(true, Relaxed);
            }
        }
        let events = encoding::parts(iter::once(Ok(events[..].into())));
        let digests = events.map(|event| encoding::unordered_digest(&event.expect("the context has appended it")));
        Applied { output, events: digests.collect() }
    }
}

pub(super) fn encode<T: Serialize + DeserializeOwned>(value: &T) -> Vec<u8> {
    encoding::encode(value, Encoding::Cbor).unwrap_or_else(|error| panic!("{error}"))
}

pub(super) fn decode<T: Serialize + DeserializeOwned>(bytes: &[u8]) -> T {
    encoding::decode(bytes).unwrap_or_else(|error| panic!("{error}"))
}

/// A value that is carried along, and equals every other one.
#[derive(Clone, Default)]
pub(super) struct Uncompared<T>(pub T);

impl<T> PartialEq for Uncompared<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Uncompared<T> {}

impl<T> Ord for Uncompared<T> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl<T> PartialOrd for Uncompared<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Hash for Uncompared<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> Debug for Uncompared<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}
