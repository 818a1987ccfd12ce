//! The committed commands of one entry. A pack stays one buffer until the machine's thread applies it.

use super::command::Logged;
use super::packed::Packed;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Run {
    One(Logged),
    Pack {
        packed: Packed,
        /// The time of the previous command, below which none of these may be.
        earliest: u64,
    },
}

impl Run {
    /// Returns the number of commands.
    pub fn count(&self) -> u64 {
        match self {
            Run::One(_) => 1,
            Run::Pack { packed, .. } => packed.summary().count,
        }
    }

    pub fn weight(&self) -> u64 {
        match self {
            Run::One(logged) => logged.weight(),
            Run::Pack { packed, .. } => packed.summary().weight,
        }
    }

    /// Returns the time of the last command, or 0 if it has none.
    pub fn time(&self) -> u64 {
        match self {
            Run::One(logged) => logged.time(),
            Run::Pack { packed, earliest } => packed.summary().time.max(*earliest),
        }
    }

    /// Returns the highest version of a command.
    pub fn version(&self) -> u32 {
        match self {
            Run::One(logged) => logged.command.tag.version,
            Run::Pack { packed, .. } => packed.summary().version,
        }
    }

    /// Returns whether any command is an operation on the locks.
    pub fn has_locks(&self) -> bool {
        match self {
            Run::One(logged) => logged.envelope.as_ref().is_some_and(|envelope| envelope.is_lock()),
            Run::Pack { packed, .. } => packed.summary().has_locks,
        }
    }

    /// Returns the commands, each with its final time.
    pub fn commands(&self) -> impl Iterator<Item = Logged> {
        let (one, packed, mut time) = match self {
            Run::One(logged) => (Some(logged.clone()), None, 0),
            Run::Pack { packed, earliest } => (None, Some(packed), *earliest),
        };
        let several = packed.into_iter().flat_map(Packed::commands).map(move |mut logged| {
            time = logged.raise_time(time);
            logged
        });
        one.into_iter().chain(several)
    }
}

/// Returns the number of commands in these runs.
pub(crate) fn count<'r>(runs: impl IntoIterator<Item = &'r Run>) -> u64 {
    runs.into_iter().map(Run::count).sum()
}
