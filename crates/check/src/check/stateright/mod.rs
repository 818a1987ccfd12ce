//! Checks stateright's own models, unchanged: [`check`](super::check()) accepts an [`ActorModel`] in place of
//! `.checker().spawn_bfs()`.
//!
//! ```
//! use stateright::Expectation;
//! use stateright::actor::{Actor, ActorModel, Id, Network, Out};
//! use std::borrow::Cow;
//! use synod::check::check;
//! # use synod::stateright;
//!
//! /// Counts what it hears. The first one says something to the second, twice.
//! struct Counter;
//!
//! impl Actor for Counter {
//!     type Msg = char;
//!     type State = u8;
//!     type Timer = ();
//!     type Random = ();
//!     type Storage = ();
//!
//!     fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
//!         if id == Id::from(0) {
//!             out.send(Id::from(1), 'a');
//!             out.send(Id::from(1), 'b');
//!         }
//!         0
//!     }
//!
//!     fn on_msg(&self, _: Id, heard: &mut Cow<u8>, _: Id, _: char, _: &mut Out<Self>) {
//!         *heard.to_mut() += 1;
//!     }
//! }
//!
//! let model = ActorModel::new((), ())
//!     .actors([Counter, Counter])
//!     .init_network(Network::new_unordered_nonduplicating([]))
//!     .property(Expectation::Always, "at most two", |_, state| *state.actor_states[1] <= 2);
//! // Nothing, `a`, `b`, or both have arrived.
//! check(&model).unique_states(4).verified();
//! ```
//!
//! # Differences from stateright
//!
//! The steps are those of `ActorModel`: every action that its `actions` returns, with the effect of its `next_state`.
//! State counts therefore match stateright's, unless its hash conflates different states (for example, two states that
//! differ in which of two actors has a timer set). This checker compares states by equality.
//!
//! A verdict means the same as for a [`System`](crate::system::System). An incomplete search proves nothing. A handler,
//! hook or property that panics violates "no panic", with a shortest counterexample.
//!
//! `Eventually` is checked on the complete state graph, so it is correct even where runs merge or cycle. It is violated
//! by a run that terminates or loops forever without the property ever holding. The only fairness assumption is that a
//! run continues while it can. A run in which messages are redelivered forever, or actors crash and recover forever, is
//! therefore a counterexample too. If no run violates the property but one leaves the boundary before it holds, the
//! property is undecided.
//!
//! # Cost
//!
//! Handlers and hooks run once per distinct local step, not once per state. A property is a function of the whole
//! state, so every state must be rebuilt to evaluate it. [`Check::reads`] avoids most of that work.

mod bounds;
mod cell;
mod models;
mod network;
mod reads;
mod rebuilt;
mod trace;

pub use bounds::{History, Shareable};

use super::engine::explore;
use super::model::{AnyModel, navigator};
use super::selection::Scope;
use super::subject::{Form, Inside, Subject};
use models::Models;
use stateright::actor::ActorModel;

#[cfg(doc)]
use super::Check;

impl<A: Shareable, C: Clone + Sync, H: History> Subject for ActorModel<A, C, H> {
    fn inside(&self) -> Inside<'_> {
        Inside(Form::Actors(Box::new(Models::new(self))))
    }
}

/// Returns the Explorer's access to a model, which searches it with this engine. This is not a stable interface.
#[doc(hidden)]
pub fn actor_navigator<A, C, H>(model: ActorModel<A, C, H>) -> Box<dyn AnyModel + Send>
where
    A: Shareable + 'static,
    C: Clone + Send + Sync + 'static,
    H: History + 'static,
{
    navigator(model, |model, options| {
        let models = Models::new(model);
        let report = explore(&models, options, &Scope { traces_all: true, ..Scope::default() }, false);
        let runs = (0..report.properties.len()).map(|property| models.take_run(property)).collect();
        (report, runs)
    })
}
