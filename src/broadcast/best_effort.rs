//! Best-effort broadcast: the sender sends the message directly to every process.
//!
//! Use it where senders do not crash, or as the base of a stronger broadcast.
//!
//! ```
//! use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort};
//! use synod::by_hand::Cluster;
//!
//! let mut cluster = Cluster::new(vec![BestEffort::new(3); 3]);
//! cluster.request(0, Broadcast("tea"));
//! cluster.crash(0);
//! cluster.settle_but(|_, to| to == 2); // The crash interrupts the broadcast.
//! assert_eq!(cluster.indications(1), [Deliver { sender: 0.into(), payload: "tea" }]);
//! assert_eq!(cluster.indications(2), []);
//! ```
//!
//! **Guarantees**:
//!
//! - `validity`: if a correct process broadcasts a message, every correct process delivers it.
//! - `no duplication`: a process delivers a message at most once.
//! - `no creation`: a message that is delivered with sender s was broadcast by s.
//!
//! It does not guarantee agreement: a sender that crashes during a broadcast may reach only some processes.
//!
//! **Model**: asynchronous processes that crash and may restart, and [perfect links](crate::link::perfect). Any number
//! of processes may crash.
//!
//! **Faults**: crash, restart, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3; lecture notes after Cachin, Guerraoui
//! and Rodrigues (Bern 2020), §7.2.
//!
//! **Cost** of a broadcast among n processes: n-1 messages and one message delay. There is no state, and nothing is
//! saved.
//!
//! **Checked by** systems of two to four processes, with crashes, losses, duplicates and partitions; conformance of its
//! steps to `tla/broadcast/BestEffort.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::best_effort) show what it does not guarantee.

#![doc(alias("BEB", "basic broadcast"))]

use crate::broadcast::{Broadcast, Deliver};
use crate::event::{Data, Emit, Event, processes};
use crate::link_model::{self, Links};
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A process that runs best-effort broadcast for payloads `P`.
#[derive(Clone, Debug)]
pub struct BestEffort<P> {
    processes: usize,
    payloads: PhantomData<fn() -> P>,
}

impl<P> BestEffort<P> {
    /// Creates one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        BestEffort { processes, payloads: PhantomData }
    }
}

/// A message between processes: a payload that its sender broadcasts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Message<P>(pub P);

impl<P: Data> Actor for BestEffort<P> {
    type Msg = Event<Broadcast<P>, Deliver<P>, Message<P>>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) {
        link_model::assume("best_effort", Links::PERFECT, out);
    }

    fn on_msg(&self, id: Id, _state: &mut Cow<()>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Broadcast(payload)) => {
                out.wire_all(processes(self.processes), &Message(payload));
            }
            Event::Wire(Message(payload)) => {
                out.indicate(id, Deliver { sender: from, payload });
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Best-effort broadcast".to_string()
    }
}
