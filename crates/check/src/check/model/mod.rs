//! Checks any [`stateright::Model`]. Its states are opaque, so the engine's interning does not apply.
//!
//! [`search`] explores the states, which [`store`] holds. [`replay`] turns a run into text, and [`verdicts`] writes the
//! report.

mod index;
mod replay;
mod search;
mod store;
mod verdicts;

pub use replay::{ActionText, Replay, Visit};

use super::refused::unless_refused;
use super::subject::Form;
use super::{Check, Inside, Options, Refused, Report, Subject};
use crate::system::Kind;
use stateright::{Expectation, Model};
use std::fmt::Debug;
use std::hash::Hash;

/// Prepares a check of any stateright model, in place of `model.checker().spawn_bfs()`. For an `ActorModel`,
/// [`check`](super::check()) is faster.
///
/// ```
/// use synod::check::check_model;
/// use synod::stateright::{Model, Property};
///
/// /// A dial with eight positions that turns by two.
/// struct Dial;
///
/// impl Model for Dial {
///     type State = u8;
///     type Action = u8;
///
///     fn init_states(&self) -> Vec<u8> {
///         vec![0]
///     }
///
///     fn actions(&self, _: &u8, actions: &mut Vec<u8>) {
///         actions.push(2);
///     }
///
///     fn next_state(&self, position: &u8, turn: u8) -> Option<u8> {
///         Some((position + turn) % 8)
///     }
///
///     fn properties(&self) -> Vec<Property<Self>> {
///         vec![Property::eventually("odd", |_, position| position % 2 == 1)]
///     }
/// }
///
/// check_model(&Dial).unique_states(4).violates("odd", 4);
/// ```
///
/// # Differences from stateright
///
/// - States are compared with `==`, so a `Hash` that conflates states loses none. Equal states must have equal hashes.
/// - The search ends with the first breadth-first level that violates an invariant, and reports a shortest run.
/// - `eventually` is violated by a run that ends, or cycles forever, before the condition holds. There is no fairness:
///   an action that returns its state unchanged is a cycle. If such a run only leaves the boundary, the property is
///   undecided.
/// - A search that reaches a limit is incomplete, and a panic is a violation.
///
/// # Cost
///
/// The frontier is stored whole. An older state takes about 30 bytes, and is recomputed from its predecessors for a
/// comparison. If that happens often, more states are kept whole. `eventually` adds four bytes for each step.
pub fn check_model<'a, M>(model: &'a M) -> Check<'a, dyn AnyModel + 'a>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    Check::new(model)
}

/// A stateright model without its types, as [`check_model`] takes it. Implemented for every model that qualifies.
pub trait AnyModel: Sync {
    /// Returns the report, and for each property the path of the run that decides it.
    #[doc(hidden)]
    fn search(&self, options: &Options) -> Result<(Report, Vec<Option<Vec<usize>>>), Refused>;

    /// Follows a path: the index of an initial state, and then that of each action in [`Replay::next`].
    #[doc(hidden)]
    fn replay(&self, path: &[usize]) -> Option<Replay>;

    #[doc(hidden)]
    fn property_kinds(&self) -> Vec<(&'static str, Kind)>;
}

impl<M> AnyModel for M
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Sync,
{
    fn search(&self, options: &Options) -> Result<(Report, Vec<Option<Vec<usize>>>), Refused> {
        unless_refused(|| {
            let store = store::Store::new(self);
            let outcome = search::explore(self, &store, options);
            let path = |run: &[index::NodeId]| replay::path(self, run.iter().map(|node| store.state(*node)));
            verdicts::report(self, options, outcome, &|node| store.ancestry(node), &path)
        })
    }

    fn replay(&self, path: &[usize]) -> Option<Replay> {
        replay::replay(self, path)
    }

    fn property_kinds(&self) -> Vec<(&'static str, Kind)> {
        let kind = |expectation| match expectation {
            Expectation::Always => Kind::Always,
            Expectation::Sometimes => Kind::Sometimes,
            Expectation::Eventually => Kind::Eventually,
        };
        self.properties().into_iter().map(|property| (property.name, kind(property.expectation))).collect()
    }
}

impl Subject for dyn AnyModel + '_ {
    fn inside(&self) -> Inside<'_> {
        Inside(Form::Model(self))
    }
}

fn refuse_nondeterminism() -> ! {
    let why = "the model's steps cannot be repeated: `init_states`, `actions` and `next_state` must be deterministic, \
               and equal states must have equal hashes and successors";
    super::refused::refuse(why, "")
}
