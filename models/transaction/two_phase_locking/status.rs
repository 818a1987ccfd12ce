//! The systems in which a client asks for the status of its transactions.

use super::properties::{Links, Sharding, WithTable, invariants};
use crate::runs::{commit, placement};
use crate::{Submit, Transaction};
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::link::fair_loss::FairLossLinks;
use synod::system::{Limit, Network, Observation, Script, System};
use synod::transaction::two_phase_locking::Locking::{self, AtOnce};
use synod::transaction::two_phase_locking::status::{Indication, Request, Status, WithStatus};
use synod::transaction::two_phase_locking::{Shard, Sharded, State};
use synod_testkit::soak;

type Reporting = WithStatus<usize, u8, Locking, Links>;

impl Sharding for Reporting {
    type Control = Locking;

    fn layer(state: &Self::State) -> State<usize, u8, Locking> {
        <WithTable>::layer(&state.below)
    }

    fn saved(storage: &Self::Storage) -> Option<&Shard<usize, u8>> {
        <WithTable>::saved(storage.below.as_deref()?)
    }

    fn has_no_other_state(id: Id, state: &Self::State) -> bool {
        <WithTable>::has_no_other_state(id, &state.below)
    }

    fn is_saved(state: &Self::State, storage: Option<&Self::Storage>) -> bool {
        let outcomes = storage.and_then(|saved| saved.layer.as_deref());
        *state.layer.outcomes() == outcomes.cloned().unwrap_or_default()
            && <WithTable>::is_saved(&state.below, storage.and_then(|saved| saved.below.as_deref()))
    }
}

/// What the client has heard of its transactions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Heard {
    statuses: BTreeSet<(u64, Status)>,
    /// The transactions that were answered with `Ended`.
    ended: BTreeSet<u64>,
    /// Whether a transaction was reported as pending, or has ended, after its outcome was known.
    is_revived: bool,
}

impl Heard {
    fn has(&self, number: u64, status: Status) -> bool {
        self.statuses.contains(&(number, status))
    }

    fn knows(&self, number: u64) -> bool {
        self.statuses.iter().any(|(known, _)| *known == number)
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

/// The coordinator retains one outcome.
pub fn forgetting() -> System<Reporting, Heard> {
    asking(AtOnce, 1, None).sometimes("an outcome is discarded").history(|heard| heard.has(1, Status::Forgotten))
}

/// Each transaction writes its number to a key of its own on each shard. The second one expects its key on shard 1
/// to have the value `expected`, if there is one.
fn submit(number: u8, expected: Option<u8>) -> Request<usize, u8> {
    let key = 2 * usize::from(number);
    let transaction = Transaction::default().write(key, Some(number)).write(key + 1, Some(number));
    let transaction = match expected {
        Some(_) if number == 2 => transaction.expect(key + 1, expected),
        _ => transaction,
    };
    Request::Submit(Submit { number: number.into(), transaction })
}

fn ask(number: u8) -> Request<usize, u8> {
    Request::Status { number: number.into() }
}

fn reporting(control: Locking, retention: usize) -> System<Reporting, Heard> {
    let shards = Sharded::new(placement(), control);
    let system = System::new(vec![shards.with_status(FairLossLinks::new(), commit(), retention); 2]).observing(
        Heard::default(),
        |heard, seen| match seen {
            Observation::Indication { indication: Indication::Ended(ended), .. } => {
                heard.is_revived |= heard.knows(ended.number);
                heard.ended.insert(ended.number);
                heard
                    .statuses
                    .insert((ended.number, if ended.outcome.is_ok() { Status::Committed } else { Status::Aborted }));
            }
            Observation::Indication {
                indication: Indication::Status { number, status } | Indication::Refused { number, status },
                ..
            } => match status {
                Status::Pending => heard.is_revived |= heard.knows(*number),
                _ => _ = heard.statuses.insert((*number, *status)),
            },
            _ => {}
        },
    );
    invariants(system)
        .always("a finished transaction does not run again")
        .history(|heard| !heard.is_revived)
        .always("the reported status matches the shard's state")
        .everything(|view| {
            view.processes.states().all(|(_, state)| view.history.agrees_with(state.below.layer.shard()))
        })
}

/// A client submits two transactions, queries their status, and submits the first again.
pub fn asking(control: Locking, retention: usize, expected: Option<u8>) -> System<Reporting, Heard> {
    let submit = |number| submit(number, expected);
    reporting(control, retention)
        .script(0, Script::at_any_time([submit(1), submit(2), ask(2), ask(1), submit(1)]))
        .network(Network::fifo().loss(Limit::Unlimited))
        .crash_recovery(1)
        .firings(0)
        .always("the latest outcomes are retained")
        .history(move |heard| !heard.has(2, Status::Forgotten) && (retention < 2 || !heard.has(1, Status::Forgotten)))
        .sometimes("both transactions finish")
        .history(|heard| heard.ended.len() == 2)
        .sometimes("a status query reveals a commit")
        .history(|heard| heard.has_only_by_asking(Status::Committed))
        .sometimes("a status query reveals an abort")
        .history(|heard| heard.has_only_by_asking(Status::Aborted))
}

/// A client submits and queries transactions in nearly increasing order, so they end and are forgotten in any order.
pub fn soaked() -> System<Reporting, Heard> {
    let requests =
        |last: u8| [submit(last, None), submit(last + 1, None), submit(last - 2, None), ask(last), ask(last - 2)];
    soak::restarting(reporting(AtOnce, 2))
        .script(0, Script::choosing((6..60).map(|place| requests(place / 2))))
        .eventually_always("no transaction stays pending")
        .processes(|all| all.states().all(|(_, state)| soak::has_released(&state.layer, &["pending"])))
        .sometimes("an outcome is discarded")
        .history(|heard| heard.statuses.iter().any(|(_, status)| *status == Status::Forgotten))
}
