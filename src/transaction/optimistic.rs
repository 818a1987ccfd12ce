//! Optimistic concurrency control (OCC) across shards: no transaction waits. A shard votes yes if the reads return the
//! expected values and no undecided transaction conflicts.
//!
//! **Guarantees** strict serializability, whatever happens. Not progress: two transactions can abort one another.
//!
//! **Model**: that of [locking](super::locking), whose layer [`Sharded`](super::locking::Sharded) it shares.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Rudder, *Distributed Systems* (BU CS351, 2025), §2.6.1.
//!
//! **Cost** with k shards: a two-phase commit, and 3k more messages in one round trip. On nodes, use
//! [`Sharded::scalable`](super::locking::Sharded::scalable), which finds conflicts without visiting all undecided
//! transactions.
//!
//! **Deviations.** The source validates batches, and aborts a whole one that has no [serial
//! order](super::Tables::is_serial_order). Here each transaction is validated when it comes. Its stamps keep shards
//! from choosing different orders; here the undecided transactions do that already, so stamps only add aborts.
//!
//! **Checked by** systems of two shards and up to three transactions, with crashes, recoveries and losses; conformance
//! of the indications to `tla/transaction/Transactions.tla`; the harness `proofs/transaction.rs`; and mutation testing.
//! `docs/runs/optimistic.md` has counterexamples for the properties that it does not guarantee.

#![doc(alias("OCC", "optimistic concurrency control"))]

use crate::transaction::locking::{Admission, Control, Name};
use stateright::actor::Id;

/// Optimistic control, for [`Sharded`](crate::transaction::locking::Sharded).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Optimistic {
    /// The stamp of the last transaction that was admitted, where they are ordered by stamps.
    last: Option<(u64, Id)>,
}

impl Optimistic {
    /// Creates a control that admits transactions in any order.
    pub fn new() -> Self {
        Optimistic { last: None }
    }

    /// Creates one that admits them only in the order of their stamps: their number at their coordinator, and its id.
    /// It shows the needless aborts of the source, and starves a coordinator that is asked less often than others.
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
        // Without this: mutant ignores_the_undecided.
        if conflicts || stamp < self.last {
            return Admission::Refuse;
        }
        self.last = self.last.and(stamp);
        Admission::Grant
    }
}
