//! A node's history in its actor's types: the recorded steps that a replay has reproduced.

use super::error::Place;
use crate::event::Module;
use crate::step::InputOf;
use stateright::actor::Id;

/// The recorded history of a node.
#[derive(Debug)]
pub struct History<A: Module> {
    /// The node's ID.
    pub node: usize,
    /// Whether all incarnations are included. One is omitted if the start of its recording was deleted.
    pub whole: bool,
    /// The node's incarnations, in order.
    pub lives: Vec<Past<A>>,
}

/// The history of one incarnation.
#[derive(Debug)]
pub struct Past<A: Module> {
    /// The incarnation number.
    pub incarnation: u64,
    /// The location of its start in the recording.
    pub place: Place,
    /// The number of processes at its start.
    pub processes: usize,
    /// Whether it started without a saved value.
    pub fresh: bool,
    /// Whether processes were added later.
    pub admitted: bool,
    /// The steps of the process, beginning with its start.
    pub acts: Vec<Act<A>>,
    /// The number of batches that are known to have been released.
    pub released: u64,
    /// The outcome of the batch that follows the released ones.
    pub last: LastBatch,
}

/// The outcome of the last batch of an incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastBatch {
    /// The batch became durable: the next incarnation started from its result.
    Durable,
    /// The batch did not become durable.
    Lost,
    /// The node's own recording does not show whether the batch became durable.
    Open,
}

/// One step of a process.
#[derive(Debug)]
pub struct Act<A: Module> {
    /// The location of the step in the recording.
    pub place: Place,
    /// The index of the step's batch within its incarnation, from 0.
    pub batch: u64,
    /// The input of the step; `None` for the start.
    pub input: Option<InputOf<A>>,
    /// For a message, the sender's incarnation and the message's sequence number.
    pub origin: Option<(u64, u64)>,
    /// For a random choice, its key.
    pub key: Option<String>,
    /// The sequence number of the first message that the step sent.
    pub number: u64,
    /// The messages that the step sent.
    pub sent: Vec<(Id, A::Wire)>,
}
