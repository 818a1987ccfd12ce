//! The application of the [replicas with an upgrade](super::replicas), in its version 1. Its types must not change.

use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{
    Context, DiskStateMachine, MachineError, MemoryStateMachine, Options, Replica, Replicated, Upgrade,
};

/// The command of version 0: a number, and text that only takes room in the log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct OldCommand(pub u64, pub String);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    Converted(u64),
    /// Version 0 cannot express it, so it is applied only if version 1 is in effect.
    Push {
        number: u64,
        padding: String,
    },
}

pub fn push(number: u64) -> Command {
    Command::Push { number, padding: String::new() }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    pub number: u64,
    /// The version in which the command was applied.
    pub version: u32,
}

/// A list of entries. The output of each command is the whole list.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ledger(pub Vec<Entry>);

pub type Handle = Replica<Command, Vec<Entry>>;

/// The trait through which a replica runs the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Machine {
    Memory,
    Checkable,
    /// With the number of entries that it has stored.
    Disk(u64),
}

/// Returns the first entries of the history that all fixtures share. Version 1 took effect after ten of them.
pub fn entries(count: u64) -> Vec<Entry> {
    (0..count).map(|number| Entry { number, version: u32::from(number >= 10) }).collect()
}

pub fn in_version_1(options: Options) -> Options {
    let up = |OldCommand(number, _)| Command::Converted(number);
    options.upgrade(Upgrade::to(1).commands(up, |_| None)).timeout(Duration::from_secs(300))
}

pub async fn open_in_memory(options: Options) -> Replicated<Ledger> {
    Replicated::open(Ledger::default(), in_version_1(options)).await.unwrap()
}

pub async fn open(machine: Machine, options: Options) -> Handle {
    match machine {
        Machine::Memory => Handle::clone(&*open_in_memory(options).await),
        Machine::Checkable => Replica::open(Ledger::default(), in_version_1(options)).await.unwrap(),
        Machine::Disk(stored) => Replica::open_on_disk(Ledger(entries(stored)), in_version_1(options)).await.unwrap(),
    }
}

impl Ledger {
    fn push(&mut self, version: u32, command: &Command) -> Vec<Entry> {
        let (Command::Converted(number) | Command::Push { number, .. }) = *command;
        self.0.push(Entry { number, version });
        self.0.clone()
    }
}

impl MemoryStateMachine for Ledger {
    type Command = Command;
    type Output = Vec<Entry>;
    type Query = ();
    type Answer = Vec<Entry>;

    fn apply_with(&mut self, context: &Context<'_>, command: Command) -> Vec<Entry> {
        // The indices jump after a restore.
        assert!(context.index() == self.0.len() as u64 + 1 || context.index() > 1 << 32);
        self.push(context.version(), &command)
    }

    fn query(&self, (): ()) -> Vec<Entry> {
        self.0.clone()
    }
}

impl StateMachine for Ledger {
    type Command = Command;
    type Output = Vec<Entry>;
    type Part = Entry;

    fn apply(&mut self, command: &Command) -> Vec<Entry> {
        self.push(u32::from(matches!(command, Command::Push { .. })), command)
    }

    fn snapshot(&self) -> Vec<Entry> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Entry>) {
        self.0 = parts.copied().collect();
    }
}

impl DiskStateMachine for Ledger {
    type Command = Command;
    type Output = Vec<Entry>;
    type Part = Entry;

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.0.len() as u64)
    }

    fn apply_with(&mut self, context: &Context<'_>, command: Command) -> Result<Vec<Entry>, MachineError> {
        Ok(MemoryStateMachine::apply_with(self, context, command))
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn read(&self, _: Command) -> Result<Vec<Entry>, MachineError> {
        Ok(self.0.clone())
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Entry, MachineError>>>, MachineError> {
        Ok(Box::new(self.0.clone().into_iter().map(Ok)))
    }

    fn restore(
        &mut self,
        _: u64,
        parts: impl Iterator<Item = Result<Entry, MachineError>>,
    ) -> Result<(), MachineError> {
        self.0 = parts.collect::<Result<_, _>>()?;
        Ok(())
    }
}
