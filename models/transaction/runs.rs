//! Workloads shared by the systems of transactions.

use super::{Outcomes, Scripts, Transaction};
use std::time::Duration;
use synod::commit::two_phase::TwoPhase;
use synod::event::{Data, Module};
use synod::link::plain::PlainLinks;
use synod::stack::Both;
use synod::system::{Limit, Network, System};
use synod::transaction::Placement;

/// Returns the placement of key 0 on process 0 and key 1 on process 1.
pub fn placement() -> Placement<usize> {
    Placement::new(2, |key: &usize| (*key).into())
}

/// Returns the lower layers: links and two-phase commit.
pub fn below<M: Data>() -> Both<PlainLinks<M>, TwoPhase> {
    Both::new(PlainLinks::new(), TwoPhase::new(Duration::from_secs(1), Duration::from_millis(100)))
}

/// Returns a transaction that writes one key.
pub fn write(key: usize, value: u8) -> Transaction {
    Transaction::default().write(key, Some(value))
}

/// Returns a transaction that reads both keys.
pub fn read() -> Transaction {
    Transaction::default().read(0).read(1)
}

/// One process writes both keys, and the other reads them.
pub fn torn_read() -> Scripts {
    vec![vec![write(0, 1).write(1, Some(1))], vec![read()]]
}

/// Each process reads the other's key, and writes its own.
pub fn write_skew() -> Scripts {
    vec![vec![write(0, 1).read(1)], vec![write(1, 2).read(0)]]
}

/// Both processes write the same key if it is empty, and one reads afterwards.
pub fn lost_update() -> Scripts {
    vec![vec![write(1, 1).expect(1, None), read()], vec![write(1, 2).expect(1, None)]]
}

/// Each process writes the other's key, so that nothing conflicts.
pub fn disjoint() -> Scripts {
    vec![vec![write(1, 1)], vec![write(0, 2)]]
}

/// Adds message loss, duplication and one crash with recovery, and disables timeouts.
pub fn recovering<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(1)
        .firings(0)
}
