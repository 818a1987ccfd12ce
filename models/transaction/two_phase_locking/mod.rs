//! The systems of [`synod::transaction::two_phase_locking`].

pub mod properties;
pub mod spec;
mod status;

use super::runs::{lost_update, read, recovering, remote_then_local, retrying, torn_read, two_keys, two_participants};
use super::runs::{write, write_skew};
use super::{Outcomes, Transacting, Transaction, progressing, requests};
use properties::{Sharding, WithList, WithTable, checked, ending, live, with_list, with_table};
use status::{asking, forgetting};
use synod::system::{Network, Script, System};
use synod::transaction::Abort;
use synod::transaction::two_phase_locking::Locking::{self, AtOnce, InOrder};
use synod_testkit::Algorithm;
use synod_testkit::soak;

/// Returns the registry entry for two-phase locking.
pub fn algorithm() -> Algorithm {
    Algorithm::new("two_phase_locking")
        .family("transaction")
        .summary("sharded transactions with strict two-phase locking (2PL), locking shards in order")
        .cases(Systems::all())
        .conformance("Locking.tla", spec::suite)
        .known_as("two-phase locking (2PL)", &["2pl", "locking"])
}

systems! {
    /// each of two shards reads the other's key and writes its own: both commit, serially
    no_write_skew: verified(94, progressing(checked(scalable(InOrder), write_skew())));
    /// as `no_write_skew`, in the reference version
    write_skew_reference: verified(94, progressing(checked(reference(InOrder), write_skew())));
    /// both shards write a key if it is empty, and one then reads it
    no_lost_update: verified(117, progressing(checked(scalable(InOrder), lost_update())));
    /// one shard writes both keys and the other reads them, with loss, duplication and one restart
    recovers: verified(1_046, recovering(checked(reference(InOrder), torn_read())));
    /// as `no_lost_update`, with the faults of `recovers`: a shard may refuse a transaction and then forget the refusal
    refusal_lost_in_restart: verified(1_541, recovering(checked(scalable(InOrder), lost_update())));
    /// as `recovers`, with a lock table and the scalable commit: the state count is equal
    lock_table_recovers: verified(1_046, recovering(checked(scalable(InOrder), torn_read())));
    /// five transactions use two keys on each shard, remove one, and fail an expectation
    two_keys_per_shard: verified(5_120, live(progressing(checked(reference(InOrder), two_keys()))));
    /// as `two_keys_per_shard`, with a lock table
    lock_table_two_keys_per_shard: verified(5_394, live(progressing(checked(scalable(InOrder), two_keys()))));
    /// a process without keys coordinates two transactions on both shards, and a shard coordinates a third
    two_participants: verified(6_430, live(progressing(checked(vec![with_table(InOrder); 3], two_participants()))));
    /// one client has six open transactions: two share a read lock, and the others queue behind them
    lock_queue: verified(623, queueing(reference(InOrder)));
    /// as `lock_queue`, with a lock table
    lock_table_queue: verified(695, queueing(scalable(InOrder)));
    /// with a lock table, the parts of two coordinators queue behind a reader in either order
    two_coordinators: verified(231, two_coordinators());
    /// a writer and a reader queue behind a reader, and any of them may time out
    waiter_aborts: verified(2_848, timing_out(reference(InOrder)));
    /// as `waiter_aborts`, with a lock table
    lock_table_waiter_aborts: verified(2_848, timing_out(scalable(InOrder)));
    /// three transactions on fair-loss links, with unlimited timeouts and retransmissions; a process restarts
    fair_loss_and_restart: verified(15_488, live(retrying(checked(scalable(InOrder), remote_then_local()))));
    /// a client submits two transactions, queries their status and resubmits one; a process restarts
    status_query: verified(12_320, asking(InOrder, 2, None));
    /// as `status_query`, but all shards are locked in parallel, and the coordinator retains one outcome
    status_of_forgotten_outcome: verified(12_975, forgetting());
    /// as `status_query`, but the second transaction fails an expectation
    status_of_aborted_transaction: verified(10_398, asking(InOrder, 2, Some(9)));
    /// all shards are locked in parallel, and any process may time out, which breaks a deadlock
    timeout_breaks_deadlock: verified(
        122_290, ending(checked(scalable(AtOnce), write_skew())).network(Network::fifo()).firings(1),
    );
    /// all shards are locked in parallel, without timeouts: expects a deadlock
    deadlock: violated(71, "termination", 8, progressing(checked(reference(AtOnce), write_skew())));
    /// a coordinator without a shard writes to two shards while another reads them, and one of the three processes
    /// restarts
    three_processes_restart: verified(
        5_033, recovering(checked(vec![with_table(InOrder); 3], super::runs::remote_torn_read())),
    );
    /// three processes submit random transactions to two shards, with restarts, loss and duplication
    soak: soak(soak::patching(properties::soaked(with_table(InOrder))));
    /// the reference version runs random transactions that may deadlock, with restarts, loss and duplication
    soak_reference: soak(properties::soaked(with_list(AtOnce)));
    /// a client submits, queries and resubmits transactions whose outcomes are soon forgotten, with all faults
    soak_status: soak(status::soaked());
}

fn reference(control: Locking) -> Vec<WithList<Locking>> {
    vec![with_list(control); 2]
}

fn scalable(control: Locking) -> Vec<WithTable> {
    vec![with_table(control); 2]
}

/// Process 0 submits transactions without waiting for responses. Each reaches shard 0 in the step of its request.
fn concurrent<A: Sharding + Transacting>(actors: Vec<A>, script: Vec<Transaction>) -> System<A, Outcomes> {
    checked(actors, Vec::new()).script(0, Script::at_any_time(requests(script))).network(Network::fifo())
}

/// The expectations hold only if conflicting transactions get their locks in the order of their requests.
fn queueing<A: Sharding + Transacting>(actors: Vec<A>) -> System<A, Outcomes> {
    let readers = [read().expect(0, None), read().expect(0, None).expect(2, None)];
    let later = Transaction::default().expect(2, Some(1));
    let queued = [write(2, 1).read(1), later.clone().read(0), later.clone(), later.write(0, Some(2)).write(2, None)];
    live(progressing(concurrent(actors, readers.into_iter().chain(queued).collect())))
        .always("locks are granted in the order of their requests")
        .history(|outcomes| outcomes.aborts.is_empty())
        .sometimes("two readers share a lock while four transactions wait")
        .processes(|processes| {
            let mut layers = processes.states().map(|(_, state)| A::layer(state));
            layers.any(|layer| layer.shard.prepared.len() == 2 && layer.waiting.len() == 4)
        })
}

fn two_coordinators() -> System<WithTable, Outcomes> {
    let system = concurrent(scalable(InOrder), vec![read(), write(0, 1)]);
    live(progressing(system.script(1, Script::at_any_time(requests(vec![write(0, 2)])))))
        .sometimes("a transaction waits behind one with a larger ID")
        .processes(|processes| {
            processes.states().any(|(_, state)| !<WithTable>::layer(state).waiting.is_sorted_by_key(|(name, _)| *name))
        })
}

fn timing_out<A: Sharding + Transacting>(actors: Vec<A>) -> System<A, Outcomes> {
    ending(concurrent(actors, vec![read(), write(0, 1), Transaction::default().read(0)]))
        .firings(1)
        .always("only a timeout aborts a transaction")
        .history(|outcomes| outcomes.aborts.iter().all(|abort| *abort == Abort::TimedOut))
        .sometimes("a transaction times out")
        .history(|outcomes| !outcomes.aborts.is_empty())
}
