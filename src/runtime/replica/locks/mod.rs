//! The replica's part in [locks](crate::runtime::lock): it carries their operations, and expires their leases. It
//! ages idempotency keys and [fires](firing) timers on the same clock.
//!
//! - **Thread:** the caller's task, and one task for the [monitor].
//! - **Invariant:** a lease expires only after monotonic clocks have measured its whole time since its last renewal.
//! - **Invariant:** while no lease, key or timer exists, nothing here wakes up or proposes a command,
//!   except that a new leader records its clock once if the machine uses the elapsed time.

pub mod carrier;
// Public for the key-value server alone.
#[doc(hidden)]
pub mod countdown;
mod firing;
mod key_clock;
pub mod monitor;
pub mod timers;

pub(in crate::runtime) use super::machine::locks::{queues::Queues, table::Table, tokens::MAX_FLOOR};
#[cfg(all(test, feature = "check"))]
pub(in crate::runtime) use super::values::lock::Operation;
pub(in crate::runtime) use super::values::lock::{Change, Claim, Command};
