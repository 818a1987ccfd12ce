//! The subjects of a check: systems, and stateright's models.

use super::pools::Pools;
use super::source::Source;
use crate::event::{Data, Module};
use crate::system::{AnySystem, System};

/// A system or model that [`check`](super::check()) can explore.
pub trait Subject {
    /// Returns the subject as the engine sees it.
    #[doc(hidden)]
    fn inside(&self) -> Inside<'_>;
}

/// The checker's internal representation of a [`Subject`].
pub struct Inside<'a>(pub(super) Box<dyn Source + 'a>);

impl<A: Module, H: Data> Subject for System<A, H> {
    fn inside(&self) -> Inside<'_> {
        Inside(Box::new(Pools::new(self.erased())))
    }
}

impl Subject for AnySystem {
    fn inside(&self) -> Inside<'_> {
        Inside(Box::new(Pools::new(self.system.clone())))
    }
}
