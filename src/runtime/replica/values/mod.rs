//! The application's commands and snapshots as bytes, and the conversions between their versions.
//!
//! - **Thread:** any. Nothing here has shared state.
//! - **Invariant:** a value is encoded only if it can be decoded again.
//! - **Invariant:** bytes in the log, in a file or in a transfer have a [tag](tag::Tag) that says how to read them.

pub mod encoding;
pub mod envelope;
pub mod former;
pub mod lock;
pub mod numbering;
pub mod reading;
pub mod tag;
pub mod tagged;
pub mod upgrade;
pub mod value_type;

// The links in the documentation of this group name public items through `super`.
#[cfg(doc)]
use super::*;
