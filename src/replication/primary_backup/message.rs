//! The messages between processes.

use crate::consensus::replicated_log::{StateMachine, Turn};
use crate::replication::view::View;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A client's command or query.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Call<C> {
    /// The process that waits for the output.
    pub client: Id,
    /// The client's sequence number for this call.
    pub turn: Turn,
    /// The client's oldest pending call. Queries do not need it, so a member marks a relayed query by setting it to the
    /// largest value.
    pub oldest: Turn,
    /// The command.
    pub command: C,
}

const RELAYED: Turn = Turn { incarnation: u64::MAX, serial: u64::MAX };

impl<C> Call<C> {
    /// Marks a query as one that comes from a member, and not from its client.
    pub(super) fn relayed(self) -> Self {
        Call { oldest: RELAYED, ..self }
    }

    pub(super) fn is_relayed(&self) -> bool {
        self.oldest == RELAYED
    }
}

/// A message, tagged with its sender's view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message<C, O, P>(pub View, pub Body<C, O, P>);

/// The message type for state machine `M`.
pub type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Output, <M as StateMachine>::Part>;

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Body<C, O, P> {
    /// Announces the view.
    News,
    /// A command, sent from its client to the first member and from there to the others.
    Apply(Call<C>),
    /// A query.
    Read(Call<C>),
    /// The output of a command or query, sent to the client.
    Answer(Turn, O),
    /// A chunk of the view's initial state.
    Part(P),
    /// The last chunk, if any, and the outputs that clients may still be waiting for.
    Install(Option<P>, Vec<((Id, Turn), O)>),
    /// An acknowledgment to the primary: the sender has the initial state and this number of later commands.
    Has(u64),
}
