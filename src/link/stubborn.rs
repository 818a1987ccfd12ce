//! Stubborn links: a message is sent again and again, for ever, and delivered each time that a copy arrives.
//!
//! **Guarantees** stubborn delivery: a message from a correct process to a correct process is delivered infinitely often. No creation.
//!
//! **Model**: processes that crash, and may restart, which ends their retransmissions; fair-loss links: they may lose, duplicate and reorder, but of a message that is sent again
//! and again some copy arrives.
//!
//! **When to use which.** For applications there are [perfect links](super::perfect): they stop when a message is acknowledged, and bear
//! recoveries. Stubborn links are for what may arrive any number of times and has no end, such as the present state of a sensor, and for
//! whoever wants to see how little reliable delivery takes: with [`once`](super::once) on them, each message is delivered once.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.3.1, which states the guarantees and no algorithm.
//!
//! **Cost** of a message: a copy for each [`INTERVAL`], and a timer that never ends. Nothing is saved. So the load
//! grows with every message that was ever sent. Behind a backlog, the TCP transport drops a copy while an earlier one
//! is in flight.
//!
//! **Checked by** systems of two processes, with losses and a stop; the first delivery of each message against
//! `tla/broadcast/Delivery.tla`; errors put into its source, each of which must be noticed. `docs/runs/stubborn.md` shows what it does not
//! guarantee.

use crate::event::{Data, Emit, Event};
use crate::link::{Deliver, Send};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// The time until a message is sent again, unless [`StubbornLinks::interval`] sets another.
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// A process's ends of its links to all others, for messages `M`.
///
/// ```
/// use synod::check::check;
/// use synod::link::{Send, stubborn::StubbornLinks};
/// use synod::stateright::actor::Id;
/// use synod::system::{Network, Observation, Script, System};
///
/// // Whether the temperature was heard an odd number of times.
/// let system = System::new(vec![StubbornLinks::new(); 2])
///     .network(Network::unordered().fair_loss().copies(1))
///     .script(0, Script::at_any_time([Send { to: Id::from(1), message: "21 °C" }]))
///     .observing(false, |odd, seen| *odd ^= matches!(seen, Observation::Indication { .. }))
///     .always_possibly("it is heard once more").history(|odd| *odd)
///     .sometimes("it is heard twice").history(|odd| !odd);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct StubbornLinks<M> {
    interval: Range<Duration>,
    messages: PhantomData<fn() -> M>,
}

impl<M> StubbornLinks<M> {
    /// Creates the links of one process, which send each message again after [`INTERVAL`].
    pub fn new() -> Self {
        StubbornLinks { interval: INTERVAL, messages: PhantomData }
    }

    /// Sets the time until a message is sent again.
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
    /// What is sent again when the timer fires.
    type Timer = Send<M>;
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) {}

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
