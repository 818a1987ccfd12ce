//! The state of a node.

use super::{CommandOf, LogState, Machine, Replicable};
use stateright::actor::Id;
use std::collections::VecDeque;

/// The state of a node. [`StateOf`](super::StateOf) supplies the parameters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, C, L>(pub(super) Node<S, C, L>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Node<S, C, L> {
    Single(S),
    Replica(Replica<C, L>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Replica<C, L> {
    pub log: L,
    /// The inputs that the log has not accepted yet, oldest first.
    pub waiting: VecDeque<C>,
    /// The request ID of the next proposal.
    pub proposals: u64,
    /// The node that leads, as far as this one knows.
    pub leader: Option<Id>,
    pub is_leader: bool,
}

impl<A: Replicable, L: LogState<Machine = Machine<A>>> State<A::State, CommandOf<A>, L> {
    /// Returns the actor's state. At a replica, it results from a prefix of the group's inputs, so it may be stale. It
    /// may also move backward when the replica restarts.
    pub fn actor(&self) -> &A::State {
        match &self.0 {
            Node::Single(state) => state,
            Node::Replica(replica) => replica.log.machine().actor(),
        }
    }

    /// Returns the number of inputs that this replica's copy of the actor has handled, or 0 if this is no replica.
    pub fn steps(&self) -> u64 {
        self.log().map_or(0, |log| log.machine().steps())
    }
}

impl<S, C, L> State<S, C, L> {
    /// Returns the node that leads this node's group, if it has one and knows its leader.
    pub fn leader(&self) -> Option<Id> {
        self.replica()?.leader
    }

    /// Returns `true` if this node regards itself as the leader of its group. It may have been replaced without knowing
    /// it, and may not have applied all committed inputs yet.
    pub fn is_leader(&self) -> bool {
        self.replica().is_some_and(|replica| replica.is_leader)
    }

    /// Returns the state of the log, if this node is a replica.
    pub fn log(&self) -> Option<&L> {
        self.replica().map(|replica| &replica.log)
    }

    fn replica(&self) -> Option<&Replica<C, L>> {
        match &self.0 {
            Node::Single(_) => None,
            Node::Replica(replica) => Some(replica),
        }
    }
}
