//! Chain replication: a command travels from the head through every member, and the tail responds. The tail also serves
//! reads, because every member has what the tail has. It is a layer on FIFO links.
//!
//! Use it instead of primary-backup replication to spread the primary's load over the members.
//!
//! ```
//! use synod::replication::view::{Indication, Request, View};
//! use synod::service::key_value::{Command, Condition, KeyValue, Output};
//! use synod::{by_hand::Cluster, link::perfect::PerfectLinks, replication::chain::Chain, stack::Stack};
//!
//! let chain = Chain::new(3, View::new(0, [0, 1, 2]), KeyValue::default())?;
//! let mut cluster = Cluster::new(vec![Stack::new(chain, PerfectLinks::new().in_order()); 3]);
//! let command = Command::Put { key: "x".into(), value: "tea".into(), condition: Condition::Always };
//! cluster.request(0, Request::Apply { number: 1, command });
//! cluster.settle();
//! cluster.request(2, Request::Read { number: 2, query: Command::Get { key: "x".into() } }); // Local at the tail.
//! assert!(matches!(cluster.indications(2).last(), Some(Indication::Answered(2, Output::Holds(Some(_))))));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: the state machine is linearizable, and tolerates the crash of all members but one.
//! - `termination`: requests get a response in any view whose members are all up.
//!
//! **Model**: that of [primary-backup replication](super::primary_backup), whose client and view change it shares.
//!
//! **Faults**: crash, restart.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.2, definition 2.6.
//!
//! **Cost** with k members: a command takes k+1 messages and k+1 message delays, and a read takes two. A tail that has
//! restarted confirms its view for each read, with k more messages. A view change takes one write at each process, and
//! a state transfer to each member except the head.
//!
//! **Deviations.** The source links the neighbors of a crashed member, and loses the commands that were passing through
//! it. Here each view starts with the head's state, which is sent down the chain, so no acknowledgments are needed.
//!
//! **Checked by** systems of up to three members and a client, with crashes, restarts and overlapping view changes;
//! conformance to `tla/replication/Chain.tla`; mutation testing. [Counterexamples](crate::counterexamples::chain) show
//! what it does not guarantee.

use crate::consensus::replicated_log::StateMachine;
use crate::replication::primary_backup::{Body, Call, InViews, Member, Scheme};
use crate::replication::view::View;
use stateright::actor::Id;

/// The layer that replicates the machine `M`.
pub type Chain<M> = InViews<M, Link>;

/// A member's position in the chain.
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
