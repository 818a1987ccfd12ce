//! The application's handles, which turn its calls into inputs of the driver.
//!
//! - **Thread:** the caller's task.
//! - **Invariant:** a call reports that its command was not applied only if it has taken the
//!   [claim](super::shared::call::Claim), so that the driver can no longer submit it.
//! - **Invariant:** a call holds its share of the memory limit until the replica has answered it.

pub mod backup;
mod deployment;
pub mod handle;
pub mod keys;
pub mod proposal;
pub mod reconfigure;
pub mod replicated;
pub mod session;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
