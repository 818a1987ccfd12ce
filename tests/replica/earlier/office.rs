//! The application of the [replicas with keys, time and locks](super::keys). Its types must not change.

use serde::{Deserialize, Serialize};
use std::time::SystemTime;
use synod::runtime::replica::{Context, DiskStateMachine, MachineError, MemoryStateMachine, OutputCodec};

#[derive(Serialize, Deserialize)]
pub struct Note {
    pub number: u64,
    /// The fencing token of its author.
    pub token: u64,
    /// It only takes room in the log.
    pub padding: String,
}

/// A note, with all that its context has shown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Stamped {
    pub number: u64,
    pub index: u64,
    pub time: SystemTime,
    /// The lock that its author held.
    pub lock: Option<String>,
}

#[derive(Default, Serialize, Deserialize)]
pub struct Office(pub Vec<Stamped>);

impl MemoryStateMachine for Office {
    type Command = Note;
    type Output = Stamped;
    type Query = ();
    type Answer = Vec<Stamped>;

    const OUTPUTS: OutputCodec<Stamped> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context<'_>, note: Note) -> Stamped {
        let lock = context.lock_held_by(note.token).map(String::from);
        let stamped = Stamped { number: note.number, index: context.index(), time: context.time(), lock };
        self.0.push(stamped.clone());
        stamped
    }

    fn query(&self, (): ()) -> Vec<Stamped> {
        self.0.clone()
    }
}

impl DiskStateMachine for Office {
    type Command = Note;
    type Output = Vec<Stamped>;
    type Part = Stamped;

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.0.len() as u64)
    }

    fn apply_with(&mut self, context: &Context<'_>, note: Note) -> Result<Vec<Stamped>, MachineError> {
        MemoryStateMachine::apply_with(self, context, note);
        Ok(self.0.clone())
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn read(&self, _: Note) -> Result<Vec<Stamped>, MachineError> {
        Ok(self.0.clone())
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Stamped, MachineError>>>, MachineError> {
        Ok(Box::new(self.0.clone().into_iter().map(Ok)))
    }

    fn restore(
        &mut self,
        _: u64,
        parts: impl Iterator<Item = Result<Stamped, MachineError>>,
    ) -> Result<(), MachineError> {
        self.0 = parts.collect::<Result<_, _>>()?;
        Ok(())
    }
}
