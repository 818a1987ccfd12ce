//! Composition of actors. `synod::stack` has the guide.

mod both;
pub mod inner;
mod layer;
mod many;
mod misuse;
mod outputs;
mod parts;
mod patch;
mod role;
mod stacked;
#[cfg(test)]
mod tests;

pub use both::{Both, BothState, Either};
pub use layer::Layer;
#[doc(hidden)]
pub use many::InstanceLayer;
pub use many::{Forgetting, Instance, Keyed, Many, State as ManyState, Stored, ToInstances};
pub use outputs::Outputs;
pub use parts::{Part, Saved, State};
pub use role::Role;
pub use stacked::{EVENTS_MAX, Stack};
