//! The replicated log: the actor around Raft or Multi-Paxos, its state, and the messages between replicas.
//!
//! - **Thread:** the node's task. Handlers are pure, and never call the application.
//! - **Invariant:** a committed command stays in the log or its snapshot until the machine has stored it.
//! - **Invariant:** no snapshot is acknowledged before the machine has stored its state.

pub mod actor;
pub mod clock_note;
pub mod command;
pub mod engine;
pub mod fence;
pub mod figures;
pub mod packed;
pub mod promises;
pub mod retries;
pub mod run;
pub mod stand_in;
pub mod transfer;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
