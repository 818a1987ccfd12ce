//! Gossip: a process that receives a message for the first time tells a few others, chosen at random.
//!
//! **Guarantees** no duplication and no creation; and that everyone delivers a message with a probability that depends on how
//! many processes there are, and how many each tells. Among four that tell two others each it is 8/9 while nobody stops, and 4/9 if
//! one stops that did not broadcast, at the worst moment. Neither validity nor agreement: it may be that nobody thinks of somebody.
//! (Who tells all others relays [eagerly](super::eager).)
//!
//! **Model**: asynchronous processes that crash for good; perfect links (they lose nothing that a correct process sends
//! to a correct one, and duplicate nothing; duplicates would do no harm).
//!
//! **Faults**: crash, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3.
//!
//! **Cost** of a broadcast among n processes that tell k others each: nk messages at most, and n-1 message delays at most. Nothing is
//! saved.
//!
//! **Deviations.** The source leaves open how others are chosen. Here they are chosen one after the other, so that each choice is one of
//! fewer than n.
//!
//! **Checked by** systems of three and four processes, with crashes, losses and duplicates; its steps against
//! `tla/broadcast/Delivery.tla`; errors put into its source, each of which must be noticed. `docs/runs/gossip.md` shows what it does
//! not guarantee.

use crate::broadcast::{Broadcast, Deliver, Message};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::received::Received;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

/// A process that broadcasts payloads `P` by gossip.
#[derive(Clone, Debug)]
pub struct Gossip<P> {
    processes: usize,
    listeners: usize,
    payloads: PhantomData<fn() -> P>,
}

impl<P> Gossip<P> {
    /// Creates one of `processes` processes, which tells each message to so many others, or to all if there are fewer.
    pub fn new(processes: usize, listeners: usize) -> Self {
        Gossip { processes, listeners: listeners.min(processes - 1), payloads: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State<P> {
    /// The number of messages that the process has broadcast.
    pub broadcast: u64,
    /// The messages that the process has delivered, by sender.
    pub delivered: BTreeMap<Id, Received>,
    /// The messages that the process is telling others, by sender and number, each with those who were told.
    pub telling: BTreeMap<(Id, u64), (Message<P>, BTreeSet<Id>)>,
}

/// A random choice: who is told of a message next.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Listener {
    /// The process that is told.
    pub id: Id,
    /// The sender of the message, and its number.
    pub message: (Id, u64),
}

impl<P: Data> Actor for Gossip<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = State<P>;
    type Storage = ();
    type Timer = ();
    type Random = Listener;

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<P> {
        crash_stop::assume("gossip", out);
        State { broadcast: 0, delivered: BTreeMap::new(), telling: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<P>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Broadcast(payload)) => {
                let message = Message { sender: id, sequence: state.broadcast, payload };
                state.broadcast += 1;
                self.receive(id, state, message, out);
            }
            Event::Wire(message) => self.receive(id, state, message, out),
            Event::Indication(_) => {}
        }
    }

    fn on_random(&self, id: Id, state: &mut Cow<State<P>>, listener: &Listener, out: &mut Out<Self>) {
        let state = state.to_mut();
        let (message, mut told) = state.telling.remove(&listener.message).expect("it is being told");
        out.wire(listener.id, message.clone());
        told.insert(listener.id);
        self.tell_another(id, state, message, told, out);
    }

    fn name(&self) -> String {
        "Gossip".to_string()
    }
}

impl<P: Data> Gossip<P> {
    /// Delivers a message and begins to tell others, unless it was delivered before.
    fn receive(&self, id: Id, state: &mut State<P>, message: Message<P>, out: &mut Out<Self>) {
        let Message { sender, sequence, payload } = message.clone();
        if state.delivered.entry(sender).or_default().insert(sequence) {
            self.tell_another(id, state, message, BTreeSet::new(), out);
            out.indicate(id, Deliver { sender, payload });
        }
    }

    /// Chooses one of those who were not told yet, unless enough were.
    fn tell_another(&self, id: Id, state: &mut State<P>, message: Message<P>, told: BTreeSet<Id>, out: &mut Out<Self>) {
        // Without this: mutant tells_too_few.
        if told.len() < self.listeners {
            let about = (message.sender, message.sequence);
            let left = others(self.processes, id).filter(|other| !told.contains(other));
            let key = format!("message {} of p{}", about.1, usize::from(about.0));
            out.choose_random(key, left.map(|id| Listener { id, message: about }).collect());
            state.telling.insert(about, (message, told));
        }
    }
}
