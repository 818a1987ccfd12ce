//! The invariants of ABD, for its systems and for those of the registers that are built on it.

use super::properties::Abdlike;
use crate::properties::new_reads;
use crate::{JudgeOfRegisters, Operations, Value};
use stateright::actor::Id;
use synod::event::{Data, Module};
use synod::quorum::{Majority, ProcessSet, Quorums};
use synod::register::Request;
use synod::register::abd::{Message, Operation, Phase, Replica, State, Timestamp, Version, timestamp};
use synod::system::{Life, Processes, System, View};

/// An actor that contains a process of ABD.
pub trait Replicated: Module {
    /// The values of that process.
    type Payload: Data;

    /// Returns the state of that process, or `None` if only its storage is kept.
    fn register(state: &Self::State) -> Option<&State<Self::Payload>>;

    /// Returns the storage of that process.
    fn replica(storage: &Self::Storage) -> Option<&Replica<Self::Payload>>;

    /// Returns the message of ABD that `wire` carries.
    fn message(wire: &Self::Wire) -> Option<&Message<Self::Payload>>;

    /// Returns the value that the application wrote.
    fn value(payload: &Self::Payload) -> Value;

    /// Returns `true` if the durable part of `state` equals `saved`.
    fn is_saved(state: &Self::State, saved: Option<&Self::Storage>) -> bool {
        Self::register(state).map(|register| &register.replica) == saved.and_then(Self::replica)
    }
}

impl<A: Abdlike> Replicated for A {
    type Payload = Value;

    fn register(state: &State<Value>) -> Option<&State<Value>> {
        Some(state)
    }

    fn replica(storage: &Replica<Value>) -> Option<&Replica<Value>> {
        Some(storage)
    }

    fn message(wire: &Message<Value>) -> Option<&Message<Value>> {
        Some(wire)
    }

    fn value(payload: &Value) -> Value {
        *payload
    }
}

/// Adds all invariants to a system with majority quorums.
pub fn checked<A: Replicated, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    checked_with(Majority::new(system.process_count()), system)
}

/// Adds all invariants: those of the [`replicas`], and that a read of any read quorum would be consistent.
pub fn checked_with<A: Replicated, J: JudgeOfRegisters>(
    quorums: impl Quorums,
    system: System<A, Operations<J>>,
) -> System<A, Operations<J>> {
    new_reads(replicas(system), move |p| {
        let versions = Vec::from_iter(p.iter().map(|(id, _)| (id, stored_at(p, id))));
        let time = |version: Option<&Version<A::Payload>>| version.map(|version| version.timestamp);
        let is_latest_of_a_quorum = |latest| {
            let members = versions.iter().filter(|(_, other)| time(*other) <= time(latest));
            quorums.is_read_quorum(members.map(|(id, _)| *id).collect())
        };
        let readable = versions.iter().filter(|(_, version)| is_latest_of_a_quorum(*version));
        readable.map(|(_, version)| version.map(|version| A::value(&version.value))).collect()
    })
}

/// Adds the invariants that do not read the history.
pub fn replicas<A: Replicated, H: Data>(system: System<A, H>) -> System<A, H> {
    let system = one_value_for_each_timestamp(replicas_never_go_back(system));
    system
        .always("acknowledged replicas store the version")
        .processes(|p| {
            let mut operations = p.states().filter_map(|(_, state)| A::register(state)?.operation.as_ref());
            operations.all(|operation| {
                let (holders, time) = match &operation.phase {
                    Phase::Asking { answers } => (answers.holders, timestamp(&answers.latest)),
                    Phase::Storing { version, holders } => (*holders, Some(version.timestamp)),
                };
                holders.is_subset(holding(p, time))
            })
        })
        .always("a write's timestamp names its writer")
        .processes(|p| {
            p.states().all(|(id, state)| match A::register(state).and_then(|register| register.operation.as_ref()) {
                Some(Operation { request: Request::Write { .. }, phase: Phase::Storing { version, .. } }) => {
                    version.timestamp.writer == id
                }
                _ => true,
            })
        })
}

/// Adds a property unless the system's workload has already added it.
fn once<A: Module, H: Data>(
    system: System<A, H>,
    name: &'static str,
    add: impl FnOnce(System<A, H>, &'static str) -> System<A, H>,
) -> System<A, H> {
    if system.properties().iter().any(|property| property.name == name) { system } else { add(system, name) }
}

/// Adds the invariant that no two values have the same timestamp.
pub fn one_value_for_each_timestamp<A: Replicated, H: Data>(system: System<A, H>) -> System<A, H> {
    once(system, "one value for each timestamp", |system, name| {
        system.always(name).everything(|view| {
            let sent = sent(view).filter_map(|(_, message)| match message {
                Message::Answer { version, .. } => version.as_ref(),
                Message::Store { version } => Some(version),
                Message::Ask { .. } | Message::Stored { .. } => None,
            });
            let mut earlier = Vec::new();
            versions(view.processes).chain(sent).all(|version| {
                earlier.push(version);
                earlier.iter().all(|other| other.timestamp != version.timestamp || other.value == version.value)
            })
        })
    })
}

/// Adds the invariant that each process's in-memory state matches its stable storage.
pub fn what_is_believed_is_stored<A: Replicated, H: Data>(system: System<A, H>) -> System<A, H> {
    once(system, "the durable state is saved", |system, _| system.durable(A::is_saved))
}

/// Adds the invariants that in-memory state matches stable storage, and that replicas never regress: each stores the
/// version that it has reported to others, or a later one.
pub fn replicas_never_go_back<A: Replicated, H: Data>(system: System<A, H>) -> System<A, H> {
    once(what_is_believed_is_stored(system), "reported versions are durable", |system, name| {
        system
            .always(name)
            .everything(|view| sent(view).all(|(from, message)| holds(view.processes, from, reported(message))))
    })
}

/// Adds the invariant of a retransmitting process: its timer runs exactly while it has a pending operation.
pub fn timer_is_armed<A: Replicated, H: Data>(system: System<A, H>) -> System<A, H> {
    system.always("the timer runs exactly while an operation is pending").processes(|p| {
        p.states().all(|(id, state)| {
            let is_pending = A::register(state).is_some_and(|register| register.operation.is_some());
            is_pending != p.get(id).timers.is_empty()
        })
    })
}

/// Returns the processes that store a version at least as late as `time`, and those that are Byzantine.
pub fn holding<A: Replicated>(processes: Processes<'_, A>, time: Option<Timestamp>) -> ProcessSet {
    processes.iter().map(|(id, _)| id).filter(|id| holds(processes, *id, time)).collect()
}

fn holds<A: Replicated>(processes: Processes<'_, A>, id: Id, time: Option<Timestamp>) -> bool {
    stored_at(processes, id).map(|version| version.timestamp) >= time
        || matches!(processes.get(id).life, Life::Byzantine)
}

/// Returns the messages of ABD in flight, with their senders.
fn sent<A: Replicated, H>(view: View<'_, A, H>) -> impl Iterator<Item = (Id, &Message<A::Payload>)> {
    view.messages.iter().filter_map(|envelope| Some((envelope.from, A::message(&envelope.message)?)))
}

/// Returns the timestamp that the sender of `message` claims to have reached.
fn reported<V>(message: &Message<V>) -> Option<Timestamp> {
    match message {
        Message::Answer { version, .. } => timestamp(version),
        Message::Stored { timestamp } => Some(*timestamp),
        Message::Ask { .. } | Message::Store { .. } => None,
    }
}

/// Returns the version in the storage of process `id`.
pub fn stored_at<A: Replicated>(processes: Processes<'_, A>, id: Id) -> Option<&Version<A::Payload>> {
    A::replica(processes.get(id).storage.as_ref()?)?.version.as_ref()
}

/// Returns the versions in the storage of all processes.
pub fn versions<A: Replicated>(processes: Processes<'_, A>) -> impl Iterator<Item = &Version<A::Payload>> {
    processes.iter().filter_map(move |(id, _)| stored_at(processes, id))
}
