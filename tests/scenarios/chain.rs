//! A state machine of all three kinds, whose state depends on the order of its commands.

use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{DiskStateMachine, MachineError, MemoryStateMachine, OutputCodec};

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Chain {
    pub index: u64,
    hash: u64,
    /// The bytes of earlier texts that are kept beside the last one.
    pub capacity: usize,
    texts: VecDeque<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Part {
    /// A chain without its texts.
    Head(Chain),
    Text(String),
}

/// Every third application of a command with this text has another effect.
pub const FAULTY: &str = "faulty";

impl Chain {
    fn push(&mut self, (number, text): (u64, String)) -> u64 {
        static APPLIED: AtomicU64 = AtomicU64::new(0);
        let is_faulty = text == FAULTY && APPLIED.fetch_add(1, Relaxed) % 3 == 2;
        let mut hasher = DefaultHasher::new();
        (self.hash, number, &text, is_faulty).hash(&mut hasher);
        self.hash = hasher.finish();
        self.index += 1;
        // The state grows, and then shrinks at once.
        if self.texts.iter().map(|text| text.len() + 8).sum::<usize>() > self.capacity {
            self.texts.clear();
        }
        self.texts.push_back(text);
        self.hash
    }

    fn parts(&self) -> Vec<Part> {
        let head = Part::Head(Chain { texts: VecDeque::new(), ..*self });
        std::iter::once(head).chain(self.texts.iter().cloned().map(Part::Text)).collect()
    }

    fn add(&mut self, part: Part) {
        match part {
            Part::Head(head) => *self = head,
            Part::Text(text) => self.texts.push_back(text),
        }
    }
}

impl MemoryStateMachine for Chain {
    type Command = (u64, String);
    type Output = u64;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply(&mut self, index: u64, command: Self::Command) -> u64 {
        // A retry with a known key takes an index too.
        assert!(index > self.index);
        self.index = index - 1;
        self.push(command)
    }

    fn query(&self, (): ()) {}
}

impl StateMachine for Chain {
    type Command = (u64, String);
    type Output = u64;
    type Part = Part;

    fn apply(&mut self, command: &Self::Command) -> u64 {
        self.push(command.clone())
    }

    fn snapshot(&self) -> Vec<Part> {
        self.parts()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Part>) {
        parts.for_each(|part| self.add(part.clone()));
    }
}

impl DiskStateMachine for Chain {
    type Command = (u64, String);
    type Output = u64;
    type Part = Part;

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.index)
    }

    fn apply(&mut self, index: u64, command: Self::Command) -> Result<u64, MachineError> {
        Ok(MemoryStateMachine::apply(self, index, command))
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

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Part, MachineError>>>, MachineError> {
        Ok(Box::new(self.parts().into_iter().map(Ok)))
    }

    fn restore(&mut self, _: u64, parts: impl Iterator<Item = Result<Part, MachineError>>) -> Result<(), MachineError> {
        // A transfer that fails must leave the machine unchanged.
        for part in parts.collect::<Result<Vec<_>, _>>()? {
            self.add(part);
        }
        Ok(())
    }
}
