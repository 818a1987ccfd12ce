//! Primary and backups, as a layer on FIFO links: the primary applies a command, sends it to the backups, and answers when all have it.
//!
//! **Guarantees** a linearizable state machine, of which all members but one may stop. Requests are answered in a view whose members are up.
//!
//! **Model**: asynchronous processes; FIFO links, such as `PerfectLinks::new().in_order()`; [views](super::view) from outside. Copies are
//! in memory. A process that restarts has none, and holds up its view until the next one gives it one or leaves it out. It knows of the
//! restart from its store, so a node needs one on disk. `examples/failover.rs` runs two.
//!
//! **Faults**: crash, restart.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.2, definitions 2.4 and 2.5.
//!
//! **Cost** with k backups: a command takes 2k+2 messages in four delays, and a read two. A primary that has
//! restarted confirms its view for each read, with k+1 more messages. A view takes a write at each process, and the
//! whole state for each backup, a message for each [part](StateMachine::Part).
//!
//! **Deviations.** The source replaces the primary by a flag that is set once, and does not say what becomes of a command that only some
//! backups have. Here views have numbers, and each begins with the state of its primary.
//!
//! **Bad input**: a view that cannot work is [named](super::view::BadView).
//!
//! **Checked by** systems of two and three members and a client, with stops and changes of view; what their applications see against
//! `tla/register/Histories.tla`; errors put into its source, each of which must be noticed. `docs/runs/primary_backup.md` shows what it
//! does not guarantee.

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

/// What a primary waits for. At a backup it is empty.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Primary<M: StateMachine> {
    /// The number of commands in this view.
    pub commands: u64,
    /// For each backup, the number of those that it has; none before it has the state.
    pub acknowledged: BTreeMap<Id, Option<u64>>,
    /// The answers, each after the number of commands on which it rests.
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

    /// Gives the answers that no change of view can take back.
    fn release(&mut self, member: &mut Member<'_, M, Self>) {
        let everywhere = self.acknowledged.values().copied().fold(Some(self.commands), Option::min);
        let count = self.held.partition_point(|(commands, ..)| Some(*commands) <= everywhere);
        for (_, client, turn, output) in self.held.drain(..count) {
            member.send(client, Body::Answer(turn, output));
        }
    }
}
