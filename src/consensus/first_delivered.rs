//! Consensus from total order broadcast: every process broadcasts its proposal and decides the first one delivered.
//!
//! Use it to agree on one value in a system that already has such a broadcast.
//!
//! ```
//! use synod::consensus::{Decide, Propose, first_delivered::FirstDelivered};
//! use synod::{broadcast::sequencer::Sequencer, by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(FirstDelivered::new(), Sequencer::new(3)); 3]);
//! cluster.request(1, Propose("tea"));
//! cluster.request(2, Propose("coffee"));
//! cluster.settle();
//! assert!((0..3).all(|id| cluster.indications(id) == [Decide("tea")]));
//! ```
//!
//! **Guarantees**:
//!
//! - `agreement`: no two processes decide different values.
//! - `validity`: a decided value was proposed.
//! - `integrity`: a process decides at most once.
//! - `termination`: once the underlying broadcast delivers a proposal, every process decides.
//!
//! **Model**: that of the underlying broadcast, which must provide total order; crash-stop processes.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 6.1, shows that consensus and total order
//! broadcast are equivalent. This module builds consensus from the broadcast. It has no protocol of its own: every
//! message between processes is the broadcast's, and a process only decides its first delivery.
//!
//! **Cost**: one broadcast per proposal. No storage writes.
//!
//! **Checked by** systems of two and three processes on two broadcast algorithms, with crashes; conformance of their
//! requests and indications to `tla/consensus/Consensus.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::first_delivered) show what it does not guarantee.

use crate::broadcast::{Broadcast, Deliver};
use crate::consensus::{Decide, Propose};
use crate::event::Data;
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;
use std::marker::PhantomData;

/// A layer that provides consensus on values `V` over any total order broadcast.
///
/// ```
/// use synod::broadcast::sequencer::Sequencer;
/// use synod::check::check;
/// use synod::consensus::{Decide, Propose, first_delivered::FirstDelivered};
/// use synod::stack::Stack;
/// use synod::system::{Network, Observation, Script, System};
///
/// let system = System::new(vec![Stack::new(FirstDelivered::new(), Sequencer::new(3)); 3])
///     .network(Network::fifo())
///     .script(1, Script::at_any_time([Propose("tea")]))
///     .script(2, Script::at_any_time([Propose("coffee")]))
///     .observing(Vec::new(), |decided, seen| {
///         if let Observation::Indication { indication: Decide(value), .. } = seen {
///             decided.push(*value);
///         }
///     })
///     .finally("tea for all, or coffee").history(|decided| *decided == ["tea"; 3] || *decided == ["coffee"; 3]);
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct FirstDelivered<V> {
    values: PhantomData<fn() -> V>,
}

impl<V> FirstDelivered<V> {
    /// Creates the layer of one process.
    pub fn new() -> Self {
        FirstDelivered { values: PhantomData }
    }
}

impl<V> Default for FirstDelivered<V> {
    fn default() -> Self {
        FirstDelivered::new()
    }
}

impl<V: Data> Layer for FirstDelivered<V> {
    type Request = Propose<V>;
    type Indication = Decide<V>;
    type RequestBelow = Broadcast<V>;
    type IndicationBelow = Deliver<V>;
    /// Whether the process has decided.
    type State = bool;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> bool {
        out.assume_crash_stop("first_delivered");
        false
    }

    fn on_request(&self, _me: Id, _has_decided: &mut bool, Propose(value): Propose<V>, out: &mut Outputs<Self>) {
        out.request(Broadcast(value));
    }

    fn on_indication(&self, _me: Id, has_decided: &mut bool, message: Deliver<V>, out: &mut Outputs<Self>) {
        // Without this: mutant decides_every_proposal.
        if !*has_decided {
            *has_decided = true;
            out.indicate(Decide(message.payload));
        }
    }

    fn name(&self) -> String {
        "Consensus by total order".to_string()
    }
}
