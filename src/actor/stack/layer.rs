//! Layers: algorithms that stand on another module.

use super::Outputs;
use crate::event::Data;
use stateright::actor::Id;
use std::marker::{Send, Sync};

/// An algorithm that stands on another: the events that it exchanges with the application above and with the module
/// below, and a handler for each.
///
/// The contract is that of an actor (see [`Module`](crate::event::Module)): outputs depend on the arguments alone, ids
/// are 0 … n-1, and saved values are durable before anything of the same step leaves the process.
///
/// Outputs take effect when the handler has returned, in their order. A request to the module below is handled in the
/// same step, after the handler; so are the indications with which it answers.
///
/// # Examples
///
/// The [module documentation](super) has a layer that keeps a state. This one saves, and has a timer: it broadcasts the
/// number of its incarnation when it starts, and again every second.
///
/// ```
/// use std::time::Duration;
/// use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort};
/// use synod::check::check;
/// use synod::stack::{Layer, Outputs, Stack};
/// use synod::stateright::actor::Id;
/// use synod::system::{Limit, Network, Observation, System};
///
/// #[derive(Clone)]
/// struct Present;
///
/// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// struct Again; // the name of the timer
///
/// impl Present {
///     fn call(&self, incarnation: u64, out: &mut Outputs<Self>) {
///         out.request(Broadcast(incarnation));
///         out.set_timer(Again, Duration::from_secs(1)..Duration::from_secs(1));
///     }
/// }
///
/// impl Layer for Present {
///     type Request = (); // nothing is asked of it
///     type Indication = (Id, u64); // who was heard, and in which incarnation
///     type RequestBelow = Broadcast<u64>;
///     type IndicationBelow = Deliver<u64>;
///     type State = u64; // the incarnation
///     type Storage = u64;
///     type Timer = Again;
///     type Random = ();
///
///     fn on_start(&self, _me: Id, stored: Option<&u64>, out: &mut Outputs<Self>) -> u64 {
///         let incarnation = stored.map_or(1, |last| last + 1);
///         out.save(incarnation); // durable before the broadcast leaves
///         self.call(incarnation, out);
///         incarnation
///     }
///
///     fn on_request(&self, _me: Id, _state: &mut u64, (): (), _out: &mut Outputs<Self>) {}
///
///     fn on_indication(&self, _me: Id, _state: &mut u64, below: Deliver<u64>, out: &mut Outputs<Self>) {
///         out.indicate((below.sender, below.payload));
///     }
///
///     fn on_timeout(&self, _me: Id, state: &mut u64, _timer: &Again, out: &mut Outputs<Self>) {
///         self.call(*state, out);
///     }
/// }
///
/// // Two processes on a network that does anything, of which one crashes and recovers: no incarnation comes back.
/// let system = System::new(vec![Stack::new(Present, BestEffort::new(2)); 2])
///     .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
///     .crash_recovery(1)
///     .observing(0, |heard, seen| {
///         if let Observation::Indication { indication: (_, incarnation), .. } = seen {
///             *heard = (*heard).max(*incarnation);
///         }
///     })
///     .always("at most two incarnations").history(|heard| *heard <= 2)
///     .sometimes("the second is heard").history(|heard| *heard == 2);
/// check(&system).verified();
/// ```
pub trait Layer: Sized + Send + Sync + 'static {
    /// A request of the application above to the layer.
    type Request: Data;
    /// An indication of the layer to the application above.
    type Indication: Data;
    /// A request of the layer to the module below.
    type RequestBelow: Data;
    /// An indication of the module below to the layer.
    type IndicationBelow: Data;
    /// The state of the layer.
    type State: Data;
    /// The part of the state that must survive a crash.
    type Storage: Data;
    /// The timers of the layer, by name.
    type Timer: Data;
    /// The values among which the layer may choose at random.
    type Random: Data;

    /// Starts the layer, or restarts it with what it had saved last. The module below has started already; its
    /// indications from starting come after this.
    fn on_start(&self, me: Id, stored: Option<&Self::Storage>, out: &mut Outputs<Self>) -> Self::State;

    /// Handles a request of the application above.
    fn on_request(&self, me: Id, state: &mut Self::State, request: Self::Request, out: &mut Outputs<Self>);

    /// Handles an indication of the module below.
    fn on_indication(
        &self,
        me: Id,
        state: &mut Self::State,
        indication: Self::IndicationBelow,
        out: &mut Outputs<Self>,
    );

    /// Handles a timer of the layer that has run out. By default, does nothing.
    fn on_timeout(&self, _me: Id, _state: &mut Self::State, _timer: &Self::Timer, _out: &mut Outputs<Self>) {}

    /// Handles a random choice that the layer has asked for. By default, does nothing.
    fn on_random(&self, _me: Id, _state: &mut Self::State, _value: &Self::Random, _out: &mut Outputs<Self>) {}

    /// Returns the name of the layer for people, such as "Causal order".
    fn name(&self) -> String {
        String::new()
    }
}
