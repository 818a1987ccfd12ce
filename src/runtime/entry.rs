//! The application's way to a node's builder. It is above the algorithms' handles, so that `node` knows none of them.

use super::map_reduce;
use super::node::{Builder, Node};
use crate::event::Module;
use std::any::TypeId;

impl Node {
    /// Returns a builder for a node that runs `actor`.
    pub fn builder<A: Module>(actor: A) -> Builder<A> {
        let builder = Builder::new(actor);
        // Released programs pass this actor without declaring that its nodes are replaceable.
        if TypeId::of::<A>() == TypeId::of::<map_reduce::Process>() { builder.replaceable() } else { builder }
    }
}
