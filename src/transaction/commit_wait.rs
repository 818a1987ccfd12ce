//! Commit wait: a transaction gets a timestamp no earlier than the true time, and its writes become visible only after
//! that timestamp has certainly passed. So a reader gets a snapshot of all shards at one timestamp, without locks or
//! atomic commit.
//!
//! It isolates the technique that gives [Spanner](super::spanner) its consistent reads.
//!
//! ```
//! use std::time::Duration;
//! use synod::transaction::{Ended, Placement, Submit, Transaction, commit_wait::CommitWait};
//! use synod::{by_hand::Cluster, stack::Either, time::clock::Reading};
//!
//! let time = |seconds| Either::Second(Reading::around(Duration::from_secs(seconds), Duration::from_secs(1)));
//! let mut cluster = Cluster::new(vec![CommitWait::new(Placement::new(1, |_| 0.into()), Duration::from_secs(60))]);
//! cluster.request(0, time(10));
//! cluster.request(0, Either::First(Submit { number: 1, transaction: Transaction::default().write("x", Some(7)) }));
//! let committed = Either::First(Ended { number: 1, outcome: Ok([].into()) });
//! assert!(!cluster.indications(0).contains(&committed)); // The timestamp may still be in the future.
//! cluster.request(0, time(13));
//! assert!(cluster.indications(0).contains(&committed));
//! ```
//!
//! **Guarantees**:
//!
//! - `strict serializability`: committed transactions appear to run one at a time, in an order that respects real time.
//! - `timestamps respect real time`: a transaction that starts after a writing transaction has ended gets a larger
//!   timestamp, even if no message connects the two.
//!
//! A transaction that writes must stay on one shard.
//!
//! **Model**: crash-stop processes, and perfect links. [Readings](crate::time::clock) must contain the true time. The
//! application must supply a new reading just before each transaction, and frequently otherwise, because responses wait
//! for them. The requests of a process must have distinct numbers. Nothing is saved.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 8.2; Rudder, *Distributed Systems* (BU
//! CS351, 2025), §2.13.
//!
//! **Cost**: one round trip to each shard, in parallel. A write, and any read of it, waits for about the width of a
//! reading (the clock uncertainty). A key's old versions are dropped when the key is written; a removed key leaves a
//! tombstone.
//!
//! **Deviations.** The sources wait for the width of the reading, or until the local clock reaches the timestamp. The
//! first allows equal timestamps, the second smaller ones. Here the earliest possible time must be past the timestamp.
//!
//! **Bad input**: a reading that ends before it begins, or before an earlier one began, is
//! [reported](Note::WrongClock). Until the next valid reading, the process aborts the transactions submitted to it.
//!
//! **Checked by** systems of two shards whose clocks differ, and up to four transactions; conformance of its steps to
//! `tla/transaction/CommitWait.tla`, which refines `tla/transaction/Transactions.tla`; the harness
//! `proofs/versions.rs`; and mutation testing. [Counterexamples](crate::counterexamples::commit_wait) show what it does
//! not guarantee.

#![doc(alias("Spanner", "external consistency"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use crate::link_model::{self, Links};
use crate::stack::Either;
use crate::time::clock::Reading;
use crate::transaction::versions::Versions;
use crate::transaction::{Abort, Ended, Placement, Submit, Transaction, Values};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::time::Duration;

/// The smallest difference between two timestamps.
const MOMENT: Duration = Duration::from_nanos(1);

/// A commit-wait process, both shard and coordinator, with keys `K` and values `V`.
#[derive(Clone, Debug)]
pub struct CommitWait<K, V> {
    placement: Placement<K>,
    retention: Duration,
    values: PhantomData<fn() -> V>,
}

impl<K, V> CommitWait<K, V> {
    /// Creates a process that keeps overwritten versions for `retention`. A read that takes longer than that to arrive
    /// is aborted.
    pub fn new(placement: Placement<K>, retention: Duration) -> Self {
        CommitWait { placement, retention, values: PhantomData }
    }
}

/// An indication other than the outcome of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Note {
    /// The number and commit timestamp of the transaction whose commit is indicated next.
    Stamped(u64, Duration),
    /// This clock reading is invalid, or contradicts an earlier one.
    WrongClock(Reading),
}

/// A message between coordinator and shard. Each carries the transaction's number and timestamp.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<K: Ord, V> {
    /// To a shard: its part of the transaction. The shard may raise the timestamp of a part that writes.
    Part(u64, Duration, Transaction<K, V>),
    /// To the coordinator: the values read, or the reason for an abort.
    Found(u64, Duration, Result<Values<K, V>, Abort>),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K: Ord, V> {
    /// A lower bound on the true time.
    pub earliest: Duration,
    /// The upper bound of the last clock reading, or `None` if that reading was invalid or unbounded.
    pub latest: Option<Duration>,
    /// The versions of this shard's keys.
    pub keys: BTreeMap<K, Versions<Duration, Option<V>>>,
    /// The largest timestamp of any read or write on this shard. Later writes get a larger one.
    pub closed: Duration,
    /// The delayed replies, in timestamp order, each with the timestamp that must pass and its receiver.
    pub held: Vec<(Option<Duration>, Id, Message<K, V>)>,
    /// The local application's pending transactions, each with the number of missing replies and the values read so
    /// far.
    pub open: BTreeMap<u64, (usize, Values<K, V>)>,
}

impl<K: Data, V: Data> Actor for CommitWait<K, V> {
    type Msg = Event<Either<Submit<K, V>, Reading>, Either<Ended<K, V>, Note>, Message<K, V>>;
    type State = State<K, V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State<K, V> {
        crash_stop::assume("commit_wait", out);
        link_model::assume("commit_wait", Links::PERFECT, out);
        let (earliest, latest, keys, closed, held, open) = Default::default();
        State { earliest, latest, keys, closed, held, open }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<K, V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        let mut answer = None;
        match event {
            Event::Request(Either::First(Submit { number, transaction })) => {
                if let Err(abort) = self.begin(id, state, number, transaction, out) {
                    out.indicate(id, Either::First(Ended { number, outcome: Err(abort) }));
                }
            }
            Event::Request(Either::Second(reading)) if reading.latest < reading.earliest.max(state.earliest) => {
                state.latest = None;
                out.indicate(id, Either::Second(Note::WrongClock(reading)));
            }
            Event::Request(Either::Second(Reading { earliest, latest })) => {
                state.earliest = state.earliest.max(earliest);
                state.latest = (latest < Duration::MAX).then_some(latest);
            }
            Event::Wire(Message::Part(number, stamp, part)) => answer = Some(self.execute(state, number, stamp, part)),
            Event::Wire(Message::Found(number, stamp, found)) => Self::collect(id, state, number, stamp, found, out),
            Event::Indication(_) => {}
        }
        let passed = Some(state.earliest);
        let is_due = |stamp: Option<Duration>| stamp < passed;
        let due = state.held.partition_point(|(stamp, ..)| is_due(*stamp));
        state.held.drain(..due).for_each(|(_, to, answer)| out.wire(to, answer));
        match answer {
            Some((stamp, answer)) if is_due(stamp) => out.wire(from, answer),
            Some((stamp, answer)) => {
                let place = state.held.partition_point(|(earlier, ..)| *earlier <= stamp);
                state.held.insert(place, (stamp, from, answer));
            }
            None => {}
        }
    }

    fn name(&self) -> String {
        "Commit wait".to_string()
    }
}

impl<K: Data, V: Data> CommitWait<K, V> {
    fn begin(
        &self,
        id: Id,
        state: &mut State<K, V>,
        number: u64,
        transaction: Transaction<K, V>,
        out: &mut Out<Self>,
    ) -> Result<(), Abort> {
        let stamp = state.latest.ok_or(Abort::NoTime)?;
        let mut parts = self.placement.split(transaction)?;
        if parts.len() > 1 && parts.values().any(|part| !part.writes.is_empty()) {
            return Err(Abort::SeveralShards);
        }
        if parts.is_empty() {
            parts.insert(id, Transaction::default());
        }
        state.open.insert(number, (parts.len(), Values::new()));
        parts.into_iter().for_each(|(shard, part)| out.wire(shard, Message::Part(number, stamp, part)));
        Ok(())
    }

    /// Executes a part. Returns the response, and the timestamp that must pass before it is sent.
    fn execute(
        &self,
        state: &mut State<K, V>,
        number: u64,
        stamp: Duration,
        part: Transaction<K, V>,
    ) -> (Option<Duration>, Message<K, V>) {
        let horizon = state.earliest.saturating_sub(self.retention);
        let stamp =
            if part.writes.is_empty() { stamp } else { stamp.max(horizon).max(state.closed.saturating_add(MOMENT)) };
        state.closed = state.closed.max(stamp);
        let version = |key: &K| state.keys.get(key)?.at(stamp);
        let mut shown = part.reads.keys().filter_map(version).map(|(since, _)| since).max();
        // Without this: mutant reads_discarded_versions.
        let found = if stamp < horizon { Err(Abort::TimedOut) } else { part.find(|key| version(key)?.1.clone()) };
        for (key, value) in part.writes.into_iter().filter(|_| found.is_ok()) {
            let versions = state.keys.entry(key).or_default();
            versions.put(stamp, value);
            versions.forget_before(horizon);
            shown = Some(stamp);
        }
        (shown, Message::Found(number, stamp, found))
    }

    fn collect(
        id: Id,
        state: &mut State<K, V>,
        number: u64,
        stamp: Duration,
        found: Result<Values<K, V>, Abort>,
        out: &mut Out<Self>,
    ) {
        let Some((missing, so_far)) = state.open.remove(&number) else { return };
        match found.map(|found| so_far.into_iter().chain(found).collect()) {
            Ok(so_far) if missing > 1 => _ = state.open.insert(number, (missing - 1, so_far)),
            outcome => {
                if outcome.is_ok() {
                    out.indicate(id, Either::Second(Note::Stamped(number, stamp)));
                }
                out.indicate(id, Either::First(Ended { number, outcome }));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;

    type Shards = Cluster<CommitWait<usize, u8>>;

    fn shards() -> Shards {
        Cluster::new(vec![CommitWait::new(Placement::new(2, |key: &usize| (*key).into()), Duration::from_secs(10)); 2])
    }

    fn reading(earliest: u64, latest: u64) -> Reading {
        Reading { earliest: Duration::from_secs(earliest), latest: Duration::from_secs(latest) }
    }

    fn submit(
        cluster: &mut Shards,
        id: usize,
        now: Reading,
        transaction: Transaction<usize, u8>,
    ) -> Vec<Either<Ended<usize, u8>, Note>> {
        cluster.request(id, now.into());
        cluster.request(id, Either::First(Submit { number: 1, transaction }));
        cluster.settle();
        std::mem::take(&mut cluster.told[id])
    }

    fn ended(outcome: Result<Values<usize, u8>, Abort>) -> Either<Ended<usize, u8>, Note> {
        Either::First(Ended { number: 1, outcome })
    }

    #[test]
    fn a_read_sees_the_versions_at_its_timestamp_within_the_retention() {
        let mut cluster = shards();
        for time in [10, 20, 30] {
            submit(&mut cluster, 0, reading(time, time), Transaction::default().write(0, Some(time as u8)));
        }
        assert_eq!(cluster.processes[0].state.keys[&0].at(Duration::from_secs(19)), None);
        for (time, found) in [(19, Err(Abort::TimedOut)), (20, Ok(20)), (25, Ok(20))] {
            let told = submit(&mut cluster, 1, reading(time, time), Transaction::default().read(0));
            assert_eq!(
                (told.len(), told.last()),
                (1 + found.iter().len(), Some(&ended(found.map(|value| [(0, Some(value))].into()))))
            );
        }
    }

    #[test]
    fn a_reading_may_end_before_a_timestamp_from_another_clock() {
        let (mut cluster, read) = (shards(), Transaction::default().read(0));
        submit(&mut cluster, 1, reading(1, 9), read.clone());
        let stamped = Either::Second(Note::Stamped(1, Duration::from_secs(2)));
        assert_eq!(submit(&mut cluster, 0, reading(1, 2), read), [stamped, ended(Ok([(0, None)].into()))]);
    }

    #[test]
    fn an_invalid_clock_reading_is_reported_and_aborts_transactions() {
        let (mut cluster, empty) = (shards(), Transaction::default);
        assert_eq!(
            submit(&mut cluster, 0, reading(5, 6), empty().read(0).write(1, None)),
            [ended(Err(Abort::SeveralShards))]
        );
        assert_eq!(
            submit(&mut cluster, 0, Reading { latest: Duration::MAX, ..reading(0, 0) }, empty()),
            [ended(Err(Abort::NoTime))]
        );
        for wrong in [reading(3, 4), reading(9, 8)] {
            assert_eq!(submit(&mut cluster, 0, reading(1, 5), empty())[1], ended(Ok(Values::new())));
            assert_eq!(
                submit(&mut cluster, 0, wrong, empty()),
                [Either::Second(Note::WrongClock(wrong)), ended(Err(Abort::NoTime))]
            );
        }
    }
}
