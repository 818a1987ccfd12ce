//! A state machine of all three kinds, whose state depends on the order of its commands.

use serde::{Deserialize, Serialize};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{DiskStateMachine, MachineError, MemoryStateMachine, Upgrade};
use synod::runtime::scenario::Scenario;

pub const SCENARIOS: [(&str, fn() -> Scenario); 8] = [
    ("in_memory", || Scenario::in_memory(Chain::default, command)),
    ("checkable", || Scenario::checkable(Chain::default, command)),
    ("on_disk", || Scenario::on_disk(Chain::default, command)),
    ("or_set", || Scenario::or_set(|number| number)),
    ("dynamo", || Scenario::dynamo(|number| (number, "x".repeat(if number % 4 == 0 { 4096 } else { 0 })))),
    ("upgrade", || {
        Scenario::in_memory(Chain::default, command).upgrade(Scenario::in_memory(Next::default, edit), upgrade())
    }),
    ("upgrade_on_disk", || {
        Scenario::on_disk(Chain::default, command).upgrade(Scenario::on_disk(Chain::default, command), Upgrade::to(1))
    }),
    ("locks", Scenario::locks),
];

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Chain {
    index: u64,
    hash: u64,
    /// With the smallest log, a snapshot then has several chunks.
    last: String,
}

fn command(number: u64) -> (u64, String) {
    (number, "x".repeat([0, 10, 100, 600][number as usize % 4]))
}

/// Every third application of a command with this text has another effect.
pub const FAULTY: &str = "faulty";

impl Chain {
    fn push(&mut self, (number, last): (u64, String)) -> u64 {
        static APPLIED: AtomicU64 = AtomicU64::new(0);
        let number = number + u64::from(last == FAULTY && APPLIED.fetch_add(1, Relaxed) % 3 == 2);
        *self = Chain { index: self.index + 1, hash: (self.hash ^ number).wrapping_mul(0x100_0000_01b3), last };
        self.hash
    }
}

impl MemoryStateMachine for Chain {
    type Command = (u64, String);
    type Output = u64;
    type Query = ();
    type Answer = ();

    fn apply(&mut self, index: u64, command: Self::Command) -> u64 {
        assert_eq!(index, self.index + 1);
        self.push(command)
    }

    fn query(&self, (): ()) {}
}

impl StateMachine for Chain {
    type Command = (u64, String);
    type Output = u64;
    type Part = Chain;

    fn apply(&mut self, command: &Self::Command) -> u64 {
        self.push(command.clone())
    }

    fn snapshot(&self) -> Vec<Chain> {
        vec![self.clone()]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Chain>) {
        parts.for_each(|part| self.clone_from(part));
    }
}

impl DiskStateMachine for Chain {
    type Command = (u64, String);
    type Output = u64;
    type Part = Chain;

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.index)
    }

    fn apply(&mut self, index: u64, command: Self::Command) -> Result<u64, MachineError> {
        Ok(MemoryStateMachine::apply(self, index, command))
    }

    fn clone_output(output: &u64) -> Option<u64> {
        Some(*output)
    }

    fn state_digest(&self) -> Result<Option<u64>, MachineError> {
        Ok(Some(self.hash))
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn read(&self, _: Self::Command) -> Result<u64, MachineError> {
        Ok(self.hash)
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Chain, MachineError>>>, MachineError> {
        Ok(Box::new(std::iter::once(Ok(self.clone()))))
    }

    fn restore(
        &mut self,
        _: u64,
        parts: impl Iterator<Item = Result<Chain, MachineError>>,
    ) -> Result<(), MachineError> {
        *self = parts.collect::<Result<Vec<_>, _>>()?.remove(0);
        Ok(())
    }
}

/// The second release of `Chain`. Its state shows the index at which it was converted.
#[derive(Default, Serialize, Deserialize)]
struct Next {
    converted_at: u64,
    chain: Chain,
}

#[derive(Serialize, Deserialize)]
struct Edit {
    is_new: bool,
    command: (u64, String),
}

fn edit(number: u64) -> Edit {
    Edit { is_new: number.is_multiple_of(50), command: command(number) }
}

fn upgrade() -> Upgrade {
    Upgrade::to(1)
        .commands(|command| Edit { is_new: false, command }, |edit| (!edit.is_new).then_some(edit.command))
        .snapshots(|chain: Chain| Next { converted_at: chain.index, chain })
}

impl MemoryStateMachine for Next {
    type Command = Edit;
    type Output = u64;
    type Query = ();
    type Answer = ();

    fn apply(&mut self, index: u64, edit: Edit) -> u64 {
        MemoryStateMachine::apply(&mut self.chain, index, edit.command)
    }

    fn query(&self, (): ()) {}
}
