//! Reachability properties, which show that the systems of ABD are not vacuous.

use super::invariants::{Replicated, stored_at, versions};
use crate::{JudgeOfRegisters, Keeping, Operations, Value};
use stateright::actor::{Actor, Id};
use synod::event::{Data, Module};
use synod::quorum::Quorums;
use synod::register::abd::{Abd, Message, Replica, State, Stubborn};
use synod::system::{Processes, System, View};

pub use super::invariants::{one_value_for_each_timestamp, replicas_never_go_back, what_is_believed_is_stored};

/// ABD with any quorum system, with or without retransmission.
pub trait Abdlike:
    Keeping + Module<Wire = Message<Value>> + Actor<State = State<Value>, Storage = Replica<Value>>
{
}

impl<Q: Quorums> Abdlike for Abd<Value, Q> {}
impl<Q: Quorums> Abdlike for Stubborn<Value, Q> {}

type Systems<A, J> = System<A, Operations<J>>;

/// Requires a run in which a read writes back its version, because it did not find it at a write quorum.
pub fn writes_back<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("a read writes back").messages(|m| {
        m.iter()
            .any(|sent| matches!(&sent.message, Message::Store { version } if sent.from != version.timestamp.writer))
    })
}

/// Requires a state in which a version is in flight to a replica that has a later one.
pub fn overtaking<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("a stale version is in flight to a newer replica").everything(|view: View<'_, A, _>| {
        view.messages.iter().any(|envelope| {
            let stored = stored_at(view.processes, envelope.to);
            matches!(&envelope.message, Message::Store { version } if stored > Some(version))
        })
    })
}

/// Requires a run in which two concurrent writers choose the same timestamp number.
pub fn ties<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("two writers use the same timestamp number").processes(|p| {
        let stamps = || versions(p).map(|version| version.timestamp);
        stamps().any(|one| stamps().any(|other| one.number == other.number && one.writer != other.writer))
    })
}

/// Returns `true` if the process is up and has completed exactly `operations` requests.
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
        .sometimes("all operations complete")
        .processes(move |p| operations.iter().all(|(process, operations)| has_ended(p, *process, *operations)))
}

/// Requires a run in which `process` completes `operations` operations and another process crashes permanently.
pub fn stops<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>, process: usize, operations: u16) -> Systems<A, J> {
    system
        .sometimes("a permanent crash, and operations complete")
        .everything(move |view: View<'_, A, _>| view.spent.stops > 0 && has_ended(view.processes, process, operations))
}

/// Requires a run with a crash in which all processes recover, and `process` completes the last of its `operations`
/// operations, which must begin with a query.
pub fn recoveries<A: Abdlike, J: JudgeOfRegisters>(
    system: Systems<A, J>,
    process: usize,
    operations: u16,
) -> Systems<A, J> {
    system.sometimes("a recovery, and operations complete").everything(move |view: View<'_, A, _>| {
        let all_are_up = view.processes.iter().all(|(_, process)| process.is_up());
        // A crash also ends the wait for a response, but it resets the count of queries.
        let has_queried = view.processes.get(Id::from(process)).state().is_some_and(|state| state.queries > 0);
        view.spent.crashes > 0 && all_are_up && has_queried && has_ended(view.processes, process, operations)
    })
}

/// Requires a run in which a process completes an operation that it began after a restart.
pub fn resumes<A: Replicated, H: Data>(system: System<A, H>) -> System<A, H> {
    system.sometimes("an operation completes after a restart").processes(|p| {
        let mut registers = p.states().filter_map(|(_, state)| A::register(state));
        registers.any(|state| state.replica.incarnation > 1 && state.queries > 0 && state.operation.is_none())
    })
}

/// Requires a run in which a writer crashes during a write and then writes another value, while each of the two values
/// is stored at some replica.
pub fn writes_again<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system.sometimes("a restarted writer writes again").everything(|view: View<'_, A, _>| {
        let stored = |value| versions(view.processes).any(|version| version.value == value);
        let writer = view.processes.get(Id::from(0)).state();
        let is_writing = writer.is_some_and(|state| state.replica.incarnation > 1 && state.operation.is_some());
        is_writing && stored(1) && stored(2)
    })
}

/// Requires a run in which `process` completes `operations` operations despite message loss.
pub fn losses<A: Abdlike, J: JudgeOfRegisters>(
    system: Systems<A, J>,
    process: usize,
    operations: u16,
) -> Systems<A, J> {
    system
        .sometimes("a loss, and operations complete")
        .everything(move |view: View<'_, A, _>| view.spent.losses > 0 && has_ended(view.processes, process, operations))
}

/// Requires a run in which `process` completes `operations` operations and the network partitions.
pub fn cuts<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>, process: usize, operations: u16) -> Systems<A, J> {
    system.sometimes("a partition, and operations complete").everything(move |view: View<'_, A, _>| {
        view.spent.cut.is_some() && has_ended(view.processes, process, operations)
    })
}

/// Requires a run in which a request is rejected, and a run in which one is accepted.
pub fn refusals<A: Abdlike, J: JudgeOfRegisters>(system: Systems<A, J>) -> Systems<A, J> {
    system
        .sometimes("a request is refused")
        .history(|o: &Operations<J>| o.refused)
        .sometimes("a write is accepted")
        .processes(|p| versions(p).next().is_some())
}
