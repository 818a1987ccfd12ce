//! The replicated state of all locks.
//!
//! - **Invariant:** a lease that is first in its queue stays first until it ends. So even an outdated copy of the table
//!   shows when a live lease holds its lock.
//! - **Invariant:** a token is used once, and a lease that has ended or was revoked never becomes live again. So an
//!   operation needs no output: any later copy of the table shows whether a lease was granted or renewed.

pub mod context;
pub mod queues;
pub mod standalone;
pub mod table;
pub mod tokens;
