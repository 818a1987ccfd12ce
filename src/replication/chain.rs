//! Chain replication, as a layer on FIFO links: a command goes from the head through all members, and the tail answers it. The tail answers
//! reads too, since what it has, all have.
//!
//! **Guarantees** a linearizable state machine, of which all members but one may stop. Requests are answered in a view whose members are up.
//!
//! **Model**: that of [primary and backups](super::primary_backup), whose clients and changes of view it shares.
//!
//! **Faults**: crash, restart.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.2, definition 2.6.
//!
//! **Cost** with k members: a command takes k+1 messages in as many delays, and a read two. A tail that has
//! restarted confirms its view for each read, with k more messages. A view takes a write at each process, and the whole
//! state for each member but the head.
//!
//! **Deviations.** The source links the neighbours of a member that has stopped, and loses what was on its way through it. Here each view
//! begins with the state of the head, which goes down the chain. So nothing has to be acknowledged.
//!
//! **Checked by** systems of two and three members and a client, with stops and changes of view; its steps against
//! `tla/replication/Chain.tla`; errors put into its source, each of which must be noticed. `docs/runs/chain.md` shows what it does not
//! guarantee.

use crate::consensus::replicated_log::StateMachine;
use crate::replication::primary_backup::{Body, Call, InViews, Member, Scheme};
use crate::replication::view::View;
use stateright::actor::Id;

/// The layer that replicates the machine `M`.
pub type Chain<M> = InViews<M, Link>;

/// The place of a member in the chain.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Link {
    /// The next member. The tail has none.
    pub successor: Option<Id>,
}

impl<M: StateMachine> Scheme<M> for Link {
    const NAME: &str = "Chain replication";

    fn reader(view: &View) -> Id {
        *view.members.last().expect("a view has members")
    }

    fn first(me: Id, view: &View) -> Self {
        Link { successor: view.members.iter().copied().skip_while(|member| *member != me).nth(1) }
    }

    fn on_joined(&mut self, member: &mut Member<'_, M, Self>) {
        if let Some(successor) = self.successor {
            member.send_state(successor);
        }
    }

    fn on_command(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>) {
        let output = member.replica.apply(&call);
        match self.successor {
            Some(successor) => member.send(successor, Body::Apply(call)),
            None => member.send(call.client, Body::Answer(call.turn, output)),
        }
    }

    fn on_read(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>) {
        member.send(call.client, Body::Answer(call.turn, member.replica.machine.read(&call.command)));
    }
}
