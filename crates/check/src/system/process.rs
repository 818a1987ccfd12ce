//! The parts of one process, and the messages between processes.

use super::small_map::SmallMap;
use super::timing::Due;
use crate::event::Module;
use crate::rename::Rename;
use stateright::actor::{Actor, Id};
use std::collections::BTreeMap;

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Envelope<W> {
    /// The sender.
    pub from: Id,
    /// The receiver.
    pub to: Id,
    /// The message.
    pub message: W,
}

/// The status of a process, with its volatile state while it is up.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Life<S> {
    /// The process runs, in this state.
    Up(S),
    /// The process crashed, and may recover.
    Down,
    /// The process crashed permanently.
    Stopped,
    /// The process is Byzantine: it ignores its inputs and may send any of its declared messages.
    Byzantine,
    /// A handler panicked, with this message. The check reports it as a violation.
    Panicked(String),
}

/// The complete state of one process. [`Process`] names this type for a given actor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Cell<S, D, T, X> {
    /// The status and volatile state.
    pub life: Life<S>,
    /// The durable part, which survives a crash.
    pub storage: Option<D>,
    /// The timers that are armed.
    pub timers: SmallMap<T, Due>,
    /// The number of times that each timer has fired, where firings are limited.
    pub fired: SmallMap<T, u8>,
    /// The pending random choices: the sorted candidate values for each key.
    #[rename(each_sorted)]
    pub choices: BTreeMap<String, Vec<X>>,
    /// The number of requests of the script that have been made.
    pub asked: u16,
    /// While a request awaits its response, its index among the alternatives that the script offered.
    pub waiting: Option<usize>,
}

/// A process of actor `A`.
pub type Process<A> = Cell<<A as Actor>::State, <A as Actor>::Storage, <A as Actor>::Timer, <A as Actor>::Random>;

/// A message in flight between processes of actor `A`.
pub type EnvelopeOf<A> = Envelope<<A as Module>::Wire>;

impl<S, D, T: Ord, X> Cell<S, D, T, X> {
    /// Returns the state, while the process is up.
    pub fn state(&self) -> Option<&S> {
        match &self.life {
            Life::Up(state) => Some(state),
            _ => None,
        }
    }

    /// Returns whether the process is up.
    pub fn is_up(&self) -> bool {
        matches!(self.life, Life::Up(_))
    }

    /// Creates a process that does not run yet: it has nothing but its storage.
    pub(crate) fn unborn(storage: Option<D>) -> Self {
        Cell {
            life: Life::Down,
            storage,
            timers: SmallMap::new(),
            fired: SmallMap::new(),
            choices: BTreeMap::new(),
            asked: 0,
            waiting: None,
        }
    }
}
