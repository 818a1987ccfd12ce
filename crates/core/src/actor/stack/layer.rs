//! Layers: algorithms that use another module.
//!
//! A layer names the requests and indications of that module, not its type, so it works on any such module.

use super::Outputs;
use crate::event::Data;
use stateright::actor::Id;
use std::marker::{Send, Sync};

/// An algorithm that uses another module. It declares the events that it exchanges with the application above and the
/// module below, and has a handler for each.
///
/// The contract is that of [`Module`](crate::event::Module): outputs depend only on the arguments, IDs are 0 to n-1,
/// and a save is durable before any other output of its step leaves the process.
///
/// Outputs take effect in order, after the handler returns. Requests to the module below, and the indications that they
/// cause, are handled in the same step.
///
/// # Examples
///
/// The [module documentation](super) shows a layer with state. This one has storage and a timer: it broadcasts its
/// incarnation number when it starts, and then once per second.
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
///     type Request = (); // it takes no requests
///     type Indication = (Id, u64); // a sender and its incarnation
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
/// // Two processes on a network that loses and duplicates. One of them may crash and recover.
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
    /// A request from the application to the layer.
    type Request: Data;
    /// An indication from the layer to the application.
    type Indication: Data;
    /// A request from the layer to the module below.
    type RequestBelow: Data;
    /// An indication from the module below to the layer.
    type IndicationBelow: Data;
    /// The state of the layer.
    type State: Data;
    /// The part of the state that must survive a crash.
    type Storage: Data;
    /// The names of the layer's timers.
    type Timer: Data;
    /// The values among which the layer may choose at random.
    type Random: Data;

    /// Starts the layer, or restarts it from its last save. The module below has already started; the layer receives
    /// that module's initial indications after this call.
    fn on_start(&self, me: Id, stored: Option<&Self::Storage>, out: &mut Outputs<Self>) -> Self::State;

    /// Handles a request from the application.
    fn on_request(&self, me: Id, state: &mut Self::State, request: Self::Request, out: &mut Outputs<Self>);

    /// Handles an indication from the module below.
    fn on_indication(
        &self,
        me: Id,
        state: &mut Self::State,
        indication: Self::IndicationBelow,
        out: &mut Outputs<Self>,
    );

    /// Handles the expiry of one of the layer's timers. Does nothing by default.
    fn on_timeout(&self, _me: Id, _state: &mut Self::State, _timer: &Self::Timer, _out: &mut Outputs<Self>) {}

    /// Handles the result of a random choice that the layer asked for. Does nothing by default.
    fn on_random(&self, _me: Id, _state: &mut Self::State, _value: &Self::Random, _out: &mut Outputs<Self>) {}

    /// Returns the display name of the layer, such as "Causal order".
    fn name(&self) -> String {
        String::new()
    }
}
