//! Primary-backup replication: the primary applies a command, sends it to the backups, and responds once all have
//! acknowledged it. It is a layer on FIFO links.
//!
//! Use it to tolerate f crashes with f+1 replicas, if another service decides the membership.
//!
//! ```
//! use synod::replication::view::{Indication, Request, View};
//! use synod::service::key_value::{Command, Condition, KeyValue, Output};
//! use synod::{
//!     by_hand::Cluster, link::perfect::PerfectLinks, replication::primary_backup::PrimaryBackup, stack::Stack,
//! };
//!
//! let member = PrimaryBackup::new(2, View::new(0, [0, 1]), KeyValue::default())?;
//! let mut cluster = Cluster::new(vec![Stack::new(member, PerfectLinks::new().in_order()); 2]);
//! let command = Command::Put { key: "x".into(), value: "tea".into(), condition: Condition::Always };
//! cluster.request(0, Request::Apply { number: 1, command });
//! cluster.settle();
//! cluster.crash(0);
//! cluster.request(1, Request::View(View::new(1, [1]))); // The backup takes over.
//! cluster.request(1, Request::Read { number: 2, query: Command::Get { key: "x".into() } });
//! assert!(matches!(cluster.indications(1).last(), Some(Indication::Answered(2, Output::Holds(Some(_))))));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: the state machine is linearizable, and tolerates the crash of all members but one.
//! - `termination`: requests get a response in any view whose members are all up.
//!
//! **Model**: asynchronous processes; FIFO links, such as `PerfectLinks::new().in_order()`; [views](super::view) from
//! an external service. Replicas are kept in memory. A restarted process has no replica, and blocks its view until the
//! next view transfers the state to it or removes it. A process detects its restart from its storage, so a node needs a
//! store on disk. [`arbitration`] is such a service, and `examples/failover.rs` runs two members with it.
//!
//! **Faults**: crash, restart.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.2, definitions 2.4 and 2.5.
//!
//! **Cost** with k backups: a command takes 2k+2 messages and four message delays, and a read takes two. A primary that
//! has restarted confirms its view for each read, with k+1 more messages. A view change takes one write at each
//! process, and a state transfer to each backup with one message per [chunk](StateMachine::Part).
//!
//! **Deviations.** The source replaces the primary through a flag that is set once, and does not say what happens to a
//! command that only some backups have. Here views are numbered, and each starts with the state of its primary.
//!
//! **Bad input**: an invalid view is [reported](super::view::BadView). A process rejects requests beyond [`WINDOW`]
//! pending ones as busy.
//!
//! **Checked by** systems of up to three members and a client, with crashes, restarts and overlapping view changes;
//! conformance to `tla/replication/PrimaryBackup.tla`, which has no restarts; mutation testing.
//! [Counterexamples](crate::counterexamples::primary_backup) show what it does not guarantee.

#![doc(alias = "passive replication")]

pub mod arbitration;
mod member;
mod message;
mod process;
#[cfg(test)]
mod tests;

pub use member::{Member, Replica, Scheme};
pub use message::{Body, Call, Message, MessageOf};
pub use process::{InViews, Phase, State, WINDOW};

use crate::consensus::replicated_log::{StateMachine, Turn};
use crate::replication::view::View;
use stateright::actor::Id;
use std::collections::{BTreeMap, VecDeque};

/// The layer that replicates the machine `M`.
pub type PrimaryBackup<M> = InViews<M, Primary<M>>;

/// The primary's pending acknowledgments and responses. It is empty at a backup.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Primary<M: StateMachine> {
    /// The number of commands in this view.
    pub commands: u64,
    /// The number of commands that each backup has acknowledged, or `None` until it has the initial state.
    pub acknowledged: BTreeMap<Id, Option<u64>>,
    /// The responses that are held back, each with the number of commands that it depends on.
    pub held: VecDeque<(u64, Id, Turn, M::Output)>,
}

impl<M: StateMachine> Scheme<M> for Primary<M> {
    const NAME: &str = "Primary and backups";

    fn reader(view: &View) -> Id {
        view.members[0]
    }

    fn first(me: Id, view: &View) -> Self {
        let backups = view.members[1..].iter().filter(|_| me == Self::reader(view));
        Primary { commands: 0, acknowledged: backups.map(|backup| (*backup, Some(0))).collect(), held: VecDeque::new() }
    }

    fn on_joined(&mut self, member: &mut Member<'_, M, Self>) {
        for (backup, acknowledged) in &mut self.acknowledged {
            member.send_state(*backup);
            *acknowledged = None;
        }
        member.send(Self::reader(member.view), Body::Has(self.commands));
    }

    fn on_command(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>) {
        let (primary, output) = (Self::reader(member.view), member.replica.apply(&call));
        self.commands += 1;
        if member.me == primary {
            self.acknowledged.keys().for_each(|backup| member.send(*backup, Body::Apply(call.clone())));
            self.hold(&call, output, member);
        } else {
            member.send(primary, Body::Has(self.commands));
        }
    }

    fn on_read(&mut self, call: Call<M::Command>, member: &mut Member<'_, M, Self>) {
        self.hold(&call, member.replica.machine.read(&call.command), member);
    }

    fn on_has(&mut self, backup: Id, commands: u64, member: &mut Member<'_, M, Self>) {
        self.acknowledged.entry(backup).and_modify(|acknowledged| *acknowledged = Some(commands));
        self.release(member);
    }
}

impl<M: StateMachine> Primary<M> {
    fn hold(&mut self, call: &Call<M::Command>, output: M::Output, member: &mut Member<'_, M, Self>) {
        self.held.push_back((self.commands, call.client, call.turn, output));
        self.release(member);
    }

    /// Sends the held responses that no view change can undo.
    fn release(&mut self, member: &mut Member<'_, M, Self>) {
        let everywhere = self.acknowledged.values().copied().fold(Some(self.commands), Option::min);
        let count = self.held.partition_point(|(commands, ..)| Some(*commands) <= everywhere);
        for (_, client, turn, output) in self.held.drain(..count) {
            member.send(client, Body::Answer(turn, output));
        }
    }
}
