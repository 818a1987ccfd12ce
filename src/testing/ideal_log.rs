//! Applies every short log to a state machine, breadth-first.

use super::{Engines, Invariant, methods};
use crate::consensus::replicated_log::StateMachine;
use std::collections::{HashMap, HashSet, VecDeque};
use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};

const LOGS_MAX: usize = 10_000;

/// Returns the length up to which the logs of this many commands are explored.
pub(super) fn length(commands: usize) -> u32 {
    (2..=12).rfind(|length| commands.saturating_pow(*length) <= LOGS_MAX).unwrap_or(2)
}

/// A state of the machine.
struct Node<'a, M: StateMachine> {
    machine: M,
    /// A shortest log that leads to it.
    log: Vec<&'a M::Command>,
    /// The index of the state after each command; empty if the log has the full length.
    successors: Vec<usize>,
}

/// Returns the number of states, or the first failure with a log that leads to it.
pub(super) fn explore<M: StateMachine>(
    engines: Engines,
    initial: &M,
    commands: &[M::Command],
    invariant: &Invariant<M>,
    length: u32,
) -> Result<usize, String> {
    let length = length as usize;
    let mut indices = HashMap::from([(initial.clone(), 0)]);
    let mut nodes = vec![Node { machine: initial.clone(), log: Vec::new(), successors: Vec::new() }];
    let mut current = 0;
    while let Some(node) = nodes.get(current) {
        let machine = node.machine.clone();
        let log = node.log.clone();
        let restored = with_log(&log, || {
            if !invariant(&machine) {
                return Err(format!("the invariant is violated\n  state: {machine:?}"));
            }
            methods::restore_into_initial(engines, initial, &machine)
        })?;
        for command in commands.iter().filter(|_| log.len() < length) {
            let log = [&log[..], &[command]].concat();
            let next = with_log(&log, || methods::apply(engines, &machine, &restored, command))?;
            let index = *indices.entry(next.clone()).or_insert(nodes.len());
            if index == nodes.len() {
                nodes.push(Node { machine: next, log, successors: Vec::new() });
            }
            nodes[current].successors.push(index);
        }
        current += 1;
    }
    if engines == Engines::All {
        (0..nodes.len()).try_for_each(|earlier| restore_later_states(&nodes, earlier, commands, length))?;
    }
    Ok(nodes.len())
}

/// Restores into one state the snapshot of each state that can follow it in a log of this length, including itself.
///
/// A later state may have a shorter log of its own, as after a deletion, so the nodes' logs do not show all such pairs.
fn restore_later_states<M: StateMachine>(
    nodes: &[Node<'_, M>],
    earlier: usize,
    commands: &[M::Command],
    length: usize,
) -> Result<(), String> {
    let mut seen = HashSet::from([earlier]);
    let mut queue = VecDeque::from([(earlier, nodes[earlier].log.clone())]);
    while let Some((later, log)) = queue.pop_front() {
        with_log(&log, || methods::restore_into_earlier(&nodes[earlier].machine, &nodes[later].machine))?;
        for (command, next) in commands.iter().zip(&nodes[later].successors) {
            if log.len() < length && seen.insert(*next) {
                queue.push_back((*next, [&log[..], &[command]].concat()));
            }
        }
    }
    Ok(())
}

fn with_log<T>(log: &dyn Debug, check: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
    let panicked = |_| Err("the machine or the invariant panicked, with the message above".to_string());
    let result = catch_unwind(AssertUnwindSafe(check)).unwrap_or_else(panicked);
    result.map_err(|failure| format!("{failure}\n  log: {log:?}"))
}
