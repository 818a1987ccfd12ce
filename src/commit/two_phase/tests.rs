//! Long runs with an unreachable participant.

use super::scalable::{Scalable, WINDOW};
use super::*;
use crate::by_hand::Cluster;
use crate::event::Module;
use crate::size;
use crate::step::{Change, Input};

const ABSENT: usize = 3;

fn cluster() -> Cluster<TwoPhase> {
    Cluster::new(vec![TwoPhase::new(Duration::ZERO, Duration::ZERO); 4])
}

fn scalable(window: usize) -> Cluster<Scalable> {
    Cluster::new(vec![TwoPhase::new(Duration::ZERO, Duration::ZERO).scalable().max_inflight_decisions(window); 4])
}

fn named(number: u64) -> Transaction {
    Transaction { coordinator: Id::from(0), number }
}

/// Runs a transaction as far as possible without the unreachable process.
fn commit<A>(cluster: &mut Cluster<A>, number: u64, participants: &[usize])
where
    A: Module<Request = Request, Timer = Timer>,
{
    let transaction = named(number);
    cluster.request(0, Request::Commit { number, participants: participants.iter().copied().map(Id::from).collect() });
    let present = || participants.iter().copied().filter(|id| *id != ABSENT);
    present().for_each(|id| cluster.request(id, Request::Vote { transaction, vote: Vote::Yes }));
    if participants.contains(&ABSENT) {
        cluster.timeout(0, Timer::Votes(transaction));
    }
    cluster.settle_but(|_, to| to == ABSENT);
    present().chain([0]).for_each(|id| cluster.request(id, Request::Applied { transaction }));
}

#[test]
fn an_unreachable_participant_does_not_block_garbage_collection_of_other_transactions() {
    let mut cluster = cluster();
    commit(&mut cluster, 0, &[1, ABSENT]);
    let mut sizes_after = |rounds: std::ops::Range<u64>| {
        // The numbers have gaps, and each participant has only every other transaction.
        rounds.for_each(|round| commit(&mut cluster, 10 * round, &[1 + round as usize % 2]));
        Vec::from_iter(cluster.processes.iter().map(|process| size::of(&process.storage)))
    };
    assert_eq!(sizes_after(1..10), sizes_after(10..200));
}

#[test]
fn a_coordinator_recovers_a_backlog_and_the_absent_participant_catches_up() {
    let (mut cluster, backlog) = (cluster(), 300);
    (0..backlog).for_each(|number| commit(&mut cluster, number, &[ABSENT]));
    cluster.restart(0);
    assert_eq!(cluster.in_flight.len() as u64, backlog);
    cluster.settle();
    let aborted =
        (0..backlog).map(|number| Indication::Decided { transaction: named(number), decision: Decision::Abort });
    assert!(cluster.told[ABSENT].iter().copied().eq(aborted));
    assert_eq!(cluster.processes[0].state.log.begun.len(), 0);
}

/// Fires the retransmission timers of these transactions, and returns those that are armed again.
fn retransmit(cluster: &mut Cluster<Scalable>, numbers: std::ops::Range<u64>) -> Vec<u64> {
    let mut is_armed = |number: &u64| {
        let effects = cluster.processes[0].step(Input::Timeout(Timer::Acknowledgements(named(*number))));
        assert_eq!(effects.sent.len(), effects.changes.len());
        cluster.in_flight.extend(effects.sent.into_iter().map(|(to, message)| (0, to.into(), message)));
        !effects.changes.is_empty()
    };
    numbers.filter(&mut is_armed).collect()
}

#[test]
fn a_backlog_is_recovered_and_retransmitted_within_the_window() {
    let (mut cluster, backlog) = (scalable(WINDOW), 6_000);
    (0..backlog).for_each(|number| commit(&mut cluster, number, &[ABSENT]));
    cluster.restart(0);
    assert_eq!(std::mem::take(&mut cluster.in_flight).len() as u64, backlog);
    assert_eq!(retransmit(&mut cluster, 0..backlog), Vec::from_iter(0..WINDOW as u64));
    // The participant is back. It catches up without another timeout, and gets no decision twice.
    assert_eq!(cluster.settle() as u64, 2 * backlog);
    let aborted =
        (0..backlog).map(|number| Indication::Decided { transaction: named(number), decision: Decision::Abort });
    assert!(cluster.told[ABSENT].iter().copied().eq(aborted));
    assert!(size::of(&cluster.processes[0].state) < 300, "the backlog is forgotten");
}

#[test]
fn a_parked_decision_that_is_acknowledged_is_not_retransmitted() {
    let mut cluster = scalable(1);
    (0..3).for_each(|number| commit(&mut cluster, number, &[ABSENT]));
    assert_eq!(retransmit(&mut cluster, 0..3), [0]);
    let mut acknowledge =
        |number| cluster.processes[0].receive(ABSENT, Message::Acknowledge { transaction: named(number) }).sent;
    let released = Message::Decision { transaction: named(2), decision: Decision::Abort, oldest: 0 };
    assert_eq!([acknowledge(1), acknowledge(0)], [vec![(Id::from(ABSENT), released)], vec![]]);
}

#[test]
fn vote_timers_use_the_timeout_and_retransmission_timers_the_interval() {
    let (timeout, interval, transaction) = (Duration::from_secs(10), Duration::from_secs(3), named(1));
    let mut cluster = Cluster::new(vec![TwoPhase::new(timeout, interval).scalable(); 2]);
    let mut sets = |id: usize, input, timer, duration| {
        let effects = cluster.processes[id].step(input);
        assert!(effects.changes.contains(&Change::SetTimer(timer, duration..duration)), "{:?}", effects.changes);
    };
    let [votes, unvoted, doubt, acknowledgements] =
        [Timer::Votes, Timer::Unvoted, Timer::Doubt, Timer::Acknowledgements].map(|timer| timer(transaction));
    let participants = [Id::from(1)].into_iter().collect();
    sets(0, Input::Request(Request::Commit { number: 1, participants }), votes, timeout);
    sets(1, Input::Wire { from: Id::from(0), message: Message::Prepare { transaction } }, unvoted, timeout);
    sets(1, Input::Request(Request::Vote { transaction, vote: Vote::Yes }), doubt, interval);
    sets(1, Input::Timeout(doubt), doubt, interval);
    sets(0, Input::Timeout(votes), acknowledgements, interval);
    sets(0, Input::Timeout(acknowledgements), acknowledgements, interval);
}

#[test]
#[should_panic = "window must be at least 1"]
fn an_empty_window_is_refused() {
    scalable(0);
}

#[test]
fn a_log_that_has_lost_a_coordinator_is_saved_whole() {
    use crate::patch::Patch;

    let mut cluster = scalable(WINDOW);
    (0..2).for_each(|number| commit(&mut cluster, number, &[1]));
    let saved = cluster.processes[1].storage.as_ref().expect("the participant has saved its log");
    assert!(scalable::Log::default().change_since(saved).is_none());
}

/// The bytes were written by an earlier version, in which the change of a composition held the whole log.
#[test]
#[cfg(feature = "nodes")]
fn a_value_and_a_change_in_the_earlier_format_are_read() {
    use crate::patch::Patch;
    use std::sync::Arc;

    fn read<L: Patch + Serialize + serde::de::DeserializeOwned>() -> Arc<L> {
        let whole = [1, 1, 1, 1, 0, 7, 2, 1, 0, 1, 0, 7, 0, 0];
        let change = [0, 2, 1, 1, 0, 7, 2, 1, 0, 1, 0, 7, 1, 1, 3, 0, 1, 1, 1, 2, 2, 172, 2];
        let mut saved: (Option<Arc<u64>>, Option<Arc<L>>) = postcard::from_bytes(&whole).unwrap();
        saved.apply(postcard::from_bytes(&change).unwrap());
        saved.1.unwrap()
    }
    let (log, of_other) = (read::<Log>(), |number| Transaction { coordinator: Id::from(1), number });
    assert_eq!((log.begun[&named(7)].decision, log.joined[&of_other(3)]), (Some(Decision::Commit), Joined::InDoubt));
    assert_eq!([0, 1, 2, 300].map(|number| log.is_over(of_other(number))), [true, false, true, true]);
    assert_eq!(postcard::to_vec(&read::<scalable::Log>()), postcard::to_vec(&log));
}

#[test]
fn the_default_process_has_the_documented_timeouts() {
    let documented = TwoPhase::new(Duration::from_secs(5), Duration::from_millis(100)).scalable();
    assert_eq!(format!("{:?}", super::process()), format!("{documented:?}"));
}
