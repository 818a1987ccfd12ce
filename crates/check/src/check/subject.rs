//! The subjects of a check: systems, and stateright's models.

use super::AnyModel;
use super::pools::Pools;
use super::source::Source;
use crate::event::{Data, Module};
use crate::system::{AnySystem, System};

/// A system or model that [`check`](super::check()) can explore.
#[diagnostic::on_unimplemented(
    note = "`check` takes a `System` or an `ActorModel`; for any other stateright model, call `check_model`"
)]
pub trait Subject {
    /// Returns the subject as the engine sees it.
    #[doc(hidden)]
    fn inside(&self) -> Inside<'_>;
}

/// The checker's internal representation of a [`Subject`].
pub struct Inside<'a>(pub(super) Form<'a>);

pub(super) enum Form<'a> {
    Actors(Box<dyn Source + 'a>),
    Model(&'a dyn AnyModel),
}

impl<A: Module, H: Data> Subject for System<A, H> {
    fn inside(&self) -> Inside<'_> {
        Inside(Form::Actors(Box::new(Pools::new(self.erased()))))
    }
}

impl Subject for AnySystem {
    fn inside(&self) -> Inside<'_> {
        Inside(Form::Actors(Box::new(Pools::new(self.system.clone()))))
    }
}
