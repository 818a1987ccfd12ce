//! Plain links: the network as it is, as a module.
//!
//! Layers and actors that stand on links stand on these where the links need do nothing: where the network is as they want it, or
//! where they bear it as it is. An actor over plain links does what it does by itself.
//!
//! **Guarantees** no creation, and of all else what the network has: reliable delivery if it loses nothing, no duplication if it
//! duplicates nothing, order if it keeps the order.
//!
//! **Model**: any processes, any network. Between a loss and a copy that is sent again stands whoever uses the links.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3, slide 33.
//!
//! **Cost** of a message: itself, and one message delay. No state, nothing saved.
//!
//! **Checked by** systems of two processes, with losses and duplicates; what they deliver against `tla/broadcast/Delivery.tla`;
//! errors put into its source, each of which must be noticed. `docs/runs/plain.md` shows what the network does not guarantee.

use crate::event::{Data, Emit, Event};
use crate::link::{Deliver, Send};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A process's ends of its links to all others, for messages `M`, with nothing between them and the network.
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort};
/// use synod::check::check;
/// use synod::event::Module;
/// use synod::link::plain::PlainLinks;
/// use synod::stack::linked;
/// use synod::system::{Script, System};
///
/// fn states<A: Module<Request = Broadcast<u8>, Indication = Deliver<u8>> + Clone>(process: A) -> u64 {
///     let system = System::new(vec![process; 3]).script(0, Script::at_any_time([Broadcast(7), Broadcast(8)]));
///     check(&system).verified().unique
/// }
/// assert_eq!(states(linked(BestEffort::new(3), PlainLinks::new())), states(BestEffort::new(3)));
/// ```
#[derive(Clone, Debug)]
pub struct PlainLinks<M> {
    messages: PhantomData<fn() -> M>,
}

impl<M> PlainLinks<M> {
    /// Creates the links of one process.
    pub fn new() -> Self {
        PlainLinks { messages: PhantomData }
    }
}

impl<M> Default for PlainLinks<M> {
    fn default() -> Self {
        PlainLinks::new()
    }
}

impl<M: Data> Actor for PlainLinks<M> {
    type Msg = Event<Send<M>, Deliver<M>, M>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) {}

    fn on_msg(&self, id: Id, _state: &mut Cow<()>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Send { to, message }) => out.wire(to, message),
            Event::Wire(message) => out.indicate(id, Deliver { from, message }),
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Plain links".to_string()
    }
}
