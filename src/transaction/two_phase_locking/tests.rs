//! Costs, bad input, and the equivalence of the two versions.

use super::*;
use crate::by_hand::Cluster;
use crate::commit::two_phase::{Timer, TwoPhase};
use crate::link::fair_loss::FairLossLinks;
use crate::random::Random;
use crate::stack::{Both, Either, Part, Stack};
use crate::transaction::{Abort, Ended, Placement, Submit, Transaction};
use std::time::Duration;

type Shards = Cluster<Stack<Sharded<usize, u64, Locking>, Both<FairLossLinks<Message<usize, u64>>, TwoPhase>>>;

/// Three shards, with two keys each.
fn shards() -> Shards {
    let layer = Sharded::new(Placement::new(3, |key: &usize| (key / 2).into()), Locking::InOrder);
    Cluster::new(vec![
        Stack::new(layer, Both::new(FairLossLinks::new(), TwoPhase::new(Duration::ZERO, Duration::ZERO)));
        3
    ])
}

#[test]
fn each_shard_costs_seven_messages_and_an_abort_reports_its_reason() {
    let (mut cluster, empty) = (shards(), Transaction::default);
    let mut submit = |transaction| {
        cluster.request(0, Submit { number: 1, transaction });
        (cluster.settle(), cluster.told[0].pop().map(|Ended { outcome, .. }| outcome.map(Vec::from_iter)))
    };
    assert_eq!(submit(empty()), (0, Some(Ok(vec![]))));
    assert_eq!(submit(empty().write(2, Some(7)).read(4)), (14, Some(Ok(vec![(4, None)]))));
    assert_eq!(submit(empty().expect(2, None)), (6, Some(Err(Abort::Unexpected))));
    assert_eq!(submit(empty().read(600)), (0, Some(Err(Abort::NoShard))));
}

#[test]
fn a_refusal_from_before_a_crash_does_not_undo_a_grant() {
    let mut cluster = shards();
    cluster.request(0, Submit { number: 1, transaction: Transaction::default().read(2) });
    (0..3).for_each(|_| cluster.deliver(0));
    // The shard's read result overtakes its vote.
    cluster.deliver(1);
    let late = Message::Found(Name { coordinator: 0.into(), number: 1 }, Err(Abort::Unexpected));
    cluster.in_flight.push_front((1, 0, Either::First(late)));
    cluster.settle();
    assert_eq!(cluster.told[0], [Ended { number: 1, outcome: Ok([(2, None)].into()) }]);
}

#[test]
fn readers_share_a_lock_until_a_writer_waits_for_it() {
    let (mut cluster, read) = (shards(), Transaction::default().read(0));
    // The first one waits for another shard.
    for (number, transaction) in (1..).zip([read.clone().read(2), read.clone(), read.clone().write(0, Some(7)), read]) {
        cluster.request(0, Submit { number, transaction });
    }
    cluster.settle();
    assert_eq!(Vec::from_iter(cluster.told[0].iter().map(|ended| ended.number)), [2, 1, 3, 4]);
}

/// Runs the same random transactions, deliveries, timeouts and restarts with and without a lock table.
fn compare_with_a_lock_table(control: impl Control) {
    let layer = Sharded::new(Placement::new(3, |key: &usize| (key / 2).into()), control);
    let commit = TwoPhase::new(Duration::ZERO, Duration::ZERO);
    let mut plain = Cluster::new(vec![Stack::new(layer.clone(), Both::new(FairLossLinks::new(), commit.clone())); 3]);
    let mut scalable =
        Cluster::new(vec![Stack::new(layer.scalable(), Both::new(FairLossLinks::new(), commit.scalable())); 3]);
    let mut random = Random::new(1);
    macro_rules! both {
        ($($call:tt)*) => {{ plain.$($call)*; scalable.$($call)*; }};
    }
    for number in 0..6_000 {
        let (id, place) = (random.below(3), random.below(plain.in_flight.len().max(1)));
        let open = plain.processes[id].state.layer.coordinated.keys().next_back().copied();
        match (random.below(300), open) {
            (0, _) => both!(restart(id)),
            (1..4, Some(name)) => both!(timeout(id, Part::Below(Either::Second(Timer::Votes(name))))),
            (4..24, _) => {
                let transaction = (0..2).fold(Transaction::default(), |all, _| match random.below(5) {
                    0 => all.expect(random.below(6), None),
                    1 | 2 => all.write(random.below(6), Some(number)),
                    _ => all.read(random.below(6)),
                });
                both!(request(id, Submit { number, transaction: transaction.clone() }));
            }
            _ => both!(deliver(place)),
        }
        assert_eq!(scalable.in_flight, plain.in_flight);
        assert_eq!(*scalable.processes[id].state.layer.shard(), plain.processes[id].state.layer.shard);
    }
    assert_eq!(scalable.told, plain.told);
    assert!(plain.told.iter().flatten().filter(|ended| ended.outcome.is_ok()).count() > 50);
}

#[test]
fn a_lock_table_grants_the_same_locks_in_the_same_order() {
    compare_with_a_lock_table(Locking::InOrder);
    compare_with_a_lock_table(Locking::AtOnce);
}

/// A concurrency control that defers the given number of lock requests.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Hesitant(u8);

impl Control for Hesitant {
    const NAME: &str = "Hesitant";

    fn visits_in_order(&self) -> bool {
        true
    }

    fn admit(&mut self, _name: Name, _conflicts: bool) -> Admission {
        let admission = if self.0 > 0 { Admission::Wait } else { Admission::Grant };
        self.0 = self.0.saturating_sub(1);
        admission
    }
}

#[test]
fn a_part_that_waits_without_a_conflict_is_rechecked_after_a_decision() {
    // The first transaction waits. The second one commits, or else waits too until the first one times out.
    for (waits, expected) in [(1, [(2, true), (1, true)]), (2, [(1, false), (2, true)])] {
        let layer = Sharded::<u64, u64, _>::new(Placement::new(1, |_| 0.into()), Hesitant(waits)).scalable();
        let below = Both::new(FairLossLinks::new(), TwoPhase::new(Duration::ZERO, Duration::ZERO));
        let mut cluster = Cluster::new(vec![Stack::new(layer, below)]);
        for number in 1..=2 {
            cluster.request(0, Submit { number, transaction: Transaction::default().read(number) });
        }
        if waits == 2 {
            cluster.timeout(0, Part::Below(Either::Second(Timer::Votes(Name { coordinator: 0.into(), number: 1 }))));
        }
        let ended = cluster.told[0].iter().map(|ended| (ended.number, ended.outcome.is_ok()));
        assert_eq!(Vec::from_iter(ended), expected);
    }
}
