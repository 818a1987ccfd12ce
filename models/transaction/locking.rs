//! The systems of [`synod::transaction::locking`].

use super::runs::{below, lost_update, placement, recovering, torn_read, write_skew};
use super::spec::held;
use super::{Transacting, progressing, serializable, terminating};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::stack::Stack;
use synod::system::Network;
use synod::transaction::locking::Locking::{self, AtOnce, InOrder};
use synod::transaction::locking::Sharded;

/// Two-phase locking in all its places.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "locking",
        family: "transaction",
        summary: "transactions over shards by strict two-phase locking, in the order of the shards",
        spec: "Transactions.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// each of two shards reads the other's key and writes its own: both commit, one after the other
    write_skew: verified(94, progressing(serializable(group(InOrder), write_skew())));
    /// both write a key if it is empty, and one reads afterwards
    lost_update: verified(108, progressing(serializable(group(InOrder), lost_update())));
    /// one writes both keys and the other reads them; messages are lost and duplicated, and one crashes and recovers
    recovers: verified(1_327, recovering(serializable(group(InOrder), torn_read())));
    /// as `lost_update`, with the same faults: a shard may refuse, and forget that
    refusals: verified(1_909, recovering(serializable(group(InOrder), lost_update())));
    /// all shards are locked at once, and anybody may lose patience, which ends a deadlock
    impatient: verified(122_290, terminating(serializable(group(AtOnce), write_skew())).network(Network::fifo()).firings(1));
    /// the same with endless patience: expects the deadlock
    deadlock: violated(71, "termination", 8, progressing(serializable(group(AtOnce), write_skew())));
}

/// How it is held against the specification.
pub fn suite() -> Suite {
    Suite::of(
        held(group(InOrder), lost_update(), |system| system.firings(0)).taking(38),
        held(group(InOrder), torn_read(), |system| system.firings(1)),
    )
}

fn group(control: Locking) -> Vec<impl Transacting> {
    vec![Stack::new(Sharded::<usize, u8, _>::new(placement(), control), below()); 2]
}
