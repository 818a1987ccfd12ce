//! What a group needs of its replicated log.

use super::{CommandOf, Machine};
use crate::consensus::replicated_log::{Indication, Request, StateMachine};
use crate::consensus::{multi_paxos, raft};
use crate::event::Module;
use stateright::actor::{Actor, Id};

/// A replicated log that can run actor `A`. Implemented for every module that qualifies, such as Raft and Multi-Paxos.
///
/// Its servers have the IDs 0 to n-1 within their group. It must apply the same commands in the same order at every
/// server, and the proposals of one server in order and at most once. If it refuses a proposal, it must do so in the
/// step that makes it.
pub trait Log<A: Module>:
    Actor<Random = (), State: LogState<Machine = Machine<A>>>
    + Module<Request = Request<CommandOf<A>>, Indication = Indication<()>>
{
}

impl<A: Module, L> Log<A> for L where
    L: Actor<Random = (), State: LogState<Machine = Machine<A>>>
        + Module<Request = Request<CommandOf<A>>, Indication = Indication<()>>
{
}

/// The state of one server of a [`Log`].
pub trait LogState {
    /// The replicated state machine.
    type Machine;

    /// Returns the state machine, to which the server has applied a prefix of the log.
    fn machine(&self) -> &Self::Machine;

    /// Returns the state machine, so that the group can take its outputs.
    fn machine_mut(&mut self) -> &mut Self::Machine;

    /// Returns the server that this one regards as the leader, which may be itself.
    fn leader(&self) -> Option<Id>;
}

impl<C, M, O, P> LogState for raft::State<C, M, O, P> {
    type Machine = M;

    fn machine(&self) -> &M {
        &self.machine
    }

    fn machine_mut(&mut self) -> &mut M {
        &mut self.machine
    }

    fn leader(&self) -> Option<Id> {
        self.leader
    }
}

impl<M: StateMachine> LogState for multi_paxos::State<M> {
    type Machine = M;

    fn machine(&self) -> &M {
        &self.machine
    }

    fn machine_mut(&mut self) -> &mut M {
        &mut self.machine
    }

    fn leader(&self) -> Option<Id> {
        self.leader
    }
}
