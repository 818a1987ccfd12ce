//! Declarations of the parts of a state that a model's properties read.

use super::{History, Shareable};
use crate::check::Check;
use crate::system::Reads;
use stateright::actor::ActorModel;

impl<A: Shareable, C: Clone + Sync, H: History> Check<'_, ActorModel<A, C, H>> {
    /// Declares that a property reads only one part of a state. Then it is evaluated once for each value of that part,
    /// and not once for each state. [`Reads::Processes`] means the actors' states, timers, choices and storages, and
    /// [`Reads::Messages`] the network, without the message that it delivered last.
    ///
    /// The declaration is tested on a sample of the states.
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
    /// The check panics when the model has no such property, and when a property's verdict differs between two states
    /// that agree on the declared part.
    pub fn reads(mut self, property: &str, reads: Reads) -> Self {
        self.reads.push((property.to_string(), reads));
        self
    }
}
