//! Presents an application's machine to the model checker and to the simulation.
//!
//! - **Thread:** the test's, or in a simulation the machine's.
//! - **Invariant:** the machine gets the same calls as on a replica.

pub mod check_machine;
pub mod observed;
mod steps;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
