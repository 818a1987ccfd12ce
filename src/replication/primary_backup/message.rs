//! The messages between processes.

use crate::consensus::replicated_log::{StateMachine, Turn};
use crate::replication::view::View;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A command or a query of a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Call<C> {
    /// The process that waits for the output.
    pub client: Id,
    /// The number of the call among those of the client.
    pub turn: Turn,
    /// The client waits for no call before this one. A query has no use for that, so a member that relays one sets this
    /// field to the largest value.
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

/// A message of a process in this view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message<C, O, P>(pub View, pub Body<C, O, P>);

/// A message about the machine `M`.
pub type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Output, <M as StateMachine>::Part>;

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Body<C, O, P> {
    /// Nothing but the view.
    News,
    /// A command: from its client to the first member, and on from there.
    Apply(Call<C>),
    /// A query.
    Read(Call<C>),
    /// To the client: the output of either.
    Answer(Turn, O),
    /// A part of the state with which the view begins.
    Part(P),
    /// The last part, if there is any, and the outputs for which clients may still wait.
    Install(Option<P>, Vec<((Id, Turn), O)>),
    /// To a primary: the sender has the state, and so many commands after it.
    Has(u64),
}
