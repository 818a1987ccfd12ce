//! The systems of [`synod::transaction::optimistic`].

use super::runs::{below, disjoint, lost_update, placement, recovering, torn_read, write_skew};
use super::spec::held;
use super::{Outcomes, Scripts};
use super::{Transacting, progressing, serializable, terminating};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::stack::Stack;
use synod::system::System;
use synod::transaction::locking::Sharded;
use synod::transaction::optimistic::Optimistic;

/// Returns the registry entry for optimistic concurrency control.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "optimistic",
        family: "transaction",
        summary: "sharded transactions with optimistic concurrency control (OCC): conflicts abort, never wait",
        spec: "Transactions.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two transactions that do not conflict: both commit
    disjoint: verified(100, progressing(serializable(group(Optimistic::new()), disjoint())));
    /// each of two shards reads the other's key and writes its own
    write_skew: verified(208, patient(Optimistic::new(), write_skew()));
    /// both shards write a key if it is empty, and one then reads it; timestamp ordering
    lost_update: verified(152, patient(Optimistic::by_stamps(), lost_update()));
    /// one shard writes both keys and the other reads them, with loss, duplication and one restart
    recovers: verified(2_655, recovering(serializable(group(Optimistic::new()), torn_read())));
    /// as `write_skew`: expects that the two transactions abort each other
    both_abort: violated(
        207, "one commits", 14,
        patient(Optimistic::new(), write_skew()).finally("one commits").history(|seen| seen.committed > 0),
    );
    /// as `disjoint`, with timestamp ordering: expects an abort without a conflict
    needless: violated(40, "progress", 5, progressing(serializable(group(Optimistic::by_stamps()), disjoint())));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(
        held(group(Optimistic::new()), write_skew(), |system| system.firings(0)).taking(26),
        held(group(Optimistic::new()), torn_read(), |system| system.firings(1)),
    )
}

fn group(control: Optimistic) -> Vec<impl Transacting> {
    vec![Stack::new(Sharded::<usize, u8, _>::new(placement(), control), below()); 2]
}

fn patient(control: Optimistic, scripts: Scripts) -> System<impl Transacting, Outcomes> {
    terminating(serializable(group(control), scripts)).firings(0)
}
