//! Plain links: the bare network, wrapped as a module.
//!
//! Use them below a layer or actor that needs links, when the network already has the required properties or the
//! algorithm tolerates its faults. An actor behaves the same over plain links as without them. On a lossy network these
//! are fair-loss links.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::link::{Deliver, Send, fair_loss::FairLossLinks};
//!
//! let mut cluster = Cluster::new(vec![FairLossLinks::new(); 2]);
//! cluster.request(0, Send { to: 1.into(), message: "tea" });
//! cluster.in_flight.clear(); // The message is lost, and is not retransmitted.
//! cluster.request(0, Send { to: 1.into(), message: "coffee" });
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(1), [Deliver { from: 0.into(), message: "coffee" }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `no creation`: a message is delivered only if its sender sent it.
//! - `reliable delivery`: if the network loses nothing, a message from a correct process to a correct process is
//!   eventually delivered.
//! - `no duplication`: if the network duplicates nothing, a message is delivered at most once.
//! - `FIFO order`: if the network does not reorder, the messages of one sender are delivered in the order in which they
//!   were sent.
//!
//! **Model**: any processes and any network. Retransmission is up to the user of the links.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3, slide 33. The module has no protocol
//! of its own: it passes each message to the network unchanged.
//!
//! **Cost** of a message: one message and one message delay. There is no state, and nothing is saved.
//!
//! **Checked by** systems of two processes, with losses and duplicates; conformance of the deliveries to
//! `tla/broadcast/Delivery.tla`; and mutation testing. [Counterexamples](crate::counterexamples::fair_loss) show what
//! it does not guarantee.

#![doc(alias = "fair-loss links")]

use crate::event::{Data, Emit, Event};
use crate::link::{Deliver, Send};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// One process's links to all processes, which pass messages `M` straight to the network.
///
/// ```
/// use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort};
/// use synod::check::check;
/// use synod::event::Module;
/// use synod::link::fair_loss::FairLossLinks;
/// use synod::stack::linked;
/// use synod::system::{Script, System};
///
/// fn states<A: Module<Request = Broadcast<u8>, Indication = Deliver<u8>> + Clone>(process: A) -> u64 {
///     let system = System::new(vec![process; 3]).script(0, Script::at_any_time([Broadcast(7), Broadcast(8)]));
///     check(&system).verified().unique
/// }
/// assert_eq!(states(linked(BestEffort::new(3), FairLossLinks::new())), states(BestEffort::new(3)));
/// ```
#[derive(Clone, Debug)]
pub struct FairLossLinks<M> {
    messages: PhantomData<fn() -> M>,
}

impl<M> FairLossLinks<M> {
    /// Creates the links of one process.
    pub fn new() -> Self {
        FairLossLinks { messages: PhantomData }
    }
}

impl<M> Default for FairLossLinks<M> {
    fn default() -> Self {
        FairLossLinks::new()
    }
}

impl<M: Data> Actor for FairLossLinks<M> {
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
