//! The actor interface of Synod, its shared data structures, and the parts of its runtime that do no I/O.
//!
//! This is an internal package. Use it through the `synod` crate, which re-exports these modules.

// Derived code names the library as its users do.
extern crate self as synod;

// These directories only group the source. Each of their modules has one public path, at the root.
mod actor;
pub mod runtime;
mod util;

pub use actor::{by_hand, crash_stop, event, link_model, stack, step};
#[doc(hidden)]
pub use actor::{declaration, recovery};
pub use stateright;
pub use util::{
    bytes, copies, encoding, hasher, in_order, merkle, patch, quorum, random, received, rename, sharding, shared_map,
    signature, size,
};
