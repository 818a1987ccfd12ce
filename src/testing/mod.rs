//! Checks an application's state machine in one call.

mod ideal_log;
mod methods;
mod on_raft;

use crate::consensus::replicated_log::StateMachine;
use std::fmt;
use std::sync::Arc;

pub(crate) const VACUOUS: &str = "no command changes the initial machine, so the check would prove nothing";

type Invariant<M> = Arc<dyn Fn(&M) -> bool + Send + Sync>;

/// The engines that may run a machine.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Engines {
    All,
    /// A replica with a `MemoryStateMachine` only applies commands, and decodes a new machine from one snapshot.
    #[cfg_attr(not(feature = "nodes"), allow(dead_code))]
    MemoryReplica,
}

/// Checks that `machine` can be replicated, and that `invariant` holds in each of its states. Call it in a `#[test]`.
///
/// 1. **On an ideal log, exhaustively.** It applies every sequence of `commands`, with repetitions, up to the greatest
///    length that has at most 10,000 sequences, but at least 2 and at most 12. In each state:
///    - The invariant must hold, and two equal machines must get the same result from each command.
///    - `read` must return what `apply` would, for each command, and must change nothing.
///    - A snapshot must restore an equal machine: from the initial state, as in Raft, and from each earlier state of
///      the log, as in PBFT.
///    - Equal machines must have equal snapshots, because PBFT compares them and Multi-Paxos mixes their parts.
///    - `parts` must yield the snapshot, even if the machine applies a command before the iterator is used.
///    - No method may panic, including `size`, `weight` and `session_part_bytes`.
/// 2. **On Raft, as a sample.** It simulates three servers with frequent snapshots, crashes, message loss, duplication
///    and reordering, from fixed seeds. The invariant must hold on each server, and the servers must agree.
///
/// Both run in one process, so they miss a dependence on the host or on the date. For a `MemoryStateMachine`, call
/// `runtime::replica::check_machine`.
///
/// ```
/// use synod::consensus::replicated_log::StateMachine;
///
/// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// struct Balance(i64);
///
/// impl StateMachine for Balance {
///     type Command = i64;
///     type Output = bool;
///     type Part = i64;
///
///     fn apply(&mut self, amount: &i64) -> bool {
///         let is_covered = self.0 + amount >= 0;
///         self.0 += if is_covered { *amount } else { 0 };
///         is_covered
///     }
///
///     fn snapshot(&self) -> Vec<i64> {
///         vec![self.0]
///     }
///
///     fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p i64>) {
///         self.0 = parts.sum();
///     }
/// }
///
/// let coverage = synod::testing::check_machine(Balance(0), [5, -3], |balance| balance.0 >= 0);
/// assert_eq!(coverage.log_length, 12);
/// ```
///
/// # Panics
///
/// Panics if a check fails, with a shortest log or a shrunk run, and if no command changes the machine.
#[track_caller]
pub fn check_machine<M: StateMachine>(
    machine: M,
    commands: impl IntoIterator<Item = M::Command>,
    invariant: impl Fn(&M) -> bool + Send + Sync + 'static,
) -> Coverage {
    check_for(Engines::All, machine, commands, invariant)
}

/// Like [`check_machine`], for a machine that only these engines run.
#[track_caller]
pub(crate) fn check_for<M: StateMachine>(
    engines: Engines,
    machine: M,
    commands: impl IntoIterator<Item = M::Command>,
    invariant: impl Fn(&M) -> bool + Send + Sync + 'static,
) -> Coverage {
    let mut commands = Vec::from_iter(commands);
    commands.sort();
    commands.dedup();
    match run(engines, machine, &commands, Arc::new(invariant)) {
        Ok(coverage) => coverage,
        Err(failure) => panic!("{failure}"),
    }
}

fn run<M: StateMachine>(
    engines: Engines,
    machine: M,
    commands: &[M::Command],
    invariant: Invariant<M>,
) -> Result<Coverage, String> {
    let log_length = ideal_log::length(commands.len());
    let states = ideal_log::explore(engines, &machine, commands, &invariant, log_length)?;
    if states == 1 {
        return Err(VACUOUS.to_string());
    }
    let summary = on_raft::simulate(machine, commands, invariant)?;
    Ok(Coverage { log_length, states, runs: summary.runs, events: summary.events })
}

/// What [`check_machine`] has checked.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Coverage {
    /// Every log of at most this many commands was checked.
    pub log_length: u32,
    /// The number of distinct states that those logs lead to.
    pub states: usize,
    /// The number of simulated runs of Raft.
    pub runs: u64,
    /// The number of events in those runs.
    pub events: u64,
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Coverage { log_length, states, runs, events } = self;
        write!(f, "checked every log of up to {log_length} commands ({states} states), ")?;
        write!(f, "and sampled {runs} runs of Raft with faults ({events} events)")
    }
}
