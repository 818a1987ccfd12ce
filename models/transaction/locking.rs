//! The systems of [`synod::transaction::locking`].

use super::runs::{below, lost_update, placement, recovering, torn_read, write_skew};
use super::spec::held;
use super::{Submit, Transacting, Transaction, progressing, serializable, terminating};
use crate::Algorithm;
use crate::conformance::Suite;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::commit::two_phase::TwoPhase;
use synod::link::plain::PlainLinks;
use synod::stack::{Both, Stack};
use synod::system::{Limit, Network, Observation, Script, System};
use synod::transaction::Placement;
use synod::transaction::locking::Locking::{self, AtOnce, InOrder};
use synod::transaction::locking::status::{Indication, Request, Status, WithStatus};
use synod::transaction::locking::{Message, Shard, Sharded};

/// Returns the registry entry for two-phase locking.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "locking",
        family: "transaction",
        summary: "sharded transactions with strict two-phase locking (2PL), locking shards in order",
        spec: "Transactions.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// each of two shards reads the other's key and writes its own: both commit, serially
    write_skew: verified(94, progressing(serializable(group(InOrder), write_skew())));
    /// both shards write a key if it is empty, and one then reads it
    lost_update: verified(108, progressing(serializable(group(InOrder), lost_update())));
    /// one shard writes both keys and the other reads them, with loss, duplication and one restart
    recovers: verified(1_327, recovering(serializable(group(InOrder), torn_read())));
    /// as `lost_update`, with the faults of `recovers`: a shard may refuse a transaction and then forget the refusal
    refusals: verified(1_909, recovering(serializable(group(InOrder), lost_update())));
    /// as `recovers`, with a lock table and the scalable commit: the state count is equal
    scalable: verified(1_327, recovering(serializable(scalable(InOrder), torn_read())));
    /// a client submits two transactions, queries their status and resubmits one; a process restarts
    status: verified(12_320, asking(InOrder, 2));
    /// as `status`, but all shards are locked in parallel, and the coordinator retains one outcome
    status_forgotten: verified(12_975, forgetting());
    /// all shards are locked in parallel, and any process may time out, which breaks a deadlock
    impatient: verified(
        122_290, terminating(serializable(group(AtOnce), write_skew())).network(Network::fifo()).firings(1),
    );
    /// all shards are locked in parallel, without timeouts: expects a deadlock
    deadlock: violated(71, "termination", 8, progressing(serializable(group(AtOnce), write_skew())));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(
        held(group(InOrder), lost_update(), |system| system.firings(0)).taking(38),
        held(group(InOrder), torn_read(), |system| system.firings(1)),
    )
}

fn group(control: Locking) -> Vec<impl Transacting> {
    vec![Stack::new(Sharded::<usize, u8, _>::new(placement(), control), below()); 2]
}

fn commit() -> TwoPhase {
    TwoPhase::new(Duration::from_secs(1), Duration::from_millis(100))
}

fn scalable(control: Locking) -> Vec<impl Transacting> {
    let shards = Sharded::<usize, u8, _>::new(placement(), control).scalable();
    vec![Stack::new(shards, Both::new(PlainLinks::new(), commit().scalable())); 2]
}

type Reporting = WithStatus<usize, u8, Locking, PlainLinks<Message<usize, u8>>>;

/// What the client has heard of its transactions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Heard {
    statuses: BTreeSet<(u64, Status)>,
    /// The transactions that were answered with `Ended`.
    ended: BTreeSet<u64>,
}

impl Heard {
    fn has(&self, number: u64, status: Status) -> bool {
        self.statuses.contains(&(number, status))
    }

    fn has_only_by_asking(&self, status: Status) -> bool {
        [1, 2].into_iter().any(|number| self.has(number, status) && !self.ended.contains(&number))
    }

    /// Returns whether a shard holds what the client has heard. A committed part may still wait for the decision.
    fn agrees_with(&self, shard: &Shard<usize, u8>) -> bool {
        self.statuses.iter().all(|&(number, status)| {
            let is_written = shard.values.values().any(|value| u64::from(*value) == number);
            let mut prepared = shard.prepared.values().flat_map(|part| part.writes.values().flatten());
            match status {
                Status::Committed => is_written || prepared.any(|value| u64::from(*value) == number),
                Status::Aborted => !is_written,
                _ => true,
            }
        })
    }
}

fn forgetting() -> System<Reporting, Heard> {
    asking(AtOnce, 1).sometimes("an outcome is forgotten").history(|heard| heard.has(1, Status::Forgotten))
}

/// Each transaction writes its number to a key of its own on each shard.
fn asking(control: Locking, retention: usize) -> System<Reporting, Heard> {
    let submit = |number: u8| {
        let key = 2 * usize::from(number);
        let transaction = Transaction::default().write(key, Some(number)).write(key + 1, Some(number));
        Request::Submit(Submit { number: number.into(), transaction })
    };
    let ask = |number| Request::Status { number };
    let shards = Sharded::new(Placement::new(2, |key: &usize| (key % 2).into()), control);
    System::new(vec![shards.with_status(PlainLinks::new(), commit(), retention); 2])
        .script(0, Script::at_any_time([submit(1), submit(2), ask(2), ask(1), submit(1)]))
        .network(Network::fifo().loss(Limit::Unlimited))
        .crash_recovery(1)
        .firings(0)
        .observing(Heard::default(), |heard, seen| match seen {
            Observation::Indication { indication: Indication::Ended(ended), .. } => {
                heard.ended.insert(ended.number);
                heard
                    .statuses
                    .insert((ended.number, if ended.outcome.is_ok() { Status::Committed } else { Status::Aborted }));
            }
            Observation::Indication {
                indication: Indication::Status { number, status } | Indication::Refused { number, status },
                ..
            } if *status != Status::Pending => _ = heard.statuses.insert((*number, *status)),
            _ => {}
        })
        .always("the status is true")
        .everything(|view| {
            view.processes.states().all(|(_, state)| view.history.agrees_with(state.below.layer.shard()))
        })
        .sometimes("a commit is learned by asking")
        .history(|heard| heard.has_only_by_asking(Status::Committed))
        .sometimes("an abort is learned by asking")
        .history(|heard| heard.has_only_by_asking(Status::Aborted))
}
