//! The replicated state machine.

use crate::event::Data;

/// A replicated state machine.
///
/// It must be deterministic: the next state and the output must depend only on the current state and the command.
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
    /// The output of a command, which is returned to the process that proposed it.
    type Output: Data;
    /// A part of a snapshot, which is sent in one message. The slowest link must carry a part in less than the election
    /// timeout; up to 1 MiB suits the default settings.
    type Part: Data;

    /// Applies a command and returns its output.
    fn apply(&mut self, command: &Self::Command) -> Self::Output;

    /// Returns the output that `query` would have, without changing the state. The default applies it to a clone, so
    /// override this method if reads are frequent.
    fn read(&self, query: &Self::Command) -> Self::Output {
        self.clone().apply(query)
    }

    /// Returns the weight of a command, which bounds [messages](crate::consensus::raft::Raft::max_message_weight) and
    /// the [log](crate::consensus::raft::Raft::snapshots). The default is 1. If commands vary widely in size, return
    /// their size in bytes. Messages are also [bounded in bytes](crate::consensus::raft::Raft::max_message_bytes),
    /// regardless of weight.
    fn weight(command: &Self::Command) -> u64 {
        let _ = command;
        1
    }

    /// Returns the size of the state, in the unit of [`weight`](Self::weight). A snapshot is taken only after commands
    /// of at least half this weight have been applied since the last one, or less with [background
    /// snapshots](crate::consensus::raft::Raft::snapshots_ahead). The amortized cost of snapshots is therefore
    /// proportional to that of the commands. While a follower catches up from a snapshot, the leader postpones
    /// compaction by commands of up to this weight, so that the follower does not need another snapshot.
    fn size(&self) -> u64 {
        0
    }

    /// Returns a snapshot of the state, split into any number of parts.
    fn snapshot(&self) -> Vec<Self::Part>;

    /// Returns an iterator that lazily creates the same parts as [`snapshot`](Self::snapshot). A server calls this
    /// within a step, so it should be cheap: a state machine whose clones share their data can leave all the work to
    /// the iterator.
    fn parts(&self) -> Box<dyn Iterator<Item = Self::Part> + Send> {
        Box::new(self.snapshot().into_iter())
    }

    /// Returns the largest size of a snapshot part with several client sessions, each of which has an output. The
    /// default is 512 KiB. Lower it together with the size of your own parts.
    ///
    /// It belongs to the machine because all servers must split a snapshot alike: a Multi-Paxos candidate combines the
    /// parts of several senders.
    fn session_part_bytes() -> u64 {
        super::BATCH_BYTES
    }

    /// Replaces the state with that of a snapshot, given all of its parts in order.
    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Self::Part>);
}
