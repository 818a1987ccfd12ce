//! Symmetry reduction for stateright's models.

use super::any::{AnyModel, Replay};
use super::replay::{Numbering, Paths, navigator};
use super::search_model;
use super::space::Symmetry;
use crate::check::selection::Scope;
use crate::check::subject::Form;
use crate::check::{Inside, Options, Refused, Report, Subject, Walks};
use crate::system::Kind;
use stateright::{Model, Representative};
use std::fmt::Debug;
use std::hash::Hash;

/// A stateright model with symmetry reduction. It replaces `checker().symmetry()` and `symmetry_fn`. Pass it to
/// [`check`](crate::check::check()), which then searches as [`check_model`](super::check_model) does.
///
/// The search keeps only the representative of each state, so [`Report::unique`] counts those. A trace is still a
/// shortest run of the model itself.
///
/// A state and its representative must satisfy the same properties, and their steps must correspond. Symmetric states
/// may have different representatives, which only costs time. A complete search validates this, and the model is
/// [refused](Refused) if the symmetry would change a verdict. The validation is complete for a model with at most
/// 100,000 states without symmetry. A larger one is validated on that number of states and on a sample of the others,
/// and the report lists the symmetry as an assumption.
///
/// A check of an `eventually` property is refused, because a cycle of representatives need not be a cycle of states.
/// Select the other properties with [`Check::only`](crate::check::Check::only).
///
/// ```
/// use synod::check::{Symmetric, check, check_model};
/// use synod::stateright::{Model, Property};
///
/// /// Three lamps, which are switched on in any order.
/// struct Lamps;
///
/// impl Model for Lamps {
///     type State = [bool; 3];
///     type Action = usize;
///
///     fn init_states(&self) -> Vec<[bool; 3]> {
///         vec![[false; 3]]
///     }
///
///     fn actions(&self, lamps: &[bool; 3], actions: &mut Vec<usize>) {
///         actions.extend((0..3).filter(|lamp| !lamps[*lamp]));
///     }
///
///     fn next_state(&self, lamps: &[bool; 3], lamp: usize) -> Option<[bool; 3]> {
///         Some(std::array::from_fn(|other| lamps[other] || other == lamp))
///     }
///
///     fn properties(&self) -> Vec<Property<Self>> {
///         vec![Property::sometimes("all are on", |_, lamps| *lamps == [true; 3])]
///     }
/// }
///
/// let sorted = Symmetric::by(Lamps, |lamps| {
///     let mut sorted = *lamps;
///     sorted.sort();
///     sorted
/// });
/// check_model(&Lamps).unique_states(8).verified();
/// check(&sorted).unique_states(4).verified();
/// ```
#[doc(alias = "symmetry", alias = "symmetry_fn")]
pub struct Symmetric<M: Model> {
    model: M,
    representative: Symmetry<M::State>,
}

impl<M: Model> Symmetric<M> {
    /// Reduces `model` with the [`Representative`] of its states.
    pub fn new(model: M) -> Self
    where
        M::State: Representative,
    {
        Symmetric::by(model, Representative::representative)
    }

    /// Reduces `model` with a function that returns the representative of a state.
    pub fn by(model: M, representative: fn(&M::State) -> M::State) -> Self {
        Symmetric { model, representative }
    }
}

impl<M> AnyModel for Symmetric<M>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Send + Sync,
{
    fn search(&self, options: &Options) -> Result<Paths, Refused> {
        let search = || search_model(&self.model, Some(self.representative), options, &Scope::default(), None);
        Numbering::new().paths(&self.model, &search)
    }

    fn replay(&self, path: &[usize]) -> Option<Replay> {
        self.model.replay(path)
    }

    fn property_kinds(&self) -> Vec<(&'static str, Kind)> {
        self.model.property_kinds()
    }

    fn decide(&self, options: &Options, scope: &Scope, walks: Option<Walks>) -> Report {
        search_model(&self.model, Some(self.representative), options, scope, walks).0
    }

    fn into_navigator(self) -> Box<dyn AnyModel + Send>
    where
        Self: Send + 'static,
    {
        navigator(self.model, move |model, options| {
            search_model(model, Some(self.representative), options, &Scope::default(), None)
        })
    }
}

impl<M> Subject for Symmetric<M>
where
    M: Model<State: Clone + Debug + Hash + PartialEq + Send, Action: Debug> + Send + Sync,
{
    fn inside(&self) -> Inside<'_> {
        Inside(Form::Model(self))
    }
}
