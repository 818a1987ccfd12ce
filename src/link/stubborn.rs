//! Stubborn links: the sender retransmits each message forever, and the receiver delivers every copy that arrives.
//!
//! They are the simplest way to overcome message loss.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::link::{Send, stubborn::StubbornLinks};
//!
//! let mut cluster = Cluster::new(vec![StubbornLinks::new(); 2]);
//! cluster.request(0, Send { to: 1.into(), message: "tea" });
//! cluster.in_flight.clear(); // The first transmission is lost.
//! cluster.run_for(Duration::from_secs(1));
//! assert!(cluster.indications(1).len() > 1);
//! ```
//!
//! **Guarantees**:
//!
//! - `no creation`: a message is delivered only if its sender sent it.
//! - `message 1 is redelivered`, `message 2 is redelivered`: a message from a correct process to a correct process is
//!   delivered infinitely often (stubborn delivery), whether it is the sender's first message or a later one.
//! - `reliable delivery`: in particular, such a message is eventually delivered.
//!
//! **Model**: processes that crash and may restart, which ends their retransmissions; fair-loss links, which may lose,
//! duplicate and reorder messages, but eventually deliver a message that is retransmitted forever.
//!
//! **When to use them.** Most applications need [perfect links](super::perfect), which stop retransmitting an
//! acknowledged message and tolerate restarts. Stubborn links suit idempotent messages that should be repeated
//! indefinitely, such as the current state of a sensor. They also show how little reliable delivery takes: with
//! [`deduplication`](super::deduplication) on top, each message is delivered exactly once.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.3.1, which states the guarantees and
//! no algorithm. The module has no protocol of its own: the sender only repeats each message, and the receiver neither
//! replies nor keeps state.
//!
//! **Cost** of a message: one copy per [`INTERVAL`], and a timer that runs forever. So the load grows with every
//! message ever sent. Nothing is saved. Behind a backlog, the TCP transport drops a copy while an earlier one is in
//! flight.
//!
//! **Checked by** systems of two processes, with losses and a crash; conformance of each message's first delivery to
//! `tla/broadcast/Delivery.tla`; and mutation testing. [Counterexamples](crate::counterexamples::stubborn) show what it
//! does not guarantee.

#![doc(alias = "retransmit forever")]

use crate::event::{Data, Emit, Event};
use crate::link::{Deliver, Send};
use crate::link_model::{self, Links};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// The default of [`StubbornLinks::interval`].
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// One process's stubborn links to all processes, for messages `M`.
///
/// ```
/// use synod::check::check;
/// use synod::link::{Send, stubborn::StubbornLinks};
/// use synod::stateright::actor::Id;
/// use synod::system::{Network, Observation, Script, System};
///
/// // The history is 0 until the temperature is heard, and then alternates between 1 and 2.
/// let system = System::new(vec![StubbornLinks::new(); 2])
///     .network(Network::unordered().fair_loss().copies(1))
///     .script(0, Script::at_any_time([Send { to: Id::from(1), message: "21 °C" }]))
///     .observing(0_u8, |heard, seen| if let Observation::Indication { .. } = seen { *heard = *heard % 2 + 1 })
///     .always_possibly("it is heard once more").history(|heard| *heard == 1)
///     .sometimes("it is heard twice").history(|heard| *heard == 2);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct StubbornLinks<M> {
    interval: Range<Duration>,
    messages: PhantomData<fn() -> M>,
}

impl<M> StubbornLinks<M> {
    /// Creates the links of one process, which retransmit each message every [`INTERVAL`].
    pub fn new() -> Self {
        StubbornLinks { interval: INTERVAL, messages: PhantomData }
    }

    /// Sets the retransmission interval.
    pub fn interval(self, interval: Range<Duration>) -> Self {
        StubbornLinks { interval, ..self }
    }
}

impl<M> Default for StubbornLinks<M> {
    fn default() -> Self {
        StubbornLinks::new()
    }
}

impl<M: Data> Actor for StubbornLinks<M> {
    type Msg = Event<Send<M>, Deliver<M>, M>;
    type State = ();
    type Storage = ();
    /// The message to retransmit when the timer fires.
    type Timer = Send<M>;
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) {
        link_model::provide(Links::LOSSLESS, out);
    }

    fn on_msg(&self, id: Id, _state: &mut Cow<()>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(send) => self.send(send, out),
            Event::Wire(message) => out.indicate(id, Deliver { from, message }),
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, _id: Id, _state: &mut Cow<()>, again: &Send<M>, out: &mut Out<Self>) {
        self.send(again.clone(), out);
    }

    fn name(&self) -> String {
        "Stubborn links".to_string()
    }
}

impl<M: Data> StubbornLinks<M> {
    fn send(&self, send: Send<M>, out: &mut Out<Self>) {
        out.wire(send.to, send.message.clone());
        out.set_timer(send, self.interval.clone());
    }
}
