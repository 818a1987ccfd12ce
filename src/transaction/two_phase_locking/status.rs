//! Transaction status: a client asks for the outcome of a transaction whose answer it has missed, for example because
//! the coordinator crashed. See [`Sharded::with_status`].

use super::scalable::Scalable;
use super::{Control, Message, Sharded};
use crate::commit::Decision;
use crate::commit::two_phase::{self, TwoPhase};
use crate::event::{Data, Module};
use crate::link::{Deliver, Send};
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::stack::{Both, Layer, Outputs, Stack};
use crate::transaction::{Ended, Submit};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::marker::PhantomData;

/// A process with the concurrency control `C` and the links `L` that reports the status of its transactions.
pub type WithStatus<K, V, C, L> =
    Stack<Recorder<K, V>, Stack<Scalable<K, V, C>, Both<L, two_phase::scalable::Scalable>>>;

impl<K: Data, V: Data, C: Control> Sharded<K, V, C> {
    /// Builds a [scalable](Self::scalable) process that also answers [`Request::Status`] for the transactions that it
    /// coordinates.
    ///
    /// **Numbers.** The number of a [`Submit`] identifies its transaction at the coordinator, across restarts. A number
    /// runs at most once: if it is in use, the request is [refused](Indication::Refused). Numbers should grow.
    ///
    /// **Retention.** The coordinator durably keeps the outcomes of the `retention` largest numbers, at about ten bytes
    /// each on disk. Smaller numbers are [forgotten](Status::Forgotten). Choose more than the number of transactions
    /// that can end before a client gets to ask. The values that a transaction has read are not kept.
    ///
    /// **Availability.** Only the coordinator knows the outcome, so a client must wait for its restart.
    ///
    /// The storage differs from that of a process without status, so the two cannot open each other's stores. Their
    /// messages are the same.
    ///
    /// ```
    /// use std::time::Duration;
    /// use synod::by_hand::Cluster;
    /// use synod::commit::two_phase::TwoPhase;
    /// use synod::link::perfect::PerfectLinks;
    /// use synod::transaction::two_phase_locking::status::{Indication, Request, Status};
    /// use synod::transaction::two_phase_locking::{Locking, Sharded};
    /// use synod::transaction::{Placement, Submit, Transaction};
    ///
    /// let shards = Sharded::new(Placement::new(2, |key: &usize| (key % 2).into()), Locking::InOrder);
    /// let commit = TwoPhase::new(Duration::from_secs(5), Duration::from_millis(100));
    /// let mut cluster = Cluster::new(vec![shards.with_status(PerfectLinks::new(), commit, 100_000); 2]);
    ///
    /// let transaction = Transaction::default().write(1, Some("tea"));
    /// cluster.request(0, Request::Submit(Submit { number: 7, transaction }));
    /// cluster.settle();
    /// cluster.restart(0);
    /// cluster.request(0, Request::Status { number: 7 });
    /// assert_eq!(cluster.pop_indication(0), Some(Indication::Status { number: 7, status: Status::Committed }));
    /// ```
    pub fn with_status<L>(self, links: L, commit: TwoPhase, retention: usize) -> WithStatus<K, V, C, L>
    where
        L: Module<Request = Send<Message<K, V>>, Indication = Deliver<Message<K, V>>>,
    {
        Stack::new(
            Recorder { retention, data: PhantomData },
            Stack::new(self.scalable(), Both::new(links, commit.scalable())),
        )
    }
}

/// A request to a coordinator.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request<K: Ord, V> {
    /// Runs a transaction. The answer is [`Indication::Ended`] or [`Indication::Refused`].
    Submit(Submit<K, V>),
    /// Asks for the status of a transaction. The answer is [`Indication::Status`].
    ///
    /// A number that the coordinator has no record of is aborted from then on, in case its `Submit` is still on the
    /// way.
    Status {
        /// The number with which the transaction was submitted to this process.
        number: u64,
    },
}

impl<K: Ord, V> Request<K, V> {
    /// Returns whether an indication of the same process answers this request.
    pub fn is_answered_by(&self, indication: &Indication<K, V>) -> bool {
        match (self, indication) {
            (Request::Submit(submit), Indication::Ended(Ended { number, .. }) | Indication::Refused { number, .. }) => {
                submit.number == *number
            }
            (Request::Status { number: asked }, Indication::Status { number, .. }) => asked == number,
            _ => false,
        }
    }
}

/// An answer of a coordinator.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Indication<K: Ord, V> {
    /// A submitted transaction has ended.
    Ended(Ended<K, V>),
    /// A submitted transaction was not run, because its number is in use or forgotten.
    Refused {
        /// The number of the request.
        number: u64,
        /// The status of the transaction that has this number.
        status: Status,
    },
    /// The answer to [`Request::Status`].
    Status {
        /// The number of the transaction.
        number: u64,
        /// Its status.
        status: Status,
    },
}

/// The status of a transaction, as known to its coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Status {
    /// The transaction is running. No transaction from before a restart has this status.
    Pending,
    /// The transaction has committed.
    Committed,
    /// The transaction has had no effect and never will. To try again, submit it with a new number.
    Aborted,
    /// The number is older than the retained outcomes. The transaction may have committed or not.
    Forgotten,
}

/// The layer that records outcomes.
///
/// It is correct only on two-phase commit, where the coordinator decides and responds in one step, so the outcome is
/// saved atomically with the decision, and where a restart aborts all undecided transactions.
#[derive(Clone, Debug)]
pub struct Recorder<K, V> {
    retention: usize,
    data: PhantomData<fn() -> (K, V)>,
}

/// The durable state of a [`Recorder`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Outcomes {
    decisions: SharedMap<u64, Decision>,
    /// The largest number that was removed from `decisions`.
    forgotten: Option<u64>,
}

/// The state of a [`Recorder`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    outcomes: Outcomes,
    pending: BTreeSet<u64>,
}

impl State {
    /// Returns the durable part of the state.
    pub fn outcomes(&self) -> &Outcomes {
        &self.outcomes
    }

    /// Returns `None` for a number that is free.
    fn status(&self, number: u64) -> Option<Status> {
        match self.outcomes.decisions.get(&number) {
            Some(Decision::Commit) => Some(Status::Committed),
            Some(Decision::Abort) => Some(Status::Aborted),
            None if self.pending.contains(&number) => Some(Status::Pending),
            // Without this: mutant forgotten_reported_as_never_run.
            None if Some(number) <= self.outcomes.forgotten => Some(Status::Forgotten),
            None => None,
        }
    }
}

impl<K: Data, V: Data> Layer for Recorder<K, V> {
    type Request = Request<K, V>;
    type Indication = Indication<K, V>;
    type RequestBelow = Submit<K, V>;
    type IndicationBelow = Ended<K, V>;
    type State = State;
    type Storage = Outcomes;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&Outcomes>, _out: &mut Outputs<Self>) -> State {
        State { outcomes: stored.cloned().unwrap_or_default(), pending: BTreeSet::new() }
    }

    fn on_request(&self, _me: Id, state: &mut State, request: Request<K, V>, out: &mut Outputs<Self>) {
        match request {
            Request::Submit(submit) => match state.status(submit.number) {
                Some(status) => out.indicate(Indication::Refused { number: submit.number, status }),
                None => {
                    state.pending.insert(submit.number);
                    out.request(submit);
                }
            },
            Request::Status { number } => {
                let status = state.status(number).unwrap_or_else(|| {
                    self.record(state, number, Decision::Abort, out);
                    Status::Aborted
                });
                out.indicate(Indication::Status { number, status });
            }
        }
    }

    fn on_indication(&self, _me: Id, state: &mut State, ended: Ended<K, V>, out: &mut Outputs<Self>) {
        let decision = if ended.outcome.is_ok() { Decision::Commit } else { Decision::Abort };
        state.pending.remove(&ended.number);
        self.record(state, ended.number, decision, out);
        out.indicate(Indication::Ended(ended));
    }
}

impl<K: Data, V: Data> Recorder<K, V> {
    fn record(&self, state: &mut State, number: u64, decision: Decision, out: &mut Outputs<Self>) {
        let Outcomes { decisions, forgotten } = &mut state.outcomes;
        decisions.insert(number, decision);
        while decisions.len() > self.retention
            && let Some(&(oldest, _)) = decisions.get_min()
        {
            decisions.remove(&oldest);
            *forgotten = Some(oldest).max(*forgotten);
        }
        out.save(state.outcomes.clone());
    }
}

/// A save writes the outcomes that are new or forgotten.
impl Patch for Outcomes {
    type Change = (MapChange<u64, Decision>, Option<u64>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.decisions.change_since(&before.decisions)?, self.forgotten))
    }

    fn apply(&mut self, (decisions, forgotten): Self::Change) {
        self.decisions.apply(decisions);
        self.forgotten = forgotten;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::link::fair_loss::FairLossLinks;
    use crate::transaction::two_phase_locking::Locking;
    use crate::transaction::{Placement, Transaction};
    use std::time::Duration;

    type Shards = Cluster<WithStatus<usize, u64, Locking, FairLossLinks<Message<usize, u64>>>>;

    fn shards(retention: usize) -> Shards {
        let layer = Sharded::new(Placement::new(2, |key: &usize| (key % 2).into()), Locking::InOrder);
        let commit = TwoPhase::new(Duration::ZERO, Duration::ZERO);
        Cluster::new(vec![layer.with_status(FairLossLinks::new(), commit, retention); 2])
    }

    fn write(number: u64, key: usize) -> Request<usize, u64> {
        Request::Submit(Submit { number, transaction: Transaction::default().write(key, Some(number)) })
    }

    fn status(cluster: &mut Shards, number: u64) -> Status {
        cluster.request(0, Request::Status { number });
        match cluster.told[0].pop() {
            Some(Indication::Status { number: answered, status }) if answered == number => status,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn the_status_is_correct_whenever_the_coordinator_crashes() {
        let statuses = (0..8).map(|delivered| {
            let mut cluster = shards(10);
            cluster.request(0, write(1, 1));
            assert_eq!(status(&mut cluster, 1), Status::Pending);
            (0..delivered).for_each(|_| cluster.deliver(0));
            cluster.restart(0);
            let status = status(&mut cluster, 1);
            cluster.request(0, write(1, 1));
            assert_eq!(cluster.told[0].pop(), Some(Indication::Refused { number: 1, status }));
            cluster.settle();
            let is_written = cluster.processes[1].state.below.layer.shard().values.contains_key(&1);
            assert_eq!(status, if is_written { Status::Committed } else { Status::Aborted });
            status
        });
        assert_eq!(BTreeSet::from_iter(statuses).len(), 2);
    }

    #[test]
    fn a_transaction_whose_expectation_fails_is_aborted() {
        let mut cluster = shards(10);
        let transaction = Transaction::default().expect(1, Some(9)).write(1, None);
        cluster.request(0, Request::Submit(Submit { number: 1, transaction }));
        cluster.settle();
        assert_eq!(status(&mut cluster, 1), Status::Aborted);
    }

    #[test]
    fn only_the_largest_numbers_are_retained() {
        let (mut cluster, mut disk) = (shards(2), Outcomes::default());
        // The first transaction waits for the other shard, and ends last.
        cluster.request(0, write(1, 1));
        (2..6).for_each(|number| cluster.request(0, write(number, 0)));
        assert_eq!(status(&mut cluster, 1), Status::Pending);
        cluster.settle();
        assert_eq!(status(&mut cluster, 1), Status::Forgotten);
        cluster.restart(0);
        let expected = [Status::Forgotten, Status::Committed, Status::Committed];
        assert_eq!([3, 4, 5].map(|number| status(&mut cluster, number)), expected);
        let outcomes = &cluster.processes[0].state.layer.outcomes;
        disk.apply(outcomes.change_since(&disk).unwrap());
        assert_eq!((&disk, disk.decisions.len()), (outcomes, 2));
    }

    #[test]
    fn an_answer_matches_the_kind_and_number_of_its_request() {
        let answers = |number| {
            let (status, outcome) = (Status::Aborted, Ok(Default::default()));
            let ended = Indication::Ended(Ended { number, outcome });
            [ended, Indication::Refused { number, status }, Indication::Status { number, status }]
        };
        for (request, expected) in
            [(write(1, 0), [true, true, false]), (Request::Status { number: 1 }, [false, false, true])]
        {
            assert_eq!(answers(1).map(|answer| request.is_answered_by(&answer)), expected);
            assert!(!answers(2).iter().any(|answer| request.is_answered_by(answer)));
        }
    }
}
