//! The systems of [`synod::transaction::optimistic`].

use super::runs::{
    disjoint, lost_update, read, recovering, remote_then_local, retrying, torn_read, two_keys, write, write_skew,
};
use super::spec::held;
use super::two_phase_locking::properties::{WithTable, checked, ending, live, soaked, with_table};
use super::two_phase_locking::spec::{UNSEEN, conformance};
use super::{Outcomes, Scripts, Transaction, progressing};
use synod::system::{Network, System};
use synod::transaction::optimistic::Optimistic;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for optimistic concurrency control.
pub fn algorithm() -> Algorithm {
    Algorithm::new("optimistic")
        .family("transaction")
        .summary("sharded transactions with optimistic concurrency control (OCC): conflicts abort, never wait")
        .cases(Systems::all())
        .conformance("Locking.tla", suite)
        .known_as("optimistic concurrency control (OCC)", &["occ", "optimistic-concurrency-control"])
}

systems! {
    /// two transactions that do not conflict: both commit
    disjoint_transactions: verified(100, progressing(checked(group(Optimistic::new()), disjoint())));
    /// each of two shards reads the other's key and writes its own
    no_write_skew: verified(160, patient(Optimistic::new(), write_skew()));
    /// both shards write a key if it is empty, and one then reads it; timestamp ordering
    no_lost_update: verified(152, patient(Optimistic::by_stamps(), lost_update()));
    /// one shard writes both keys and the other reads them, with loss, duplication and one restart
    recovers: verified(1_561, recovering(checked(group(Optimistic::new()), torn_read())));
    /// two transactions read the same keys, and then a second one of each client: all commit
    read_only_transactions: verified(1_444, progressing(checked(group(Optimistic::new()), vec![vec![read(); 2]; 2])));
    /// five transactions use two keys on each shard, remove one, and fail an expectation
    two_keys_per_shard: verified(2_123, live(patient(Optimistic::new(), two_keys())).network(Network::fifo()));
    /// as `no_write_skew`: no transaction waits, so both end without a timeout
    no_deadlock: verified(220, live(checked(group(Optimistic::new()), write_skew()).firings(0)));
    /// three transactions on fair-loss links, with unlimited timeouts and retransmissions; a process restarts
    fair_loss_and_restart: verified(12_480, live(retrying(checked(group(Optimistic::new()), remote_then_local()))));
    /// as `no_write_skew`: expects that the two transactions abort each other
    conflict_aborts_both: violated(
        159, "at least one transaction commits", 14,
        patient(Optimistic::new(), write_skew())
            .finally("at least one transaction commits")
            .history(|seen| seen.committed > 0),
    );
    /// as `disjoint_transactions`, with timestamp ordering: expects an abort without a conflict
    abort_without_conflict: violated(
        40, "no spurious abort", 5, progressing(checked(group(Optimistic::by_stamps()), disjoint())),
    );
    /// a coordinator without a shard writes to two shards while another reads them, and one of the three processes
    /// restarts
    three_processes_restart: verified(
        12_248, recovering(checked(vec![with_table(Optimistic::new()); 3], super::runs::remote_torn_read())),
    );
    /// three processes submit random transactions to two shards, with restarts, loss and duplication
    soak: soak(soaked(with_table(Optimistic::new())));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let (read, control) = (|key| Transaction::default().read(key), Optimistic::new());
    let conflict = vec![write(0, 1).read(1), write(1, 2)];
    let restart = vec![write(0, 1).expect(0, None), write(0, 2).expect(0, None)];
    let readers = vec![read(0), write(0, 1), read(0).expect(0, None)];
    let restarting = conformance("MCOptimisticRestart", control, restart, |system| system.firings(0).crash_recovery(1));
    let faultless = |config, program| conformance(config, control, program, |system| system.firings(0));
    Suite { walks: 30, ..Suite::new() }
        .exhaustive(faultless("MCOptimistic", conflict).taking(808).besides(UNSEEN))
        .exhaustive(faultless("MCOptimisticReaders", readers).taking(1_848).besides(UNSEEN))
        .exhaustive(restarting.taking(666).besides(UNSEEN))
        .sample(held(group(control), torn_read(), |system| system.firings(1)))
}

fn group(control: Optimistic) -> Vec<WithTable<Optimistic>> {
    vec![with_table(control); 2]
}

fn patient(control: Optimistic, scripts: Scripts) -> System<WithTable<Optimistic>, Outcomes> {
    ending(checked(group(control), scripts)).firings(0)
}
