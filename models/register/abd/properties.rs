//! Properties specific to ABD: invariants of the replicas, and reachability.

use crate::register::{JudgeOfRegisters, Keeping, Operations, Value};
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::system::{Messages, Processes, System, View, history, messages};

/// A timestamp: its number, and its writer.
pub type Timestamp = (u64, usize);

/// A version: its timestamp, and its value.
pub type Version = (Timestamp, Value);

/// An actor that runs ABD: the library's, or a mutant of it. Exposes its data to the properties.
pub trait Abdlike: Keeping {
    /// The version that a process has stored.
    fn stored(storage: &Self::Storage) -> Option<Version>;
    /// Returns `true` if a process's in-memory state matches its stable storage.
    fn is_stored(state: &Self::State, storage: &Self::Storage) -> bool;
    /// Returns the information that `message` carries about a version.
    fn said(message: &Self::Wire) -> Option<Said>;
}

/// The information that a message carries about a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Said {
    /// The sender has this version.
    Has(Version),
    /// The receiver must store this version.
    Keep(Version),
    /// The sender has the version with this timestamp, or a later one.
    Kept(Timestamp),
}

const _: () = {
    use crate::register::Value;
    use crate::register::abd::properties::{self, Abdlike, Said};
    use synod::register::abd::{Abd, Message, Replica, State, Stubborn, Timestamp, Version};

    fn plain(timestamp: Timestamp) -> properties::Timestamp {
        (timestamp.number, timestamp.writer.into())
    }

    fn version(version: &Version<Value>) -> properties::Version {
        (plain(version.timestamp), version.value)
    }

    impl<Q: synod::quorum::Quorums> Abdlike for Abd<Value, Q> {
        fn stored(storage: &Replica<Value>) -> Option<properties::Version> {
            storage.version.as_ref().map(version)
        }

        fn is_stored(state: &State<Value>, storage: &Replica<Value>) -> bool {
            state.replica == *storage
        }

        fn said(message: &Message<Value>) -> Option<Said> {
            match message {
                Message::Answer { version: latest, .. } => latest.as_ref().map(|latest| Said::Has(version(latest))),
                Message::Store { version: new } => Some(Said::Keep(version(new))),
                Message::Stored { timestamp } => Some(Said::Kept(plain(*timestamp))),
                Message::Ask { .. } => None,
            }
        }
    }

    impl<Q: synod::quorum::Quorums> Abdlike for Stubborn<Value, Q> {
        fn stored(storage: &Replica<Value>) -> Option<properties::Version> {
            Abd::<Value, Q>::stored(storage)
        }

        fn is_stored(state: &State<Value>, storage: &Replica<Value>) -> bool {
            Abd::<Value, Q>::is_stored(state, storage)
        }

        fn said(message: &Message<Value>) -> Option<Said> {
            Abd::<Value, Q>::said(message)
        }
    }
};

type Systems<A, J> = System<A, Operations<J>>;

/// Adds the invariant that no two values have the same timestamp.
pub fn one_value_for_each_timestamp<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    let written = history(|operations: &Operations<J>| !operations.writes.is_empty());
    system.always("one value for each timestamp").given(written).everything(has_one_value_for_each_timestamp)
}

/// Adds the invariant that each process's in-memory state matches its stable storage.
pub fn what_is_believed_is_stored<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.always("what is believed is stored").processes(|p| {
        p.iter().all(|(_, process)| match (process.state(), &process.storage) {
            (Some(state), Some(storage)) => A::is_stored(state, storage),
            (state, _) => state.is_none(),
        })
    })
}

/// Adds the invariants that in-memory state matches stable storage, and that replicas never regress: each stores the
/// version that it has reported to others, or a later one.
pub fn replicas_never_go_back<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    let tells = |said| matches!(said, Some(Said::Has(_) | Said::Kept(_)));
    what_is_believed_is_stored(system)
        .always("what was told is stored")
        .given(messages(move |m: Messages<'_, A>| m.iter().any(|envelope| tells(A::said(&envelope.message)))))
        .everything(|view: View<'_, A, _>| {
            view.messages.iter().all(|envelope| {
                let storage = &view.processes.get(envelope.from).storage;
                let stored = storage.as_ref().and_then(A::stored).map(|(timestamp, _)| timestamp);
                match A::said(&envelope.message) {
                    Some(Said::Has((timestamp, _)) | Said::Kept(timestamp)) => stored >= Some(timestamp),
                    Some(Said::Keep(_)) | None => true,
                }
            })
        })
}

fn has_one_value_for_each_timestamp<A: Abdlike, H>(view: View<'_, A, H>) -> bool {
    let stored = view.processes.stored().filter_map(|(_, storage)| A::stored(storage));
    let said = view.messages.iter().filter_map(|envelope| match A::said(&envelope.message) {
        Some(Said::Has(version) | Said::Keep(version)) => Some(version),
        Some(Said::Kept(_)) | None => None,
    });
    let mut values = BTreeMap::new();
    stored.chain(said).all(|(timestamp, value)| *values.entry(timestamp).or_insert(value) == value)
}

/// Requires a run in which a read writes back its version, because it did not find it at a write quorum.
pub fn writes_back<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("a read writes back").messages(|m| {
        m.iter().any(|envelope| match A::said(&envelope.message) {
            Some(Said::Keep(((_, writer), _))) => envelope.from != Id::from(writer),
            _ => false,
        })
    })
}

/// Requires a state in which a version is in flight to a replica that has a later one.
pub fn overtaking<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("a version is overtaken").everything(|view: View<'_, A, _>| {
        view.messages.iter().any(|envelope| {
            let storage = &view.processes.get(envelope.to).storage;
            let stored = storage.as_ref().and_then(A::stored);
            matches!(A::said(&envelope.message), Some(Said::Keep(version)) if stored > Some(version))
        })
    })
}

/// Requires a run in which two concurrent writers choose the same timestamp number.
pub fn ties<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("timestamps of one number").processes(|p| {
        let stamps = || p.stored().filter_map(|(_, storage)| A::stored(storage)).map(|(timestamp, _)| timestamp);
        stamps().any(|(number, writer)| stamps().any(|(same, other)| same == number && other != writer))
    })
}

/// The process has the answer to its last request, which is the one of this number.
fn has_ended<A: Keeping>(processes: Processes<'_, A>, process: usize, operations: u16) -> bool {
    let process = processes.get(Id::from(process));
    process.is_up() && process.asked == operations && process.waiting.is_none()
}

/// Requires a run in which each process in `operations` completes the number of operations paired with it.
pub fn everything_ends<A: Keeping, J: JudgeOfRegisters, const N: usize>(
    system: Systems<A, J>,
    operations: [(usize, u16); N],
) -> Systems<A, J> {
    system
        .sometimes("every operation ends")
        .processes(move |p| operations.iter().all(|(process, operations)| has_ended(p, *process, *operations)))
}

/// Requires a run in which `process` completes `operations` operations although another process has crashed
/// permanently.
pub fn stops<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>, process: usize, operations: u16) -> Systems<A, J> {
    system
        .sometimes("operations end though a process has stopped")
        .everything(move |view: View<'_, A, _>| view.spent.stops > 0 && has_ended(view.processes, process, operations))
}

/// Requires a run with a crash in which all processes recover, and `process` completes the last of its `operations`
/// operations.
pub fn recoveries<A: Abdlike, J: JudgeOfRegisters>(
    system: Systems<A, J>,
    process: usize,
    operations: u16,
) -> Systems<A, J> {
    system.sometimes("a recovery, and operations end").everything(move |view: View<'_, A, _>| {
        let all_are_up = view.processes.iter().all(|(_, process)| process.is_up());
        view.spent.crashes > 0 && all_are_up && has_ended(view.processes, process, operations)
    })
}

/// Requires a run in which a writer crashes during a write and then writes another value, while each of the two values
/// is stored at some replica.
pub fn writes_again<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("a restarted writer writes again").everything(|view: View<'_, A, _>| {
        let stored = |value| view.processes.stored().any(|(_, s)| A::stored(s).is_some_and(|(_, v)| v == value));
        view.spent.crashes > 0 && stored(1) && stored(2) && has_ended(view.processes, 0, 2)
    })
}

/// Requires a run in which `process` completes `operations` operations despite message loss.
pub fn losses<A: Abdlike, J: JudgeOfRegisters>(
    system: Systems<A, J>,
    process: usize,
    operations: u16,
) -> Systems<A, J> {
    system
        .sometimes("operations end after a loss")
        .everything(move |view: View<'_, A, _>| view.spent.losses > 0 && has_ended(view.processes, process, operations))
}

/// Requires a run in which `process` completes `operations` operations during a network partition.
pub fn cuts<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>, process: usize, operations: u16) -> Systems<A, J> {
    system.sometimes("operations end on the side of the many").everything(move |view: View<'_, A, _>| {
        view.spent.cut.is_some() && has_ended(view.processes, process, operations)
    })
}

/// Requires a run in which a request is rejected, and a run in which one is accepted.
pub fn refusals<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system
        .sometimes("a request is refused")
        .history(|o: &Operations<J>| o.refused)
        .sometimes("a request is granted")
        .processes(|p| p.stored().any(|(_, storage)| A::stored(storage).is_some()))
}
