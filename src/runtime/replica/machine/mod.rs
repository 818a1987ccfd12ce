//! The application's state machine: its public traits, and one [interface](application) for all kinds of them.
//!
//! - **Thread:** the machine's, or a blocking one during the start.
//! - **Invariant:** commands are applied in the order of their indices, and a flush makes all of them durable.
//! - **Invariant:** a restore replaces the whole state, or nothing.

pub mod application;
pub mod context;
pub mod disk;
pub mod elapsed;
pub mod events;
pub mod journaled;
pub mod keys;
pub mod locks;
pub mod memory;
pub mod output_codec;
pub mod runtime_state;
mod test_context;
pub mod timers;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
