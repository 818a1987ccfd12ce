//! The message type of the broadcasts that relay messages.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A broadcast message, which may have been relayed. Its sender and sequence number identify it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Message<P> {
    /// The process that broadcast the message.
    pub sender: Id,
    /// The sender's sequence number, starting at 0.
    pub sequence: u64,
    /// The payload that was broadcast.
    pub payload: P,
}
