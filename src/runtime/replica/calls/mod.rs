//! The application's handles, which encode its calls and add them to [packs](super::packs).
//!
//! - **Thread:** the caller's task.

pub mod backup;
mod deployment;
pub mod handle;
pub mod keys;
pub mod proposal;
pub mod reconfigure;
pub mod replicated;
pub mod session;
pub mod watch;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
