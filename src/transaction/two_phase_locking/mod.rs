//! Strict two-phase locking (2PL) across shards, as a layer on links and two-phase commit: a transaction locks its keys
//! shard by shard, and holds the locks until it is decided. Read locks are shared.
//!
//! Use it for transactions that often conflict. [`process`] creates a process, and `runtime::commit::open_shard` starts
//! a durable node.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::transaction::two_phase_locking::{Locking, process};
//! use synod::transaction::{Placement, Submit, Transaction};
//!
//! let placement = Placement::new(2, |key: &usize| (key % 2).into());
//! let mut cluster = Cluster::new(vec![process(placement, Locking::InOrder); 2]);
//! let write = Transaction::default().write(0, Some("tea")).write(1, Some("milk"));
//! cluster.request(0, Submit { number: 1, transaction: write });
//! cluster.request(1, Submit { number: 1, transaction: Transaction::default().read(0).read(1) });
//! cluster.settle(); // The reader waits for the writer's locks, and sees both writes.
//! assert_eq!(cluster.indications(1)[0].outcome, Ok([(0, Some("tea")), (1, Some("milk"))].into()));
//! ```
//!
//! **Guarantees**:
//!
//! - `strict serializability`: committed transactions appear to run one at a time, in an order that respects real time,
//!   in every execution.
//! - `termination`: transactions never deadlock.
//! - `locks are granted in the order of their requests`: conflicting transactions get a shard's locks in the order in
//!   which they requested them.
//!
//! While a coordinator is down, the keys of its undecided transactions stay locked. After its restart, a client can ask
//! for their outcome: see [`Sharded::with_status`].
//!
//! **Model**: that of [two-phase commit](crate::commit::two_phase): processes crash and recover, and the network may
//! lose, duplicate and reorder. On plain links a loss aborts the transaction; so does waiting for locks longer than the
//! commit's vote timeout.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), definition 6.9.
//!
//! **Cost** with k shards: a two-phase commit, 3k more messages, and a round trip for each shard. The data is saved in
//! the writes of the commit. Each shard keeps a lock table. The reference version, [`Sharded`], instead compares each
//! waiting transaction with all undecided ones.
//!
//! **Deviations.** The source does not address deadlock. Here a shard grants all keys of a transaction at once, and
//! shards are visited in ID order.
//!
//! **Checked by** systems of two shards and up to six transactions, with crashes, recoveries, losses and timeouts;
//! conformance of its steps to `tla/transaction/Locking.tla`, which refines `tla/transaction/Transactions.tla`; the
//! harness `proofs/transaction.rs`; random runs; and mutation testing.
//! [Counterexamples](crate::counterexamples::two_phase_locking) show what it does not guarantee.

#![doc(alias("2PL", "two-phase locking"))]

mod coordinator;
mod layer;
mod locks;
mod queue;
pub mod scalable;
mod shard;
pub mod status;
#[cfg(test)]
mod tests;

pub use coordinator::Coordinated;
pub use layer::{Message, Sharded, State};
pub use scalable::{Process, process};
pub use shard::Shard;

use crate::commit;
use crate::event::Data;

/// A transaction ID.
pub type Name = commit::Transaction;

/// A concurrency control policy: decides when a shard grants a transaction access to its keys.
pub trait Control: Data {
    /// The display name of the policy.
    const NAME: &str;

    /// Returns `true` if a coordinator waits for each shard's reply before it sends the next shard its part.
    fn visits_in_order(&self) -> bool;

    /// Decides whether to admit transaction `name`. `conflicts` is `true` if it conflicts with an earlier, undecided
    /// transaction.
    fn admit(&mut self, name: Name, conflicts: bool) -> Admission;
}

/// A shard's response to a transaction that requests its keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    /// The transaction holds its keys until it is decided.
    Grant,
    /// The transaction is queued and reconsidered later.
    Wait,
    /// The transaction is aborted.
    Refuse,
}

/// Two-phase locking, for [`Sharded`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Locking {
    /// Shards are locked one after the other.
    InOrder,
    /// All shards are locked in parallel, in one round trip. Transactions can then deadlock until one times out.
    AtOnce,
}

impl Control for Locking {
    const NAME: &str = "Two-phase locking";

    fn visits_in_order(&self) -> bool {
        *self == Locking::InOrder
    }

    fn admit(&mut self, _name: Name, conflicts: bool) -> Admission {
        if conflicts { Admission::Wait } else { Admission::Grant }
    }
}
