//! Workloads shared by the systems of transactions.

use super::{Among, Ended, Outcomes, Scripts, Submit, Transacting, Transaction};
use std::time::Duration;
use synod::commit::two_phase::TwoPhase;
use synod::event::{Data, Module};
use synod::link::fair_loss::FairLossLinks;
use synod::stack::Both;
use synod::system::{Limit, Network, Script, System};
use synod::transaction::Placement;
use synod_testkit::soak;

/// The number of keys that a workload may use.
pub const KEYS: usize = 4;

/// Returns the placement of the even keys on process 0 and the odd keys on process 1.
pub fn placement() -> Placement<usize> {
    Placement::new(2, |key: &usize| (key % 2).into())
}

/// Returns a process of two-phase commit.
pub fn commit() -> TwoPhase {
    TwoPhase::new(Duration::from_secs(1), Duration::from_millis(100))
}

/// Returns the lower layers: links and two-phase commit.
pub fn below<M: Data>() -> Both<FairLossLinks<M>, TwoPhase> {
    Both::new(FairLossLinks::new(), commit())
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

/// One process writes two keys of shard 1, removes one, and then fails an expectation. The other process conflicts with
/// it on only one key, and then reads all keys.
pub fn two_keys() -> Scripts {
    let first = vec![
        write(1, 1).write(3, Some(1)),
        Transaction::default().expect(1, Some(1)).write(3, None),
        write(1, 9).expect(1, Some(1)).expect(3, Some(9)),
    ];
    vec![first, vec![write(0, 2).write(2, Some(2)).read(3), read().read(2).read(3)]]
}

/// A process without keys fails an expectation on one shard and then writes to both, while a shard reads both.
pub fn two_participants() -> Scripts {
    let both = |value| write(0, value).write(1, Some(value));
    vec![vec![read()], vec![], vec![both(1).expect(1, Some(9)), both(2)]]
}

/// One process writes the other's key and then its own. The other process writes its own key.
pub fn remote_then_local() -> Scripts {
    vec![vec![write(1, 1), write(0, 2)], vec![write(1, 3)]]
}

/// Adds fair-loss links, and one crash from which the process recovers. Timers fire any number of times.
pub fn retrying<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.network(Network::unordered().fair_loss().copies(1)).crash_recovery(1).fair_recovery()
}

/// Adds message loss, duplication and one crash with recovery, and disables timeouts.
pub fn recovering<A: Module>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(1)
        .firings(0)
}

/// Returns the transactions among which a client chooses: reads, writes of `value`, removals and conditions, on one
/// shard and on both.
pub fn alternatives(value: u8) -> Vec<Transaction> {
    let mut all = vec![read().read(2).read(3)];
    for key in 0..KEYS {
        let (same_shard, other_shard) = ((key + 2) % KEYS, (key + 1) % KEYS);
        all.extend([
            Transaction::default().read(key),
            write(key, value).write(other_shard, Some(value)),
            write(key, value).read(other_shard),
            write(key, value).expect(same_shard, None),
            Transaction::default().read(key).write(key, None),
        ]);
    }
    all
}

/// Each process submits eight random transactions, one at a time.
pub fn random<A: Transacting>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    soak::scripted(system, |id| {
        let submit = |number: u8| {
            let all = alternatives(10 * id as u8 + number).into_iter();
            all.map(move |transaction| Among::of(Submit { number: number.into(), transaction }))
        };
        Script::choosing((1..=8).map(submit)).waiting_for(|_, told| Among::<Ended>::get(told).is_some())
    })
}

/// Like [`torn_read`], but the writer is a third process.
pub fn remote_torn_read() -> Scripts {
    vec![vec![], vec![read()], vec![write(0, 1).write(1, Some(1))]]
}
