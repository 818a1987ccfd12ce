//! The replicated state machine.

use crate::event::Data;

/// A state machine: a value that commands change, in the same way everywhere.
///
/// A state machine is deterministic: its next state and the output depend on its state and the command alone.
///
/// ```
/// use synod::consensus::replicated_log::StateMachine;
///
/// #[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// struct Counter(u64);
///
/// impl StateMachine for Counter {
///     type Command = u64;
///     type Output = u64;
///     type Part = u64;
///
///     fn apply(&mut self, by: &u64) -> u64 {
///         self.0 = self.0.wrapping_add(*by);
///         self.0
///     }
///
///     fn snapshot(&self) -> Vec<u64> {
///         vec![self.0]
///     }
///
///     fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p u64>) {
///         self.0 = parts.next().copied().unwrap_or_default();
///     }
/// }
/// ```
pub trait StateMachine: Data {
    /// A command, which changes the state.
    type Command: Data;
    /// The output of a command, which is told to the process that proposed it.
    type Output: Data;
    /// A part of the state, which travels in one message. The slowest link must carry a part in less than the election
    /// timeout; up to 1 MiB suits the default settings.
    type Part: Data;

    /// Applies a command; returns the output.
    fn apply(&mut self, command: &Self::Command) -> Self::Output;

    /// Returns the output that a command would have, and changes nothing. By default, a clone applies the command; a
    /// machine that is read often should compute the output without one.
    fn read(&self, query: &Self::Command) -> Self::Output {
        self.clone().apply(query)
    }

    /// Returns the weight of a command where the size of [messages](crate::consensus::raft::Raft::batch_weight) and of the
    /// [log](crate::consensus::raft::Raft::snapshots) is bounded. By default all commands weigh 1; a machine whose commands differ much
    /// in size should return their bytes. Messages are also [bounded in bytes](crate::consensus::raft::Raft::batch_bytes), whatever the
    /// weight.
    fn weight(command: &Self::Command) -> u64 {
        let _ = command;
        1
    }

    /// Returns the weight of the state, in the same unit. A snapshot is taken only when commands of at least half this weight were applied
    /// since the last one, or of less where snapshots are taken [ahead](crate::consensus::raft::Raft::snapshots_ahead). So the cost of the snapshots of a
    /// large state is, in the long run, proportional to that of its commands.
    fn size(&self) -> u64 {
        0
    }

    /// Returns the state, in any number of parts.
    fn snapshot(&self) -> Vec<Self::Part>;

    /// Returns an iterator that creates the same parts one by one. A server takes a snapshot within a step, so this should cost little: a
    /// machine whose clones share their data leaves all work to the iterator.
    fn parts(&self) -> Box<dyn Iterator<Item = Self::Part> + Send> {
        Box::new(self.snapshot().into_iter())
    }

    /// Takes the state that these parts are of, all of them and in order, in place of its own.
    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Self::Part>);
}
