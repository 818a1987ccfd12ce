//! Links over shared memory: each link is a register (a *cell*) that holds all messages ever sent on it. The sender
//! writes the cell, and the receiver polls it.
//!
//! The construction shows that shared memory is at least as strong as message passing, for any number of crashes. So an
//! impossibility result for shared memory also holds for networks.
//!
//! ```
//! use std::time::Duration;
//! use synod::link::{Deliver, Send, mailbox::Mailboxes};
//! use synod::{by_hand::Cluster, shared_memory::single_copy::SingleCopy, stack::Stack};
//!
//! let mailboxes = Mailboxes::new(3, Duration::from_millis(100));
//! let mut cluster = Cluster::new(vec![Stack::new(mailboxes, SingleCopy::cells(2.into())); 3]);
//! cluster.request(0, Send { to: 1.into(), message: "tea" });
//! cluster.settle();
//! cluster.crash(0); // The message is in its cell, at process 2.
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(1), [Deliver { from: 0.into(), message: "tea" }]);
//! ```
//!
//! **Guarantees**, as long as the cells respond:
//!
//! - `no duplication`: a message is delivered at most once.
//! - `no creation`: a message is delivered only if its sender sent it.
//! - `FIFO order`: the messages of one sender are delivered in the order in which they were sent.
//! - `reliable delivery`: a message from a correct process to a correct process is eventually delivered.
//! - `every message in a cell is delivered`: a message that has reached its cell is delivered even if its sender
//!   crashes.
//!
//! **Model**: crash-stop processes; atomic [cells](crate::shared_memory), keyed by sender and receiver.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23, the simulation of networks by shared memory.
//!
//! **Cost** of a message: at most one cell write, as large as all messages of the link together. Each process reads one
//! cell per peer and polling interval, even when no messages are sent.
//!
//! **Bounds.** Cells are never trimmed, so the algorithm suits only short runs: on a node, it stops working once a cell
//! exceeds the transport's limit on a message.
//!
//! **Deviations.** In the source a write is instantaneous. Here messages that are sent during a write wait for the next
//! one, and a message to the sender itself is delivered at once.
//!
//! **Checked by** systems of two and three processes on a single copy, with crashes; conformance of every step to
//! `tla/link/Mailbox.tla`, which refines `tla/broadcast/Delivery.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::mailbox) show what it does not guarantee.

#![doc(alias("links over shared memory", "network simulation"))]

use crate::event::{Data, others};
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::register::{Access, Accessed, Request, found};
use crate::stack::{Keyed, Layer, Outputs};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::time::Duration;

/// A layer that implements links for messages `M` on cells. A cell has at most one pending access per process, and all
/// accesses have the request number 0.
#[derive(Clone, Debug)]
pub struct Mailboxes<M> {
    processes: usize,
    interval: Duration,
    messages: PhantomData<fn() -> M>,
}

impl<M> Mailboxes<M> {
    /// Creates the layer for one of `processes` processes, which waits for `interval` between two reads of a cell.
    pub fn new(processes: usize, interval: Duration) -> Self {
        Mailboxes { processes, interval, messages: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<M> {
    sent: BTreeMap<Id, Vec<M>>,
    /// For each receiver whose cell is being written, the number of messages in that write.
    pub writing: BTreeMap<Id, usize>,
    delivered: BTreeMap<Id, usize>,
}

impl<M: Data> Layer for Mailboxes<M> {
    type Request = Send<M>;
    type Indication = Deliver<M>;
    type RequestBelow = Access<(Id, Id), Vec<M>>;
    type IndicationBelow = Accessed<(Id, Id), Vec<M>>;
    type State = State<M>;
    type Storage = ();
    /// Polls the cell of this sender.
    type Timer = Id;
    type Random = ();

    fn on_start(&self, me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<M> {
        out.assume_crash_stop("mailbox");
        out.provide_links(Links::FIFO);
        others(self.processes, me).for_each(|from| out.set_timer(from, self.interval..self.interval));
        let delivered = others(self.processes, me).map(|from| (from, 0)).collect();
        State { sent: BTreeMap::new(), writing: BTreeMap::new(), delivered }
    }

    fn on_request(&self, me: Id, state: &mut State<M>, Send { to, message }: Send<M>, out: &mut Outputs<Self>) {
        if to == me {
            return out.indicate(Deliver { from: me, message });
        }
        state.sent.entry(to).or_default().push(message);
        // Without this: mutant overlapping_writes.
        if !state.writing.contains_key(&to) {
            state.write(me, to, out);
        }
    }

    fn on_timeout(&self, me: Id, _state: &mut State<M>, from: &Id, out: &mut Outputs<Self>) {
        out.request(Keyed::new((*from, me), Request::Read { number: 0 }));
    }

    fn on_indication(&self, me: Id, state: &mut State<M>, cell: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let ((from, to), messages) = (cell.key, found(cell).unwrap_or_default());
        if from == me {
            // Without this: mutant send_during_write_lost.
            if state.writing.remove(&to) != Some(state.sent[&to].len()) {
                state.write(me, to, out);
            }
        } else {
            let delivered = state.delivered.insert(from, messages.len()).unwrap_or(0);
            out.indicate_all(messages.into_iter().skip(delivered).map(|message| Deliver { from, message }));
            out.set_timer(from, self.interval..self.interval);
        }
    }

    fn name(&self) -> String {
        "Links over shared memory".to_string()
    }
}

impl<M: Data> State<M> {
    fn write(&mut self, me: Id, to: Id, out: &mut Outputs<Mailboxes<M>>) {
        let value = self.sent[&to].clone();
        self.writing.insert(to, value.len());
        out.request(Keyed::new((me, to), Request::Write { number: 0, value }));
    }
}
