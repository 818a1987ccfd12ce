//! Declarations of the parts of a state that a model's properties read.

use super::bounds::{History, Shareable};
use crate::check::Check;
use crate::system::Reads;
use stateright::actor::ActorModel;

impl<A: Shareable, C: Clone + Sync, H: History> Check<'_, ActorModel<A, C, H>> {
    /// Declares that a property reads only one part of the state, so that it is evaluated once per distinct value of
    /// that part instead of once per state. [`Reads::Processes`] covers the actors' states, timers, choices and
    /// storage. [`Reads::Messages`] covers the network, except for its last delivered message.
    ///
    /// The checker validates the declaration on a sample of states, which includes every value of each actor, message
    /// and history. A property that depends on a combination of them can escape it, so the report lists the declaration
    /// as an assumption. Remove the declaration for a verdict without that assumption.
    ///
    /// ```
    /// # use synod::stateright;
    /// # use stateright::Expectation;
    /// # use stateright::actor::{Actor, ActorModel, Id, Network, Out};
    /// # use std::borrow::Cow;
    /// use synod::check::check;
    /// use synod::system::Reads;
    /// # struct Idle;
    /// # impl Actor for Idle {
    /// #     type Msg = ();
    /// #     type State = ();
    /// #     type Timer = ();
    /// #     type Random = ();
    /// #     type Storage = ();
    /// #     fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) {}
    /// # }
    /// # let model = ActorModel::new((), 0)
    /// #     .actor(Idle)
    /// #     .property(Expectation::Always, "nothing happens", |_, state| state.history == 0);
    ///
    /// check(&model).reads("nothing happens", Reads::History).verified();
    /// ```
    ///
    /// # Panics
    ///
    /// Panics if the model has no such property, or if the property gives different results for two states that agree
    /// on the declared part. The panic occurs when the check runs.
    pub fn reads(mut self, property: &str, reads: Reads) -> Self {
        self.reads.push((property.to_string(), reads));
        self
    }
}
