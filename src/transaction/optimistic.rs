//! Optimistic concurrency control (OCC) across shards: no transaction waits. A shard votes yes if the reads return the
//! expected values and no undecided transaction conflicts.
//!
//! Use it for transactions that rarely conflict. Pass [`Optimistic::new()`] to
//! [`process`](crate::transaction::two_phase_locking::process), or to `runtime::commit::open_shard` for a durable node.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::transaction::{
//!     Abort, Placement, Submit, Transaction, optimistic::Optimistic, two_phase_locking::process,
//! };
//!
//! let placement = Placement::new(2, |key: &usize| (key % 2).into());
//! let mut cluster = Cluster::new(vec![process(placement, Optimistic::new()); 2]);
//! for id in 0..2 {
//!     let transaction = Transaction::default().write(0, Some(id)).write(1, Some(id));
//!     cluster.request(id, Submit { number: 1, transaction });
//! }
//! cluster.settle();
//! assert_eq!(cluster.indications(1)[0].outcome, Err(Abort::Conflict)); // It aborts instead of waiting.
//! ```
//!
//! **Guarantees**:
//!
//! - `strict serializability`: committed transactions appear to run one at a time, in an order that respects real time,
//!   in every execution.
//!
//! Two conflicting transactions can abort one another.
//!
//! **Model**: that of [locking](super::two_phase_locking), whose layer [`Sharded`](super::two_phase_locking::Sharded)
//! it shares.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.6.1.
//!
//! **Cost** with k shards: a two-phase commit, and 3k more messages in one round trip.
//!
//! **Deviations.** The source validates batches, and aborts a whole batch if it has no serial order, as
//! [`validation`](super::validation) does. Here each transaction is validated on arrival. The source uses timestamps to
//! keep shards from choosing different orders. Here the conflict check against undecided transactions already does
//! that, so timestamps only add aborts.
//!
//! **Checked by** systems of two shards and up to five transactions, with crashes, recoveries and losses; conformance
//! of its steps to `tla/transaction/Locking.tla`; the harness `proofs/transaction.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::optimistic) show what it does not guarantee.

#![doc(alias("OCC", "optimistic concurrency control"))]

use crate::transaction::two_phase_locking::{Admission, Control, Name};
use stateright::actor::Id;

/// Optimistic concurrency control, for [`Sharded`](crate::transaction::two_phase_locking::Sharded).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Optimistic {
    /// The timestamp of the last admitted transaction, or `None` if admission is not in timestamp order.
    last: Option<(u64, Id)>,
}

impl Optimistic {
    /// Creates a policy that admits transactions in any order.
    pub fn new() -> Self {
        Optimistic { last: None }
    }

    /// Creates a policy that admits transactions only in timestamp order. A timestamp is the transaction's number at
    /// its coordinator, then the coordinator's ID. This demonstrates the source's unnecessary aborts, and starves a
    /// coordinator that gets fewer requests than the others.
    pub fn by_stamps() -> Self {
        Optimistic { last: Some(Default::default()) }
    }
}

impl Control for Optimistic {
    const NAME: &str = "Optimistic control";

    fn visits_in_order(&self) -> bool {
        false
    }

    fn admit(&mut self, name: Name, conflicts: bool) -> Admission {
        let stamp = Some((name.number, name.coordinator));
        // Without this: mutant validation_ignores_prepared.
        if conflicts || stamp < self.last {
            return Admission::Refuse;
        }
        self.last = self.last.and(stamp);
        Admission::Grant
    }
}
