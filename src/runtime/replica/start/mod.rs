//! Opens a replica: checks its options, finds its ID, opens its directory, and starts its node and tasks.
//!
//! - **Thread:** the caller's task. Files and the application's machine are used on a blocking thread.
//! - **Invariant:** a start that is refused leaves the stored state as it was.
//! - **Invariant:** a first start can be interrupted anywhere and repeated, because the member record is completed
//!   last.

pub mod directory;
mod initial_state;
pub mod join;
pub mod open;
pub mod options;
pub mod sandbox;
pub mod seed;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
