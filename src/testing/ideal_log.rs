//! Applies every short log to a state machine, breadth-first.

use super::Invariant;
use crate::consensus::replicated_log::StateMachine;
use std::collections::HashSet;
use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};

const LOGS_MAX: usize = 10_000;

/// Returns the length up to which the logs of this many commands are explored.
pub(super) fn length(commands: usize) -> u32 {
    (2..=12).rfind(|length| commands.saturating_pow(*length) <= LOGS_MAX).unwrap_or(2)
}

/// Returns the number of states, or the first failure with a shortest log.
pub(super) fn explore<M: StateMachine>(
    initial: &M,
    commands: &[M::Command],
    invariant: &Invariant<M>,
    length: u32,
) -> Result<usize, String> {
    let mut seen = HashSet::from([initial.clone()]);
    let mut level = vec![(initial.clone(), Vec::<&M::Command>::new())];
    while !level.is_empty() {
        for (machine, log) in std::mem::take(&mut level) {
            let restored = with_log(&log, || check_state(initial, &machine, invariant))?;
            for command in commands.iter().filter(|_| log.len() < length as usize) {
                let log = [&log[..], &[command]].concat();
                let next = with_log(&log, || apply(machine.clone(), restored.clone(), command))?;
                if seen.insert(next.clone()) {
                    level.push((next, log));
                }
            }
        }
    }
    Ok(seen.len())
}

/// Returns the machine as restored from its snapshot.
fn check_state<M: StateMachine>(initial: &M, machine: &M, invariant: &Invariant<M>) -> Result<M, String> {
    if !invariant(machine) {
        return Err(format!("the invariant is violated\n  state: {machine:?}"));
    }
    let parts = Vec::from_iter(machine.parts());
    require_equal("`parts` and `snapshot` differ", [("parts", &parts), ("snapshot", &machine.snapshot())])?;
    let mut restored = initial.clone();
    restored.restore(parts.iter());
    require_equal("a snapshot does not restore the machine", [("original", machine), ("restored", &restored)])?;
    Ok(restored)
}

/// The second machine comes from a snapshot, because a clone of a hash map would iterate in the same order.
fn apply<M: StateMachine>(mut one: M, mut other: M, command: &M::Command) -> Result<M, String> {
    let failure = "`apply` is not deterministic";
    require_equal(failure, [("one output", &one.apply(command)), ("another", &other.apply(command))])?;
    require_equal(failure, [("one state", &one), ("another", &other)])?;
    Ok(one)
}

fn require_equal<T: Debug + PartialEq>(failure: &str, values: [(&str, &T); 2]) -> Result<(), String> {
    let [(first, one), (second, other)] = values;
    if one == other { Ok(()) } else { Err(format!("{failure}\n  {first}: {one:?}\n  {second}: {other:?}")) }
}

fn with_log<T>(log: &dyn Debug, check: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
    let panicked = |_| Err("the machine or the invariant panicked, with the message above".to_string());
    let result = catch_unwind(AssertUnwindSafe(check)).unwrap_or_else(panicked);
    result.map_err(|failure| format!("{failure}\n  log: {log:?}"))
}
