//! Checks recorded client histories for linearizability, transaction isolation and weaker consistency models.
//!
//! This is the checker of `synod check-history`. Read a [`History`] in a [`Format`] of Jepsen or in JSON, and
//! [check](History::check) it against a [`Model`]. It supports registers, lists, sets, counters, queues, mutexes and
//! transactions; `docs/check/histories.md` describes their events. For other data types, use
//! [`synod::consistency::models`].
//!
//! Two transactions read the same value of `x`, and both overwrite it. Snapshot isolation forbids that:
//!
//! ```
//! use synod_history::{History, Verdict};
//!
//! let history: History = r#"
//!     {"process": 0, "type": "invoke", "f": "txn", "value": [["r", "x", null], ["w", "x", 1]]}
//!     {"process": 1, "type": "invoke", "f": "txn", "value": [["r", "x", null], ["w", "x", 2]]}
//!     {"process": 0, "type": "ok", "f": "txn", "value": [["r", "x", null], ["w", "x", 1]]}
//!     {"process": 1, "type": "ok", "f": "txn", "value": [["r", "x", null], ["w", "x", 2]]}
//! "#
//! .parse()?;
//!
//! let verdict = history.check("read-committed".parse()?, 1_000_000)?;
//! assert!(verdict.is_satisfied(), "{verdict}");
//!
//! let Verdict::Violated(violation) = history.check("snapshot-isolation".parse()?, 1_000_000)? else {
//!     panic!("the lost update was not found");
//! };
//! assert_eq!(violation.anomaly(), Some("lost-update"));
//! assert!(violation.text().contains(r#"client 1: read "x": nil, write "x" 2"#));
//! assert!(violation.svg().contains("<svg"));
//! # Ok::<(), synod_history::Error>(())
//! ```
//!
//! # Models
//!
//! | kind | names |
//! | --- | --- |
//! | one order of all operations | `linearizable`, `strict-serializable`, `sequential`, `serializable` |
//! | snapshot isolation | `snapshot-isolation`, also with the prefix `strong-` or `strong-session-` |
//! | weaker isolation | `read-committed`, `read-uncommitted` |
//! | one order per client | `causal`, `fifo`, `read-your-writes` |
//! | one order per read | `regular`, `safe` |
//! | agreement of the final reads | `eventual` |

mod api;
mod check;
mod error;
mod eventual;
mod explanation;
mod graph;
mod groups;
mod input;
mod intervals;
mod lock;
mod memory;
mod model;
mod operation;
mod picture;
mod queue;
mod search;
mod store;
#[cfg(test)]
mod tests;
mod value;
mod verdict;
mod views;
mod witness;

pub use api::{History, Model, Verdict, Violation};
pub use error::Error;
pub use input::{Format, Options};
pub use operation::Ignored;
pub use verdict::Limit;
