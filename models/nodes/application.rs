//! The applications of those algorithms that run a part of their application.

use crate::Payload;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::VecDeque;
use synod::consensus::raft::StateMachine;
use synod::event::{Emit, Event};
use synod::link::{Deliver, Send};

/// A state machine that counts its commands and keeps the latest ones. The empty command is a query.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ledger {
    head: Head,
    /// Gives snapshots a size: with commands of 64 kB they exceed the transport's frames.
    latest: VecDeque<(Head, Payload)>,
}

/// The number of commands that a [`Ledger`] keeps.
const KEPT: usize = 128;

/// The output of a [`Ledger`]: its position before the command. It is also a state machine by itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Head {
    /// The number of commands that were applied.
    pub commands: u64,
    /// The [number](Payload::number) of the last of them, or 0.
    pub last: u64,
}

impl Head {
    /// Applies a command or a query, and returns the position before it.
    pub fn apply(&mut self, command: &Payload) -> Head {
        let before = *self;
        if *command != Payload::default() {
            *self = Head { commands: self.commands + 1, last: command.number() };
        }
        before
    }
}

impl StateMachine for Ledger {
    type Command = Payload;
    type Output = Head;
    type Part = (Head, Payload);

    fn apply(&mut self, command: &Payload) -> Head {
        let before = self.head.apply(command);
        if before != self.head {
            self.latest.push_back((self.head, command.clone()));
            self.latest.drain(..self.latest.len().saturating_sub(KEPT));
        }
        before
    }

    fn snapshot(&self) -> Vec<Self::Part> {
        self.latest.iter().cloned().collect()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Self::Part>) {
        self.latest = parts.cloned().collect();
        self.head = self.latest.back().map(|(head, _)| *head).unwrap_or_default();
    }
}

/// The actor whose snapshots are taken. It sends messages on request and counts them. The field is the group size.
#[derive(Clone, Debug)]
pub struct Counting(pub usize);

/// The state of [`Counting`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Counts {
    /// The number of messages to each process.
    pub sent: Vec<u64>,
    /// The number of messages from each process.
    pub received: Vec<u64>,
}

impl Actor for Counting {
    type Msg = Event<Send<Payload>, Deliver<Payload>, Payload>;
    type State = Counts;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) -> Counts {
        Counts { sent: vec![0; self.0], received: vec![0; self.0] }
    }

    fn on_msg(&self, id: Id, counts: &mut Cow<Counts>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Send { to, message }) => {
                counts.to_mut().sent[usize::from(to)] += 1;
                out.wire(to, message);
            }
            Event::Wire(message) => {
                counts.to_mut().received[usize::from(from)] += 1;
                out.indicate(id, Deliver { from, message });
            }
            Event::Indication(_) => {}
        }
    }
}
