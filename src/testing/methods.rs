//! Calls the methods of a state machine as the engines do, and compares the results.

use super::Engines;
use crate::consensus::replicated_log::StateMachine;
use std::fmt::Debug;

/// Takes a snapshot and restores it into the initial machine, as all engines but PBFT do. Returns the restored machine.
pub(super) fn restore_into_initial<M: StateMachine>(engines: Engines, initial: &M, machine: &M) -> Result<M, String> {
    let parts = Vec::from_iter(machine.parts());
    require_equal("`parts` and `snapshot` differ", [("parts", &parts), ("snapshot", &machine.snapshot())])?;
    let mut restored = initial.clone();
    // Raft and Multi-Paxos filter the parts out of a larger snapshot, so their number is not known in advance.
    restored.restore(parts.iter().filter(|_| true));
    require_equal("a snapshot does not restore the machine", [("original", machine), ("restored", &restored)])?;
    if engines == Engines::All {
        require_equal_snapshots(machine, &restored)?;
    }
    // These only tune an engine, so any result is correct. They must not panic.
    machine.size();
    restored.size();
    M::session_part_bytes();
    Ok(restored)
}

/// Restores a snapshot of `machine` into an earlier state, as a PBFT replica does that has fallen behind.
pub(super) fn restore_into_earlier<M: StateMachine>(earlier: &M, machine: &M) -> Result<(), String> {
    let mut restored = earlier.clone();
    restored.restore(machine.snapshot().iter());
    require_equal("`restore` does not replace the state", [("original", machine), ("restored", &restored)])
        .and_then(|()| require_equal_snapshots(machine, &restored))
        .map_err(|failure| format!("{failure}\n  before `restore`: {earlier:?}"))
}

/// Applies a command to two equal machines, and returns the next state. The second machine comes from a snapshot,
/// because a clone of a hash map would iterate in the same order.
pub(super) fn apply<M: StateMachine>(
    engines: Engines,
    machine: &M,
    restored: &M,
    command: &M::Command,
) -> Result<M, String> {
    M::weight(command);
    let mut one = machine.clone();
    let mut other = restored.clone();
    let snapshot = one.snapshot();
    // Raft, Multi-Paxos and a replica go on applying commands while they write or send these parts.
    let parts = one.parts();
    let output = one.apply(command);
    let failure = "`apply` is not deterministic";
    require_equal(failure, [("one output", &output), ("another", &other.apply(command))])?;
    require_equal(failure, [("one state", &one), ("another", &other)])?;
    if engines == Engines::All {
        require_equal("`parts` is affected by a later command", [("before", &snapshot), ("after", &parts.collect())])?;
        require_equal_snapshots(&one, &other)?;
        read(machine, restored, command, &output)?;
        read(restored, machine, command, &output)?;
    }
    Ok(one)
}

/// Any command can be a query, because the client chooses whether to read or to apply it.
fn read<M: StateMachine>(machine: &M, equal: &M, query: &M::Command, output: &M::Output) -> Result<(), String> {
    require_equal("`read` and `apply` have different outputs", [("read", &machine.read(query)), ("apply", output)])?;
    require_equal("`read` changes the machine", [("before", equal), ("after", machine)])
}

/// PBFT compares the digests of the replicas' snapshots, and a Multi-Paxos candidate combines their parts.
fn require_equal_snapshots<M: StateMachine>(one: &M, other: &M) -> Result<(), String> {
    let failure = "equal machines have different snapshots";
    require_equal(failure, [("one snapshot", &one.snapshot()), ("another", &other.snapshot())])
}

fn require_equal<T: Debug + PartialEq>(failure: &str, values: [(&str, &T); 2]) -> Result<(), String> {
    let [(first, one), (second, other)] = values;
    if one == other { Ok(()) } else { Err(format!("{failure}\n  {first}: {one:?}\n  {second}: {other:?}")) }
}
