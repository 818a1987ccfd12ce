//! Lets the members run different programs: what each can read, and when a new version takes effect.
//!
//! - **Thread:** any. These are decisions, which the driver and the machine's thread carry out.
//! - **Invariant:** a version takes effect once, at the same index and from the same state on all replicas.
//! - **Invariant:** a command enters the log only if a quorum can decode it.

pub mod activation;
pub mod origin;
pub mod probe;
pub mod program;
